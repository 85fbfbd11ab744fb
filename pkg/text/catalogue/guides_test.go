package catalogue_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
)

// guides are the pages in docs/ that use italics only for the words on a screen.
var guides = []string{"members", "management", "facilitator", "votes", "evaluator", "trial"}

var (
	// notItalics matches the other uses of an asterisk in Markdown: code, bold and the bullet of a list.
	notItalics = regexp.MustCompile("(?ms)```.*?```|\\*\\*|^ *\\* ")
	italics    = regexp.MustCompile(`\*([^*]+)\*`)
)

func TestGuidesQuoteExistingLabels(t *testing.T) {
	t.Parallel()

	for lang, suffix := range map[string]string{catalogue.English: ".md", catalogue.Italian: ".it.md"} {
		labels := map[string]bool{}
		for _, book := range []string{"codes", "web", "page", "minutes"} {
			for _, text := range readBook(t, book, lang) {
				labels[text.Other] = true
			}
		}

		for _, guide := range guides {
			page, err := os.ReadFile(filepath.Join(root, "docs", guide+suffix))
			if err != nil {
				t.Fatal(err)
			}

			quoted := italics.FindAllStringSubmatch(notItalics.ReplaceAllString(string(page), ""), -1)
			if len(quoted) == 0 {
				t.Errorf("found no label in docs/%s, want some", guide+suffix)
			}
			for _, match := range quoted {
				if label := strings.Join(strings.Fields(match[1]), " "); !labels[label] {
					t.Errorf("docs/%s quotes %q, want a text of the catalogue", guide+suffix, label)
				}
			}
		}
	}
}
