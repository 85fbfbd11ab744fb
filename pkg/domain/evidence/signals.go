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
	// InvitedLess: the person was expected at fewer sessions than the median of their constituency, by InvitedLessBy
	// or more.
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
	var found []Signal
	add := func(s Signal) {
		if s.Count > 0 || len(s.Sessions) > 0 {
			found = append(found, s)
		}
	}

	sat := r.attendedSessions(participant)
	add(r.littleVoice(participant, sat))
	add(onlyExpert(participant, sat))
	add(r.ownAdvice(participant))

	if s, less := r.invitedLess(participant); less {
		found = append(found, s)
	}

	add(r.votesMissed(participant))
	return found
}

// attendedSession is a session in which a person took part.
type attendedSession struct {
	id string
	*session.State
}

// attendedSessions lists the sessions in which a participant was in the room, by time.
func (r *Record) attendedSessions(participant string) []attendedSession {
	var all []attendedSession
	for _, s := range r.Sessions {
		if !s.Session.OpenedAt.IsZero() && slices.ContainsFunc(s.Session.Seats, func(x session.Seat) bool { return x.Participant == participant && !x.Absent }) {
			all = append(all, attendedSession{s.ID, s.Session})
		}
	}

	slices.SortStableFunc(all, func(a, b attendedSession) int { return a.OpenedAt.Compare(b.OpenedAt) })
	return all
}

func (r *Record) littleVoice(participant string, sat []attendedSession) Signal {
	mine, all := map[string]int{}, map[string]int{}
	for _, i := range r.Items {
		for _, c := range i.Item.Contributions {
			all[c.Session] += int(c.Seconds)
			if c.By == participant {
				mine[c.Session] += int(c.Seconds)
			}
		}
	}

	s := Signal{Code: LittleVoice}
	for _, x := range slices.Backward(sat) {
		if all[x.id] == 0 || len(s.Sessions) == LittleVoiceRunning {
			continue
		}

		there := 0
		for _, seat := range x.Seats {
			if !seat.Absent {
				there++
			}
		}

		if float64(mine[x.id]*there) >= LittleVoiceBelow*float64(all[x.id]) {
			return Signal{}
		}

		s.Sessions = append(s.Sessions, x.id)
	}

	if len(s.Sessions) < LittleVoiceRunning {
		return Signal{}
	}

	slices.Reverse(s.Sessions)
	return s
}

func onlyExpert(participant string, sat []attendedSession) Signal {
	s := Signal{Code: OnlyExpert}
	for _, x := range sat {
		me, others := false, false
		for _, seat := range x.Seats {
			switch {
			case seat.Absent || !InView(Broad, seat.Capacity):
			case seat.Participant == participant:
				me = true
			default:
				others = true
			}
		}

		if me && !others && len(x.Seats) > 1 {
			s.Sessions = append(s.Sessions, x.id)
		}
	}

	return s
}

func (r *Record) ownAdvice(participant string) Signal {
	s := Signal{Code: OwnAdviceUnanswered}
	for _, i := range r.Items {
		for _, said := range i.Item.Contributions {
			if said.By != participant || !expectsAnswer(said) || r.AsOf.Sub(said.At) <= AnswerWithin {
				continue
			}
			if _, _, answered := timelyAnswer(i.Item, said); !answered {
				s.Count++
				s.Sessions, s.Items = appendNew(s.Sessions, said.Session), appendNew(s.Items, i.ID)
			}
		}
	}

	return s
}

// votesMissed counts back from the latest vote. Of a secret one the record does not say who voted, so it is left out.
func (r *Record) votesMissed(participant string) Signal {
	s := Signal{Code: VotesMissed}
	votes := slices.Clone(r.Decisions)

	slices.SortStableFunc(votes, func(a, b *aggregate.Aggregate) int {
		return b.Decision.ClosedAt.Compare(a.Decision.ClosedAt)
	})

	for _, d := range votes {
		had := slices.ContainsFunc(d.Decision.Electors, func(e *eventv1.Elector) bool {
			return e.Participant == participant && decision.Binding(e.Standing) && !e.Recused && e.Proxy == nil
		})

		if !had || d.Decision.Secret != nil || d.Decision.Charter.GetSecret() || d.Decision.Charter.GetBoxed() {
			continue
		}
		if _, voted := d.Decision.Ballots[participant]; voted {
			break
		}

		s.Count++
		s.Sessions = appendNew(s.Sessions, d.ID[:strings.LastIndexByte(d.ID, ':')])
	}

	if s.Count < VotesMissedRunning {
		return Signal{}
	}

	slices.Reverse(s.Sessions)
	return s
}

func appendNew(list []string, id string) []string {
	if slices.Contains(list, id) {
		return list
	}
	return append(list, id)
}

// invitedLess compares how often people were expected at sessions, whether they came or not, since the participant
// was first expected.
func (r *Record) invitedLess(participant string) (Signal, bool) {
	var since time.Time
	group := ""
	for _, s := range r.Sessions {
		for _, seat := range s.Session.Seats {
			if seat.Participant == participant && !s.Session.OpenedAt.IsZero() && (since.IsZero() || s.Session.OpenedAt.Before(since)) {
				since, group = s.Session.OpenedAt, seat.Constituency
			}
		}
	}

	if since.IsZero() || group == "" {
		return Signal{}, false
	}

	times := map[string]int{}
	for _, s := range r.Sessions {
		if s.Session.OpenedAt.IsZero() || s.Session.OpenedAt.Before(since) {
			continue
		}
		for _, seat := range s.Session.Seats {
			if seat.Constituency == group {
				times[seat.Participant]++
			}
		}
	}

	var others []float64
	for who, n := range times {
		if who != participant {
			others = append(others, float64(n))
		}
	}

	s := Signal{Code: InvitedLess, Count: times[participant], Against: int(median(others))}
	return s, s.Against-s.Count >= InvitedLessBy
}
