package evidence

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/internal/caution"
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
	NoRole          CautionCode = "no_role"
	NotInvited      CautionCode = "not_invited"      // service users' role is lower because they were not invited
	ProposalsFailed CautionCode = "proposals_failed" // most agenda items that users proposed failed
	FewProposals    CautionCode = "few_proposals"    // users proposed almost no agenda items
	Vetoed          CautionCode = "vetoed"
	Deferred        CautionCode = "deferred" // many questions were put off or otherwise left undecided
	Unanswered      CautionCode = "unanswered"
	MostlyNotDone   CautionCode = "not_carried_out" // most decisions that were due were not implemented
	NoDueDate       CautionCode = "no_due_date"     // most adopted decisions have no due date and no result
	Reversed        CautionCode = "reversed"
	FewUsers        CautionCode = "few_users"   // service users were often a tiny minority of the voters
	NewUsers        CautionCode = "new_users"   // at most meetings, no user had attended before
	LowWeightVotes  CautionCode = "light_votes" // service users' votes were often "lighter": they had less weight
	FewTurns        CautionCode = "few_turns"
	Abstained       CautionCode = "abstained"        // in many votes, every service user abstained
	Outvoted        CautionCode = "outvoted"         // users lost most votes in which professionals disagreed
	LeftOut         CautionCode = "left_out"         // many votes are left out of the statistics for missing data
	Unrecorded      CautionCode = "unrecorded"       // participants reported decisions that Tavolo has no record of
	OneMeeting      CautionCode = "one_meeting"      // most decisions were taken in a single meeting
	SameMeeting     CautionCode = "same_meeting"     // the same meeting seems to have been imported more than once
	DecidedAlone    CautionCode = "decided_alone"    // a single non-user took many decisions
	Fragile         CautionCode = "fragile"          // service users' role is weaker when counted in another way
	TotalsOnly      CautionCode = "totals_only"      // many votes have only totals, from minutes imported late
	ScopeChanged    CautionCode = "relabelled"       // a group relabelled itself with a new scope after deciding
	FrequentFinding CautionCode = "frequent_finding" // the same flaw, such as closing early, affects many votes
	SideSwitched    CautionCode = "side_changed"     // a voter's side was replaced just before a vote
	Denied          CautionCode = "denied"           // members denied that an agreement happened as recorded
	UsersAbsent     CautionCode = "users_absent"     // users had a decisive role at meetings that none of them attended
	NotDiscussed    CautionCode = "not_discussed"
	NotDecided      CautionCode = "not_decided"
	NotAdopted      CautionCode = "not_adopted"
	NotInTime       CautionCode = "not_in_time"
	NotSeen         CautionCode = "not_seen" // most decisions were reported as done on one day, and users have not seen them
)

// CautionCodes lists all kinds of cautions, the most serious first.
var CautionCodes = func() (codes []CautionCode) {
	for _, code := range caution.Codes {
		codes = append(codes, CautionCode(code))
	}
	return codes
}()

// Caution is a warning that is shown with the service users' overall role, for example that many decisions were vetoed.
type Caution struct {
	Code CautionCode
	// Subject names the robustness check that failed, or the frequent flaw. It is empty for other kinds of warnings.
	Subject string
	// Share says how often the problem occurred, such as 4 of 10 votes vetoed. It is zero if withheld for privacy.
	Share Share
	// NonUserShare is the failure rate of the proposals by people who are not service users, for comparison. It is set
	// only if Code is ProposalsFailed.
	NonUserShare Share
	// Role is the service users' median role when counted in another way. Only two kinds of warnings set it: Fragile
	// and NotInvited.
	Role role.Role
	// Initiative is set if the service users' role depends on a single group. It is that group's id.
	Initiative string
	// Decisions and Items list the full ids of the decisions and agenda items that caused the warning. They are empty
	// if they would reveal how people voted or which items they marked as important.
	Decisions, Items []string
	// Step is where on the items' path the caution arises, or empty. Pages show those of one step as one caution.
	Step Step
	// FollowedGroup is true for DecidedAlone if each decision behind it followed the group. Pages then omit it.
	FollowedGroup bool
}

const (
	// minCases is the smallest sample from which a share can raise a warning.
	minCases = 5
	// maxUsualVotesPerMeeting is the largest number of votes that is still normal for one meeting.
	maxUsualVotesPerMeeting = 5
)

func atLeastAThird(s Share) bool { return s.Whole >= minCases && 3*s.Part >= s.Whole }

func atLeastHalf(s Share) bool { return s.Whole >= minCases && 2*s.Part >= s.Whole }

func moreThanHalf(s Share) bool { return s.Whole >= minCases && 2*s.Part > s.Whole }

func moreThanTwoThirds(s Share) bool { return s.Whole >= minCases && 3*s.Part > 2*s.Whole }

func nearlyAll(s Share) bool { return 20*s.Part >= 19*s.Whole }

func atLeastOne(s Share) bool { return s.Part > 0 }

// hasThreeMatches reports whether s has at least three matching cases, the same minimum that a median role needs.
func hasThreeMatches(s Share) bool { return s.Part >= role.LeastIncluded }

// thresholdTest returns a predicate for a share. The share must pass isLargeEnough, and must be significantly higher
// than baselineRate, the rate expected in a group without problems.
func thresholdTest(isLargeEnough func(Share) bool, baselineRate float64) func(Share) bool {
	return func(s Share) bool { return isLargeEnough(s) && s.exceeds(baselineRate) }
}

// These functions report whether a share is high enough for a warning. The first argument is the minimum share. The
// second is the normal rate, which the share must exceed significantly; see docs/rules/figures.md.
var (
	overruledRateTest = thresholdTest(atLeastAThird, 1.0/10)    // vetoes or reversals; 1 in 10 is normal
	flawedRateTest    = thresholdTest(atLeastAThird, 1.0/5)     // flawed votes; 1 in 5 is normal
	weakVoteRateTest  = thresholdTest(atLeastHalf, 1.0/5)       // votes with few users, low weights or no ballots
	majorityRateTest  = thresholdTest(moreThanHalf, 1.0/3)      // missed due dates, or users who never attended before
	omissionRateTest  = thresholdTest(moreThanTwoThirds, 1.0/2) // no due date or no answer; half is normal
	bypassRateTest    = thresholdTest(hasThreeMatches, 1.0/20)  // the group was bypassed; 1 in 20 is normal

	agendaDominanceTest   = thresholdTest(nearlyAll, 3.0/4) // others propose almost all items; 3 in 4 is normal
	speakingDominanceTest = thresholdTest(nearlyAll, 4.0/5) // others do almost all the talking; 4 in 5 is normal
)

// warningRule defines when to warn: if too large a share of votes has a problem, such as a veto.
type warningRule struct {
	code CautionCode
	// subject names the flaw, such as "closed_early", if the warning is about a frequent procedural flaw.
	subject    string
	appliesTo  func(*Vote) bool
	hasProblem func(*Vote) bool
	warnIf     func(Share) bool
}

func hasEffect(effects ...Effect) func(*Vote) bool {
	return func(v *Vote) bool { return slices.Contains(effects, v.Effect) }
}

// isInForce reports whether the vote's decision is in force. EffectNotAdopted also covers overturned decisions.
func isInForce(v *Vote) bool { return v.Effect != EffectNotAdopted }

// canHaveDueDate leaves out a decision of others without one, because no meeting is asked for it.
func canHaveDueDate(v *Vote) bool {
	return isInForce(v) && (v.Effect != EffectUndated || !v.Traits.Has(WasDecidedElsewhere))
}

func wasAdopted(v *Vote) bool { return isInForce(v) || v.Traits.Has(WasReversed) }

func usersCouldVote(v *Vote) bool { return v.CountsInRoleStats() && v.Traits.Has(UsersCouldVote) }

func endedUndecided(v *Vote) bool { return v.Reason == role.NoDecision }

// lacksData reports whether the statistics exclude the vote for missing data. The only other reason for excluding a
// vote is that it ended undecided.
func lacksData(v *Vote) bool { return !v.CountsInRoleStats() && !endedUndecided(v) }

// generalWarningRules defines the warnings that are always checked, however strong the service users' role is.
var generalWarningRules = []warningRule{
	{code: Vetoed, appliesTo: (*Vote).CountsInRoleStats, hasProblem: hasTrait(WasVetoed), warnIf: overruledRateTest},
	{code: Deferred, appliesTo: anyVote, hasProblem: endedUndecided, warnIf: flawedRateTest},
	{code: MostlyNotDone, appliesTo: hasEffect(EffectDone, EffectNotDone), hasProblem: hasEffect(EffectNotDone),
		warnIf: majorityRateTest},
	{code: NoDueDate, appliesTo: canHaveDueDate, hasProblem: hasEffect(EffectUndated), warnIf: omissionRateTest},
	{code: Reversed, appliesTo: wasAdopted, hasProblem: hasTrait(WasReversed), warnIf: overruledRateTest},
	{code: FewUsers, appliesTo: usersCouldVote, hasProblem: hasTrait(HasFewUsers), warnIf: weakVoteRateTest},
	{code: LowWeightVotes, appliesTo: usersCouldVote, hasProblem: hasTrait(HasLowWeightVotes),
		warnIf: weakVoteRateTest},
	{code: UsersAbsent, appliesTo: isDecisive, hasProblem: hasTrait(UsersWereAbsent), warnIf: weakVoteRateTest},
	{code: LeftOut, appliesTo: anyVote, hasProblem: lacksData, warnIf: flawedRateTest},
	{code: TotalsOnly, appliesTo: (*Vote).CountsInRoleStats, hasProblem: hasTrait(WasLateTotalsImport),
		warnIf: weakVoteRateTest},
	{code: ScopeChanged, appliesTo: anyVote, hasProblem: hasTrait(ScopeChangedLater), warnIf: atLeastOne},
	{code: SideSwitched, appliesTo: anyVote, hasProblem: hasTrait(HadSideChange), warnIf: atLeastOne},
	{code: Denied, appliesTo: hasTrait(WasAgreement), hasProblem: hasTrait(WasDenied), warnIf: atLeastOne},
}

// Cautions returns the warnings to show next to the service users' median role (none, consultative or decisive) in a
// period. The most serious warning comes first. checks are the robustness checks that data.Checks returns.
func Cautions(data PeriodData, checks []Check) []Caution {
	medianRole := data.Roles().Median()
	cautions := slices.Concat(
		data.roleCautions(medianRole, checks), data.robustnessCautions(medianRole, checks), data.agendaCautions(medianRole),
		data.participationCautions(medianRole), data.ballotCautions(), data.meetingCautions(),
		data.pathCautions(), data.applyWarningRules(generalWarningRules...),
	)

	for _, code := range proceduralFlaws {
		hasFlaw := func(v *Vote) bool { return slices.Contains(v.Findings, code) }
		frequentFlawRule := warningRule{
			code: FrequentFinding, subject: string(code),
			appliesTo: anyVote, hasProblem: hasFlaw, warnIf: flawedRateTest,
		}
		cautions = append(cautions, data.applyWarningRules(frequentFlawRule)...)
	}

	for i := range cautions {
		cautions[i].Step = data.stepOf(cautions[i].Code)
	}
	slices.SortStableFunc(cautions, func(a, b Caution) int {
		return slices.Index(CautionCodes, a.Code) - slices.Index(CautionCodes, b.Code)
	})
	return cautions
}

func (r PeriodData) applyWarningRules(rules ...warningRule) (cautions []Caution) {
	for _, rule := range rules {
		if problemRate := r.shareOfVotes(rule.appliesTo, rule.hasProblem); rule.warnIf(problemRate) {
			decisions := r.decisionIDs(func(v *Vote) bool { return rule.appliesTo(v) && rule.hasProblem(v) })
			cautions = append(cautions, Caution{
				Code: rule.code, Subject: rule.subject, Share: problemRate, Decisions: decisions,
			})
		}
	}

	return cautions
}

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

// roleCautions returns at most one warning about the service users' median role (none, consultative or decisive). The
// possible warnings are, in order: their role is higher in the decisions they were invited to; they had no role; or
// their role is decisive, but one person took many decisions alone. recounts holds the roles counted in other ways.
func (r PeriodData) roleCautions(medianRole role.Role, recounts []Check) []Caution {
	always := func(Share) bool { return true }
	recountIndex := slices.IndexFunc(recounts, func(c Check) bool { return c.Code == OnlyInvited })
	userRoleIfInvited := recounts[recountIndex].Roles.Median()
	usersGainRoleIfInvited := rank(userRoleIfInvited) > rank(medianRole) && rank(userRoleIfInvited) > rank(role.None)

	switch {
	case usersGainRoleIfInvited:
		notInvited := func(v *Vote) bool { return !usersWereInvited(v) }
		cautions := r.applyWarningRules(warningRule{
			code: NotInvited, appliesTo: (*Vote).CountsInRoleStats, hasProblem: notInvited, warnIf: always,
		})
		cautions[0].Role = userRoleIfInvited // exists, because warnIf is always true
		return cautions
	case medianRole == role.None:
		hadNoRole := func(v *Vote) bool { return v.Role == role.None }
		return r.applyWarningRules(warningRule{
			code: NoRole, appliesTo: (*Vote).CountsInRoleStats, hasProblem: hadNoRole, warnIf: always,
		})
	case medianRole == role.Decisive:
		return r.decidedAloneCautions()
	}

	return nil
}

// decidedAloneCautions warns if too many decisions were taken by a single person who is not a service user. Their share
// must be at least a fifth. It must also be statistically significant, either for all these decisions or for just the
// decisions that ignored the users' advice.
func (r PeriodData) decidedAloneCautions() []Caution {
	const withoutTheGroup = WasDecidedAlone | WasDecidedElsewhere
	var ignoredAdviceRate Share
	for i := range r.Votes {
		if v := &r.Votes[i]; v.CountsInRoleStats() {
			followedGroup := v.Reason == role.AdviceAdopted || v.Traits.Has(WasDecidedElsewhere) && isInForce(v)
			ignoredAdviceRate.addCase(v.Traits.Has(withoutTheGroup) && !followedGroup)
		}
	}

	const baselineRate = 1.0 / 10 // expected in a group without problems
	tooManySoloDecisions := func(soloDecisionRate Share) bool {
		isAFifthOfDecisions := 5*soloDecisionRate.Part >= soloDecisionRate.Whole
		isSignificant := hasThreeMatches(soloDecisionRate) && soloDecisionRate.exceeds(baselineRate)
		// Ignoring advice is tested against a lower baseline, so fewer such decisions suffice.
		isSignificant = isSignificant || bypassRateTest(ignoredAdviceRate)
		return isAFifthOfDecisions && isSignificant
	}

	cautions := r.applyWarningRules(warningRule{
		code: DecidedAlone, appliesTo: (*Vote).CountsInRoleStats, hasProblem: hasTrait(withoutTheGroup),
		warnIf: tooManySoloDecisions,
	})
	for i := range cautions {
		cautions[i].FollowedGroup = ignoredAdviceRate.Part == 0
	}
	return cautions
}

// robustnessCautions returns a warning for each robustness check that contradicts the service users' median role. A
// check recounts the roles in another way, for example once per meeting. Suppose the median role is "decisive". A check
// contradicts it if at most a third of the recounted roles are decisive, and chance does not explain this.
func (r PeriodData) robustnessCautions(medianRole role.Role, checks []Check) (cautions []Caution) {
	if rank(medianRole) <= rank(role.None) { // no check can give a lower role
		return nil
	}

	overallShare := r.Roles().ShareAtLeast(medianRole)
	for _, check := range checks {
		recountedShare, recountedMedian := check.Roles.ShareAtLeast(medianRole), check.Roles.Median()
		isAboveAThird := 3*recountedShare.Part > recountedShare.Whole
		hasTooFewCases := recountedMedian == "" // the median of too few cases is ""
		if hasTooFewCases || isAboveAThird || check.canBeChance(recountedShare, overallShare) {
			continue
		}

		caution := Caution{
			Code: Fragile, Subject: string(check.Code), Share: recountedShare, Role: recountedMedian,
			Initiative: check.Initiative,
		}
		if check.Code != OnlyMarked { // listing these decisions would reveal which items users marked as important
			caution.Decisions = r.decisionIDs(func(v *Vote) bool {
				return v.CountsInRoleStats() && rank(v.Role) < rank(medianRole) && check.includes(v)
			})
		}
		cautions = append(cautions, caution)
	}

	return cautions
}

// canBeChance reports whether a robustness check's low result could be due to chance. Both shares say how often service
// users reached their overall role, for example "decisive". recountedShare is measured on the subset that the check
// selects, and overallShare on all decisions.
func (c Check) canBeChance(recountedShare, overallShare Share) bool {
	switch c.Code {
	case OnlyMarked, PerItem: // not random samples: the items that users marked as important, or all items
		return false
	case PerMeeting:
		return recountedShare.Whole < minCases
	case OnlyConfirmed: // a group without phones confirms nothing, and that is no fault
		return true
	}

	return !recountedShare.fallsShortOf(overallShare)
}

// includes reports whether the vote is in the subset that c recounts. It does not implement the filters of two checks,
// OnlyMarked and OnlyInvited, and would wrongly return true for all their votes.
func (c Check) includes(v *Vote) bool {
	switch c.Code {
	case OnlyHeldLive:
		return v.HeldLive
	case OnlyPlanning:
		return isOnPlans(v)
	case LaterHalf:
		return !v.ClosedAt.Before(c.laterHalfStart)
	case WithoutGroup:
		return v.Initiative != c.Initiative
	}

	return true
}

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

	if userProposalsFailOften(userFailureRate, othersFailureRate) {
		decisions := r.decisionIDs(func(v *Vote) bool { return isFailedItem[v.Item] })
		cautions = append(cautions, Caution{
			Code: ProposalsFailed, Share: userFailureRate, NonUserShare: othersFailureRate,
			Items: failedItems, Decisions: decisions,
		})
	}

	proposedByOthers := proposedByUsers.complement()
	if agendaDominanceTest(proposedByOthers) && medianRole != role.None { // for None, the warning NoRole suffices
		cautions = append(cautions, Caution{Code: FewProposals, Share: proposedByUsers})
	}

	return cautions
}

// userProposalsFailOften reports whether the service users' proposals fail unusually often. Their failure rate must be
// at least two thirds, and significantly higher than everyone else's.
func userProposalsFailOften(userFailures, otherFailures Share) bool {
	isBelowTwoThirds := 3*userFailures.Part < 2*userFailures.Whole
	if userFailures.Whole < minCases || isBelowTwoThirds {
		return false
	}

	// If the others made few proposals, or all of theirs failed, compare with one half instead.
	if otherFailures.Whole < minCases || otherFailures.Part == otherFailures.Whole {
		return userFailures.exceeds(1.0 / 2)
	}

	// The significance test looks for an unusually low rate, so turn the failure rates into success rates.
	userSuccessRate, overallSuccessRate := userFailures.complement(), userFailures.plus(otherFailures).complement()
	return userSuccessRate.fallsShortOf(overallSuccessRate)
}

func (r PeriodData) participationCautions(medianRole role.Role) (cautions []Caution) {
	turnsOfOthers := r.SpeakingTurnShare.complement()
	if speakingDominanceTest(turnsOfOthers) && medianRole != role.None { // for None, the warning NoRole suffices
		cautions = append(cautions, Caution{Code: FewTurns, Share: r.SpeakingTurnShare})
	}

	if unanswered := r.Advice.Answered.complement(); omissionRateTest(unanswered) {
		var items []string
		for _, advice := range r.Advice.Unanswered {
			items = append(items, advice.Item)
		}
		cautions = append(cautions, Caution{Code: Unanswered, Share: unanswered, Items: slices.Compact(items)})
	}

	if majorityRateTest(r.AllNewUsersShare) {
		cautions = append(cautions, Caution{Code: NewUsers, Share: r.AllNewUsersShare})
	}

	return cautions
}

func (r PeriodData) ballotCautions() (cautions []Caution) {
	if caution, isRaised := r.badRateCaution(Outvoted, VotesWon, BandLow); isRaised {
		caution.Share = caution.Share.complement()
		cautions = append(cautions, caution)
	}
	if caution, isRaised := r.badRateCaution(Abstained, AllAbstained, BandHigh); isRaised {
		cautions = append(cautions, caution)
	}
	return cautions
}

// badRateCaution returns a warning with the given code if the service users' win rate or abstention rate is mostly bad.
// measure selects the rate, which is rated low, middle or high for each time span. Most spans must have badRating.
func (r PeriodData) badRateCaution(code CautionCode, measure Measure, badRating Band) (caution Caution, isRaised bool) {
	ratedPeriods := filter(r.Ballots, func(s *BallotSpan) bool { return s.Measure == measure })
	badlyRatedPeriods := filter(ratedPeriods, func(s *BallotSpan) bool { return s.Band == badRating })
	if 2*len(badlyRatedPeriods) <= len(ratedPeriods) {
		return Caution{}, false
	}

	caution.Code = code
	if len(ratedPeriods) == 1 { // the numbers of several spans are not combined
		caution.Share, caution.Decisions = ratedPeriods[0].Share, ratedPeriods[0].flaggedVoteIDs
	}
	return caution, true
}

func (r PeriodData) meetingCautions() (cautions []Caution) {
	rolesBySession := r.rolesBy(func(v *Vote) string { return v.Session })
	decisionCount := r.Roles().Cases()
	expectedSharePerMeeting := 1 / float64(max(len(rolesBySession), 2)) // if decisions were spread evenly
	isSignificantMajority := thresholdTest(moreThanHalf, expectedSharePerMeeting)
	for id, roles := range rolesBySession { // the map order does not matter, because only one meeting can hold a majority
		meetingShare := Share{roles.Cases(), decisionCount}
		if meetingShare.Part > maxUsualVotesPerMeeting && isSignificantMajority(meetingShare) {
			decisions := r.decisionIDs(func(v *Vote) bool { return v.CountsInRoleStats() && v.Session == id })
			cautions = append(cautions, Caution{Code: OneMeeting, Share: meetingShare, Decisions: decisions})
		}
	}

	if isDuplicateMeeting := r.copiedMeetings(); len(isDuplicateMeeting) > 0 {
		decisions := r.decisionIDs(func(v *Vote) bool { return v.CountsInRoleStats() && isDuplicateMeeting[v.Session] })
		meetingShare := Share{len(isDuplicateMeeting), len(rolesBySession)}
		cautions = append(cautions, Caution{Code: SameMeeting, Share: meetingShare, Decisions: decisions})
	}

	unrecordedDecisionRate := Share{Part: r.UnrecordedDecisions, Whole: r.UnrecordedDecisions + len(r.Votes)}
	if bypassRateTest(unrecordedDecisionRate) {
		cautions = append(cautions, Caution{Code: Unrecorded, Share: unrecordedDecisionRate})
	}

	return cautions
}

// copiedMeetings returns the ids of the imported meetings that look like duplicates of another meeting, because their
// votes have the same times, outcomes, roles and voting power.
func (r PeriodData) copiedMeetings() map[string]bool {
	voteKeysBySession := r.simultaneousImportedVotes()
	sessionsByFingerprint := map[string][]string{}
	for session, voteKeys := range voteKeysBySession {
		slices.Sort(voteKeys)
		fingerprint := strings.Join(voteKeys, "\n")
		sessionsByFingerprint[fingerprint] = append(sessionsByFingerprint[fingerprint], session)
	}

	isDuplicateBySession := map[string]bool{}
	for _, sessions := range sessionsByFingerprint {
		// Meetings of two different groups at the same hour can have one or two identical votes by chance.
		isPairFromDifferentGroups := len(sessions) == 2 && initiativeOf(sessions[0]) != initiativeOf(sessions[1])
		mayMatchByChance := isPairFromDifferentGroups && len(voteKeysBySession[sessions[0]]) < role.LeastIncluded
		if len(sessions) == 1 || mayMatchByChance {
			continue
		}

		for _, session := range sessions {
			isDuplicateBySession[session] = true
		}
	}

	return isDuplicateBySession
}

// simultaneousImportedVotes finds the imported meetings in which every vote closed in the same second as a vote of
// another meeting. Only these meetings can be duplicates. It returns a fingerprint of each vote, by session id.
func (r PeriodData) simultaneousImportedVotes() (voteKeysBySession map[string][]string) {
	// Only imported votes can be duplicates. Skip working groups, because it is normal for them to meet in parallel.
	mayBeCopy := func(v *Vote) bool { return v.CountsInRoleStats() && !v.HeldLive && !v.Traits.Has(InWorkingGroup) }

	firstSessionByTime, isSharedTime := map[int64]string{}, map[int64]bool{}
	for i := range r.Votes {
		if v := &r.Votes[i]; mayBeCopy(v) {
			at := v.ClosedAt.Unix()
			if firstSession, seen := firstSessionByTime[at]; !seen {
				firstSessionByTime[at] = v.Session
			} else if firstSession != v.Session {
				isSharedTime[at] = true
			}
		}
	}

	voteKeysBySession = map[string][]string{}
	hasUniqueTime := map[string]bool{}
	for i := range r.Votes {
		switch v := &r.Votes[i]; {
		case !mayBeCopy(v):
		case isSharedTime[v.ClosedAt.Unix()]:
			voteFingerprint := fmt.Sprint(v.ClosedAt.Unix(), wasAdopted(v), v.Reason, v.Power)
			voteKeysBySession[v.Session] = append(voteKeysBySession[v.Session], voteFingerprint)
		default:
			hasUniqueTime[v.Session] = true
		}
	}

	maps.DeleteFunc(voteKeysBySession, func(session string, _ []string) bool { return hasUniqueTime[session] })
	return voteKeysBySession
}
