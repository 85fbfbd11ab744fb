package workspace

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// longestInfluencePeriod is the longest time between two results on perceived influence, in years.
const longestInfluencePeriod = 1

// InfluencePeriod is a period in which participants of all meetings say how much influence service users had.
type InfluencePeriod struct {
	OpenedAt, ClosesAt time.Time
	Box                string
	// Result is nil until the end.
	Result *eventv1.InfluencePeriodClosed
}

// Influence returns the open period, or nil.
func (s *State) Influence() *InfluencePeriod {
	if n := len(s.InfluencePeriods); n > 0 && s.InfluencePeriods[n-1].Result == nil {
		return &s.InfluencePeriods[n-1]
	}
	return nil
}

func (s *State) decideInfluence(cmd *commandv1.Command, now time.Time) ([]*eventv1.Event, error) {
	open, at := s.Influence(), timestamppb.New(now)
	if !s.Founded {
		id := cmd.GetOpenInfluencePeriod().GetWorkspace() + cmd.GetCloseInfluencePeriod().GetWorkspace()
		return nil, decider.Refuse("workspace/unknown", "workspace", id)
	}

	if c := cmd.GetOpenInfluencePeriod(); c != nil {
		switch {
		case open != nil:
			return nil, decider.Refuse("influence/already-open")
		case c.ClosesAt == nil || !c.ClosesAt.AsTime().After(now) ||
			c.ClosesAt.AsTime().After(now.AddDate(longestInfluencePeriod, 0, 1)):
			return nil, decider.Refuse("influence/closing-time")
		case cmd.Box.GetBox() == nil:
			return nil, decider.Refuse("decision/box-missing") // the ballots service adds the box
		}

		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.InfluencePeriodOpened{
			Box: cmd.Box.Box, ClosesAt: c.ClosesAt,
		})}, nil
	}

	drawn := cmd.Box.GetInfluence()
	switch {
	case open == nil:
		return nil, nil
	case cmd.Box.GetKeyLost():
		drawn = &commandv1.DrawnInfluence{Box: open.Box, Result: &eventv1.InfluencePeriodClosed{}}
	case drawn.GetResult() == nil || drawn.Box != open.Box:
		return nil, decider.Refuse("decision/box-closed")
	}

	events := []*eventv1.Event{eventv1.NewEvent(at, drawn.Result)}
	if next := cmd.GetCloseInfluencePeriod().NextClosesAt; next != nil && next.AsTime().After(now) &&
		cmd.Box.GetBox() != nil {
		events = append(events, eventv1.NewEvent(at, &eventv1.InfluencePeriodOpened{Box: cmd.Box.Box, ClosesAt: next}))
	}

	return events, nil
}

func (s *State) evolveInfluence(f decider.Fact) bool {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_InfluencePeriodOpened:
		x := e.InfluencePeriodOpened
		s.InfluencePeriods = append(slices.Clone(s.InfluencePeriods), InfluencePeriod{
			OpenedAt: at, ClosesAt: x.ClosesAt.AsTime(), Box: x.Box.GetId(),
		})
	case *eventv1.Event_InfluencePeriodClosed:
		if n := len(s.InfluencePeriods); n > 0 {
			s.InfluencePeriods = slices.Clone(s.InfluencePeriods) // cloned states share the slice
			s.InfluencePeriods[n-1].Result, s.InfluencePeriods[n-1].ClosesAt = e.InfluencePeriodClosed, at
		}
	default:
		return false
	}

	return true
}
