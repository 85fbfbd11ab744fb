package role_test

import (
	"math"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func partyStrength(t *testing.T, c *role.Case, who string) role.Strength {
	t.Helper()
	for _, p := range c.Parties() {
		if p.Who == who {
			return c.Strength(p)
		}
	}

	t.Fatalf("the case has no party %s, want one", who)
	return role.Strength{}
}

func strengthInMeeting(t *testing.T, people, item, who string) role.Strength {
	t.Helper()
	return partyStrength(t, caseOf(t, parseMinutes(t, meetingYAML(people, item))), who)
}

func TestStrength_MarginOfGroups(t *testing.T) {
	t.Parallel()

	margin := map[string]int{"R07 users:strict": 0, "R08 users:strict": 1, "R08 u1": 1, "R05 users:strict": 1, "R06 users:strict": 1, "R11 u3": 1, "R11 u1": 0,
		"R14 users:strict": 0, "R18 users:strict": 0, "R13 users:strict": 0}
	for _, c := range examples(t) {
		f, err := minutesfile.Parse(c.ID, c.Minutes)
		if err != nil {
			t.Fatal(err)
		}

		for _, who := range []string{"users:strict", "u1", "u3"} {
			want, ok := margin[c.ID+" "+who]
			if !ok {
				continue
			}
			if got := partyStrength(t, caseOf(t, f), who).Margin; got != want {
				t.Errorf("%s %s: margin %d, want %d", c.ID, who, got, want)
			}
		}
	}

	threeToOne := decisionYAML(majority, vote("for", "u1", "u2", "u3")+vote("against", "p1"), "")
	// 3:1 becomes 2:2, and a tie rejects.
	if got := strengthInMeeting(t, "u1 u2 u3 p1", threeToOne, "users:strict"); got.Margin != 1 || got.Ballots != 3 {
		t.Errorf("users: got a margin of %d and %d ballots, want 1 and 3", got.Margin, got.Ballots)
	}
	if got := strengthInMeeting(t, "u1 u2 u3 p1", threeToOne, "constituency:professional"); got.Margin != 0 || got.Ballots != 1 {
		t.Errorf("professionals: got a margin of %d and %d ballots, want 0 and 1", got.Margin, got.Ballots)
	}

	deferred := decisionYAML(majority, vote("for", "u1", "u2"), acts("kind: deferred"))
	if got := strengthInMeeting(t, "u1 u2", deferred, "users:strict"); got.Margin != 0 {
		t.Errorf("Margin of a deferred question = %d, want 0", got.Margin)
	}
}

func TestStrength_CountsOnlyCastBallots(t *testing.T) {
	t.Parallel()
	claimed := decisionYAML("rule: {method: consensus}", entry("u1", "consent", "")+entry("p1", "consent", ""), "claimed_consensus: true\nclaimed_outcome: adopted")
	if got := strengthInMeeting(t, "u1 p1", claimed, "users:strict"); got.Ballots != 0 || got.Success != "" || got.Margin != 0 {
		t.Errorf("Strength under a claimed consensus = %+v, want no ballots, success or margin", got)
	}

	secret := decisionYAML("secret: true, "+majority, entry("u1", "binding_vote", "cast: true")+entry("u2", "binding_vote", "")+entry("p1", "binding_vote", "cast: true"), "tally: {for: 2, against: 0}")
	if got := strengthInMeeting(t, "u1 u2 p1", secret, "users:strict"); got.Ballots != 1 || got.Success != "" || got.Margin != 0 {
		t.Errorf("Strength in a secret vote = %+v, want one ballot, and no success or margin", got)
	}
}

func TestStrength_ColemanPowers(t *testing.T) {
	t.Parallel()

	// Two users and one professional, with two votes needed. The winning coalitions are {uu}, {up}, {up} and {uup}.
	item := decisionYAML(majority, vote("for", "u1", "u2", "p1"), "")
	if got := strengthInMeeting(t, "u1 u2 p1", item, "u1"); got.Prevent.RatString() != "1/2" || got.Initiate.RatString() != "1/2" {
		t.Errorf("one of three: prevent %v, initiate %v, want 1/2 each", got.Prevent, got.Initiate)
	}
	if got := strengthInMeeting(t, "u1 u2 p1", item, "users:strict"); got.Prevent.RatString() != "1" || got.Initiate.RatString() != "1" {
		t.Errorf("two of three together: prevent %v, initiate %v, want 1 each", got.Prevent, got.Initiate)
	}

	veto := decisionYAML("rule: {method: majority, veto: [u1]}", vote("for", "u1", "p1", "p2"), "")
	if got := strengthInMeeting(t, "u1 p1 p2", veto, "u1"); got.Prevent.RatString() != "1" || got.Initiate.RatString() != "3/5" {
		t.Errorf("with a veto: prevent %v, initiate %v, want 1 and 3/5", got.Prevent, got.Initiate)
	}
	if got := strengthInMeeting(t, "u1 p1", decisionYAML("", vote("for", "u1", "p1"), ""), "u1"); got.Prevent != nil || got.Initiate != nil {
		t.Errorf("without a rule: prevent %v, initiate %v, want nil", got.Prevent, got.Initiate)
	}
	if got := strengthInMeeting(t, "u1 p1", decisionYAML(majority, entry("u1", "informed", "")+vote("for", "p1"), ""), "u1"); got.Prevent != nil {
		t.Errorf("without a vote: prevent %v, want nil", got.Prevent)
	}
}

func TestStrength_VoiceIsRelativeToPeoplePresent(t *testing.T) {
	t.Parallel()
	spoken := "contributions:\n  - {by: u1, kind: statement, seconds: 30}\n  - {by: u1, kind: statement}\n  - {by: p1, kind: statement, seconds: 90}\n"
	item := spoken + decisionYAML(majority, vote("for", "u1", "p1", "p2")+entry("u2", "binding_vote", "present: false"), "")
	for who, want := range map[string]float64{"u1": 0.25 * 3, "users:strict": 0.25 * 3, "p1": 0.75 * 3, "constituency:professional": 0.75 / 2 * 3, "p2": 0, "u2": 0} {
		if got := strengthInMeeting(t, "u1 u2 p1 p2", item, who); math.Abs(got.Voice-want) > 1e-12 || got.SecondsAll != 120 {
			t.Errorf("%s: voice %v of %d s, want %v", who, got.Voice, got.SecondsAll, want)
		}
	}

	if got := strengthInMeeting(t, "u1 p1", decisionYAML(majority, vote("for", "u1", "p1"), ""), "u1"); got.Voice != 0 || got.SecondsAll != 0 {
		t.Errorf("Strength without speaking times = %+v, want no voice and no seconds", got)
	}
}

func TestStrength_AnswersCountWithinThirtyDays(t *testing.T) {
	t.Parallel()

	item := "contributions:\n  - {by: u1, kind: advice}\n  - {by: u1, kind: proposal}\n  - {by: u1, kind: statement}\n  - {by: p1, kind: statement, answers: 1, reply: refused}\n  - {by: u1, kind: statement, answers: 2}\n" +
		decisionYAML(majority, vote("for", "p1")+entry("u1", "consulted", ""), "")
	if got := strengthInMeeting(t, "u1 p1", item, "u1"); got.AdviceGiven != 2 || got.AdviceAnswered != 1 {
		t.Errorf("got %d of %d answered, want 1 of 2", got.AdviceAnswered, got.AdviceGiven)
	}

	ledger := record(t, parseMinutes(t, meetingYAML("u1 p1", item)))
	for days, want := range map[int]int{30: 2, 31: 1} {
		c := ledger.caseAt(recordedAt)
		answer := c.Replies[3]
		answer.At = answer.At.AddDate(0, 0, days)
		answer.ContributionRecorded = proto.CloneOf(answer.ContributionRecorded)
		answer.Answers = c.Replies[1].Number
		c.Replies = append(c.Replies, answer)
		if got := partyStrength(t, c, "u1"); got.AdviceAnswered != want {
			t.Errorf("an answer after %d days: %d answered, want %d", days, got.AdviceAnswered, want)
		}
	}
}

func TestStrength_SuccessIsAgreementWithTheOutcome(t *testing.T) {
	t.Parallel()
	item := decisionYAML(majority, vote("for", "u1", "p1", "p2")+vote("against", "u2", "u3")+vote("abstain", "p3"), "")
	for who, want := range map[string]string{"u1": "yes", "u2": "no", "p3": "", "users:strict": "no", "constituency:professional": "yes"} {
		if got := strengthInMeeting(t, "u1 u2 u3 p1 p2 p3", item, who).Success; got != want {
			t.Errorf("Success of %s = %q, want %q", who, got, want)
		}
	}

	if got := strengthInMeeting(t, "u1 u2 p1 p2 p3", decisionYAML(majority, vote("for", "u1")+vote("against", "u2", "p1"), ""), "users:strict").Success; got != "" {
		t.Errorf("Success of an evenly split group = %q, want none", got)
	}
}

func TestStrength_DismissedObjectionIsNoSuccess(t *testing.T) {
	t.Parallel()

	consent := "rule: {method: consent}"
	ballots := entry("u1", "consent", "ballot: against") + entry("u2", "consent", "present: false") + entry("p1", "consent", "ballot: for") + entry("p2", "consent", "ballot: for")
	for name, ending := range map[string]struct{ acts, users, objector string }{
		"set aside by one alone":  {acts("kind: objection_dismissed, by: p1, objector: u1"), "no", "no"},
		"judged by the group":     {acts("kind: objection_dismissed, by: electorate, objector: u1, allowed_by_rule: true"), "no", "no"},
		"taken up":                {acts("kind: objection_integrated, objector: u1"), "", ""},
		"withdrawn":               {acts("kind: objection_withdrawn, objector: u1"), "", ""},
		"standing: it is refused": {"", "yes", "yes"},
	} {
		item := decisionYAML(consent, ballots, ending.acts)
		for who, want := range map[string]string{"users:strict": ending.users, "u1": ending.objector, "u2": ""} {
			if got := strengthInMeeting(t, "u1 u2 p1 p2", item, who).Success; got != want {
				t.Errorf("%s, %s: %q, want %q", name, who, got, want)
			}
		}
	}
}

// Users and professionals may both lose to a third option and still differ. Only decisions in which they differ show
// how much the users' wishes count.
func TestLostApart_DetectsDifferentWishes(t *testing.T) {
	t.Parallel()

	differ := func(professionals string) bool {
		f, err := minutesfile.Parse("minutes.yaml", []byte(`
format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05T15:00:00Z, closed_at: 2026-03-05T17:00:00Z}
participants:
  - {id: u1, constituency: user}
  - {id: p1, constituency: professional}
  - {id: f1, constituency: family}
  - {id: f2, constituency: family}
  - {id: f3, constituency: family}
items:
  - id: i1
    decisions:
      - id: d1
        options: [{id: sab}, {id: dom}, {id: lun}]
        charter: {rule: {method: one, tie: defer}}
        electorate:
          - {participant: u1, standing: binding_vote, choices: sab}
          - {participant: p1, standing: binding_vote, choices: `+professionals+`}
          - {participant: f1, standing: binding_vote, choices: lun}
          - {participant: f2, standing: binding_vote, choices: lun}
          - {participant: f3, standing: binding_vote, choices: lun}
`))
		if err != nil {
			t.Fatal(err)
		}

		c, parties := caseOf(t, f), map[string]role.Party{}
		for _, p := range c.Parties() {
			parties[p.Who] = p
		}

		users, others := parties["users:strict"], parties["constituency:professional"]
		if c.Success(users) != "no" || c.Success(others) != "no" {
			t.Fatalf("Success = %q for users and %q for professionals, want no for both", c.Success(users), c.Success(others))
		}

		return c.LostApart(users, others)
	}

	if !differ("dom") || differ("sab") {
		t.Errorf("LostApart = %v for two options and %v for the same one, want true and false", differ("dom"), differ("sab"))
	}
}

func TestAgreementsHaveNoPowerFigures(t *testing.T) {
	t.Parallel()

	agreement := decisionYAML("rule: {method: agreement}", entry("u1", "consent", "")+entry("p1", "consent", ""), "")
	c := caseOf(t, parseMinutes(t, meetingYAML("u1 p1", agreement)))

	judgements := role.Judge(c)
	for i, party := range c.Parties() {
		if len(party.Members) == 0 {
			continue
		}

		j, strength := judgements[i], c.Strength(party)
		if j.Power != nil || strength.Prevent != nil || !j.CanStop {
			t.Errorf("%s has the power %v, prevent %v and can stop: %t; want no figures, and that it can stop",
				party.Who, j.Power, strength.Prevent, j.CanStop)
		}
	}
}

func TestStrength_UndecidedVoteHasNoSuccess(t *testing.T) {
	t.Parallel()

	item := decisionYAML("rule: {method: majority, tie: defer}", vote("against", "u1")+vote("for", "p1"), "")
	if got := strengthInMeeting(t, "u1 p1", item, "u1").Success; got != "" {
		t.Errorf("success = %q, want none", got)
	}
}

func TestStrength_OnlyHerDismissedObjectionLoses(t *testing.T) {
	t.Parallel()

	c := caseIn(t, "u1 u2 p1", decisionYAML("rule: {method: consent}", vote("against", "u1", "u2")+vote("for", "p1"),
		acts("kind: objection_withdrawn, objector: u1", "kind: objection_dismissed, objector: u2, by: p1")))
	if withdrew, dismissed := c.Success(partyOf(c, "u1")), c.Success(partyOf(c, "u2")); withdrew != "" || dismissed != "no" {
		t.Errorf("success = %q after withdrawing and %q after a dismissal, want none and no", withdrew, dismissed)
	}
}

func TestStrength_CountsHerOwnAdviceAndItsAnswers(t *testing.T) {
	t.Parallel()

	item := "contributions: [{by: u1, kind: advice, seconds: 30}, {by: f1, kind: advice}, {by: p1, kind: statement, answers: 1, seconds: 30}]\n" +
		decisionYAML(majority, entry("u1", "consulted", "present: false")+vote("for", "p1"), "")
	c := caseIn(t, "u1 f1 p1", item)
	for who, want := range map[string]role.Strength{
		"u1": {AdviceGiven: 1, AdviceAnswered: 1, Seconds: 30, SecondsAll: 60},
		"f1": {AdviceGiven: 1, SecondsAll: 60},
	} {
		if got := partyStrength(t, c, who); got != want {
			t.Errorf("%s: %+v, want %+v", who, got, want)
		}
	}

	c.Replies[2].Session = "csm:another"
	if got := partyStrength(t, c, "u1").AdviceAnswered; got != 0 {
		t.Errorf("a reply to the same number of another meeting gives %d answers, want 0", got)
	}
}

func TestStrength_HerLastBallotReplacesHerObjection(t *testing.T) {
	t.Parallel()

	c := caseIn(t, "u1 p1", decisionYAML("rule: {method: consent}", vote("against", "u1")+vote("for", "p1"),
		acts("kind: objection_dismissed, objector: u1, by: p1")))
	c.Decision.Ballots["u1"] = decision.Ballot{Choice: eventv1.Choice_CHOICE_ABSTAIN, Acts: len(c.Decision.Acts)}
	if got := c.Success(partyOf(c, "u1")); got != "" {
		t.Errorf("success after she stood aside = %q, want none", got)
	}
}

func TestStrength_SecretChoiceTellsNoSuccess(t *testing.T) {
	t.Parallel()

	item := decisionYAML("secret: true, "+oneOption, entry("u1", "binding_vote", "cast: true")+entry("p1", "binding_vote", "cast: true"),
		"options: [{id: a, votes: 2, place: 1}, {id: b, votes: 0}]\nstated_outcome: adopted")
	if got := strengthInMeeting(t, "u1 p1", item, "u1").Success; got != "" {
		t.Errorf("success = %q, want none", got)
	}
}

func TestStrength_MarginIgnoresBallotsThatTotalsReplace(t *testing.T) {
	t.Parallel()

	// Her ballot cannot change three votes to none.
	c := caseIn(t, "u1 p1 p2", decisionYAML(majority, entry("u1", "binding_vote", "")+entry("p1", "binding_vote", "")+entry("p2", "binding_vote", ""),
		"tally: {for: 3, against: 0}"))
	c.Decision.Ballots = map[string]decision.Ballot{"u1": {Choice: eventv1.Choice_CHOICE_FOR}}
	if got := c.Strength(partyOf(c, "u1")).Margin; got != 0 {
		t.Errorf("margin = %d, want 0", got)
	}
}
