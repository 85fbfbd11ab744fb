package rpc

import (
	"context"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// addPassageDecisions adds the decisions from which the status of the passages follows, so that no client can omit one.
func (api *API) addPassageDecisions(ctx context.Context, c *commandv1.PublishVersion) error {
	req := &apiv1.ListJointDocumentsRequest{Workspace: c.Workspace, Jointdocument: c.Jointdocument}
	all := &apiv1.ListJointDocumentsResponse{}
	if err := bus.Request(ctx, api.Conn, "query.list_joint_documents", req, all); err != nil {
		return err
	}

	c.Decisions = nil
	for _, d := range all.Documents {
		c.Decisions = d.Decisions
	}

	return nil
}
