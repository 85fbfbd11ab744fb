package rpc

import (
	"context"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// leaveSessions removes seats from open sessions if the person has no other seat to merge them with (merging.go).
// A failure is only logged, because the leader can remove the seat.
func (api *API) leaveSessions(ctx context.Context, seats []*apiv1.Membership) {
	for _, m := range seats {
		if m.Initiative == "" || m.Participant == "" {
			continue
		}
		if err := api.leaveSessionsOf(ctx, m); err != nil {
			api.Logger.Warn(
				"gateway: a seat that somebody left behind is still in the room", "workspace", m.Workspace,
				"correlation", bus.Correlation(ctx), "error", api.Replies.RefusalFor(ctx, err),
			)
		}
	}
}

func (api *API) leaveSessionsOf(ctx context.Context, m *apiv1.Membership) error {
	view := &apiv1.InitiativeView{}
	if err := bus.Request(
		ctx, api.Conn, "query.get_initiative", &apiv1.GetInitiativeRequest{Workspace: m.Workspace, Initiative: m.Initiative},
		view,
	); err != nil {
		return err
	}

	for _, s := range view.Sessions {
		if s.Phase != apiv1.SessionPhase_SESSION_PHASE_OPEN {
			continue
		}

		id, err := uuid.NewV7()
		if err != nil {
			return err
		}

		err = api.sendUnsealed(ctx, m.Workspace, &commandv1.Command{Id: id.String(), Correlation: bus.Correlation(ctx),
			Actor: &eventv1.Actor{Participant: m.Participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT},
			Of: &commandv1.Command_UnseatParticipant{UnseatParticipant: &commandv1.UnseatParticipant{
				Workspace: m.Workspace, Session: s.Id, Participant: m.Participant,
			}}})
		if err != nil && decider.CodeOf(err) != "session/not-in-the-room" {
			return err
		}
	}

	return nil
}

func (api *API) sendUnsealed(ctx context.Context, workspace string, cmd *commandv1.Command) error {
	return bus.Request(
		ctx, api.Conn, "cmd."+workspace, &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}, &commandv1.Receipt{},
	)
}
