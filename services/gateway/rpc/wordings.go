package rpc

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// findWordingKeys replaces the client's keys and decisions, because the ledger cannot tell whose a key is.
func (api *API) findWordingKeys(ctx context.Context, _ *access.Request, cmd *commandv1.ForgetWording) error {
	resp, err := bus.Call(ctx, api.Conn, query.WordingKeys,
		&apiv1.WordingKeysRequest{Workspace: cmd.Workspace, Initiative: cmd.Initiative, Wordings: cmd.Wordings})
	cmd.Keys = resp.GetKeys()
	cmd.Decisions = resp.GetDecisions()
	return err
}
