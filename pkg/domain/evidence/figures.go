package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/role"
)

// This file computes statistics on the influence of service users over many decisions. They are shown next to the roles
// and never change them. The parameter definition says who counts as a service user: Strict or Broad.

// LeastDivergent is the minimum number of disputed votes, in which service users and professionals disagreed. With
// fewer, the users' success rate would mostly reflect chance, so it is not reported.
const LeastDivergent = 5

// Success measures how often the outcome of a vote was what most service users wanted.
type Success struct {
	// All is the service users' success rate in all votes in which most of them wanted the same. It includes unanimous
	// votes, so it does not measure influence.
	All Share
	// Divergent is the service users' success rate in the votes in which most professionals wanted the opposite. This
	// rate measures their influence.
	Divergent Share
	// Interval is the 95% confidence interval of Divergent.
	Interval Interval
	// Enough is true if Divergent has at least LeastDivergent votes. Otherwise it must not be shown.
	Enough bool
	// Decisions lists the full ids of the votes that are counted in Divergent.
	Decisions []string
	// Withheld is true if the shares omit votes whose details are hidden from evaluators.
	Withheld bool
}

// professionalsGroupID is the id of the professionals as a stakeholder group, with which users are compared.
const professionalsGroupID = "constituency:professional"

// Success counts how often most service users got the outcome they wanted, in the period's non-secret votes.
func (r *Reading) Success(definition string, from, to time.Time) Success {
	var success Success
	for _, d := range r.decisions {
		influence := d.users.under(definition)
		if !inPeriod(d.closedAt, from, to) {
			continue
		}

		success.Withheld = success.Withheld || influence.withheld
		if influence.gotPreferredOutcome == "" { // unknown
			continue
		}

		usersWon := influence.gotPreferredOutcome == "yes"
		success.All.addCase(usersWon)
		if influence.opposedProfessionals {
			success.Divergent.addCase(usersWon)
			success.Decisions = append(success.Decisions, d.id)
		}
	}

	success.setUncertainty()
	return success
}

// setUncertainty derives the confidence interval from the votes in which service users and professionals disagreed
// (Divergent), and records whether there are enough such votes to show the result.
func (s *Success) setUncertainty() {
	s.Interval = s.Divergent.Wilson()
	s.Enough = s.Divergent.Whole >= LeastDivergent
}

// Join returns the combined figures of s and other, which come from different workspaces.
func (s Success) Join(other Success) Success {
	s.All = s.All.plus(other.All)
	s.Divergent = s.Divergent.plus(other.Divergent)
	s.Decisions = append(slices.Clone(s.Decisions), other.Decisions...)
	s.Withheld = s.Withheld || other.Withheld
	s.setUncertainty()
	return s
}

// Voice measures the service users' share of the discussion in meetings.
type Voice struct {
	// Seconds is the service users' share of the speaking time, in the sessions that measured it. Turns is their share
	// of the contributions in all sessions.
	Seconds, Turns Share
	// Expected is the service users' speaking time in seconds if all attendees had spoken equally long.
	Expected float64
	// Sessions is the number of sessions in which speaking time was measured.
	Sessions int
	// Gini is the Gini coefficient of all speaking times: 0 if all are equal, near 1 if only one person spoke.
	Gini float64
}

// Ratio compares the service users' speaking time with their proportional share: 1 means that they spoke as long as the
// average attendee. ok is false if their proportional share is 0.
func (v *Voice) Ratio() (ratio float64, ok bool) {
	if v.Expected == 0 {
		return 0, false
	}
	userSeconds := float64(v.Seconds.Part)
	return userSeconds / v.Expected, true
}

// Voice computes the service users' share of the discussion in the sessions that began between from and to.
func (r *Reading) Voice(definition string, from, to time.Time) Voice {
	var voice Voice
	var speakingTimes []int
	for _, meeting := range r.sessions {
		if !inPeriod(meeting.openedAt, from, to) {
			continue
		}

		voice.Turns = voice.Turns.plus(Share{meeting.usersTurns.under(definition), meeting.turns})
		if meeting.seconds == 0 { // speaking time was not measured
			continue
		}

		voice.Sessions++
		voice.Seconds = voice.Seconds.plus(Share{meeting.usersSeconds.under(definition), meeting.seconds})
		userCount := meeting.users.under(definition)
		proportionalSeconds := float64(meeting.seconds) * float64(userCount) / float64(meeting.listedPeople)
		voice.Expected += proportionalSeconds
		speakingTimes = append(speakingTimes, meeting.speakingTimes...)
	}

	voice.Gini = gini(speakingTimes)
	return voice
}

// gini returns the Gini coefficient of amounts, or 0 if their sum is 0. It sorts amounts in place.
func gini(amounts []int) float64 {
	slices.Sort(amounts)
	weightedSum, sum := 0, 0
	for i, amount := range amounts {
		position := i + 1
		weightedSum += (2*position - len(amounts) - 1) * amount // the standard formula for sorted values
		sum += amount
	}

	if sum == 0 {
		return 0
	}

	return float64(weightedSum) / (float64(len(amounts)) * float64(sum))
}

// Agenda measures how much service users influence which topics are discussed.
type Agenda struct {
	// Decided is the share of items proposed by service users, among the decided items with a known proposer.
	Decided Share
	// Unattributed is the number of decided items whose proposer is unknown.
	Unattributed int
	// Refused is the share of the service users' items that were not admitted to the agenda. RefusedOthers is the same
	// share for the items of everyone else.
	Refused, RefusedOthers Share
	// RefusedItems lists the full ids of the service users' items that were not admitted.
	RefusedItems []string
	// DaysToAdmission is the median number of days from proposing an item to its admission, for the service users'
	// items. DaysToAdmissionOthers is the same for the items of everyone else.
	DaysToAdmission, DaysToAdmissionOthers float64
	// Admitted and AdmittedOthers count the service users' and the others' items that were admitted to the agenda.
	Admitted, AdmittedOthers int
}

// Agenda computes the statistics on the agenda items that were proposed between from and to. Whether a proposer is a
// service user is taken from the group's list of members.
func (r *Reading) Agenda(definition string, from, to time.Time) Agenda {
	return AgendaOver([]*Reading{r}, definition, from, to)
}

// AgendaOver computes statistics on the agenda items that were proposed between from and to, over several readings. It
// compares the service users' items with everyone else's. definition says who counts as a service user.
func AgendaOver(readings []*Reading, definition string, from, to time.Time) Agenda {
	var agenda Agenda
	var usersWaitDays, othersWaitDays []float64
	for _, r := range readings {
		for n := range r.items {
			item := &r.items[n]
			if !inPeriod(item.proposedAt, from, to) {
				continue
			}

			if item.proposer == "" {
				if item.decided {
					agenda.Unattributed++
				}
				continue
			}

			byUser := item.proposedByUser.under(definition)
			if item.decided {
				agenda.Decided.addCase(byUser)
			}

			refusedShare, waitingDays := &agenda.RefusedOthers, &othersWaitDays
			if byUser {
				refusedShare, waitingDays = &agenda.Refused, &usersWaitDays
			}

			refusedShare.addCase(item.refused)
			if !item.admittedAt.IsZero() {
				wait := item.admittedAt.Sub(item.proposedAt)
				*waitingDays = append(*waitingDays, inDays(wait))
			}
			if byUser && item.refused {
				agenda.RefusedItems = append(agenda.RefusedItems, item.id)
			}
		}
	}

	agenda.DaysToAdmission, agenda.Admitted = median(usersWaitDays), len(usersWaitDays)
	agenda.DaysToAdmissionOthers, agenda.AdmittedOthers = median(othersWaitDays), len(othersWaitDays)
	return agenda
}

// Reach measures the voting power of service users: in theory under the rule, and with the actual ballots.
type Reach struct {
	// Pivotal is the share of decisions in which service users could have changed the outcome by voting differently.
	// Decisions for which this is unknown are left out.
	Pivotal Share
	// MedianPower is the median voting power of the service users as a bloc, in [0,1].
	MedianPower  float64
	WithPower    int // number of decisions in which the users' voting power is defined, even if it is 0
	WithoutPower int // number of decisions in which the users' voting power is 0
	// MedianMargin is the median number of service users who would have had to vote differently to change the outcome.
	MedianMargin float64
	// WithMargin counts the decisions whose outcome service users could have changed. MedianMargin covers these.
	WithMargin int
}

// Reach computes the voting power of service users in the decisions that closed between from and to.
func (r *Reading) Reach(definition string, from, to time.Time) Reach {
	var reach Reach
	var powers, margins []float64
	for _, d := range r.decisions {
		if !inPeriod(d.closedAt, from, to) {
			continue
		}

		influence := d.users.under(definition)
		couldChangeOutcome := influence.pivotal == role.IsPivotal
		if isKnown := couldChangeOutcome || influence.pivotal == role.NotPivotal; isKnown {
			reach.Pivotal.addCase(couldChangeOutcome)
		}
		if influence.power >= 0 { // negative means undefined
			powers = append(powers, influence.power)
		}
		if influence.power == 0 {
			reach.WithoutPower++
		}
		if influence.ballotsToFlip > 0 {
			margins = append(margins, float64(influence.ballotsToFlip))
		}
	}

	reach.MedianPower, reach.WithPower = median(powers), len(powers)
	reach.MedianMargin, reach.WithMargin = median(margins), len(margins)
	return reach
}

// Figures holds all statistics on the influence of service users in one workspace.
type Figures struct {
	View           string         // the definition of service users that the statistics use: Strict or Broad
	Reach          Reach          // the users' voting power
	Success        Success        // how often the outcome was what most users wanted
	Voice          Voice          // the users' share of the discussion
	Agenda         Agenda         // who proposed the agenda items
	Responsiveness Responsiveness // how the users' advice and proposals were answered
	Changes        Changes        // decisions whose text was amended in response to a user
	Implementation Implementation // how many adopted decisions were carried out
}

// Figures computes all statistics on the influence of service users between from and to, as known at asOf.
func (r *Reading) Figures(definition string, from, to, asOf time.Time) Figures {
	return Figures{
		View:           definition,
		Reach:          r.Reach(definition, from, to),
		Success:        r.Success(definition, from, to),
		Voice:          r.Voice(definition, from, to),
		Agenda:         r.Agenda(definition, from, to),
		Responsiveness: r.Responsiveness(definition, from, to, asOf),
		Changes:        r.Changes(definition, from, to),
		Implementation: r.Implementation(from, to, asOf),
	}
}

// UserView reports whether who is the id of the service users as a group, in the strict or the broad definition.
func UserView(who string) bool { return who == Strict || who == Broad }
