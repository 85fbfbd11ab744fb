package minutesfile_test

import (
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/formats/minutesfile"
)

// withManyVotes is a file with a place for more keys of the meeting.
const withManyVotes = `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: direttivo}
session: {id: s1, opened_at: 2026-03-05, closed_at: 2026-03-05%s}
participants: [{id: a}, {id: b}, {id: c}]
items:
  - id: conti
    title: Conti
    decisions:
      - id: d1
        question: Approvare i conti?
        electorate: [{participant: a, standing: binding_vote}, {participant: b, standing: binding_vote}]
        tally: {for: 31, against: 12}
        present_count: 41
`

func TestMoreVotesThanPeople_IsAContradiction(t *testing.T) {
	t.Parallel()

	for others, want := range map[string]bool{"": true, ", present_count: 40": false} {
		parsed, err := minutesfile.Parse("m.yaml", fmt.Appendf(nil, withManyVotes, others))
		if err != nil {
			t.Fatal(err)
		}
		if found := parsed.Contradictions().Text("en"); strings.Contains(found, "43 votes, but the meeting has 3 people") != want {
			t.Errorf("with %q: got %q, want a contradiction: %t", others, found, want)
		}
	}
}
