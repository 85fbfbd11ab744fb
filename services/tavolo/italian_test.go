package main

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var (
	verb = regexp.MustCompile(`%[-+0-9.]*[a-z]`)
	word = regexp.MustCompile(`[A-Za-z]{3,}`)
)

func TestCommandLineSentencesHaveItalianTranslations(t *testing.T) {
	t.Parallel()

	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}

	used := map[string]bool{}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "bench") {
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}

		text := func(e ast.Expr) string {
			lit, ok := e.(*ast.BasicLit)
			if !ok || lit.Kind != token.STRING {
				return ""
			}
			s, _ := strconv.Unquote(lit.Value)
			return s
		}

		ast.Inspect(file, func(n ast.Node) bool {
			if made, ok := n.(*ast.CallExpr); ok && len(made.Args) > 0 {
				if f, ok := made.Fun.(*ast.SelectorExpr); ok && (f.Sel.Name == "Errorf" || f.Sel.Name == "New") && word.MatchString(verb.ReplaceAllString(text(made.Args[0]), " ")) && name != "italian.go" {
					t.Errorf("%s: %q is said in English alone: use failure", name, text(made.Args[0]))
				}
			}

			if made, ok := n.(*ast.CompositeLit); ok && len(made.Elts) > 0 {
				if id, ok := made.Type.(*ast.Ident); ok && id.Name == "refused" && text(made.Elts[0]) != "" {
					t.Errorf("%s: %q is refused in English alone: use refuse", name, text(made.Elts[0]))
				}
			}

			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}

			id, _ := call.Fun.(*ast.Ident)
			format := ""
			switch {
			case id != nil && (id.Name == "refuse" || id.Name == "failure"):
				format = text(call.Args[0])
			case id != nil && id.Name == "say":
				format = text(call.Args[1])
			default:
				return true
			}

			used[format] = true
			plain := verb.ReplaceAllString(strings.TrimPrefix(format, "tavolo: "), " ")
			if italian[format] == "" && word.MatchString(plain) && !strings.HasPrefix(format, "nats-server ") && !strings.HasPrefix(format, "tavolo serve ") {
				t.Errorf("%s: no Italian for %q", name, format)
			}

			return true
		})
	}

	for english, text := range italian {
		if !used[english] {
			t.Errorf("nothing says %q any more", english)
		}
		if a, b := verb.FindAllString(english, -1), verb.FindAllString(text, -1); !slices.Equal(a, b) {
			t.Errorf("%q has %v, its Italian %v", english, a, b)
		}
	}

	if len(used) < 40 {
		t.Errorf("only %d sentences were found", len(used))
	}
}

// A test for every command, argument and option, and for every line that the library adds.
func TestHelpHasItalianTranslations(t *testing.T) {
	t.Setenv("TAVOLO_LANG", "en")
	parser, err := newParser(&grammar{}, io.Discard, io.Discard, nil)
	if err != nil {
		t.Fatal(err)
	}

	used := map[string]bool{}
	check := func(where, english string) {
		used[english] = true
		if english != "" && italianHelp[english] == "" {
			t.Errorf("%s: no Italian for %q", where, english)
		}
	}

	var commands [][]string
	_ = kong.Visit(parser.Model, func(n kong.Visitable, next kong.Next) error {
		switch n := n.(type) {
		case *kong.Application:
			check(n.Name, n.Help)
		case *kong.Node:
			if n.Hidden {
				return nil
			}
			commands = append(commands, append(strings.Fields(n.Path()), "--help"))
			check(n.Name, n.Help)
			for _, p := range n.Positional {
				check(n.Name, p.Help)
			}
		case *kong.Flag:
			if !n.Hidden {
				check("--"+n.Name, n.Help)
				if n.Group != nil {
					check("--"+n.Name, n.Group.Title)
				}
			}
		}

		return next(nil)
	})

	for english := range italianHelp {
		if !used[english] {
			t.Errorf("nothing is explained with %q any more", english)
		}
	}

	t.Setenv("TAVOLO_LANG", "it")
	for _, args := range append(commands, nil) {
		var out bytes.Buffer
		if status := run(args, &out, &out); status != 0 {
			t.Errorf("tavolo %v ends with %d", args, status)
		}
		if english := englishWord.FindString(optionName.ReplaceAllString(out.String(), "")); english != "" {
			t.Errorf("tavolo %v says %q:\n%s", args, english, out.String())
		}
	}
}

var (
	// englishWord matches a word that no Italian sentence has.
	englishWord = regexp.MustCompile(`(?i)\b(the|this|that|which|with|from|show|usage|flags|arguments|must|and|is|of|but|got|expected|missing|unknown|refused)\b`)
	optionName  = regexp.MustCompile(`--[a-z-]+`)
)

// Errors are in Italian no matter where they are detected: in the library that parses the command line, in the
// system, or on the way to a server.
func TestCommandLineErrorsAreInItalian(t *testing.T) {
	t.Setenv("TAVOLO_LANG", "it")
	for typed, want := range map[string]string{
		"why":                               "manca \"<decisione> <chi>\"",
		"audti x":                           "audti non c'è; forse \"audit\"",
		"roles x":                           "x non va qui",
		"roles --fomat json":                "l'opzione --fomat non c'è; forse \"--format\"",
		"roles --qwertyuiop":                "l'opzione --qwertyuiop non c'è",
		"roles --format xml":                "--format deve essere uno tra \"table\",\"json\",\"csv\", e qui è \"xml\"",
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
		var out bytes.Buffer
		if status := run(strings.Fields(typed), io.Discard, &out); status == 0 {
			t.Errorf("tavolo %s is taken", typed)
		}
		said := out.String()
		if english := englishWord.FindString(optionName.ReplaceAllString(said, "")); !strings.Contains(said, want) || english != "" {
			t.Errorf("tavolo %s says %q, want %q, and no %q", typed, said, want, english)
		}
	}
}
