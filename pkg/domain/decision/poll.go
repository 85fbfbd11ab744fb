package decision

import (
	"cmp"
	"math/bits"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Poll is the calculator for one vote. It holds the voting rule and the voters, and computes the outcome of any set of
// ballots and each voter's power. All arithmetic uses whole numbers; see docs/rules/decision-rules.md.
type Poll struct {
	// Voters lists the electors who may vote and have not recused themselves, in the order of the electorate.
	Voters []Voter
	rule   *eventv1.Rule
	// thresholds lists the thresholds that must all be reached. Methods without a number, such as unanimity and
	// consent, have exactly one entry.
	thresholds []pollThreshold
	// hasVeto and isRequired are indexed like Voters. hasVeto marks the voters who can block the proposal. isRequired
	// marks the voters whose approval the proposal needs.
	hasVeto, isRequired []bool
	// requiredVoterCount is the number of named people whose approval the rule requires. If one of them is not in Voters,
	// no proposal can pass.
	requiredVoterCount int
	// chairIndex (who breaks ties) and soleDeciderIndex (who decides alone) are indexes in Voters, or -1 for nobody.
	chairIndex, soleDeciderIndex int
	// indexByID maps participant ids to indexes in Voters.
	indexByID map[string]int
	// quorate is true if the quorum is met.
	quorate bool
	// votedAndLeft[i] is true if Voters[i] voted and then left the meeting. Such voters still count as present for the
	// thresholds. The slice is nil if there are none.
	votedAndLeft []bool
}

// Voter is one elector with a vote.
type Voter struct {
	Participant string
	// Constituency is the voter's side, for roles and figures. CountsFor is the side for which the rule counts her, which
	// is empty if SideHidden is true.
	Constituency, CountsFor string
	SideHidden              bool
	Weight                  uint64
	// Here is true if the voter is present or is represented by a proxy holder who is present.
	Here bool
}

// thresholdKind says how a threshold determines the votes that a proposal needs.
type thresholdKind int

const (
	moreThanHalf  thresholdKind = iota // more than half of the counted weight must be in favour
	atLeastWeight                      // a fixed voting weight must be in favour
	atLeastShare                       // a fraction of the counted weight, such as 2/3, must be in favour
	allInFavour                        // all of the counted weight must be in favour, as under unanimity or consent
)

// pollThreshold is one threshold of a voting rule, applied to all voters or to the voters of some constituencies.
type pollThreshold struct {
	// constituencies lists the constituencies whose votes are counted, without duplicates. It is nil for all voters.
	constituencies []string
	// countsVoter is indexed like Poll.Voters, and marks the voters whose votes are counted.
	countsVoter []bool
	kind        thresholdKind
	// minWeight is the voting weight that must be in favour, if kind is atLeastWeight.
	minWeight uint64
	// numerator/denominator is the share that must be in favour, if kind is atLeastShare.
	numerator, denominator uint64
	// base says what the threshold refers to: the votes cast, the voters present, or all voters.
	base eventv1.Base
	// voterCount and totalWeight are the number and the total weight of the voters whom this threshold counts.
	voterCount  int
	totalWeight uint64
	// presentWeight is the total weight of the voters whom this threshold counts and who are present.
	presentWeight uint64
	// cannotTie is true in a game in which one of those who make up totalWeight votes neither yes nor no. A tie needs all
	// of totalWeight to be cast, half for and half against.
	cannotTie bool
	// tieSuffices is true in a game that asks whether a proposal escapes rejection.
	tieSuffices bool
	// minPresent is how many of the threshold's voters must be present, or 0 for no minimum.
	minPresent int
}

// NewPoll returns the calculator for a vote with the given rule and electorate. It omits the electors who are not
// entitled to vote or have recused themselves.
func NewPoll(r *eventv1.Rule, electors []*eventv1.Elector) *Poll {
	p := &Poll{rule: r, indexByID: make(map[string]int, len(electors)), Voters: make([]Voter, 0, len(electors))}
	for _, elector := range electors {
		if !isEligibleVoter(elector) {
			continue
		}
		p.indexByID[elector.Participant] = len(p.Voters)
		p.Voters = append(p.Voters, Voter{
			Participant: elector.Participant, Constituency: elector.Constituency, Weight: max(elector.Weight, 1),
			CountsFor: CountedSide(elector), SideHidden: elector.SideHidden, Here: isRepresented(electors, elector),
		})

		hasVeto := elector.Standing == eventv1.Standing_STANDING_VETO || slices.Contains(r.GetVeto(), elector.Participant)
		p.hasVeto = append(p.hasVeto, hasVeto)
		p.isRequired = append(p.isRequired, slices.Contains(r.GetRequiresFor(), elector.Participant))
	}

	p.chairIndex, p.soleDeciderIndex = p.Index(r.GetChair()), p.Index(r.GetHolder())
	p.requiredVoterCount = len(distinct(r.GetRequiresFor()))

	switch r.GetMethod() {
	case eventv1.Method_METHOD_CONSTITUENCIES:
		for _, part := range r.Constituencies {
			p.addThreshold(part)
		}
		if r.Threshold != nil {
			p.addThreshold(&eventv1.ConstituencyRule{Threshold: r.Threshold, Base: r.Base})
		}
	case eventv1.Method_METHOD_MAJORITY:
		p.addThreshold(&eventv1.ConstituencyRule{Threshold: r.Threshold, Base: r.Base})
	case eventv1.Method_METHOD_ONE, eventv1.Method_METHOD_APPROVAL, eventv1.Method_METHOD_DOTS,
		eventv1.Method_METHOD_RANKED:
	default:
		p.addThreshold(&eventv1.ConstituencyRule{Base: r.GetBase()})
		p.thresholds[0].kind = allInFavour
	}

	p.quorate = p.hasEnoughPresent()
	return p
}

// isRepresented assumes that a proxy holder who is not among the electors is present.
func isRepresented(electors []*eventv1.Elector, e *eventv1.Elector) bool {
	if e.Present || e.Proxy == nil {
		return e.Present
	}
	proxyHolder := findElector(electors, e.Proxy.To)
	return proxyHolder == nil || proxyHolder.Present
}

// HolderThere reports whether the person who holds elector e's proxy is at the meeting. It returns false if e gave no
// proxy. A proxy holder who is not in the electorate is assumed to be present.
func (s *State) HolderThere(e *eventv1.Elector) bool {
	if e.Proxy == nil {
		return false
	}
	proxyHolder := s.electorByID(e.Proxy.To)
	return proxyHolder == nil || proxyHolder.Present
}

// addThreshold takes a part without constituencies to count all voters. The defaults are more than half, and the votes
// cast as the base.
func (p *Poll) addThreshold(part *eventv1.ConstituencyRule) {
	threshold := pollThreshold{
		constituencies: distinct(part.Of), countsVoter: make([]bool, len(p.Voters)),
		base: cmp.Or(part.Base, eventv1.Base_BASE_CAST), minPresent: int(part.MinPresent),
	}

	switch required := part.Threshold.GetOf().(type) {
	case *eventv1.Threshold_Votes:
		threshold.kind, threshold.minWeight = atLeastWeight, required.Votes
	case *eventv1.Threshold_Fraction:
		threshold.kind = atLeastShare
		threshold.numerator = uint64(required.Fraction.Numerator)
		threshold.denominator = uint64(required.Fraction.Denominator)
	}

	for i, voter := range p.Voters {
		if !partCounts(p.rule, part, voter) {
			continue
		}
		threshold.countsVoter[i] = true
		threshold.voterCount++
		threshold.totalWeight += voter.Weight
		if voter.Here {
			threshold.presentWeight += voter.Weight
		}
	}

	p.thresholds = append(p.thresholds, threshold)
}

// subtotalCodes returns the codes under which reported totals have the votes of a threshold for some sides. The empty
// code is that of the voters who count for no side.
func (p *Poll) subtotalCodes(threshold pollThreshold) []string {
	if threshold.constituencies == nil {
		return nil
	}

	codes := slices.Clone(threshold.constituencies)
	for i, voter := range p.Voters {
		if threshold.countsVoter[i] && !slices.Contains(codes, voter.CountsFor) {
			codes = append(codes, voter.CountsFor)
		}
	}
	return codes
}

// addDepartedVoter counts voter i as present for the thresholds, although they left after voting. Otherwise their
// ballot would add to the votes without adding to the weight of those present.
func (p *Poll) addDepartedVoter(i int) {
	if p.votedAndLeft == nil {
		p.votedAndLeft = make([]bool, len(p.Voters))
	}

	p.votedAndLeft[i] = true
	for k := range p.thresholds {
		if p.thresholds[k].countsVoter[i] {
			p.thresholds[k].presentWeight += p.Voters[i].Weight
		}
	}
}

func distinct(codes []string) []string { return slices.Compact(slices.Sorted(slices.Values(codes))) }

// Index returns the participant's index in p.Voters, or -1.
func (p *Poll) Index(participant string) int {
	if i, ok := p.indexByID[participant]; ok {
		return i
	}
	return -1
}

func (p *Poll) countVoters(constituency string) int {
	n := 0
	for _, v := range p.Voters {
		if v.CountsFor == constituency {
			n++
		}
	}
	return n
}

// DependsOnTurnout reports whether the number of votes needed depends on who takes part. This is true if the votes cast
// must be unanimous, or if a threshold is a share of the votes cast or of the voters present. It is also true if a
// voter has a veto, because a veto takes effect only if its holder votes, and if a tie can matter (see
// TieVariants).
func (p *Poll) DependsOnTurnout() bool {
	isUnanimity := p.rule.GetMethod() == eventv1.Method_METHOD_UNANIMITY
	for _, threshold := range p.thresholds {
		if isUnanimity && threshold.base == eventv1.Base_BASE_CAST {
			return true
		}
		isShare := threshold.kind == moreThanHalf || threshold.kind == atLeastShare
		if isShare && threshold.base != eventv1.Base_BASE_MEMBERS {
			return true
		}
	}

	return slices.Contains(p.hasVeto, true) || p.hasCastingVoteOfFixedBase() || p.defersUnevenTie()
}

func (p *Poll) hasCastingVoteOfFixedBase() bool {
	hasFixedBase := func(t pollThreshold) bool { return t.kind == moreThanHalf && t.base != eventv1.Base_BASE_CAST }
	return p.rule.GetTie() == eventv1.Tie_TIE_CHAIR && slices.ContainsFunc(p.thresholds, hasFixedBase)
}

// defersUnevenTie reports whether a voter may be able to turn a rejection into a tie, and yet no tie into an adoption.
// Under one threshold alone, the opposite ballots turn the first case into the second.
func (p *Poll) defersUnevenTie() bool {
	tie := p.rule.GetTie()
	hasFurtherCondition := len(p.thresholds) > 1 || slices.Contains(p.hasVeto, true) ||
		p.requiredVoterCount > 0 || p.rule.GetMinMembersFor() > 0
	return hasFurtherCondition && (tie == eventv1.Tie_TIE_DEFER || tie == eventv1.Tie_TIE_LOT)
}

// Result is the outcome of a set of ballots under the rule.
type Result struct {
	Outcome eventv1.Outcome
	Reason  eventv1.OutcomeReason
	Tally   Tally
	// Among is the result of a choice among several options: the winning and the tied options. It is nil for yes/no.
	Among *Among
}

func (r Result) closedEvent(importedOutcome eventv1.Outcome) *eventv1.VotingClosed {
	event := &eventv1.VotingClosed{Outcome: r.Outcome, Reason: r.Reason, Stated: importedOutcome}
	if r.Among != nil {
		event.Winners, event.Tied = r.Among.Winners, r.Among.Tied
	} else {
		event.Tally = r.Tally.message()
	}
	return event
}

// Among holds the winners of a choice among several options. Winners lists the ids of the adopted options in the order
// in which they won. Tied lists the ids of the options in an unresolved tie.
type Among struct{ Winners, Tied []string }

// Tally is the weight of the votes for, against and abstaining.
type Tally struct{ For, Against, Abstain uint64 }

func (t Tally) message() *eventv1.Tally {
	return &eventv1.Tally{For: t.For, Against: t.Against, Abstain: t.Abstain}
}

// voteTotals holds the totals of a set of ballots. They are enough to determine the outcome, and can be updated
// cheaply when one ballot changes.
type voteTotals struct {
	weightFor, weightAgainst []uint64 // voting weight for and against, for each of the poll's thresholds
	// tally holds the totals of all ballots.
	tally                          Tally
	votersInFavour                 int // number of voters in favour, regardless of their weight
	vetoes                         int // number of veto holders who voted against
	requiredInFavour               int // number of voters whose approval is required and who gave it
	ballotCount                    int
	presentNonVoters               int
	chairChoice, soleDeciderChoice eventv1.Choice
}

func (p *Poll) emptyVoteTotals() *voteTotals {
	thresholdCount := len(p.thresholds)
	buffer := make([]uint64, 2*thresholdCount) // one allocation for both slices
	totals := &voteTotals{weightFor: buffer[:thresholdCount], weightAgainst: buffer[thresholdCount:]}
	for _, v := range p.Voters {
		if v.Here {
			totals.presentNonVoters++
		}
	}

	return totals
}

// applyBallot updates the vote totals with the ballot of voter i. sign is +1 to add the ballot and -1 to remove it.
func (p *Poll) applyBallot(totals *voteTotals, i int, choice eventv1.Choice, sign int) {
	if choice == eventv1.Choice_CHOICE_UNSPECIFIED {
		return
	}

	weightDelta := uint64(sign) * p.Voters[i].Weight // two's complement: adding the negative weight subtracts
	switch choice {
	case eventv1.Choice_CHOICE_FOR:
		totals.tally.For += weightDelta
		p.addToThresholds(totals.weightFor, i, weightDelta)
		totals.votersInFavour += sign
		if p.isRequired[i] {
			totals.requiredInFavour += sign
		}
	case eventv1.Choice_CHOICE_AGAINST:
		totals.tally.Against += weightDelta
		p.addToThresholds(totals.weightAgainst, i, weightDelta)
		if p.hasVeto[i] {
			totals.vetoes += sign
		}
	default:
		totals.tally.Abstain += weightDelta
	}

	totals.ballotCount += sign
	if p.Voters[i].Here {
		totals.presentNonVoters -= sign
	}

	resultingChoice := choice
	if sign < 0 {
		resultingChoice = eventv1.Choice_CHOICE_UNSPECIFIED
	}
	if i == p.chairIndex {
		totals.chairChoice = resultingChoice
	}
	if i == p.soleDeciderIndex {
		totals.soleDeciderChoice = resultingChoice
	}
}

func (p *Poll) addToThresholds(weightByThreshold []uint64, i int, weight uint64) {
	for k := range p.thresholds {
		if p.thresholds[k].countsVoter[i] {
			weightByThreshold[k] += weight
		}
	}
}

// Outcome returns the result of a non-secret vote. choiceOf(i) is the ballot of Voters[i], or CHOICE_UNSPECIFIED if
// they cast none.
func (p *Poll) Outcome(choiceOf func(i int) eventv1.Choice) Result {
	return p.applyRule(p.sumBallots(choiceOf))
}

func (p *Poll) sumBallots(choiceOf func(i int) eventv1.Choice) *voteTotals {
	totals := p.emptyVoteTotals()
	for i := range p.Voters {
		p.applyBallot(totals, i, choiceOf(i), +1)
	}
	return totals
}

// OutcomeOfTotals returns the result of a vote of which only the totals are known, such as a secret vote. If the rule
// counts constituencies separately, t must include the totals of each of them.
func (p *Poll) OutcomeOfTotals(t *eventv1.TallyReported) Result {
	return p.applyRule(p.convertReportedTotals(t))
}

func (p *Poll) convertReportedTotals(reported *eventv1.TallyReported) *voteTotals {
	totals := p.emptyVoteTotals()
	tally := reported.GetTotal()
	totals.tally = Tally{For: tally.GetFor(), Against: tally.GetAgainst(), Abstain: tally.GetAbstain()}
	for k, threshold := range p.thresholds {
		if threshold.constituencies == nil {
			totals.weightFor[k], totals.weightAgainst[k] = totals.tally.For, totals.tally.Against
			continue
		}
		for _, code := range p.subtotalCodes(threshold) {
			subtotal := reported.GetByConstituency()[code]
			totals.weightFor[k] += subtotal.GetFor()
			totals.weightAgainst[k] += subtotal.GetAgainst()
		}
	}

	for _, id := range reported.GetTookPart() {
		if i := p.Index(id); i >= 0 && p.Voters[i].Here {
			totals.presentNonVoters--
		}
	}

	// This assumes that each ballot has weight 1. If a secret vote needs this head count, larger weights are refused.
	totals.votersInFavour = int(totals.tally.For)
	totals.ballotCount = len(reported.GetTookPart())
	if totals.ballotCount == 0 { // imported minutes may give the totals without listing who voted
		totals.ballotCount = int(min(tallyWeight(tally), uint64(len(p.Voters))))
		totals.presentNonVoters = max(0, totals.presentNonVoters-totals.ballotCount)
	}

	return totals
}

func (p *Poll) applyRule(totals *voteTotals) Result {
	result := Result{Outcome: eventv1.Outcome_OUTCOME_NO_DECISION, Tally: totals.tally}
	switch {
	case p.rule == nil:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE
	case !p.quorate:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM
	case totals.ballotCount == 0:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
	case totals.vetoes > 0:
		result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_REJECTED, eventv1.OutcomeReason_OUTCOME_REASON_VETO
	case p.rule.Method == eventv1.Method_METHOD_SOLE:
		switch totals.soleDeciderChoice {
		case eventv1.Choice_CHOICE_FOR:
			result.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		case eventv1.Choice_CHOICE_AGAINST:
			result.Outcome = eventv1.Outcome_OUTCOME_REJECTED
		default:
			result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
		}
	case ByObjection(p.rule):
		switch {
		case totals.weightAgainst[0] > 0: // any objection blocks; a consent rule has only one threshold
			result.Outcome = eventv1.Outcome_OUTCOME_REJECTED
		case totals.presentNonVoters > 0: // silence is not consent: every voter present must answer
			result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
		default:
			result.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		}
	default:
		result.Outcome, result.Reason = p.applyThresholds(totals)
	}

	if result.Outcome == eventv1.Outcome_OUTCOME_ADOPTED && p.lacksRequiredVotes(totals) {
		result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_REJECTED, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
	}

	return result
}

func (p *Poll) lacksRequiredVotes(totals *voteTotals) bool {
	return totals.votersInFavour < int(p.rule.MinMembersFor) || totals.requiredInFavour < p.requiredVoterCount
}

// applyThresholds returns the outcome under a rule with numeric thresholds. The proposal is rejected if any threshold
// fails. If none fails but one is tied, the rule's tie-breaking setting decides.
func (p *Poll) applyThresholds(totals *voteTotals) (eventv1.Outcome, eventv1.OutcomeReason) {
	if p.lacksRequiredVotes(totals) { // rejected in any case, so a tie must not defer it
		return eventv1.Outcome_OUTCOME_REJECTED, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
	}

	anyTied := false
	for k := range p.thresholds {
		switch p.thresholds[k].evaluate(totals.weightFor[k], totals.weightAgainst[k]) {
		case failed:
			return eventv1.Outcome_OUTCOME_REJECTED, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
		case tied:
			anyTied = true
		}
	}

	switch {
	case !anyTied:
		return eventv1.Outcome_OUTCOME_ADOPTED, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
	case p.rule.Tie == eventv1.Tie_TIE_DEFER, p.rule.Tie == eventv1.Tie_TIE_LOT: // the lot is drawn after the close
		return eventv1.Outcome_OUTCOME_NO_DECISION, eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED
	case p.rule.Tie == eventv1.Tie_TIE_CHAIR && totals.chairChoice == eventv1.Choice_CHOICE_FOR:
		return eventv1.Outcome_OUTCOME_ADOPTED, eventv1.OutcomeReason_OUTCOME_REASON_TIE_CHAIR
	case p.rule.Tie == eventv1.Tie_TIE_CHAIR && totals.chairChoice == eventv1.Choice_CHOICE_AGAINST:
		return eventv1.Outcome_OUTCOME_REJECTED, eventv1.OutcomeReason_OUTCOME_REASON_TIE_CHAIR
	default:
		return eventv1.Outcome_OUTCOME_REJECTED, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO
	}
}

// verdict is the result of comparing the votes with one threshold.
type verdict int

const (
	failed verdict = iota
	tied           // the votes for and against are each exactly half of the counted weight
	passed
)

// evaluate finds a tie only under "more than half", when each side has exactly half of the counted weight.
func (t *pollThreshold) evaluate(weightFor, weightAgainst uint64) verdict {
	countedWeight := t.baseWeight(weightFor, weightAgainst)
	meetsThreshold := false
	switch t.kind {
	case atLeastWeight:
		meetsThreshold = weightFor >= t.minWeight
	case atLeastShare:
		meetsThreshold = weightFor > 0 && productAtLeast(t.denominator, weightFor, t.numerator, countedWeight)
	case allInFavour:
		meetsThreshold = weightFor > 0 && weightFor == countedWeight
	default:
		if weightFor == weightAgainst && 2*weightFor == countedWeight {
			return tied
		}
		meetsThreshold = 2*weightFor > countedWeight
	}

	if meetsThreshold {
		return passed
	}
	return failed
}

// baseWeight returns the voting weight of which the threshold is a share: that of the voters present, of all voters, or
// of the votes for and against. In the first two cases, abstentions work against a proposal.
func (t *pollThreshold) baseWeight(weightFor, weightAgainst uint64) uint64 {
	switch t.base {
	case eventv1.Base_BASE_PRESENT:
		return t.presentWeight
	case eventv1.Base_BASE_MEMBERS:
		return t.totalWeight
	default:
		return weightFor + weightAgainst
	}
}

// productAtLeast reports whether a*b >= c*d, without overflow.
func productAtLeast(a, b, c, d uint64) bool {
	leftHigh, leftLow := bits.Mul64(a, b)
	rightHigh, rightLow := bits.Mul64(c, d)
	return leftHigh > rightHigh || (leftHigh == rightHigh && leftLow >= rightLow)
}

func (p *Poll) hasEnoughPresent() bool { return p.Quorate(nil) }

// Quorate reports whether enough voters are present for every quorum of the rule. If isExcluded is not nil, voter i is
// treated as absent when isExcluded(i) is true.
func (p *Poll) Quorate(isExcluded func(i int) bool) bool {
	isCounted := func(i int) bool { return isExcluded == nil || !isExcluded(i) }
	for k := range p.thresholds {
		threshold := &p.thresholds[k]
		countsForThreshold := func(i int) bool { return threshold.countsVoter[i] && isCounted(i) }
		if threshold.minPresent > 0 && p.countPresent(countsForThreshold) < threshold.minPresent {
			return false
		}
	}

	quorum := p.rule.GetQuorum()
	for code, minPresent := range quorum.GetConstituencies() {
		countsForConstituency := func(i int) bool { return p.Voters[i].CountsFor == code && isCounted(i) }
		if p.countPresent(countsForConstituency) < int(minPresent) {
			return false
		}
	}

	countsAsPresent := func(i int) bool { return p.Voters[i].Here && isCounted(i) }
	return quorum == nil || p.countOrWeight(countsAsPresent) >= p.quorumNeeded()
}
