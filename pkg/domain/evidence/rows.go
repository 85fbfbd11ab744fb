package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// PeriodData holds the votes, proposals and attendance of one period. The service users' median role and the warnings
// about it are computed from these data. All fields use the same definition of service users, Strict or Broad.
type PeriodData struct {
	Votes     []Vote
	Proposals []Proposal
	// AttendanceBySession holds the service users' attendance, by full session id.
	AttendanceBySession map[string]Attendance
	// TurnShare is the service users' share of the contributions to discussions.
	TurnShare Share
	// Advice says how much of the service users' advice was answered.
	Advice Responsiveness
	// AllNewUsersShare is the share of meetings at which every service user was attending for the first time.
	AllNewUsersShare Share
	// UnrecordedDecisions is the number of decisions that participants reported as taken outside Tavolo.
	UnrecordedDecisions int
	// Ballots summarizes how service users voted, in as much detail as the reader may see.
	Ballots []BallotSpan
	// BallotsWithheld is true if Ballots omits some votes to protect the voters.
	BallotsWithheld bool
}

// Vote describes a closed vote and the role that service users had in it.
type Vote struct {
	Decision, Item, Session, Initiative string // full ids
	ClosedAt                            time.Time
	Role                                role.Role
	Reason                              role.Reason // why service users had this role
	Power                               float64     // the service users' voting power as a bloc; negative if it is undefined
	HeldLive                            bool        // the vote was held live in Tavolo rather than imported
	Effect                              Effect      // whether the decision was implemented
	Traits                              Traits      // a bit set of the vote's notable properties, such as WasVetoed
	// Findings lists the procedural irregularities of the vote, such as a rule that was changed just before it.
	Findings []Code
	// important is true if a service user had marked the agenda item as "important to me". It is unexported because the
	// marks are private: only their totals may be published.
	important bool
}

// IsInMedian reports whether the vote counts towards the median role. For example, a vote without a result does not.
func (v *Vote) IsInMedian() bool { return !v.Reason.Excludes() }

// Effect says whether the result of a vote was implemented. Its values are part of the API and must not change.
type Effect string

const (
	EffectNotAdopted Effect = "not_adopted" // no decision is in force: not adopted, overturned, or still unconfirmed
	EffectUndated    Effect = "no_due_date" // the decision has neither a due date nor a reported result
	EffectDueLater   Effect = "due_later"   // the due date is still in the future
	EffectDone       Effect = "done"        // the decision was implemented
	EffectNotDone    Effect = "not_done"    // the implementation was refused or is overdue
)

// Proposal is a proposed agenda item whose proposer is known.
type Proposal struct {
	Item   string // full id
	ByUser bool   // the proposer is a service user
	Result ProposalResult
}

// ProposalResult says whether a proposed agenda item led to a decision that is in force. Its values are part of the API
// and must not change.
type ProposalResult string

const (
	ProposalPassed    ProposalResult = "passed" // a decision on the item is in force
	ProposalFailed    ProposalResult = "failed" // the item was refused, rejected, overturned or ignored
	ProposalStillOpen ProposalResult = "open"   // the item has neither passed nor failed yet
)

// maxProposalWait is how long a proposed agenda item can be ignored before it counts as failed.
const maxProposalWait = 90 * 24 * time.Hour

// Attendance lists the service users who attended a meeting.
type Attendance struct {
	Users []string // participant ids
	// Unnamed is the number of service users whom imported minutes count but do not name.
	Unnamed int
	// Incomplete is true if service users who are not in Users may have attended.
	Incomplete bool
}

// procedureFindings lists the irregularities in how a vote was held, which do not affect anyone's role in it.
// PeopleAdded is left out, because it is normal for an open group to get new voters at most meetings.
var procedureFindings = []Code{
	RuleChanged, EnteredByStaff, ArrivalTipped, Rerun, VoteRepeated, OutcomeDiffers, Rewritten, ClosedEarly,
	PeopleRemoved,
}

// PeriodData collects the votes, proposals and attendance between from and to, as known at asOf. The service users'
// median role and the warnings about it are computed from them. definition says who counts as a service user: Strict or
// Broad.
func (r *Reading) PeriodData(definition string, from, to, asOf time.Time) PeriodData {
	data := PeriodData{
		Votes:               make([]Vote, 0, len(r.decisions)),
		AttendanceBySession: make(map[string]Attendance, len(r.sessions)),
	}
	data.Ballots, data.BallotsWithheld = r.ballotSpans(definition, from, to)
	data.Advice = r.Responsiveness(definition, from, to, asOf)
	data.AllNewUsersShare = r.allNewcomersShare(definition, from, to)

	for i := range r.decisions {
		d := &r.decisions[i]
		hasRoleForUsers := d.users.under(definition).role != ""
		if hasRoleForUsers && inPeriod(d.closedAt, from, to) {
			data.Votes = append(data.Votes, d.asVote(definition, asOf))
		}
	}

	for i := range r.items {
		if item := &r.items[i]; item.proposer != "" && inPeriod(item.proposedAt, from, to) {
			proposal := Proposal{Item: item.id, ByUser: item.proposedByUser.under(definition), Result: item.result(asOf)}
			data.Proposals = append(data.Proposals, proposal)
		}
	}

	for i := range r.sessions {
		s := &r.sessions[i]
		data.AttendanceBySession[s.id] = s.attendance.under(definition)
		if inPeriod(s.openedAt, from, to) {
			userTurns := Share{Part: s.usersTurns.under(definition), Whole: s.turns}
			data.TurnShare = data.TurnShare.plus(userTurns)
		}
	}

	for i := range r.otherFindings {
		if finding := &r.otherFindings[i]; finding.Code == UnloggedDecision && inPeriod(finding.At, from, to) {
			data.UnrecordedDecisions++
		}
	}

	return data
}

// oneOffKinds lists the kinds of meetings that have new attendees each time, so no one is expected to return.
var oneOffKinds = []eventv1.SessionKind{
	eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP, eventv1.SessionKind_SESSION_KIND_ASSEMBLY,
	eventv1.SessionKind_SESSION_KIND_PUBLIC_EVENT,
}

// allNewcomersShare returns the share of meetings between from and to at which every service user was attending for the
// first time. It skips each group's first meeting, one-off events, and meetings without any named service user.
func (r *Reading) allNewcomersShare(definition string, from, to time.Time) (share Share) {
	var meetings []*sessionFacts
	for i := range r.sessions {
		meeting := &r.sessions[i]
		hasNamedUsers := len(meeting.attendance.under(definition).Users) > 0
		if hasNamedUsers && !slices.Contains(oneOffKinds, meeting.kind) {
			meetings = append(meetings, meeting)
		}
	}
	slices.SortFunc(meetings, func(a, b *sessionFacts) int {
		return cmp.Or(a.openedAt.Compare(b.openedAt), cmp.Compare(a.openedSeq, b.openedSeq))
	})

	groupHasMet, hasAttended := map[string]bool{}, map[string]bool{}
	for _, meeting := range meetings {
		group, allAreNewcomers := initiativeOf(meeting.id), true
		for _, user := range meeting.attendance.under(definition).Users {
			if hasAttended[user] {
				allAreNewcomers = false
			}
			hasAttended[user] = true
		}

		if groupHasMet[group] && inPeriod(meeting.openedAt, from, to) {
			share.addCase(allAreNewcomers)
		}
		groupHasMet[group] = true
	}

	return share
}

// asVote converts the decision to a Vote as known at asOf, under one definition of service users.
func (d *decisionFacts) asVote(definition string, asOf time.Time) Vote {
	users := d.users.under(definition)
	vote := Vote{
		Decision: d.id, Item: d.item, Session: d.sessionID(), Initiative: initiativeOf(d.id), ClosedAt: d.closedAt,
		Role: users.role, Reason: users.reason, Power: users.power, HeldLive: d.heldInTavolo, Effect: d.effect(asOf),
		Traits: users.traits, important: users.markedImportant,
	}

	vote.Traits.setIf(d.isPlanning, InPlanningGroup)
	vote.Traits.setIf(d.kind == eventv1.SessionKind_SESSION_KIND_WORKING_GROUP, InWorkingGroup)
	groupChangedScope := !d.relabelledAt.IsZero() && !d.relabelledAt.After(asOf)
	vote.Traits.setIf(groupChangedScope, WasRelabelled)

	for i := range d.findings {
		if code := d.findings[i].Code; slices.Contains(procedureFindings, code) {
			vote.Findings = appendNew(vote.Findings, code)
		}
	}

	return vote
}

// effect returns the state of the decision's implementation at asOf.
func (d *decisionFacts) effect(asOf time.Time) Effect {
	progress := d.implementation
	switch {
	case !d.isInForce: // rejected, overturned or still unconfirmed
		return EffectNotAdopted
	case progress.done:
		return EffectDone
	case progress.refused:
		return EffectNotDone
	case progress.due.IsZero():
		return EffectUndated
	case asOf.Before(progress.due):
		return EffectDueLater
	}

	return EffectNotDone
}

// result returns whether the proposed agenda item had passed or failed by asOf. A long-ignored item has failed.
func (i *itemFacts) result(asOf time.Time) ProposalResult {
	wasDiscussedOrVotedOn := i.sessionKinds != 0
	reachedNoSession := !wasDiscussedOrVotedOn && !i.onAgenda
	isIgnored := i.waiting && reachedNoSession && asOf.Sub(i.proposedAt) > maxProposalWait
	switch {
	case i.passed:
		return ProposalPassed
	case i.failed || i.refused || isIgnored:
		return ProposalFailed
	}

	return ProposalStillOpen
}
