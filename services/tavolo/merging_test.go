package main

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Anna opens an invitation in WhatsApp's browser, and later scans the QR code on the projector with another browser
// (docs/rules/ownership.md, 8).

const yes, no = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST

// eveningVote is an open session of the example group with a vote for everyone who is present.
type eveningVote struct {
	t                 *testing.T
	server            *testServer
	giulia            *browser
	session, decision string
	lastBallot        uint64 // sequence of the last ballot
}

func openEvening(t *testing.T) *eveningVote {
	t.Helper()

	server, giulia := startWithExample(t)
	e := &eveningVote{t, server, giulia, orari + ":sera", orari + ":sera:d1", 0}
	mustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: dsm, Session: e.session, Title: clearText("Sera"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	mustCallAs[commandv1.Receipt](giulia, &commandv1.ProposeItem{
		Workspace: dsm, Item: orari + ":cucina", Title: clearText("La cucina"),
	})
	mustCallAs[commandv1.Receipt](giulia, &commandv1.OpenSession{Workspace: dsm, Session: e.session})
	mustCallAs[commandv1.Receipt](giulia, &commandv1.PoseDecision{
		Workspace: dsm, Decision: e.decision, Item: orari + ":cucina", Question: clearText("Si fa la cucina?"),
	})
	mustCallAs[commandv1.Receipt](giulia, &commandv1.WriteCharter{Workspace: dsm, Decision: e.decision,
		Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})

	return e
}

// sit joins under a name and takes a seat.
func (e *eveningVote) sit(secret, name string) (b *browser, participant string) {
	e.t.Helper()
	b = e.server.browser()
	participant = b.enter(secret, name).Memberships[0].Participant
	mustCallAs[commandv1.Receipt](b, &commandv1.SeatParticipants{
		Workspace: dsm, Session: e.session, Seats: []*eventv1.ParticipantSeated{{Participant: participant}},
	})
	return b, participant
}

func (e *eveningVote) vote(b *browser, participant string, choice eventv1.Choice) (code string) {
	e.t.Helper()
	receipt := &commandv1.Receipt{}
	code = b.call(
		&commandv1.CastBallots{Workspace: dsm, Decision: e.decision, Ballots: []*eventv1.BallotCast{{
			Participant: participant, Choice: choice,
		}}},
		receipt,
	)

	e.lastBallot = max(e.lastBallot, receipt.Sequence)
	return code
}

func (e *eveningVote) ownBallot(b *browser, participant string) *apiv1.OwnBallot {
	e.t.Helper()
	response := mustCallAs[apiv1.GetOwnBallotsResponse](
		b, &apiv1.GetOwnBallotsRequest{
			Workspace: dsm, Session: e.session, Participant: participant, AtLeastSequence: e.lastBallot,
		},
	)

	for _, x := range response.Ballots {
		if x.Decision == e.decision {
			return x
		}
	}

	return &apiv1.OwnBallot{}
}

func (e *eveningVote) decisionView(after uint64) *apiv1.DecisionView {
	e.t.Helper()
	return mustCallAs[apiv1.DecisionView](e.giulia, &apiv1.GetDecisionRequest{
		Workspace: dsm, Decision: e.decision, AtLeastSequence: after,
	})
}

func TestTwoBrowsersOfOnePersonHaveOneVote(t *testing.T) {
	evening := openEvening(t)
	invitation := evening.giulia.invite(0)
	whatsapp, first := evening.sit(invitation.Secret, "Anna")
	qrBrowser, second := evening.sit(invitation.Secret, "anna ")
	bruno, brunoSeat := evening.sit(invitation.Secret, "Bruno")
	mustCallAs[commandv1.Receipt](evening.giulia, &commandv1.OpenVoting{
		Workspace: dsm, Decision: evening.decision,
	})

	for _, code := range []string{
		evening.vote(whatsapp, first, yes), evening.vote(qrBrowser, second, no), evening.vote(bruno, brunoSeat, yes),
	} {
		if code != "" {
			t.Fatalf("a ballot was refused with %s", code)
		}
	}

	// Only the facilitator sees that the two may be one person.
	awaitView(t, evening.giulia, "the likely duplicate", func(v *apiv1.InitiativeView) bool {
		return len(findParticipant(v, second).Alike) == 1 && findParticipant(v, second).Alike[0] == first
	})

	if len(findParticipant(bruno.initiative(), second).Alike) != 0 {
		t.Error("a participant can see likely duplicates")
	}

	merge := &apiv1.MergeSeatsRequest{Workspace: dsm, Initiative: orari, Participant: second, With: first}
	expectCode(t, "Bruno merges others", bruno.call(merge, &apiv1.MergeSeatsResponse{}), "gateway/not-permitted")

	mustCallAs[apiv1.MergeSeatsResponse](evening.giulia, merge)
	if v := evening.decisionView(0); len(v.Electors) != 2 || len(v.Ballots) != 2 {
		t.Fatalf("after the merge: %d voters, %d ballots; want 2 of each", len(v.Electors), len(v.Ballots))
	}

	me := mustCallAs[apiv1.MeView](qrBrowser, &apiv1.GetMeRequest{})
	if m := me.Memberships[0]; m.Participant != first || m.Second != second || !m.Unconfirmed ||
		len(me.MergedSeats) != 1 || !me.MergedSeats[0].First {
		t.Fatalf("second browser = %v with notices %v, want an unconfirmed merge into the first seat", m, me.MergedSeats)
	}
	if notices := mustCallAs[apiv1.MeView](whatsapp, &apiv1.GetMeRequest{}).MergedSeats; len(notices) != 1 ||
		notices[0].Participant != second || notices[0].Name != "anna" || notices[0].First {
		t.Errorf("notices of the first browser = %v, want one about the second seat", notices)
	}

	// Anna chooses which ballot counts. Until she confirms the merge, the second browser cannot replace a ballot
	// that the first one cast.
	if b := evening.ownBallot(whatsapp, first); b.Choice != yes || b.OtherChoice != no {
		t.Errorf("her ballot = %v, want for, and against as the other choice", b)
	}
	expectCode(t, "the second browser replaces the ballot of the first", evening.vote(qrBrowser, second, no),
		"gateway/voted-elsewhere")

	mustCallAs[apiv1.MeView](whatsapp, &apiv1.KnowSeatRequest{
		Workspace: dsm, Initiative: orari, Participant: second,
	})

	expectCode(t, "after she confirmed it", evening.vote(qrBrowser, first, no), "")
	if b := evening.ownBallot(whatsapp, first); b.Choice != no || b.OtherChoice != 0 {
		t.Errorf("her ballot after she chose = %v, want against only", b)
	}

	// Either of the two can undo a wrong merge. Then both have a vote again.
	undo := &apiv1.SplitSeatsRequest{Workspace: dsm, Initiative: orari, Participant: second, From: first}
	expectCode(t, "Bruno undoes it", bruno.call(undo, &apiv1.MergeSeatsResponse{}), "gateway/for-oneself")

	mustCallAs[apiv1.MergeSeatsResponse](qrBrowser, undo)
	if m := mustCallAs[apiv1.MeView](qrBrowser, &apiv1.GetMeRequest{}).Memberships[0]; m.Participant != second ||
		m.Second != "" {
		t.Errorf("second browser after the split = %v, want only the seat %s", m, second)
	}

	if v := evening.decisionView(0); len(v.Electors) != 3 || len(v.Ballots) != 3 {
		t.Errorf("after the split: %d voters, %d ballots; want 3 of each", len(v.Electors), len(v.Ballots))
	}

	awaitView(t, evening.giulia, "the two names again",
		func(v *apiv1.InitiativeView) bool { return len(findParticipant(v, second).Alike) == 1 })
	mustCallAs[apiv1.MergeSeatsResponse](evening.giulia, merge)

	closed := mustCallAs[commandv1.Receipt](evening.giulia, &commandv1.CloseVoting{
		Workspace: dsm, Decision: evening.decision,
	})
	if tally := evening.decisionView(closed.Sequence).Tally; tally.For+tally.Against != 2 {
		t.Errorf("tally = %v, want 2 ballots", tally)
	}
}

func TestTheDoorAsksWhetherSomebodyIsHereAlready(t *testing.T) {
	evening := openEvening(t)
	invitation := evening.giulia.invite(0)
	first, anna := evening.sit(invitation.Secret, "Anna Rossi")

	enter := func(b *browser, secret, name string, askIfKnown bool) string {
		return b.call(
			&apiv1.EnterRequest{Secret: secret, Name: name, Id: newID(), AskIfKnown: askIfKnown},
			&apiv1.MeView{},
		)
	}

	awaitView(t, evening.giulia, "Anna", func(v *apiv1.InitiativeView) bool {
		return findParticipant(v,
			anna).Name != ""
	})
	secondBrowser, stranger := evening.server.browser(), evening.server.browser()
	expectCode(t, "at the door", enter(secondBrowser, invitation.Secret, "anna  rossi", true), "account/name-known")

	// Only an invitation to take part reveals that a name exists.
	expectCode(t, "without an invitation", enter(stranger, "no-such-invitation-0000", "Anna Rossi", true),
		"account/invitation-unknown")
	expectCode(t, "an invitation to read", enter(stranger, evening.giulia.invite(apiv1.Grant_GRANT_READ).Secret,
		"Anna Rossi", true), "")

	// Her recovery words restore her first participant, and the seat that she took meanwhile is merged into it.
	if code := enter(secondBrowser, invitation.Secret, "Anna Rossi", false); code != "" {
		t.Fatalf("a second person of that name was refused with %q", code)
	}

	second := mustCallAs[apiv1.MeView](secondBrowser, &apiv1.GetMeRequest{}).Memberships[0].Participant
	recovery := mustCallAs[apiv1.WayBack](first, &apiv1.MakeWayBackRequest{})
	var words []string
	for _, w := range recovery.Words {
		words = append(words, w.It)
	}

	recovered := mustCallAs[apiv1.MeView](secondBrowser, &apiv1.ComeBackRequest{Words: strings.Join(words, " ")})
	if recovered.Memberships[0].Participant != anna {
		t.Errorf("she came back as %v, want the seat %s", recovered.Memberships[0], anna)
	}

	awaitView(t, evening.giulia, "one person",
		func(v *apiv1.InitiativeView) bool { return findParticipant(v, second).MergedInto == anna })
}

func TestTwoAnswersOfOnePersonAboutADayCountOnce(t *testing.T) {
	server, giulia := startWithExample(t)
	session := orari + ":autunno"
	day := timestamppb.New(time.Now().Add(48 * time.Hour).Truncate(time.Hour))
	other := timestamppb.New(time.Now().Add(72 * time.Hour).Truncate(time.Hour))
	mustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: dsm, Session: session, Title: clearText("Autunno"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	receipt := mustCallAs[commandv1.Receipt](giulia, &commandv1.AskDates{
		Workspace: dsm, Session: session, StartsAt: []*timestamppb.Timestamp{day, other},
	})

	dates := func(after uint64) *apiv1.DatesView {
		return mustCallAs[apiv1.SessionView](giulia, &apiv1.GetSessionRequest{
			Workspace: dsm, Session: session, AtLeastSequence: after,
		}).Dates
	}

	link := "/when/" + dsm + "/" + session + "/" + dates(receipt.Sequence).Link
	for _, date := range []*timestamppb.Timestamp{day, other} { // in two browsers
		b := server.browser()
		body, _, _ := b.page(link, nil)
		b.page(link, map[string][]string{
			"name": {"Anna"}, "can": {date.AsTime().UTC().Format(time.RFC3339)}, "command": {formValue(t, body, "command")},
		})
	}

	before := dates(0) // both responses are visible
	if before.Answered != 2 || len(before.Answers) != 2 || len(before.Answers[1].Alike) != 1 {
		t.Fatalf("dates before the merge = %v, want two answers that look alike", before)
	}

	merge := &commandv1.MergeDatesAnswers{
		Workspace: dsm, Session: session, Answer: before.Answers[1].Answer, Into: before.Answers[0].Answer,
	}

	merged := mustCallAs[commandv1.Receipt](giulia, merge)
	if d := dates(merged.Sequence); d.Answered != 1 || d.Dates[0].Can != 0 || d.Dates[1].Can != 1 {
		t.Errorf("dates after the merge = %v, want only the later answer", d)
	}

	split := mustCallAs[commandv1.Receipt](
		giulia, &commandv1.MergeDatesAnswers{Workspace: dsm, Session: session, Answer: merge.Answer},
	)
	if d := dates(split.Sequence); d.Answered != 2 || d.Dates[0].Can != 1 || d.Dates[1].Can != 1 {
		t.Errorf("dates after the split = %v, want both answers", d)
	}
}

func formValue(t *testing.T, body, name string) string {
	t.Helper()
	_, after, found := strings.Cut(body, `name="`+name+`" value="`)
	if !found {
		t.Fatalf("no field %s in %s", name, body)
	}
	value, _, _ := strings.Cut(after, `"`)
	return value
}
