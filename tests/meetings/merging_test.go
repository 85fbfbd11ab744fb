package meetings

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Anna opens an invitation in WhatsApp's browser, and later scans the QR code on the projector with another browser
// (docs/rules/ownership.md, 8).

const yes, no = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST

// eveningVote is an open session of the example group with a vote for everyone who is present.
type eveningVote struct {
	t                 *testing.T
	server            *TestServer
	giulia            *Browser
	session, decision string
	lastBallot        uint64 // sequence of the last ballot
}

func openEvening(t *testing.T) *eveningVote {
	t.Helper()

	server, giulia := StartWithExample(t)
	e := &eveningVote{t, server, giulia, Orari + ":sera", Orari + ":sera:d1", 0}
	MustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: DSM, Session: e.session, Title: ClearText("Sera"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	MustCallAs[commandv1.Receipt](giulia, &commandv1.ProposeItem{
		Workspace: DSM, Item: Orari + ":cucina", Title: ClearText("La cucina"),
	})
	MustCallAs[commandv1.Receipt](giulia, &commandv1.OpenSession{Workspace: DSM, Session: e.session})
	MustCallAs[commandv1.Receipt](giulia, &commandv1.PoseDecision{
		Workspace: DSM, Decision: e.decision, Item: Orari + ":cucina", Question: ClearText("Si fa la cucina?"),
	})
	MustCallAs[commandv1.Receipt](giulia, &commandv1.WriteCharter{Workspace: DSM, Decision: e.decision,
		Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})

	return e
}

func (e *eveningVote) sit(secret, name string) (b *Browser, participant string) {
	e.t.Helper()
	b = e.server.Browser()
	participant = b.Enter(secret, name).Memberships[0].Participant
	MustCallAs[commandv1.Receipt](b, &commandv1.SeatParticipants{
		Workspace: DSM, Session: e.session, Seats: []*eventv1.ParticipantSeated{{Participant: participant}},
	})
	return b, participant
}

func (e *eveningVote) vote(b *Browser, participant string, choice eventv1.Choice) (code string) {
	e.t.Helper()
	receipt := &commandv1.Receipt{}
	code = b.Call(
		&commandv1.CastBallots{Workspace: DSM, Decision: e.decision, Ballots: []*eventv1.BallotCast{{
			Participant: participant, Choice: choice,
		}}},
		receipt,
	)

	e.lastBallot = max(e.lastBallot, receipt.Sequence)
	return code
}

func (e *eveningVote) ownBallot(b *Browser, participant string) *apiv1.OwnBallot {
	e.t.Helper()
	response := MustCallAs[apiv1.GetOwnBallotsResponse](
		b, &apiv1.GetOwnBallotsRequest{
			Workspace: DSM, Session: e.session, Participant: participant, AtLeastSequence: e.lastBallot,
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
	return MustCallAs[apiv1.DecisionView](e.giulia, &apiv1.GetDecisionRequest{
		Workspace: DSM, Decision: e.decision, AtLeastSequence: after,
	})
}

func TestTwoBrowsersOfOnePersonHaveOneVote(t *testing.T) {
	evening := openEvening(t)
	invitation := evening.giulia.Invite(0)
	whatsapp, first := evening.sit(invitation.Secret, "Anna")
	qrBrowser, second := evening.sit(invitation.Secret, "anna ")
	bruno, brunoSeat := evening.sit(invitation.Secret, "Bruno")
	MustCallAs[commandv1.Receipt](evening.giulia, &commandv1.OpenVoting{
		Workspace: DSM, Decision: evening.decision,
	})

	for _, code := range []string{
		evening.vote(whatsapp, first, yes), evening.vote(qrBrowser, second, no), evening.vote(bruno, brunoSeat, yes),
	} {
		if code != "" {
			t.Fatalf("a ballot was refused with %s", code)
		}
	}

	// Only the facilitator sees that the two may be one person.
	ExpectView(t, evening.giulia, "the likely duplicate", func(v *apiv1.InitiativeView) bool {
		return len(FindParticipant(v, second).Alike) == 1 && FindParticipant(v, second).Alike[0] == first
	})

	if len(FindParticipant(bruno.Initiative(), second).Alike) != 0 {
		t.Error("a participant can see likely duplicates")
	}

	merge := &apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: second, With: first}
	ExpectCode(t, "Bruno merges others", bruno.Call(merge, &apiv1.MergeSeatsResponse{}), "gateway/not-permitted")

	MustCallAs[apiv1.MergeSeatsResponse](evening.giulia, merge)
	if v := evening.decisionView(0); len(v.Electors) != 2 || len(v.Ballots) != 2 {
		t.Fatalf("after the merge: %d voters, %d ballots; want 2 of each", len(v.Electors), len(v.Ballots))
	}

	me := MustCallAs[apiv1.MeView](qrBrowser, &apiv1.GetMeRequest{})
	if m := me.Memberships[0]; m.Participant != first || m.Second != second || !m.Unconfirmed ||
		len(me.MergedSeats) != 1 || !me.MergedSeats[0].First {
		t.Fatalf("second browser = %v with notices %v, want an unconfirmed merge into the first seat", m, me.MergedSeats)
	}
	if notices := MustCallAs[apiv1.MeView](whatsapp, &apiv1.GetMeRequest{}).MergedSeats; len(notices) != 1 ||
		notices[0].Participant != second || notices[0].Name != "anna" || notices[0].MergedBy != "Giulia" || notices[0].First {
		t.Errorf("notices of the first browser = %v, want one about the second seat", notices)
	}

	// Each browser reads the other's ballot only once that one has agreed.
	if b := evening.ownBallot(whatsapp, first); b.Choice != yes || b.OtherChoice != 0 {
		t.Errorf("ballot in the first browser = %v, want only its own", b)
	}
	MustCallAs[apiv1.MeView](qrBrowser, &apiv1.KnowSeatRequest{Workspace: DSM, Initiative: Orari, Participant: first})
	if b := evening.ownBallot(qrBrowser, first); !b.Withheld || b.Choice != 0 {
		t.Errorf("ballot in the second browser = %v, want it withheld", b)
	}

	// Anna chooses which ballot counts. Until she confirms the merge, the second browser cannot replace a ballot
	// that the first one cast.
	if b := evening.ownBallot(whatsapp, first); b.Choice != yes || b.OtherChoice != no {
		t.Errorf("her ballot = %v, want for, and against as the other choice", b)
	}
	ExpectCode(t, "the second browser replaces the ballot of the first", evening.vote(qrBrowser, second, no),
		"gateway/voted-elsewhere")

	MustCallAs[apiv1.MeView](whatsapp, &apiv1.KnowSeatRequest{
		Workspace: DSM, Initiative: Orari, Participant: second,
	})

	ExpectCode(t, "after she confirmed it", evening.vote(qrBrowser, first, no), "")
	if b := evening.ownBallot(whatsapp, first); b.Choice != no || b.OtherChoice != 0 {
		t.Errorf("her ballot after she chose = %v, want against only", b)
	}

	// Either of the two can undo a wrong merge. Then both have a vote again.
	undo := &apiv1.SplitSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: second, From: first}
	ExpectCode(t, "Bruno undoes it", bruno.Call(undo, &apiv1.MergeSeatsResponse{}), "gateway/for-oneself")

	MustCallAs[apiv1.MergeSeatsResponse](qrBrowser, undo)
	if m := MustCallAs[apiv1.MeView](qrBrowser, &apiv1.GetMeRequest{}).Memberships[0]; m.Participant != second ||
		m.Second != "" {
		t.Errorf("second browser after the split = %v, want only the seat %s", m, second)
	}

	if v := evening.decisionView(0); len(v.Electors) != 3 || len(v.Ballots) != 3 {
		t.Errorf("after the split: %d voters, %d ballots; want 3 of each", len(v.Electors), len(v.Ballots))
	}

	ExpectView(t, evening.giulia, "the two names again",
		func(v *apiv1.InitiativeView) bool { return len(FindParticipant(v, second).Alike) == 1 })
	MustCallAs[apiv1.MergeSeatsResponse](evening.giulia, merge)

	closed := MustCallAs[commandv1.Receipt](evening.giulia, &commandv1.CloseVoting{
		Workspace: DSM, Decision: evening.decision,
	})
	if tally := evening.decisionView(closed.Sequence).Tally; tally.For+tally.Against != 2 {
		t.Errorf("tally = %v, want 2 ballots", tally)
	}
}

func TestTheDoorAsksWhetherSomebodyIsHereAlready(t *testing.T) {
	evening := openEvening(t)
	invitation := evening.server.Operator().Invite(0)
	first, anna := evening.sit(invitation.Secret, "Anna Rossi")

	enter := func(b *Browser, secret, name string, askIfKnown bool) string {
		return b.Call(
			&apiv1.EnterRequest{Secret: secret, Name: name, Id: NewID(), AskIfKnown: askIfKnown},
			&apiv1.MeView{},
		)
	}

	ExpectView(t, evening.giulia, "Anna", func(v *apiv1.InitiativeView) bool {
		return FindParticipant(v,
			anna).Name != ""
	})
	secondBrowser, stranger := evening.server.Browser(), evening.server.Browser()
	ExpectCode(t, "at the door", enter(secondBrowser, invitation.Secret, "anna  rossi", true), "account/name-known")

	// Only an invitation to take part reveals that a name exists.
	ExpectCode(t, "without an invitation", enter(stranger, "no-such-invitation-0000", "Anna Rossi", true),
		"account/invitation-unknown")
	ExpectCode(t, "an invitation to read", enter(stranger, evening.server.Operator().Invite(apiv1.Grant_GRANT_READ).Secret,
		"Anna Rossi", true), "")

	// Her recovery words restore her first participant, and the seat that she took meanwhile is merged into it.
	if code := enter(secondBrowser, invitation.Secret, "Anna Rossi", false); code != "" {
		t.Fatalf("a second person of that name was refused with %q", code)
	}

	second := MustCallAs[apiv1.MeView](secondBrowser, &apiv1.GetMeRequest{}).Memberships[0].Participant
	recovery := MustCallAs[apiv1.WayBack](first, &apiv1.MakeWayBackRequest{})
	var words []string
	for _, w := range recovery.Words {
		words = append(words, w.It)
	}

	recovered := MustCallAs[apiv1.MeView](secondBrowser, &apiv1.ComeBackRequest{Words: strings.Join(words, " ")})
	if recovered.Memberships[0].Participant != anna {
		t.Errorf("she came back as %v, want the seat %s", recovered.Memberships[0], anna)
	}

	ExpectView(t, evening.giulia, "one person",
		func(v *apiv1.InitiativeView) bool { return FindParticipant(v, second).MergedInto == anna })
}

func TestTwoAnswersOfOnePersonAboutADayCountOnce(t *testing.T) {
	server, giulia := StartWithExample(t)
	session := Orari + ":autunno"
	day := timestamppb.New(testclock.Now().Add(48 * time.Hour).Truncate(time.Hour))
	other := timestamppb.New(testclock.Now().Add(72 * time.Hour).Truncate(time.Hour))
	MustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: DSM, Session: session, Title: ClearText("Autunno"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	receipt := MustCallAs[commandv1.Receipt](giulia, &commandv1.AskDates{
		Workspace: DSM, Session: session, StartsAt: []*timestamppb.Timestamp{day, other},
	})

	dates := func(after uint64) *apiv1.DatesView {
		return MustCallAs[apiv1.SessionView](giulia, &apiv1.GetSessionRequest{
			Workspace: DSM, Session: session, AtLeastSequence: after,
		}).Dates
	}

	link := "/when/" + DSM + "/" + session + "/" + dates(receipt.Sequence).Link
	for _, date := range []*timestamppb.Timestamp{day, other} { // in two browsers
		b := server.Browser()
		body, _, _ := b.Page(link, nil)
		b.Page(link, map[string][]string{
			"name": {"Anna"}, "can": {date.AsTime().UTC().Format(time.RFC3339)}, "command": {formValue(t, body, "command")},
		})
	}

	before := dates(0) // both responses are visible
	if before.Answered != 2 || len(before.Answers) != 2 || len(before.Answers[1].Alike) != 1 {
		t.Fatalf("dates before the merge = %v, want two answers that look alike", before)
	}

	merge := &commandv1.MergeDatesAnswers{
		Workspace: DSM, Session: session, Answer: before.Answers[1].Answer, Into: before.Answers[0].Answer,
	}

	merged := MustCallAs[commandv1.Receipt](giulia, merge)
	if d := dates(merged.Sequence); d.Answered != 1 || d.Dates[0].Can != 0 || d.Dates[1].Can != 1 {
		t.Errorf("dates after the merge = %v, want only the later answer", d)
	}

	split := MustCallAs[commandv1.Receipt](
		giulia, &commandv1.MergeDatesAnswers{Workspace: DSM, Session: session, Answer: merge.Answer},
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
