package evaluation

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// This file shortens the list of findings to what fits on one screen.

// latestFindings returns the most recent findings of each code, at most limit per code. findings must be sorted by code
// and then by time.
func latestFindings(findings []evidence.Finding, limit int) (latest []evidence.Finding) {
	for i, finding := range findings {
		isTooOldForLimit := i+limit < len(findings) && findings[i+limit].Code == finding.Code // limit newer ones follow
		if !isTooOldForLimit {
			latest = append(latest, finding)
		}
	}

	return latest
}

// The question stays empty for a decision that is not closed.
func addQuestions(ctx context.Context, ws *store.Workspace, findings []*apiv1.FindingView) error {
	var decisionIDs []string
	for _, finding := range findings {
		decisionIDs = append(decisionIDs, finding.Decisions...)
	}

	votes, err := ws.FindAll(ctx, aggregate.Decision, decisionIDs...)
	if err != nil {
		return err
	}
	votesByID := map[string]*decision.State{}
	for _, vote := range votes {
		votesByID[vote.ID] = vote.Decision
	}

	isNotClosed := func(vote *aggregate.Aggregate) bool { return !decision.Counts(vote.InFigures().Decision) }
	votes = slices.DeleteFunc(votes, isNotClosed)

	questionsByID := map[string]string{}
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, vote := range votes {
			questionsByID[vote.ID] = present.Summary(vote.Decision, ws.Now(), decrypt).Wording
		}
	})

	for _, finding := range findings {
		finding.Questions = map[string]string{}
		for _, id := range finding.Decisions {
			finding.Questions[id] = questionsByID[id]
			if vote := votesByID[id]; vote != nil {
				finding.Changes = changesBehind(finding, vote)
			}
		}
	}

	return err
}
