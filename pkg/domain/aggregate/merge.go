package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file updates open sessions and items when two participants are merged or split (docs/rules/ownership.md, 8).
// Open votes follow the initiative by themselves (package decision, merged.go).

// sessionsOfMerge returns the open sessions named in a command that merges or splits participants. It ignores sessions
// of other initiatives.
func sessionsOfMerge(home *Aggregate, cmd *commandv1.Command) (sessions []Key) {
	ids := cmd.GetMergeSeats().GetSessions()
	if ids == nil {
		ids = cmd.GetSplitSeats().GetSessions()
	}

	for _, id := range ids {
		k := Key{Session, id}
		if of, _ := k.InitiativeKey(); k.check() == nil && of == home.Key && !slices.Contains(sessions, k) {
			sessions = append(sessions, k)
		}
	}

	return sessions
}

// mergeInSessions returns the events that leave a merged person one seat and one raised hand in each session, and
// those that undo this.
func mergeInSessions(
	home *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, load Load, at *timestamppb.Timestamp,
) (all []Beside, err error) {
	for _, k := range sessionsOfMerge(home, cmd) {
		in, err := load(k)
		if err != nil {
			return nil, err
		}

		room := in.Clone()
		var facts []*eventv1.Event
		for _, e := range events {
			var more []proto.Message
			if m := e.GetSeatsMerged(); m != nil {
				more = room.Session.Merge(m.Participant, m.Into, home.Initiative.Roll)
				lowered, err := lowerSecondHand(in, m, load, at)
				if err != nil {
					return nil, err
				}
				all = append(all, lowered...)
			} else if m := e.GetSeatsSplit(); m != nil {
				more = room.Session.Split(m.Participant)
			}

			for _, fact := range more {
				facts = append(facts, eventv1.NewEvent(at, fact))
			}
		}

		if len(facts) > 0 {
			all = append(all, Beside{k, facts})
		}
	}

	return all, nil
}

// lowerSecondHand lowers the second of two raised hands of one person.
func lowerSecondHand(in *Aggregate, m *eventv1.SeatsMerged, load Load, at *timestamppb.Timestamp) ([]Beside, error) {
	k := Key{Item, in.Session.CurrentItem}
	if k.check() != nil {
		return nil, nil
	}

	x, err := load(k)
	if err != nil {
		return nil, err
	}

	floor := x.Item.Floor(in.ID)
	if !slices.Contains(floor.Hands, m.Participant) || !slices.Contains(floor.Hands, m.Into) && floor.Speaking != m.Into {
		return nil, nil
	}

	return []Beside{{k, []*eventv1.Event{eventv1.NewEvent(at, &eventv1.HandLowered{
		Session: in.ID, Participant: m.Participant,
	})}}}, nil
}

// asRecorded replaces the participant in a command by the one under whom an item recorded the same person before
// the merge. So people can still edit what they said and lower a hand that they had raised.
func asRecorded(i *item.State, cmd *commandv1.Command, home *initiative.State) *commandv1.Command {
	if len(home.Merged()) == 0 {
		return cmd
	}

	is := func(recorded, who string) bool { return recorded != who && home.Person(recorded) == who }
	said := func(session string, number uint32, by *string) {
		for _, c := range i.In(session) {
			if c.Number == number && is(c.By, *by) {
				*by = c.By
			}
		}
	}

	hand := func(session string, who *string) {
		floor := i.Floor(session)
		if floor.Speaking == *who || slices.Contains(floor.Hands, *who) {
			return
		}
		for _, recorded := range append([]string{floor.Speaking}, floor.Hands...) {
			if is(recorded, *who) {
				*who = recorded
				return
			}
		}
	}

	cmd = proto.CloneOf(cmd)
	switch c := cmd.Of.(type) {
	case *commandv1.Command_WordContribution:
		said(c.WordContribution.Session, c.WordContribution.Number, &c.WordContribution.By)
	case *commandv1.Command_WithdrawContribution:
		said(c.WithdrawContribution.Session, c.WithdrawContribution.Number, &c.WithdrawContribution.By)
	case *commandv1.Command_RaiseHand:
		hand(c.RaiseHand.Session, &c.RaiseHand.Participant)
	case *commandv1.Command_LowerHand:
		hand(c.LowerHand.Session, &c.LowerHand.Participant)
	case *commandv1.Command_GiveFloor:
		hand(c.GiveFloor.Session, &c.GiveFloor.Participant)
	case *commandv1.Command_ReturnFloor:
		hand(c.ReturnFloor.Session, &c.ReturnFloor.Participant)
	}

	return cmd
}
