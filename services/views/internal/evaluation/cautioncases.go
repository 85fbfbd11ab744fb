package evaluation

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func (s *selection) nameAllCases(ctx context.Context, ws *store.Workspace, cautions []*apiv1.Caution, most uint32) error {
	if most == 0 {
		return nil
	}
	for _, caution := range cautions {
		if err := s.nameCases(ctx, ws, caution, most); err != nil {
			return err
		}
	}
	return nil
}

// nameCases adds the wordings of a caution's first decisions.
func (s *selection) nameCases(ctx context.Context, ws *store.Workspace, caution *apiv1.Caution, most uint32) error {
	caution.Wordings = map[string]string{}

	states, err := s.decisionStates(ctx, ws, paginate(caution.Decisions, 0, most))
	if err != nil {
		return err
	}
	return ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for id, state := range states {
			if state != nil {
				caution.Wordings[id] = present.SummaryWithoutSteps(state.Decision, s.asOf, decrypt).Wording
			}
		}
	})
}
