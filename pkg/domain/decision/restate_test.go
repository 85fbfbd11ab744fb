package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const byGroup, asAdvice = eventv1.LastWord_LAST_WORD_GROUP, eventv1.LastWord_LAST_WORD_ADVICE

// notebook holds one outcome, and takes the note-taker's commands an hour apart.
type notebook struct {
	t *testing.T
	decision.State
	room decision.Room
	now  time.Time
	seq  uint64
}

func newNotebook(t *testing.T) *notebook {
	return &notebook{t: t, room: newRoom(1, "u1", "u2", "p1"), now: decidertest.Now}
}

func (n *notebook) do(body proto.Message) *notebook {
	n.t.Helper()
	n.now, n.seq = n.now.Add(time.Hour), n.seq+1
	events, err := decision.DecideIn(&n.State, decidertest.Asked(noteTaker, body), n.room, n.now)
	if err != nil {
		n.t.Fatalf("%v: %v", body, err)
	}
	for _, event := range events {
		decision.Evolve(&n.State, decider.Fact{Event: event, Actor: noteTaker, Seq: n.seq, RecordedAt: n.now})
	}
	return n
}

// agree fills in the outcome's id, item and wording.
func (n *notebook) agree(c *commandv1.RecordAgreement) *notebook {
	n.t.Helper()
	c.Decision, c.Item, c.Wording = "a:s:d", "a:i", words
	return n.do(c)
}

func (n *notebook) closeMeeting() *notebook {
	n.room.Over, n.room.ClosedAt = true, n.now
	n.room.AfterClose = &eventv1.AfterClose{Session: "a:s", At: timestamppb.New(n.now.Add(time.Hour))}
	return n
}

func TestOutcomeCountsAsWrittenDownLater(t *testing.T) {
	t.Parallel()

	type agreement = commandv1.RecordAgreement
	inMeeting := func() *notebook { return newNotebook(t).agree(&agreement{LastWord: byGroup}) }
	for name, test := range map[string]struct {
		outcome *notebook
		want    bool
	}{
		"another kind in the meeting":  {inMeeting().agree(&agreement{Corrects: true, LastWord: asAdvice}), false},
		"another wording afterwards":   {inMeeting().closeMeeting().agree(&agreement{Corrects: true, LastWord: byGroup}), false},
		"another kind afterwards":      {inMeeting().closeMeeting().agree(&agreement{Corrects: true, LastWord: asAdvice}), true},
		"added later, and then worded": {newNotebook(t).closeMeeting().agree(&agreement{LastWord: byGroup}).agree(&agreement{Corrects: true, LastWord: byGroup}), true},
	} {
		if test.outcome.WrittenLater != test.want {
			t.Errorf("%s: written later: %t, want %t", name, test.outcome.WrittenLater, test.want)
		}
	}
}

// Version 1 recorded a replacement after the close as a correction without a restatement.
func TestStoredLateReplacementKeepsStepsAndRenewsTerms(t *testing.T) {
	t.Parallel()

	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: byGroup, Due: "2026-06-01"}).closeMeeting().
		do(&commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_BEGUN})
	stored := decider.Events(timestamppb.New(n.ClosedAt),
		&eventv1.ActTakenBack{Sequence: n.ClosedSeq, Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE},
		&eventv1.DecisionCorrected{},
		&eventv1.DecisionPosed{Item: "a:i", Question: words.GetSealed()},
		&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: n.Charter.Rule}},
		&eventv1.VotingOpened{Electors: n.Electors},
		&eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED},
	)
	for _, event := range stored {
		event.AfterClose = n.room.AfterClose
		decision.Evolve(&n.State, decider.Fact{Event: event, Actor: noteTaker, Seq: n.seq + 1, RecordedAt: n.now})
	}

	if h := decision.HistoryOf(&n.State); n.Progress() != decision.LabelInProgress || h.Due != "" {
		t.Errorf("it is %s and due on %q, want it in progress without a day", n.Progress(), h.Due)
	}
}

func TestSendingHoldsOnlyForItsAddressee(t *testing.T) {
	t.Parallel()

	for otherBody, want := range map[*commandv1.Text]decision.Label{nil: decision.LabelWaiting, words: decision.LabelUnsent} {
		n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: asAdvice}).do(&commandv1.RequestConfirmation{Sent: true})
		if may := n.Correctable("a:s:d", n.now).InMeeting; may.AnswerDays || may.Result {
			t.Errorf("a sent request may change %v, want neither its time nor its result", may)
		}

		n.closeMeeting().agree(&commandv1.RecordAgreement{Corrects: true, LastWord: asAdvice, OtherBody: otherBody})
		if got := n.Progress(); got != want {
			t.Errorf("with the other body %v it is %s, want %s", otherBody, got, want)
		}
	}
}

func TestReaddressedRequestReachesTheManagement(t *testing.T) {
	t.Parallel()

	n := newNotebook(t)
	n.room.Management.Participant = "d1"
	n.agree(&commandv1.RecordAgreement{OtherBody: words}).agree(&commandv1.RecordAgreement{Corrects: true, LastWord: asAdvice})
	if got := n.Request().Confirmer; got != "d1" {
		t.Errorf("%q is asked, want the member who answers for the management", got)
	}
}

func TestAnsweredWordingCanOnlyBeReplaced(t *testing.T) {
	t.Parallel()

	granted := &commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES}
	ofMember := &commandv1.RecordMemberRequest{Decision: "a:s:d", Item: "a:i", Wording: words, By: "u1"}
	for name, test := range map[string]struct {
		outcome              *decision.State
		wording, replacement bool
	}{
		"an unanswered request":        {&newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: asAdvice}).State, true, false},
		"an answered request":          {&newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: asAdvice}).do(granted).State, false, true},
		"an answered member's request": {&newNotebook(t).do(ofMember).do(granted).State, false, true},
		"a formal vote":                {outcomeOf(t, &eventv1.Charter{Rule: simple}).State(), false, false},
	} {
		if may := test.outcome.Correctable("a:s:d", decidertest.Now).AfterClose; may.Wording != test.wording || may.Replacement != test.replacement {
			t.Errorf("%s allows %v, want a correction: %t, and a replacement: %t", name, may, test.wording, test.replacement)
		}
	}
}

func TestMeetingUndoesItsOwnNews(t *testing.T) {
	t.Parallel()

	news := func(meeting string, undo bool) *commandv1.RecordFollowUp {
		return &commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET, InSession: meeting, Undo: undo}
	}
	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: byGroup}).do(news("a:april", false)).do(news("a:may", false)).do(news("a:april", true))
	if len(n.Acts) != 1 || n.Acts[0].InSession != "a:may" {
		t.Errorf("steps = %v, want only that of May", n.Acts)
	}
}

func TestMeetingCorrectsOnlyAnswersThatItWroteDown(t *testing.T) {
	t.Parallel()

	for meeting, want := range map[string]bool{"a:s": true, "": false} {
		n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: asAdvice}).
			do(&commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, InSession: meeting})
		if got := n.Correctable("a:s:d", n.now).InMeeting.Wording; got != want {
			t.Errorf("after a yes from the meeting %q, the wording can change: %t, want %t", meeting, got, want)
		}
	}
}

func TestMeetingsNoTakesItsDoneBack(t *testing.T) {
	t.Parallel()

	step := func(s eventv1.FollowUpStep) *commandv1.RecordFollowUp {
		return &commandv1.RecordFollowUp{Step: s, InSession: "a:april"}
	}
	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: byGroup}).
		do(step(eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE)).do(step(eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET))
	if len(n.Acts) != 1 || n.Acts[0].Kind != eventv1.ActKind_ACT_KIND_NOT_YET {
		t.Errorf("steps = %v, want only the not yet", n.Acts)
	}
}

func TestReopeningLeavesLateOutcomesTheirMarks(t *testing.T) {
	t.Parallel()

	n := newNotebook(t).closeMeeting().agree(&commandv1.RecordAgreement{LastWord: byGroup})
	n.room.Over, n.room.AfterClose = false, nil
	marks := len(n.LateChanges)

	n.agree(&commandv1.RecordAgreement{Corrects: true, LastWord: byGroup, Matter: eventv1.Matter_MATTER_PLANS})
	if len(n.LateChanges) != marks+1 || !n.WrittenLater {
		t.Errorf("%d marks, written later: %t; want %d and true", len(n.LateChanges), n.WrittenLater, marks+1)
	}
}

func TestRemovingAnAbsentPersonTwiceAddsNothing(t *testing.T) {
	t.Parallel()

	wasAbsent := func(id string) bool { return id == "u5" || id == "u6" }
	facts, err := outcomeOf(t, ownDecision).State().RemoveAbsent(wasAbsent, noteTaker, decision.Room{})
	if d := decidertest.Differ([]proto.Message{&eventv1.PresenceNoted{Participant: "u5"}}, facts); d != "" || err != nil {
		t.Errorf("error %v, facts (-want +got):\n%s", err, d)
	}
}

func TestStandInCannotTryOutAStoredSideQuorum(t *testing.T) {
	t.Parallel()

	needsUser := &eventv1.Rule{
		Method: eventv1.Method_METHOD_AGREEMENT, Quorum: &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}},
	}
	stored := decidertest.For(t, rules).
		Given(decidertest.By(noteTaker, posed, charter(needsUser), open(voter("u1"), voter("p2")), closed)).State()
	standIn, room := &eventv1.Actor{Participant: "f1"}, decision.Room{StandIn: "f1"}

	for _, absent := range []string{"u1", "p2"} {
		_, err := stored.RemoveAbsent(func(id string) bool { return id == absent }, standIn, room)
		decidertest.Answer{T: t, Err: err}.Refused("decision/hands-count-sides")
	}
}

func TestOnlyTheAddresseeCorrectsAReportedAnswer(t *testing.T) {
	t.Parallel()

	answered := outcomeOf(t, request, wasSent, wasGranted)
	answered.When(asFacilitator(&commandv1.AnswerConfirmation{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, Reason: words})).
		Refused("decision/already-answered")
}

func TestCorrectionGivesAListenerNoSay(t *testing.T) {
	t.Parallel()

	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: byGroup, WithoutSay: []string{"u2"}}).
		agree(&commandv1.RecordAgreement{Corrects: true, LastWord: asAdvice})
	if got := n.ElectorOf("u2").Standing; got != informed {
		t.Errorf("her standing is %v, want informed", got)
	}
}

func TestAnswersOutlastTwoChangesOfKind(t *testing.T) {
	t.Parallel()

	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: byGroup})
	decision.Evolve(&n.State, asFact(later(0, &eventv1.AgreementAnswered{Answer: sealed})))
	for range 2 {
		n.do(&commandv1.RecordMemberRequest{Decision: "a:s:d", Item: "a:i", Wording: words, By: "u1", Corrects: true})
		if !n.WasAgreed() {
			t.Fatal("it no longer counts as an agreement, so a denial would be lost")
		}
	}
}

func TestReaddressedRequestReachesNoFormerMember(t *testing.T) {
	t.Parallel()

	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: byGroup})
	n.room.Management.Participant, n.room.FormerMembers = "d1", []decision.FormerMember{{Participant: "d1"}}
	n.agree(&commandv1.RecordAgreement{Corrects: true, LastWord: asAdvice})
	if request := n.Request(); request.Confirmer != "" || !request.Unsent {
		t.Errorf("request = %+v, want it unsent, and addressed to no member", request)
	}
}
