package evidence

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const planning, oneArea = eventv1.Scope_SCOPE_STRATEGIC_PLANNING, eventv1.Scope_SCOPE_AREA

func TestOnlyALaterChangeOfScopeIsRelabelling(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		change initiative.Classification
		want   int
	}{
		"before the first decision": {initiative.Classification{Seq: 4, Scope: oneArea}, 0},
		"between two decisions":     {initiative.Classification{Seq: 7, Scope: oneArea}, 1},
		"another area":              {initiative.Classification{Seq: 7, Scope: planning, Area: eventv1.Area_AREA_NEW_SERVICES}, 1},
		"another last word":         {initiative.Classification{Seq: 7, Scope: planning, Advises: true}, 0},
	} {
		facts := &Reading{decisions: []decisionFacts{{id: "g:s:a", firstSeq: 9}, {id: "g:s:b", firstSeq: 5}, {id: "other:s:a", firstSeq: 2}}}
		facts.ApplyLabels("g", initiative.ClassificationHistory{{Seq: 1, Scope: planning}, test.change})
		if got := facts.otherFindings; len(got) != test.want {
			t.Errorf("%s: findings %+v, want %d", name, got, test.want)
		}
	}
}

func TestItemHasTheMatterOfItsDecisions(t *testing.T) {
	t.Parallel()

	facts := &Reading{
		items: []itemFacts{{id: "g:budget"}, {id: "g:coffee"}, {id: "g:undecided"}, {id: "other:undecided"}},
		decisions: []decisionFacts{
			{id: "g:s:a", item: "g:budget", matterClaim: decision.MatterClaim(plans)},
			{id: "g:s:b", item: "g:budget", matterClaim: decision.MatterClaim(own)},
			{id: "g:s:c", item: "g:coffee", matterClaim: decision.MatterClaim(own)},
		},
	}
	facts.ApplyLabels("g", initiative.ClassificationHistory{{Scope: planning}})

	var got []string
	for _, item := range facts.items {
		if item.isOnPlans {
			got = append(got, item.id)
		}
	}
	if want := []string{"g:budget", "g:undecided"}; !slices.Equal(got, want) {
		t.Errorf("items on plans = %v, want %v", got, want)
	}
}
