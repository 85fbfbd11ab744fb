package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Traits is a bit set of a closed vote's properties that can lead to a warning, such as having been vetoed. No trait
// reveals more about a person's ballot than the outcome does.
type Traits uint32

const (
	// InPlanningGroup means that the vote was held by a group that works on the department's strategic planning.
	InPlanningGroup Traits = 1 << iota
	// InWorkingGroup means that the vote was held in a working group (a breakout session) of a plenary.
	InWorkingGroup
	// UsersCouldVote means that at least one service user was entitled to vote.
	UsersCouldVote
	// HasFewUsers means that only one voter, or at most 15% of the voters, were service users.
	HasFewUsers
	// HasLowWeightVotes means that a service user's ballot weighed, on average, less than 80% of another voter's.
	HasLowWeightVotes
	// WasVetoed means that a person other than a service user vetoed the proposal, or that the management refused it.
	WasVetoed
	// WasReversed means that the proposal was adopted and later reversed or replaced.
	WasReversed
	// WasDecidedAlone means that a single person, who is not a service user, took the decision.
	WasDecidedAlone
	// WasLateTotalsImport means that the vote was imported late (see maxImportDelay) and without individual ballots. It
	// is not set for a secret vote that lists who voted.
	WasLateTotalsImport
	// ScopeChangedLater means that the group later changed its scope (strategic planning or a single subject area).
	ScopeChangedLater
	// HadSideChange means that a voter's stated side was replaced shortly before the vote.
	HadSideChange
	// WasAgreement means that there was no vote: those present were asked for objections, and had none.
	WasAgreement
	// WasDenied means that a member denied that the agreement happened as recorded, and that is not cleared.
	WasDenied
	// HasOwnBallots means that a service user voted while signed in as themselves.
	HasOwnBallots
	// InApprovedMinutes means that the group approved the minutes of the meeting.
	InApprovedMinutes
	// UsersWereAbsent means that no service user attended the meeting or voted while signed in.
	UsersWereAbsent
	// HadGivenOptions means a choice among options, on an item for which no service user advised or proposed anything.
	HadGivenOptions
	// WasDecidedElsewhere means that someone else decided, outside the group's meeting.
	WasDecidedElsewhere
)

// TraitCodes holds the stable code for each notable property of a vote, in the order of the bits in Traits.
var TraitCodes = []string{
	"planning", "working_group", "users_voted", "few_users", "light_votes", "vetoed", "reversed", "decided_alone",
	"totals_only", "relabelled", "side_changed", "agreement", "denied", "own_ballots", "minutes_approved",
	"users_absent", "given_options", "elsewhere",
}

// Has reports whether a trait is set.
func (t Traits) Has(trait Traits) bool { return t&trait != 0 }

// Codes returns the codes of the traits that are set.
func (t Traits) Codes() (codes []string) {
	for bit, code := range TraitCodes {
		if t.Has(1 << bit) {
			codes = append(codes, code)
		}
	}
	return codes
}

func (t *Traits) setIf(condition bool, trait Traits) {
	if condition {
		*t |= trait
	}
}

const (
	// symbolicMinorityPercent is the largest percentage of the voters that is a merely symbolic minority (Kanter 1977).
	symbolicMinorityPercent = 15
	// maxImportDelay is how long after a meeting its minutes can be imported without counting as late.
	maxImportDelay = 30 * 24 * time.Hour
)

func voteTraits(vote *decision.State, poll *decision.Poll, users role.Party) (traits Traits) {
	var userTotals, otherTotals struct{ voters, weight uint64 }
	for _, voter := range poll.Voters {
		totals := &otherTotals
		if slices.Contains(users.Members, voter.Participant) {
			totals = &userTotals
		}
		totals.voters++
		totals.weight += voter.Weight
	}

	if userTotals.voters > 0 {
		traits |= UsersCouldVote

		isSymbolicShare := 100*userTotals.voters <= symbolicMinorityPercent*(userTotals.voters+otherTotals.voters)
		isTinyMinority := userTotals.voters == 1 || isSymbolicShare
		traits.setIf(otherTotals.voters > 0 && isTinyMinority, HasFewUsers)

		// The users' average weight is below 4/5 of the others', cross-multiplied to stay in integers.
		weighsLess := 5*userTotals.weight*otherTotals.voters < 4*otherTotals.weight*userTotals.voters
		traits.setIf(weighsLess, HasLowWeightVotes)
	}

	soleDecider := vote.Charter.GetRule().GetHolder()
	onlyVoterIsNonUser := userTotals.voters == 0 && otherTotals.voters == 1
	soleDeciderIsNonUser := soleDecider != "" && !slices.Contains(users.Members, soleDecider)
	traits.setIf(onlyVoterIsNonUser || soleDeciderIsNonUser, WasDecidedAlone)

	isRefusedByManagement := managementRequest(vote) != nil && vote.Progress() == decision.LabelRefused &&
		decision.HistoryOf(vote).PassedOn == nil
	traits.setIf(isRefusedByManagement || vetoedByOthers(vote, users), WasVetoed)
	traits.setIf(vote.IsAdopted() && isUndone(vote.Progress()) && vote.AskedAgainIn() == "", WasReversed)
	traits.setIf(vote.IsOutside(), WasDecidedElsewhere)

	wasImportedLate := !vote.HeldLive() && vote.RuleRecordedAt.Sub(vote.ClosedAt) > maxImportDelay
	wasWrittenUpLate := vote.WrittenUpAt.After(vote.ClosedAt.Add(maxImportDelay))
	listsSecretVoters := vote.Charter.GetSecret() && len(vote.ReportedTotals().GetTookPart()) > 0
	hasVoterDetails := len(vote.Ballots) > 0 || listsSecretVoters || decision.WithoutVote(vote.Charter.GetRule())
	traits.setIf((wasImportedLate || wasWrittenUpLate) && !hasVoterDetails, WasLateTotalsImport)

	return traits | vouchingTraits(vote, users)
}

// vetoedByOthers does not look at the ballots, so it reveals nothing about them.
func vetoedByOthers(vote *decision.State, users role.Party) bool {
	if vote.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_VETO {
		return false
	}

	// A right of veto comes from the voting rule or from the elector's own entitlement.
	vetoHolders := slices.Clone(vote.Charter.GetRule().GetVeto())
	for _, elector := range vote.Electors {
		if elector.Standing == eventv1.Standing_STANDING_VETO {
			vetoHolders = append(vetoHolders, elector.Participant)
		}
	}

	isUser := func(participant string) bool { return slices.Contains(users.Members, participant) }
	return len(vetoHolders) > 0 && !slices.ContainsFunc(vetoHolders, isUser)
}
