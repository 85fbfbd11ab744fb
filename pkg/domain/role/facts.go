package role

import (
	"math/big"
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// facts are the recorded facts about one party in one decision that the rules use.
type facts struct {
	c                    *Case
	d                    *decision.State
	party                Party
	poll                 *decision.Poll
	outcome              eventv1.Outcome
	b                    []int // voters of the party, as indexes of poll.Voters
	x                    []int // those of them who took part
	participationUnknown bool  // some of them may have taken part, but only totals are known
	flags                []string
	seqs                 []uint64 // commits that prove the facts, possibly repeated
}

// facts returns the facts about a party. The result is valid until the next call, because a case reuses the memory
// for its many parties.
func (c *Case) facts(party Party) *facts {
	f := &c.reusedFacts
	*f = facts{c: c, d: c.Decision, party: party, poll: c.poll(), outcome: c.Decision.Final(), b: f.b[:0], x: f.x[:0], seqs: f.seqs[:0]}
	claim := f.claimedOnly()
	for _, id := range party.Members {
		e := f.c.findElector(id)
		if e.GetRecused() {
			f.addFlag("recused")
		}

		i := f.poll.Index(id)
		if i < 0 {
			continue
		}

		f.b = append(f.b, i)
		if f.tookPart(id) || claim && f.poll.Voters[i].Here {
			f.x = append(f.x, i)
		}
	}

	if f.d.OnlyTotals() {
		f.inferParticipants()
	}

	f.prove(f.d.OpenedSeq, f.d.CharterSeq, f.d.ClosedSeq)
	f.prove(f.d.CorrectionSeqs()...)
	return f
}

// inferParticipants selects the party members who must have taken part, where only totals are known. For a group, their
// number is sufficient; for one person, it is certain only if everyone voted.
func (f *facts) inferParticipants() {
	f.prove(f.d.SecretSeq)
	must, told := f.d.MustHaveVoted(f.poll, f.b), uint64(0)
	for _, i := range f.b {
		v := f.poll.Voters[i]
		if !v.Here {
			continue
		}
		f.participationUnknown = true
		if told < must {
			f.x, told = append(f.x, i), told+v.Weight
		}
	}
}

// tookPart reports whether a participant cast a ballot (also to abstain), in the open, in secret or by proxy, or
// objected.
func (f *facts) tookPart(participant string) bool {
	if b, ok := f.d.Ballots[participant]; ok {
		f.prove(b.Seq)
		return true
	}

	if f.c.tookPartInSecret(participant) {
		f.prove(f.d.SecretSeq)
		return true
	}

	for _, a := range f.d.Acts {
		if decision.IsObjection(a.Kind) && a.Objector == participant {
			f.prove(a.Seq)
			return true
		}
	}

	return false
}

// claimedOnly reports whether the minutes claim a consensus without recorded assent or a call for objections.
func (f *facts) claimedOnly() bool {
	return f.d.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED && len(f.d.Ballots) == 0 && f.d.Secret == nil &&
		!slices.ContainsFunc(f.d.Acts, func(a decision.Act) bool { return decision.IsObjection(a.Kind) })
}

func (f *facts) allErased() bool {
	if len(f.party.Members) == 0 || f.c.Erased == nil {
		return false
	}
	return !slices.ContainsFunc(f.party.Members, func(id string) bool { return !f.c.Erased[id] })
}

// onlyOrganisationsVoted reports whether every voter is an organisation, and at least one of them may represent
// users.
func (f *facts) onlyOrganisationsVoted() bool {
	mixed := false
	for _, v := range f.poll.Voters {
		sides := f.c.findElector(v.Participant).GetSpeaksFor()
		if v.Constituency != Association && len(sides) == 0 {
			return false
		}
		mixed = mixed || len(sides) == 0 || slices.ContainsFunc(sides, func(code string) bool { return slices.Contains(f.party.Sits, code) })
	}

	return mixed
}

// withoutVote implements rule 4, for parties without a binding standing.
func (f *facts) withoutVote() Reason {
	if len(f.b) > 0 {
		return ""
	}

	var asked, gave, informed, here bool
	for _, id := range f.party.Members {
		e := f.c.findElector(id)
		consulted := e.GetStanding() == eventv1.Standing_STANDING_CONSULTED
		asked = asked || consulted

		if a, ok := f.d.Advice[id]; ok && consulted {
			gave = true
			f.prove(a.Seq)
		}

		for _, said := range f.ownContributions(id) {
			gave = gave || consulted && said.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE
		}

		informed = informed || e.GetStanding() == eventv1.Standing_STANDING_INFORMED
		here = here || e != nil && e.Present
	}

	answered := f.answeredSources()
	switch {
	case asked && gave && f.adviceAdopted():
		return AdviceAdopted
	case asked && gave, answered == answeredYes:
		return AdviceGiven
	case f.contributed():
		return VoiceOnly
	case answered == answeredUnknown:
		return ParticipationUnknown
	case informed:
		return InformedOnly
	case here:
		return Silent
	default:
		return NotInvited
	}
}

// adviceAdopted reports whether the final act follows the majority of the party's advice. Advice without a
// direction, in a contribution, counts as adopted if most of it was answered with "accepted".
func (f *facts) adviceAdopted() bool {
	if f.c.amongOptions() {
		return f.adviceAmongOptionsAdopted()
	}

	adopted := f.finallyAdopted()
	var yes, no, accepted, given int
	for _, id := range f.party.Members {
		switch f.d.Advice[id].Choice {
		case eventv1.Choice_CHOICE_FOR:
			yes++
		case eventv1.Choice_CHOICE_AGAINST:
			no++
		}

		for _, said := range f.ownContributions(id) {
			if said.Kind != eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE {
				continue
			}
			given++
			if f.c.lastReply(said) == eventv1.Reply_REPLY_ACCEPTED {
				accepted++
			}
		}
	}

	if yes == no {
		return yes == 0 && 2*accepted > given
	}

	return (yes > no) == adopted
}

// finallyAdopted reports whether the proposal stands after the authority's last final act.
func (f *facts) finallyAdopted() bool {
	adopted := f.outcome == eventv1.Outcome_OUTCOME_ADOPTED
	holds := adopted
	for _, a := range f.d.Acts {
		if a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
			f.prove(a.Seq)
			holds = adopted == a.SameAsOutcome
		}
	}

	return holds
}

func (f *facts) contributed() bool {
	return slices.ContainsFunc(f.party.Members, func(id string) bool { return len(f.ownContributions(id)) > 0 })
}

// ownContributions returns a participant's contributions to the item before the decision was closed.
func (f *facts) ownContributions(participant string) []Contribution {
	var mine []Contribution
	for _, c := range f.c.Contributions {
		if c.By == participant {
			f.prove(c.Seq, c.SortedSeq)
			mine = append(mine, c)
		}
	}

	return mine
}

func (f *facts) everyVote(is func(i int) bool) bool {
	return len(f.x) > 0 && !slices.ContainsFunc(f.x, func(i int) bool { return !is(i) })
}

func (f *facts) proxy(i int) *eventv1.Proxy {
	return f.c.findElector(f.poll.Voters[i].Participant).GetProxy()
}

// proxyOfOtherSide reports whether a person of another constituency cast the vote as an uninstructed proxy.
func (f *facts) proxyOfOtherSide(i int) bool {
	p := f.proxy(i)
	if p == nil || p.Instructed {
		return false
	}

	holder := p.Constituency // the holder may be outside the room and the electorate
	if f.c.participant(p.To) != nil {
		holder = f.c.constituency(p.To)
	}

	return !f.party.sitsFor(holder, f.poll.Voters[i].Constituency)
}

// powerless implements rule 8. If the votes needed depend on turnout, it repeats the test among those who took part,
// because others may abstain or stay away and leave the decision to the party.
func (f *facts) powerless() bool {
	if f.c.amongOptions() {
		return f.powerlessAmongOptions()
	}

	index, ok := f.c.index(f.poll, f.x)
	if !ok || !index.Null() {
		return false
	}
	if !f.poll.DependsOnTurnout() {
		return true
	}

	voted := func(i int) bool { return slices.Contains(f.x, i) || f.c.votedYesOrNo(f.poll, i) }
	among := f.poll.Among(voted)

	there := func(all []int) (some []int) {
		for _, i := range all {
			if voted(i) {
				some = append(some, among.Index(f.poll.Voters[i].Participant))
			}
		}
		return some
	}

	var blocs [][]int
	for _, bloc := range f.c.blocs() {
		blocs = append(blocs, there(bloc))
	}

	byParticipation, err := among.Power(there(f.x), blocs)
	if decision.OutOfReach(err) || err == nil && byParticipation.Null() {
		return true
	}

	f.addFlag("power_by_participation")
	return false
}

// anyAct reports whether an act matches is. Every matching act becomes evidence.
func (f *facts) anyAct(is func(a decision.Act) bool) bool {
	found := false
	for _, a := range f.d.Acts {
		if is(a) {
			f.prove(a.Seq)
			found = true
		}
	}

	return found
}

func (f *facts) dismissed(a decision.Act) bool {
	return a.Kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED && !a.AllowedByRule && !a.ByElectorate && !f.d.Superseded(a) && slices.Contains(f.party.Members, a.Objector)
}

// byOwnElectorate reports whether the electorate itself acted, or an elector who decides alone.
func (f *facts) byOwnElectorate(a decision.Act) bool {
	if a.ByElectorate {
		return true
	}

	i := f.poll.Index(a.By)
	if i < 0 {
		return false
	}
	if f.c.amongOptions() {
		return f.c.decidesAlone(i)
	}

	index, ok := f.c.index(f.poll, []int{i})
	return ok && index.Banzhaf.Cmp(fullPower) == 0
}

// replacesDecision reports whether an act reverses the decision or replaces it with another one.
func replacesDecision(a decision.Act) bool {
	return a.Kind == eventv1.ActKind_ACT_KIND_REVERSED || a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && !a.SameAsOutcome
}

// isOwnAct reports whether the party is the person who acted; people do not override themselves.
func (f *facts) isOwnAct(a decision.Act) bool {
	return len(f.party.Members) == 1 && a.By == f.party.Members[0]
}

func (f *facts) overriding(a decision.Act) bool {
	return replacesDecision(a) && !f.byOwnElectorate(a) && !f.isOwnAct(a)
}

func (f *facts) superseded(a decision.Act) bool {
	if !replacesDecision(a) || !f.byOwnElectorate(a) {
		return false
	}
	f.addFlag("superseded_by_electorate")
	return true
}

func (f *facts) refusing(a decision.Act) bool {
	return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED && f.outcome == eventv1.Outcome_OUTCOME_ADOPTED &&
		!f.isOwnAct(a)
}

// decisive implements rule 13. It returns the strongest entitlement that the party used.
func (f *facts) decisive() Reason {
	holds := func(s eventv1.Standing) bool {
		return slices.ContainsFunc(f.x, func(i int) bool {
			return f.c.findElector(f.poll.Voters[i].Participant).GetStanding() == s
		})
	}

	vetoes := holds(eventv1.Standing_STANDING_VETO) || slices.ContainsFunc(f.x, func(i int) bool {
		return slices.Contains(f.d.Charter.Rule.Veto, f.poll.Voters[i].Participant)
	})

	switch {
	case holds(eventv1.Standing_STANDING_DELEGATED):
		return DelegatedPower
	case holds(eventv1.Standing_STANDING_CONSENT), decision.ByObjection(f.d.Charter.GetRule()):
		return ByConsent
	case vetoes:
		return ByVeto
	case f.d.Charter.GetPrecommittedBy() != "":
		return Precommitted
	case f.everyVote(func(i int) bool { return f.proxy(i) != nil }):
		return ThroughDelegate
	default:
		return BindingVote
	}
}

func (f *facts) prove(seqs ...uint64) {
	for _, s := range seqs {
		if s != 0 {
			f.seqs = append(f.seqs, s)
		}
	}
}

func (f *facts) citing(seq uint64) ruleEffect { return func() { f.prove(seq) } }

func (f *facts) citeActs(kind eventv1.ActKind) ruleEffect {
	return func() { f.anyAct(func(a decision.Act) bool { return a.Kind == kind }) }
}

func (f *facts) flag(name string) ruleEffect { return func() { f.addFlag(name) } }

func (f *facts) addFlag(name string) {
	if !slices.Contains(f.flags, name) {
		f.flags = append(f.flags, name)
	}
}

// fullPower is the absolute Banzhaf power of a voter who decides alone.
var fullPower = big.NewRat(1, 1)

// weakPower is the absolute Banzhaf power below which a vote is flagged as weak.
var weakPower = big.NewRat(1, 20)
