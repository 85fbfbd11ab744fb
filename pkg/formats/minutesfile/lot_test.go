package minutesfile_test

import (
	"testing"

	"tavolo/pkg/formats/minutesfile"
)

// A lot between yes and no is valid, whichever of them it drew.
func TestParse_LotBetweenYesAndNo(t *testing.T) {
	t.Parallel()

	for _, drawn := range []string{"drawn: [for]", "drawn: [against]", "seed: f3Zk0"} {
		file := `format: tavolo-minutes/1
department: {id: dsm, name: DSM}
initiative: {id: csm, title: Orari}
session: {id: s, title: Incontro, opened_at: 2026-03-05T16:00:00+01:00, closed_at: 2026-03-05T18:00:00+01:00}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}]
items:
  - id: i
    title: Punto
    decision:
      id: d
      question: Aprire?
      charter: {rule: {method: majority, tie: lot}}
      electorate: [{participant: u1, standing: binding_vote, ballot: for}, {participant: p1, standing: binding_vote, ballot: against}]
      lot: {` + drawn + `}
`
		if _, err := minutesfile.Parse("m.yaml", []byte(file)); err != nil {
			t.Errorf("Parse with the lot %s: %v", drawn, err)
		}
	}
}
