package catalogue_test

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
)

// The columns of the table in docs/glossary.md that list replaced words, and the number of its columns.
const replacedEnglishColumn, replacedItalianColumn, glossaryColumns = 3, 4, 5

// replacedWords returns a pattern for the words in a column of the glossary. It skips those with a remark in
// parentheses, which also have an everyday meaning.
func replacedWords(t *testing.T, column int) *regexp.Regexp {
	t.Helper()

	glossary, err := os.ReadFile(filepath.Join(root, "docs/glossary.md"))
	if err != nil {
		t.Fatal(err)
	}

	_, rows, _ := strings.Cut(string(glossary), "---|\n")
	rows, _, _ = strings.Cut(rows, "\n\n")

	var words []string
	for row := range strings.Lines(rows) {
		cells := strings.Split(strings.Trim(row, "|\n"), "|")
		if len(cells) != glossaryColumns {
			t.Fatalf("glossary row %q has %d columns, want %d", row, len(cells), glossaryColumns)
		}

		for word := range strings.SplitSeq(cells[column], ",") {
			if word = strings.TrimSpace(word); word != "" && !strings.Contains(word, "(") {
				words = append(words, regexp.QuoteMeta(word))
			}
		}
	}

	return regexp.MustCompile(`(?i)\b(` + strings.Join(words, "|") + `)\b`)
}

// notProse matches what is no word for readers: an argument, a reference to another text, a command, a flag, and a key
// of minutes files.
var notProse = regexp.MustCompile("\\{\\{.*?\\}\\}|^@:.*|`[^`]*`|--[a-z-]+|\"[a-z_]+(:[^\"]*)?\"")

func TestTextsUseTheWordsOfTheGlossary(t *testing.T) {
	t.Parallel()

	for _, lang := range catalogue.Languages() {
		replaced := replacedWords(t, replacedItalianColumn)
		if lang == catalogue.English {
			replaced = replacedWords(t, replacedEnglishColumn)
		}

		for _, book := range append(slices.Collect(maps.Keys(books)), "codes", "web") {
			if book == "export" { // it has codes, and the names of sheets by which scripts find them
				continue
			}
			for key, text := range readBook(t, book, lang) {
				for _, form := range text.forms() {
					if word := replaced.FindString(notProse.ReplaceAllString(form, "")); word != "" {
						t.Errorf("%s in %s says %q, want the word of docs/glossary.md: %q", key, lang, word, form)
					}
				}
			}
		}
	}
}

// "Tema" also means a theme found in answers and the subject of a group, so the glossary cannot forbid it everywhere.
func TestAnAgendaItemIsNeverCalledTema(t *testing.T) {
	t.Parallel()

	tema := regexp.MustCompile(`(?i)\btem[ai]\b`)
	keyWithAnotherMeaning := regexp.MustCompile(`themes|relabelled|latest-labels`)

	for _, lang := range catalogue.Languages() {
		for _, book := range append(slices.Collect(maps.Keys(books)), "codes", "web") {
			for key, text := range readBook(t, book, lang) {
				if !keyWithAnotherMeaning.MatchString(key) && slices.ContainsFunc(text.forms(), tema.MatchString) {
					t.Errorf("%s in %s says %q, want the word \"punto\"", key, lang, text.forms())
				}
			}
		}
	}
}
