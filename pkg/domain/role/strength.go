package role

import (
	"math/big"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes the figures that accompany a role and show how strong it was, such as voting power and speaking
// time. They never change the role itself (docs/rules/figures.md).

// AnsweredWithin is the deadline for replying to a participant's advice. The statistic Strength.AdviceAnswered counts
// only replies that come within this time.
const AnsweredWithin = 30 * 24 * time.Hour

// Strength holds measures of the influence that a person or a group had in one decision, such as speaking time.
type Strength struct {
	// Margin is the smallest number of the party's ballots that would have had to be different to change the outcome.
	// It is 0 if the party could not have changed the outcome, if the ballots are secret, or if the outcome does not
	// follow from the ballots.
	Margin int
	// Ballots is the number of ballots that the person or group cast, including secret ballots.
	Ballots int
	// Prevent is the power to block a proposal, and Initiate is the power to pass a proposal (Coleman 1971). Both are
	// in [0,1], or nil if voting power is undefined.
	Prevent, Initiate *big.Rat
	// Seconds is how long the person or group spoke on the agenda item before the vote closed. SecondsAll is how long
	// all participants together spoke. Both are 0 if no time was measured.
	Seconds, SecondsAll int
	// Voice is a speaking ratio: the share of speaking time divided by the share of the people present. For example, it
	// is 2 if a quarter of the people spoke for half of the time. It is 0 for silence or if no time was measured.
	Voice float64
	// AdviceGiven counts the pieces of advice and proposals that the person or group made before voting closed.
	// AdviceAnswered counts how many of them someone else answered in time (see AnsweredWithin).
	AdviceGiven, AdviceAnswered int
	// Success says whether the person or group got the outcome they voted for: "yes" or "no". A group's weighted
	// majority counts. It is "" if the ballot or the outcome is missing or secret. Success can be mere luck, so it is
	// not a measure of power (Barry 1980).
	Success string
}

// Strength measures how much influence a person or a group had in the decision: their ballots, their speaking time
// (Seconds, Voice), their advice, whether they got the outcome they voted for (Success), and their voting power.
func (c *Case) Strength(party Party) Strength {
	facts := c.factsAbout(party)
	var strength Strength
	for _, i := range facts.actualVoters {
		id := facts.voterID(i)
		votedOpenly := c.choice(i) != eventv1.Choice_CHOICE_UNSPECIFIED || facts.decision.Ballots[id].Selection != nil
		if votedOpenly || c.tookPartInSecret(id) {
			strength.Ballots++
		}
	}

	strength.Seconds, strength.SecondsAll, strength.Voice = facts.speakingTime()
	strength.AdviceGiven, strength.AdviceAnswered = facts.countAdvice()
	if !facts.knowsPower() {
		return strength
	}
	strength.Margin, strength.Success = facts.margin(), facts.success()

	hasYesNoRule := facts.decision.Charter.GetRule() != nil && !c.isMultiOption() && c.hasPowerFigures()
	if voters := facts.actualOrEligibleVoters(); len(voters) > 0 && hasYesNoRule {
		if index, err := c.jointPower(voters); err == nil {
			strength.Prevent, strength.Initiate = index.Prevent(), index.Initiate()
		}
	}

	return strength
}

// Success returns "yes" if a person or a group got the outcome they voted for, "no" if not, and "" if that is unknown.
func (c *Case) Success(party Party) string { return c.factsAbout(party).success() }

// margin returns the smallest number of ballots that the person or group must change to get another outcome. It returns
// 0 if they cannot change the outcome, or if the outcome does not come from individually recorded yes/no ballots.
func (f *roleFacts) margin() int {
	if f.input.isMultiOption() || f.decision.ReportedTotals() != nil {
		return 0 // there are no open yes/no ballots
	}
	if recount := f.poll.Outcome(f.input.choice); recount.Outcome != f.outcome {
		return 0 // the recorded outcome does not follow from the ballots
	}
	return f.poll.Margin(f.input.choice, f.actualVoters)
}

// actualOrEligibleVoters returns the members who voted. If no member voted, it returns all members who were eligible to
// vote. The voting power of a group is computed for these members.
func (f *roleFacts) actualOrEligibleVoters() []int {
	if len(f.actualVoters) > 0 {
		return f.actualVoters
	}
	return f.eligibleVoters
}

// success returns the value of Strength.Success: "yes" if the person or group got the outcome that most of their voting
// weight favoured, and "no" if not. It returns "" if their weight is evenly split or nothing was decided.
func (f *roleFacts) success() string {
	if f.input.isMultiOption() {
		return f.successAmongOptions()
	}

	yesWeight, noWeight := f.weightsWithDismissedObjections()
	switch {
	case yesWeight == noWeight, f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return ""
	case (yesWeight > noWeight) == (f.outcome == eventv1.Outcome_OUTCOME_ADOPTED):
		return "yes"
	default:
		return "no"
	}
}

// weightsWithDismissedObjections returns the weight that the person or group cast for and against the proposal. Unlike
// ballotWeights, it counts a dismissed objection as "against". Otherwise, a dismissal would hide that the objector
// lost.
func (f *roleFacts) weightsWithDismissedObjections() (yes, no uint64) {
	yes, no = f.ballotWeights()
	for _, i := range f.actualVoters {
		id := f.voterID(i)
		objected := f.decision.Ballots[id].Choice == eventv1.Choice_CHOICE_AGAINST
		// State.Choice reports an abstention if the objection was dismissed, withdrawn or worked into the proposal.
		if objected && f.decision.Choice(id) == eventv1.Choice_CHOICE_ABSTAIN && f.objectionDismissed(id) {
			no += f.poll.Voters[i].Weight
		}
	}

	return yes, no
}

// objectionDismissed reports whether the participant's objection was dismissed, and was not later withdrawn or
// integrated into the proposal. If the objector voted again, earlier acts are superseded and do not count.
func (f *roleFacts) objectionDismissed(objector string) bool {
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
func (f *roleFacts) speakingTime() (seconds, totalSeconds int, ratio float64) {
	for _, contribution := range f.input.Contributions {
		totalSeconds += int(contribution.Seconds)
		if slices.Contains(f.personOrGroup.Members, contribution.By) {
			seconds += int(contribution.Seconds)
		}
	}

	// The electorate says who was present, and the attendance list does for everyone else.
	membersPresent, peoplePresent := 0, 0
	for _, p := range f.input.Participants {
		isPresent := !p.Away
		if elector := f.input.findElector(p.ID); elector != nil {
			isPresent = elector.Present
		}
		if !isPresent {
			continue
		}
		peoplePresent++
		if slices.Contains(f.personOrGroup.Members, p.ID) {
			membersPresent++
		}
	}

	if totalSeconds == 0 || membersPresent == 0 {
		return seconds, totalSeconds, 0
	}
	ratio = float64(seconds) * float64(peoplePresent) / (float64(totalSeconds) * float64(membersPresent))
	return seconds, totalSeconds, ratio
}

func (f *roleFacts) countAdvice() (given, answered int) {
	for _, advice := range f.input.Contributions {
		expectsAnswer := isAdvice(advice) || advice.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
		if !expectsAnswer || !slices.Contains(f.personOrGroup.Members, advice.By) {
			continue
		}

		given++
		isTimelyAnswer := func(reply Contribution) bool {
			isReplyToAdvice := reply.Session == advice.Session && reply.Answers == advice.Number
			return isReplyToAdvice && reply.By != advice.By && reply.At.Sub(advice.At) <= AnsweredWithin
		}
		if slices.ContainsFunc(f.input.Replies, isTimelyAnswer) {
			answered++
		}
	}

	return given, answered
}

// Pivotal is the answer to the question: could a person or a group have changed the outcome by voting differently?
type Pivotal string

// The values of Pivotal. It is empty if no ballots are recorded.
const (
	IsPivotal  Pivotal = "true"
	NotPivotal Pivotal = "false"
	Suppressed Pivotal = "suppressed" // not disclosed, because the answer could reveal secret ballots
)

// In an agreement everyone can stop the proposal, so a side's power would only restate how many of its people came.
func (c *Case) hasPowerFigures() bool {
	return !decision.WithoutVote(c.Decision.Charter.GetRule())
}

func (f *roleFacts) addPowerFigures(result *Judgement) {
	if f.decision.Charter.GetRule() == nil || len(f.eligibleVoters) == 0 {
		return
	}
	if f.input.isMultiOption() {
		f.addMultiOptionPower(result)
		return
	}

	result.CanStop = f.canBlockAlone() && f.hadEffectiveVote(result)
	if !f.input.hasPowerFigures() {
		return
	}

	index, err := f.powerIndex()
	switch {
	case err == nil:
		f.addPower(result, index)
	case f.input.Hurried && isTooLarge(err):
		f.addFlag(PowerLater)
	}

	if len(f.actualVoters) > 0 {
		result.Pivotal = f.pivotal()
	}
}

// hadEffectiveVote reports whether the person or group could really have affected the outcome. It is false if no record
// shows that they were asked, or if their votes are not proven to matter under the voting rule.
func (f *roleFacts) hadEffectiveVote(j *Judgement) bool {
	switch {
	case j.RoleAtDecision == Decisive:
		return true
	case j.Reason == UnverifiedConsensus: // no record shows that they were asked
		return false
	}
	return f.input.powerAtFullTurnout(f.actualOrEligibleVoters()) == power.HasPower
}

func (f *roleFacts) powerIndex() (power.Index, error) {
	if f.personOrGroup.Group {
		return f.input.jointPower(f.actualOrEligibleVoters())
	}
	return f.input.personPower(f.eligibleVoters[0])
}

// A group gets Coleman's indices (Prevent, Initiate), and a person gets the Shapley-Shubik index.
func (f *roleFacts) addPower(j *Judgement, index power.Index) {
	j.Power = index.Banzhaf
	if f.personOrGroup.Group {
		j.Prevent, j.Initiate = index.Prevent(), index.Initiate()
	} else {
		j.Shapley = index.Shapley
	}

	if index.Banzhaf.Cmp(weakPowerThreshold) < 0 {
		f.addFlag(Weak)
	}
}

// pivotal returns "" if the vote was not secret and no individual ballots are recorded.
func (f *roleFacts) pivotal() Pivotal {
	switch {
	case f.decision.ReportedTotals() != nil && f.decision.Charter.GetSecret():
		return Suppressed
	case len(f.decision.Ballots) == 0:
		return ""
	case len(f.actualVoters) == 1:
		return pivotalIf(f.input.pivotalVoters()[f.actualVoters[0]])
	}
	return pivotalIf(f.poll.Pivotal(f.input.choice, f.actualVoters))
}

func pivotalIf(pivotal bool) Pivotal {
	if pivotal {
		return IsPivotal
	}
	return NotPivotal
}

func (c *Case) pivotalVoters() []bool {
	if c.isPivotalByVoter == nil {
		c.isPivotalByVoter = c.poll().PivotalEach(c.choice)
	}
	return c.isPivotalByVoter
}
