package decision

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// ErrOvertaken refuses a ballot that waited on its device while a later choice of the same voter arrived
// (docs/rules/offline.md).
var ErrOvertaken = decider.Refuse("decision/overtaken")

// dateChoices notes in each ballot and advice when it was chosen, and refuses them all if one was overtaken. It does
// not compare the choices, or a device that may not read a ballot could find it out by trying.
func (s *State) dateChoices(events []*eventv1.Event, waited time.Duration) ([]*eventv1.Event, error) {
	if waited == 0 {
		return events, nil
	}

	for _, event := range events {
		var recorded Ballot
		switch e := event.Fact.(type) {
		case *eventv1.Event_BallotCast:
			recorded = s.Ballots[e.BallotCast.Participant]
		case *eventv1.Event_AdviceGiven:
			recorded = s.Advice[e.AdviceGiven.Participant]
		default:
			continue
		}

		at := event.OccurredAt.AsTime().Add(-waited)
		if recorded.chosenAt.After(at) {
			return nil, ErrOvertaken
		}
		event.ChosenAt = timestamppb.New(at)
	}

	return events, nil
}

func chosenAt(event *eventv1.Event) time.Time {
	if event.GetChosenAt() != nil {
		return event.ChosenAt.AsTime()
	}
	return event.GetOccurredAt().AsTime()
}
