package roletext

import (
	"slices"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Obstacle is something that the record shows to have stood in the way of a decisive role.
type Obstacle struct {
	*apiv1.Obstacle
	Text string
}

// remediesOfOutcome are about the outcome, and so hold whoever takes part.
var remediesOfOutcome = []string{"no_ratification_on_merits", "own_last_word", "not_reversed", "not_refused"}

// Obstacles selects and words those of a response, which the rules found by supposing that the person or side had come and
// voted. wouldBeDecisive is true only if the result rests on no such guess about their part.
func Obstacles(lang string, c Case, why *apiv1.WhyResponse) (shown []Obstacle, wouldBeDecisive bool) {
	if len(why.Obstacles) == 0 || c.isQuestioned() {
		return nil, false
	}
	show := func(obstacle *apiv1.Obstacle, key string) {
		shown = append(shown, Obstacle{obstacle, catalogue.Pages.Say(lang, key)})
	}

	if key := c.firstObstacleKey(why.Obstacles[0].Remedy); key != "" {
		show(why.Obstacles[0], key)
	}
	if role.Role(c.Judgement.Role) == role.Other {
		return shown, false
	}

	tookPart := c.Judgement.Rule > ruleClaimedConsensus
	for _, later := range why.Obstacles[1:] {
		isAnswer := later.Remedy == "not_reversed" && c.Summary.GetRequest().GetAnswer() == "no" // which reverses nothing
		if !isAnswer && (tookPart || slices.Contains(remediesOfOutcome, later.Remedy)) {
			show(later, "remedy/"+later.Remedy)
		}
	}
	return shown, why.DecisiveWithout && tookPart && len(shown) == len(why.Obstacles)
}

// firstObstacleKey is empty if the explanation says all that is known.
func (c Case) firstObstacleKey(remedy string) string {
	switch {
	case remedy != "binding_vote" && remedy != "taking_part" && remedy != "being_present":
		return "remedy/" + remedy
	case c.Absence != "":
		return "remedy/being_present"
	case c.way() != byVote, c.isRecused():
		return ""
	case remedy == "taking_part", c.reason() == role.InformedOnly:
		return "remedy/" + remedy
	case role.Role(c.Judgement.Role) == role.Consultative: // they may have left, or only written beforehand
		return "page/why-no-vote"
	}
	return ""
}
