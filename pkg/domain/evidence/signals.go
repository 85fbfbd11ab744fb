package evidence

import (
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Signals about what might keep a person from taking part. Only that person and the tutor whom they chose can see
// them. They are not a verdict and count for no figure.

// SignalCode is a kind of signal. Codes are stable, because clients translate them.
type SignalCode string

// The signals, in display order.
const (
	// LittleVoice: in each of the person's last LittleVoiceRunning measured sessions, they spoke less than
	// LittleVoiceBelow of an equal share.
	LittleVoice SignalCode = "little_voice"
	// OnlyExpert: the person was the only participant with personal experience.
	OnlyExpert SignalCode = "only_expert"
	// OwnAdviceUnanswered: the person's advice or proposal was not answered within AnswerWithin.
	OwnAdviceUnanswered SignalCode = "advice_unanswered"
	// InvitedLess: the person was expected at InvitedLessBy or more sessions below their constituency's median.
	InvitedLess SignalCode = "invited_less"
	// VotesMissed: the person had a vote in each of the last VotesMissedRunning open votes, or more, and cast none.
	VotesMissed SignalCode = "votes_missed"
)

// SignalCodes lists all codes in display order.
var SignalCodes = []SignalCode{LittleVoice, OnlyExpert, OwnAdviceUnanswered, InvitedLess, VotesMissed}

// Thresholds of the signals.
const (
	LittleVoiceRunning = 3
	LittleVoiceBelow   = 0.5
	InvitedLessBy      = 2
	VotesMissedRunning = 3
)

// Signal is a single signal.
type Signal struct {
	Code SignalCode
	// Sessions and Items are the full ids of what shows it.
	Sessions, Items []string
	// Count is the person's number, and Against the number that it is compared with.
	Count, Against int
}

// Signals computes the signals of one participant from the record of an initiative.
func (r *Record) Signals(participant string) []Signal {
	attended := r.attendedSessions(participant)
	candidates := []Signal{
		r.littleVoice(participant, attended), onlyExpert(participant, attended), r.unansweredAdvice(participant),
		r.invitedLess(participant), r.votesMissed(participant),
	}
	return filter(candidates, func(s *Signal) bool { return s.Count > 0 || len(s.Sessions) > 0 })
}

// attendedSessions lists the sessions in which a participant was in the room, by time.
func (r *Record) attendedSessions(participant string) (attended []*aggregate.Aggregate) {
	for _, s := range r.Sessions {
		isPresent := func(seat session.Seat) bool { return seat.Participant == participant && !seat.Absent }
		if !s.Session.OpenedAt.IsZero() && slices.ContainsFunc(s.Session.Seats, isPresent) {
			attended = append(attended, s)
		}
	}

	slices.SortStableFunc(attended, func(a, b *aggregate.Aggregate) int {
		return a.Session.OpenedAt.Compare(b.Session.OpenedAt)
	})
	return attended
}

func (r *Record) littleVoice(participant string, attended []*aggregate.Aggregate) Signal {
	ownSeconds, totalSeconds := map[string]int{}, map[string]int{}
	for _, i := range r.Items {
		for _, c := range i.Item.Contributions {
			totalSeconds[c.Session] += int(c.Seconds)
			if c.By == participant {
				ownSeconds[c.Session] += int(c.Seconds)
			}
		}
	}

	signal := Signal{Code: LittleVoice}
	for _, meeting := range slices.Backward(attended) {
		if totalSeconds[meeting.ID] == 0 || len(signal.Sessions) == LittleVoiceRunning {
			continue
		}

		present := 0
		for _, seat := range meeting.Session.Seats {
			if !seat.Absent {
				present++
			}
		}

		if float64(ownSeconds[meeting.ID]*present) >= LittleVoiceBelow*float64(totalSeconds[meeting.ID]) {
			return Signal{}
		}

		signal.Sessions = append(signal.Sessions, meeting.ID)
	}

	if len(signal.Sessions) < LittleVoiceRunning {
		return Signal{}
	}

	slices.Reverse(signal.Sessions)
	return signal
}

func onlyExpert(participant string, attended []*aggregate.Aggregate) Signal {
	signal := Signal{Code: OnlyExpert}
	for _, meeting := range attended {
		isPresent, withOtherUsers := false, false
		for _, seat := range meeting.Session.Seats {
			switch {
			case seat.Absent || !InView(Broad, seat.Capacity):
			case seat.Participant == participant:
				isPresent = true
			default:
				withOtherUsers = true
			}
		}

		if isPresent && !withOtherUsers && len(meeting.Session.Seats) > 1 {
			signal.Sessions = append(signal.Sessions, meeting.ID)
		}
	}

	return signal
}

func (r *Record) unansweredAdvice(participant string) Signal {
	signal := Signal{Code: OwnAdviceUnanswered}
	for _, i := range r.Items {
		for _, contribution := range i.Item.Contributions {
			if contribution.By != participant || !expectsAnswer(contribution) || r.AsOf.Sub(contribution.At) <= AnswerWithin {
				continue
			}
			if _, _, answered := timelyAnswer(i.Item, contribution); !answered {
				signal.Count++
				signal.Sessions = appendNew(signal.Sessions, contribution.Session)
				signal.Items = appendNew(signal.Items, i.ID)
			}
		}
	}

	return signal
}

// votesMissed counts the latest votes in a row that a participant missed. It skips secret votes.
func (r *Record) votesMissed(participant string) Signal {
	signal := Signal{Code: VotesMissed}
	votes := slices.Clone(r.Decisions)
	slices.SortStableFunc(votes, func(a, b *aggregate.Aggregate) int {
		return b.Decision.ClosedAt.Compare(a.Decision.ClosedAt)
	})

	for _, d := range votes {
		hadVote := slices.ContainsFunc(d.Decision.Electors, func(e *eventv1.Elector) bool {
			return e.Participant == participant && decision.Binding(e.Standing) && !e.Recused && e.Proxy == nil
		})
		if !hadVote || d.Decision.Secret != nil || d.Decision.Charter.GetSecret() || d.Decision.Charter.GetBoxed() {
			continue
		}
		if _, voted := d.Decision.Ballots[participant]; voted {
			break
		}

		signal.Count++
		sessionID := d.ID[:strings.LastIndexByte(d.ID, ':')]
		signal.Sessions = appendNew(signal.Sessions, sessionID)
	}

	if signal.Count < VotesMissedRunning {
		return Signal{}
	}

	slices.Reverse(signal.Sessions)
	return signal
}

func appendNew[T comparable](list []T, element T) []T {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}

// invitedLess compares how often people were expected at sessions, present or not, since the participant first was.
func (r *Record) invitedLess(participant string) Signal {
	var since time.Time
	constituency := ""
	for _, s := range r.Sessions {
		for _, seat := range s.Session.Seats {
			isEarliest := !s.Session.OpenedAt.IsZero() && (since.IsZero() || s.Session.OpenedAt.Before(since))
			if seat.Participant == participant && isEarliest {
				since, constituency = s.Session.OpenedAt, seat.Constituency
			}
		}
	}

	if since.IsZero() || constituency == "" {
		return Signal{}
	}

	invitations := map[string]int{}
	for _, s := range r.Sessions {
		if s.Session.OpenedAt.IsZero() || s.Session.OpenedAt.Before(since) {
			continue
		}
		for _, seat := range s.Session.Seats {
			if seat.Constituency == constituency {
				invitations[seat.Participant]++
			}
		}
	}

	var others []float64
	for other, n := range invitations {
		if other != participant {
			others = append(others, float64(n))
		}
	}

	signal := Signal{Code: InvitedLess, Count: invitations[participant], Against: int(median(others))}
	if signal.Against-signal.Count < InvitedLessBy {
		return Signal{}
	}
	return signal
}
