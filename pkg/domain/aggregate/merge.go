package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file updates open sessions and agenda items when two participants are merged into one person or split again
// (docs/rules/ownership.md, section 8). Open votes need no update here, because they read the merges from the
// initiative (see merged.go in package decision).

// sessionsOfMerge returns the keys of the sessions that a command to merge or split duplicate participants lists. It
// skips sessions of other groups.
func sessionsOfMerge(group Key, cmd *commandv1.Command) []Key {
	sessionIDs := slices.Concat(cmd.GetMergeSeats().GetSessions(), cmd.GetSplitSeats().GetSessions()) // one is empty
	return keysWithin(group, Session, sessionIDs)
}

// keysOfMerge returns the keys of the aggregates that merging or splitting participants can change: the listed sessions
// and the current agenda item of each.
func keysOfMerge(groupKey Key, cmd *commandv1.Command, load Load) ([]Key, error) {
	sessionKeys := sessionsOfMerge(groupKey, cmd)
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

// mergeInSessions returns the side effects on the command's sessions when two participant ids are merged into one
// person, or split again. After a merge, the person is listed once and has at most one raised hand.
func mergeInSessions(
	group *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, load Load, at *timestamppb.Timestamp,
) (changes []SideEffect, err error) {
	for _, key := range sessionsOfMerge(group.Key, cmd) {
		meeting, err := load(key)
		if err != nil {
			return nil, err
		}

		var attendanceFacts []proto.Message
		for _, e := range events {
			if merged := e.GetSeatsMerged(); merged != nil {
				handChanges, err := lowerDuplicateHand(meeting, merged, load, at)
				if err != nil {
					return nil, err
				}
				changes = append(changes, handChanges...)

				mergeFacts := meeting.Session.Merge(merged.Participant, merged.Into, group.Initiative.Roll)
				attendanceFacts = append(attendanceFacts, mergeFacts...)
			} else if split := e.GetSeatsSplit(); split != nil {
				attendanceFacts = append(attendanceFacts, meeting.Session.Split(split.Participant)...)
			}
		}

		if len(attendanceFacts) > 0 {
			changes = append(changes, SideEffect{key, decider.Events(at, attendanceFacts...)})
		}
	}

	return changes, nil
}

// lowerDuplicateHand keeps a person from queueing to speak twice after their two ids were merged. If the remaining id
// is speaking or waiting to speak, it returns the event that lowers the duplicate id's raised hand.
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
	duplicateID, remainingID := merged.Participant, merged.Into
	isQueuedTwice := speakerQueue.Has(remainingID) && slices.Contains(speakerQueue.Hands, duplicateID)
	if !isQueuedTwice {
		return nil, nil
	}

	fact := &eventv1.HandLowered{Session: meeting.ID, Participant: duplicateID}
	return []SideEffect{{itemKey, decider.Events(at, fact)}}, nil
}

// withPreMergeID lets a person act on a contribution or raised hand that was recorded under their old, duplicate id. It
// returns the command with the person's current id replaced by that old id. It does not modify cmd.
func withPreMergeID(agendaItem *item.State, cmd *commandv1.Command, group *initiative.State) *commandv1.Command {
	if len(group.Merged()) == 0 {
		return cmd
	}

	idOnContribution := func(session string, number uint32, currentID string) string {
		for _, c := range agendaItem.ContributionsIn(session) {
			if c.Number == number && group.CanonicalID(c.By) == currentID {
				return c.By
			}
		}
		return currentID
	}
	idInSpeakerQueue := func(session, currentID string) string {
		queue := agendaItem.Floor(session)
		speakerAndWaiting := append([]string{queue.Speaking}, queue.Hands...)
		for _, recordedID := range speakerAndWaiting {
			if group.CanonicalID(recordedID) == currentID && !queue.Has(currentID) {
				return recordedID
			}
		}
		return currentID
	}

	cmd = proto.CloneOf(cmd)
	switch c := cmd.Of.(type) {
	case *commandv1.Command_WordContribution:
		edit := c.WordContribution
		edit.By = idOnContribution(edit.Session, edit.Number, edit.By)
	case *commandv1.Command_WithdrawContribution:
		withdraw := c.WithdrawContribution
		withdraw.By = idOnContribution(withdraw.Session, withdraw.Number, withdraw.By)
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
