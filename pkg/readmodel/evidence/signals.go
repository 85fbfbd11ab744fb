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
// statistic. The record of a member lacks the sides that she may not know, so no signal rests on those.

// SignalCode identifies a kind of signal: a sign that a person has difficulty taking part. The codes must not change,
// because clients translate them.
type SignalCode string

// The kinds of signals, in display order.
const (
	// LittleVoice means that the person hardly spoke in each of their last three sessions. Only sessions with measured
	// speaking time count.
	LittleVoice SignalCode = "little_voice"
	// OnlyExpert means that the person was a session's only "expert by experience": its only service user, family
	// member or peer worker.
	OnlyExpert SignalCode = "only_expert"
	// OwnAdviceUnanswered means that the person gave advice or made a proposal, and got no answer within 30 days.
	OwnAdviceUnanswered SignalCode = "advice_unanswered"
	// InvitedLess means that the person was invited to at least two fewer sessions than the median member of their
	// stakeholder group.
	InvitedLess SignalCode = "invited_less"
	// VotesMissed means that the person missed at least their last three votes. Secret votes are ignored, and so are
	// votes in which the person could not vote.
	VotesMissed SignalCode = "votes_missed"
)

// The thresholds at which signals are raised.
const (
	// LittleVoiceRunning is a streak length: a person is alerted after hardly speaking in this many sessions in a row.
	LittleVoiceRunning = 3
	// LittleVoiceBelow is a threshold: a person hardly spoke if they had less than this fraction of the average time.
	LittleVoiceBelow = 0.5
	// InvitedLessBy is a threshold: a person is alerted if their peers' median is this many invitations higher.
	InvitedLessBy = 2
	// VotesMissedRunning is a streak length: a person is alerted after missing this many votes in a row.
	VotesMissedRunning = 3
)

// Signal is a confidential alert that a person may have difficulty taking part, for example because they miss votes.
type Signal struct {
	Code SignalCode
	// Sessions and Items list the full ids of the sessions and agenda items in which the person had the difficulty.
	Sessions, Items []string
	// Count is the number behind the alert, such as the person's missed votes. Code says what is counted.
	Count int
	// Against is the benchmark for Count: the peers' median number of invitations. Only InvitedLess sets it.
	Against int
}

// Signals returns alerts that the participant may have difficulty taking part, for example because they miss votes. The
// snapshot r must include the aggregates of the participant's group.
func (r *Record) Signals(participant string) []Signal {
	attendedMeetings := r.attendedSessions(participant)
	possibleAlerts := []Signal{
		r.littleSpeakingSignal(participant, attendedMeetings), soleServiceUserSignal(participant, attendedMeetings),
		r.unansweredAdviceSignal(participant), r.fewerInvitationsSignal(participant), r.missedVotesSignal(participant),
	}
	hasEvidence := func(s *Signal) bool { return s.Count > 0 || len(s.Sessions) > 0 }
	return filter(possibleAlerts, hasEvidence)
}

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

// littleSpeakingSignal returns an alert if the participant hardly spoke in each of their last three sessions with
// measured speaking time. Otherwise it returns the zero value. attended must be sorted oldest first.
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

	alert := Signal{Code: LittleVoice}
	for _, meeting := range slices.Backward(attended) {
		if len(alert.Sessions) == LittleVoiceRunning {
			break
		}
		if totalSeconds[meeting.ID] == 0 { // speaking time was not measured
			continue
		}

		attendeeCount := 0
		for _, seat := range meeting.Session.Seats {
			if seat.Attended() {
				attendeeCount++
			}
		}

		spokeEnough := float64(ownSeconds[meeting.ID]*attendeeCount) >= LittleVoiceBelow*float64(totalSeconds[meeting.ID])
		if spokeEnough {
			return Signal{}
		}

		alert.Sessions = append(alert.Sessions, meeting.ID)
	}

	if len(alert.Sessions) < LittleVoiceRunning {
		return Signal{}
	}

	slices.Reverse(alert.Sessions)
	return alert
}

// soleServiceUserSignal counts family members and peer workers as service users. It skips a meeting at which someone's
// side is unknown.
func soleServiceUserSignal(participant string, attended []*aggregate.Aggregate) Signal {
	alert := Signal{Code: OnlyExpert}
	for _, meeting := range attended {
		hasCompany := slices.ContainsFunc(meeting.Session.Seats, func(seat session.Seat) bool {
			return seat.Attended() && seat.Participant != participant
		})
		attendance := attendanceOf(meeting.Session, Broad)
		if hasCompany && !attendance.Incomplete && slices.Equal(attendance.Users, []string{participant}) {
			alert.Sessions = append(alert.Sessions, meeting.ID)
		}
	}

	return alert
}

func (r *Record) unansweredAdviceSignal(participant string) Signal {
	alert := Signal{Code: OwnAdviceUnanswered}
	for _, agendaItem := range r.Items {
		for _, contribution := range agendaItem.Item.Contributions {
			isOwnAdvice := contribution.By == participant && expectsAnswer(contribution)
			if !isOwnAdvice || r.AsOf.Sub(contribution.At) <= AnswerWithin { // a recent one can still be answered
				continue
			}
			if !isAnsweredInTime(agendaItem.Item, contribution) {
				alert.Count++
				alert.Sessions = appendNew(alert.Sessions, contribution.Session)
				alert.Items = appendNew(alert.Items, agendaItem.ID)
			}
		}
	}

	return alert
}

// missedVotesSignal returns an alert if the participant missed at least their last three votes. Otherwise it returns
// the zero value. It skips votes without individual ballots, and votes in which the participant could not vote.
func (r *Record) missedVotesSignal(participant string) Signal {
	alert := Signal{Code: VotesMissed}
	closedDecisions := slices.Clone(r.Decisions)
	slices.SortStableFunc(closedDecisions, func(a, b *aggregate.Aggregate) int {
		return b.Decision.ClosedAt.Compare(a.Decision.ClosedAt)
	})

	for _, vote := range closedDecisions {
		couldVoteInPerson := slices.ContainsFunc(vote.Decision.Electors, func(e *eventv1.Elector) bool {
			mayVote := decision.CanVote(e.Standing) && !e.Recused
			return e.Participant == participant && mayVote && e.Proxy == nil
		})
		hasOnlyTotals := vote.Decision.ReportedTotals() != nil
		isSecret := vote.Decision.Charter.GetSecret() || vote.Decision.Charter.GetBoxed()
		if !couldVoteInPerson || hasOnlyTotals || isSecret {
			continue
		}
		if _, voted := vote.Decision.Ballots[participant]; voted {
			break
		}

		alert.Count++
		alert.Sessions = appendNew(alert.Sessions, vote.ID[:strings.LastIndexByte(vote.ID, ':')])
	}

	if alert.Count < VotesMissedRunning {
		return Signal{}
	}

	slices.Reverse(alert.Sessions)
	return alert
}

func appendNew[T comparable](list []T, element T) []T {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}

// fewerInvitationsSignal returns an alert if the participant had at least two invitations fewer than the median peer in
// their stakeholder group. Otherwise it returns the zero value. A person counts as invited to a session if they are on
// its attendance list. Sessions before the participant's first one are ignored.
func (r *Record) fewerInvitationsSignal(participant string) Signal {
	firstSessionAt, constituency := r.firstListedSession(participant)
	if firstSessionAt.IsZero() || constituency == "" {
		return Signal{}
	}

	invitations := map[string]int{}
	for _, meeting := range r.Sessions {
		if meeting.Session.OpenedAt.IsZero() || meeting.Session.OpenedAt.Before(firstSessionAt) {
			continue
		}
		for _, invitee := range meeting.Session.Seats {
			if invitee.Constituency == constituency && invitee.MergedInto == "" {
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

// firstListedSession finds the earliest session that has begun and lists the participant, whether they came or not. It
// returns the session's start, or zero, and the participant's constituency (stakeholder group) at that session.
func (r *Record) firstListedSession(participant string) (firstSessionAt time.Time, constituency string) {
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

// median sorts values in place.
func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}

	slices.Sort(values)
	middle := len(values) / 2
	if len(values)%2 == 1 {
		return values[middle]
	}

	return (values[middle-1] + values[middle]) / 2
}
