package aggregate

import (
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// IsIdle reports whether a meeting is due to end by itself (docs/rules/offline.md).
func IsIdle(meeting *Aggregate, load Load, now time.Time) (bool, error) {
	if !meeting.Session.CanEndByItself() {
		return false, nil
	}
	idleness, err := idlenessOf(meeting, load)
	return err == nil && meeting.Session.IsIdleAt(now, idleness), err
}

// LastEntryAt returns when something was last entered in an open meeting, its votes, its items or its tasks.
func LastEntryAt(meeting *Aggregate, load Load) (time.Time, error) {
	idleness, err := idlenessOf(meeting, load)
	return idleness.LastEntryAt, err
}

func idlenessOf(meeting *Aggregate, load Load) (session.Idleness, error) {
	idleness := session.Idleness{LastEntryAt: meeting.Session.ClosedAt}
	if meeting.Session.Phase != session.Open {
		return idleness, nil
	}

	note := func(at time.Time) {
		if at.After(idleness.LastEntryAt) {
			idleness.LastEntryAt = at
		}
	}
	note(meeting.Session.OpenedAt)
	note(meeting.Session.LastEntryAt)

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return idleness, err
		}
		idleness.HasOpenVote = idleness.HasOpenVote || vote.Decision.Phase == decision.Open
		if outlastsMeeting := !vote.Decision.ClosesAt.IsZero(); !outlastsMeeting {
			note(vote.Decision.ClosedAt)
			note(vote.Decision.CancelledAt)
		}
	}

	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return idleness, err
		}
		for _, contribution := range agendaItem.Item.ContributionsIn(meeting.ID) {
			note(contribution.At)
		}
	}

	groupKey, _ := meeting.InitiativeKey()
	group, err := load(groupKey)
	if err != nil {
		return idleness, err
	}
	for _, task := range group.Initiative.Tasks {
		if task.Session == meeting.ID {
			note(task.TakenAt)
		}
	}

	return idleness, nil
}

func closeSession(meeting *Aggregate, cmd *commandv1.Command, load Load, now time.Time) ([]*eventv1.Event, error) {
	idleness, err := idlenessOf(meeting, load)
	if err != nil {
		return nil, err
	}

	if cmd.GetCloseSession().IfIdle && meeting.Session.CanEndByItself() {
		needsConfirmation, err := endNeedsConfirmation(meeting, load)
		if err != nil {
			return nil, err
		}
		return meeting.Session.EndIfOver(now, idleness, !needsConfirmation), nil
	}
	return meeting.Session.Close(cmd, idleness, now)
}
