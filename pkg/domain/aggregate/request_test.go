package aggregate_test

import (
	"crypto/sha256"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// adoptedForManagement returns a ledger with a decision whose ten days for the answer count from the sending.
func adoptedForManagement(t *testing.T, confirmer string) *testLedger {
	t.Helper()
	terms := charterForManagement(confirmer, 10)
	decision.CompleteLastWord(terms.Charter)

	ledger := newMeeting(t)
	ledger.accept(t, terms, openVoting, castOne, closeVoting)
	return ledger
}

func daysLater(days int) time.Time { return decidertest.Now.AddDate(0, 0, days) }

func onDay(days int, body proto.Message) *commandv1.Command {
	cmd := byFacilitator(body)
	cmd.OccurredAt = timestamppb.New(daysLater(days))
	return cmd
}

func makeLink(secret string) *commandv1.RequestConfirmation {
	hash := sha256.Sum256([]byte(secret))
	return &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, LinkHash: hash[:]}
}

var markSent = &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, Sent: true}

func TestDeadlineRunsFromFirstSending(t *testing.T) {
	t.Parallel()

	ledger := adoptedForManagement(t, "")
	ledger.accept(t, makeLink("secret"))
	if got := ledger.decision().Summary().At(daysLater(90)); !got.Unsent || got.Until != "" || got.Late {
		t.Errorf("with a link that was not sent: got %+v, want unsent and no deadline", got)
	}
	ledger.when(t, &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, Due: "2099-01-01"}).
		Refused("decision/answer-day-fixed")

	ledger.accept(t, onDay(5, markSent), onDay(9, &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, Confirmer: "p1"}))
	if got, want := ledger.decision().Summary(), daysLater(15).Format(time.DateOnly); got.Unsent || got.Until != want {
		t.Errorf("sent on day 5: got %+v, want sent and the deadline %s", got, want)
	}

	if got, want := adoptedForManagement(t, "p1").decision().Summary(), daysLater(10).Format(time.DateOnly); got.Unsent || got.Until != want {
		t.Errorf("with a member named before the vote: got %+v, want sent and the deadline %s", got, want)
	}
}

func TestStoredDeadlineStaysAfterSending(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.accept(t, charterForManagement("", 10), openVoting, castOne, closeVoting)
	if !ledger.decision().Summary().Unsent {
		t.Error("an older decision without a link or a member counts as sent")
	}

	ledger.accept(t, onDay(5, markSent))
	if got, want := ledger.decision().Summary().Until, daysLater(10).Format(time.DateOnly); got != want {
		t.Errorf("deadline = %s, want %s", got, want)
	}
}

func TestUnsentRequestIsAFinding(t *testing.T) {
	t.Parallel()

	const never = 0
	for _, c := range []struct {
		sentOn, readOn int
		want           bool
	}{{never, 30, false}, {never, 31, true}, {30, 35, false}, {31, 35, true}} {
		ledger := adoptedForManagement(t, "")
		if c.sentOn != never {
			ledger.accept(t, onDay(c.sentOn, markSent))
		}

		findings := ledger.findings(daysLater(c.readOn))
		if slices.Contains(findings, evidence.RequestUnsent) != c.want || slices.Contains(findings, evidence.AnswerLate) {
			t.Errorf("sent on day %d, read on day %d: got %v, want request_unsent %v and no late answer",
				c.sentOn, c.readOn, findings, c.want)
		}
	}
}

func TestNamingAnotherPersonEndsTheLink(t *testing.T) {
	t.Parallel()

	namePerson := &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, Confirmer: "p1"}
	ledger := adoptedForManagement(t, "")
	ledger.accept(t, makeLink("old"), namePerson)
	ledger.when(t, byMember("", answer(true, nil, "old"))).Refused("decision/not-yours-to-confirm")

	ledger.accept(t, makeLink("new"), namePerson, byMember("", answer(true, nil, "new")))
	if by := ledger.decision().Confirmation().Answer.By; by != "" {
		t.Errorf("an answer through the link is attributed to %q", by)
	}
}

func TestElectionGetsTheQuorumOfTheGroup(t *testing.T) {
	t.Parallel()

	quorum := &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}}
	ledger := newMeeting(t)
	ledger.accept(t,
		&commandv1.SetStandingRule{
			Workspace: "dsm", Initiative: "csm", Source: reason,
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT, Quorum: quorum},
		},
		&commandv1.WriteCharter{
			Workspace: "dsm", Decision: d1, WithGroupTerms: true,
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_ONE}},
			Options: []*commandv1.Option{{Id: "a", Title: reason}, {Id: "b", Title: reason}},
		},
	)

	charter := ledger.decision().Charter
	if !proto.Equal(charter.Rule.Quorum, quorum) || charter.Electorate.GetRule() != eventv1.ElectorateRule_ELECTORATE_RULE_GROUP {
		t.Errorf("charter = %v, want the group's quorum and all its members", charter)
	}
}

func TestSwitchedOffInfluenceStartsNoNewPeriod(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	switchOff := &commandv1.SwitchInfluence{Workspace: "dsm", Off: true}
	ledger.when(t, switchOff).Refused("influence/not-asked-now")
	ledger.accept(t,
		charterForManagement("p1", 10), openVoting, castOne, closeVoting, &commandv1.CloseSession{Workspace: "dsm", Session: s1},
		withBox(&commandv1.OpenInfluencePeriod{Workspace: "dsm", ClosesAt: tomorrow}, &commandv1.BoxWork{Box: &eventv1.Box{Id: "b1"}}),
		switchOff,
	)
	ledger.when(t, &commandv1.SubmitInfluence{Workspace: "dsm", Session: s1, Participant: "u1", Extent: 3}).
		Refused("influence/not-asked-now")

	ledger.accept(t, withBox(
		&commandv1.CloseInfluencePeriod{Workspace: "dsm", NextClosesAt: timestamppb.New(daysLater(90))},
		&commandv1.BoxWork{
			Influence: &commandv1.DrawnInfluence{Box: "b1", Result: &eventv1.InfluencePeriodClosed{}}, Box: &eventv1.Box{Id: "b2"},
		},
	))
	ledger.when(t, &commandv1.SwitchInfluence{Workspace: "dsm"}).Refused("influence/not-asked-now")
}
