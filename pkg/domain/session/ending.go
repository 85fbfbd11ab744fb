package session

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file ends a meeting that no one closed, and takes in what was written in it without a connection
// (docs/rules/offline.md).

// IdleLimit is how long a meeting stays open without an entry. It outlasts the night of a meeting over several days.
const IdleLimit = 48 * time.Hour

// Later is the item of the notes that stand beside approved minutes.
const Later = "later"

// End says how a closed meeting came to its end. The zero value is an ordinary close.
type End struct {
	// AtLastEntry is true if no one stated the time.
	AtLastEntry bool
	// Unconfirmed is true if the meeting ended by itself, and no facilitator has confirmed that.
	Unconfirmed bool
}

// Idleness says since when nothing has happened in a meeting, its votes, its items and its tasks.
type Idleness struct {
	LastEntryAt time.Time
	HasOpenVote bool
	// EarlierEnd is the result of State.EarlierEnd.
	EarlierEnd time.Time
}

// IsReleased reports whether the meeting's wording and roles may leave the room: it has closed, and the end is confirmed.
func (s *State) IsReleased() bool { return s.Phase == Closed && !s.End.Unconfirmed }

// CanEndByItself reports whether the meeting is open, and was last written in Tavolo. Imported minutes need not state an
// end.
func (s *State) CanEndByItself() bool {
	return s.Phase == Open && !s.isImported && !s.LastEntryAt.IsZero()
}

// PastFrom returns when imported minutes that state no end begin to count as past: after the day of the opening, or of
// the last entry in Tavolo. It returns zero for any other meeting.
func (s *State) PastFrom() time.Time {
	const night = 12 * time.Hour // an evening may outlast its day

	if s.Phase != Open || !s.isLeftOpenByImport {
		return time.Time{}
	}

	last := slices.MaxFunc([]time.Time{s.OpenedAt, s.LastEntryAt}, time.Time.Compare)
	return slices.MaxFunc([]time.Time{italy.EndOfDay(last), last.Add(night)}, time.Time.Compare)
}

// PhaseAt returns the phase that readers see; see PastFrom. Commands follow Phase, because no one has stated an end.
func (s *State) PhaseAt(now time.Time) Phase {
	if from := s.PastFrom(); !from.IsZero() && !now.Before(from) {
		return Closed
	}
	return s.Phase
}

// IsIdleAt reports whether the meeting was over at that time, although no one closed it.
func (s *State) IsIdleAt(at time.Time, idleness Idleness) bool {
	return !idleness.HasOpenVote && s.isLongAfter(at, idleness.LastEntryAt)
}

// isLongAfter also waits for the planned end, because a facilitator may open a meeting days before it takes place.
func (s *State) isLongAfter(at, lastEntryAt time.Time) bool {
	plannedEnd := s.StartsAt.Add(s.plannedDuration())
	return at.Sub(s.orLastWriting(lastEntryAt)) >= IdleLimit && (s.StartsAt.IsZero() || at.Sub(plannedEnd) >= IdleLimit)
}

// orLastWriting returns the later of a time in the meeting, and the time at which it was last written up.
func (s *State) orLastWriting(at time.Time) time.Time {
	return slices.MaxFunc([]time.Time{at, s.lastWrittenAt}, time.Time.Compare)
}

func closedEvents(at time.Time, end End) []*eventv1.Event {
	return decider.Events(timestamppb.New(at),
		&eventv1.SessionClosed{AtLastEntry: end.AtLastEntry, Unconfirmed: end.Unconfirmed})
}

// EndIfOver returns the events that end a meeting which was idle at the given time, or that confirm such an end.
func (s *State) EndIfOver(at time.Time, idleness Idleness, confirms bool) []*eventv1.Event {
	switch {
	case s.CanEndByItself() && s.IsIdleAt(at, idleness):
		end := idleness.LastEntryAt
		if !s.FirstClosedAt.IsZero() { // a reopening only to correct something does not prolong the meeting
			end = cmp.Or(idleness.EarlierEnd, end)
		}
		return closedEvents(end, End{AtLastEntry: true, Unconfirmed: !confirms})
	case s.End.Unconfirmed && confirms:
		return closedEvents(s.ClosedAt, End{AtLastEntry: s.End.AtLastEntry})
	}
	return nil
}

// Close returns the events of CloseSession. A close that a device wrote long after the last entry does not say when the
// meeting ended, and a stand-in's does not confirm an end.
func (s *State) Close(cmd *commandv1.Command, idleness Idleness, now time.Time) ([]*eventv1.Event, error) {
	c, at := cmd.GetCloseSession(), cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	wasWrittenInTime := cmd.WrittenIn != "" && !s.IsIdleAt(at.AsTime(), idleness)
	statesEnd, canMove := c.EndedAt != nil || wasWrittenInTime, s.End.AtLastEntry && !s.MinutesApproved()

	switch {
	case c.IfIdle:
		return s.EndIfOver(now, idleness, false), nil
	case s.CanEndByItself() && cmd.WrittenIn != "" && !statesEnd, s.Phase == Closed && !(statesEnd && canMove):
		return s.EndIfOver(at.AsTime(), idleness, !cmd.WrittenByStandIn), nil
	case s.Phase != Closed:
		return s.close(c, at, now)
	}

	if at.AsTime().Before(s.ClosedAt) { // another device wrote on
		at = timestamppb.New(s.ClosedAt)
	}
	events, err := s.AsOpen().close(c, at, now)
	if err != nil {
		return nil, err
	}
	return closedEvents(events[0].OccurredAt.AsTime(), End{Unconfirmed: s.End.Unconfirmed && cmd.WrittenByStandIn}), nil
}

// AsOpen returns a read-only copy of a closed meeting, for the rules of an entry that was written before the close.
func (s *State) AsOpen() *State {
	open := *s
	open.Phase = Open
	return &open
}

// TakesEntryAt reports whether an entry of that time lies within the meeting, or would move its end there.
func (s *State) TakesEntryAt(at time.Time) bool {
	canMove := s.End.AtLastEntry && !s.MinutesApproved() && (s.End.Unconfirmed || !s.isLongAfter(at, s.ClosedAt))
	return s.Phase != Closed || !at.After(s.ClosedAt) || canMove
}

// MoveEndTo returns the events that extend a closed meeting to an entry for which TakesEntryAt holds.
func (s *State) MoveEndTo(at time.Time) []*eventv1.Event {
	if s.Phase != Closed || !at.After(s.ClosedAt) {
		return nil
	}
	return closedEvents(at, s.End)
}

// EarliestStart returns the time before which no entry of the meeting is dated. A meeting can be announced afterwards.
func (s *State) EarliestStart() time.Time {
	if dayBefore := s.StartsAt.Add(-24 * time.Hour); !s.StartsAt.IsZero() && dayBefore.Before(s.PreparedAt) {
		return dayBefore
	}
	return s.PreparedAt
}

// openAsWritten decides an opening that waited for a connection. The meeting took place then, whatever another device
// has since made of one that seemed forgotten.
func (s *State) openAsWritten(
	c *commandv1.OpenSession, roll decision.Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	switch {
	case s.Phase == Prepared:
		return s.open(c, roll, at)
	case s.Phase == CalledOff:
		announced := *s
		announced.Phase = Prepared
		events, err := announced.open(c, roll, at)
		if err != nil {
			return nil, err
		}
		return append(decider.Events(at, &eventv1.SessionReopened{}), events...), nil
	case at.AsTime().Before(s.OpenedAt) && s.HeldLive() && !s.MinutesApproved():
		return decider.Events(at, &eventv1.SessionOpened{}), nil
	}
	return nil, nil
}

// evolveLastEntry ignores what happens to a forgotten meeting from outside, such as the end of a membership.
func (s *State) evolveLastEntry(f decider.Fact) {
	switch f.Event.Fact.(type) {
	case *eventv1.Event_ParticipantLeft, *eventv1.Event_AttendeeMerged, *eventv1.Event_CapacityNoted,
		*eventv1.Event_NotesForgotten, *eventv1.Event_DocumentWithdrawn, *eventv1.Event_DocumentHidden,
		*eventv1.Event_DocumentForgotten:
		return
	}

	if s.Phase != Open || isClerk(f.Actor) || isImport(f.Actor) {
		return
	}

	at := f.Event.OccurredAt.AsTime()
	if s.WrittenLater {
		at, s.lastWrittenAt = s.OpenedAt, f.RecordedAt
	}
	s.evolveEarlierEnd(f, at)
	if at.After(s.LastEntryAt) {
		s.LastEntryAt = at
	}
}
