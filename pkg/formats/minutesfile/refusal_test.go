package minutesfile_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/text/catalogue"
)

// mutate changes one place of the file that has every key.
func mutate(t testing.TB, old, new string) string {
	t.Helper()
	good := string(readTestdata(t, "every-key.yaml"))
	if old != "" && strings.Count(good, old) == 0 {
		t.Fatalf("the good file does not contain %q", old)
	}
	return strings.Replace(good, old, new, 1)
}

func findPosition(t testing.TB, text, marker string) (line, column int) {
	t.Helper()
	before, _, found := strings.Cut(text, marker)
	if !found {
		t.Fatalf("the file does not contain %q", marker)
	}
	line = strings.Count(before, "\n") + 1
	return line, utf8.RuneCountInString(before[strings.LastIndex(before, "\n")+1:]) + 1
}

func parseProblems(t testing.TB, name string, data []byte) minutesfile.Problems {
	t.Helper()
	f, err := minutesfile.Parse(name, data)
	var found minutesfile.Problems

	if err == nil {
		t.Fatalf("Parse(%s) succeeded, want problems", name)
	}
	if !errors.As(err, &found) || len(found) == 0 {
		t.Fatalf("Parse(%s) = %v, want an error of type Problems", name, err)
	}
	if f != nil {
		t.Fatalf("Parse(%s) returned a file with its error, want nil", name)
	}

	return found
}

func TestParse_ReportsProblemsWithTheirPosition(t *testing.T) {
	t.Parallel()

	for _, c := range refusals {
		t.Run(c.name, func(t *testing.T) {
			text := mutate(t, c.old, c.new)
			if c.name == "secret vote of one" { // without the ballot, so that only the rule is wrong
				text = strings.Replace(text, "{participant: dir, standing: binding_vote, ballot: for}", "{participant: dir, standing: binding_vote}", 1)
			}
			if strings.Contains(c.new, "p9x") { // with one more participant, so that only the proxy is wrong
				text = strings.Replace(text, "{id: guest}", "{id: guest}\n  - {id: p9x}", 1)
			}

			found := parseProblems(t, "f.yaml", []byte(text))
			p := found[0]

			line, column := findPosition(t, text, c.marker)
			if len(found) != 1 || p.Code != "minutes/"+c.code || p.Path != c.path || p.Line != line || p.Column != column {
				t.Errorf("want one problem %s at %d:%d %s; got\n%v (%s)", c.code, line, column, c.path, found, p.Code)
			}

			checkProblemForm(t, p)
		})
	}
}

func checkProblemForm(t *testing.T, p minutesfile.Problem) {
	t.Helper()
	for _, lang := range []string{"it", "en"} {
		s := p.Sentence(lang)
		if s == p.Code || strings.Contains(s, "$") || !strings.HasSuffix(s, ".") && !strings.HasSuffix(s, "?") || strings.ContainsAny(s, "\n\r\x00\x07") {
			t.Errorf("sentence of %s in %s = %q, want one complete line", p.Code, lang, s)
		}
	}

	if p.Sentence("it") == p.Sentence("en") {
		t.Errorf("%s has the same sentence in Italian and English", p.Code)
	}
	if p.File == "" || p.Line < 1 || p.Column < 1 {
		t.Errorf("%s = %+v, want a file, a line and a column", p.Code, p)
	}
}

// unreadableFiles has inputs that are refused as a whole.
var unreadableFiles = map[string]struct {
	text, code   string
	line, column int
}{
	"nothing":                {"", "empty", 1, 1},
	"blank":                  {" \n\t\r\n", "empty", 1, 1},
	"only a mark":            {"\xef\xbb\xbf", "empty", 1, 1},
	"only a remark":          {"# verbale\n", "empty", 1, 1},
	"a letter":               {"Cara Anna, il verbale arriva domani.", "not-minutes", 1, 1},
	"a list":                 {"- a\n- b\n", "not-minutes", 1, 1},
	"a JSON list":            {"[1, 2]", "not-minutes", 1, 1},
	"null":                   {"null", "not-minutes", 1, 1},
	"something else in YAML": {"services:\n  web: {image: x}\n", "not-minutes", 1, 1},
	"something else in JSON": {`{"name": "x"}`, "not-minutes", 1, 1},
	"a spreadsheet":          {"PK\x03\x04\x00\x00", "not-text", 1, 1},
	"a PDF":                  {"%PDF-1.7\n%\xe2\xe3", "not-text", 1, 1},
	"a letter in UTF-16":     {"\xff\xfef\x00o\x00", "not-minutes", 1, 1},
	"damaged, with a mark":   {"\ufeffformat: tavolo-minutes/1\ntitle: città\xe0\n", "not-utf8", 2, 13},
	"UTF-16 without a mark":  {"f\x00o\x00", "control-character", 1, 2},
	"NUL":                    {"format: \x00", "control-character", 1, 9},
	"JSON with a comma":      {"{\n \"format\": \"tavolo-minutes/1\",\n}", "json-syntax", 2, 30},
	"JSON without a comma":   {"{\r\n \"à\": 1\r\n \"b\": 2}", "json-syntax", 3, 2},
	"JSON with a bare key":   {"{\n \"à\": 1, b: 2}", "json-syntax", 2, 10},
	"JSON with a number key": {"{\n 1: 2}", "json-syntax", 2, 2},
	"JSON wrongly closed":    {"{\"a\": [1\n}", "json-syntax", 2, 1},
	"JSON cut in a list":     {"{\"a\": [\n", "json-syntax", 1, 8},
	"JSON without an end":    {"{\n \"format\": \"x\"\n", "json-syntax", 2, 15},
	"JSON with remarks":      {"{\n // x\n}", "json-syntax", 2, 2},
	"two JSON texts":         {"{}\n{}", "json-syntax", 2, 1},
	"JSON too deep":          {`{"a": ` + strings.Repeat("[", 100) + strings.Repeat("]", 100) + "}", "too-deep", 1, 30},
	"JSON deeper than ever":  {`{"a": ` + strings.Repeat("[", 200000), "too-deep", 1, 30},
	"JSON deep and closed": {
		`{"a": ` + strings.Repeat("[", 20000) + strings.Repeat("]", 20000) + "}", "too-deep", 1, 30,
	},
	"YAML deeper than ever": {"a: " + strings.Repeat("[", 100000), "too-deep", 1, 1},
	"too many values": {
		"a: [" + strings.Repeat("1,", minutesfile.MaxValues) + "]", "too-many-values", 1, 5 + 2*(minutesfile.MaxValues-2),
	},
	"far too many values": {"a: [" + strings.Repeat("1,", 3*minutesfile.MaxValues), "too-many-values", 1, 1},
	"too many JSON values": {
		`{"a":[` + strings.Repeat("1,", minutesfile.MaxValues) + `1]}`, "too-many-values", 1, 7 + 2*(minutesfile.MaxValues-2),
	},
	"too large":                {strings.Repeat("#", minutesfile.MaxBytes+1), "too-large", 1, 1},
	"too many items":           {largeFile(1, minutesfile.MaxEntries+1, 0), "too-many-entries", 1, 1},
	"too many decisions":       {largeFile(1, 1, minutesfile.MaxEntries+1), "too-many-entries", 1, 1},
	"too many unlisted voters": {largeFile(200, 1, 200), "too-many-values", 1, 1},
}

func TestParse_RefusesOtherFiles(t *testing.T) {
	t.Parallel()
	for name, c := range unreadableFiles {
		p := parseProblems(t, name, []byte(c.text))[0]
		if p.Code != "minutes/"+c.code || p.Line != c.line || p.Column != c.column {
			t.Errorf("%s: want %s at %d:%d, got %s at %d:%d", name, c.code, c.line, c.column, p.Code, p.Line, p.Column)
		}
		checkProblemForm(t, p)
	}
}

// Authors cannot see invisible characters that they pasted, so these are removed, as in all other input.
func TestParse_RemovesControlCharacters(t *testing.T) {
	t.Parallel()

	for name, changed := range map[string]string{
		"as it is": "title: Scelta\x07 del\x1b\u0086 logo", "escaped": `title: "Scelta\x07 del\x1b\x86 logo"`,
	} {
		f, err := minutesfile.Parse(name, []byte(mutate(t, "title: Scelta del logo", changed)))
		if err != nil || f.Items[1].Title != "Scelta del logo" {
			t.Errorf("Parse with control characters %s: error %v, want the title without them", name, err)
		}
	}

	json := string(encode(parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml")), "json"))
	f, err := minutesfile.Parse(
		"JSON", []byte(strings.Replace(json, `"Scelta del logo"`, `"Scelta\u0000 del\u001b\u0086 logo"`, 1)),
	)
	if err != nil || f.Items[1].Title != "Scelta del logo" {
		t.Errorf("Parse of JSON with control characters: error %v, want the title without them", err)
	}
}

// jsonRefusals has problems that only occur in JSON, as changes of the valid file in JSON.
var jsonRefusals = []refusal{
	{"duplicate key", `"region": "Emilia-Romagna"`, `"region": "x", "region": "y"`, "duplicate-key", "department.region", `"region": "y"`},
	{"half a surrogate pair", `"Scelta del logo"`, `"Scelta \ud83d"`, "control-character", "items[1].title", `"title": "Scelta \ud83d"`},
	{"null", `"Scelta del logo"`, `null`, "nothing-written", "items[1].title", `"title": null`},
	{"text for a number", `"seconds": 90`, `"seconds": "90"`, "expects-whole-number", "items[0].contributions[0].seconds", `"seconds": "90"`},
	{"exponent", `"seconds": 90`, `"seconds": 9e1`, "expects-whole-number", "items[0].contributions[0].seconds", `"seconds": 9e1`},
	{"number for a moment", `"2026-03-05T16:00:00+01:00"`, `20260305`, "time", "session.opened_at", `"opened_at": 20260305`},
	{"unknown key", `"Scelta del logo"`, `"Scelta del logo", "tittle": "x"`, "unknown-key", "items[1].tittle", `"tittle"`},
}

func TestParse_ReportsJSONProblemsWithTheirPosition(t *testing.T) {
	t.Parallel()
	good := string(encode(parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml")), "json"))
	for _, c := range jsonRefusals {
		if !strings.Contains(good, c.old) {
			t.Fatalf("%s: the good file does not contain %s", c.name, c.old)
		}
		text := strings.Replace(good, c.old, c.new, 1)
		found := parseProblems(t, c.name, []byte(text))
		line, column := findPosition(t, text, c.marker)
		if p := found[0]; len(found) != 1 || p.Code != "minutes/"+c.code || p.Path != c.path || p.Line != line || p.Column != column {
			t.Errorf("%s: want %s at %d:%d %s, got\n%v", c.name, c.code, line, column, c.path, found)
		}
	}
}

func TestParse_SkipsCommentsAboveJSON(t *testing.T) {
	t.Parallel()
	found := parseProblems(t, "minutes.json", []byte("// exported today\n{\"format\": \"tavolo-minutes/2\"}"))
	if got := found[0]; got.Code != "minutes/format" || got.Line != 2 {
		t.Errorf("got %v, want minutes/format in line 2", got)
	}
}

func TestEveryProblemCodeHasAnExample(t *testing.T) {
	t.Parallel()

	hasExample := map[string]bool{}
	for _, c := range refusals {
		hasExample["minutes/"+c.code] = true
	}

	for _, c := range unreadableFiles {
		hasExample["minutes/"+c.code] = true
	}

	for _, c := range slices.Concat(remarkCases, contradictionCases, conflictCases) {
		hasExample["minutes/"+c.code] = true
	}

	for _, code := range []string{"other-title", "erased-title", "step-stays", "withheld-words"} { // their tests need a record
		hasExample["minutes/"+code] = true
	}

	if diff := cmp.Diff(minutesfile.Codes(), slices.Sorted(maps.Keys(hasExample))); diff != "" {
		t.Errorf("codes with an example (-want +got):\n%s", diff)
	}
}

func TestSeveralProblemsAreReportedAtOnceByPlace(t *testing.T) {
	t.Parallel()

	text := strings.NewReplacer("closed_at:", "closed:", "constituency: family", "constituency: families",
		"ballot: abstain", "ballot: perhaps", "seconds: 90", "seconds: -1", "to: u1, instructed: false", "to: u2").
		Replace(string(readTestdata(t, "every-key.yaml")))
	found := parseProblems(t, "f.yaml", []byte(text))
	var got []string

	for _, p := range found {
		got = append(got, fmt.Sprintf("%d %s", p.Line, p.Code))
	}

	want := []string{
		"5 minutes/unknown-key", "10 minutes/constituency", "24 minutes/number-too-small", "51 minutes/unknown-word",
	}
	if !slices.Equal(got, want) {
		t.Errorf("problems = %q, want %q", got, want)
	}
}

func TestParse_ReportsProblemsOfSeveralDecisions(t *testing.T) {
	t.Parallel()
	text := strings.NewReplacer("holder: dir", "holder: u2", "ballot: abstain", "ballot: perhaps", "tally: {for: 3, against: 2, abstain: 0}", "tally: {for: 9, against: 2}").
		Replace(string(readTestdata(t, "every-key.yaml")))
	found := parseProblems(t, "f.yaml", []byte(text))
	var got []string

	for _, p := range found {
		got = append(got, p.Code)
	}

	want := []string{"minutes/unknown-word", "minutes/tally-too-large", "minutes/rule-names-non-voter"}
	if !slices.Equal(got, want) {
		t.Errorf("problems = %q, want %q", got, want)
	}
}

func TestAtMostTwentyProblemsAreReported(t *testing.T) {
	t.Parallel()
	text := strings.ReplaceAll(string(readTestdata(t, "every-key.yaml")), "participant:", "partecipante:")
	text = strings.ReplaceAll(text, "constituency:", "componente:")

	found := parseProblems(t, "f.yaml", []byte(text))
	if len(found) != minutesfile.MaxProblems {
		t.Errorf("%d problems are reported, want %d", len(found), minutesfile.MaxProblems)
	}

	sorted := slices.IsSortedFunc(found, func(a, b minutesfile.Problem) int { return a.Line - b.Line })
	if !sorted || found[0].Line != 7 {
		t.Errorf("want the first problems in order from line 7, got\n%v", found)
	}
}

func TestAnErrorIsOneLineWithItsPlace(t *testing.T) {
	t.Parallel()
	found := parseProblems(t, "verbali/marzo.yaml", []byte(mutate(t, "ballot: abstain", "ballot: astenuto")))

	want := `verbali/marzo.yaml:51:104 items[0].decision.electorate[5].ballot: This word is not one of those known here: did you mean "abstain"? The words are for, against, abstain.`
	if found.Error() != want {
		t.Errorf("Error() = %s\nwant %s", found.Error(), want)
	}
	if got := found[0].Text("it"); !strings.Contains(got, "forse si voleva scrivere") {
		t.Errorf("Italian text = %q, want a suggestion", got)
	}
}

func TestParse_SuggestsCodesForItalianWords(t *testing.T) {
	t.Parallel()

	for italian, want := range map[string]string{"utente": "user", "Utenti": "user", "familiare": "family", "operatore": "professional",
		"esp": "psw", "direttore": "director", "ricercatrice": "researcher", "cittadino": "citizen", "associazione": "association", "ente": "institution"} {
		p := parseProblems(t, italian, []byte(mutate(t, "{id: guest}", "{id: guest, constituency: "+italian+"}")))[0]
		if p.Code != "minutes/constituency" || p.Args["near"] != want {
			t.Errorf("%s: got %s %v, want %s", italian, p.Code, p.Args, want)
		}
	}

	for italian, want := range map[string]string{"favorevole": "for", "contrario": "against", "Astenuto": "abstain", "FOR": "for"} {
		p := parseProblems(t, italian, []byte(mutate(t, "ballot: abstain", "ballot: "+italian)))[0]
		if p.Code != "minutes/unknown-word" || p.Args["near"] != want {
			t.Errorf("%s: got %s %v, want %s", italian, p.Code, p.Args, want)
		}
	}
}

func TestProblemsNeverContainNamesOrTexts(t *testing.T) {
	t.Parallel()

	const secret = "Segretissimo"
	for _, change := range [][2]string{
		{"name: Prova Uno", "name: [" + secret + "]"},
		{"id: guest", "id: Anna " + secret},
		{"{id: guest}", "{id: guest, constituency: amica di " + secret + "}"},
		{"title: Scelta del logo", "title: {" + secret + ": " + secret + "}"},
		{"title: Scelta del logo", "title: " + secret + ": x"},
		{"title: Scelta del logo", "title: *" + secret},
		{"title: Scelta del logo", "title: !" + secret + " x"},
		{"ballot: abstain", "ballot: " + secret},
		{"stage: design", "stage: " + secret},
		{"opened_at: 2026-03-05T16:00:00+01:00", "opened_at: " + secret},
		{"due: 2026-04-01", "due: " + secret},
		{"threshold: majority", "threshold: " + secret},
		{"weight: 2", "weight: " + secret},
		{"[facilitator, secretary]", secret},
		{"secret: false", "secret: " + secret},
		{"constituencies: {user: 2}", "constituencies: {" + secret + " x: 2}"},
	} {
		found := parseProblems(t, "f.yaml", []byte(mutate(t, change[0], change[1])))
		for _, p := range found {
			if strings.Contains(p.Sentence("it")+p.Sentence("en"), secret) || strings.Contains(fmt.Sprint(p.Args), secret) {
				t.Errorf("the problem for %s contains the private text: %s", change[1], p.Error())
			}
		}
	}
}

func TestProblemsShortenLongKeys(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("k", 60)
	p := parseProblems(t, "f.yaml", []byte(mutate(t, "{id: guest}", `{id: guest, "`+long+`\n\"": x}`)))[0]
	if p.Args["key"] != long[:40]+"…" {
		t.Errorf("argument key = %q, want 40 characters and an ellipsis", p.Args["key"])
	}

	p = parseProblems(t, "f\n.yaml", []byte(mutate(t, "{id: guest}", `{id: guest, "a\nb\"c": x}`)))[0]
	if strings.Contains(p.Error(), "\n") || p.Args["key"] != "a?b?c" {
		t.Errorf("Error() = %q, want one line with the key a?b?c", p.Error())
	}
}

// Package catalogue tests that both languages have the same keys and arguments.
func TestSentencesAreCompleteInBothLanguages(t *testing.T) {
	t.Parallel()

	for _, key := range catalogue.Minutes.Codes("it") {
		if !strings.HasPrefix(key, "minutes/") && !strings.HasPrefix(key, "question/") {
			t.Errorf("key %s begins with neither minutes/ nor question/", key)
		}

		for _, lang := range []string{"it", "en"} {
			text := catalogue.Minutes.Template(lang, key)
			if len(text) < 30 || !strings.HasSuffix(text, ".") && !strings.HasSuffix(text, "?") {
				t.Errorf("%s in %s = %q, want a whole sentence", key, lang, text)
			}
		}
	}
}

func TestEveryActKindHasKeys(t *testing.T) {
	t.Parallel()
	kinds, rows := minutesfile.ActKinds()
	slices.Sort(rows)
	kinds = slices.Sorted(slices.Values(kinds))
	if !slices.Equal(kinds, rows) {
		t.Errorf("allowedKeysByActKind has the kinds %v, want %v", rows, kinds)
	}
}

// The message about an exceeded limit states the actual and the allowed amount.
func TestLimitProblemsStateTheActualSize(t *testing.T) {
	t.Parallel()

	deep := func(levels int) string { return strings.Repeat("[", levels) + "1" + strings.Repeat("]", levels) }
	for name, c := range map[string]struct{ text, size, limit string }{
		"JSON too deep":         {`{"a": ` + deep(98) + "}", "100", "24"},
		"YAML too deep":         {"a: " + deep(98), "100", "24"},
		"JSON deeper than ever": {`{"a": ` + deep(20000) + "}", "20002", "24"},
		"YAML deeper than ever": {"a: " + deep(20000), "20001", "24"},
		"too many JSON values":  {`{"a":[` + strings.Repeat("1,", minutesfile.MaxValues) + `"],[,{"]}`, "100003", "100000"},
		"too many values":       {"a: [" + strings.Repeat("1,", minutesfile.MaxValues) + "1]", "100003", "100000"},
		"too large":             {strings.Repeat("#", minutesfile.MaxBytes+1), "3 MiB", "2 MiB"},
	} {
		if p := parseProblems(t, name, []byte(c.text))[0]; p.Args["size"] != c.size || p.Args["limit"] != c.limit {
			t.Errorf("%s: %s says %v, want %s of %s", name, p.Code, p.Args, c.size, c.limit)
		}
	}
}

// largeFile returns a correct file whose last item has the decisions. All people are voters without being listed.
func largeFile(people, items, decisions int) string {
	text := []byte("format: tavolo-minutes/1\ndepartment: {id: dsm}\ninitiative: {id: casa, title: Casa}\n" +
		"session: {id: s, title: Assemblea, opened_at: 2020-03-05T16:00:00+01:00}\nparticipants:\n")
	for i := range people {
		text = fmt.Appendf(text, "- {id: u%d, constituency: user}\n", i)
	}

	text = append(text, "items:\n"...)
	for i := range items {
		text = fmt.Appendf(text, "- id: p%d\n  title: Punto\n", i)
	}

	text = append(text, "  decisions: [\n"...)
	for i := range decisions {
		text = fmt.Appendf(text, "    {id: d%d, question: Va bene, stated_outcome: adopted},\n", i)
	}
	return string(text) + "  ]\n"
}
