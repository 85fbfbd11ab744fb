package role

import (
	"math/big"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// roleFacts holds the facts that determine the role of a person or a group in one decision, such as who voted. The
// rules in Rules read these facts, and add remarks (flags) and references to the event log (evidence).
type roleFacts struct {
	input                *Case
	decision             *decision.State
	personOrGroup        Party
	poll                 *decision.Poll
	outcome              eventv1.Outcome
	eligibleVoters       []int // the members with a binding vote, as indexes of poll.Voters
	actualVoters         []int // the eligible voters who cast a ballot or objected
	participationUnknown bool  // an eligible voter was present, but only totals were recorded
	flags                []string
	evidenceSeqs         []uint64 // log sequences of the commits that prove the facts; may contain duplicates
}

// factsAbout returns facts that are valid only until the next call, because every call reuses the same memory.
func (c *Case) factsAbout(party Party) *roleFacts { return c.fillFacts(&c.reusedFacts, party) }

// fillFacts reuses the slices of f.
func (c *Case) fillFacts(f *roleFacts, party Party) *roleFacts {
	*f = roleFacts{
		input: c, decision: c.Decision, personOrGroup: party, poll: c.poll(), outcome: c.Decision.Final(),
		eligibleVoters: f.eligibleVoters[:0], actualVoters: f.actualVoters[:0], evidenceSeqs: f.evidenceSeqs[:0],
	}

	presenceCountsAsVote := f.decision.IsAgreement() || f.input.isUnverifiedConsensus()
	for _, id := range party.Members {
		if c.findElector(id).GetRecused() {
			f.addFlag("recused")
		}

		voterIndex := f.poll.Index(id)
		if voterIndex < 0 {
			continue
		}

		f.eligibleVoters = append(f.eligibleVoters, voterIndex)
		if f.tookPart(id) || presenceCountsAsVote && f.poll.Voters[voterIndex].Here {
			f.actualVoters = append(f.actualVoters, voterIndex)
		}
	}

	if f.decision.OnlyTotals() {
		f.inferActualVoters()
	}

	f.addEvidence(f.decision.OpenedSeq, f.decision.CharterSeq, f.decision.ClosedSeq)
	f.addEvidence(f.decision.CorrectionSeqs()...)
	return f
}

// inferActualVoters fills f.actualVoters if only the totals of the vote were recorded. The totals may prove that the
// members cast at least a certain weight. Present members are then added until they reach that weight. If any eligible
// member was present, it sets f.participationUnknown, because the totals do not name the voters.
func (f *roleFacts) inferActualVoters() {
	f.addEvidence(f.decision.SecretSeq)
	// minCastWeight is the voting weight that the members must have cast, given the totals. For a single person, it is
	// 0 unless the person provably voted. For a group, any present members can stand in for the unknown voters.
	minCastWeight := f.decision.MustHaveVoted(f.poll, f.eligibleVoters)
	var countedWeight uint64
	for _, i := range f.eligibleVoters {
		v := f.poll.Voters[i]
		if !v.Here {
			continue
		}
		f.participationUnknown = true
		if countedWeight < minCastWeight {
			f.actualVoters = append(f.actualVoters, i)
			countedWeight += v.Weight
		}
	}
}

// tookPart counts objections, abstentions, and open, secret and proxy ballots. It also adds the log sequence of the
// proof to f.evidenceSeqs.
func (f *roleFacts) tookPart(participant string) bool {
	if b, ok := f.decision.Ballots[participant]; ok {
		f.addEvidence(b.Seq)
		return true
	}

	if f.input.tookPartInSecret(participant) {
		f.addEvidence(f.decision.SecretSeq)
		return true
	}

	for _, a := range f.decision.Acts {
		if decision.IsObjection(a.Kind) && a.Objector == participant {
			f.addEvidence(a.Seq)
			return true
		}
	}

	return false
}

func (c *Case) isUnverifiedConsensus() bool {
	hasVotes := len(c.Decision.Ballots) > 0 || c.Decision.ReportedTotals() != nil
	minutesClaimConsensus := c.Decision.DeclaredConsensus() != eventv1.Outcome_OUTCOME_UNSPECIFIED
	isObjection := func(a decision.Act) bool { return decision.IsObjection(a.Kind) }
	return minutesClaimConsensus && !hasVotes && !c.Decision.IsAgreement() &&
		!slices.ContainsFunc(c.Decision.Acts, isObjection)
}

func (f *roleFacts) allErased() bool {
	isNotErased := func(id string) bool { return !f.input.Erased[id] }
	return len(f.personOrGroup.Members) > 0 && !slices.ContainsFunc(f.personOrGroup.Members, isNotErased)
}

// An organisation that does not say whom it speaks for might speak for any group.
func (f *roleFacts) onlyOrganisationsVoted() bool {
	mayRepresentGroup := false
	for _, v := range f.poll.Voters {
		representedGroups := f.input.findElector(v.Participant).GetSpeaksFor()
		isOrganisation := v.Constituency == Association || len(representedGroups) > 0
		if !isOrganisation {
			return false
		}
		if len(representedGroups) == 0 || slices.ContainsFunc(representedGroups, f.personOrGroup.represents) {
			mayRepresentGroup = true
		}
	}

	return mayRepresentGroup
}

// reasonWithoutVote returns how a person or a group without a binding vote was involved, for example by giving advice.
// The strongest involvement counts. It returns "" if any member has a binding vote. This is entry R4 of Rules.
func (f *roleFacts) reasonWithoutVote() Reason {
	if len(f.eligibleVoters) > 0 || f.surelyTookPart() {
		return ""
	}
	if f.decision.IsOutside() {
		if reason := f.reasonInOutsideDecision(); reason != "" {
			return reason
		}
	}

	var anyMemberAdvised, informed, present bool
	for _, id := range f.personOrGroup.Members {
		elector := f.input.findElector(id)
		if f.gaveAdvice(id, elector) {
			anyMemberAdvised = true
		}
		informed = informed || elector.GetStanding() == eventv1.Standing_STANDING_INFORMED
		present = present || elector.GetPresent()
	}

	surveyParticipation := f.answeredAnySurvey()
	switch {
	case anyMemberAdvised && f.adviceAdopted() && !f.personOrGroup.ByStanding: // the public must not learn the advice
		return AdviceAdopted
	case anyMemberAdvised, surveyParticipation == answeredYes:
		return AdviceGiven
	case f.contributed(), f.spokeInRound(), f.joinedActivity() == answeredYes:
		return VoiceOnly
	case surveyParticipation == mayHaveAnswered, f.joinedActivity() == mayHaveAnswered:
		return ParticipationUnknown
	case informed:
		return InformedOnly
	case present:
		return Silent
	default:
		return NotInvited
	}
}

// gaveAdvice reports whether a participant was formally consulted and gave advice, on an advisory ballot or in the
// discussion. elector may be nil. As a side effect, it adds the event log positions of the participant's contributions
// to f.evidenceSeqs, even if it returns false.
func (f *roleFacts) gaveAdvice(participant string, elector *eventv1.Elector) bool {
	contributions := f.contributionsAsEvidence(participant)
	if !isAdviser(elector) {
		return false
	}

	ballot, hasBallot := f.decision.Advice[participant]
	f.addEvidence(ballot.Seq)
	return hasBallot || slices.ContainsFunc(contributions, isAdvice)
}

func isAdvice(c Contribution) bool {
	return c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE
}

// adviceAdopted reports whether the final decision followed the advice of the person or group. If members cast advisory
// ballots for or against, their majority must match the decision. Otherwise, more than half of their written advice
// must have received the reply "accepted".
func (f *roleFacts) adviceAdopted() bool {
	if f.input.isMultiOption() {
		return f.advisedOptionsWon()
	}

	adopted := f.outcome == eventv1.Outcome_OUTCOME_ADOPTED
	if !f.authorityAgrees() {
		adopted = !adopted
	}

	var ballotsFor, ballotsAgainst, acceptedAdvice, writtenAdvice int
	for _, id := range f.personOrGroup.Members {
		switch f.decision.Advice[id].Choice {
		case eventv1.Choice_CHOICE_FOR:
			ballotsFor++
		case eventv1.Choice_CHOICE_AGAINST:
			ballotsAgainst++
		}

		for _, contribution := range f.contributionsAsEvidence(id) {
			if !isAdvice(contribution) {
				continue
			}
			writtenAdvice++
			if f.input.lastReply(contribution) == eventv1.Reply_REPLY_ACCEPTED {
				acceptedAdvice++
			}
		}
	}

	if ballotsFor == 0 && ballotsAgainst == 0 {
		return 2*acceptedAdvice > writtenAdvice
	}
	return (ballotsFor > ballotsAgainst && adopted) || (ballotsAgainst > ballotsFor && !adopted)
}

// authorityAgrees reports whether the responsible authority's latest formal decision matches the outcome of the vote.
// It is true if the authority has not decided. As a side effect, it adds the authority's decisions to f.evidenceSeqs.
func (f *roleFacts) authorityAgrees() bool {
	matchesOutcome := true
	for _, a := range decision.StandingActs(f.decision) {
		if a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
			f.addEvidence(a.Seq)
			matchesOutcome = a.SameAsOutcome
		}
	}
	return matchesOutcome
}

func (f *roleFacts) contributed() bool {
	return slices.ContainsFunc(f.personOrGroup.Members, func(id string) bool {
		return len(f.contributionsAsEvidence(id)) > 0
	})
}

// contributionsAsEvidence returns what a participant said or wrote about the agenda item, and adds the event log
// positions to f.evidenceSeqs. It reads Case.Contributions, which ends at the close of the vote.
func (f *roleFacts) contributionsAsEvidence(participant string) []Contribution {
	var contributions []Contribution
	for _, c := range f.input.Contributions {
		if c.By == participant {
			f.addEvidence(c.Seq, c.SortedSeq)
			contributions = append(contributions, c)
		}
	}

	return contributions
}

func (f *roleFacts) everyActualVoter(matches func(i int) bool) bool {
	for _, i := range f.actualVoters {
		if !matches(i) {
			return false
		}
	}
	return len(f.actualVoters) > 0
}

func (f *roleFacts) voterID(i int) string { return f.poll.Voters[i].Participant }

func (f *roleFacts) elector(i int) *eventv1.Elector { return f.input.findElector(f.voterID(i)) }

func (f *roleFacts) hasVeto(i int) bool {
	return f.elector(i).GetStanding() == eventv1.Standing_STANDING_VETO ||
		slices.Contains(f.decision.Charter.GetRule().GetVeto(), f.voterID(i))
}

// hasOutsideProxy reports whether voter i let an outsider vote for them without instructions. For a group, an outsider
// belongs to none of its constituencies. For a person, an outsider has a different constituency.
func (f *roleFacts) hasOutsideProxy(i int) bool {
	proxy := f.elector(i).GetProxy()
	if proxy == nil || proxy.Instructed || !f.knowsSidesOfProxy(f.voterID(i), proxy) {
		return false
	}

	holderConstituency := proxy.Constituency // fallback for a holder who is not a participant
	if f.input.participant(proxy.To) != nil {
		holderConstituency = f.input.constituency(proxy.To)
	}

	return !f.personOrGroup.includesConstituency(holderConstituency, f.poll.Voters[i].Constituency)
}

// isPowerless reports whether the members who voted could never have changed the result, however the others had voted.
// This is entry R8 of Rules.
func (f *roleFacts) isPowerless() bool {
	if f.input.isMultiOption() {
		return f.powerlessAmongOptions()
	}

	if f.input.powerAtFullTurnout(f.actualVoters) != power.Powerless {
		return false
	}
	// The members have no power if everyone votes. But if the votes needed depend on turnout, absences may give them
	// some.
	if !f.poll.DependsOnTurnout() ||
		f.input.isPowerlessAtActualTurnout(f.actualVoters) && !f.input.mayMatterThroughATie(f.actualVoters) {
		return true
	}

	f.addFlag("power_by_participation") // they had power only because not everyone must vote yes or no
	return false
}

func (f *roleFacts) addActsAsEvidence(matches func(a decision.Act) bool) bool {
	found := false
	for _, a := range decision.StandingActs(f.decision) {
		if matches(a) {
			f.addEvidence(a.Seq)
			found = true
		}
	}

	return found
}

// dismissesObjection ignores a dismissal if the objector voted again afterwards.
func (f *roleFacts) dismissesObjection(act decision.Act) bool {
	dismissalWasAllowed := act.AllowedByRule || act.ByElectorate
	if act.Kind != eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED || dismissalWasAllowed {
		return false
	}
	if IsOfGroup(f.personOrGroup.Who) && f.decision.VotersFollowFromSides() { // the objector may be hidden
		return false
	}
	return !f.decision.Superseded(act) && slices.Contains(f.personOrGroup.Members, act.Objector)
}

// isActOfElectorate reports whether an act, such as a reversal of the decision, was made by the electorate itself or by
// a voter who has enough power to decide alone.
func (f *roleFacts) isActOfElectorate(act decision.Act) bool {
	if act.ByElectorate {
		return true
	}

	voter := f.poll.Index(act.By)
	if voter < 0 || !f.knowsPower() {
		return false
	}
	if f.input.isMultiOption() {
		return f.input.decidesAlone(voter)
	}

	return f.input.isDictator(voter)
}

// replacesDecision reports whether act, a recorded action after the vote, reverses or replaces the voters' decision. A
// "final act" is the formal decision of the responsible authority, which may differ from the outcome of the vote.
func replacesDecision(act decision.Act) bool {
	authorityDecidedOtherwise := act.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && !act.SameAsOutcome
	return act.Kind == eventv1.ActKind_ACT_KIND_REVERSED || authorityDecidedOtherwise
}

// isOwnAct reports whether f is about a single person, and that person performed the action. For example, a person who
// reverses their own decision has not been overruled. A standing is no person, even if members know only one who has it.
func (f *roleFacts) isOwnAct(act decision.Act) bool {
	party := f.personOrGroup
	return !party.ByStanding && len(party.Members) == 1 && act.By == party.Members[0]
}

// overrides reports whether the action is a reversal or replacement of the decision by an outside authority. Actions by
// the voters themselves do not count, nor do actions by the person whose role is being determined.
func (f *roleFacts) overrides(act decision.Act) bool {
	return replacesDecision(act) && !f.isActOfElectorate(act) && !f.isOwnAct(act)
}

// flagSuperseded reports whether the action is a reversal or replacement of the decision by the voters themselves. If
// so, it adds the flag superseded_by_electorate.
func (f *roleFacts) flagSuperseded(act decision.Act) bool {
	if !replacesDecision(act) || !f.isActOfElectorate(act) {
		return false
	}
	f.addFlag("superseded_by_electorate")
	return true
}

// refusesImplementation reports whether the action is a refusal to implement an adopted decision. A refusal by the
// person whose role is being determined does not count.
func (f *roleFacts) refusesImplementation(act decision.Act) bool {
	return act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED &&
		f.outcome == eventv1.Outcome_OUTCOME_ADOPTED && !f.isOwnAct(act)
}

// decisiveReason returns why a person or a group shared in deciding: the strongest voting right that they used, such as
// a veto. The API calls a voting right a "standing". This is entry R13 of Rules.
func (f *roleFacts) decisiveReason() Reason {
	voters := f.actualVoters
	if f.personOrGroup.ByStanding { // one person's right is not that of all voters
		voters = nil
	}
	votedWithRight := func(right eventv1.Standing) bool {
		return slices.ContainsFunc(voters, func(i int) bool { return f.elector(i).GetStanding() == right })
	}

	switch {
	case f.decision.IsAgreement():
		return Agreed
	case f.input.isUnverifiedConsensus():
		f.addEvidence(f.decision.ClaimedSeq)
		f.addFlag("consensus_unverified")
		return OnlySidePresent
	case votedWithRight(eventv1.Standing_STANDING_DELEGATED):
		return DelegatedPower
	case votedWithRight(eventv1.Standing_STANDING_CONSENT), decision.ByObjection(f.decision.Charter.GetRule()):
		return ByConsent
	case slices.ContainsFunc(voters, f.hasVeto):
		return ByVeto
	// An authority committed itself to the result before the vote.
	case f.decision.Charter.GetPrecommittedBy() != "":
		return Precommitted
	case !f.personOrGroup.ByStanding && f.everyActualVoter(func(i int) bool { return f.elector(i).GetProxy() != nil }):
		return ThroughDelegate
	default:
		return BindingVote
	}
}

// addEvidence records event log positions as proof of how the person or group took part in the decision. It ignores 0,
// which means "no such commit".
func (f *roleFacts) addEvidence(seqs ...uint64) {
	for _, s := range seqs {
		if s != 0 {
			f.evidenceSeqs = append(f.evidenceSeqs, s)
		}
	}
}

func (f *roleFacts) withEvidence(seq uint64) onRuleMatch { return func() { f.addEvidence(seq) } }

func (f *roleFacts) withActsAsEvidence(kind eventv1.ActKind) onRuleMatch {
	return func() { f.addActsAsEvidence(hasKind(kind)) }
}

func (f *roleFacts) withFlag(name string) onRuleMatch { return func() { f.addFlag(name) } }

func (f *roleFacts) addFlag(name string) {
	if !slices.Contains(f.flags, name) {
		f.flags = append(f.flags, name)
	}
}

// weakPowerThreshold is the voting power (absolute Banzhaf index) below which a person or a group gets the flag Weak.
var weakPowerThreshold = big.NewRat(1, 20)
