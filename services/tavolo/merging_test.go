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

// evening is an open session of the example group with a vote for everyone who is present.
type evening struct {
	t                 *testing.T
	h                 *testServer
	giulia            *browser
	session, decision string
	voted             uint64 // sequence of the last ballot
}

func openEvening(t *testing.T) *evening {
	t.Helper()

	h, giulia := withExample(t)
	e := &evening{t, h, giulia, orari + ":sera", orari + ":sera:d1", 0}
	do[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: dsm, Session: e.session, Title: clearText("Sera"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	do[commandv1.Receipt](giulia, &commandv1.ProposeItem{
		Workspace: dsm, Item: orari + ":cucina", Title: clearText("La cucina"),
	})
	do[commandv1.Receipt](giulia, &commandv1.OpenSession{Workspace: dsm, Session: e.session})
	do[commandv1.Receipt](giulia, &commandv1.PoseDecision{
		Workspace: dsm, Decision: e.decision, Item: orari + ":cucina", Question: clearText("Si fa la cucina?"),
	})
	do[commandv1.Receipt](giulia, &commandv1.WriteCharter{Workspace: dsm, Decision: e.decision, Charter: &eventv1.Charter{
		Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})

	return e
}

// sit joins under a name and takes a seat.
func (e *evening) sit(secret, name string) (b *browser, participant string) {
	e.t.Helper()
	b = e.h.browser()
	participant = b.enter(secret, name).Memberships[0].Participant
	do[commandv1.Receipt](b, &commandv1.SeatParticipants{
		Workspace: dsm, Session: e.session, Seats: []*eventv1.ParticipantSeated{{Participant: participant}},
	})
	return b, participant
}

func (e *evening) vote(b *browser, participant string, choice eventv1.Choice) (code string) {
	e.t.Helper()
	receipt := &commandv1.Receipt{}
	code = b.ask(
		&commandv1.CastBallots{Workspace: dsm, Decision: e.decision, Ballots: []*eventv1.BallotCast{{
			Participant: participant, Choice: choice,
		}}},
		receipt,
	)

	e.voted = max(e.voted, receipt.Sequence)
	return code
}

func (e *evening) own(b *browser, participant string) *apiv1.OwnBallot {
	e.t.Helper()
	answer := do[apiv1.GetOwnBallotsResponse](
		b, &apiv1.GetOwnBallotsRequest{Workspace: dsm, Session: e.session, Participant: participant, AtLeastSequence: e.voted},
	)

	for _, x := range answer.Ballots {
		if x.Decision == e.decision {
			return x
		}
	}

	return &apiv1.OwnBallot{}
}

func (e *evening) shown(after uint64) *apiv1.DecisionView {
	e.t.Helper()
	return do[apiv1.DecisionView](e.giulia, &apiv1.GetDecisionRequest{
		Workspace: dsm, Decision: e.decision, AtLeastSequence: after,
	})
}

func TestTwoBrowsersOfOnePersonHaveOneVote(t *testing.T) {
	e := openEvening(t)
	made := e.giulia.invite(0)
	whatsapp, first := e.sit(made.Secret, "Anna")
	wall, second := e.sit(made.Secret, "anna ")
	bruno, his := e.sit(made.Secret, "Bruno")
	do[commandv1.Receipt](e.giulia, &commandv1.OpenVoting{
		Workspace: dsm, Decision: e.decision,
	})

	for _, code := range []string{e.vote(whatsapp, first, yes), e.vote(wall, second, no), e.vote(bruno, his, yes)} {
		if code != "" {
			t.Fatalf("a ballot was refused with %s", code)
		}
	}

	// Only the facilitator sees that the two may be one person.
	seen(t, e.giulia, "the likely duplicate", func(v *apiv1.InitiativeView) bool {
		return len(find(v, second).Alike) == 1 && find(v, second).Alike[0] == first
	})

	if len(find(bruno.initiative(), second).Alike) != 0 {
		t.Error("a participant can see likely duplicates")
	}

	both := &apiv1.MergeSeatsRequest{Workspace: dsm, Initiative: orari, Participant: second, With: first}
	expectCode(t, "Bruno merges others", bruno.ask(both, &apiv1.MergeSeatsResponse{}), "gateway/not-permitted")

	do[apiv1.MergeSeatsResponse](e.giulia, both)
	if v := e.shown(0); len(v.Electors) != 2 || len(v.Ballots) != 2 {
		t.Fatalf("after the merge: %d voters, %d ballots; want 2 of each", len(v.Electors), len(v.Ballots))
	}

	me := do[apiv1.MeView](wall, &apiv1.GetMeRequest{})
	if m := me.Memberships[0]; m.Participant != first || m.Second != second || !m.Unconfirmed ||
		len(me.MergedSeats) != 1 || !me.MergedSeats[0].First {
		t.Fatalf("second browser = %v with notices %v, want an unconfirmed merge into the first seat", m, me.MergedSeats)
	}
	if told := do[apiv1.MeView](whatsapp, &apiv1.GetMeRequest{}).MergedSeats; len(told) != 1 ||
		told[0].Participant != second || told[0].Name != "anna" || told[0].First {
		t.Errorf("notices of the first browser = %v, want one about the second seat", told)
	}

	// Anna chooses which ballot counts. Until she confirms the merge, the second browser cannot replace a ballot
	// that the first one cast.
	if b := e.own(whatsapp, first); b.Choice != yes || b.OtherChoice != no {
		t.Errorf("her ballot = %v, want for, and against as the other choice", b)
	}
	expectCode(t, "the second browser replaces the ballot of the first", e.vote(wall, second, no), "gateway/voted-elsewhere")

	do[apiv1.MeView](whatsapp, &apiv1.KnowSeatRequest{
		Workspace: dsm, Initiative: orari, Participant: second,
	})

	expectCode(t, "after she confirmed it", e.vote(wall, first, no), "")
	if b := e.own(whatsapp, first); b.Choice != no || b.OtherChoice != 0 {
		t.Errorf("her ballot after she chose = %v, want against only", b)
	}

	// Either of the two can undo a wrong merge. Then both have a vote again.
	undo := &apiv1.SplitSeatsRequest{Workspace: dsm, Initiative: orari, Participant: second, From: first}
	expectCode(t, "Bruno undoes it", bruno.ask(undo, &apiv1.MergeSeatsResponse{}), "gateway/for-oneself")

	do[apiv1.MergeSeatsResponse](wall, undo)
	if m := do[apiv1.MeView](wall, &apiv1.GetMeRequest{}).Memberships[0]; m.Participant != second || m.Second != "" {
		t.Errorf("second browser after the split = %v, want only the seat %s", m, second)
	}

	if v := e.shown(0); len(v.Electors) != 3 || len(v.Ballots) != 3 {
		t.Errorf("after the split: %d voters, %d ballots; want 3 of each", len(v.Electors), len(v.Ballots))
	}

	seen(t, e.giulia, "the two names again", func(v *apiv1.InitiativeView) bool { return len(find(v, second).Alike) == 1 })
	do[apiv1.MergeSeatsResponse](e.giulia, both)

	closed := do[commandv1.Receipt](e.giulia, &commandv1.CloseVoting{
		Workspace: dsm, Decision: e.decision,
	})
	if tally := e.shown(closed.Sequence).Tally; tally.For+tally.Against != 2 {
		t.Errorf("tally = %v, want 2 ballots", tally)
	}
}

func TestTheDoorAsksWhetherSomebodyIsHereAlready(t *testing.T) {
	e := openEvening(t)
	made := e.giulia.invite(0)
	first, anna := e.sit(made.Secret, "Anna Rossi")

	ask := func(b *browser, secret, name string, askIfKnown bool) string {
		return b.ask(
			&apiv1.EnterRequest{Secret: secret, Name: name, Id: newID(), AskIfKnown: askIfKnown},
			&apiv1.MeView{},
		)
	}

	seen(t, e.giulia, "Anna", func(v *apiv1.InitiativeView) bool { return find(v, anna).Name != "" })
	again, stranger := e.h.browser(), e.h.browser()
	expectCode(t, "at the door", ask(again, made.Secret, "anna  rossi", true), "account/name-known")

	// Only an invitation to take part reveals that a name exists.
	expectCode(t, "without an invitation", ask(stranger, "no-such-invitation-0000", "Anna Rossi", true), "account/invitation-unknown")
	expectCode(t, "an invitation to read", ask(stranger, e.giulia.invite(apiv1.Grant_GRANT_READ).Secret, "Anna Rossi", true), "")

	// Her recovery words restore her first participant, and the seat that she took meanwhile is merged into it.
	if code := ask(again, made.Secret, "Anna Rossi", false); code != "" {
		t.Fatalf("somebody else of that name: %q", code)
	}

	second := do[apiv1.MeView](again, &apiv1.GetMeRequest{}).Memberships[0].Participant
	way := do[apiv1.WayBack](first, &apiv1.MakeWayBackRequest{})
	var words []string
	for _, w := range way.Words {
		words = append(words, w.It)
	}

	back := do[apiv1.MeView](again, &apiv1.ComeBackRequest{Words: strings.Join(words, " ")})
	if back.Memberships[0].Participant != anna {
		t.Errorf("she came back as %v, want the seat %s", back.Memberships[0], anna)
	}

	seen(t, e.giulia, "one person", func(v *apiv1.InitiativeView) bool { return find(v, second).MergedInto == anna })
}

func TestTwoAnswersOfOnePersonAboutADayCountOnce(t *testing.T) {
	h, giulia := withExample(t)
	session := orari + ":autunno"
	day := timestamppb.New(time.Now().Add(48 * time.Hour).Truncate(time.Hour))
	other := timestamppb.New(time.Now().Add(72 * time.Hour).Truncate(time.Hour))
	do[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: dsm, Session: session, Title: clearText("Autunno"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	asked := do[commandv1.Receipt](giulia, &commandv1.AskDates{
		Workspace: dsm, Session: session, StartsAt: []*timestamppb.Timestamp{day, other},
	})

	dates := func(after uint64) *apiv1.DatesView {
		return do[apiv1.SessionView](giulia, &apiv1.GetSessionRequest{
			Workspace: dsm, Session: session, AtLeastSequence: after,
		}).Dates
	}

	link := "/when/" + dsm + "/" + session + "/" + dates(asked.Sequence).Link
	for _, can := range []*timestamppb.Timestamp{day, other} { // in two browsers
		b := h.browser()
		body, _, _ := b.page(link, nil)
		b.page(link, map[string][]string{
			"name": {"Anna"}, "can": {can.AsTime().UTC().Format(time.RFC3339)}, "command": {fieldOf(t, body, "command")},
		})
	}

	before := dates(0) // both responses are visible
	if before.Answered != 2 || len(before.Answers) != 2 || len(before.Answers[1].Alike) != 1 {
		t.Fatalf("dates before the merge = %v, want two answers that look alike", before)
	}

	merge := &commandv1.MergeDatesAnswers{
		Workspace: dsm, Session: session, Answer: before.Answers[1].Answer, Into: before.Answers[0].Answer,
	}

	merged := do[commandv1.Receipt](giulia, merge)
	if d := dates(merged.Sequence); d.Answered != 1 || d.Dates[0].Can != 0 || d.Dates[1].Can != 1 {
		t.Errorf("dates after the merge = %v, want only the later answer", d)
	}

	split := do[commandv1.Receipt](
		giulia, &commandv1.MergeDatesAnswers{Workspace: dsm, Session: session, Answer: merge.Answer},
	)
	if d := dates(split.Sequence); d.Answered != 2 || d.Dates[0].Can != 1 || d.Dates[1].Can != 1 {
		t.Errorf("dates after the split = %v, want both answers", d)
	}
}

func fieldOf(t *testing.T, body, name string) string {
	t.Helper()
	_, after, found := strings.Cut(body, `name="`+name+`" value="`)
	if !found {
		t.Fatalf("no field %s in %s", name, body)
	}
	value, _, _ := strings.Cut(after, `"`)
	return value
}
