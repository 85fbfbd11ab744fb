package evidence

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes findings: individual cases that an auditor should look at, with the decisions and commits that
// prove them. A finding does not assign blame, and never changes a role.

// Code is the kind of an audit finding, such as "closed_early". Codes must not change, because clients translate them.
type Code string

// The kinds of findings, in display order. In findings about a role, "users" are service users in the broad sense,
// which includes family members and peer workers.
const (
	// TokenVote means a merely symbolic vote: under the rule, the service users' votes could never change the outcome.
	TokenVote Code = "token_vote"
	// Overridden means that service users took part in a decision that an outside authority then reversed or replaced.
	Overridden Code = "overridden"
	// UnverifiedConsensus means that the minutes claim a consensus, but record no one's assent.
	UnverifiedConsensus Code = "unverified_consensus"
	// ObjectionDismissed means that someone dismissed a service user's objection without the authority to do so.
	ObjectionDismissed Code = "objection_dismissed"
	// AdviceUnanswered means that a service user's advice or proposal was not answered within AnswerWithin.
	AdviceUnanswered Code = "advice_unanswered"
	// EntitledAbsent means that service users were entitled to vote but did not take part.
	EntitledAbsent Code = "entitled_absent"
	// ProxyOutside means that a service user's proxy came from outside their stakeholder group and had no instructions.
	ProxyOutside Code = "proxy_outside"
	// NotCarriedOut means that a decision's implementation was formally refused, or is late without an explanation.
	NotCarriedOut Code = "not_carried_out"
	// RuleChanged means that the voting rule was replaced in the 48 hours before voting opened.
	RuleChanged Code = "rule_changed"
	// PeopleAdded means that a voter joined the group or changed constituency in the 48 hours before voting opened.
	PeopleAdded Code = "people_added"
	// EnteredByStaff means that staff entered most of the service users' ballots, and the users did not confirm them.
	// A department's program counts as staff.
	EnteredByStaff Code = "entered_by_staff"
	// ArrivalTipped means that late arrivals tipped the balance of power in a vote: a stakeholder group gained or lost
	// the power to adopt or block the proposal.
	ArrivalTipped Code = "arrival_tipped"
	// Rerun means that a later vote on an agenda item had a different outcome than the previous one.
	Rerun Code = "rerun"
	// VoteCancelled means that a vote was cancelled before the count, or that an outcome was removed from the minutes.
	VoteCancelled Code = "vote_cancelled"
	// VoteRepeated means that the question of an earlier vote was asked again, whatever the outcome.
	VoteRepeated Code = "vote_repeated"
	// OutcomeDiffers means that imported minutes state an outcome that does not follow from their own rule and votes.
	OutcomeDiffers Code = "outcome_differs"
	// Rewritten means that the rule or the votes of a decision were replaced after it closed.
	Rewritten Code = "rewritten"
	// Relabelled means that a group changed how it is labelled (its scope or subject area) after taking decisions.
	Relabelled Code = "relabelled"
	// UnloggedDecision means that a participant reported a decision that was taken outside Tavolo.
	UnloggedDecision Code = "unlogged_decision"
	// ClosedEarly means that a vote was closed before its announced deadline.
	ClosedEarly Code = "closed_early"
	// ReplyMissing means that a questionnaire closed over 30 days ago and its respondents still have no reply.
	ReplyMissing Code = "reply_missing"
	// AnswerLate means that the management missed its deadline for confirming or refusing a decision.
	AnswerLate Code = "answer_late"
	// PeopleRemoved means that a member was removed from the group in the seven days before voting opened.
	PeopleRemoved Code = "people_removed"
	// RequestUnsent means that the request to the management was not sent within decision.SendWithin of the close.
	RequestUnsent Code = "request_unsent"
	// SideChanged means that a voter's stated side was replaced in the 48 hours before voting opened.
	SideChanged Code = "side_changed"
	// AttendanceCorrected means that a session's attendance list was changed after its close.
	AttendanceCorrected Code = "attendance_corrected"
	// AnswerChanged means that an answer to a request was taken back, or that another followed it.
	AnswerChanged Code = "answer_changed"
	// OutcomeChanged means that a correction after the close changed an outcome's kind, addressee, matter, result or
	// count, raised a side's role, or removed a step on which roles or findings rest.
	OutcomeChanged Code = "outcome_changed"
	// SideCorrected means that another person replaced a stated side after the decision, and a side's role rose. Members
	// could tell whose side it was, so it is never published.
	SideCorrected Code = "side_corrected"
)

// Codes lists the codes of all kinds of audit findings, in display order.
var Codes = []Code{
	TokenVote, Overridden, UnverifiedConsensus, ObjectionDismissed, AdviceUnanswered, EntitledAbsent, ProxyOutside,
	NotCarriedOut, RuleChanged, PeopleAdded, EnteredByStaff, ArrivalTipped, Rerun, VoteCancelled, VoteRepeated,
	OutcomeDiffers, Rewritten, Relabelled, UnloggedDecision, ClosedEarly, ReplyMissing, AnswerLate, PeopleRemoved,
	RequestUnsent,
	SideChanged, AttendanceCorrected, AnswerChanged, OutcomeChanged, SideCorrected,
}

// Finding is a case that an auditor should look at, such as a vote whose rule was changed shortly before it opened.
type Finding struct {
	Code Code
	// Decisions lists the full ids of the decisions concerned. It can be empty, for example for unanswered advice.
	Decisions []string
	// Item is the full id of the agenda item concerned, or empty if there is none.
	Item       string
	Initiative string
	// Groups lists the stakeholder groups concerned, for example "users:broad" or "constituency:family".
	Groups []string
	// People is the number of people concerned. A finding never identifies them.
	People int
	// At is when the irregularity occurred, for example when the decision closed or the advice was given.
	At time.Time
	// Evidence lists the log sequences of the commits that prove the finding, in ascending order.
	Evidence []uint64
	// Rewrite describes a correction of a closed decision's rule or ballots. Other kinds of findings leave it nil.
	Rewrite *Replacement
	// Relabelling is set only if the finding is that a group changed its scope or area. It has the old and new scope.
	Relabelling *ScopeChange
}

// Findings returns the period's irregularities for an auditor to look at, as known at asOf. The period runs between
// from and to. The findings are sorted by code and then by time.
func (facts *Reading) Findings(from, to, asOf time.Time) []Finding {
	var findings []Finding
	for _, d := range facts.decisions {
		if inPeriod(d.closedAt, from, to) {
			findings = append(findings, d.openFindings()...)
			findings = append(findings, d.lateConfirmationFindings(asOf)...)
			findings = append(findings, d.unsentRequestFindings(asOf)...)
		}
	}

	findings = append(findings, facts.adviceFindings(from, to, asOf)...)
	for _, f := range facts.otherFindings {
		isReplyNotDueYet := f.Code == ReplyMissing && asOf.Sub(f.At) <= AnswerWithin
		isFutureScopeChange := f.Code == Relabelled && f.At.After(asOf)
		if inPeriod(f.At, from, to) && !isReplyNotDueYet && !isFutureScopeChange {
			findings = append(findings, f)
		}
	}

	findings = append(findings, facts.notCarriedOutFindings(from, to, asOf)...)

	for i := range findings {
		f := &findings[i]
		f.Evidence = slices.Compact(slices.Sorted(slices.Values(f.Evidence)))
		if f.Initiative == "" {
			f.Initiative = initiativeOf(f.Item)
		}
	}

	slices.SortStableFunc(findings, func(a, b Finding) int {
		byDisplayOrder := cmp.Compare(slices.Index(Codes, a.Code), slices.Index(Codes, b.Code))
		return cmp.Or(byDisplayOrder, a.At.Compare(b.At), slices.Compare(a.Decisions, b.Decisions),
			cmp.Compare(a.Item, b.Item))
	})

	return findings
}

func (facts *Reading) notCarriedOutFindings(from, to, asOf time.Time) (findings []Finding) {
	for _, d := range facts.decisions {
		if inPeriod(d.closedAt, from, to) && d.isNotCarriedOut(asOf) {
			findings = append(findings, Finding{
				Code: NotCarriedOut, Decisions: []string{d.id}, Item: d.item, At: d.closedAt, Evidence: d.actSeqs,
			})
		}
	}

	return findings
}

func newFinding(code Code, d *aggregate.Aggregate, evidence ...uint64) Finding {
	vote := d.Decision
	return Finding{Code: code, Decisions: []string{d.ID}, Item: vote.Item, At: vote.ClosedAt, Evidence: evidence}
}

// findingsByReason says which explanations of a service user's role are reported to auditors, and under which code. For
// example, a vote that could never change the outcome (role.TokenVote) is reported.
var findingsByReason = map[role.Reason]Code{
	role.TokenVote:              TokenVote,
	role.Overridden:             Overridden,
	role.UnverifiedConsensus:    UnverifiedConsensus,
	role.ObjectionDismissed:     ObjectionDismissed,
	role.ProxyOutOfConstituency: ProxyOutside,
}

// roleFindings returns at most one finding per code.
func roleFindings(d *aggregate.Aggregate, c *role.Case, judgements []role.Judgement) []Finding {
	findingsByCode := map[Code]*Finding{}
	for _, judgement := range judgements {
		isIndividualUser := slices.ContainsFunc(c.Participants, func(p role.Participant) bool {
			return p.ID == judgement.Who && IsServiceUser(Broad, p.Capacity())
		})
		if !isIndividualUser && !IsUserGroup(judgement.Who) {
			continue
		}

		for _, code := range findingCodesOf(judgement) {
			if findingsByCode[code] == nil {
				finding := newFinding(code, d)
				findingsByCode[code] = &finding
			}

			f := findingsByCode[code]
			if isIndividualUser {
				f.People++
			} else {
				f.Groups = append(f.Groups, judgement.Who)
			}

			f.Evidence = append(f.Evidence, judgement.Evidence...)
		}
	}

	var findings []Finding
	for _, code := range Codes {
		if findingsByCode[code] != nil {
			findings = append(findings, *findingsByCode[code])
		}
	}

	return findings
}

func findingCodesOf(judgement role.Judgement) (codes []Code) {
	if code, isIrregular := findingsByReason[judgement.Reason]; isIrregular {
		codes = append(codes, code)
	}

	hasClearRole := judgement.Role != role.Other
	if hasClearRole && slices.Contains(judgement.Flags, "entitled_absent") {
		codes = append(codes, EntitledAbsent)
	}

	return codes
}

func lastMinuteChangeFindings(d *aggregate.Aggregate, changes RecentChanges) (findings []Finding) {
	if len(changes.Rule) > 0 {
		proofSeqs := append(slices.Clone(changes.Rule), d.Decision.OpenedSeq)
		findings = append(findings, newFinding(RuleChanged, d, proofSeqs...))
	}

	peopleAdded := newFinding(PeopleAdded, d)
	for _, e := range d.Decision.Electors {
		joinedSeq, isNewcomer := changes.Came[e.Participant]
		if !isNewcomer || !decision.CanVote(e.Standing) {
			continue
		}
		peopleAdded.People++
		peopleAdded.Evidence = append(peopleAdded.Evidence, joinedSeq, d.Decision.OpenedSeq)
		peopleAdded.Groups = appendNew(peopleAdded.Groups, constituencyGroupID(e.Constituency))
	}

	if peopleAdded.People > 0 {
		slices.Sort(peopleAdded.Groups)
		findings = append(findings, peopleAdded)
	}

	return findings
}

func constituencyGroupID(constituency string) string {
	return "constituency:" + cmp.Or(constituency, "undeclared")
}

func earlyCloseFindings(d *aggregate.Aggregate) []Finding {
	vote, deadline := d.Decision, d.Decision.ClosesAt
	if deadline.IsZero() || !vote.ClosedAt.Before(deadline) {
		return nil
	}
	return []Finding{newFinding(ClosedEarly, d, vote.OpenedSeq, vote.ClosedSeq)}
}

// isStaff is false for service users, family members and peer workers, even if the department employs them.
func isStaff(p role.Participant) bool {
	if p.Constituency == "professional" || p.Constituency == "director" {
		return true
	}
	return p.EmployedByDepartment && !IsServiceUser(Broad, p.Capacity())
}

func staffEntryFindings(d *aggregate.Aggregate, c *role.Case) []Finding {
	var participants map[string]role.Participant // built only if a ballot was entered by another person
	isStaffID := func(id string) bool {
		if participants == nil {
			participants = make(map[string]role.Participant, len(c.Participants))
			for _, p := range c.Participants {
				participants[p.ID] = p
			}
		}
		return isStaff(participants[id])
	}

	finding := newFinding(EnteredByStaff, d)
	userBallots := 0
	for _, e := range d.Decision.Electors {
		ballot, voted := d.Decision.Ballots[e.Participant]
		if !voted || !IsServiceUser(Broad, decision.StatedCapacity(e)) {
			continue
		}
		userBallots++
		if ballot.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED && (ballot.ByProgram || isStaffID(ballot.EnteredBy)) {
			finding.People++
			finding.Evidence = append(finding.Evidence, ballot.Seq)
		}
	}

	if mostEnteredByStaff := 2*finding.People > userBallots; !mostEnteredByStaff {
		return nil
	}

	finding.Groups = []string{Broad}
	return []Finding{finding}
}

// electorsAtOpening rebuilds a vote's list of electors as it was when voting opened. It leaves out late arrivals, and
// undoes later declarations of a constituency.
func electorsAtOpening(vote *decision.State) (electors []*eventv1.Elector) {
	for _, elector := range vote.Electors {
		originalEntry, arrivedLate := elector, false
		for _, change := range vote.ElectorateChanges() {
			if change.Participant == elector.Participant {
				originalEntry = change.Was
				arrivedLate = arrivedLate || originalEntry == nil
			}
		}
		if !arrivedLate {
			electors = append(electors, originalEntry)
		}
	}

	return electors
}

// arrivalFindings returns a finding if late arrivals shifted the balance of power in a vote: a stakeholder group gained
// or lost the power to adopt or block the proposal on its own. A person who declared their constituency during the vote
// also counts as a late arrival.
func arrivalFindings(d *aggregate.Aggregate) []Finding {
	vote := d.Decision
	if len(vote.ElectorateChanges()) == 0 || vote.Charter.GetRule() == nil {
		return nil
	}

	finalElectorate := decision.NewPoll(vote.Charter.Rule, vote.Electors)
	initialElectorate := decision.NewPoll(vote.Charter.Rule, electorsAtOpening(vote))

	memberFilterByGroup := map[string]func(decision.Voter) bool{
		Broad: func(v decision.Voter) bool {
			capacity := decision.StatedCapacity(vote.ElectorOf(v.Participant))
			capacity.Constituency = v.Constituency // the voter may have declared another since the opening
			return IsServiceUser(Broad, capacity)
		},
	}
	for _, voter := range finalElectorate.Voters {
		group := constituencyGroupID(voter.Constituency)
		memberFilterByGroup[group] = func(v decision.Voter) bool { return v.Constituency == voter.Constituency }
	}

	powerShiftFinding := newFinding(ArrivalTipped, d)
	for _, group := range slices.Sorted(maps.Keys(memberFilterByGroup)) {
		memberFilter := memberFilterByGroup[group]
		canAdopt, canBlock := finalElectorate.Sways(memberFilter)
		couldAdopt, couldBlock := initialElectorate.Sways(memberFilter)
		if canAdopt != couldAdopt || canBlock != couldBlock {
			powerShiftFinding.Groups = append(powerShiftFinding.Groups, group)
		}
	}

	if len(powerShiftFinding.Groups) == 0 {
		return nil
	}

	for _, joined := range vote.ElectorateChanges() {
		if isVoter := finalElectorate.Index(joined.Participant) >= 0; isVoter {
			powerShiftFinding.People++
			powerShiftFinding.Evidence = append(powerShiftFinding.Evidence, joined.Seq)
		}
	}

	powerShiftFinding.Evidence = append(powerShiftFinding.Evidence, vote.OpenedSeq, vote.ClosedSeq)
	return []Finding{powerShiftFinding}
}

// rerunFinding returns a finding if the vote d overturned the previous vote on the same agenda item. The previous vote
// is the last of votesOnItem that closed with an outcome before d opened.
//
// Votes are ordered by time, because minutes can be imported in any order. The position in the event log breaks ties.
func (d *decisionFacts) rerunFinding(votesOnItem []*decisionFacts) (f Finding, ok bool) {
	var previousVote *decisionFacts
	for _, candidate := range votesOnItem {
		if candidate == d || !candidate.hasOutcome() {
			continue
		}
		closedBeforeOpening := happenedBefore(candidate.closedAt, d.openedAt, candidate.closedSeq, d.openedSeq)
		isLatestSoFar := previousVote == nil ||
			happenedBefore(previousVote.closedAt, candidate.closedAt, previousVote.closedSeq, candidate.closedSeq)
		if closedBeforeOpening && isLatestSoFar {
			previousVote = candidate
		}
	}

	if previousVote == nil || !d.hasOutcome() || previousVote.outcome == d.outcome {
		return Finding{}, false
	}

	return Finding{
		Code: Rerun, Decisions: []string{previousVote.id, d.id}, Item: d.item, At: d.closedAt,
		Evidence: []uint64{previousVote.closedSeq, d.openedSeq, d.closedSeq},
	}, true
}

func happenedBefore(a, b time.Time, seqA, seqB uint64) bool {
	return a.Before(b) || (a.Equal(b) && seqA < seqB)
}

func (d *decisionFacts) hasOutcome() bool {
	return d.outcome == eventv1.Outcome_OUTCOME_ADOPTED || d.outcome == eventv1.Outcome_OUTCOME_REJECTED
}

// OfUndecided extracts audit findings from a decision that is not closed. It reports each attempt to vote on the
// decision that was cancelled or withdrawn. Such a decision affects no statistic, so the result holds only findings.
func OfUndecided(a *aggregate.Aggregate) Part {
	initiativeKey, _ := a.InitiativeKey()
	vote := a.Decision
	findings := append(removedVoteFindings(a), changedOutcomeFindings(a)...)
	if vote.Phase == decision.Cancelled {
		findings = append(findings, Finding{
			Code: VoteCancelled, Decisions: []string{a.ID}, Item: vote.Item, Initiative: initiativeKey.ID,
			At: vote.CancelledAt, Evidence: []uint64{vote.OpenedSeq, vote.CancelledSeq},
		})
	}
	if len(findings) == 0 {
		return Part{}
	}

	return Part{initiative: &initiativeFacts{id: initiativeKey.ID, findings: findings}}
}

func removedVoteFindings(a *aggregate.Aggregate) (findings []Finding) {
	initiativeKey, _ := a.InitiativeKey()
	for _, removal := range a.Decision.Removed {
		findings = append(findings, Finding{
			Code: VoteCancelled, Decisions: []string{a.ID}, Item: removal.Item, Initiative: initiativeKey.ID,
			At: removal.At, Evidence: []uint64{removal.OpenedSeq, removal.Seq},
		})
	}
	return findings
}

func unloggedDecisionFindings(a *aggregate.Aggregate) (findings []Finding) {
	for _, report := range a.Initiative.Unlogged {
		findings = append(findings, Finding{
			Code: UnloggedDecision, Initiative: a.ID, People: 1, At: report.At, Evidence: []uint64{report.Seq},
		})
	}
	return findings
}

// OfQuestionnaire extracts the audit finding ReplyMissing from a questionnaire whose respondents still await the
// group's reply. Otherwise it returns the zero value. The audit report shows the finding only after the 30 days allowed
// for a reply.
func OfQuestionnaire(a *aggregate.Aggregate) Part {
	q := a.Questionnaire
	hasAnswers := len(q.Answers) > 0 || q.Closing.GetAnswered() > 0
	if !hasAnswers || q.Reply != nil || q.Phase == questionnaire.Cancelled {
		return Part{}
	}

	// An anonymous questionnaire runs until a command closes it. Any other ends at its deadline, even in the phase
	// Open.
	if isAnonymous := !q.RecordsNames(); isAnonymous && q.Phase == questionnaire.Open {
		return Part{}
	}

	initiativeKey, _ := a.InitiativeKey()
	finding := Finding{
		Code: ReplyMissing, Initiative: initiativeKey.ID, Item: q.Item, At: q.ClosesAt, Evidence: []uint64{q.ClosedSeq},
	}
	return Part{initiative: &initiativeFacts{id: initiativeKey.ID, findings: []Finding{finding}}}
}

func unansweredImportFindings(a *aggregate.Aggregate) *initiativeFacts {
	initiativeKey, _ := a.InitiativeKey()
	var findings []Finding
	for _, imported := range a.Item.StatedSources("") {
		questionnaireID := imported.Consultation().Questionnaire
		if questionnaireID == "" || imported.Consultation().Answered == 0 {
			continue
		}

		// The group's reply can be in any imported version of the questionnaire.
		groupHasReplied := slices.ContainsFunc(a.Item.Stated, func(version questionnaire.Stated) bool {
			return version.Consultation().Questionnaire == questionnaireID && version.Result.Reply != nil
		})
		if !groupHasReplied {
			findings = append(findings, Finding{
				Code: ReplyMissing, Initiative: initiativeKey.ID, Item: a.ID,
				At: cmp.Or(imported.Result.ClosesAt, imported.At), Evidence: []uint64{imported.Result.ClosedSeq},
			})
		}
	}

	if findings == nil {
		return nil
	}

	return &initiativeFacts{id: initiativeKey.ID, findings: findings}
}

// adviceFindings reports to auditors the service users' advice that was not answered in time. All such advice on one
// agenda item in one session is merged into a single finding.
func (facts *Reading) adviceFindings(from, to, asOf time.Time) []Finding {
	type discussionKey struct{ item, session string }
	type adviserKey struct{ item, session, participant string }
	var findings []Finding
	findingIndexes := map[discussionKey]int{}
	countedAdvisers := map[adviserKey]bool{}
	for _, advice := range facts.advice {
		isOverdue := !advice.answered && asOf.Sub(advice.At) > AnswerWithin
		if !isOverdue || !advice.authorIsUser.get(Broad) || !inPeriod(advice.At, from, to) {
			continue
		}

		key := discussionKey{advice.Item, advice.Session}
		if _, ok := findingIndexes[key]; !ok {
			findingIndexes[key] = len(findings)
			findings = append(findings, Finding{
				Code: AdviceUnanswered, Item: advice.Item, At: advice.At, Decisions: slices.Clone(advice.decisions),
			})
		}

		finding := &findings[findingIndexes[key]]
		finding.Evidence = append(finding.Evidence, advice.Seq)
		adviser := adviserKey{advice.Item, advice.Session, advice.By}
		if !countedAdvisers[adviser] {
			countedAdvisers[adviser] = true
			finding.People++
		}
	}

	return findings
}
