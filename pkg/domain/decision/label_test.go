package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	ownDecision = &eventv1.Charter{Rule: byAgreement}
	request     = &eventv1.Charter{Rule: byAgreement, OnlyAdvises: true, ConfirmFromSending: true, ConfirmWithinDays: 30}
)

func writtenDown(kind eventv1.ActKind, isYes bool) proto.Message {
	return decidertest.By(noteTaker, &eventv1.ActRecorded{Kind: kind, SameAsOutcome: isYes, WrittenAt: timestamppb.New(decidertest.Now)})
}

var (
	wasSent    = writtenDown(eventv1.ActKind_ACT_KIND_SENT, false)
	wasGranted = writtenDown(eventv1.ActKind_ACT_KIND_FINAL_ACT, true)
	wasRefused = writtenDown(eventv1.ActKind_ACT_KIND_FINAL_ACT, false)
	wasBegun   = writtenDown(eventv1.ActKind_ACT_KIND_BEGUN, false)
	wasDone    = writtenDown(eventv1.ActKind_ACT_KIND_IMPLEMENTED, false)
	wasDoubted = act(eventv1.ActKind_ACT_KIND_DOUBTED)
)

func TestWhatAnOutcomeStillNeeds(t *testing.T) {
	t.Parallel()

	type steps = []proto.Message
	const nothing, work = decision.NothingPending, decision.ImplementationPending
	withPerson, withDay := &eventv1.Charter{Rule: byAgreement, Implementer: "p2"}, &eventv1.Charter{Rule: byAgreement, Due: "2099-01-01"}
	outside := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_ELSEWHERE}, Implementer: "p2"}

	for name, test := range map[string]struct {
		terms *eventv1.Charter
		steps steps
		label decision.Label
		want  decision.Pending
	}{
		"neither a person nor a day": {ownDecision, nil, "decided", nothing},
		"a person":                   {withPerson, nil, "decided", work},
		"a day":                      {withDay, nil, "decided", work},
		"begun":                      {ownDecision, steps{wasBegun}, "in_progress", work},
		"done by its person":         {withPerson, steps{wasDone}, "done", nothing},
		"done, but doubted":          {ownDecision, steps{wasDone, wasDoubted}, "done", work},
		"decided by others":          {outside, nil, "decided_by_others", nothing},
		"an unsent request":          {request, nil, "unsent", decision.SendingPending},
		"a sent request":             {request, steps{wasSent}, "waiting", decision.AnswerPending},
		"a granted request":          {request, steps{wasSent, wasGranted}, "accepted", work},
		"granted in past minutes":    {request, steps{decidertest.By(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}, &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true})}, "accepted", nothing},
		"a refused request":          {request, steps{wasSent, wasRefused}, "refused", nothing},
	} {
		s := outcomeOf(t, test.terms, test.steps...).State()
		if s.Progress() != test.label || s.Pending() != test.want {
			t.Errorf("%s: %s and pending %d, want %s and %d", name, s.Progress(), s.Pending(), test.label, test.want)
		}
		if isDone := test.label == "done"; (decision.HistoryOf(s).Done == nil) == isDone {
			t.Errorf("%s: done by %v, want a step only for what is done", name, decision.HistoryOf(s).Done)
		}
	}
}

func TestLongWaitCountsFromTheSending(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		steps []proto.Message
		waits bool
	}{
		"sent":             {[]proto.Message{wasSent}, true},
		"unsent":           {nil, false},
		"answered":         {[]proto.Message{wasSent, wasRefused}, false},
		"reported already": {[]proto.Message{wasSent, &eventv1.DeadlineMissed{LongWait: true}}, false},
	} {
		s := outcomeOf(t, request, test.steps...).State()
		if end, applies := s.LongWaitEnd(); applies != test.waits || applies && end.Sub(s.Request().SentAt) != 90*24*time.Hour {
			t.Errorf("%s: the wait ends at %v (%t), want an end after 90 days: %t", name, end, applies, test.waits)
		}
	}

	undated := &eventv1.Charter{Rule: byAgreement, Ratification: eventv1.Ratification_RATIFICATION_MERIT}
	if end, applies := outcomeOf(t, undated, &eventv1.ConfirmationRequested{LinkHash: []byte("link")}).State().LongWaitEnd(); applies {
		t.Errorf("a request without a day of sending has waited long at %v, want never", end)
	}
}

func TestRepeatedStepAddsNothing(t *testing.T) {
	t.Parallel()

	step := func(s eventv1.FollowUpStep) *commandv1.RecordFollowUp { return &commandv1.RecordFollowUp{Step: s} }
	const sent, done = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT, eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
	const stopped = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING

	for _, test := range []struct {
		outcome decidertest.Scenario[decision.State]
		step    eventv1.FollowUpStep
		events  int
	}{
		{outcomeOf(t, request, wasSent), sent, 0},
		{outcomeOf(t, request, wasSent, writtenDown(eventv1.ActKind_ACT_KIND_STOPPED_WAITING, false)), stopped, 0},
		{outcomeOf(t, ownDecision, wasDone), done, 0},
		{outcomeOf(t, ownDecision, wasDone, wasDoubted), done, 1},
	} {
		s := test.outcome.State()
		if events, err := rules.Decide(s, decidertest.Command(step(test.step))); err != nil || len(events) != test.events {
			t.Errorf("%v after %d steps gives %v and %v, want %d events", test.step, len(s.Acts), events, err, test.events)
		}
	}

	outcomeOf(t, ownDecision).When(step(sent)).Refused("decision/awaits-no-answer")
	outcomeOf(t, request, wasSent).When(step(done)).Refused("decision/done-without-yes")
	outcomeOf(t, request, wasSent, wasGranted).When(step(stopped)).Refused("decision/already-answered")
	outcomeOf(t, ownDecision).When(&commandv1.RequestConfirmation{Sent: true}).Refused("decision/awaits-no-answer")
}

func TestOutsideDecisionFollowsOnlyAGroupItHeard(t *testing.T) {
	t.Parallel()

	const unknown, followed, inPart = eventv1.Followed_FOLLOWED_UNSPECIFIED, eventv1.Followed_FOLLOWED_YES, eventv1.Followed_FOLLOWED_IN_PART
	for name, test := range map[string]struct {
		standing     eventv1.Standing
		stated, want eventv1.Followed
		finalActs    []bool
	}{
		"nothing is recorded":       {consulted, unknown, unknown, nil},
		"the final act is the same": {consulted, unknown, followed, []bool{true}},
		"the final act differs":     {consulted, unknown, unknown, []bool{false}},
		"the record says in part":   {consulted, inPart, inPart, []bool{true}},
		"the group was only told":   {informed, unknown, unknown, []bool{true}},
	} {
		terms := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_ELSEWHERE}, Followed: test.stated}
		outcome := given(t, &eventv1.CharterWritten{Charter: terms}, open(voter("u1", withStanding(test.standing))), closed)
		for _, isSame := range test.finalActs {
			outcome = outcome.Given(&eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: isSame})
		}
		if got := outcome.State().Followed(); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
