package access

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// StandIn returns the caller's participant id, or "" if the caller is a facilitator by a right of their own.
func (r *Request) StandIn() string {
	if r.sender.Facilitates(r.Target()) {
		return ""
	}
	return r.Participant()
}

// IsFromStandIn reports whether Authorize has accepted the request only because the caller leads its session.
func (r *Request) IsFromStandIn() bool { return r.Caller.Facilitates(r.Target()) && r.StandIn() != "" }

// Leads reports whether the caller facilitates the request's group, or leads this session in place of a facilitator.
func (g *Guard) Leads(ctx context.Context, req *Request, session string) bool {
	target := req.Target()
	if req.sender.Facilitates(target) || req.isLateFromLeader && session == req.WrittenIn {
		return true
	}

	led, err := bus.Call(ctx, g.Conn, query.LedSessions, &apiv1.LeadsRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, Participant: req.Participant(),
	})
	return err == nil && req.Participant() != "" && slices.Contains(led.Sessions, session)
}
