package evidence

import (
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestTraitsOfAVote(t *testing.T) {
	t.Parallel()

	type state = decision.State
	const month, totals = 30 * 24 * time.Hour, "users_voted totals_only"
	closed := in2026(time.March, 5)
	importedAfter := func(delay time.Duration) func(*state) { return func(s *state) { s.RuleRecordedAt = closed.Add(delay) } }
	weights := func(users, others uint64) func(*state) {
		return func(s *state) {
			s.Electors[0].Weight, s.Electors[1].Weight, s.Electors[2].Weight = users, users, others
		}
	}
	vetoOf := func(reason eventv1.OutcomeReason, inRule ...string) func(*state) {
		return func(s *state) { s.OutcomeReason, s.Charter.Rule.Veto = reason, inRule }
	}
	const vetoed = eventv1.OutcomeReason_OUTCOME_REASON_VETO

	for name, test := range map[string]struct {
		users, others string
		change        func(*state)
		want          string
	}{
		"one user among three":      {"-", "--", nil, "users_voted few_users"},
		"one user alone":            {"-", "", nil, "users_voted"},
		"three among twenty":        {"---", strings.Repeat("-", 17), nil, "users_voted few_users"},
		"three among nineteen":      {"---", strings.Repeat("-", 16), nil, "users_voted"},
		"four fifths of the weight": {"--", "-", weights(4, 5), "users_voted"},
		"less than four fifths":     {"--", "-", weights(3, 4), "users_voted light_votes"},
		"one other voter":           {"", "-", nil, "decided_alone"},
		"two other voters":          {"", "--", nil, ""},
		"a veto of another":         {"--", "-", vetoOf(vetoed, "v2"), "users_voted vetoed"},
		"a veto that a user shares": {"--", "-", vetoOf(vetoed, "v0", "v2"), "users_voted"},
		"a veto that was not used":  {"--", "-", vetoOf(0, "v2"), "users_voted"},
		"a veto by standing": {"--", "-", func(s *state) {
			s.OutcomeReason, s.Electors[2].Standing = vetoed, eventv1.Standing_STANDING_VETO
		}, "users_voted vetoed"},
		"totals after 30 days":   {"--", "-", importedAfter(month), "users_voted"},
		"totals later than that": {"--", "-", importedAfter(month + time.Second), totals},
		"totals written up late": {"--", "-", func(s *state) { s.WrittenUpAt = closed.Add(2 * month) }, totals},
		"one ballot, late":       {"--", "y", importedAfter(2 * month), "users_voted"},
		"a list of secret voters, late": {"--", "-", func(s *state) {
			s.RuleRecordedAt, s.Charter.Secret, s.Secret = closed.Add(2*month), true, &eventv1.TallyReported{TookPart: []string{"v2"}}
		}, "users_voted"},
		"a secret vote without a list, late": {"--", "-", func(s *state) { s.RuleRecordedAt, s.Charter.Secret = closed.Add(2*month), true }, totals},
	} {
		vote, users := openVote(test.users, test.others)
		if vote.ClosedAt = closed; test.change != nil {
			test.change(vote)
		}
		if got := strings.Join(voteTraits(vote, vote.Poll(), users).Codes(), " "); got != test.want {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

func TestPeersArePublicOnlyIfTheyAreMany(t *testing.T) {
	t.Parallel()

	for peers, want := range map[string]peerFacts{"yyyy": {decided: true}, "yyyyy": {decided: true, areEnough: true}, "-----": {}} {
		vote, _ := openVote(peers, "yyyyy")
		vote.Phase, vote.Outcome = decision.Closed, eventv1.Outcome_OUTCOME_ADOPTED
		for i, e := range vote.Electors {
			e.Constituency = map[bool]string{true: role.PSW, false: "professional"}[i < len(peers)]
		}

		c := role.NewCase(vote, nil, nil, nextSpring)
		if got := peersIn(c, role.Judge(c)); got != want {
			t.Errorf("peer workers voted %q beside five professionals: %+v, want %+v", peers, got, want)
		}
	}
}
