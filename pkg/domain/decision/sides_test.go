package decision_test

import (
	"maps"
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyClosedVotesThatCountSidesReleaseFigures(t *testing.T) {
	t.Parallel()

	ofUsers := &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}}
	bySide := map[string]uint32{"user": 4, "professional": 2}
	for name, c := range map[string]struct {
		rule           *eventv1.Rule
		isClosed, want bool
	}{
		"a quorum of a side":       {&eventv1.Rule{Method: majority, Quorum: ofUsers}, true, true},
		"the same, while open":     {&eventv1.Rule{Method: majority, Quorum: ofUsers}, false, false},
		"the same in an agreement": {&eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: ofUsers}, true, false},
		"a simple majority":        {simple, true, false},
	} {
		vote := given(t, charter(c.rule)).Given(decidertest.By(importer, &eventv1.VotingOpened{Unnamed: bySide}))
		if c.isClosed {
			vote = vote.Given(closedWith(adopted, 0, 6))
		}

		state := vote.State()
		if got := state.ReleasesFiguresBySide(); got != c.want {
			t.Errorf("%s: ReleasesFiguresBySide = %t, want %t", name, got, c.want)
		}

		want := map[string]uint32{"": 6}
		if c.want {
			want = bySide
		}
		if got := state.WithoutSides(func(string) bool { return false }).Unnamed(); !maps.Equal(got, want) {
			t.Errorf("%s: a member reads the unnamed voters %v, want %v", name, got, want)
		}
	}
}

func TestOneSideInTheRuleCountsSides(t *testing.T) {
	t.Parallel()

	users := []string{"user"}
	for rule, want := range map[*eventv1.Rule]bool{
		{Constituencies: []*eventv1.ConstituencyRule{{Of: users}}}: true, {Requires: users}: true, {Quorum: &eventv1.Quorum{Count: 3}}: false,
	} {
		if got := decision.CountsSides(rule); got != want {
			t.Errorf("CountsSides(%v) = %t, want %t", rule, got, want)
		}
	}
}

func TestMembersCopyHasOnlyShownSides(t *testing.T) {
	t.Parallel()

	// u1 shows her side, and u2 does not.
	withSides := func(hidden string) *decision.State {
		side := func(e *eventv1.Elector) { e.Constituency = hidden }
		forU2 := func(e *eventv1.Elector) { e.Proxy = &eventv1.Proxy{To: "u2", Constituency: hidden} }
		return &decision.State{
			Phase: decision.Closed, Charter: &eventv1.Charter{Rule: simple},
			Electors:  []*eventv1.Elector{voter("u1", forU2), voter("u2", side, proxyTo("u1"))},
			AtOpening: []*eventv1.Elector{voter("u2", side)}, Planned: []*eventv1.Elector{voter("u2", side)},
			AddedSides:     map[string]decision.Capacity{"u1": {Constituency: "user"}},
			Secret:         &eventv1.TallyReported{Total: &eventv1.Tally{For: 2}},
			AnswersCounted: &eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{}},
			Sources:        []*eventv1.ConsultedSource{{Asked: []*eventv1.ConstituencyCount{{People: 7}}}},
		}
	}
	whole, want := withSides("user"), withSides("")
	whole.AddedSides["u2"], whole.AnswersCounted.TwoStrictUsers = decision.Capacity{Constituency: "user"}, true
	whole.Secret.ByConstituency = map[string]*eventv1.Tally{"user": {For: 2}}
	whole.Sources[0].Asked = []*eventv1.ConstituencyCount{{Constituency: "user", People: 3}, {Constituency: "family", People: 4}}
	whole.Sources[0].AnsweredBy = whole.Sources[0].Asked
	whole.Rewrites, want.Rewrites = []decision.Rewrite{{Was: withSides("user")}}, []decision.Rewrite{{Was: withSides("")}}
	whole.Corrected, want.Corrected = whole.Rewrites, want.Rewrites

	isShown := func(id string) bool { return id == "u1" }
	if d := decidertest.Differ(want, whole.WithoutSides(isShown)); d != "" {
		t.Errorf("WithoutSides (-want +got):\n%s", d)
	}

	// Where only service users vote, the list of planned voters is itself a list of service users.
	whole.Charter.Electorate = &eventv1.Electorate{Constituencies: []string{"user"}}
	if got := whole.WithoutSides(isShown).Planned; len(got) > 0 {
		t.Errorf("planned voters = %v, want none", got)
	}
}
