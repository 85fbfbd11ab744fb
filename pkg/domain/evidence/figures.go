package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/role"
)

// This file computes statistics on the influence of service users over many decisions. They are shown next to the roles
// and never change them. The parameter whoCountsAsUser selects a definition of service users: Strict or Broad.

// LeastDivergent is a minimum sample size: the number of votes needed in which service users and professionals
// disagreed ("diverged"). With fewer, the users' success rate would mostly reflect chance, so it is not reported.
const LeastDivergent = 5

// Success holds the service users' win rates: how often a vote ended as the majority of them wanted.
type Success struct {
	// All is the service users' win rate over all votes in which they had a majority preference. It includes unanimous
	// votes, so it does not measure influence.
	All Share
	// Divergent is the service users' win rate in disputed votes, which measures their influence. A vote is disputed if
	// the majority of service users and the majority of professionals wanted different outcomes.
	Divergent Share
	// Interval is the 95% confidence interval of the service users' win rate in disputed votes.
	Interval Interval
	// Enough is true if there are enough disputed votes to show the service users' win rate in them.
	Enough bool
	// Decisions lists the full ids of the votes in which service users and professionals disagreed.
	Decisions []string
	// Withheld is true if the service users' win rates omit some votes, to keep the ballots secret from evaluators.
	Withheld bool
}

// professionalsGroupID is the id of the professionals as a stakeholder group, with which users are compared.
const professionalsGroupID = "constituency:professional"

// Success computes the service users' win rates in the non-secret votes between from and to. They win a vote if it ends
// as the majority of them wanted.
func (facts *Reading) Success(whoCountsAsUser string, from, to time.Time) Success {
	var winRates Success
	for _, d := range facts.decisions {
		influence := d.userInfluence.get(whoCountsAsUser)
		if !inPeriod(d.closedAt, from, to) {
			continue
		}

		winRates.Withheld = winRates.Withheld || influence.isRedacted
		if influence.gotPreferredOutcome == "" {
			continue
		}

		usersWon := influence.gotPreferredOutcome == "yes"
		winRates.All.addCase(usersWon)
		if influence.professionalsDisagreed {
			winRates.Divergent.addCase(usersWon)
			winRates.Decisions = append(winRates.Decisions, d.id)
		}
	}

	winRates.setUncertainty()
	return winRates
}

func (s *Success) setUncertainty() {
	s.Interval = s.Divergent.Wilson()
	s.Enough = s.Divergent.Whole >= LeastDivergent
}

// Join adds up the service users' win rates from two workspaces.
func (s Success) Join(other Success) Success {
	s.All = s.All.plus(other.All)
	s.Divergent = s.Divergent.plus(other.Divergent)
	s.Decisions = append(slices.Clone(s.Decisions), other.Decisions...)
	s.Withheld = s.Withheld || other.Withheld
	s.setUncertainty()
	return s
}

// Voice holds statistics on speaking: how much of the talking in meetings was done by service users.
type Voice struct {
	// Seconds is the ratio of the service users' speaking seconds to everyone's, in the sessions that measured them.
	// Turns is the ratio of their contributions to everyone's, in all sessions.
	Seconds, Turns Share
	// Expected is how many seconds the service users would have spoken if all attendees had spoken equally long.
	Expected float64
	// Sessions counts the sessions behind these speaking statistics: those in which speaking time was measured.
	Sessions int
	// Gini measures how unequal the speaking times were: 0 if all were equal, near 1 if only one person spoke.
	Gini float64
}

// Ratio divides the service users' actual speaking time by the time that they would have had if everyone had spoken
// equally long (v.Expected). 1 means that they spoke as long as the average attendee. ok is false if v.Expected is 0.
func (v *Voice) Ratio() (ratio float64, ok bool) {
	if v.Expected == 0 {
		return 0, false
	}
	return float64(v.Seconds.Part) / v.Expected, true
}

// Voice computes statistics on how much service users spoke in the sessions that began between from and to.
func (facts *Reading) Voice(whoCountsAsUser string, from, to time.Time) Voice {
	var speaking Voice
	var speakingTimes []int
	for _, meeting := range facts.sessions {
		if !inPeriod(meeting.openedAt, from, to) {
			continue
		}

		speaking.Turns = speaking.Turns.plus(Share{meeting.userTurnCount.get(whoCountsAsUser), meeting.turnCount})
		if meeting.seconds == 0 {
			continue
		}

		speaking.Sessions++
		speaking.Seconds = speaking.Seconds.plus(Share{meeting.usersSeconds.get(whoCountsAsUser), meeting.seconds})
		if users := len(meeting.attendance.get(whoCountsAsUser).Users); users > 0 {
			speaking.Expected += float64(meeting.seconds) * float64(users) / float64(meeting.peoplePresent)
		}
		speakingTimes = append(speakingTimes, meeting.speakingTimes...)
	}

	speaking.Gini = gini(speakingTimes)
	return speaking
}

// gini sorts amounts in place.
func gini(amounts []int) float64 {
	slices.Sort(amounts)
	weightedSum, sum := 0, 0
	for i, amount := range amounts {
		position := i + 1
		weightedSum += (2*position - len(amounts) - 1) * amount
		sum += amount
	}

	if sum == 0 {
		return 0
	}

	return float64(weightedSum) / (float64(len(amounts)) * float64(sum))
}

// Agenda holds statistics on agenda setting: how much service users influence which topics are discussed.
type Agenda struct {
	// Decided is the service users' share of the decided agenda items: how many of those with a known proposer they
	// proposed.
	Decided Share
	// Unattributed is the number of decided items whose proposer is unknown.
	Unattributed int
	// Refused is the refusal rate of the agenda items that service users proposed. RefusedOthers is the refusal rate of
	// the items that everyone else proposed.
	Refused, RefusedOthers Share
	// RefusedItems lists the full ids of the service users' items that were not admitted.
	RefusedItems []string
	// DaysToAdmission is the median number of days from proposing an item to its admission, for the service users'
	// items. DaysToAdmissionOthers is the same for the items of everyone else.
	DaysToAdmission, DaysToAdmissionOthers float64
	// Admitted counts the admitted agenda items that service users proposed. AdmittedOthers counts everyone else's.
	Admitted, AdmittedOthers int
}

// Agenda compares the agenda items that service users proposed between from and to with everyone else's. Whether a
// proposer is a service user is taken from the group's list of members.
func (facts *Reading) Agenda(whoCountsAsUser string, from, to time.Time) Agenda {
	return AgendaOver([]*Reading{facts}, whoCountsAsUser, from, to)
}

// AgendaOver compares the agenda items that service users proposed between from and to with everyone else's. It pools
// several sets of facts, for example one per group.
func AgendaOver(factSets []*Reading, whoCountsAsUser string, from, to time.Time) Agenda {
	var agenda Agenda
	var usersWaitDays, othersWaitDays []float64
	for _, facts := range factSets {
		for n := range facts.items {
			item := &facts.items[n]
			if !inPeriod(item.proposedAt, from, to) {
				continue
			}

			if item.proposer == "" {
				if item.decided {
					agenda.Unattributed++
				}
				continue
			}

			proposerIsUser := item.proposerIsUser.get(whoCountsAsUser)
			if item.decided {
				agenda.Decided.addCase(proposerIsUser)
			}

			refusalRate, waitingDays := &agenda.RefusedOthers, &othersWaitDays
			if proposerIsUser {
				refusalRate, waitingDays = &agenda.Refused, &usersWaitDays
			}

			refusalRate.addCase(item.admissionRefused)
			if !item.admittedAt.IsZero() {
				*waitingDays = append(*waitingDays, inDays(item.admittedAt.Sub(item.proposedAt)))
			}
			if proposerIsUser && item.admissionRefused {
				agenda.RefusedItems = append(agenda.RefusedItems, item.id)
			}
		}
	}

	agenda.DaysToAdmission, agenda.Admitted = median(usersWaitDays), len(usersWaitDays)
	agenda.DaysToAdmissionOthers, agenda.AdmittedOthers = median(othersWaitDays), len(othersWaitDays)
	return agenda
}

// Reach holds statistics on the voting power of service users: in theory under the rule, and with the actual ballots.
type Reach struct {
	// Pivotal is the share of decisions in which the service users' ballots were pivotal: voting differently could have
	// changed the outcome. Decisions for which this is unknown are left out.
	Pivotal Share
	// MedianPower is the median voting power of the service users as a bloc, in [0,1].
	MedianPower  float64
	WithPower    int // the sample size of MedianPower: decisions with a known voting power, including 0
	WithoutPower int
	// MedianMargin is the median number of service users who would have had to vote differently to change the outcome.
	MedianMargin float64
	// WithMargin is the sample size of MedianMargin: the decisions whose outcome service users could have changed.
	WithMargin int
}

// Reach computes statistics on the voting power of service users in the decisions that closed between from and to.
func (facts *Reading) Reach(whoCountsAsUser string, from, to time.Time) Reach {
	var powerStats Reach
	var powers, margins []float64
	for _, d := range facts.decisions {
		if !inPeriod(d.closedAt, from, to) {
			continue
		}

		influence := d.userInfluence.get(whoCountsAsUser)
		couldChangeOutcome := influence.pivotal == role.IsPivotal
		if isKnown := couldChangeOutcome || influence.pivotal == role.NotPivotal; isKnown {
			powerStats.Pivotal.addCase(couldChangeOutcome)
		}
		if influence.power >= 0 { // negative means undefined
			powers = append(powers, influence.power)
		}
		if influence.power == 0 {
			powerStats.WithoutPower++
		}
		if influence.ballotsToFlip > 0 {
			margins = append(margins, float64(influence.ballotsToFlip))
		}
	}

	powerStats.MedianPower, powerStats.WithPower = median(powers), len(powers)
	powerStats.MedianMargin, powerStats.WithMargin = median(margins), len(margins)
	return powerStats
}

// Figures is the full set of statistics on the influence of service users in one workspace.
type Figures struct {
	View           string // who counts as a service user in these statistics: Strict or Broad
	Reach          Reach
	Success        Success
	Voice          Voice
	Agenda         Agenda
	Responsiveness Responsiveness
	Changes        Changes
	Implementation Implementation
	// SidesEntered is the share of attendees whose side another person wrote down.
	SidesEntered Share
}

// Figures computes all statistics on the influence of service users between from and to, as known at asOf.
func (facts *Reading) Figures(whoCountsAsUser string, from, to, asOf time.Time) Figures {
	return Figures{
		View:           whoCountsAsUser,
		Reach:          facts.Reach(whoCountsAsUser, from, to),
		Success:        facts.Success(whoCountsAsUser, from, to),
		Voice:          facts.Voice(whoCountsAsUser, from, to),
		Agenda:         facts.Agenda(whoCountsAsUser, from, to),
		Responsiveness: facts.Responsiveness(whoCountsAsUser, from, to, asOf),
		Changes:        facts.Changes(whoCountsAsUser, from, to),
		Implementation: facts.Implementation(from, to, asOf),
		SidesEntered:   facts.SidesEntered(from, to),
	}
}

// IsUserGroup reports whether a stakeholder group's id stands for the service users, either narrowly or widely defined.
func IsUserGroup(groupID string) bool { return groupID == Strict || groupID == Broad }
