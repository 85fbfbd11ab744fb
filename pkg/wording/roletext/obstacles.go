package roletext

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Obstacle is something that the record shows to have stood in the way of a decisive role.
type Obstacle struct {
	*apiv1.Obstacle
	Text string
}

// Obstacles selects and words those of a response, which the rules found by supposing that the person or side had come and
// voted. wouldBeDecisive is true only if the result rests on no such guess about their part.
func Obstacles(lang string, c Case, why *apiv1.WhyResponse) (shown []Obstacle, wouldBeDecisive bool) {
	if len(why.Obstacles) == 0 || c.isQuestioned() || c.isHiddenByFewBallots() {
		return nil, false
	}

	tookPart := c.Judgement.Rule > ruleClaimedConsensus
	for i, obstacle := range why.Obstacles {
		if (i == 0 || tookPart) && c.isOnRecord(obstacle.Remedy) {
			shown = append(shown, Obstacle{obstacle, catalogue.Pages.Say(lang, "remedy/"+obstacle.Remedy)})
		}
	}
	return shown, why.DecisiveWithout && tookPart && len(shown) == len(why.Obstacles)
}

func (c Case) isOnRecord(remedy string) bool {
	switch remedy {
	case "binding_vote": // the other reasons also cover people who had left, or only wrote beforehand
		return c.way() == byVote && c.reason() == role.InformedOnly && c.Absence == ""
	case "taking_part":
		return c.way() == byVote
	case "own_last_word": // a director may be among those who decided
		return c.reason() != role.ParticipationUnknown
	case "not_reversed": // a no to a request reverses nothing
		return c.reason() == role.Overridden || c.Summary.GetRequest().GetAnswer() != "no"
	}
	return true
}
