package evidence

import (
	"cmp"
	"slices"
	"time"
)

// This file follows agenda items from proposal to effect (docs/rules/figures.md, "The path").

// Step is a stage on an item's path.
type Step string

// The steps' codes must not change, because clients translate them.
const (
	StepRaised     Step = "raised"
	StepDiscussed  Step = "discussed"
	StepDecided    Step = "decided"
	StepAdopted    Step = "adopted"
	StepCarriedOut Step = "carried_out"
	StepSeen       Step = "seen"
)

// Steps lists the steps in order.
var Steps = []Step{StepRaised, StepDiscussed, StepDecided, StepAdopted, StepCarriedOut, StepSeen}

const (
	// reportingGrace lets a monthly group report an implementation at its next meeting.
	reportingGrace = 30 * 24 * time.Hour
	// timeWithoutDueDate is how long a decision without a due date can take and still be in time.
	timeWithoutDueDate = 365 * 24 * time.Hour
)

// Path holds how far the items of a period came.
type Path struct {
	// All includes the items whose proposer is unknown.
	All, Users, Others Funnel
}

// Funnel has one count for each of Steps.
type Funnel [6]StepCount

// StepCount divides the items that reached the step before.
type StepCount struct {
	Reached, Waiting, Lost int
}

// At returns the count of one step.
func (f *Funnel) At(step Step) StepCount { return f[slices.Index(Steps, step)] }

// progress is the last step that an item reached, and whether it still has time for the next.
type progress struct {
	reached   Step
	isWaiting bool
}

func (f *Funnel) add(p progress) {
	next := slices.Index(Steps, p.reached) + 1
	for i := range next {
		f[i].Reached++
	}

	switch {
	case next == len(f):
	case p.isWaiting:
		f[next].Waiting++
	default:
		f[next].Lost++
	}
}

func compareProgress(a, b progress) int {
	if a.reached == b.reached && a.isWaiting != b.isWaiting {
		if a.isWaiting {
			return 1
		}
		return -1
	}
	return cmp.Compare(slices.Index(Steps, a.reached), slices.Index(Steps, b.reached))
}

// itemHistory is what meetings did with an item. It is kept with the item, so that filters on decisions leave it whole.
type itemHistory struct {
	discussedAt          time.Time
	discussedWithUsersAt perUserDefinition[time.Time]
	outcomes             []itemOutcome
}

// itemOutcome is a decision that adopted or rejected something.
type itemOutcome struct {
	firstSeq                uint64
	fate                    fate
	since, firstDue, doneAt time.Time
	isRefused, isElsewhere  bool
	seenByUser              perUserDefinition[bool]
}

func (facts *Reading) traceItems(
	sessions map[string]*sessionExtract, discussions []*discussion, isServiceUser map[scopedID]perUserDefinition[bool],
) {
	items := make(map[string]*itemFacts, len(facts.items))
	for i := range facts.items {
		items[facts.items[i].id] = &facts.items[i]
	}
	discuss := func(item string, meeting *sessionExtract) {
		if items[item] != nil && meeting != nil && !meeting.openedAt.IsZero() {
			items[item].history.addDiscussion(meeting)
		}
	}

	for _, meeting := range sessions {
		for _, item := range meeting.discussed {
			discuss(item, meeting)
		}
	}
	for _, talk := range discussions {
		if talk.hasSpokenWords {
			discuss(talk.item, sessions[talk.session])
		}
	}

	hasUsersAdvice := map[string]perUserDefinition[bool]{}
	for _, advice := range facts.advice {
		hasUsersAdvice[advice.Item] = either(hasUsersAdvice[advice.Item], advice.authorIsUser)
	}

	for i := range facts.decisions {
		d := &facts.decisions[i]
		meeting := sessions[d.sessionID()]
		discuss(d.item, meeting)
		for n := range userDefinitions {
			traits := &d.userInfluence[n].traits
			traits.setIf(meeting != nil && meeting.lacksUsers(n) && !traits.Has(HasOwnBallots), UsersWereAbsent)
			traits.setIf(d.hasOptions && !hasUsersAdvice[d.item][n], HadGivenOptions)
		}

		if item := items[d.item]; item != nil && d.fate != fateUndecided {
			item.history.outcomes = append(item.history.outcomes, d.asOutcome(isServiceUser))
		}
	}
}

func either(a, b perUserDefinition[bool]) perUserDefinition[bool] {
	return perUserDefinition[bool]{a[0] || b[0], a[1] || b[1]}
}

// lacksUsers is false if the record does not say who attended.
func (s *sessionExtract) lacksUsers(definition int) bool {
	attendance := s.attendance[definition]
	return len(s.attendees) > 0 && len(attendance.Users) == 0 && !attendance.Incomplete
}

func (h *itemHistory) addDiscussion(meeting *sessionExtract) {
	keepEarliest := func(at *time.Time) {
		if at.IsZero() || meeting.openedAt.Before(*at) {
			*at = meeting.openedAt
		}
	}

	keepEarliest(&h.discussedAt)
	for n := range userDefinitions {
		if !meeting.lacksUsers(n) {
			keepEarliest(&h.discussedWithUsersAt[n])
		}
	}
}

func (d *decisionFacts) asOutcome(isServiceUser map[scopedID]perUserDefinition[bool]) itemOutcome {
	outcome := itemOutcome{
		firstSeq: d.firstSeq, fate: d.fate, since: d.fateSince,
		firstDue: d.implementation.firstDue, doneAt: d.implementation.doneAt,
		isRefused:   d.implementation.refused || d.implementation.calledOff,
		isElsewhere: d.userInfluence[0].traits.Has(WasDecidedElsewhere),
	}
	for _, witness := range d.implementation.witnesses {
		outcome.seenByUser = either(outcome.seenByUser, isServiceUser[scopedID{initiativeOf(d.id), witness}])
	}
	return outcome
}

func (facts *Reading) path(whoCountsAsUser string, from, to, asOf time.Time) Path {
	var path Path
	for i := range facts.items {
		item := &facts.items[i]
		if !inPeriod(item.proposedAt, from, to) {
			continue
		}

		reached := item.progress(item.history.discussedAt, whoCountsAsUser, asOf)
		path.All.add(reached)
		switch {
		case item.proposerIsUser.get(whoCountsAsUser):
			path.Users.add(item.progress(item.history.discussedWithUsersAt.get(whoCountsAsUser), whoCountsAsUser, asOf))
		case item.proposerHasSide:
			path.Others.add(reached)
		}
	}
	return path
}

func (i *itemFacts) progress(discussedAt time.Time, whoCountsAsUser string, asOf time.Time) progress {
	if discussedAt.IsZero() {
		hasEnded := i.admissionRefused || i.withdrawn || len(i.history.outcomes) > 0
		return progress{StepRaised, !hasEnded && stillHasTime(i.proposedAt, asOf)}
	}
	if len(i.history.outcomes) == 0 {
		return progress{StepDiscussed, !i.admissionRefused && !i.withdrawn && stillHasTime(discussedAt, asOf)}
	}

	// An answered question does not hide what became of the item's other outcomes.
	outcomes := filter(i.history.outcomes, func(o *itemOutcome) bool { return o.fate != fateAnswered })
	if len(outcomes) == 0 {
		return progress{StepCarriedOut, stillHasTime(i.history.outcomes[0].since, asOf)}
	}

	var inForce []progress
	awaitsAnswer := false
	for _, outcome := range outcomes {
		switch outcome.fate {
		case fateInForce:
			inForce = append(inForce, outcome.progress(whoCountsAsUser, asOf))
		case fateAwaited:
			awaitsAnswer = awaitsAnswer || stillHasTime(outcome.since, asOf)
		case fateDormant:
			awaitsAnswer = true
		}
	}
	if len(inForce) == 0 {
		return progress{StepDecided, awaitsAnswer}
	}
	return slices.MinFunc(inForce, compareProgress)
}

func (o itemOutcome) progress(whoCountsAsUser string, asOf time.Time) progress {
	// No meeting is asked what became of a decision of others, so silence about it is no loss.
	deadline, hasTime := o.since.Add(timeWithoutDueDate), o.isElsewhere || stillHasTime(o.since, asOf)
	if !o.firstDue.IsZero() {
		deadline = o.firstDue.Add(reportingGrace)
		hasTime = !asOf.After(deadline)
	}

	switch {
	case o.doneAt.IsZero():
		return progress{StepAdopted, !o.isRefused && hasTime}
	case o.doneAt.After(deadline):
		return progress{reached: StepAdopted}
	case o.seenByUser.get(whoCountsAsUser):
		return progress{reached: StepSeen}
	}
	return progress{StepCarriedOut, stillHasTime(o.doneAt, asOf)}
}

func stillHasTime(since, asOf time.Time) bool { return asOf.Sub(since) <= maxProposalWait }
