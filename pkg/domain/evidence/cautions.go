package evidence

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/role"
)

// This file computes cautions: warnings about patterns that the headline (the median role of service users in a period)
// does not show. docs/rules/figures.md gives the reason for each threshold, and examples/recompute.py repeats the
// computation from exported files.

// CautionCode identifies a kind of caution: a warning that is shown with the median role of service users. The codes
// must not change, because clients translate them.
type CautionCode string

// The kinds of cautions. "Users" are service users. CautionCodes gives the display order.
const (
	NoRole          CautionCode = "no_role"          // the users' median role is None
	NotInvited      CautionCode = "not_invited"      // the role is higher in the decisions to which users were invited
	ProposalsFailed CautionCode = "proposals_failed" // most agenda items that users proposed failed
	FewProposals    CautionCode = "few_proposals"    // users proposed almost no agenda items
	Vetoed          CautionCode = "vetoed"           // others vetoed or refused many decisions
	Deferred        CautionCode = "deferred"         // many votes ended without a decision
	Unanswered      CautionCode = "unanswered"       // most of the users' advice got no answer
	MostlyNotDone   CautionCode = "not_carried_out"  // most decisions that were due were not implemented
	NoDueDate       CautionCode = "no_due_date"      // most adopted decisions have no due date and no result
	Reversed        CautionCode = "reversed"         // many adopted decisions were reversed or replaced
	FewUsers        CautionCode = "few_users"        // users were often a token minority of the voters
	NewUsers        CautionCode = "new_users"        // at most meetings, no user had attended before
	LowWeightVotes  CautionCode = "light_votes"      // the users' votes often weighed less than the others'
	FewTurns        CautionCode = "few_turns"        // users almost never spoke
	Abstained       CautionCode = "abstained"        // all users often abstained
	Outvoted        CautionCode = "outvoted"         // users lost most votes in which professionals disagreed
	LeftOut         CautionCode = "left_out"         // many votes lack the data that are needed for a role
	Unrecorded      CautionCode = "unrecorded"       // participants reported decisions taken outside Tavolo
	OneMeeting      CautionCode = "one_meeting"      // most decisions were taken in a single meeting
	SameMeeting     CautionCode = "same_meeting"     // imported meetings look like copies of each other
	DecidedAlone    CautionCode = "decided_alone"    // a single non-user took many decisions
	Fragile         CautionCode = "fragile"          // a robustness check gives a lower role than the median
	TotalsOnly      CautionCode = "totals_only"      // many votes were imported late and without ballots
	ScopeChanged    CautionCode = "relabelled"       // a group changed its scope after its decisions
	FrequentFinding CautionCode = "frequent_finding" // many votes share the same procedural finding
)

// CautionCodes lists all kinds of cautions, the most serious first.
var CautionCodes = []CautionCode{
	NoRole, NotInvited, ProposalsFailed, Vetoed, Outvoted, MostlyNotDone, Reversed, FewUsers, LowWeightVotes, Abstained,
	SameMeeting, Fragile, DecidedAlone, Unrecorded, LeftOut, Deferred, OneMeeting, TotalsOnly, ScopeChanged,
	FrequentFinding, Unanswered, NewUsers, NoDueDate, FewProposals, FewTurns,
}

// Caution is a warning about a pattern that the service users' median role hides, with the supporting numbers.
type Caution struct {
	Code CautionCode
	// Subject is the code of the robustness check (for Fragile) or of the finding (for FrequentFinding).
	Subject string
	// Share is the share of the relevant cases that show the pattern, or zero if withheld for privacy.
	Share Share
	// NonUserShare is the failure rate of the proposals by people who are not service users, for comparison. It is set
	// only if Code is ProposalsFailed.
	NonUserShare Share
	// Role is the median role that the robustness check gives, if Code is Fragile or NotInvited.
	Role role.Role
	// Initiative is the id of the group that the robustness check leaves out, if any.
	Initiative string
	// Decisions and Items list the full ids of the decisions and agenda items that show the pattern. They are empty if
	// they would reveal how people voted or which items they marked as important.
	Decisions, Items []string
}

const (
	// minCases is the smallest sample from which a share can raise a warning.
	minCases = 5
	// maxUsualVotesPerMeeting is the largest number of votes that is still normal for one meeting.
	maxUsualVotesPerMeeting = 5
)

// atLeastAThird reports whether s is at least one third and is based on at least minCases cases.
func atLeastAThird(s Share) bool { return s.Whole >= minCases && 3*s.Part >= s.Whole }

// atLeastHalf reports whether s is at least one half and is based on at least minCases cases.
func atLeastHalf(s Share) bool { return s.Whole >= minCases && 2*s.Part >= s.Whole }

// moreThanHalf reports whether s is more than one half and is based on at least minCases cases.
func moreThanHalf(s Share) bool { return s.Whole >= minCases && 2*s.Part > s.Whole }

// moreThanTwoThirds reports whether s is more than two thirds and is based on at least minCases cases.
func moreThanTwoThirds(s Share) bool { return s.Whole >= minCases && 3*s.Part > 2*s.Whole }

// nearlyAll reports whether s is at least 95%.
func nearlyAll(s Share) bool { return 20*s.Part >= 19*s.Whole }

// atLeastOne reports whether the numerator of s is not zero.
func atLeastOne(s Share) bool { return s.Part > 0 }

// threeOrMore reports whether the numerator of s is at least three (role.LeastIncluded).
func threeOrMore(s Share) bool { return s.Part >= role.LeastIncluded }

// significantShare returns a test for a share. The share must pass isLargeEnough, and must be significantly higher than
// baselineRate, the rate expected in a group without problems.
func significantShare(isLargeEnough func(Share) bool, baselineRate float64) func(Share) bool {
	return func(s Share) bool { return isLargeEnough(s) && s.exceeds(baselineRate) }
}

// These predicates report whether a share is high enough to raise a caution (a warning next to the median role). Each
// combines a minimum size with a significance test against a baseline rate; see docs/rules/figures.md.
var (
	isOftenOverruled = significantShare(atLeastAThird, 1.0/10)    // decisions that were vetoed or reversed
	isOftenFlawed    = significantShare(atLeastAThird, 1.0/5)     // votes with a procedural flaw
	isOftenWeak      = significantShare(atLeastHalf, 1.0/5)       // votes with few users, low weights or no ballots
	isMostlyMissed   = significantShare(moreThanHalf, 1.0/3)      // missed due dates, or meetings with only new users
	isMostlyOmitted  = significantShare(moreThanTwoThirds, 1.0/2) // missing due dates or missing answers
	isOftenBypassed  = significantShare(threeOrMore, 1.0/20)      // decisions that bypassed the group

	othersDominateAgenda     = significantShare(nearlyAll, 3.0/4) // agenda items proposed by non-users
	othersDominateDiscussion = significantShare(nearlyAll, 4.0/5) // contributions made by non-users
)

// cautionPattern defines a caution that is raised when too large a share of votes has some property.
type cautionPattern struct {
	code CautionCode
	// subject is the code of the finding that the caution is about, if any.
	subject   string
	appliesTo func(*Vote) bool // selects the votes to examine
	matches   func(*Vote) bool // reports whether an examined vote has the property
	isEnough  func(Share) bool // reports whether the share of matching votes raises the caution
}

// hasEffect returns a predicate that selects the votes whose Effect is one of the given values.
func hasEffect(effects ...Effect) func(*Vote) bool {
	return func(v *Vote) bool { return slices.Contains(effects, v.Effect) }
}

// isInForce reports whether the vote adopted a decision that is still in force.
func isInForce(v *Vote) bool { return v.Effect != EffectNotAdopted }

// wasAdopted reports whether the vote's decision is in force, or was until it was reversed.
func wasAdopted(v *Vote) bool { return isInForce(v) || v.Traits.Has(WasReversed) }

// usersCouldVote reports whether v counts towards the median role and a service user was entitled to vote in it.
func usersCouldVote(v *Vote) bool { return v.IsInMedian() && v.Traits.Has(UsersCouldVote) }

// isDeferred reports whether the vote ended without a decision.
func isDeferred(v *Vote) bool { return v.Reason == role.NoDecision }

// isLeftOut reports whether the vote is excluded from the median role because data are missing.
func isLeftOut(v *Vote) bool { return !v.IsInMedian() && !isDeferred(v) }

// generalCautionPatterns defines the cautions (warnings) that are checked whatever the service users' median role is.
var generalCautionPatterns = []cautionPattern{
	{code: Vetoed, appliesTo: (*Vote).IsInMedian, matches: hasTrait(WasVetoed), isEnough: isOftenOverruled},
	{code: Deferred, appliesTo: anyVote, matches: isDeferred, isEnough: isOftenFlawed},
	{code: MostlyNotDone, appliesTo: hasEffect(EffectDone, EffectNotDone), matches: hasEffect(EffectNotDone),
		isEnough: isMostlyMissed},
	{code: NoDueDate, appliesTo: isInForce, matches: hasEffect(EffectUndated), isEnough: isMostlyOmitted},
	{code: Reversed, appliesTo: wasAdopted, matches: hasTrait(WasReversed), isEnough: isOftenOverruled},
	{code: FewUsers, appliesTo: usersCouldVote, matches: hasTrait(HasFewUsers), isEnough: isOftenWeak},
	{code: LowWeightVotes, appliesTo: usersCouldVote, matches: hasTrait(HasLowWeightVotes), isEnough: isOftenWeak},
	{code: LeftOut, appliesTo: anyVote, matches: isLeftOut, isEnough: isOftenFlawed},
	{code: TotalsOnly, appliesTo: (*Vote).IsInMedian, matches: hasTrait(HasTotalsOnly), isEnough: isOftenWeak},
	{code: ScopeChanged, appliesTo: anyVote, matches: hasTrait(WasRelabelled), isEnough: atLeastOne},
}

// Cautions returns the warnings to show next to the service users' median role in a period, the most serious first.
// checks are the robustness checks that data.Checks returns.
func Cautions(data PeriodData, checks []Check) []Caution {
	medianRole := data.Roles().Median()
	cautions := slices.Concat(
		data.roleCautions(medianRole, checks), data.robustnessCautions(medianRole, checks), data.agendaCautions(medianRole),
		data.voiceCautions(medianRole), data.ballotCautions(), data.meetingCautions(),
		data.checkPatterns(generalCautionPatterns...),
	)

	for _, code := range procedureFindings {
		hasFinding := func(v *Vote) bool { return slices.Contains(v.Findings, code) }
		pattern := cautionPattern{
			code: FrequentFinding, subject: string(code),
			appliesTo: anyVote, matches: hasFinding, isEnough: isOftenFlawed,
		}
		cautions = append(cautions, data.checkPatterns(pattern)...)
	}

	slices.SortStableFunc(cautions, func(a, b Caution) int {
		return slices.Index(CautionCodes, a.Code) - slices.Index(CautionCodes, b.Code)
	})
	return cautions
}

// checkPatterns returns a caution (a warning) for each pattern that occurs in a large enough share of the votes.
func (r PeriodData) checkPatterns(patterns ...cautionPattern) (cautions []Caution) {
	for _, pattern := range patterns {
		var share Share
		for i := range r.Votes {
			if v := &r.Votes[i]; pattern.appliesTo(v) {
				share.addCase(pattern.matches(v))
			}
		}

		if pattern.isEnough(share) {
			decisions := r.decisionIDs(func(v *Vote) bool { return pattern.appliesTo(v) && pattern.matches(v) })
			cautions = append(cautions, Caution{
				Code: pattern.code, Subject: pattern.subject, Share: share, Decisions: decisions,
			})
		}
	}

	return cautions
}

// decisionIDs returns the full ids of the votes for which keep returns true, the most recently closed first.
func (r PeriodData) decisionIDs(keep func(*Vote) bool) (ids []string) {
	var votes []*Vote
	for i := range r.Votes {
		if keep(&r.Votes[i]) {
			votes = append(votes, &r.Votes[i])
		}
	}

	slices.SortStableFunc(votes, func(a, b *Vote) int { return b.ClosedAt.Compare(a.ClosedAt) })
	for _, v := range votes {
		ids = append(ids, v.Decision)
	}

	return ids
}

// rank orders the roles by strength: None is 0, Consultative 1 and Decisive 2. Other and "" are -1.
func rank(r role.Role) int {
	return slices.Index([]role.Role{role.None, role.Consultative, role.Decisive}, r)
}

// roleCautions returns at most one warning about the service users' median role. It warns if the role is low because
// they were not invited, if they had no role, or if a decisive role hides decisions that one person took alone.
func (r PeriodData) roleCautions(medianRole role.Role, checks []Check) []Caution {
	always := func(Share) bool { return true }
	onlyInvitedIndex := slices.IndexFunc(checks, func(c Check) bool { return c.Code == OnlyInvited })
	roleWhenInvited := checks[onlyInvitedIndex].Roles.Median()
	isHigherWhenInvited := rank(roleWhenInvited) > rank(medianRole) && rank(roleWhenInvited) > rank(role.None)

	switch {
	case isHigherWhenInvited:
		notInvited := func(v *Vote) bool { return !isInvited(v) }
		cautions := r.checkPatterns(cautionPattern{
			code: NotInvited, appliesTo: (*Vote).IsInMedian, matches: notInvited, isEnough: always,
		})
		cautions[0].Role = roleWhenInvited // exists, because isEnough is always true
		return cautions
	case medianRole == role.None:
		hadNoRole := func(v *Vote) bool { return v.Role == role.None }
		return r.checkPatterns(cautionPattern{
			code: NoRole, appliesTo: (*Vote).IsInMedian, matches: hadNoRole, isEnough: always,
		})
	case medianRole == role.Decisive:
		return r.decidedAloneCautions()
	}

	return nil
}

// decidedAloneCautions returns the warning DecidedAlone if too many decisions were taken by a single person who is not
// a service user. Their share must be at least a fifth, and must be statistically significant.
func (r PeriodData) decidedAloneCautions() []Caution {
	var aloneIgnoringAdvice Share // decided by one person, who did not adopt the users' advice
	for i := range r.Votes {
		if v := &r.Votes[i]; v.IsInMedian() {
			aloneIgnoringAdvice.addCase(v.Traits.Has(WasDecidedAlone) && v.Reason != role.AdviceAdopted)
		}
	}

	const baselineRate = 1.0 / 10 // expected in a group without problems
	isTooMany := func(decidedAlone Share) bool {
		isAtLeastAFifth := 5*decidedAlone.Part >= decidedAlone.Whole
		isSignificant := threeOrMore(decidedAlone) && decidedAlone.exceeds(baselineRate)
		// Ignoring advice is tested against a lower baseline, so fewer such decisions suffice.
		isSignificant = isSignificant || isOftenBypassed(aloneIgnoringAdvice)
		return isAtLeastAFifth && isSignificant
	}

	return r.checkPatterns(cautionPattern{
		code: DecidedAlone, appliesTo: (*Vote).IsInMedian, matches: hasTrait(WasDecidedAlone), isEnough: isTooMany,
	})
}

// robustnessCautions returns a warning for each robustness check that contradicts the service users' median role. A
// check recounts the roles in another way, for example once per meeting. It contradicts the median if users had that
// role or a higher one in at most a third of its cases, and chance does not explain this.
func (r PeriodData) robustnessCautions(medianRole role.Role, checks []Check) (cautions []Caution) {
	if rank(medianRole) <= rank(role.None) { // no check can give a lower role
		return nil
	}

	overallShare := r.Roles().ShareAtLeast(medianRole)
	for _, check := range checks {
		checkShare, checkMedian := check.Roles.ShareAtLeast(medianRole), check.Roles.Median()
		isAboveAThird := 3*checkShare.Part > checkShare.Whole
		hasTooFewCases := checkMedian == ""
		if hasTooFewCases || isAboveAThird || check.canBeChance(checkShare, overallShare) {
			continue
		}

		caution := Caution{
			Code: Fragile, Subject: string(check.Code), Share: checkShare, Role: checkMedian, Initiative: check.Initiative,
		}
		if check.Code != OnlyMarked { // listing these decisions would reveal which items users marked as important
			caution.Decisions = r.decisionIDs(func(v *Vote) bool {
				return v.IsInMedian() && rank(v.Role) < rank(medianRole) && check.includes(v)
			})
		}
		cautions = append(cautions, caution)
	}

	return cautions
}

// canBeChance reports whether a robustness check's low result could be due to chance. checkShare is the share of the
// check's cases in which service users had at least their median role. overallShare is the same share among all
// decisions.
func (c Check) canBeChance(checkShare, overallShare Share) bool {
	switch c.Code {
	case OnlyMarked, PerItem: // no random sample: OnlyMarked has the items that users chose, and PerItem has all items
		return false
	case PerMeeting:
		return checkShare.Whole < minCases
	}

	return !checkShare.fallsShortOf(overallShare)
}

// includes reports whether the vote is among those that the robustness check c recounts. It must not be used for the
// checks OnlyMarked and OnlyInvited, whose filters it does not apply.
func (c Check) includes(v *Vote) bool {
	switch c.Code {
	case OnlyHeldLive:
		return v.HeldLive
	case OnlyPlanning:
		return v.Traits.Has(InPlanningGroup)
	case LaterHalf:
		return !v.ClosedAt.Before(c.since)
	case WithoutGroup: // c.Initiative is the group to leave out
		return v.Initiative != c.Initiative
	}

	return true
}

// agendaCautions returns up to two warnings about agenda items: ProposalsFailed if too many of the service users'
// proposals failed, and FewProposals if they proposed almost nothing.
func (r PeriodData) agendaCautions(medianRole role.Role) (cautions []Caution) {
	var proposedByUsers, userFailureRate, othersFailureRate Share
	var failedItems []string
	isFailedItem := map[string]bool{}
	for _, proposal := range r.Proposals {
		proposedByUsers.addCase(proposal.ByUser)
		if proposal.Result == ProposalStillOpen {
			continue
		}

		hasFailed := proposal.Result == ProposalFailed
		if !proposal.ByUser {
			othersFailureRate.addCase(hasFailed)
			continue
		}

		userFailureRate.addCase(hasFailed)
		if hasFailed {
			failedItems = append(failedItems, proposal.Item)
			isFailedItem[proposal.Item] = true
		}
	}

	if failTooOften(userFailureRate, othersFailureRate) {
		decisions := r.decisionIDs(func(v *Vote) bool { return isFailedItem[v.Item] })
		cautions = append(cautions, Caution{
			Code: ProposalsFailed, Share: userFailureRate, NonUserShare: othersFailureRate,
			Items: failedItems, Decisions: decisions,
		})
	}

	proposedByOthers := proposedByUsers.complement()
	if othersDominateAgenda(proposedByOthers) && medianRole != role.None { // for None, the warning NoRole suffices
		cautions = append(cautions, Caution{Code: FewProposals, Share: proposedByUsers})
	}

	return cautions
}

// failTooOften reports whether the service users' proposals fail unusually often. users and others are the failure
// rates of the two groups. The users' rate must be at least two thirds, and significantly higher than the others'.
func failTooOften(users, others Share) bool {
	isBelowTwoThirds := 3*users.Part < 2*users.Whole
	if users.Whole < minCases || isBelowTwoThirds {
		return false
	}

	// If the others made few proposals, or all of theirs failed, compare with one half instead.
	if others.Whole < minCases || others.Part == others.Whole {
		return users.exceeds(1.0 / 2)
	}

	userSuccessRate, overallSuccessRate := users.complement(), users.plus(others).complement()
	return userSuccessRate.fallsShortOf(overallSuccessRate)
}

// voiceCautions returns up to three warnings: service users rarely speak, rarely get answers to their advice, or rarely
// return to a later meeting.
func (r PeriodData) voiceCautions(medianRole role.Role) (cautions []Caution) {
	turnsOfOthers := r.TurnShare.complement()
	if othersDominateDiscussion(turnsOfOthers) && medianRole != role.None { // for None, the warning NoRole suffices
		cautions = append(cautions, Caution{Code: FewTurns, Share: r.TurnShare})
	}

	if unanswered := r.Advice.Answered.complement(); isMostlyOmitted(unanswered) {
		var items []string
		for _, advice := range r.Advice.Unanswered {
			items = append(items, advice.Item)
		}
		cautions = append(cautions, Caution{Code: Unanswered, Share: unanswered, Items: slices.Compact(items)})
	}

	if isMostlyMissed(r.AllNewUsersShare) { // at most meetings, no service user had attended before
		cautions = append(cautions, Caution{Code: NewUsers, Share: r.AllNewUsersShare})
	}

	return cautions
}

// ballotCautions returns up to two warnings about the service users' ballots: Outvoted if they mostly lost the votes in
// which professionals disagreed, and Abstained if they mostly abstained.
func (r PeriodData) ballotCautions() (cautions []Caution) {
	if caution, isRaised := r.bandCaution(Outvoted, VotesWon, BandLow); isRaised {
		caution.Share = caution.Share.complement() // show the votes lost instead of the votes won
		cautions = append(cautions, caution)
	}
	if caution, isRaised := r.bandCaution(Abstained, AllAbstained, BandHigh); isRaised {
		cautions = append(cautions, caution)
	}
	return cautions
}

// bandCaution returns a warning with the given code if a statistic on ballots (measure) is mostly bad. r.Ballots rates
// the statistic as low, middle or high for one or more time spans. More than half of them must have the rating badBand.
func (r PeriodData) bandCaution(code CautionCode, measure Measure, badBand Band) (caution Caution, isRaised bool) {
	spans := filter(r.Ballots, func(s *BallotSpan) bool { return s.Measure == measure })
	badSpans := filter(spans, func(s *BallotSpan) bool { return s.Band == badBand })
	if 2*len(badSpans) <= len(spans) {
		return Caution{}, false
	}

	caution.Code = code
	if len(spans) == 1 { // the numbers of several spans are not combined
		caution.Share, caution.Decisions = spans[0].Share, spans[0].decisions
	}
	return caution, true
}

// meetingCautions returns up to three warnings: most decisions come from one meeting, meetings look like copies of each
// other, or participants reported decisions taken outside Tavolo.
func (r PeriodData) meetingCautions() (cautions []Caution) {
	rolesBySession := r.rolesBy(func(v *Vote) string { return v.Session })
	decisionCount := r.Roles().Cases()
	evenShare := 1 / float64(max(len(rolesBySession), 2)) // of one meeting, if decisions were spread evenly; at most 1/2
	holdsMostDecisions := significantShare(moreThanHalf, evenShare)
	for id, roles := range rolesBySession { // the map order does not matter, because only one meeting can hold a majority
		share := Share{roles.Cases(), decisionCount}
		if share.Part > maxUsualVotesPerMeeting && holdsMostDecisions(share) {
			decisions := r.decisionIDs(func(v *Vote) bool { return v.IsInMedian() && v.Session == id })
			cautions = append(cautions, Caution{Code: OneMeeting, Share: share, Decisions: decisions})
		}
	}

	if copies := r.copiedMeetings(); len(copies) > 0 {
		decisions := r.decisionIDs(func(v *Vote) bool { return v.IsInMedian() && copies[v.Session] })
		share := Share{len(copies), len(rolesBySession)}
		cautions = append(cautions, Caution{Code: SameMeeting, Share: share, Decisions: decisions})
	}

	takenOutside := Share{Part: r.UnrecordedDecisions, Whole: r.UnrecordedDecisions + len(r.Votes)}
	if isOftenBypassed(takenOutside) {
		cautions = append(cautions, Caution{Code: Unrecorded, Share: takenOutside})
	}

	return cautions
}

// copiedMeetings returns the ids of the imported meetings that look like copies of another meeting, because their votes
// have the same times, outcomes, roles and voting power.
func (r PeriodData) copiedMeetings() map[string]bool {
	voteKeysBySession := r.simultaneousImportedVotes()
	sessionsByFingerprint := map[string][]string{}
	for session, voteKeys := range voteKeysBySession {
		slices.Sort(voteKeys)
		fingerprint := strings.Join(voteKeys, "\n")
		sessionsByFingerprint[fingerprint] = append(sessionsByFingerprint[fingerprint], session)
	}

	copies := map[string]bool{}
	for _, sessions := range sessionsByFingerprint {
		// Two groups that meet at the same hour can have one or two equal votes by chance.
		areTwoGroups := len(sessions) == 2 && initiativeOf(sessions[0]) != initiativeOf(sessions[1])
		voteCount := len(voteKeysBySession[sessions[0]])
		isCoincidence := areTwoGroups && voteCount < role.LeastIncluded
		if len(sessions) == 1 || isCoincidence {
			continue
		}

		for _, session := range sessions {
			copies[session] = true
		}
	}

	return copies
}

// simultaneousImportedVotes finds the few imported meetings that could be copies: each of their votes closed in the
// same second as a vote of another meeting. It returns their votes by session id, encoded as comparable strings.
func (r PeriodData) simultaneousImportedVotes() (voteKeysBySession map[string][]string) {
	// Working groups are exempt, because they meet in parallel.
	isCandidate := func(v *Vote) bool { return v.IsInMedian() && !v.HeldLive && !v.Traits.Has(InWorkingGroup) }

	firstSessionByTime, isSharedTime := map[int64]string{}, map[int64]bool{}
	for i := range r.Votes {
		if v := &r.Votes[i]; isCandidate(v) {
			at := v.ClosedAt.Unix()
			if firstSession, seen := firstSessionByTime[at]; !seen {
				firstSessionByTime[at] = v.Session
			} else if firstSession != v.Session {
				isSharedTime[at] = true
			}
		}
	}

	voteKeysBySession = map[string][]string{}
	hasUniqueTime := map[string]bool{} // by session id
	for i := range r.Votes {
		switch v := &r.Votes[i]; {
		case !isCandidate(v): // skip
		case isSharedTime[v.ClosedAt.Unix()]:
			voteKey := fmt.Sprint(v.ClosedAt.Unix(), wasAdopted(v), v.Reason, v.Power)
			voteKeysBySession[v.Session] = append(voteKeysBySession[v.Session], voteKey)
		default:
			hasUniqueTime[v.Session] = true
		}
	}

	maps.DeleteFunc(voteKeysBySession, func(session string, _ []string) bool { return hasUniqueTime[session] })
	return voteKeysBySession
}
