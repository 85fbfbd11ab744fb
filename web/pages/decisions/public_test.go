package decisions

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// voted returns a closed majority vote with these numbers for each constituency: for, against, abstained, absent.
func voted(votes map[string][4]int) *apiv1.DecisionView {
	decision := &apiv1.DecisionView{
		Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Tally: &eventv1.Tally{},
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}},
	}
	for _, code := range slices.Sorted(maps.Keys(votes)) {
		for choice, n := range votes[code] {
			for range n {
				who := fmt.Sprint("p", len(decision.Electors))
				decision.Electors = append(decision.Electors, &eventv1.Elector{
					Participant: who, Constituency: code, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1,
					Present: choice < 3,
				})
				if choice < 3 {
					decision.Ballots = append(decision.Ballots, &eventv1.BallotCast{
						Participant: who,
						Choice: []eventv1.Choice{
							eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN,
						}[choice],
					})
					*[]*uint64{&decision.Tally.For, &decision.Tally.Against, &decision.Tally.Abstain}[choice]++
				}
			}
		}
	}

	decision.Count = &apiv1.CountView{QuorumNeeded: 1, QuorumPresent: uint32(len(decision.Ballots)), Quorate: true,
		Conditions: []*apiv1.ConditionView{{
			For: decision.Tally.For, Against: decision.Tally.Against, Abstain: decision.Tally.Abstain,
			Base: decision.Tally.For + decision.Tally.Against, Needed: 1,
			Passed: true,
		}}}
	return decision
}

func publicText(t *testing.T, decision *apiv1.DecisionView) string {
	t.Helper()
	return pageText(t, Decision("en", Input{Workspace: "w", Decision: decision, Public: true}))
}

func TestPublicPageShowsTheFiguresOfFeeds(t *testing.T) {
	t.Parallel()

	const withheld, tally = "the figures are hidden", "For "
	few := publicText(t, voted(map[string][4]int{"user": {2, 1}}))
	united := publicText(t, voted(map[string][4]int{"user": {6}, "professional": {6}}))
	away := publicText(t, voted(map[string][4]int{"user": {4, 2, 0, 1}, "professional": {3, 3}}))

	for name, got := range map[string]string{"three people voted": few, "all did the same": united} {
		doctest.WantNoTexts(t, name, got, tally, "2 of 3 in favour", "12 of 12 in favour")
		if count := strings.Count(got, withheld); count < 2 {
			t.Errorf("%s: got %q %d times, want at least twice in:\n%s", name, withheld, count, got)
		}
	}

	doctest.WantTexts(t, "one person was absent", away, tally)
	doctest.WantNoTexts(t, "one person was absent", away, "| 7 |", "13", "present: 12")

	large := publicText(t, voted(map[string][4]int{"user": {4, 2}, "professional": {3, 3}}))
	doctest.WantTexts(t, "large groups", large, tally, "present: 12", "7 of 12 in favour")
	doctest.WantNoTexts(t, "large groups", large, withheld)

	for name, change := range map[string]func(*apiv1.DecisionView){
		"voting is open":   func(decision *apiv1.DecisionView) { decision.Phase = apiv1.DecisionPhase_DECISION_PHASE_OPEN },
		"it was corrected": func(decision *apiv1.DecisionView) { decision.Corrections = 1 },
	} {
		decision := voted(map[string][4]int{"user": {4, 2}, "professional": {3, 3}})
		change(decision)
		doctest.WantNoTexts(t, name, publicText(t, decision), "12", "| 6 |", tally, "too few people")
	}
}

// The page must hide what the feeds hide, because together they would reveal a small count.
func TestPublicPageHidesSizesWithheldInFeeds(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		votes := map[string][4]int{}
		sizes := map[string]int{}
		for _, code := range []string{"family", "professional", "user"} {
			votes[code] = [4]int{
				rapid.IntRange(0, 9).Draw(t, code+" for"), rapid.IntRange(0, 9).Draw(t, code+" against"), 0,
				rapid.IntRange(0, 6).Draw(t, code+" away"),
			}
			if n := votes[code][0] + votes[code][1] + votes[code][3]; n > 0 {
				sizes[code] = n
			}
		}

		decision := voted(votes)
		plain := Builder{Anonymous: true, Decision: decision}.visibleCounts()
		if plain.Sizes != nil || plain.Parts != nil {
			t.Fatalf("%v: figures under a rule that counts no sides = %+v, want none by side", votes, plain)
		}

		decision.Charter.Rule.Quorum = &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}}
		ofHiddenSides := Builder{Anonymous: true, Decision: decision}.visibleCounts()
		if len(ofHiddenSides.Sizes) > 0 || len(ofHiddenSides.Parts) > 0 {
			t.Fatalf("%v: figures of a view without its sides = %+v, want none by side", votes, ofHiddenSides)
		}

		for code, size := range sizes {
			decision.Sides = append(decision.Sides, &apiv1.SideView{Constituency: code, People: uint32(size)})
		}
		figures := disclosure.Vote{Voters: sizes, All: export.Count(decision).All, Parts: export.Count(decision).Parts}.FiguresUnder(disclosure.Thresholds{disclosure.People})

		got := Builder{Anonymous: true, Decision: decision}.visibleCounts()
		if !maps.Equal(got.Sizes, figures.Sizes) || (got.Tally == nil) != (figures.Tally == nil) ||
			(got.Voters == nil) != (figures.Voters == nil) || !maps.Equal(got.Parts, figures.Parts) {
			t.Fatalf("%v: figures of the page = %+v, want those of the feeds, %+v", votes, got, figures)
		}

		total := 0
		for _, n := range sizes {
			total += n
		}

		for code, n := range got.Sizes {
			if n < disclosure.People {
				t.Fatalf("the page shows %d people of %s, want no small count", n, code)
			}
		}

		if got.Voters != nil && len(sizes)-len(got.Sizes) == 1 {
			t.Fatalf("%v: one size follows from the total %d, want a second one withheld", votes, total)
		}
	})
}

func TestPublicPageHidesRequiredVoters(t *testing.T) {
	t.Parallel()
	decision := voted(map[string][4]int{"user": {4, 2}, "professional": {3, 3}})
	decision.Charter.Rule.RequiresFor, decision.Charter.Rule.MinMembersFor = []string{"p0"}, 5
	decision.Count.Conditions = append(
		decision.Count.Conditions, &apiv1.ConditionView{For: 7, Base: 12, Needed: 5, Passed: true},
		&apiv1.ConditionView{For: 1, Base: 1, Needed: 1, Passed: true},
	)
	page := publicText(t, decision)
	doctest.WantTexts(t, "public page", page, "7 of 12 in favour, 5 needed")
	doctest.WantNoTexts(t, "public page", page, "1 of 1 in favour")
}

func TestPublicPageHidesObjections(t *testing.T) {
	t.Parallel()
	decision := voted(map[string][4]int{"user": {4, 2}, "professional": {3, 3}})
	decision.Acts = []*apiv1.ActView{
		{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, Objector: "p0"}},
		{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED}},
	}
	page := publicText(t, decision)
	doctest.WantTexts(t, "public page", page, "Reported as done.")
	doctest.WantNoTexts(t, "public page", page, "bjection")
}
