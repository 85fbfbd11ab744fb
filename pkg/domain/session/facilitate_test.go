package session_test

import (
	"slices"
	"testing"
	"time"

	"tavolo/pkg/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	unclear   = &commandv1.AskClarity{}
	askedOnce = &eventv1.ClarityAsked{Item: "a:i1"}
	explained = &eventv1.ClarityGiven{Item: "a:i1"}
	circle    = &commandv1.BeginCircle{Form: eventv1.CircleForm_CIRCLE_FORM_ITEM}
)

func begun(called ...string) *eventv1.CircleBegun {
	return &eventv1.CircleBegun{Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: called}
}

func answered(who string, passed bool) *eventv1.CircleAnswered {
	return &eventv1.CircleAnswered{Participant: who, Passed: passed}
}

func TestUnclearSignalIsAnonymous(t *testing.T) {
	t.Parallel()
	given := openMeeting(t, "u1", "u2").Given(agenda, turned)
	given.When(unclear).Then(askedOnce)
	given.When(&commandv1.GiveClarity{}).Then() // no one has signalled
	given.Given(askedOnce, askedOnce).When(unclear).Then()
	given.Given(askedOnce).When(&commandv1.GiveClarity{}).Then(explained)
	given.Given(askedOnce, explained).When(unclear).Then(askedOnce)

	if s := given.Given(askedOnce, &eventv1.CurrentItemSet{Item: "a:i2"}).State(); s.Unclear != 0 {
		t.Errorf("%d are left over from the item before", s.Unclear)
	}

	scenario(t).Given(prepared).When(unclear).Refused("session/not-open")
}

func TestRoundCallsEachPersonOnce(t *testing.T) {
	t.Parallel()

	given := openMeeting(t, "u1", "u2", "p1")
	given.When(circle).Then(begun("u1", "u2", "p1"))
	goes := given.Given(begun("u1", "u2", "p1"))
	pass := &commandv1.AnswerCircle{Participant: "u2", Passed: true}
	goes.When(pass).Then(answered("u2", true))
	goes.Given(answered("u2", true)).When(pass).Then() // has answered already
	given.When(pass).Then()                            // there is no round

	s := goes.Given(answered("u2", true), answered("u1", false)).State()
	if s.Circle == nil || s.Circle.Passed != 1 || s.Circle.Spoke != 1 || !slices.Equal(s.Circle.Next, []string{"p1"}) {
		t.Errorf("the round stands at %+v", s.Circle)
	}
	if s := goes.Given(answered("u2", true), answered("u1", false), &eventv1.ParticipantLeft{Participant: "p1"}).State(); s.Circle != nil {
		t.Errorf("it waits for somebody who left: %+v", s.Circle)
	}

	goes.When(circle).Then(begun("p1", "u2", "u1")) // in reverse order
	openMeeting(t).When(circle).Refused("session/nobody-here")
}

func TestRoundCallsLateArrivalsLast(t *testing.T) {
	t.Parallel()

	goes := openMeeting(t, "u1", "u2").Given(begun("u1", "u2"))

	seat := func(who string) *commandv1.SeatParticipants {
		return &commandv1.SeatParticipants{Seats: []*eventv1.ParticipantSeated{{Participant: who}}}
	}

	seated := func(who string, last bool) *eventv1.ParticipantSeated {
		return &eventv1.ParticipantSeated{Participant: who, CalledLast: last}
	}

	goes.When(seat("p1")).Then(seated("p1", true))
	if s := goes.Given(seated("p1", true)).State(); !slices.Equal(s.Circle.Next, []string{"u1", "u2", "p1"}) {
		t.Errorf("the round calls %v", s.Circle.Next)
	}

	goes.When(seat("u1")).Then(seated("u1", false)) // has not left
	heard := goes.Given(answered("u1", false), &eventv1.ParticipantLeft{Participant: "u1"})
	heard.When(seat("u1")).Then(seated("u1", false)) // spoke before leaving
	openMeeting(t, "u1").When(seat("p1")).Then(seated("p1", false))
}

func TestShowOfThumbsIsLimited(t *testing.T) {
	t.Parallel()
	given := openMeeting(t, "u1")
	given.When(&commandv1.TakeTemperature{Up: 3, Between: 2, Down: 1}).Then(&eventv1.TemperatureTaken{Up: 3, Between: 2, Down: 1})
	given.When(&commandv1.TakeTemperature{}).Refused("session/thumbs")
	given.When(&commandv1.TakeTemperature{Up: 4_000_000_000, Down: 4_000_000_000}).Refused("session/thumbs")
}

func TestWithoutBreakSince(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(prepared, eventBefore(2*time.Hour, opened))
	if at := given.State().WithoutBreakSince(); !at.Equal(decidertest.Now.Add(-2 * time.Hour)) {
		t.Errorf("without a break since %v", at)
	}
	if at := given.Given(eventBefore(time.Hour, paused)).State().WithoutBreakSince(); !at.IsZero() {
		t.Errorf("it is a break, and counts since %v", at)
	}

	if at := given.Given(
		eventBefore(time.Hour, paused), eventBefore(50*time.Minute, resumed),
	).State().WithoutBreakSince(); !at.Equal(decidertest.Now.Add(-50 * time.Minute)) {
		t.Errorf("after the break it counts since %v", at)
	}
}

func TestSilentWritingCountsNotesAnonymously(t *testing.T) {
	t.Parallel()

	begin, note := &commandv1.BeginWriting{}, &commandv1.WriteNote{}
	begun, written := &eventv1.WritingBegun{Item: "a:i1"}, &eventv1.NoteWritten{}
	given := openMeeting(t, "u1", "u2").Given(agenda, turned)
	given.When(note).Then() // no writing has started
	given.When(begin).Then(begun)
	writing := given.Given(begun)
	writing.When(begin).Then()
	writing.When(note).Then(written)
	writing.Given(written, written).When(note).Then() // everyone has written a note
	writing.When(&commandv1.EndWriting{}).Then(&eventv1.WritingEnded{})

	after := writing.Given(written, &eventv1.CircleBegun{Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"u1", "u2"}}, answered("u1", true), answered("u2", false)).State()
	if after.Writing() != nil || len(after.Forms) != 2 || after.Forms[0].Notes != 1 || after.Forms[1].Spoke != 1 || after.Forms[1].Passed != 1 {
		t.Errorf("the round ends the writing, and the appendix has both: %+v", after.Forms)
	}
	if s := given.Given(&eventv1.CircleBegun{Form: eventv1.CircleForm_CIRCLE_FORM_CHECK_IN, Participants: []string{"u1"}}, answered("u1", false)).State(); s.Forms[0].Spoke != 0 {
		t.Error("of how people arrive more is told than that it took place")
	}
}

func TestEverySecondRoundStartsWithRemoteParticipants(t *testing.T) {
	t.Parallel()
	given := openMeeting(t, "u1", "u2").Given(agenda, turned, &eventv1.ParticipantSeated{
		Participant: "p1", Elsewhere: true,
	})
	given.When(circle).Then(&eventv1.CircleBegun{Item: "a:i1", Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"u1", "u2", "p1"}})
	given.Given(&eventv1.CircleBegun{}, &eventv1.ParticipantSeated{Participant: "u2"}).When(circle).
		Then(&eventv1.CircleBegun{Item: "a:i1", Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"p1", "u2", "u1"}})

	// A participant can switch between the room and remote participation.
	given.Given(&eventv1.CircleBegun{}, &eventv1.ParticipantSeated{Participant: "p1"}, &eventv1.ParticipantSeated{Participant: "u1", Elsewhere: true}).When(circle).
		Then(&eventv1.CircleBegun{Item: "a:i1", Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"u1", "p1", "u2"}})
}
