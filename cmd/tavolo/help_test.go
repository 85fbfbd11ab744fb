package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"tavolo/pkg/text/catalogue"
	. "tavolo/tests/systemtest"
)

var (
	// englishWord matches a word that no Italian sentence has.
	englishWord = regexp.MustCompile(`(?i)\b(the|this|that|which|with|from|show|usage|flags|arguments|must|and|is|of|` +
		`but|got|expected|missing|unknown|refused)\b`)
	flagName     = regexp.MustCompile(`--[a-z-]+`)
	textArgument = regexp.MustCompile(`\{\{\.(\w+)\}\}`)
	plainWord    = regexp.MustCompile(`[A-Za-z]{3,}`)
)

func findEnglish(text string) string {
	return englishWord.FindString(flagName.ReplaceAllString(text, ""))
}

// inspectSource visits the syntax of the command line: this package and those below it, without tests.
// The benchmarks are left out, because their tables exist only in English. So are the stores, whose errors the commands
// put into their own sentences.
func inspectSource(t *testing.T, visit func(file string, n ast.Node)) {
	t.Helper()

	own, _ := filepath.Glob("*.go")
	below, _ := filepath.Glob("*/*.go")
	further, _ := filepath.Glob("*/*/*.go")
	for _, name := range slices.Concat(own, below, further) {
		isLeftOut := slices.Contains([]string{"bench", "datadir", "backups/backupstore"}, filepath.Dir(name))
		if strings.HasSuffix(name, "_test.go") || isLeftOut {
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			visit(name, n)
		}
	}
}

func stringLiteral(n ast.Node) (value string) {
	if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		value, _ = strconv.Unquote(literal.Value)
	}
	return value
}

// Every key that the code or the help uses has a text in both languages, and every text is used.
func TestCommandLineKeysMatchCatalogue(t *testing.T) {
	t.Parallel()

	used := map[string]bool{}
	key := regexp.MustCompile(`^(cli|help)/.*[a-z]$`)
	inspectSource(t, func(_ string, n ast.Node) {
		if value := stringLiteral(n); key.MatchString(value) {
			used[value] = true
		}
	})

	grammar, err := kong.New(&commands{}, kong.Name("tavolo"))
	if err != nil {
		t.Fatal(err)
	}
	fillHelp(grammar.Model.Node, func(key string, _ ...any) string {
		used[key] = true
		return key
	})

	for _, lang := range []string{catalogue.English, catalogue.Italian} {
		for _, key := range catalogue.CommandLine.Codes(lang) {
			if !used[key] {
				t.Errorf("the text %s (%s) is not used", key, lang)
			}
		}

		keys := slices.Concat(catalogue.CommandLine.Codes(lang), catalogue.Codes(lang))
		for key := range used {
			if !slices.Contains(keys, key) {
				t.Errorf("the key %s has no text in %s", key, lang)
			}
		}
	}
}

// Every sentence gets the arguments that its text has, and no error is written in the code, in English alone.
func TestCommandLineSentencesHaveItalianTranslations(t *testing.T) {
	t.Parallel()

	inspectSource(t, func(file string, n ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			return
		}

		function, first := types.ExprString(call.Fun), stringLiteral(call.Args[0])
		makesError := slices.Contains([]string{"errors.New", "fmt.Errorf", "terminal.Refusal"}, function)
		if makesError && plainWord.MatchString(first) {
			t.Errorf("%s: the error %q is in English alone, want terminal.Fail or terminal.Refuse", file, first)
		}
		if !strings.HasPrefix(first, "cli/") || function == "terminal.Count" {
			return
		}

		got, want := map[string]bool{}, map[string]bool{}
		for pair := range slices.Chunk(call.Args[1:], 2) {
			got[stringLiteral(pair[0])] = len(pair) == 2
		}
		for _, match := range textArgument.FindAllStringSubmatch(catalogue.CommandLine.Template("it", first), -1) {
			want[match[1]] = true
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s: %s gets the arguments %v, want %v", file, first, got, want)
		}
	})
}

// The help of every command is in Italian, with the lines that the library adds.
func TestHelpHasItalianTranslations(t *testing.T) {
	t.Setenv("TAVOLO_LANG", "it")

	var check func(command *kong.Node)
	check = func(command *kong.Node) {
		status, help := runInProcess(append(strings.Fields(command.Path()), "--help")...)
		if english := findEnglish(help); status != 0 || english != "" {
			t.Errorf("help of %s: status %d and the English word %q, want 0 and none:\n%s", command.Name, status, english,
				help)
		}

		for _, child := range command.Children {
			if !child.Hidden {
				check(child)
			}
		}
	}
	check(kong.Must(&commands{}).Model.Node)
}

// Errors are in Italian no matter where they are detected: in the library that parses the command line, in the
// system, or on the way to a server.
func TestCommandLineErrorsAreInItalian(t *testing.T) {
	t.Setenv("TAVOLO_LANG", "it")
	serverLog := regexp.MustCompile(`(?m)^time=.* rotated the key encryption key .*$`) // in a new month; logs are English

	for typed, want := range map[string]string{
		"why":                               "manca \"<decisione> <chi>\"",
		"audti x":                           "audti non c'è; forse \"audit\"",
		"roles x":                           "x non va qui",
		"roles --fomat json":                "l'opzione --fomat non c'è; forse \"--format\"",
		"roles --qwertyuiop":                "l'opzione --qwertyuiop non c'è",
		"roles --format xml":                "--format deve essere uno tra \"table\",\"json\",\"csv\",\"words\",\"auto\", e qui è \"xml\"",
		"roles --as-of ieri":                "--as-of: \"ieri\" non è una data",
		"roles --data":                      "--data: manca il valore",
		"roles --data --summary":            "--data: manca il valore",
		"export":                            "manca l'opzione --format=TESTO",
		"generate --seed x":                 "--seed vuole un numero intero, e qui è \"x\"",
		"power --weights a,b":               "--weights vuole un numero intero, e qui è \"a\"",
		"import --replace=x y":              "--replace vuole true o false, e qui è \"x\"",
		"audit nulla.yaml":                  "nulla.yaml: non si può leggere (il file non c'è)",
		"audit .":                           ".: non si può leggere (è una cartella)",
		"roles --server http://127.0.0.1:1": "il server non risponde (nessuno ascolta a quell'indirizzo)",
		"roles --server qui":                "qui non è l'indirizzo di un server",
		"act CloseVoting --server http://127.0.0.1:1":          "il server non risponde (nessuno ascolta a quell'indirizzo)",
		"serve --partition nulla.json --data " + t.TempDir():   "nulla.json: non si può leggere (il file non c'è)",
		"serve --tls-cert nulla.pem --data " + t.TempDir():     "Il certificato o la sua chiave non va bene",
		"serve --listen qui --data " + t.TempDir():             "All'indirizzo qui Tavolo non può mettersi in ascolto",
		"serve --webhook-receiver qui --data " + t.TempDir():   "--webhook-receiver vuole un indirizzo e una porta",
		"serve --trusted-proxy qui --data " + t.TempDir():      "Un indirizzo dato con --trusted-proxy non va bene",
		"roles --data " + filepath.Join(t.TempDir(), "niente"): "non c'è nulla",
	} {
		status, message := runInProcess(strings.Fields(typed)...)
		message = serverLog.ReplaceAllString(message, "")
		if status == 0 || !strings.Contains(message, want) || findEnglish(message) != "" {
			t.Errorf("tavolo %s = %d, %q; want a failure with %q and no English", typed, status, message, want)
		}
	}
}

func TestHelp_GroupsCommandsByTask(t *testing.T) {
	t.Parallel()

	for _, command := range kong.Must(&commands{}).Model.Children {
		if !command.Hidden && command.Group == nil {
			t.Errorf("the command %s has no group, want one", command.Name)
		}
	}

	ExpectCommand(t, 0, "Run Tavolo and let people in:\n  serve", "--help")
	ExpectCommand(t, 0, version, "--version")
}

func runInProcess(args ...string) (status int, printed string) {
	var out strings.Builder
	status = run(args, &out, &out)
	return status, out.String()
}
