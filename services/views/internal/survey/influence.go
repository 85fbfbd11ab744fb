package views

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/influence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// getMeetingInfluence answers GetMeetingInfluence.
func (v *Views) getMeetingInfluence(
	ctx context.Context, q *apiv1.GetMeetingInfluenceRequest,
) (*apiv1.MeetingInfluence, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	in, err := v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session)
	if err != nil {
		return nil, err
	}

	w, err := v.mustFold(ctx, q.Workspace, aggregate.Workspace, q.Workspace)
	if err != nil {
		return nil, err
	}

	load := func(k aggregate.Key) (*aggregate.Aggregate, error) { return v.mustFold(ctx, q.Workspace, k.Kind, k.ID) }
	decisions, err := aggregate.ClosedDecisions(in, load)
	if err != nil {
		return nil, err
	}

	now := v.clock()
	evidenced, err := aggregate.EvidencedRole(in, load, now)
	if err != nil {
		return nil, err
	}

	out := &apiv1.MeetingInfluence{Role: string(evidenced)}
	for _, d := range decisions {
		out.Decisions = append(out.Decisions, d.ID)
	}

	if period := w.Workspace.Influence(); period != nil && now.Before(period.ClosesAt) {
		until := influence.AsksUntil(in.Session, len(decisions) > 0, now)
		if until.After(period.ClosesAt) {
			until = period.ClosesAt
		}
		out.AsksUntil = timestamp(until)
	}

	return out, nil
}

// listInfluence answers ListInfluence.
func (v *Views) listInfluence(
	ctx context.Context, q *apiv1.ListInfluenceRequest,
) (*apiv1.ListInfluenceResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	w, err := v.mustFold(ctx, q.Workspace, aggregate.Workspace, q.Workspace)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListInfluenceResponse{}
	for _, p := range slices.Backward(w.Workspace.InfluencePeriods) {
		out.Periods = append(out.Periods, &apiv1.InfluencePeriodView{
			OpenedAt: timestamp(p.OpenedAt), ClosesAt: timestamp(p.ClosesAt), Result: p.Result,
		})
	}

	return out, nil
}
