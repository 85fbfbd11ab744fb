package role

import (
	"math/big"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// partyFacts holds what the record says about one party (a person or a group) in one decision. The role rules read it,
// and add flags and evidence to it.
type partyFacts struct {
	roleCase             *Case
	decision             *decision.State
	party                Party
	poll                 *decision.Poll
	outcome              eventv1.Outcome
	voters               []int // the party's members with a binding vote, as indexes of poll.Voters
	actualVoters         []int // the subset of voters who cast a ballot or objected
	participationUnknown bool  // a voter of the party was present, but only totals were recorded
	flags                []string
	evidenceSeqs         []uint64 // log sequences of the commits that prove the facts; may contain duplicates
}

// facts returns the facts about a party. The result is valid only until the next call, because the case reuses the same
// memory for all its parties.
func (c *Case) facts(party Party) *partyFacts { return c.fillFacts(&c.reusedFacts, party) }

// fillFacts overwrites f with the facts about a party: which members could vote, which took part, and the commits that
// prove it. It reuses the slices of f.
func (c *Case) fillFacts(f *partyFacts, party Party) *partyFacts {
	*f = partyFacts{
		roleCase: c, decision: c.Decision, party: party, poll: c.poll(), outcome: c.Decision.Final(),
		voters: f.voters[:0], actualVoters: f.actualVoters[:0], evidenceSeqs: f.evidenceSeqs[:0],
	}

	// A consensus that the minutes merely claim has no ballots, so everyone present counts as having taken part.
	presenceSuffices := f.isUnverifiedConsensus()
	for _, id := range party.Members {
		if c.findElector(id).GetRecused() {
			f.addFlag("recused")
		}

		voter := f.poll.Index(id)
		if voter < 0 { // no binding vote
			continue
		}

		f.voters = append(f.voters, voter)
		countsByPresence := presenceSuffices && f.poll.Voters[voter].Here
		if f.tookPart(id) || countsByPresence {
			f.actualVoters = append(f.actualVoters, voter)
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
// party cast at least a certain weight. The party's present voters are then added until they reach that weight.
func (f *partyFacts) inferActualVoters() {
	f.addEvidence(f.decision.SecretSeq) // the commit that recorded the totals
	// For a group it does not matter which voters are picked. For a single person, certainWeight is 0 unless the totals
	// prove that the person voted.
	certainWeight := f.decision.MustHaveVoted(f.poll, f.voters)
	var countedWeight uint64
	for _, i := range f.voters {
		v := f.poll.Voters[i]
		if !v.Here {
			continue
		}
		f.participationUnknown = true
		if countedWeight < certainWeight {
			f.actualVoters = append(f.actualVoters, i)
			countedWeight += v.Weight
		}
	}
}

// tookPart reports whether a participant cast a ballot or raised an objection, and adds the proving commit to the
// evidence. Open, secret and proxy ballots all count, and so do abstentions.
func (f *partyFacts) tookPart(participant string) bool {
	if b, ok := f.decision.Ballots[participant]; ok {
		f.addEvidence(b.Seq)
		return true
	}

	if f.roleCase.tookPartInSecret(participant) {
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

// isUnverifiedConsensus reports whether the minutes merely claim a consensus, without any recorded ballot or objection.
func (f *partyFacts) isUnverifiedConsensus() bool {
	hasVotes := len(f.decision.Ballots) > 0 || f.decision.Secret != nil
	isClaimed := f.decision.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED
	isObjection := func(a decision.Act) bool { return decision.IsObjection(a.Kind) }
	return isClaimed && !hasVotes && !slices.ContainsFunc(f.decision.Acts, isObjection)
}

// allErased reports whether the party has members, and the personal data of all of them was erased.
func (f *partyFacts) allErased() bool {
	isNotErased := func(id string) bool { return !f.roleCase.Erased[id] }
	return len(f.party.Members) > 0 && !slices.ContainsFunc(f.party.Members, isNotErased)
}

// onlyOrganisationsVoted reports whether every voter is an organisation, and at least one of them may represent the
// party. An organisation that does not say whom it represents may represent anyone.
func (f *partyFacts) onlyOrganisationsVoted() bool {
	mayRepresentParty := false
	for _, v := range f.poll.Voters {
		representedGroups := f.roleCase.findElector(v.Participant).GetSpeaksFor()
		isOrganisation := v.Constituency == Association || len(representedGroups) > 0
		if !isOrganisation {
			return false
		}
		if len(representedGroups) == 0 || slices.ContainsFunc(representedGroups, f.party.represents) {
			mayRepresentParty = true
		}
	}

	return mayRepresentParty
}

// reasonWithoutVote implements rule 4. For a party in which no member has a binding vote, it returns the strongest way
// in which the party was involved. For any other party it returns "".
func (f *partyFacts) reasonWithoutVote() Reason {
	if len(f.voters) > 0 {
		return ""
	}

	var gaveAdvice, informed, present bool
	for _, id := range f.party.Members {
		elector := f.roleCase.findElector(id)
		if f.gaveAdvice(id, elector) {
			gaveAdvice = true
		}
		informed = informed || elector.GetStanding() == eventv1.Standing_STANDING_INFORMED
		present = present || elector.GetPresent()
	}

	surveyAnswer := f.answeredSources() // in questionnaires and focus groups before the vote
	switch {
	case gaveAdvice && f.adviceAdopted():
		return AdviceAdopted
	case gaveAdvice, surveyAnswer == answeredYes:
		return AdviceGiven
	case f.contributed():
		return VoiceOnly
	case surveyAnswer == answeredUnknown:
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
// discussion. elector may be nil. As a side effect, it adds the participant's contributions to the evidence, even if it
// returns false.
func (f *partyFacts) gaveAdvice(participant string, elector *eventv1.Elector) bool {
	contributions := f.citeContributionsBy(participant)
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

// adviceAdopted reports whether the final decision followed the party's advice. The majority of the party's advisory
// ballots decides. Without ballots for or against, more than half of the party's written advice must have received the
// reply "accepted".
func (f *partyFacts) adviceAdopted() bool {
	if f.roleCase.isMultiOption() {
		return f.adviceAmongOptionsAdopted()
	}

	adopted := f.outcome == eventv1.Outcome_OUTCOME_ADOPTED
	if !f.authorityAgrees() { // the responsible authority overturned the vote
		adopted = !adopted
	}

	var yes, no, acceptedAdvice, writtenAdvice int
	for _, id := range f.party.Members {
		switch f.decision.Advice[id].Choice {
		case eventv1.Choice_CHOICE_FOR:
			yes++
		case eventv1.Choice_CHOICE_AGAINST:
			no++
		}

		for _, contribution := range f.citeContributionsBy(id) {
			if !isAdvice(contribution) {
				continue
			}
			writtenAdvice++
			if f.roleCase.lastReply(contribution) == eventv1.Reply_REPLY_ACCEPTED {
				acceptedAdvice++
			}
		}
	}

	if yes == 0 && no == 0 {
		return 2*acceptedAdvice > writtenAdvice
	}
	return (yes > no && adopted) || (no > yes && !adopted)
}

// authorityAgrees reports whether the responsible authority's latest formal decision (a "final act") matches the
// outcome of the vote. It is true if there is no final act. It adds all final acts to the evidence.
func (f *partyFacts) authorityAgrees() bool {
	agrees := true
	for _, a := range f.decision.Acts {
		if a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
			f.addEvidence(a.Seq)
			agrees = a.SameAsOutcome
		}
	}
	return agrees
}

// contributed reports whether any member of the party contributed to the discussion of the item.
func (f *partyFacts) contributed() bool {
	return slices.ContainsFunc(f.party.Members, func(id string) bool { return len(f.citeContributionsBy(id)) > 0 })
}

// citeContributionsBy returns a participant's contributions to the agenda item up to the close of the vote, and adds
// them to the evidence for the role.
func (f *partyFacts) citeContributionsBy(participant string) []Contribution {
	var contributions []Contribution
	for _, c := range f.roleCase.Contributions {
		if c.By == participant {
			f.addEvidence(c.Seq, c.SortedSeq) // SortedSeq is the commit that reclassified the contribution, if any
			contributions = append(contributions, c)
		}
	}

	return contributions
}

// allActualVoters reports whether at least one of the party's voters took part, and matches is true for all who did.
func (f *partyFacts) allActualVoters(matches func(i int) bool) bool {
	for _, i := range f.actualVoters {
		if !matches(i) {
			return false
		}
	}
	return len(f.actualVoters) > 0
}

// voterID returns the participant id of the poll's voter i.
func (f *partyFacts) voterID(i int) string { return f.poll.Voters[i].Participant }

// elector returns the entry in the electorate of the poll's voter i.
func (f *partyFacts) elector(i int) *eventv1.Elector { return f.roleCase.findElector(f.voterID(i)) }

// hasVeto reports whether the poll's voter i has a veto, either in their entry in the electorate or in the voting rule.
func (f *partyFacts) hasVeto(i int) bool {
	return f.elector(i).GetStanding() == eventv1.Standing_STANDING_VETO ||
		slices.Contains(f.decision.Charter.GetRule().GetVeto(), f.voterID(i))
}

// hasOutsideProxy reports whether voter i let a proxy vote without instructions, and that proxy is from a constituency
// (stakeholder group) outside the party.
func (f *partyFacts) hasOutsideProxy(i int) bool {
	proxy := f.elector(i).GetProxy()
	if proxy == nil || proxy.Instructed {
		return false
	}

	holderConstituency := proxy.Constituency // fallback for a holder who is not a participant
	if f.roleCase.participant(proxy.To) != nil {
		holderConstituency = f.roleCase.constituency(proxy.To)
	}

	return !f.party.includesConstituency(holderConstituency, f.poll.Voters[i].Constituency)
}

// isPowerless implements rule 8. It reports whether the party's members who voted can never change the result.
func (f *partyFacts) isPowerless() bool {
	if f.roleCase.isMultiOption() {
		return f.powerlessAmongOptions()
	}

	if f.roleCase.electorateVerdict(f.actualVoters) != power.Powerless {
		return false
	}
	// The party is powerless if everyone votes. But if the votes needed depend on turnout, absences may give it power.
	if !f.poll.DependsOnTurnout() || f.roleCase.isPowerlessAtActualTurnout(f.actualVoters) {
		return true
	}

	f.addFlag("power_by_participation")
	return false
}

// citeMatchingActs adds the matching acts (recorded actions on the decision, such as an objection or a reversal) to the
// evidence for the role. It reports whether any act matched.
func (f *partyFacts) citeMatchingActs(matches func(a decision.Act) bool) bool {
	found := false
	for _, a := range f.decision.Acts {
		if matches(a) {
			f.addEvidence(a.Seq)
			found = true
		}
	}

	return found
}

// dismissesObjection reports whether act a dismissed a party member's objection without the authority to do so. The
// dismissal is ignored (superseded) if the objector voted again afterwards.
func (f *partyFacts) dismissesObjection(a decision.Act) bool {
	isAuthorized := a.AllowedByRule || a.ByElectorate
	if a.Kind != eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED || isAuthorized {
		return false
	}
	return !f.decision.Superseded(a) && slices.Contains(f.party.Members, a.Objector)
}

// isActOfElectorate reports whether an act, such as a reversal of the decision, was made by the electorate itself or by
// a voter who has enough power to decide alone.
func (f *partyFacts) isActOfElectorate(act decision.Act) bool {
	if act.ByElectorate {
		return true
	}

	voter := f.poll.Index(act.By)
	if voter < 0 {
		return false
	}
	if f.roleCase.isMultiOption() {
		return f.roleCase.decidesAlone(voter)
	}

	return f.roleCase.isDictator(voter)
}

// replacesDecision reports whether an act reverses the decision or replaces it with another one.
func replacesDecision(a decision.Act) bool {
	isDifferentFinalAct := a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && !a.SameAsOutcome
	return a.Kind == eventv1.ActKind_ACT_KIND_REVERSED || isDifferentFinalAct
}

// isActOfJudgedPerson reports whether the party is a single person, and that person made act a (for example a
// reversal). People cannot override themselves, so their own act does not lower their role.
func (f *partyFacts) isActOfJudgedPerson(a decision.Act) bool {
	return len(f.party.Members) == 1 && a.By == f.party.Members[0]
}

// overrides reports whether an outside authority reversed or replaced the decision with act a. Acts by the electorate,
// or by the judged person, do not count.
func (f *partyFacts) overrides(a decision.Act) bool {
	return replacesDecision(a) && !f.isActOfElectorate(a) && !f.isActOfJudgedPerson(a)
}

// flagSuperseded reports whether the electorate replaced its own decision with act a. If so, it adds the flag
// superseded_by_electorate.
func (f *partyFacts) flagSuperseded(a decision.Act) bool {
	if !replacesDecision(a) || !f.isActOfElectorate(a) {
		return false
	}
	f.addFlag("superseded_by_electorate")
	return true
}

// refusesImplementation reports whether act a is a refusal, by someone other than the party, to implement an adopted
// decision.
func (f *partyFacts) refusesImplementation(a decision.Act) bool {
	return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED && f.outcome == eventv1.Outcome_OUTCOME_ADOPTED &&
		!f.isActOfJudgedPerson(a)
}

// decisiveReason implements rule 13. It returns the reason for a decisive role: the strongest kind of voting right
// (standing) that the party used.
func (f *partyFacts) decisiveReason() Reason {
	usedRight := func(s eventv1.Standing) bool {
		return slices.ContainsFunc(f.actualVoters, func(i int) bool { return f.elector(i).GetStanding() == s })
	}

	switch {
	case usedRight(eventv1.Standing_STANDING_DELEGATED):
		return DelegatedPower
	case usedRight(eventv1.Standing_STANDING_CONSENT), decision.ByObjection(f.decision.Charter.GetRule()):
		return ByConsent
	case slices.ContainsFunc(f.actualVoters, f.hasVeto):
		return ByVeto
	// An authority committed itself to the result before the vote.
	case f.decision.Charter.GetPrecommittedBy() != "":
		return Precommitted
	case f.allActualVoters(func(i int) bool { return f.elector(i).GetProxy() != nil }):
		return ThroughDelegate
	default:
		return BindingVote
	}
}

// addEvidence adds the log sequences of commits to the evidence for the role. It ignores 0, which means "no such
// commit".
func (f *partyFacts) addEvidence(seqs ...uint64) {
	for _, s := range seqs {
		if s != 0 {
			f.evidenceSeqs = append(f.evidenceSeqs, s)
		}
	}
}

// citing returns an effect that adds the commit with this sequence to the evidence.
func (f *partyFacts) citing(seq uint64) ruleEffect { return func() { f.addEvidence(seq) } }

// citingActs returns an effect that adds all of the decision's acts of one kind to the evidence for the role.
func (f *partyFacts) citingActs(kind eventv1.ActKind) ruleEffect {
	return func() { f.citeMatchingActs(hasKind(kind)) }
}

// withFlag returns an effect that adds a flag to the judgement.
func (f *partyFacts) withFlag(name string) ruleEffect { return func() { f.addFlag(name) } }

// addFlag adds a flag to the judgement, unless it is already there.
func (f *partyFacts) addFlag(name string) {
	if !slices.Contains(f.flags, name) {
		f.flags = append(f.flags, name)
	}
}

// weakPower is the absolute Banzhaf power below which a vote is flagged as weak.
var weakPower = big.NewRat(1, 20)
