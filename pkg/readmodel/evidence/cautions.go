package evidence

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/caution"
	"tavolo/pkg/domain/role"
)

// This file computes cautions: warnings about patterns that the counts of roles do not show. docs/rules/figures.md
// gives the reason for each threshold, and examples/recompute.py repeats the computation from exported files.

// CautionCode identifies a kind of caution. The codes must not change, because clients translate them.
type CautionCode string

// The kinds of cautions. "Users" are service users. CautionCodes gives the display order.
const (
	FewUsers       CautionCode = "few_users"     // service users were often a tiny minority of the voters
	LowWeightVotes CautionCode = "light_votes"   // service users' votes were often "lighter": they had less weight
	Abstained      CautionCode = "abstained"     // in many votes, every service user abstained
	Outvoted       CautionCode = "outvoted"      // users lost most votes in which professionals disagreed
	LeftOut        CautionCode = "left_out"      // many votes are left out of the statistics for missing data
	Unrecorded     CautionCode = "unrecorded"    // participants reported decisions that Tavolo has no record of
	OneMeeting     CautionCode = "one_meeting"   // most decisions were taken in a single meeting
	SameMeeting    CautionCode = "same_meeting"  // the same meeting seems to have been imported more than once
	DecidedAlone   CautionCode = "decided_alone" // a single non-user took many decisions
	TotalsOnly     CautionCode = "totals_only"   // many votes have only totals, from minutes imported late
	ScopeChanged   CautionCode = "relabelled"    // a group relabelled itself with a new scope after deciding
	SideSwitched   CautionCode = "side_changed"  // a voter's side was replaced just before a vote
	Denied         CautionCode = "denied"        // members denied that an agreement happened as recorded
	UsersAbsent    CautionCode = "users_absent"  // users had a decisive role at meetings that none of them attended
)

// CautionCodes lists all kinds of cautions, the most serious first.
var CautionCodes = func() (codes []CautionCode) {
	for _, code := range caution.Codes {
		codes = append(codes, CautionCode(code))
	}
	return codes
}()

// Caution is a warning that is shown with the counts of roles, for example that service users were often absent.
type Caution struct {
	Code CautionCode
	// Share says how often the problem occurred, such as in 4 of 10 votes. It is zero if withheld for privacy.
	Share Share
	// Decisions lists the full ids of the decisions that caused the warning. It is empty if they would reveal how people
	// voted.
	Decisions []string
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
	flawedRateTest   = thresholdTest(atLeastAThird, 1.0/5)    // flawed votes; 1 in 5 is normal
	weakVoteRateTest = thresholdTest(atLeastHalf, 1.0/5)      // votes with few users, low weights or no ballots
	bypassRateTest   = thresholdTest(hasThreeMatches, 1.0/20) // the group was bypassed; 1 in 20 is normal
)

// warningRule defines when to warn: if too large a share of votes has a problem, such as few service users.
type warningRule struct {
	code       CautionCode
	appliesTo  func(*Vote) bool
	hasProblem func(*Vote) bool
	warnIf     func(Share) bool
}

// isInForce reports whether the vote's decision is in force. EffectNotAdopted also covers overturned decisions.
func isInForce(v *Vote) bool { return v.Effect != EffectNotAdopted }

func wasAdopted(v *Vote) bool { return isInForce(v) || v.Traits.Has(WasReversed) }

func usersCouldVote(v *Vote) bool { return v.CountsInRoleStats() && v.Traits.Has(UsersCouldVote) }

func endedUndecided(v *Vote) bool { return v.Reason == role.NoDecision }

// lacksData reports whether the statistics exclude the vote for missing data. The only other reason for excluding a
// vote is that it ended undecided.
func lacksData(v *Vote) bool { return !v.CountsInRoleStats() && !endedUndecided(v) }

// generalWarningRules defines the warnings that count the votes with a problem.
var generalWarningRules = []warningRule{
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

// Cautions returns the warnings about a period, the most serious first.
func Cautions(data PeriodData) []Caution {
	cautions := slices.Concat(
		data.decidedAloneCautions(), data.ballotCautions(), data.meetingCautions(),
		data.applyWarningRules(generalWarningRules...),
	)

	slices.SortStableFunc(cautions, func(a, b Caution) int {
		return slices.Index(CautionCodes, a.Code) - slices.Index(CautionCodes, b.Code)
	})
	return cautions
}

func (r PeriodData) applyWarningRules(rules ...warningRule) (cautions []Caution) {
	for _, rule := range rules {
		if problemRate := r.shareOfVotes(rule.appliesTo, rule.hasProblem); rule.warnIf(problemRate) {
			decisions := r.decisionIDs(func(v *Vote) bool { return rule.appliesTo(v) && rule.hasProblem(v) })
			cautions = append(cautions, Caution{Code: rule.code, Share: problemRate, Decisions: decisions})
		}
	}

	return cautions
}

func (r PeriodData) shareOfVotes(among, matches func(*Vote) bool) (share Share) {
	for i := range r.Votes {
		if v := &r.Votes[i]; among(v) {
			share.addCase(matches(v))
		}
	}
	return share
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

// decidedAloneCautions warns if too many decisions were taken by a single person who is not a service user. Their share
// must be at least a fifth. It must also be statistically significant, either for all these decisions or for just the
// decisions that are known to have bypassed the users.
//
// Whether one person followed the users' advice is kept from evaluators, so it counts neither way, for any reader.
func (r PeriodData) decidedAloneCautions() []Caution {
	if r.Roles().Median() != role.Decisive { // the counts already show that others decide
		return nil
	}

	const withoutTheGroup = WasDecidedAlone | WasDecidedElsewhere
	followedGroup := func(v *Vote) bool { return v.Traits.Has(WasDecidedElsewhere) && isInForce(v) }
	bypassRate := r.shareOfVotes((*Vote).CountsInRoleStats, func(v *Vote) bool {
		if v.Traits.Has(WasDecidedElsewhere) {
			return !followedGroup(v)
		}
		return v.Traits.Has(WasDecidedAlone) && v.Reason != role.AdviceGiven && v.Reason != role.AdviceAdopted
	})

	const baselineRate = 1.0 / 10 // expected in a group without problems
	tooManySoloDecisions := func(soloDecisionRate Share) bool {
		isAFifthOfDecisions := 5*soloDecisionRate.Part >= soloDecisionRate.Whole
		isSignificant := hasThreeMatches(soloDecisionRate) && soloDecisionRate.exceeds(baselineRate)
		// Bypassing the users is tested against a lower baseline, so fewer such decisions suffice.
		isSignificant = isSignificant || bypassRateTest(bypassRate)
		return isAFifthOfDecisions && isSignificant
	}

	cautions := r.applyWarningRules(warningRule{
		code: DecidedAlone, appliesTo: (*Vote).CountsInRoleStats, hasProblem: hasTrait(withoutTheGroup),
		warnIf: tooManySoloDecisions,
	})
	for i := range cautions {
		cautions[i].FollowedGroup = r.shareOfVotes((*Vote).CountsInRoleStats, followedGroup).Part == cautions[i].Share.Part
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
