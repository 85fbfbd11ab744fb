package questionnaire

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// ReminderInterval is the time between the regular reminders.
	ReminderInterval = 14 * 24 * time.Hour
	// maxReminders is the maximum number of regular reminders for one questionnaire.
	maxReminders = 3
	// RemindAgainAfter is the minimum time between two reminders that facilitators request.
	RemindAgainAfter = 24 * time.Hour
)

// shortReminderRules schedules the single reminder of a questionnaire that ends before its first regular reminder. The
// first matching entry applies. Questionnaires normally end at midnight, so the reminder goes out at noon.
var shortReminderRules = []struct {
	minOpenTime time.Duration
	beforeEnd   time.Duration
}{
	{minOpenTime: 72 * time.Hour, beforeEnd: 36 * time.Hour},
	{minOpenTime: 24 * time.Hour, beforeEnd: 12 * time.Hour},
}

// Reminders returns the times, in order, at which recipients who have not answered are reminded automatically. They are
// reminded every ReminderInterval. If the questionnaire ends sooner, they get at most one reminder, near its end.
func Reminders(opened, closes time.Time) (times []time.Time) {
	next := opened.Add(ReminderInterval)
	for len(times) < maxReminders && next.Before(closes) {
		times = append(times, next)
		next = next.Add(ReminderInterval)
	}
	if len(times) > 0 {
		return times
	}

	for _, rule := range shortReminderRules {
		if closes.Sub(opened) >= rule.minOpenTime {
			return []time.Time{closes.Add(-rule.beforeEnd)}
		}
	}

	return nil
}

// AllReminders returns the times of the automatic reminders and of those that facilitators requested, in order.
func AllReminders(opened, closes time.Time, requested []time.Time) []time.Time {
	times := append(Reminders(opened, closes), requested...)
	slices.SortFunc(times, time.Time.Compare)
	return times
}

func (s *State) remind(now time.Time) (proto.Message, error) {
	switch {
	case !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case s.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LINK: // a public link has no recipients to remind
		return nil, decider.Refuse("questionnaire/no-list")
	case len(s.RemindedAt) > 0 && now.Sub(s.RemindedAt[len(s.RemindedAt)-1]) < RemindAgainAfter:
		return nil, decider.Refuse("questionnaire/just-reminded")
	}

	return &eventv1.ReminderRequested{}, nil
}
