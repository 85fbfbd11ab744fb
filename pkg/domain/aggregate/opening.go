package aggregate

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// dropWithdrawnItems adds an agenda without the withdrawn items to the events that begin a meeting, because the minutes
// follow the agenda. An item under which the meeting has already recorded something stays.
func dropWithdrawnItems(
	meeting *Aggregate, opening []*eventv1.Event, group *initiative.State, load Load,
) ([]*eventv1.Event, error) {
	if len(opening) == 0 || !meeting.Session.OpenedAt.IsZero() {
		return opening, nil
	}

	agenda := meeting.Session.Items
	for _, key := range keysWithin(meeting.Key, Item, agenda) {
		topic, err := load(key)
		if err != nil {
			return nil, err
		}
		if topic.Item.Phase != item.Withdrawn {
			continue
		}

		shorter := slices.DeleteFunc(slices.Clone(agenda), func(id string) bool { return id == key.ID })
		if err := checkRecordsStay(meeting, shorter, group, load); err == nil {
			agenda = shorter
		} else if decider.CodeOf(err) == "" {
			return nil, err
		}
	}

	if len(agenda) == len(meeting.Session.Items) {
		return opening, nil
	}
	return append(opening, eventv1.NewEvent(opening[0].OccurredAt, &eventv1.AgendaSet{Items: agenda})), nil
}

// takeBackOpening passes over the outcomes of a meeting that was never closed, if all were agreements and are taken back.
func takeBackOpening(
	meeting *Aggregate, cmd *commandv1.Command, roll decision.Roll, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	isTrial := meeting.Session.ClosedSeq == 0
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		isTrial = isTrial && vote.Decision.Phase == decision.Struck && !vote.conduct.isMoreThanTrial
	}

	state := *meeting.Session
	if isTrial {
		state.Votes = nil
	}
	return session.Decide(&state, cmd, roll, now)
}
