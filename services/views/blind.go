package views

import (
	"context"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// blindView returns the progress of a blind vote, or nil for another vote.
func blindView(d *decision.State) *apiv1.BlindView {
	if !d.Blind() {
		return nil
	}
	return &apiv1.BlindView{Papers: uint32(len(d.Papers)), Unlocked: d.Unlocked}
}

// getBallotPapers answers GetBallotPapers. The papers are not part of the decision's view, which every open screen
// receives.
func (v *Views) getBallotPapers(ctx context.Context, q *apiv1.GetBallotPapersRequest) (*apiv1.GetBallotPapersResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	a, err := v.mustFold(ctx, q.Workspace, aggregate.Decision, q.Decision)
	if err != nil {
		return nil, err
	}

	if a, err = v.inRoom(ctx, q.Workspace, a); err != nil {
		return nil, err
	}

	d := a.Decision
	if !d.Blind() {
		return nil, decider.Refuse("decision/not-blind")
	}

	out := &apiv1.GetBallotPapersResponse{
		Box: d.Box.Id, Modulus: d.Box.PaperKey.Modulus, WithoutPaper: d.WithoutPaper(), Cast: d.Opened.GetPapers(),
	}
	for _, p := range d.Papers {
		out.Taken = append(out.Taken, d.Person(p.Participant))
	}

	return out, nil
}
