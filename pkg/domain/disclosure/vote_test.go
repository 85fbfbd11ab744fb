package disclosure_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

type (
	tally   = disclosure.Tally
	figures = disclosure.Figures
	sizes   = map[string]int
	bySide  = map[string]disclosure.Tally
)

// voteOf returns a vote of service users and staff. The users who did not vote are in away.
func voteOf(users, staff tally, away int) disclosure.Vote {
	size := func(t tally) int { return t.For + t.Against + t.Abstain }
	return disclosure.Vote{
		Voters: sizes{"user": size(users) + away, "staff": size(staff)},
		All:    addTallies(users, staff), Parts: bySide{"user": users, "staff": staff},
	}
}

func TestVoteFigures(t *testing.T) {
	t.Parallel()

	divided, united := tally{For: 4, Against: 2}, tally{For: 6}
	sixEach, bothDivided, total := sizes{"user": 6, "staff": 6}, bySide{"user": divided, "staff": divided}, &tally{For: 8, Against: 4}
	weighted := voteOf(divided, divided, 0)
	weighted.Weighted = true

	for name, c := range map[string]struct {
		vote disclosure.Vote
		want figures
	}{
		"large and divided":  {voteOf(divided, divided, 0), figures{Voters: new(12), Sizes: sixEach, Tally: total, Parts: bothDivided}},
		"a side of one mind": {voteOf(divided, united, 0), figures{Voters: new(12), Sizes: sixEach, Tally: &tally{For: 10, Against: 2}}},
		"all of one mind":    {voteOf(united, united, 0), figures{Voters: new(12), Sizes: sixEach}},
		"weighted":           {weighted, figures{Voters: new(12), Sizes: sixEach}},
		"one stayed away":    {voteOf(divided, divided, 1), figures{Tally: total}},
		"four stayed away":   {voteOf(divided, divided, 4), figures{Tally: total}},
		"five stayed away": {
			voteOf(divided, divided, 5), figures{Voters: new(17), Sizes: sizes{"user": 11, "staff": 6}, Tally: total, Parts: bothDivided},
		},
		"one stayed away from a hidden tally": {voteOf(united, united, 1), figures{Voters: new(13), Sizes: sizes{"user": 7, "staff": 6}}},
		"few of one side": {
			disclosure.Vote{Voters: sizes{"family": 12, "professional": 7, "user": 3}}, figures{Voters: new(22), Sizes: sizes{"professional": 7}},
		},
		"a side named total": {
			disclosure.Vote{Voters: sizes{"total": 3, "user": 9, "staff": 8}}, figures{Voters: new(20), Sizes: sizes{"staff": 8}},
		},
		"four people": {disclosure.Vote{Voters: sizes{"user": 4}, All: tally{For: 2, Against: 2}}, figures{Sizes: sizes{}}},
		"nobody":      {disclosure.Vote{}, figures{}},
	} {
		if d := cmp.Diff(c.want, c.vote.FiguresUnder(nil)); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

// Members know who voted against. If no professional did, the tallies would name these people as service users.
func TestVoteFigures_AChoiceRevealsNoSide(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		users, staff tally
		want         bool
	}{
		"each choice occurs in both sides": {tally{For: 3, Against: 1, Abstain: 1}, tally{For: 1, Against: 2, Abstain: 2}, true},
		"no one voted for":                 {tally{Against: 3, Abstain: 2}, tally{Against: 2, Abstain: 3}, true},
		"no one voted against":             {tally{For: 3, Abstain: 2}, tally{For: 2, Abstain: 3}, true},
		"only one user voted for":          {tally{For: 1, Against: 2, Abstain: 2}, tally{Against: 3, Abstain: 2}, false},
		"only one user voted against":      {tally{For: 2, Against: 1, Abstain: 2}, tally{For: 3, Abstain: 2}, false},
		"only one user abstained":          {tally{For: 2, Against: 2, Abstain: 1}, tally{For: 3, Against: 2}, false},
	} {
		if got := voteOf(c.users, c.staff, 0).FiguresUnder(nil).Parts != nil; got != c.want {
			t.Errorf("%s: tallies by side published = %t, want %t", name, got, c.want)
		}
	}
}

func TestVoteFigures_EachEarlierThresholdStillHides(t *testing.T) {
	t.Parallel()

	// Under 3, the tally is public, so the number of voters would tell of the two who stayed away. Under 10 it would not.
	vote := disclosure.Vote{Voters: sizes{"user": 11}, All: tally{For: 5, Against: 4}}
	if d := cmp.Diff(figures{}, vote.FiguresUnder(disclosure.Thresholds{3, 10})); d != "" {
		t.Errorf("under 3 and 10 (-want +got):\n%s", d)
	}

	vote = voteOf(tally{For: 2, Against: 2}, tally{For: 2, Against: 2}, 0)
	if d := cmp.Diff(figures{Sizes: sizes{}}, vote.FiguresUnder(disclosure.Thresholds{10, 3})); d != "" {
		t.Errorf("under 10 and 3 (-want +got):\n%s", d)
	}
}

func TestFiguresWithoutSides_DoNotDependOnSides(t *testing.T) {
	t.Parallel()

	want := figures{Voters: new(12), Tally: &tally{For: 8, Against: 4}}
	for _, vote := range []disclosure.Vote{
		voteOf(tally{For: 4, Against: 2}, tally{For: 4, Against: 2}, 0), voteOf(tally{Against: 1}, tally{For: 8, Against: 3}, 0),
	} {
		if d := cmp.Diff(want, vote.FiguresWithoutSides(nil)); d != "" {
			t.Errorf("sides %v (-want +got):\n%s", vote.Voters, d)
		}
	}

	// By side, these eight would be hidden, and that would show that each side has four.
	fourAndFour := voteOf(tally{For: 2, Against: 2}, tally{For: 2, Against: 2}, 0)
	if d := cmp.Diff(figures{Voters: new(8), Tally: &tally{For: 4, Against: 4}}, fourAndFour.FiguresWithoutSides(nil)); d != "" {
		t.Errorf("two sides of four (-want +got):\n%s", d)
	}
	if d := cmp.Diff(figures{}, fourAndFour.FiguresWithoutSides(disclosure.Thresholds{9})); d != "" {
		t.Errorf("eight voters under a threshold of 9 (-want +got):\n%s", d)
	}
}

func TestOneAbstentionIsPublicOnlyUnderSimpleMajority(t *testing.T) {
	t.Parallel()

	simple := func(all tally) disclosure.Vote { return disclosure.Vote{All: all, SimpleMajority: true} }
	for name, c := range map[string]struct {
		vote      disclosure.Vote
		threshold int
		want      bool
	}{
		"all others are for":           {simple(tally{For: 4, Abstain: 1}), 5, true},
		"all others are against":       {simple(tally{Against: 4, Abstain: 1}), 5, true},
		"under another rule":           {disclosure.Vote{All: tally{For: 4, Abstain: 1}}, 5, false},
		"with weights":                 {disclosure.Vote{All: tally{For: 4, Abstain: 1}, SimpleMajority: true, Weighted: true}, 5, false},
		"no one abstained":             {simple(tally{For: 5}), 5, false},
		"the one voted against":        {simple(tally{For: 4, Against: 1}), 5, false},
		"all but one abstained":        {simple(tally{For: 1, Abstain: 4}), 5, false},
		"fewer than the threshold":     {simple(tally{For: 3, Abstain: 1}), 5, false},
		"four, under a threshold of 3": {simple(tally{For: 3, Abstain: 1}), 3, true},
		"three are always too few":     {simple(tally{For: 2, Abstain: 1}), 3, false},
	} {
		c.vote.Voters = sizes{"user": 20}
		if got := c.vote.FiguresUnder(disclosure.Thresholds{c.threshold}).Tally != nil; got != c.want {
			t.Errorf("%s: %+v is public = %v, want %v", name, c.vote.All, got, c.want)
		}
	}
}

func TestIsSimpleMajority_HasNoOtherCondition(t *testing.T) {
	t.Parallel()

	const majority = eventv1.Method_METHOD_MAJORITY
	half := &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	twoThirds := &eventv1.Threshold{Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}}}

	for name, c := range map[string]struct {
		rule *eventv1.Rule
		want bool
	}{
		"a majority":                {&eventv1.Rule{Method: majority}, true},
		"with its defaults stated":  {&eventv1.Rule{Method: majority, Threshold: half, Base: eventv1.Base_BASE_CAST}, true},
		"with a quorum":             {&eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Count: 5}}, true},
		"no rule":                   {nil, false},
		"unanimity":                 {&eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY}, false},
		"two thirds":                {&eventv1.Rule{Method: majority, Threshold: twoThirds}, false},
		"of those present":          {&eventv1.Rule{Method: majority, Base: eventv1.Base_BASE_PRESENT}, false},
		"one person has a veto":     {&eventv1.Rule{Method: majority, Veto: []string{"p1"}}, false},
		"one person must be for":    {&eventv1.Rule{Method: majority, RequiresFor: []string{"p1"}}, false},
		"also a side's majority":    {&eventv1.Rule{Method: majority, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}}}, false},
		"a least number of members": {&eventv1.Rule{Method: majority, MinMembersFor: 1}, false},
	} {
		if got := disclosure.IsSimpleMajority(c.rule); got != c.want {
			t.Errorf("%s: IsSimpleMajority = %v, want %v", name, got, c.want)
		}
	}
}

func TestFigures_AppliesItsOneThreshold(t *testing.T) {
	t.Parallel()

	vote := voteOf(tally{For: 2, Against: 1}, tally{For: 2, Against: 1}, 0)
	at6, at7 := vote.FiguresUnder(disclosure.Thresholds{6}).Tally, vote.FiguresUnder(disclosure.Thresholds{7}).Tally
	if at6 == nil || at7 != nil {
		t.Errorf("six ballots give %v under 6 and %v under 7, want totals only under 6", at6, at7)
	}
}
