package evidence

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// openVote takes one letter for each voter: y, n, a for an abstention, - for no ballot, and Y for a yes of double weight.
func openVote(users, others string) (*decision.State, role.Party) {
	vote := &decision.State{
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}, Ballots: map[string]decision.Ballot{},
	}
	party := role.Party{Who: Strict, Group: true}
	for i, letter := range users + others {
		e := &eventv1.Elector{Participant: fmt.Sprint("v", i), Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}
		if letter == 'Y' {
			letter, e.Weight = 'y', 2
		}
		choices := map[rune]eventv1.Choice{'y': eventv1.Choice_CHOICE_FOR, 'n': eventv1.Choice_CHOICE_AGAINST, 'a': eventv1.Choice_CHOICE_ABSTAIN}
		if choice, isCast := choices[letter]; isCast {
			vote.Ballots[e.Participant] = decision.Ballot{Choice: choice}
		}
		if vote.Electors = append(vote.Electors, e); i < len(users) {
			party.Members = append(party.Members, e.Participant)
		}
	}
	return vote, party
}

func TestWhatTotalsLeaveOpenAboutUsers(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct{ users, others, want string }{
		"either side had room for them":      {"yy", "ynn", "voted hidden-by-totals secret"},
		"most of them must have voted yes":   {"yyyyy", "nn", "voted"},
		"one abstention cannot be both":      {"ya", "yynn", "voted hidden-by-totals secret"},
		"two abstentions can be theirs":      {"yy", "ynaa", "voted hidden-by-totals secret may-abstain"},
		"two abstentions are theirs":         {"aa-", "yyn", "voted abstained hidden-by-totals secret may-abstain"},
		"four ballots rule nothing out":      {"yn", "yn-", "voted may-abstain"},
		"weights rule nothing out":           {"yy", "Ynn", "voted secret may-abstain"},
		"five nearly alike, two of them":     {"yy", "yyn", "voted"},
		"five nearly alike, one of them":     {"y", "yyyn", "voted may-abstain"},
		"no user voted":                      {"--", "yyynn", ""},
		"no user voted, and few others":      {"--", "yn", ""},
		"no user voted, and others weighted": {"--", "Yyynn", ""},
	} {
		vote, users := openVote(test.users, test.others)
		var u userInfluence
		u.setBallotFields(vote, vote.Poll(), users)

		var got []string
		for i, holds := range []bool{u.castNonSecretBallot, u.abstained, u.totalsHideUsersSide, u.usersSideIsSecret, u.mayAllHaveAbstained} {
			if holds {
				got = append(got, []string{"voted", "abstained", "hidden-by-totals", "secret", "may-abstain"}[i])
			}
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: %v, want %s", name, got, test.want)
		}
	}
}

func votesOfAQuarter(votes ...[]userInfluence) *Reading {
	facts := &Reading{}
	for i, users := range slices.Concat(votes...) {
		facts.addVote(0, users)
		facts.decisions[i].id = fmt.Sprint("d", i)
	}
	return facts
}

func times(n int, users userInfluence) []userInfluence {
	return slices.Repeat([]userInfluence{users}, n)
}

func TestAbstentionBandHidesWhichVotesItMeans(t *testing.T) {
	t.Parallel()

	voted := userInfluence{castNonSecretBallot: true}
	mayHave := userInfluence{castNonSecretBallot: true, mayAllHaveAbstained: true}
	did := userInfluence{castNonSecretBallot: true, mayAllHaveAbstained: true, abstained: true}
	for name, test := range map[string]struct {
		did, mayHave, voted int
		want                []Band
	}{
		"five of ten, and seven are possible": {5, 2, 3, []Band{BandHigh}},
		"four of ten, and seven are possible": {4, 3, 3, []Band{BandLow}},
		"only six are possible":               {5, 1, 4, nil},
		"only five are possible":              {5, 0, 5, nil},
		"half is not possible":                {4, 0, 6, []Band{BandLow}},
		"five votes":                          {5, 0, 0, []Band{BandHigh}},
		"four votes":                          {4, 0, 0, nil},
	} {
		facts := votesOfAQuarter(times(test.did, did), times(test.mayHave, mayHave), times(test.voted, voted), times(3, userInfluence{}))

		var want []BallotSpan
		for _, band := range test.want {
			want = append(want, BallotSpan{Measure: AllAbstained, From: nthQuarter(0), To: nthQuarter(1), Band: band})
		}
		got := facts.ForEvaluators(time.Time{}, time.Time{}, nthQuarter(1)).PeriodData(Strict, time.Time{}, time.Time{}, nthQuarter(1)).Ballots
		if d := cmp.Diff(want, got, spanFields); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestOnlyFacilitatorsLearnWhichVotesWereLost(t *testing.T) {
	t.Parallel()

	won, abstained := lostVote, userInfluence{castNonSecretBallot: true, abstained: true}
	won.gotPreferredOutcome = "yes"
	facts := votesOfAQuarter(times(2, lostVote), times(3, won), times(1, abstained), times(1, userInfluence{}))
	facts.addVote(1, lostVote)
	from, to := nthQuarter(0), nthQuarter(1)

	want := []BallotSpan{
		{Measure: VotesWon, Band: BandMiddle, Share: Share{3, 5}, flaggedVoteIDs: []string{"d0", "d1"}},
		{Measure: AllAbstained, Band: BandLow, Share: Share{1, 6}, flaggedVoteIDs: []string{"d5"}},
	}
	if d := cmp.Diff(want, facts.PeriodData(Strict, from, to, to).Ballots, spanFields); d != "" {
		t.Errorf("for facilitators (-want +got):\n%s", d)
	}

	want = []BallotSpan{{Measure: AllAbstained, From: from, To: to, Band: BandLow}, {Measure: VotesWon, Band: BandMiddle, Share: Share{3, 5}}}
	if d := cmp.Diff(want, facts.ForEvaluators(from, to, to).PeriodData(Strict, from, to, to).Ballots, spanFields); d != "" {
		t.Errorf("for evaluators (-want +got):\n%s", d)
	}
}

func TestEvaluatorsCopyHasNoTraceOfABallot(t *testing.T) {
	t.Parallel()

	kept := userInfluence{role: role.Decisive, power: 0.5, traits: UsersCouldVote, castNonSecretBallot: true}
	known, want := kept, kept
	known.gotPreferredOutcome, known.professionalsDisagreed, known.abstained = "no", true, true
	want.isRedacted = true

	facts, fields := votesOfAQuarter(times(1, known)), cmp.AllowUnexported(userInfluence{})
	got := facts.ForEvaluators(time.Time{}, time.Time{}, nthQuarter(4))
	if d := cmp.Diff(perUserDefinition[userInfluence]{want, want}, got.decisions[0].userInfluence, fields); d != "" {
		t.Errorf("the copy (-want +got):\n%s", d)
	}
	if d := cmp.Diff(known, facts.decisions[0].userInfluence[0], fields); d != "" {
		t.Errorf("the original has changed (-before +after):\n%s", d)
	}
	if !got.PeriodData(Strict, time.Time{}, time.Time{}, nthQuarter(4)).BallotsWithheld {
		t.Error("the period does not say that ballots are withheld")
	}
}

// evaluatorsRates returns what evaluators read of one measure from a day on: the bands, and then the exact numbers.
func (facts *Reading) evaluatorsRates(measure Measure, from, asOf time.Time) []BallotSpan {
	rates := facts.ForEvaluators(from, time.Time{}, asOf).PeriodData(Strict, from, time.Time{}, asOf).Ballots
	return filter(rates, func(s *BallotSpan) bool { return s.Measure == measure })
}

func TestPeriodInUTCAddsNoDecision(t *testing.T) {
	t.Parallel()

	won := lostVote
	won.gotPreferredOutcome = "yes"
	facts := votesOfAQuarter(times(3, lostVote), times(3, won))
	facts.decisions[0].closedAt = nthQuarter(0).Add(time.Minute)

	from := time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)
	if got := facts.evaluatorsRates(VotesWon, from, nthQuarter(1)); len(got) > 0 {
		t.Errorf("win rates = %+v, want none: the whole quarter's differs from it by one vote", got)
	}
}

func TestWinBandNeedsAClearThird(t *testing.T) {
	t.Parallel()

	for wins, want := range map[Share]Band{
		{39, 120}: BandLow, {40, 120}: BandMiddle, {80, 120}: BandMiddle, {81, 120}: BandHigh, {1, 5}: BandMiddle, {4, 5}: BandMiddle,
	} {
		if got := rateWins(wins); got != want {
			t.Errorf("%+v is %s, want %s", wins, got, want)
		}
	}
}

func TestBandCountsOnlyWhatNoOtherFigureTells(t *testing.T) {
	t.Parallel()

	// The first quarter has an exact win rate, so its votes hide none of the five that are spread over the others.
	won := lostVote
	won.gotPreferredOutcome = "yes"
	facts := votesOfAQuarter(times(3, lostVote), times(3, won))
	for _, quarter := range []int{1, 1, 2, 2, 3} {
		facts.addVote(quarter, lostVote)
	}
	if got := facts.evaluatorsRates(VotesWon, time.Time{}, nthQuarter(4)); len(got) != 1 || got[0].Share != (Share{3, 6}) {
		t.Errorf("win rates = %+v, want only the first quarter's 3 of 6", got)
	}

	// Hidden totals seem to rule out that two users abstained, so a high band would reveal that these votes were different.
	facts = votesOfAQuarter(times(5, userInfluence{castNonSecretBallot: true, abstained: true}))
	if got := facts.evaluatorsRates(AllAbstained, time.Time{}, nthQuarter(4)); len(got) != 1 || got[0].Band != BandLow {
		t.Errorf("bands = %+v, want a low one", got)
	}
}

func TestUsersTieIsNoLostVote(t *testing.T) {
	t.Parallel()

	won, tied := lostVote, lostVote
	won.gotPreferredOutcome, tied.gotPreferredOutcome, tied.professionalsDisagreed = "yes", "", false
	facts := votesOfAQuarter(times(5, won), times(1, tied))
	if got := facts.evaluatorsRates(VotesWon, time.Time{}, nthQuarter(1)); len(got) > 0 {
		t.Errorf("win rates = %+v, want none: it would tell that they won each of these votes", got)
	}
}

func TestBallotsAreWithheldOnlyOutsideAWinBand(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		band BallotSpan
		want bool
	}{
		"a band covers the vote":   {BallotSpan{Measure: VotesWon, From: nthQuarter(0), To: nthQuarter(1)}, false},
		"it covers other quarters": {BallotSpan{Measure: VotesWon, From: nthQuarter(1), To: nthQuarter(3)}, true},
		"it is about abstentions":  {BallotSpan{Measure: AllAbstained, From: nthQuarter(0), To: nthQuarter(1)}, true},
	} {
		facts := votesOfAQuarter(times(1, userInfluence{isRedacted: true}))
		facts.coarseRatings[0] = []BallotSpan{test.band}
		if got := facts.PeriodData(Strict, time.Time{}, time.Time{}, nthQuarter(4)).BallotsWithheld; got != test.want {
			t.Errorf("%s: ballots are withheld: %t, want %t", name, got, test.want)
		}
	}
}
