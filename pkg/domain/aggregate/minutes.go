package aggregate

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides the approval of a session's minutes, which depends on the session's agenda items and votes
// (docs/rules/ownership.md, section 10).

// adoptMinutes handles the AdoptMinutes command: a later meeting formally accepts (adopts) the minutes of the given
// meeting. It refuses the command while a decision in those minutes is disputed.
func adoptMinutes(meeting *Aggregate, c *commandv1.AdoptMinutes, load Load, now time.Time) ([]*eventv1.Event, error) {
	laterMeeting, err := loadWithin(meeting.Key, Key{Session, c.InSession}, load)
	if err != nil {
		return nil, err
	}

	_, hasDispute, err := minutesStatus(meeting, load)
	if err != nil {
		return nil, err
	}
	if hasDispute {
		return nil, decider.Refuse("session/minutes-contested")
	}

	emit := decider.Emitter(timestamppb.New(now))
	return emit(meeting.Session.AdoptMinutes(laterMeeting.ID, laterMeeting.Session, now))
}

// approveMinutes records one participant's approval of the minutes. If more than half of the attendees then approve the
// current version, and no decision is disputed, it also emits MinutesAdopted: the approval by the group.
func approveMinutes(
	meeting *Aggregate, cmd *commandv1.Command, group *initiative.State, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	events, err := session.Decide(meeting.Session, cmd, group.Roll, now)
	alreadyApprovedByGroup := meeting.Session.MinutesApproved()
	if err != nil || alreadyApprovedByGroup {
		return events, err
	}

	lastChangeSeq, hasDispute, err := minutesStatus(meeting, load)
	if err != nil {
		return nil, err
	}

	approver := cmd.GetApproveMinutes().Participant
	if !hasDispute && meeting.Session.MajorityApprovesWith(approver, lastChangeSeq) {
		at := events[0].OccurredAt
		events = append(events, eventv1.NewEvent(at, &eventv1.MinutesAdopted{ApprovedAt: at}))
	}

	return events, nil
}

// minutesStatus returns the log sequence of the last commit that changed a session's minutes, and whether any decision
// of the session is disputed.
func minutesStatus(meeting *Aggregate, load Load) (lastChangeSeq uint64, hasDispute bool, err error) {
	lastChangeSeq = meeting.Session.MinutesSeq
	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return 0, false, err
		}
		contributionsChangedSeq := agendaItem.Item.SaidSeq[meeting.ID] // the last change to what was said
		lastChangeSeq = max(lastChangeSeq, contributionsChangedSeq)
	}

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return 0, false, err
		}
		lastChangeSeq = max(lastChangeSeq, vote.Decision.MinutesSeq)
		hasDispute = hasDispute || vote.Decision.Disputed
	}

	return lastChangeSeq, hasDispute, nil
}
