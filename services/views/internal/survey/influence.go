package survey

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func getMeetingInfluence(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetMeetingInfluenceRequest,
) (*apiv1.MeetingInfluence, error) {
	meeting, err := ws.Get(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	department, err := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}

	load := func(key aggregate.Key) (*aggregate.Aggregate, error) { return ws.Get(ctx, key.Kind, key.ID) }
	decisions, err := aggregate.ClosedDecisions(meeting, load)
	if err != nil {
		return nil, err
	}

	now, resp := ws.Now(), &apiv1.MeetingInfluence{}
	if !meeting.HidesSides() {
		serviceUsersRole, err := aggregate.EvidencedRole(meeting, load, now)
		if err != nil {
			return nil, err
		}
		resp.Role = string(serviceUsersRole)
	}

	for _, vote := range decisions {
		resp.Decisions = append(resp.Decisions, vote.ID)
	}

	resp.AsksUntil = present.Time(aggregate.AsksInfluenceUntil(department.Workspace, meeting, len(decisions) > 0, now))
	return resp, nil
}

func listInfluenceSurveys(
	ctx context.Context, ws *store.Workspace, _ *apiv1.ListInfluenceRequest,
) (*apiv1.ListInfluenceResponse, error) {
	department, err := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListInfluenceResponse{}
	_, isMember := bus.Member(ctx)
	for _, period := range slices.Backward(department.Workspace.InfluencePeriods) {
		if isMember && period.Result != nil { // all results are by side
			period.Result = &eventv1.InfluencePeriodClosed{People: period.Result.People}
		}
		resp.Periods = append(resp.Periods, &apiv1.InfluencePeriodView{
			OpenedAt: present.Time(period.OpenedAt), ClosesAt: present.Time(period.ClosesAt), Result: period.Result,
			Off: period.Off,
		})
	}

	return resp, nil
}
