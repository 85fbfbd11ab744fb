package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has what a merge of two participants does to a running meeting (docs/rules/ownership.md, section 8). The
// attendance and the outcomes follow it in followpeople.go, and open votes read it from the initiative (see merged.go
// in package decision).

func keysOfMerge(groupKey Key, cmd *commandv1.Command, load Load) ([]Key, error) {
	sessionKeys := keysWithin(groupKey, Session, sessionsToUpdate(cmd))
	var itemKeys []Key
	for _, key := range sessionKeys {
		meeting, err := load(key)
		if err != nil {
			return nil, err
		}
		currentItem := Key{Item, meeting.Session.CurrentItem}
		if currentItem.check() == nil { // the check fails if the meeting has no current item
			itemKeys = append(itemKeys, currentItem)
		}
	}

	return append(sessionKeys, itemKeys...), nil
}

func lowerDuplicateHands(
	group Key, c *commandv1.MergeSeats, merged *eventv1.SeatsMerged, load Load, at *timestamppb.Timestamp,
) (changes []SideEffect, err error) {
	for _, key := range keysWithin(group, Session, c.Sessions) {
		meeting, err := load(key)
		if err != nil {
			return nil, err
		}
		lowered, err := lowerDuplicateHand(meeting, merged, load, at)
		if err != nil {
			return nil, err
		}
		changes = append(changes, lowered...)
	}

	return changes, nil
}

// mergeSeatedDuplicates adds to a meeting's events the merges that did not reach it, because it was not open yet, or a
// device without a connection has seated the duplicate since.
func mergeSeatedDuplicates(
	meeting *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, group *initiative.State,
) []*eventv1.Event {
	bringsPeopleIn := cmd.GetOpenSession() != nil || cmd.GetSeatParticipants() != nil
	if !bringsPeopleIn || isImport(cmd) || len(events) == 0 || len(group.Merged()) == 0 {
		return events
	}

	facts := meeting.after(events).Session.FollowMerges(group.CanonicalID, group.LookUpMember)
	return append(events, decider.Events(events[0].OccurredAt, facts...)...)
}

// lowerDuplicateHand keeps a person from queueing to speak twice after their two ids were merged. The person keeps one
// id, and the other id is the duplicate. If the kept id is speaking or waiting to speak, the function returns the event
// that removes the duplicate id from the queue.
func lowerDuplicateHand(
	meeting *Aggregate, merged *eventv1.SeatsMerged, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	itemKey := Key{Item, meeting.Session.CurrentItem}
	if itemKey.check() != nil { // the meeting has no current item
		return nil, nil
	}

	currentItem, err := load(itemKey)
	if err != nil {
		return nil, err
	}

	speakerQueue := currentItem.Item.Floor(meeting.ID)
	duplicateID, keptID := merged.Participant, merged.Into
	isQueuedTwice := speakerQueue.Has(keptID) && slices.Contains(speakerQueue.Hands, duplicateID)
	if !isQueuedTwice {
		return nil, nil
	}

	handLowered := &eventv1.HandLowered{Session: meeting.ID, Participant: duplicateID}
	return []SideEffect{{itemKey, decider.Events(at, handLowered)}}, nil
}

// withPreMergeID lets a person act on a contribution or raised hand that was recorded under their old, duplicate id. It
// returns the command with the person's current id replaced by that old id. It does not modify cmd.
func withPreMergeID(agendaItem *item.State, cmd *commandv1.Command, group *initiative.State) *commandv1.Command {
	if len(group.Merged()) == 0 {
		return cmd
	}

	recordedAuthorID := func(session string, number uint32, currentID string) string {
		for _, c := range agendaItem.ContributionsIn(session) {
			if c.Number == number && group.CanonicalID(c.By) == currentID {
				return c.By
			}
		}
		return currentID
	}
	idInSpeakerQueue := func(session, currentID string) string {
		speakerQueue := agendaItem.Floor(session)
		speakerAndWaitingIDs := append([]string{speakerQueue.Speaking}, speakerQueue.Hands...)
		for _, recordedID := range speakerAndWaitingIDs {
			if group.CanonicalID(recordedID) == currentID && !speakerQueue.Has(currentID) {
				return recordedID
			}
		}
		return currentID
	}

	cmd = proto.CloneOf(cmd)
	switch c := cmd.Of.(type) {
	case *commandv1.Command_WordContribution:
		editCommand := c.WordContribution
		editCommand.By = recordedAuthorID(editCommand.Session, editCommand.Number, editCommand.By)
	case *commandv1.Command_WithdrawContribution:
		withdraw := c.WithdrawContribution
		withdraw.By = recordedAuthorID(withdraw.Session, withdraw.Number, withdraw.By)
	case *commandv1.Command_RaiseHand:
		c.RaiseHand.Participant = idInSpeakerQueue(c.RaiseHand.Session, c.RaiseHand.Participant)
	case *commandv1.Command_LowerHand:
		c.LowerHand.Participant = idInSpeakerQueue(c.LowerHand.Session, c.LowerHand.Participant)
	case *commandv1.Command_GiveFloor:
		c.GiveFloor.Participant = idInSpeakerQueue(c.GiveFloor.Session, c.GiveFloor.Participant)
	case *commandv1.Command_ReturnFloor:
		c.ReturnFloor.Participant = idInSpeakerQueue(c.ReturnFloor.Session, c.ReturnFloor.Participant)
	}

	return cmd
}
