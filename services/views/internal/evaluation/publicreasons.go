package evaluation

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// addPublicReasons gives the answered requests of public groups the reason that their public page has today. today has
// the decisions' current states.
func addPublicReasons(
	ctx context.Context, ws *store.Workspace, today []*aggregate.Aggregate, described map[string]*apiv1.EvaluatedDecision,
) error {
	var published []*aggregate.Aggregate
	for _, state := range today {
		d := described[state.ID].GetDecision()
		if request := d.GetSummary().GetRequest(); request.GetAnswer() == "" || request.Reason != "" {
			continue
		}

		group, err := ws.Get(ctx, aggregate.Initiative, d.Initiative)
		if err != nil {
			return err
		}
		isListed, err := isOnPublicList(ctx, ws, state.ID)
		if err != nil {
			return err
		}
		if group.Initiative.Public && isListed {
			published = append(published, state)
		}
	}

	return ws.Decrypter().Build(audience.ForOutsiders(ctx), func(decrypt present.Decrypt) {
		for _, state := range published {
			listed := described[state.ID].Decision.Summary.Request
			public := present.Summary(state.Decision, ws.Now(), decrypt).GetRequest()
			if public.GetAnswer() == listed.Answer && proto.Equal(public.AnsweredAt, listed.AnsweredAt) {
				listed.Reason = public.Reason
			}
		}
	})
}
