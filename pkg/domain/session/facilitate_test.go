package session_test

import (
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	askClarity   = &commandv1.AskClarity{}
	clarityAsked = &eventv1.ClarityAsked{Item: "a:i1"}
	clarityGiven = &eventv1.ClarityGiven{Item: "a:i1"}
	beginCircle  = &commandv1.BeginCircle{Form: eventv1.CircleForm_CIRCLE_FORM_ITEM}
)

func circleBegun(speakers ...string) *eventv1.CircleBegun {
	return &eventv1.CircleBegun{Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: speakers}
}

func answered(who string, passed bool) *eventv1.CircleAnswered {
	return &eventv1.CircleAnswered{Participant: who, Passed: passed}
}

func TestUnclearSignalIsAnonymous(t *testing.T) {
	t.Parallel()
	given := openMeeting(t, "u1", "u2").Given(agenda, currentSet)
	given.When(askClarity).Then(clarityAsked)
	given.When(&commandv1.GiveClarity{}).Then() // no one has signalled
	given.Given(clarityAsked, clarityAsked).When(askClarity).Then()
	given.Given(clarityAsked).When(&commandv1.GiveClarity{}).Then(clarityGiven)
	given.Given(clarityAsked, clarityGiven).When(askClarity).Then(clarityAsked)

	if s := given.Given(clarityAsked, &eventv1.CurrentItemSet{Item: "a:i2"}).State(); s.Unclear != 0 {
		t.Errorf("Unclear after another item = %d, want 0", s.Unclear)
	}

	scenario(t).Given(prepared).When(askClarity).Refused("session/not-open")
}

func TestRoundCallsEachPersonOnce(t *testing.T) {
	t.Parallel()

	given := openMeeting(t, "u1", "u2", "p1")
	given.When(beginCircle).Then(circleBegun("u1", "u2", "p1"))
	inRound := given.Given(circleBegun("u1", "u2", "p1"))
	pass := &commandv1.AnswerCircle{Participant: "u2", Passed: true}
	inRound.When(pass).Then(answered("u2", true))
	inRound.Given(answered("u2", true)).When(pass).Then() // has answered already
	given.When(pass).Then()                               // there is no round

	s := inRound.Given(answered("u2", true), answered("u1", false)).State()
	if s.Circle == nil || s.Circle.Passed != 1 || s.Circle.Spoke != 1 || !slices.Equal(s.Circle.Next, []string{"p1"}) {
		t.Errorf("round = %+v, want one passed, one spoke and p1 next", s.Circle)
	}
	if s := inRound.Given(answered("u2", true), answered("u1", false), &eventv1.ParticipantLeft{Participant: "p1"}).State(); s.Circle != nil {
		t.Errorf("round after the last speaker left = %+v, want none", s.Circle)
	}

	inRound.When(beginCircle).Then(circleBegun("p1", "u2", "u1")) // in reverse order
	openMeeting(t).When(beginCircle).Refused("session/nobody-here")
}

func TestRoundCallsLateArrivalsLast(t *testing.T) {
	t.Parallel()

	inRound := openMeeting(t, "u1", "u2").Given(circleBegun("u1", "u2"))
	seated := func(who string, last bool) *eventv1.ParticipantSeated {
		return &eventv1.ParticipantSeated{Participant: who, CalledLast: last}
	}

	inRound.When(seat("p1")).Then(seated("p1", true))
	if s := inRound.Given(seated("p1", true)).State(); !slices.Equal(s.Circle.Next, []string{"u1", "u2", "p1"}) {
		t.Errorf("Next = %v, want [u1 u2 p1]", s.Circle.Next)
	}

	inRound.When(seat("u1")).Then(seated("u1", false)) // has not left
	spokeAndLeft := inRound.Given(answered("u1", false), &eventv1.ParticipantLeft{Participant: "u1"})
	spokeAndLeft.When(seat("u1")).Then(seated("u1", false)) // spoke before leaving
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
		t.Errorf("WithoutBreakSince = %v, want the opening", at)
	}
	if at := given.Given(eventBefore(time.Hour, paused)).State().WithoutBreakSince(); !at.IsZero() {
		t.Errorf("WithoutBreakSince during a break = %v, want zero", at)
	}

	afterBreak := given.Given(eventBefore(time.Hour, paused), eventBefore(50*time.Minute, resumed)).State()
	if at := afterBreak.WithoutBreakSince(); !at.Equal(decidertest.Now.Add(-50 * time.Minute)) {
		t.Errorf("WithoutBreakSince after a break = %v, want its end", at)
	}
}

func TestSilentWritingCountsNotesAnonymously(t *testing.T) {
	t.Parallel()

	begin, note := &commandv1.BeginWriting{}, &commandv1.WriteNote{}
	begun, written := &eventv1.WritingBegun{Item: "a:i1"}, &eventv1.NoteWritten{}
	given := openMeeting(t, "u1", "u2").Given(agenda, currentSet)
	given.When(note).Then() // no writing has started
	given.When(begin).Then(begun)
	writing := given.Given(begun)
	writing.When(begin).Then()
	writing.When(note).Then(written)
	writing.Given(written, written).When(note).Then() // everyone has written a note
	writing.When(&commandv1.EndWriting{}).Then(&eventv1.WritingEnded{})

	after := writing.Given(written, &eventv1.CircleBegun{Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"u1", "u2"}}, answered("u1", true), answered("u2", false)).State()
	if after.Writing() != nil || len(after.Forms) != 2 || after.Forms[0].Notes != 1 || after.Forms[1].Spoke != 1 || after.Forms[1].Passed != 1 {
		t.Errorf("Forms = %+v, want an ended writing with one note, and a round with one speaker and one pass", after.Forms)
	}
	if s := given.Given(&eventv1.CircleBegun{Form: eventv1.CircleForm_CIRCLE_FORM_CHECK_IN, Participants: []string{"u1"}}, answered("u1", false)).State(); s.Forms[0].Spoke != 0 {
		t.Errorf("check-in = %+v, want no count of speakers", s.Forms[0])
	}
}

func TestEverySecondRoundStartsWithRemoteParticipants(t *testing.T) {
	t.Parallel()
	given := openMeeting(t, "u1", "u2").Given(agenda, currentSet, &eventv1.ParticipantSeated{
		Participant: "p1", Elsewhere: true,
	})
	given.When(beginCircle).Then(&eventv1.CircleBegun{Item: "a:i1", Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"u1", "u2", "p1"}})
	given.Given(&eventv1.CircleBegun{}, &eventv1.ParticipantSeated{Participant: "u2"}).When(beginCircle).
		Then(&eventv1.CircleBegun{Item: "a:i1", Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"p1", "u2", "u1"}})

	// A participant can switch between the room and remote participation.
	given.Given(&eventv1.CircleBegun{}, &eventv1.ParticipantSeated{Participant: "p1"}, &eventv1.ParticipantSeated{Participant: "u1", Elsewhere: true}).When(beginCircle).
		Then(&eventv1.CircleBegun{Item: "a:i1", Form: eventv1.CircleForm_CIRCLE_FORM_ITEM, Participants: []string{"u1", "p1", "u2"}})
}
