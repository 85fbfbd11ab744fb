package evidence_test

import (
	"testing"
	"time"

	"tavolo/pkg/domain/evidence"
)

func TestFilterNeedsEveryStatedProperty(t *testing.T) {
	t.Parallel()

	type filter = evidence.Filter
	at := day("2026-03-05")
	line := evidence.Line{
		Workspace: "dsm", Region: "Umbria", Initiative: "csm", Session: "s1", Who: evidence.Strict,
		Scope: 1, Area: 1, Stage: 1, Kind: 1, ClosedAt: at,
	}
	for name, test := range map[string]struct{ selects, omits filter }{
		"department": {filter{Workspaces: []string{"other", "dsm"}}, filter{Workspaces: []string{"other"}}},
		"region":     {filter{Regions: []string{"Lazio", "Umbria"}}, filter{Regions: []string{"Lazio"}}},
		"group":      {filter{Initiative: "csm"}, filter{Initiative: "other"}},
		"meeting":    {filter{Session: "s1"}, filter{Session: "s2"}},
		"who":        {filter{Who: evidence.Strict}, filter{Who: "u1"}},
		"scope":      {filter{Scope: 1}, filter{Scope: 2}},
		"area":       {filter{Area: 1}, filter{Area: 2}},
		"stage":      {filter{Stage: 1}, filter{Stage: 2}},
		"kind":       {filter{Kind: 1}, filter{Kind: 2}},
		"start":      {filter{From: at}, filter{From: at.Add(time.Second)}},
		"end":        {filter{To: at.Add(time.Second)}, filter{To: at}},
	} {
		if selected, other := test.selects.Matches(&line), test.omits.Matches(&line); !selected || other {
			t.Errorf("%s: its own matches: %t, another matches: %t; want true and false", name, selected, other)
		}
	}
}
