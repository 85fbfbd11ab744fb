package aggregate

import (
	"slices"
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

// LastEntryAt returns when something was last entered in an open meeting, its votes, its items or its tasks, and the
// meeting's EarlierEnd.
func LastEntryAt(meeting *Aggregate, load Load) (last, earlierEnd time.Time, err error) {
	others, _, err := entriesBeside(meeting, load)
	return lastEntry(meeting.Session, others), meeting.Session.EarlierEnd(others), err
}

func idlenessOf(meeting *Aggregate, load Load) (session.Idleness, error) {
	if meeting.Session.Phase != session.Open {
		return session.Idleness{LastEntryAt: meeting.Session.ClosedAt}, nil
	}

	others, hasOpenVote, err := entriesBeside(meeting, load)
	return session.Idleness{
		LastEntryAt: lastEntry(meeting.Session, others), EarlierEnd: meeting.Session.EarlierEnd(others),
		HasOpenVote: hasOpenVote,
	}, err
}

func lastEntry(meeting *session.State, others []time.Time) time.Time {
	return slices.MaxFunc(append([]time.Time{meeting.OpenedAt, meeting.LastEntryAt}, others...), time.Time.Compare)
}

// entriesBeside returns the times of a meeting's entries that other aggregates store. Some can be zero.
func entriesBeside(meeting *Aggregate, load Load) (times []time.Time, hasOpenVote bool, err error) {
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, false, err
		}
		hasOpenVote = hasOpenVote || vote.Decision.Phase == decision.Open
		if outlastsMeeting := !vote.Decision.ClosesAt.IsZero(); !outlastsMeeting {
			times = append(times, vote.Decision.ClosedAt, vote.Decision.CancelledAt)
		}
	}

	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return nil, false, err
		}
		for _, contribution := range agendaItem.Item.ContributionsIn(meeting.ID) {
			times = append(times, contribution.At)
		}
	}

	group, err := load(meeting.groupKey())
	if err != nil {
		return nil, false, err
	}
	for _, task := range group.Initiative.Tasks {
		if task.Session == meeting.ID {
			times = append(times, task.TakenAt)
		}
	}

	return times, hasOpenVote, nil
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
