package roles

import (
	"context"

	"tavolo/internal/privacy/sideroles"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// listPublic handles the query PublicRoles. It begins with what members read, because they can open public pages too.
func (q *Queries) listPublic(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRolesRequest,
) (*apiv1.ListRolesResponse, error) {
	list, err := q.List(bus.ForMember(ctx, ""), reader, req)
	if err != nil {
		return nil, err
	}
	workspaces, err := reader.Workspaces(ctx, req.Workspace, store.Freshness{})
	if err != nil {
		return nil, err
	}

	for _, ws := range workspaces {
		for _, d := range list.Decisions {
			if d.Workspace != ws.ID {
				continue
			}
			if d.Roles, err = publicRoles(bus.WithAllSides(ctx), ws, d); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

func publicRoles(ctx context.Context, ws *store.Workspace, d *apiv1.DecisionRoles) (roles []*apiv1.Judgement, _ error) {
	sessionID := d.Initiative + ":" + d.Session
	meeting, err := ws.Get(ctx, aggregate.Session, sessionID)
	if err != nil {
		return nil, err
	}
	vote, err := ws.Get(ctx, aggregate.Decision, sessionID+":"+d.Id)
	if err != nil {
		return nil, err
	}

	public := sideroles.NewPublic(role.NewCase(vote.Decision, nil, meeting.Session, ws.Now()), meeting.Session)
	for _, j := range d.Roles {
		switch {
		case j.Participant != "":
		case public.Reads(j.Who):
			j.Reason = string(public.Reason(role.Reason(j.Reason)))
			roles = append(roles, j)
		case j.Who == role.StrictUsers:
			roles = append(roles, &apiv1.Judgement{Who: j.Who})
		}
	}
	return roles, nil
}
