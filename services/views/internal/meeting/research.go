package meeting

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

func getResearchNumbers(
	ctx context.Context, ws *store.Workspace, req *apiv1.ResearchNumbersRequest,
) (*apiv1.ResearchNumbers, error) {
	group, err := ws.Loader(ctx)(aggregate.Key{Kind: aggregate.Initiative, ID: req.Initiative}) // an unknown group has no one
	if err != nil {
		return nil, err
	}

	numbers := audience.ResearchNumbers(group.Initiative)
	for _, member := range group.Initiative.Members {
		if _, takesPart := numbers[member.Participant]; !takesPart {
			numbers[member.Participant] = 0
		}
	}
	return &apiv1.ResearchNumbers{Numbers: numbers}, nil
}
