package decision_test

import (
	"maps"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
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
		if got := state.WithoutSides(decision.KnownSides{}); !maps.Equal(got.Unnamed(), want) || got.ReleasesFiguresBySide() {
			t.Errorf("%s: a member reads the unnamed voters %v or figures by side, want only %v", name, got.Unnamed(), want)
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

// shownSides is a group in which these people show their sides, and others hide theirs unless "all" is among them.
type shownSides map[string]string

func (s shownSides) ShownSide(id string) (decision.Capacity, bool) {
	side, isShown := s[id]
	return decision.Capacity{Constituency: side}, isShown
}

func (shownSides) MayReadOwnSide(string, decision.Capacity) bool { return true }

func (s shownSides) ShowsAllSides() bool { return s["all"] != "" }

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
			AddedSides:     map[string]decision.Capacity{"u1": {Constituency: "user"}, "u2": {Constituency: hidden}},
			Secret:         &eventv1.TallyReported{ByConstituency: map[string]*eventv1.Tally{hidden: {For: 2}}},
			AnswersCounted: &eventv1.AgreementAnswersCounted{TwoStrictUsers: hidden == "user"},
			Sources:        []*eventv1.ConsultedSource{{Asked: []*eventv1.ConstituencyCount{{Constituency: hidden, People: 7}}}},
		}
	}
	read := func(hidden string) *decision.State {
		whole := withSides(hidden)
		whole.Rewrites = []decision.Rewrite{{Was: withSides(hidden)}}
		whole.Corrected = whole.Rewrites
		return whole.WithoutSides(decision.KnownSides{Group: shownSides{"u1": "user"}})
	}

	if d := decidertest.Differ(read("user"), read("family")); d != "" {
		t.Errorf("WithoutSides (-u2 is a service user +she is a relative):\n%s", d)
	}
	if got := read("user").ElectorOf("u1").Constituency; got != "user" {
		t.Errorf("the shown side = %q, want user", got)
	}
}

func TestVoteByHiddenSidesHasNoVoters(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		group        shownSides
		byShownSides bool
		phase        decision.Phase
		hidesVoters  bool
	}{
		"a stored vote, with all sides shown":       {shownSides{"u1": "user", "u2": "user", "all": "yes"}, false, decision.Closed, false},
		"a stored vote, while anyone hides a side":  {shownSides{"u1": "user", "u2": "user"}, false, decision.Closed, true},
		"a stored vote that is still open":          {shownSides{}, false, decision.Open, false},
		"a vote by shown sides":                     {shownSides{"u1": "user", "u2": "user"}, true, decision.Closed, false},
		"the same, after a voter has hidden hers":   {shownSides{"u1": "user"}, true, decision.Closed, true},
		"the same, after she has shown another one": {shownSides{"u1": "user", "u2": "psw"}, true, decision.Closed, true},
	} {
		whole := &decision.State{
			Phase: test.phase, ByShownSides: test.byShownSides, Tally: &eventv1.Tally{For: 2},
			Charter:  &eventv1.Charter{Rule: simple, Electorate: &eventv1.Electorate{Constituencies: []string{"user"}}},
			Electors: []*eventv1.Elector{voter("u1"), voter("u2")}, Ballots: map[string]decision.Ballot{"u1": {}, "u2": {}},
		}

		got := whole.WithoutSides(decision.KnownSides{Group: test.group})
		if got.HidesVoters() != test.hidesVoters || (got.Tally == nil) != test.hidesVoters {
			t.Errorf("%s: HidesVoters = %t with the totals %v, want %t", name, got.HidesVoters(), got.Tally, test.hidesVoters)
		}
		_, hasBallot := got.Ballots["u2"]
		if want := !test.hidesVoters || test.group["u2"] == "user"; hasBallot != want || (got.ElectorOf("u2") != nil) != want {
			t.Errorf("%s: u2 has a ballot = %t, want %t", name, hasBallot, want)
		}
	}
}

func TestStoredDoubleMajorityTellsNoSideAndNoTie(t *testing.T) {
	t.Parallel()

	stored := func(others ...string) *decision.State {
		rule := &eventv1.Rule{
			Method:         eventv1.Method_METHOD_CONSTITUENCIES,
			Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: others}},
		}
		tied := &eventv1.VotingClosed{Outcome: rejected, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO}
		return decidertest.For(t, rules).Given(decidertest.By(noteTaker, posed, charter(rule), open(voter("u1"), voter("p2")), tied)).State()
	}

	got := stored("professional", "psw").WithoutSides(decision.KnownSides{})
	if d := decidertest.Differ(stored("professional").WithoutSides(decision.KnownSides{}).Charter, got.Charter); d != "" {
		t.Errorf("charter (-without a peer worker +with one):\n%s", d)
	}
	if got.Outcome != rejected || got.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED {
		t.Errorf("outcome = %v for the reason %v, want a rejection without one", got.Outcome, got.OutcomeReason)
	}
}
