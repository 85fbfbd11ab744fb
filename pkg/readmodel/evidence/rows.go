package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// PeriodData holds the votes, proposals and attendance of one period. The counts by matter and the cautions
// are computed from these data. All fields use the same definition of who is a service user.
type PeriodData struct {
	Votes     []Vote
	Proposals []Proposal
	// AttendanceBySession holds the service users' attendance, by full session id.
	AttendanceBySession map[string]Attendance
	// UnrecordedDecisions is the number of decisions that participants reported as taken outside Tavolo.
	UnrecordedDecisions int
	// Ballots holds the service users' win and abstention rates, in as much detail as the reader may see.
	Ballots []BallotSpan
	// BallotsWithheld is true if Ballots omits some votes to protect the voters.
	BallotsWithheld bool
	Path            Path
	Requests        RequestCounts
	// Waits lists the requests that wait for the management, also from before the period, the oldest first.
	Waits  []Quote
	Visits []Visit
}

// Vote is the statistics' summary of a closed vote: the service users' role in it, and what became of the decision.
type Vote struct {
	Decision, Item, Session, Initiative string // full ids
	ClosedAt                            time.Time
	Role                                role.Role
	Rule                                int // the ID of the entry of role.Rules
	Reason                              role.Reason
	Power                               float64 // the service users' voting power as a bloc; negative if it is undefined
	HeldLive                            bool
	Effect                              Effect
	Traits                              Traits
	// Findings lists the procedural irregularities of the vote, such as a rule that was changed just before it.
	Findings []Code
	// DoneOn is noon of the day on which the decision was reported as done, or zero.
	DoneOn time.Time
	// Matter is stated or assumed. It is unspecified if it is unknown, and for a request to another body.
	Matter        eventv1.Matter
	MatterAssumed bool
	// Questioned is true if a member denied this agreement or one that it replaces, and that is not cleared.
	Questioned bool
	// The next fields are those of the decision's denialFacts and visits.
	isReplaced, fewCouldAnswer, awaitsAnswers, isDeniedAtVisit bool
	isForOtherBody                                             bool
	due                                                        time.Time
	result                                                     followup.Result
	peers                                                      peerFacts
	answersDue                                                 *AnswersDue
	// The remaining fields are unexported because people's answers are private: only their totals may be published.
	usersAnswer                   usersAnswer
	answerSet                     *answerSet
	isConfirmed, isAnswerWithheld bool
}

// CountsInRoleStats reports whether the vote is usable for the statistics on the service users' role. It is not if the
// vote had no outcome or no rule, or if its participants are unknown.
func (v *Vote) CountsInRoleStats() bool { return !v.Reason.Excludes() }

// Effect is a decision's implementation status: whether it took effect. Its values are part of the API and must not
// change.
type Effect string

const (
	EffectNotAdopted Effect = "not_adopted" // nothing to implement: not adopted, overturned or not granted
	EffectUndated    Effect = "no_due_date" // adopted, but no one set a due date or reported on the implementation
	EffectDueLater   Effect = "due_later"   // the due date is still in the future
	EffectDone       Effect = "done"
	EffectNotDone    Effect = "not_done" // the implementation was refused or called off
	EffectOverdue    Effect = "overdue"  // the due date has passed, and the record does not say that it was done
)

// Proposal is a proposed agenda item whose proposer is known.
type Proposal struct {
	Item   string // full id
	ByUser bool
	Result ProposalResult
	// Postponements counts the meetings that put the item off.
	Postponements int
	proposedAt    time.Time
	isOnPlans     bool
}

// ProposalResult says whether a proposed agenda item led to a decision that is in force. Its values are part of the API
// and must not change.
type ProposalResult string

const (
	ProposalPassed    ProposalResult = "passed" // a decision on the item is in force
	ProposalFailed    ProposalResult = "failed" // the item was refused, rejected, overturned or ignored
	ProposalStillOpen ProposalResult = "open"
)

// maxProposalWait is how long a proposed agenda item can be ignored before it counts as failed.
const maxProposalWait = 90 * 24 * time.Hour

// Attendance lists the service users who attended a meeting.
type Attendance struct {
	Users []string // participant ids of the service users who are known to have attended
	// Unnamed is the number of service users whom imported minutes count but do not name.
	Unnamed int
	// Incomplete is true if the list Users may be missing some service users who attended.
	Incomplete bool
	// InPeriod is true if the meeting began in the period of its PeriodData.
	InPeriod bool
	// people and unnamedPeople are the attendees of all sides.
	people        []string
	unnamedPeople int
}

// proceduralFlaws lists the irregularities in how a vote was held, which do not affect anyone's role in it.
// PeopleAdded is left out, because it is normal for an open group to get new voters at most meetings.
var proceduralFlaws = []Code{
	RuleChanged, EnteredByStaff, ArrivalTipped, Rerun, VoteRepeated, OutcomeDiffers, Rewritten, ClosedEarly,
	PeopleRemoved,
}

// PeriodData collects the votes, proposals and attendance between from and to, as known at asOf.
func (facts *Reading) PeriodData(whoCountsAsUser string, from, to, asOf time.Time) PeriodData {
	data := PeriodData{
		Votes:               make([]Vote, 0, len(facts.decisions)),
		AttendanceBySession: make(map[string]Attendance, len(facts.sessions)),
	}
	data.Ballots, data.BallotsWithheld = facts.winAndAbstentionRates(whoCountsAsUser, from, to)
	data.Path = facts.path(whoCountsAsUser, from, to, asOf)
	data.Requests, data.Waits = facts.requests(from, to)
	data.Visits = facts.visitsAbout(from, to)

	for i := range facts.decisions {
		d := &facts.decisions[i]
		if d.userInfluence.get(whoCountsAsUser).role != "" && inPeriod(d.closedAt, from, to) {
			data.Votes = append(data.Votes, d.asVote(whoCountsAsUser, d.openFindings(), asOf))
		}
	}
	confirmByAnswers(data.Votes, asOf)

	for i := range facts.items {
		if item := &facts.items[i]; item.proposer != "" && inPeriod(item.proposedAt, from, to) {
			proposal := Proposal{
				Item: item.id, ByUser: item.proposerIsUser.get(whoCountsAsUser), Result: item.result(asOf),
				Postponements: item.postponements, proposedAt: item.proposedAt, isOnPlans: item.isOnPlans,
			}
			data.Proposals = append(data.Proposals, proposal)
		}
	}

	for i := range facts.sessions {
		s := &facts.sessions[i]
		attendance := s.attendance.get(whoCountsAsUser)
		attendance.InPeriod = inPeriod(s.openedAt, from, to)
		data.AttendanceBySession[s.id] = attendance
	}

	for i := range facts.otherFindings {
		if finding := &facts.otherFindings[i]; finding.Code == UnloggedDecision && inPeriod(finding.At, from, to) {
			data.UnrecordedDecisions++
		}
	}

	return data
}

func (d *decisionFacts) asVote(whoCountsAsUser string, findings []Finding, asOf time.Time) Vote {
	influence := d.userInfluence.get(whoCountsAsUser)
	vote := Vote{
		Decision: d.id, Item: d.item, Session: d.sessionID(), Initiative: initiativeOf(d.id), ClosedAt: d.closedAt,
		Role: influence.role, Rule: influence.roleRule, Reason: influence.roleReason,
		Power: influence.power, HeldLive: d.heldInTavolo,
		Effect: d.implementationStatus(asOf), due: d.implementation.due, peers: d.peers, result: d.result.at(asOf),
		Traits: influence.traits,
		Matter: d.matter, isForOtherBody: d.matterClaim == decision.ForOtherBody,
		MatterAssumed: !d.matterClaim.IsStated() && d.matter != eventv1.Matter_MATTER_UNSPECIFIED,
	}

	if doneAt := d.implementation.doneAt; !doneAt.IsZero() {
		vote.DoneOn = italy.Noon(doneAt).UTC()
	}
	vote.Traits.setIf(d.isStrategicPlanning, InPlanningGroup)
	vote.Traits.setIf(d.sessionKind == eventv1.SessionKind_SESSION_KIND_WORKING_GROUP, InWorkingGroup)
	groupChangedScope := !d.scopeChangedAt.IsZero() && !d.scopeChangedAt.After(asOf)
	vote.Traits.setIf(groupChangedScope, ScopeChangedLater)
	vote.addVouching(d, &influence, asOf)

	for i := range findings {
		if findings[i].Code == SideChanged {
			vote.Traits.setIf(true, HadSideChange)
		}
		if code := findings[i].Code; slices.Contains(proceduralFlaws, code) {
			vote.Findings = appendNew(vote.Findings, code)
		}
	}

	return vote
}

func (d *decisionFacts) implementationStatus(asOf time.Time) Effect {
	implementation := d.implementation
	switch {
	case d.fate != fateInForce:
		return EffectNotAdopted
	case implementation.done:
		return EffectDone
	case implementation.refused, implementation.calledOff:
		return EffectNotDone
	case implementation.due.IsZero():
		return EffectUndated
	case asOf.Before(implementation.due):
		return EffectDueLater
	}

	return EffectOverdue
}

func (i *itemFacts) result(asOf time.Time) ProposalResult {
	wasDiscussedOrVotedOn := i.sessionKinds != 0
	wasNeverScheduled := !wasDiscussedOrVotedOn && !i.onAgenda
	isIgnored := i.waiting && wasNeverScheduled && asOf.Sub(i.proposedAt) > maxProposalWait
	switch {
	case i.passed:
		return ProposalPassed
	case i.failed || i.admissionRefused || isIgnored:
		return ProposalFailed
	}

	return ProposalStillOpen
}
