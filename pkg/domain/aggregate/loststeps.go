package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file reports a step that is taken back after the close, if roles or findings rest on it. It refuses nothing,
// because the step may have been a wrong tap (docs/rules/corrections.md).

// reportLostSteps returns the events, followed by OutcomeCompared if they remove such a step.
func (c outcomeChange) reportLostSteps(vote *Aggregate, events []*eventv1.Event) ([]*eventv1.Event, error) {
	for _, step := range vote.Decision.Acts {
		if !c.loses(vote.Decision, step, events) {
			continue
		}

		meeting, err := c.load(Key{Session, cmp.Or(step.InSession, c.before.ID)})
		if err != nil {
			return nil, err
		}
		since := step.Seq
		if step.InSession == "" {
			since = vote.Decision.FirstSeq
		}
		isClosed := meeting.Session.Phase == session.Closed && !wasWrittenIn(meeting, c.cmd)
		if isClosed || since < meeting.conduct.releasedSeq {
			return append(events, lostStepEvent(vote.Decision, c.itemToMark(vote.Decision), c.now)), nil
		}
	}
	return events, nil
}

func (c outcomeChange) loses(outcome *decision.State, step decision.Act, events []*eventv1.Event) bool {
	var removal *eventv1.ActTakenBack
	for _, event := range events {
		if undone := event.GetActTakenBack(); undone != nil && undone.Sequence == step.Seq && undone.Kind == step.Kind {
			removal = undone
		}
	}
	restates := func(event *eventv1.Event) bool {
		act := event.GetActRecorded()
		return act.GetKind() == step.Kind && act.GetSameAsOutcome() == step.SameAsOutcome &&
			act.GetInPart() == step.InPart && act.GetDue() == step.Due
	}
	if removal == nil || slices.ContainsFunc(events, restates) {
		return false
	}

	switch step.Kind {
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_REVERSED:
		return !step.ByElectorate
	case eventv1.ActKind_ACT_KIND_SENT:
		return step.InSession != "" || !isSameDay(step.Written(), c.now)
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
		end, err := decision.DueEnd(step.Due)
		return err == nil && !c.now.Before(end)
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		givesAnswerChanged := outcome.Request() != nil && removal.Corrected && !c.cmd.GetRecordFollowUp().GetUndo()
		return !givesAnswerChanged
	}
	return followup.IsReply(step)
}

func isSameDay(a, b time.Time) bool { return italy.Day(a) == italy.Day(b) }

// itemToMark is "" unless the outcome's minutes need a mark. A closed meeting marks its steps itself, and a later step
// must not touch minutes that may be approved.
func (c outcomeChange) itemToMark(outcome *decision.State) string {
	if reportingSession(c.cmd) != c.before.ID || c.room.AfterClose != nil || c.before.Session.MinutesApproved() {
		return ""
	}
	return outcome.Item
}

func lostStepEvent(outcome *decision.State, item string, now time.Time) *eventv1.Event {
	found := &eventv1.OutcomeCompared{Item: item, Change: &eventv1.OutcomeChange{At: timestamppb.New(now)}}
	return eventv1.NewEvent(timestamppb.New(outcome.ClosedAt), found)
}
