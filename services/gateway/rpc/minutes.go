package rpc

import (
	"context"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// ImportPermit checks that the sender of a minutes file may record in an initiative, and may send each of the
// commands that the file results in.
type ImportPermit func(workspace, initiative string, commands ...*commandv1.Command) error

// readDocument extracts a past session from a document. It records nothing.
func (api *API) readDocument(
	ctx context.Context, _ *access.RequestContext, req *apiv1.ReadDocumentRequest,
) (*apiv1.ReadDocumentResponse, error) {
	if api.Read == nil {
		return nil, decider.Refuse("gateway/no-import")
	}
	return api.Read(ctx, req)
}

// importMinutes imports a minutes file. The file names its initiative, so Config.Import calls back to check the grant
// there.
func (api *API) importMinutes(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ImportMinutesRequest,
) (*commandv1.Receipt, error) {
	if api.Import == nil {
		return nil, decider.Refuse("gateway/no-import")
	}

	method := api.method(req)
	return api.Import(ctx, req, func(workspace, initiative string, commands ...*commandv1.Command) error {
		if reqCtx.GrantIn(access.InitiativeRef{Workspace: workspace, Initiative: initiative}) < method.Grant {
			return access.NotPermitted(method.Procedure)
		}

		for _, cmd := range commands {
			field := cmd.ProtoReflect().WhichOneof(commandFields())
			if field == nil || api.byRequest[field.Message().FullName()] == nil { // no client could send it
				return access.NotPermitted(method.Procedure)
			}
			if err := api.Permit(ctx, cmd.ProtoReflect().Get(field).Message().Interface()); err != nil {
				return err
			}
		}

		return nil
	})
}

// restrictMinutes refuses the minutes file to evaluators, and omits the sides of people except for facilitators.
func (api *API) restrictMinutes(ctx context.Context, req *access.Request, export *apiv1.ExportMinutesRequest) error {
	target := req.Target()
	if err := api.CheckNamesExport(ctx, req.Caller, target.Workspace); err != nil {
		return err
	}
	if req.Caller.Evaluates(target) {
		return decider.Refuse("evidence/minutes-of-the-group")
	}

	if !req.Caller.Facilitates(target) {
		export.WithoutCapacities = true
	}

	return nil
}
