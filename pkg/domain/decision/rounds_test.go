package decision_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	toPresent = eventv1.Round_ROUND_PRESENT
	toClarify = eventv1.Round_ROUND_CLARIFY
	toReact   = eventv1.Round_ROUND_REACT
	toAmend   = eventv1.Round_ROUND_AMEND
	toConsent = eventv1.Round_ROUND_CONSENT
)

var byConsent = &eventv1.Rule{Method: consent}

func beginRound(r eventv1.Round) *commandv1.BeginRound { return &commandv1.BeginRound{Round: r} }
func roundBegun(r eventv1.Round) *eventv1.RoundBegun   { return &eventv1.RoundBegun{Round: r} }
func objection(kind eventv1.ActKind, objector string) *eventv1.ActRecorded {
	return &eventv1.ActRecorded{Kind: kind, Objector: objector}
}

var (
	amend    = &commandv1.AmendProposal{Text: words}
	reworded = &eventv1.ProposalAmended{Text: sealed}
)

func consentVote(t *testing.T, facts ...proto.Message) decidertest.Scenario[decision.State] {
	t.Helper()
	return given(t, charter(byConsent), open(voters("u1", "u2", "p1")...)).Given(facts...)
}

func TestRoundsBeforeTheVoteComeInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, method := range []eventv1.Method{consent, consensus} {
		before := given(t, charter(&eventv1.Rule{Method: method}))
		for _, r := range []eventv1.Round{toPresent, toClarify, toReact, toAmend} {
			before.When(beginRound(r)).Then(roundBegun(r))
			before.Given(roundBegun(toAmend)).When(beginRound(r)).Then(roundBegun(r))
		}
		if s := before.Given(roundBegun(toAmend), roundBegun(toReact)).State(); s.Round != toReact || s.ConsentRound != 0 {
			t.Errorf("got round %v and consent round %d, want REACT and 0", s.Round, s.ConsentRound)
		}
	}
}

func TestRoundsAreForConsentOnly(t *testing.T) {
	t.Parallel()
	given(t).When(beginRound(toPresent)).Refused("decision/rounds-only-by-consent")
	given(t, charter(simple)).When(beginRound(toPresent)).Refused("decision/rounds-only-by-consent")
	given(t, charter(byConsent)).When(beginRound(0)).Refused("decision/round-without-name")
	if s := given(t, charter(byConsent), roundBegun(toReact), charter(simple)).State(); s.Round != 0 {
		t.Errorf("Round under another rule = %v, want none", s.Round)
	}
}

func TestTheFirstConsentRoundBeginsWithTheVote(t *testing.T) {
	t.Parallel()
	given(t, charter(byConsent)).When(beginRound(toConsent)).Refused("decision/open-voting-first")

	if s := consentVote(t).State(); s.Round != toConsent || s.ConsentRound != 1 {
		t.Errorf("got round %v and consent round %d, want CONSENT and 1", s.Round, s.ConsentRound)
	}
	if s := given(t, charter(simple), open(voter("u1"))).State(); s.Round != 0 || s.ConsentRound != 0 {
		t.Errorf("under a majority rule: got round %v and consent round %d, want neither", s.Round, s.ConsentRound)
	}
}

func TestAmendmentDuringVoteRequiresAnObjection(t *testing.T) {
	t.Parallel()
	for _, r := range []eventv1.Round{toPresent, toClarify, toReact} {
		consentVote(t).When(beginRound(r)).Refused("decision/everyone-is-asked")
	}

	agreed := consentVote(t, ballot("u1", yes))
	agreed.When(beginRound(toAmend)).Refused("decision/nobody-objects")
	agreed.When(amend).Refused("decision/nobody-objects")

	for _, o := range []proto.Message{ballot("u2", no), objection(raised, "u2")} {
		agreed.Given(o).When(beginRound(toAmend)).Then(roundBegun(toAmend))
		agreed.Given(o).When(amend).Then(reworded)
	}

	agreed.Given(ballot("u2", no), objection(takenBack, "u2")).When(amend).Then(reworded)
	agreed.Given(closed).When(beginRound(toAmend)).Refused("decision/not-open")
}

func TestTextCanChangeBeforeAnyVote(t *testing.T) {
	t.Parallel()
	takingUp := &commandv1.AmendProposal{Text: words, TakesUp: 3, Objector: "u1"}
	given(t).When(takingUp).Then(&eventv1.ProposalAmended{Text: sealed, TakesUp: 3, Objector: "u1"})
	given(t, charter(simple)).When(amend).Then(reworded)
	given(t, charter(simple)).When(&commandv1.AmendProposal{}).Refused("decision/text-missing")
	given(t).When(&commandv1.AmendProposal{Text: words, Objector: "x9"}).Refused("decision/not-enrolled")
	given(t, charter(simple), open(voter("u1"))).When(amend).Refused("decision/text-frozen")
	given(t, charter(simple), open(voter("u1")), closed).When(amend).Refused("decision/text-frozen")
	consentVote(t, ballot("u1", no), closed).When(amend).Refused("decision/text-frozen")

	s := given(t, reworded, &eventv1.ProposalAmended{Text: sealed, TakesUp: 3}).State()
	if len(s.Amendments) != 2 || s.Amendments[1].TakesUp != 3 || s.Amendments[1].Seq != 3 || s.Proposal.Field != "text" || s.Proposal.Commit != "c3" || s.Reworded {
		t.Errorf("got the text %+v and the amendments %+v, want two, the last from c3", s.Proposal, s.Amendments)
	}
}

func TestAmendmentSettlesTheObjectionItIntegrates(t *testing.T) {
	t.Parallel()
	forU2 := &commandv1.AmendProposal{Text: words, Objector: "u2"}
	changed := &eventv1.ProposalAmended{Text: sealed, Objector: "u2"}
	consentVote(t, ballot("u2", no)).When(forU2).Then(changed, objection(integrated, "u2"))
	consentVote(t, objection(raised, "u2")).When(forU2).Then(changed, objection(integrated, "u2"))
	consentVote(t, ballot("u2", no), objection(takenBack, "u2")).When(forU2).Then(changed)
	consentVote(t, ballot("u1", no)).When(forU2).Then(changed)
	given(t, charter(byConsent)).When(forU2).Then(changed)
}

func TestAmendmentRequiresANewConsentRound(t *testing.T) {
	t.Parallel()

	changed := consentVote(t, ballot("u1", yes), ballot("u2", no), ballot("p1", yes), reworded, objection(integrated, "u2"))
	changed.When(closeVoting).Refused("decision/amended-since-asked")
	changed.When(castFor(ballot("u2", yes))).Refused("decision/amended-since-asked")
	changed.When(beginRound(toConsent)).Then(roundBegun(toConsent))
	nextRound := changed.Given(roundBegun(toConsent))

	s := nextRound.State()
	if s.ConsentRound != 2 || len(s.Ballots) != 0 || s.Reworded || !slices.Equal(s.Awaited(), []string{"u1", "u2", "p1"}) {
		t.Errorf("got round %d, the ballots %v and the awaited %v, want 2, none and everyone", s.ConsentRound, s.Ballots, s.Awaited())
	}

	nextRound.When(closeVoting).Then(closedWith(undecided, notAnswered))
	nextRound.Given(ballot("u1", yes), ballot("u2", yes), ballot("p1", abstain)).When(closeVoting).Then(closedWith(adopted, 0, 2, 0, 1))

	// An objection of the first round that was settled does not settle one of the second.
	nextRound.Given(ballot("u1", yes), ballot("u2", no), ballot("p1", yes)).When(closeVoting).Then(closedWith(rejected, 0, 2, 1))
}

// A phone without a connection keeps a ballot and an objection until the text has changed and everyone is asked again.
func TestResponsesToAnEarlierRoundAreRefused(t *testing.T) {
	t.Parallel()

	nextRound := consentVote(t, ballot("u2", no), reworded, roundBegun(toConsent))
	for _, round := range []uint32{0, 1, 2} {
		cast := castFor(ballot("u1", yes))
		cast.ConsentRound = round
		objectionCommand := &commandv1.RecordAct{Act: objection(raised, "u1"), Reason: words, ConsentRound: round}
		if round == 1 {
			nextRound.When(cast).Refused("decision/another-round")
			nextRound.When(objectionCommand).Refused("decision/another-round")
			continue
		}
		nextRound.When(cast).Then(ballot("u1", yes))
		nextRound.When(objectionCommand).Then(&eventv1.ActRecorded{Kind: raised, Objector: "u1", Reason: sealed})
	}
}

func TestNewConsentRoundRequiresAnsweredObjections(t *testing.T) {
	t.Parallel()
	consentVote(t, ballot("u1", yes)).When(beginRound(toConsent)).Then(roundBegun(toConsent))

	for _, o := range []proto.Message{ballot("u2", no), objection(raised, "u2")} {
		objected := consentVote(t, ballot("u1", yes), o)
		objected.When(beginRound(toConsent)).Refused("decision/objections-unanswered")
		for _, kind := range []eventv1.ActKind{integrated, takenBack, dismissed} {
			objected.Given(objection(kind, "u2")).When(beginRound(toConsent)).Then(roundBegun(toConsent))
			objected.Given(objection(kind, "u1")).When(beginRound(toConsent)).Refused("decision/objections-unanswered")
		}
		objected.Given(reworded).When(beginRound(toConsent)).Then(roundBegun(toConsent))
		objected.Given(objection(takenBack, "u2"), objection(raised, "u2")).When(beginRound(toConsent)).Refused("decision/objections-unanswered")
	}

	consentVote(t, objection(raised, "u2"), ballot("u2", yes)).When(beginRound(toConsent)).Then(roundBegun(toConsent))
}

func TestAmendmentAsksAgainInSecretVotes(t *testing.T) {
	t.Parallel()
	counted := given(t, secretCharter(byConsent), open(voters("u1", "u2")...), &eventv1.TallyReported{Total: &eventv1.Tally{For: 1, Against: 1}, TookPart: []string{"u1", "u2"}})
	counted.When(beginRound(toConsent)).Refused("decision/objections-unanswered")
	counted.When(amend).Then(reworded)
	report := &commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: &eventv1.Tally{For: 2}, TookPart: []string{"u1", "u2"}}}
	counted.When(report).Refused("decision/already-counted")
	counted.Given(reworded, roundBegun(toConsent)).When(report).Then(report.Tally)
}

func TestOnlyLaterActsSettleAnObjectingBallot(t *testing.T) {
	t.Parallel()
	others := consentVote(t, ballot("u1", yes), ballot("p1", yes))
	for _, kind := range []eventv1.ActKind{integrated, takenBack, dismissed} {
		others.Given(ballot("u2", no), objection(kind, "u2")).When(closeVoting).Then(closedWith(adopted, 0, 2, 0, 1))
		others.Given(objection(kind, "u2"), ballot("u2", no)).When(closeVoting).Then(closedWith(rejected, 0, 2, 1))
		others.Given(ballot("u2", no), objection(kind, "u2"), ballot("u2", no)).When(closeVoting).Then(closedWith(rejected, 0, 2, 1))
	}
}

func TestSuperseded_ByLaterBallotOfObjector(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		name  string
		facts []proto.Message
		want  bool
	}{
		{"no ballot afterwards", []proto.Message{ballot("u2", no), objection(takenBack, "u2")}, false},
		{"another voter's ballot", []proto.Message{objection(takenBack, "u2"), ballot("u1", no)}, false},
		{"raised, then objecting by ballot", []proto.Message{objection(raised, "u2"), ballot("u2", no)}, false},
		{"taken back, then objecting again", []proto.Message{objection(takenBack, "u2"), ballot("u2", no)}, true},
		{"set aside, then letting it pass", []proto.Message{objection(dismissed, "u2"), ballot("u2", yes)}, false},
		{"set aside, then objecting again", []proto.Message{objection(dismissed, "u2"), ballot("u2", no)}, true},
		{"set aside, then consenting in another round", []proto.Message{objection(dismissed, "u2"), roundBegun(toConsent), ballot("u2", yes)}, true},
		{"set aside, then objecting in another round", []proto.Message{objection(dismissed, "u2"), roundBegun(toConsent), ballot("u2", no)}, true},
		{"set aside, then silent in another round", []proto.Message{objection(dismissed, "u2"), roundBegun(toConsent)}, false},
		{"raised, then answering in another round", []proto.Message{objection(raised, "u2"), roundBegun(toConsent), ballot("u2", abstain)}, true},
		{"not about an objection", []proto.Message{act(putOff), roundBegun(toConsent), ballot("u2", yes)}, false},
	} {
		s := consentVote(t, c.facts...).State()
		if got := s.Superseded(s.Acts[0]); got != c.want {
			t.Errorf("%s: Superseded = %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAClaimOfAnEarlierRoundIsVoid(t *testing.T) {
	t.Parallel()
	claimed := consentVote(t, &eventv1.ConsensusClaimed{Outcome: adopted}, roundBegun(toConsent))
	claimed.When(closeVoting).Then(closedWith(undecided, notAnswered))
}

func TestNewConsentRoundRemovesAPassedDeadline(t *testing.T) {
	t.Parallel()

	deadline := decidertest.Now.Add(time.Hour)
	withDeadline := given(t, charter(byConsent), &eventv1.VotingOpened{Electors: voters("u1", "u2"), ClosesAt: timestamppb.New(deadline)})

	late := func(body proto.Message) *commandv1.Command {
		cmd := decidertest.Command(body)
		cmd.OccurredAt = timestamppb.New(deadline.Add(time.Minute))
		return cmd
	}

	withDeadline.Given(ballot("u1", yes)).When(late(beginRound(toConsent))).Refused("decision/too-late")
	changed := withDeadline.Given(ballot("u1", no), reworded)
	changed.When(late(closeVoting)).Refused("decision/amended-since-asked")
	changed.When(late(beginRound(toConsent))).Then(roundBegun(toConsent))

	if s := changed.Given(later(time.Minute, roundBegun(toConsent))).State(); !s.ClosesAt.Equal(deadline) {
		t.Errorf("ClosesAt after a round before the deadline = %v, want %v", s.ClosesAt, deadline)
	}

	afterDeadline := changed.Given(later(time.Hour+time.Minute, roundBegun(toConsent)))
	if s := afterDeadline.State(); !s.ClosesAt.IsZero() {
		t.Errorf("ClosesAt after a round past the deadline = %v, want none", s.ClosesAt)
	}

	afterDeadline.When(late(castFor(ballot("u1", yes)))).Then(ballot("u1", yes))
}

func TestAskingAgainRecallsTheOpenObjections(t *testing.T) {
	t.Parallel()

	const raised, withdrawn = eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN
	inRound := func(round int, kind eventv1.ActKind, objector string) decision.Act {
		return decision.Act{ActRecorded: objection(kind, objector), Round: round}
	}
	s := &decision.State{ConsentRound: 3, Acts: []decision.Act{
		inRound(1, raised, "u1"), inRound(2, raised, "u2"), inRound(2, raised, "u3"), inRound(2, withdrawn, "u2"),
		inRound(2, eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, "u3"), inRound(3, raised, "u4"),
	}}
	for amendedIn, wantChanged := range map[int]bool{1: false, 2: true} {
		s.Amendments = []decision.Amendment{{Round: amendedIn}}
		if got := s.AskedAgain(); len(got.Objections) != 1 || got.Objections[0].Objector != "u3" || got.Changed != wantChanged {
			t.Errorf("amended in round %d: %+v, want only u3's objection, and changed: %t", amendedIn, got, wantChanged)
		}
	}
}
