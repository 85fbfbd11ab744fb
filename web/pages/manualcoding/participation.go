package manualcoding

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// countParticipation counts how service users took part in a decision: how many could vote, voted, advised, spoke and
// so on. An evaluator can judge their role from these counts without seeing names.
//
// spoke is the set of ids of the participants who spoke on the agenda item. userDefinition is evidence.Strict, or
// evidence.Broad to count families and peer support workers as service users too.
func countParticipation(
	vote *apiv1.DecisionView, members []*apiv1.ParticipantView, spoke map[string]bool, userDefinition string,
) (counts Participation) {
	isServiceUser := func(who decision.Affiliated) bool {
		return evidence.IsServiceUser(userDefinition, decision.StatedCapacity(who))
	}
	isNonUser := func(side string) bool {
		return !evidence.IsServiceUser(userDefinition, decision.Capacity{Constituency: side})
	}

	votedByID := actualVoters(vote)
	hasTotals := vote.Tally.GetFor()+vote.Tally.GetAgainst()+vote.Tally.GetAbstain() > 0 || vote.Box != nil
	counts.HasOnlyTotals = len(votedByID) == 0 && hasTotals
	hasOutcomeFromMinutes := vote.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED
	counts.IsAgreement = vote.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_AGREEMENT
	isOutside := vote.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_ELSEWHERE
	counts.ConsensusClaimed = hasOutcomeFromMinutes && len(votedByID) == 0 && !hasTotals && !counts.IsAgreement && !isOutside

	// Imported minutes may count voters without naming them. Each has one vote.
	for constituency, voterCount := range vote.Unnamed {
		counts.AllWeight += uint64(voterCount)
		if !isNonUser(constituency) {
			counts.EligibleCount += int(voterCount)
			counts.Weight += uint64(voterCount)
		}
	}

	mayVote, isElector := map[string]bool{}, map[string]bool{}
	for _, voter := range export.Voters(vote) {
		mayVote[voter.Participant] = true
		counts.AllWeight += max(voter.Weight, 1)
	}

	for _, elector := range export.Electors(vote) {
		id, proxy := elector.Participant, elector.Proxy
		isElector[id] = true
		countIf(&counts.Undeclared, elector.Constituency == "" && len(elector.SpeaksFor) == 0)
		if !isServiceUser(elector) {
			continue
		}

		if mayVote[id] {
			counts.EligibleCount++
			counts.Weight += max(elector.Weight, 1)
			countIf(&counts.Voted, votedByID[id])
			countIf(&counts.ByProxy, proxy != nil)
			countIf(&counts.NonUserProxyCount, proxy != nil && !proxy.Instructed && isNonUser(proxy.Constituency))
		}
		if elector.Standing == eventv1.Standing_STANDING_CONSULTED {
			counts.Asked++
			isOwnAdvice := func(advice *eventv1.AdviceGiven) bool { return advice.Participant == id }
			countIf(&counts.Advised, slices.ContainsFunc(vote.Advice, isOwnAdvice) || isOutside && elector.Present)
		}
		countIf(&counts.Recused, elector.Recused)
		countIf(&counts.InformedOnlyCount, elector.Standing == eventv1.Standing_STANDING_INFORMED)
		countIf(&counts.Present, elector.Present)
		countIf(&counts.Spoke, spoke[id])
		countIf(&counts.SpokeWithoutVote, spoke[id] && !mayVote[id])
	}

	for _, member := range members {
		id := member.Participant
		if spoke[id] && !isElector[id] && isServiceUser(member) {
			counts.Spoke++
			counts.SpokeWithoutVote++
		}
	}

	return counts
}

func countIf(counter *int, condition bool) {
	if condition {
		*counter++
	}
}

// actualVoters returns the set of ids of the participants who cast an open or secret ballot, or raised an objection.
func actualVoters(decision *apiv1.DecisionView) map[string]bool {
	voters := map[string]bool{}
	for _, ballot := range decision.Ballots {
		voters[ballot.Participant] = true
	}
	for _, id := range decision.Box.GetTookPart() {
		voters[id] = true
	}
	for _, act := range decision.Acts {
		if objector := act.Act.GetObjector(); objector != "" {
			voters[objector] = true
		}
	}
	return voters
}

// Participation counts how service users took part in one decision.
type Participation struct {
	// EligibleCount is the number of service users with a binding vote. Voted is how many of them voted.
	EligibleCount, Voted int
	// HasOnlyTotals is true if only vote totals were recorded, so that it is unknown who voted.
	HasOnlyTotals bool
	// Asked is the number of service users who were asked for advice. Advised is how many of them gave it.
	Asked, Advised int
	// InformedOnlyCount is the number of service users who only had the right to be told about the decision.
	InformedOnlyCount int
	// Present is the number of service users who attended.
	Present int
	// Spoke is the number of service users who spoke on the item before voting closed. SpokeWithoutVote is how many of
	// them had no vote.
	Spoke, SpokeWithoutVote int
	// Recused is the number of service users who withdrew because of a conflict of interest.
	Recused int
	// Weight is the total weight of the service users' votes, and AllWeight is the total weight of all votes.
	Weight, AllWeight uint64
	// ByProxy is the number of service users who gave their vote to a proxy.
	ByProxy int
	// NonUserProxyCount is the number of service users whose proxy is not a service user and has no voting
	// instructions.
	NonUserProxyCount int
	// Undeclared is the number of people in the electorate who did not state their stakeholder group.
	Undeclared int
	// ConsensusClaimed reports that the minutes claim a consensus, but record neither assent nor objections.
	ConsensusClaimed bool
	IsAgreement      bool
}

func (p Participation) facts(loc doc.Locale, userDefinition string) []doc.Block {
	votedText := doc.Itoa(p.Voted)
	if p.HasOnlyTotals {
		votedText = loc.Say("page/coding-voted-unknown")
	} else if p.IsAgreement {
		votedText = loc.Say("page/coding-agreed")
	}

	facts := []doc.Fact{
		loc.Fact("page/coding-with-vote", doc.Itoa(p.EligibleCount)),
		loc.Fact("page/coding-weight", loc.Say("page/coding-weight-of", "n", p.Weight, "all", p.AllWeight)),
		loc.Fact("page/coding-voted", votedText),
		loc.Fact("page/coding-proxy", doc.Itoa(p.ByProxy)),
		loc.Fact("page/coding-proxy-outside", doc.Itoa(p.NonUserProxyCount)),
		loc.Fact("page/coding-recused", doc.Itoa(p.Recused)),
		loc.Fact("page/coding-present", doc.Itoa(p.Present)),
		loc.Fact("page/coding-asked", doc.Itoa(p.Asked)),
		loc.Fact("page/coding-advised", doc.Itoa(p.Advised)),
		loc.Fact("page/coding-informed", doc.Itoa(p.InformedOnlyCount)),
		loc.Fact("page/coding-spoke", doc.Itoa(p.Spoke)),
		loc.Fact("page/coding-spoke-without-vote", doc.Itoa(p.SpokeWithoutVote)),
		loc.Fact("page/coding-undeclared", doc.Itoa(p.Undeclared)),
	}

	blocks := []doc.Block{doc.Note(loc.Users(userDefinition) + "."), doc.Facts(facts...)}
	if p.ConsensusClaimed {
		blocks = append(blocks, loc.Note("page/coding-consensus-claimed"))
	}

	return blocks
}
