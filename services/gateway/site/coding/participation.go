package coding

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// countParticipation counts the actions of users in a decision, without naming them. It covers every fact that the
// role rules use. users is evidence.Strict or evidence.Broad.
func countParticipation(
	decision *apiv1.DecisionView, members []*apiv1.ParticipantView, spoke map[string]bool, users string,
) (counts Participation) {
	constituencies := []string{"user"}
	if users == evidence.Broad {
		constituencies = append(constituencies, "family", "psw")
	}
	isNonUser := func(constituency string) bool { return !slices.Contains(constituencies, constituency) }
	isUser := func(constituency string, speaksFor []string, isEmployed bool) bool {
		if len(speaksFor) == 0 {
			speaksFor = []string{constituency}
		}
		return !slices.ContainsFunc(speaksFor, isNonUser) && (users != evidence.Strict || !isEmployed)
	}

	voted := actualVoters(decision)
	hasTotals := decision.Tally.GetFor()+decision.Tally.GetAgainst()+decision.Tally.GetAbstain() > 0
	counts.VotedUnknown = len(voted) == 0 && hasTotals
	counts.ConsensusClaimed = decision.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED && len(voted) == 0 &&
		!hasTotals

	for constituency, people := range decision.Unnamed {
		counts.AllWeight += uint64(people)
		if !isNonUser(constituency) {
			counts.WithVote += int(people)
			counts.Weight += uint64(people)
		}
	}

	hasVote, isElector := map[string]bool{}, map[string]bool{}
	for _, voter := range export.Voters(decision) {
		hasVote[voter.Participant] = true
		counts.AllWeight += max(voter.Weight, 1)
	}

	for _, elector := range export.Electors(decision) {
		id, proxy := elector.Participant, elector.Proxy
		isElector[id] = true
		countIf(&counts.Undeclared, elector.Constituency == "" && len(elector.SpeaksFor) == 0)
		if !isUser(elector.Constituency, elector.SpeaksFor, elector.EmployedByDepartment) {
			continue
		}

		if hasVote[id] {
			counts.WithVote++
			counts.Weight += max(elector.Weight, 1)
			countIf(&counts.Voted, voted[id])
			countIf(&counts.ByProxy, proxy != nil)
			countIf(&counts.ProxyOutside, proxy != nil && !proxy.Instructed && isNonUser(proxy.Constituency))
		}
		if elector.Standing == eventv1.Standing_STANDING_CONSULTED {
			counts.Asked++
			isOwnAdvice := func(advice *eventv1.AdviceGiven) bool { return advice.Participant == id }
			countIf(&counts.Advised, slices.ContainsFunc(decision.Advice, isOwnAdvice))
		}
		countIf(&counts.Recused, elector.Recused)
		countIf(&counts.Informed, elector.Standing == eventv1.Standing_STANDING_INFORMED)
		countIf(&counts.Present, elector.Present)
		countIf(&counts.Spoke, spoke[id])
		countIf(&counts.SpokeWithoutVote, spoke[id] && !hasVote[id])
	}

	for _, member := range members { // people without any standing in the decision can have spoken, too
		id := member.Participant
		if spoke[id] && !isElector[id] && isUser(member.Constituency, member.SpeaksFor, member.EmployedByDepartment) {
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

// actualVoters returns everyone who voted, openly or in secret, or objected.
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

// Participation counts the actions of the judged group in a decision.
type Participation struct {
	// WithVote counts those with a vote that counts, Voted those who used it.
	WithVote, Voted int
	// VotedUnknown reports that the record does not show who voted.
	VotedUnknown bool
	// Asked counts those asked for advice, Advised those who gave it, Informed those to be informed, Present those
	// in the session, and Spoke those who spoke on the item before the vote closed, SpokeWithoutVote of them those
	// without a vote.
	Asked, Advised, Informed, Present, Spoke, SpokeWithoutVote int
	// Recused counts those who took no part because of a conflict of interest.
	Recused int
	// Weight is the weight of their votes, AllWeight that of all votes.
	Weight, AllWeight uint64
	// ByProxy counts votes given to a proxy, ProxyOutside those given without instructions to another constituency.
	ByProxy, ProxyOutside int
	// Undeclared counts all people in the decision who did not state their constituency.
	Undeclared int
	// ConsensusClaimed reports that the minutes claim a consensus, but record neither assent nor objections.
	ConsensusClaimed bool
}

func (p Participation) facts(loc doc.Locale, who string) []doc.Block {
	voted := doc.Itoa(p.Voted)
	if p.VotedUnknown {
		voted = loc.Say("page/coding-voted-unknown")
	}

	facts := []doc.Fact{
		loc.Fact("page/coding-with-vote", doc.Itoa(p.WithVote)),
		loc.Fact("page/coding-weight", loc.Say("page/coding-weight-of", "n", p.Weight, "all", p.AllWeight)),
		loc.Fact("page/coding-voted", voted),
		loc.Fact("page/coding-proxy", doc.Itoa(p.ByProxy)),
		loc.Fact("page/coding-proxy-outside", doc.Itoa(p.ProxyOutside)),
		loc.Fact("page/coding-recused", doc.Itoa(p.Recused)),
		loc.Fact("page/coding-present", doc.Itoa(p.Present)),
		loc.Fact("page/coding-asked", doc.Itoa(p.Asked)),
		loc.Fact("page/coding-advised", doc.Itoa(p.Advised)),
		loc.Fact("page/coding-informed", doc.Itoa(p.Informed)),
		loc.Fact("page/coding-spoke", doc.Itoa(p.Spoke)),
		loc.Fact("page/coding-spoke-without-vote", doc.Itoa(p.SpokeWithoutVote)),
		loc.Fact("page/coding-undeclared", doc.Itoa(p.Undeclared)),
	}

	blocks := []doc.Block{doc.Note(loc.Users(who) + "."), doc.Facts(facts...)}
	if p.ConsensusClaimed {
		blocks = append(blocks, loc.Note("page/coding-consensus-claimed"))
	}

	return blocks
}
