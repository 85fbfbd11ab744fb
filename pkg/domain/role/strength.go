package role

import (
	"math/big"
	"slices"
	"time"

	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes the figures that accompany a role and show how strong it was, such as voting power and speaking
// time. They never change the role itself (docs/rules/figures.md).

// AnsweredWithin is the time within which advice must be answered. A later answer does not count in
// Strength.AdviceAnswered.
const AnsweredWithin = 30 * 24 * time.Hour

// Strength has the figures that show how much influence one party had in one decision.
type Strength struct {
	// Margin is the smallest number of the party's ballots that would have had to be different to change the outcome.
	// It is 0 if the party could not have changed the outcome, if the ballots are secret, or if the outcome does not
	// follow from the ballots.
	Margin int
	// Ballots is the number of ballots that the party cast, open or secret.
	Ballots int
	// Prevent and Initiate are Coleman's powers to prevent and to initiate action (Coleman 1971), in [0,1]; nil if
	// power is undefined.
	Prevent, Initiate *big.Rat
	// Seconds is the party's speaking time on the agenda item before the vote closed. SecondsAll is the speaking time
	// of all participants. Both are 0 if no time was measured.
	Seconds, SecondsAll int
	// Voice is the party's share of speaking time divided by its share of the people present. For example, it is 2 if a
	// quarter of the people spoke for half of the time. It is 0 if the party was silent or no time was measured.
	Voice float64
	// AdviceGiven counts the party's advice and proposals on the item up to the close. AdviceAnswered counts those
	// that another person answered within AnsweredWithin.
	AdviceGiven, AdviceAnswered int
	// Success is "yes" if the party's ballot (for a group, its weighted majority) agrees with the outcome, and "no" if
	// not. It is "" if the ballot or the outcome is missing or secret. Success can be mere luck, so it is not a measure
	// of power (Barry 1980).
	Success string
}

// Strength returns the figures that show how much influence a party had in the decision, such as its ballots, speaking
// time and voting power.
func (c *Case) Strength(party Party) Strength {
	f := c.facts(party)
	var s Strength
	for _, i := range f.actualVoters {
		id := f.voterID(i)
		votedOpenly := c.choice(i) != eventv1.Choice_CHOICE_UNSPECIFIED || f.decision.Ballots[id].Selection != nil
		if votedOpenly || c.tookPartInSecret(id) {
			s.Ballots++
		}
	}

	s.Seconds, s.SecondsAll, s.Voice = f.speakingTime()
	s.AdviceGiven, s.AdviceAnswered = f.countAdvice()
	s.Margin, s.Success = f.margin(), f.success()

	hasYesNoRule := f.decision.Charter.GetRule() != nil && !c.isMultiOption()
	if voters := f.powerVoters(); len(voters) > 0 && hasYesNoRule {
		if index, err := c.jointPower(voters); err == nil {
			s.Prevent, s.Initiate = index.Prevent(), index.Initiate() // the power to block, and to pass, a proposal
		}
	}

	return s
}

// Success returns Strength.Success of a party without computing the other figures.
func (c *Case) Success(party Party) string { return c.facts(party).success() }

// Margin returns Strength.Margin of a party without computing the other figures.
func (c *Case) Margin(party Party) int { return c.facts(party).margin() }

// margin returns the fewest of the party's ballots that would have had to differ to change the outcome. It returns 0 if
// the party could not change the outcome.
func (f *partyFacts) margin() int {
	if f.roleCase.isMultiOption() || f.decision.Secret != nil {
		return 0 // there are no open yes/no ballots
	}
	if recount := f.poll.Outcome(f.roleCase.choice); recount.Outcome != f.outcome {
		return 0 // the recorded outcome does not follow from the ballots
	}
	return f.poll.Margin(f.roleCase.choice, f.actualVoters)
}

// powerVoters returns the voters whose joint power is reported for the party. These are the members who actually voted.
// If no member voted, they are all members with a vote.
func (f *partyFacts) powerVoters() []int {
	if len(f.actualVoters) > 0 {
		return f.actualVoters
	}
	return f.voters
}

// success returns "yes" if the weighted majority of the party's ballots agrees with the outcome, and "no" if it does
// not. It returns "" if the party has no such majority or nothing was decided.
func (f *partyFacts) success() string {
	if f.roleCase.isMultiOption() {
		return f.successAmongOptions()
	}

	yes, no := f.weightsBeforeDismissals()
	switch {
	case yes == no, f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return ""
	case (yes > no) == (f.outcome == eventv1.Outcome_OUTCOME_ADOPTED):
		return "yes"
	default:
		return "no"
	}
}

// weightsBeforeDismissals returns the weight of the party's ballots for and against the proposal. Unlike ballotWeights,
// it counts a dismissed objection as "against". Otherwise, dismissing an objection would hide that the objector lost.
func (f *partyFacts) weightsBeforeDismissals() (yes, no uint64) {
	yes, no = f.ballotWeights()
	for _, i := range f.actualVoters {
		id := f.voterID(i)
		objected := f.decision.Ballots[id].Choice == eventv1.Choice_CHOICE_AGAINST
		// Choice turns every settled objection into an abstention. A withdrawn or integrated objection stays one.
		countedAsAbstention := f.decision.Choice(id) == eventv1.Choice_CHOICE_ABSTAIN
		if objected && countedAsAbstention && f.objectionDismissed(id) {
			no += f.poll.Voters[i].Weight
		}
	}

	return yes, no
}

// objectionDismissed reports whether the participant's objection was dismissed, and was not later withdrawn or
// integrated into the proposal. If the objector voted again, earlier acts are superseded and do not count.
func (f *partyFacts) objectionDismissed(objector string) bool {
	dismissed := false
	for _, a := range f.decision.Acts {
		if a.Objector != objector || f.decision.Superseded(a) {
			continue
		}
		switch a.Kind {
		case eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
			dismissed = true
		case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN:
			dismissed = false
		}
	}

	return dismissed
}

// speakingTime returns the party's speaking time and the total speaking time, in seconds. ratio is the party's share of
// the time divided by its share of the people present.
func (f *partyFacts) speakingTime() (seconds, totalSeconds int, ratio float64) {
	for _, contribution := range f.roleCase.Contributions {
		totalSeconds += int(contribution.Seconds)
		if slices.Contains(f.party.Members, contribution.By) {
			seconds += int(contribution.Seconds)
		}
	}

	// A participant counts as present unless their entry in the electorate says otherwise.
	membersPresent, peoplePresent := 0, 0
	for _, p := range f.roleCase.Participants {
		if e := f.roleCase.findElector(p.ID); e != nil && !e.Present {
			continue
		}
		peoplePresent++
		if slices.Contains(f.party.Members, p.ID) {
			membersPresent++
		}
	}

	if totalSeconds == 0 || membersPresent == 0 {
		return seconds, totalSeconds, 0
	}
	ratio = float64(seconds) * float64(peoplePresent) / (float64(totalSeconds) * float64(membersPresent))
	return seconds, totalSeconds, ratio
}

// countAdvice returns how many pieces of advice and proposals the party contributed, and how many of these another
// person answered within AnsweredWithin.
func (f *partyFacts) countAdvice() (given, answered int) {
	for _, advice := range f.roleCase.Contributions {
		expectsAnswer := isAdvice(advice) || advice.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
		if !expectsAnswer || !slices.Contains(f.party.Members, advice.By) {
			continue
		}

		given++
		isTimelyAnswer := func(reply Contribution) bool {
			refersToAdvice := reply.Session == advice.Session && reply.Answers == advice.Number
			return refersToAdvice && reply.By != advice.By && reply.At.Sub(advice.At) <= AnsweredWithin
		}
		if slices.ContainsFunc(f.roleCase.Replies, isTimelyAnswer) {
			answered++
		}
	}

	return given, answered
}

// Pivotal says whether the party's ballots could have changed the outcome.
type Pivotal string

// The values of Pivotal. It is empty if no ballots are recorded.
const (
	IsPivotal  Pivotal = "true"       // voting differently could have changed the outcome
	NotPivotal Pivotal = "false"      // voting differently could not have changed the outcome
	Suppressed Pivotal = "suppressed" // for a secret ballot, the value would reveal choices
)

// addStrength sets in j the party's voting power, whether its ballots were pivotal, and whether it can block the
// proposal alone. It does nothing if the decision has no voting rule or the party has no vote.
func (f *partyFacts) addStrength(j *Judgement) {
	if f.decision.Charter.GetRule() == nil || len(f.voters) == 0 {
		return
	}
	if f.roleCase.isMultiOption() {
		f.addStrengthAmongOptions(j)
		return
	}

	index, err := f.powerIndex()
	switch {
	case err == nil:
		f.addPower(j, index)
	case f.roleCase.Hurried && isTooLarge(err): // the caller cannot wait, so leave the power for a later run
		f.addFlag(PowerLater)
	}

	j.CanStop = f.canBlockAlone() && f.hadEffectiveVote(j)
	if len(f.actualVoters) > 0 {
		j.Pivotal = f.pivotal()
	}
}

// hadEffectiveVote reports whether the party's right to vote was real, and did not exist only on paper.
func (f *partyFacts) hadEffectiveVote(j *Judgement) bool {
	switch {
	case j.RoleAtDecision == Decisive:
		return true
	case j.Reason == UnverifiedConsensus: // no record shows that the party was asked
		return false
	}
	return f.roleCase.electorateVerdict(f.powerVoters()) == power.HasPower
}

// powerIndex returns the party's power in a yes/no vote. The party must have a vote.
func (f *partyFacts) powerIndex() (power.Index, error) {
	if f.party.Group {
		return f.roleCase.jointPower(f.powerVoters())
	}
	return f.roleCase.personPower(f.voters[0])
}

// addPower copies the voting power from index into j, and adds the flag Weak if it is low. A group gets Coleman's
// indices (Prevent, Initiate), and a person gets the Shapley-Shubik index.
func (f *partyFacts) addPower(j *Judgement, index power.Index) {
	j.Power = index.Banzhaf
	if f.party.Group {
		j.Prevent, j.Initiate = index.Prevent(), index.Initiate()
	} else {
		j.Shapley = index.Shapley
	}

	if index.Banzhaf.Cmp(weakPower) < 0 {
		f.addFlag(Weak)
	}
}

// pivotal returns whether different ballots from the party would have changed the outcome of a yes/no vote.
func (f *partyFacts) pivotal() Pivotal {
	switch {
	case f.decision.Secret != nil && f.decision.Charter.GetSecret():
		return f.pivotalInSecretVote()
	case len(f.decision.Ballots) == 0:
		return ""
	case len(f.actualVoters) == 1: // the results for single voters are cached
		isPivotalByVoter := f.roleCase.pivotalEach()
		return pivotalIf(isPivotalByVoter[f.actualVoters[0]])
	}
	return pivotalIf(f.poll.Pivotal(f.roleCase.choice, f.actualVoters))
}

func pivotalIf(pivotal bool) Pivotal {
	if pivotal {
		return IsPivotal
	}
	return NotPivotal
}

// pivotalInSecretVote returns whether different ballots from the party would have changed the outcome of a secret vote.
// It uses the totals by constituency (stakeholder group). It returns Suppressed if the answer could reveal individual
// choices.
func (f *partyFacts) pivotalInSecretVote() Pivotal {
	if !f.party.Group || !f.roleCase.Publishable() {
		return Suppressed
	}

	var constituencies []string
	inParty := map[int]bool{}
	for _, i := range f.voters {
		inParty[i] = true
		if code := f.poll.Voters[i].Constituency; !slices.Contains(constituencies, code) {
			constituencies = append(constituencies, code)
		}
	}

	// The party must consist of whole constituencies, because only their totals are public.
	for i, v := range f.poll.Voters {
		if slices.Contains(constituencies, v.Constituency) && !inParty[i] {
			return Suppressed
		}
	}

	return pivotalIf(f.poll.PivotalOfTotals(f.decision.Secret, constituencies))
}

// minVotersToPublish is the minimum number of voters that a constituency needs before its totals in a secret vote may
// be published (docs/rules/figures.md).
const minVotersToPublish = 5

// Publishable reports whether the totals by constituency of a secret vote may be shown without revealing individual
// choices. Every constituency must have totals, at least minVotersToPublish voters, and a vote that was not unanimous.
func (c *Case) Publishable() bool {
	totals := c.Decision.Secret
	if totals == nil || len(totals.ByConstituency) == 0 {
		return false
	}

	voterCounts := map[string]int{}
	for _, v := range c.poll().Voters {
		voterCounts[v.Constituency]++
	}

	for constituency, voterCount := range voterCounts {
		tally := totals.ByConstituency[constituency]
		if voterCount < minVotersToPublish || tally == nil {
			return false
		}
		isUnanimous := max(tally.For, tally.Against, tally.Abstain) == tally.For+tally.Against+tally.Abstain
		if isUnanimous {
			return false
		}
	}

	return true
}

// pivotalEach returns, for each voter of the poll, whether a different ballot from that voter alone would have changed
// the outcome.
func (c *Case) pivotalEach() []bool {
	if c.pivotCache == nil {
		c.pivotCache = c.poll().PivotalEach(c.choice)
	}
	return c.pivotCache
}
