package privacy

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
)

// The first table of docs/rules/promises.md decides who may learn a secret. The tests read it from the document.

// The table's columns.
const (
	sideColumn         = "a person's side"
	openBallotColumn   = "a person's open ballot"
	secretBallotColumn = "a person's secret ballot"
	answersColumn      = "a person's answers without a name"
)

// The table's rows that the tests name.
const (
	personRow        = "the person"
	memberRow        = "a member, or a reader invited into the group"
	evaluatorRow     = "an evaluator"
	facilitatorRow   = "a facilitator, a token that facilitates"
	administratorRow = "an administrator, the operator's token"
	sentenceRow      = "*the sentence that screens show*"
)

// readersOfRow has, for each row about other people, the readers of a preparedGroup that it describes.
var readersOfRow = map[string][]string{
	"the public":                        {"public"},
	"an association, a token for feeds": {"association", "feeds token"},
	"a token for figures":               {"figures token"},
	"a token for minutes":               {"minutes token"},
	memberRow:                           {"member", "observer"},
	"a stand-in, who leads one meeting": {"stand-in and companion"},
	"a member's supporter":              {"stand-in and companion"},
	evaluatorRow:                        {"evaluator"},
	"a token that evaluates":            {"evaluating token"},
	facilitatorRow:                      {"facilitator", "facilitating token"},
	administratorRow:                    {"administrator", "operator"},
}

// promiseTable has the cells of the table, by column and row.
type promiseTable map[string]map[string]string

func readPromises(t *testing.T) promiseTable {
	t.Helper()

	document, err := os.ReadFile("../../docs/rules/promises.md")
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(regexp.MustCompile(`(?m)^\|.*(\n\|.*)+`).FindString(string(document)), "\n")
	cells := func(line string) []string { return strings.Split(strings.Trim(line, "| "), " | ") }

	table := promiseTable{}
	for i, column := range cells(lines[0])[1:] {
		table[column] = map[string]string{}
		for _, line := range lines[2:] {
			row := cells(line)
			if readersOfRow[row[0]] == nil && row[0] != personRow && row[0] != sentenceRow {
				t.Fatalf("the table has the row %q, want readers for it in readersOfRow", row[0])
			}
			table[column][row[0]] = strings.Replace(row[i+1], "as a member", table[column][memberRow], 1)
		}
	}

	return table
}

// forbids reports whether the readers of a row never learn the secret of a column.
func (table promiseTable) forbids(column, row string) bool {
	answer, _, _ := strings.Cut(table[column][row], ":")
	return answer == "no"
}

// readersWithoutRight returns the readers who must not learn a secret of a person who consented to nothing. Some of
// them may read what a whole side did, and so learn the side of its only speaker; they count if the person was silent.
func (table promiseTable) readersWithoutRight(column string, silent bool) (readers []string) {
	for row, rowReaders := range readersOfRow {
		cell := table[column][row]
		lacksRight := table.forbids(column, row) || cell == "with the person's consent"
		if lacksRight && (silent || !strings.HasPrefix(cell, "no: only")) {
			readers = append(readers, rowReaders...)
		}
	}

	slices.Sort(readers)
	return slices.Compact(readers)
}

func TestSentencesNameTheReadersOfEachSecret(t *testing.T) {
	t.Parallel()

	// A facilitator belongs to the group. The group is named also to say that it learns nothing.
	names := map[string]*regexp.Regexp{
		facilitatorRow:   regexp.MustCompile(`(?i)facilit`),
		administratorRow: regexp.MustCompile(`(?i)administrator|amministra`),
		evaluatorRow:     regexp.MustCompile(`(?i)evaluator|chi valuta|chi studia`),
	}
	group := regexp.MustCompile(`(?i)group|gruppo`)

	table := readPromises(t)
	for _, column := range []string{sideColumn, openBallotColumn, secretBallotColumn, answersColumn} {
		for _, language := range []string{"it", "en", "it-x-facile"} {
			var sentences string
			for key := range strings.SplitSeq(table[column][sentenceRow], ", ") {
				sentences += catalogue.Pages.Say(language, strings.Trim(key, "`")) + " "
			}

			for row, name := range names {
				named, allowed := name.MatchString(sentences), !table.forbids(column, row)
				if row == facilitatorRow && table[column][row] == table[column][memberRow] && allowed {
					named = group.MatchString(sentences)
				}
				if named != allowed {
					t.Errorf("%s, %s: %q names %s: %v, want %v", column, language, sentences, row, named, allowed)
				}
			}
		}
	}
}
