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

// This file computes signals: hints that something may be keeping a person from taking part. Only that person and the
// tutor (support person) whom they chose can see them. Signals do not judge the person, and are not part of any
// statistic.

// SignalCode identifies a kind of hint that a person has difficulty taking part. The codes must not change, because
// clients translate them.
type SignalCode string

// The kinds of signals, in display order.
const (
	// LittleVoice means that the person spoke very little in several sessions in a row (LittleVoiceRunning), up to
	// their latest. Only sessions with measured speaking time count.
	LittleVoice SignalCode = "little_voice"
	// OnlyExpert means that the person was the only service user, family member or peer worker at a session.
	OnlyExpert SignalCode = "only_expert"
	// OwnAdviceUnanswered means that the person's advice or proposal was not answered within AnswerWithin.
	OwnAdviceUnanswered SignalCode = "advice_unanswered"
	// InvitedLess means that the person was invited to clearly fewer sessions (InvitedLessBy) than the median member of
	// their stakeholder group.
	InvitedLess SignalCode = "invited_less"
	// VotesMissed means that the person missed several votes in a row (VotesMissedRunning), up to the latest. Only
	// non-secret votes in which they could vote count.
	VotesMissed SignalCode = "votes_missed"
)

// SignalCodes lists all kinds of signals in display order.
var SignalCodes = []SignalCode{LittleVoice, OnlyExpert, OwnAdviceUnanswered, InvitedLess, VotesMissed}

// The thresholds at which signals are raised.
const (
	// LittleVoiceRunning is how many sessions in a row a person must speak little to get the signal LittleVoice.
	LittleVoiceRunning = 3
	// LittleVoiceBelow defines speaking little: less than this fraction of the average speaking time per attendee.
	LittleVoiceBelow = 0.5
	// InvitedLessBy is how many invitations a person must be below their peers' median to get the signal InvitedLess.
	InvitedLessBy = 2
	// VotesMissedRunning is the number of votes in a row that a person must have missed to get the signal VotesMissed.
	VotesMissedRunning = 3
)

// Signal is a private hint that something may be keeping a person from taking part.
type Signal struct {
	Code SignalCode
	// Sessions and Items list the full ids of the sessions and agenda items on which the signal is based.
	Sessions, Items []string
	// Count is the number of the person's missed votes, unanswered contributions or invitations, depending on Code.
	Count int
	// Against is the peers' median number of invitations, to compare with Count. It is set only for InvitedLess.
	Against int
}

// Signals returns the hints that something may be keeping the participant from taking part. The record must hold the
// participant's initiative.
func (r *Record) Signals(participant string) []Signal {
	attendedMeetings := r.attendedSessions(participant)
	candidates := []Signal{
		r.littleSpeakingSignal(participant, attendedMeetings), soleServiceUserSignal(participant, attendedMeetings),
		r.unansweredAdviceSignal(participant), r.fewerInvitationsSignal(participant), r.missedVotesSignal(participant),
	}
	isRaised := func(s *Signal) bool { return s.Count > 0 || len(s.Sessions) > 0 }
	return filter(candidates, isRaised)
}

// attendedSessions returns the sessions that the participant attended, oldest first.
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

// littleSpeakingSignal returns the signal LittleVoice if the participant spoke very little in each of their latest
// sessions with measured speaking time. Otherwise it returns the zero Signal. attended must be sorted oldest first.
func (r *Record) littleSpeakingSignal(participant string, attended []*aggregate.Aggregate) Signal {
	ownSeconds, totalSeconds := map[string]int{}, map[string]int{}
	for _, agendaItem := range r.Items {
		for _, c := range agendaItem.Item.Contributions {
			totalSeconds[c.Session] += int(c.Seconds)
			if c.By == participant {
				ownSeconds[c.Session] += int(c.Seconds)
			}
		}
	}

	signal := Signal{Code: LittleVoice}
	for _, meeting := range slices.Backward(attended) {
		if len(signal.Sessions) == LittleVoiceRunning { // enough sessions in a row
			break
		}
		if totalSeconds[meeting.ID] == 0 { // speaking time was not measured
			continue
		}

		attendeeCount := 0
		for _, seat := range meeting.Session.Seats {
			if !seat.Absent {
				attendeeCount++
			}
		}

		// Speaking little means less than the fraction LittleVoiceBelow of the average time per attendee.
		spokeEnough := float64(ownSeconds[meeting.ID]*attendeeCount) >= LittleVoiceBelow*float64(totalSeconds[meeting.ID])
		if spokeEnough {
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

// soleServiceUserSignal lists the sessions at which the participant was the only "expert by experience": the only
// service user, family member or peer worker. The signal has the code OnlyExpert.
func soleServiceUserSignal(participant string, attended []*aggregate.Aggregate) Signal {
	signal := Signal{Code: OnlyExpert}
	for _, meeting := range attended {
		attendedAsUser, withOtherUsers := false, false
		for _, attendee := range meeting.Session.Seats {
			isPresentUser := !attendee.Absent && InView(Broad, attendee.Capacity)
			if isPresentUser && attendee.Participant == participant {
				attendedAsUser = true
			} else if isPresentUser {
				withOtherUsers = true
			}
		}

		othersWereListed := len(meeting.Session.Seats) > 1
		if attendedAsUser && !withOtherUsers && othersWereListed {
			signal.Sessions = append(signal.Sessions, meeting.ID)
		}
	}

	return signal
}

// unansweredAdviceSignal lists the participant's advice and proposals that got no answer in time.
func (r *Record) unansweredAdviceSignal(participant string) Signal {
	signal := Signal{Code: OwnAdviceUnanswered}
	for _, agendaItem := range r.Items {
		for _, contribution := range agendaItem.Item.Contributions {
			isOwnAdvice := contribution.By == participant && expectsAnswer(contribution)
			if !isOwnAdvice || r.AsOf.Sub(contribution.At) <= AnswerWithin { // a recent one can still be answered
				continue
			}
			if _, _, answered := timelyAnswer(agendaItem.Item, contribution); !answered {
				signal.Count++
				signal.Sessions = appendNew(signal.Sessions, contribution.Session)
				signal.Items = appendNew(signal.Items, agendaItem.ID)
			}
		}
	}

	return signal
}

// missedVotesSignal returns the signal VotesMissed if the participant has missed several votes in a row
// (VotesMissedRunning), up to the latest one. Otherwise it returns the zero Signal. It skips secret votes, and votes in
// which the participant could not vote.
func (r *Record) missedVotesSignal(participant string) Signal {
	signal := Signal{Code: VotesMissed}
	votes := slices.Clone(r.Decisions)
	slices.SortStableFunc(votes, func(a, b *aggregate.Aggregate) int { // newest first
		return b.Decision.ClosedAt.Compare(a.Decision.ClosedAt)
	})

	for _, vote := range votes {
		couldVoteInPerson := slices.ContainsFunc(vote.Decision.Electors, func(e *eventv1.Elector) bool {
			mayVote := decision.Binding(e.Standing) && !e.Recused
			return e.Participant == participant && mayVote && e.Proxy == nil
		})
		hasOnlyTotals := vote.Decision.Secret != nil
		isSecret := vote.Decision.Charter.GetSecret() || vote.Decision.Charter.GetBoxed() // Boxed: encrypted ballots
		if !couldVoteInPerson || hasOnlyTotals || isSecret {
			continue
		}
		if _, voted := vote.Decision.Ballots[participant]; voted {
			break
		}

		signal.Count++
		sessionID := vote.ID[:strings.LastIndexByte(vote.ID, ':')] // the id has the form "initiative:session:decision"
		signal.Sessions = appendNew(signal.Sessions, sessionID)
	}

	if signal.Count < VotesMissedRunning {
		return Signal{}
	}

	slices.Reverse(signal.Sessions)
	return signal
}

// appendNew appends element to list unless the list already contains it.
func appendNew[T comparable](list []T, element T) []T {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}

// fewerInvitationsSignal returns the signal InvitedLess if the participant was invited to fewer sessions than their
// peers in the same constituency. Otherwise it returns the zero Signal. A person counts as invited if they are on the
// attendance list. Sessions before the participant's first one are ignored.
func (r *Record) fewerInvitationsSignal(participant string) Signal {
	firstSessionAt, constituency := r.firstInvitation(participant)
	if firstSessionAt.IsZero() || constituency == "" {
		return Signal{}
	}

	invitations := map[string]int{}
	for _, meeting := range r.Sessions {
		if meeting.Session.OpenedAt.IsZero() || meeting.Session.OpenedAt.Before(firstSessionAt) {
			continue
		}
		for _, invitee := range meeting.Session.Seats {
			if invitee.Constituency == constituency {
				invitations[invitee.Participant]++
			}
		}
	}

	var peerInvitations []float64
	for peer, n := range invitations {
		if peer != participant {
			peerInvitations = append(peerInvitations, float64(n))
		}
	}

	ownInvitations, peerMedian := invitations[participant], int(median(peerInvitations))
	if peerMedian-ownInvitations < InvitedLessBy {
		return Signal{}
	}
	return Signal{Code: InvitedLess, Count: ownInvitations, Against: peerMedian}
}

// firstInvitation finds the earliest session that has begun and has the participant on its attendance list. It returns
// the session's start, or zero, and the participant's constituency (stakeholder group) at that session.
func (r *Record) firstInvitation(participant string) (firstSessionAt time.Time, constituency string) {
	for _, meeting := range r.Sessions {
		openedAt := meeting.Session.OpenedAt
		if openedAt.IsZero() {
			continue
		}
		for _, invitee := range meeting.Session.Seats {
			isEarliest := firstSessionAt.IsZero() || openedAt.Before(firstSessionAt)
			if invitee.Participant == participant && isEarliest {
				firstSessionAt, constituency = openedAt, invitee.Constituency
			}
		}
	}

	return firstSessionAt, constituency
}
