package workspace

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxSurveyPeriodYears is the maximum length, in years, of one period of the survey on perceived influence.
const maxSurveyPeriodYears = 1

// InfluencePeriod is a period in which participants rate the influence of service users after each meeting.
type InfluencePeriod struct {
	OpenedAt, ClosesAt time.Time
	// Box identifies the encrypted store (a "ballot box" in the ballots service) for this survey period's answers.
	Box string
	// Result holds the published results. It is nil while the period is open.
	Result *eventv1.InfluencePeriodClosed
	// Off is true while an administrator has stopped the questions. No period follows one that ends so.
	Off bool
}

// Influence returns the survey period that is currently open, or nil. The survey asks participants how much influence
// service users have. A period is open until it has a Result.
func (s *State) Influence() *InfluencePeriod {
	if n := len(s.InfluencePeriods); n > 0 && s.InfluencePeriods[n-1].Result == nil {
		return &s.InfluencePeriods[n-1]
	}
	return nil
}

// AsksInfluenceUntil returns when the department stops asking about perceived influence, or the zero time if it does
// not ask now.
func (s *State) AsksInfluenceUntil(now time.Time) time.Time {
	if period := s.Influence(); period != nil && !period.Off && now.Before(period.ClosesAt) {
		return period.ClosesAt
	}
	return time.Time{}
}

// switchInfluence leaves the end of the period as it is. An early result could be made to cover a single meeting.
func (s *State) switchInfluence(c *commandv1.SwitchInfluence) (proto.Message, error) {
	switch period := s.Influence(); {
	case period == nil:
		return nil, decider.Refuse("influence/not-asked-now")
	case period.Off == c.Off:
		return nil, nil
	}
	return &eventv1.InfluenceSwitched{Off: c.Off}, nil
}

func (s *State) openInfluencePeriod(
	c *commandv1.OpenInfluencePeriod, cmd *commandv1.Command, now time.Time,
) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	closesAt := c.ClosesAt.AsTime()
	latestClosingTime := now.AddDate(maxSurveyPeriodYears, 0, 1) // with one day of tolerance
	answerBox := cmd.Box.GetBox()
	switch {
	case s.Influence() != nil:
		return nil, decider.Refuse("influence/already-open")
	case c.ClosesAt == nil || !closesAt.After(now) || closesAt.After(latestClosingTime):
		return nil, decider.Refuse("influence/closing-time")
	case answerBox == nil:
		return nil, decider.Refuse("decision/box-missing") // the command is then resent through the ballots service
	}

	return &eventv1.InfluencePeriodOpened{Box: answerBox, ClosesAt: c.ClosesAt}, nil
}

func (s *State) closeInfluencePeriod(
	c *commandv1.CloseInfluencePeriod, cmd *commandv1.Command, now time.Time,
) ([]*eventv1.Event, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}
	openSurveyPeriod := s.Influence()
	if openSurveyPeriod == nil {
		return nil, nil
	}

	// The ballots service keeps each period's answers in an encrypted ballot box. It attaches a report (cmd.Box) to the
	// command, with the tally of the answers, the id of the counted box, and a new box for the next period.
	tally := cmd.Box.GetInfluence()
	result := tally.GetResult()
	if cmd.Box.GetKeyLost() { // the answers cannot be decrypted, so the result is empty
		result = &eventv1.InfluencePeriodClosed{}
	} else if result == nil || tally.Box != openSurveyPeriod.Box {
		return nil, decider.Refuse("decision/box-closed")
	}

	payloads := []proto.Message{result}
	wantsNextPeriod := !openSurveyPeriod.Off && c.NextClosesAt != nil && c.NextClosesAt.AsTime().After(now)
	if nextBox := cmd.Box.GetBox(); wantsNextPeriod && nextBox != nil {
		payloads = append(payloads, &eventv1.InfluencePeriodOpened{Box: nextBox, ClosesAt: c.NextClosesAt})
	}

	return decider.Events(timestamppb.New(now), payloads...), nil
}

func (s *State) evolveInfluence(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_InfluencePeriodOpened:
		surveyOpenedEvent := e.InfluencePeriodOpened
		s.InfluencePeriods = append(slices.Clone(s.InfluencePeriods), InfluencePeriod{
			OpenedAt: at, ClosesAt: surveyOpenedEvent.ClosesAt.AsTime(), Box: surveyOpenedEvent.Box.GetId(),
		})
	case *eventv1.Event_InfluenceSwitched:
		s.InfluencePeriods = slices.Clone(s.InfluencePeriods)
		if period := s.Influence(); period != nil {
			period.Off = e.InfluenceSwitched.Off
		}
	case *eventv1.Event_InfluencePeriodClosed:
		if n := len(s.InfluencePeriods); n > 0 {
			s.InfluencePeriods = slices.Clone(s.InfluencePeriods) // cloned states share the slice
			lastPeriod := &s.InfluencePeriods[n-1]
			lastPeriod.Result, lastPeriod.ClosesAt = e.InfluencePeriodClosed, at
		}
	}
}
