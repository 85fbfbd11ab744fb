package rpc

import (
	"context"
	"strings"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// ImportPermit is a callback that authorizes the import of a minutes file. It checks that the sender may import into
// the initiative, and may send each of the commands that the file was converted into.
type ImportPermit func(workspace, initiative string, commands ...*commandv1.Command) error

// readDocument records nothing. It refuses the minutes file of a meeting that the group has, because the draft would
// become a second one, with any text that was erased since.
func (api *API) readDocument(
	ctx context.Context, _ *access.RequestContext, req *apiv1.ReadDocumentRequest,
) (*apiv1.ReadDocumentResponse, error) {
	if api.ExtractMinutes == nil {
		return nil, decider.Refuse("gateway/no-import")
	}
	draft, err := api.ExtractMinutes(ctx, req)
	if err != nil || !strings.HasPrefix(draft.Session, req.Initiative+":") {
		return draft, err
	}

	switch meeting, err := api.meetingSummary(ctx, req.Workspace, draft.Session); {
	case decider.CodeOf(err) == "session/unknown":
	case err != nil:
		return nil, err
	case meeting.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN, meeting.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED:
		return nil, decider.Refuse("draft/already-recorded")
	}
	return draft, nil
}

// The target initiative is known only after the file is parsed, so the importer gets a callback that checks the
// caller's permissions.
func (api *API) importMinutes(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ImportMinutesRequest,
) (*commandv1.Receipt, error) {
	if api.Import == nil {
		return nil, decider.Refuse("gateway/no-import")
	}
	if err := api.checkMinutes(ctx, req.Name, req.File); err != nil {
		return nil, err
	}

	method := api.method(req)
	permit := func(workspace, initiative string, commands ...*commandv1.Command) error {
		if reqCtx.GrantIn(access.InitiativeRef{Workspace: workspace, Initiative: initiative}) < method.Grant {
			return access.NotPermitted(method.Procedure)
		}

		// The caller must also be allowed to send each of the file's commands through the public API.
		for _, cmd := range commands {
			if cmd.GetDrawLot() != nil { // no method has it, because only the clerk draws for a live vote
				continue
			}

			bodyField := cmd.ProtoReflect().WhichOneof(commandFields())
			isPublicCommand := bodyField != nil && api.byRequest[bodyField.Message().FullName()] != nil
			if !isPublicCommand {
				return access.NotPermitted(method.Procedure)
			}

			body := cmd.ProtoReflect().Get(bodyField).Message().Interface()
			if err := api.Permit(ctx, body); err != nil {
				return err
			}
		}

		return nil
	}

	return api.Import(ctx, req, permit)
}

func (api *API) checkPreviewed(ctx context.Context, _ *access.Request, preview *apiv1.PreviewMinutesRequest) error {
	return api.checkMinutes(ctx, "minutes", preview.File)
}

func (api *API) checkMinutes(ctx context.Context, name string, file []byte) error {
	if api.CheckMinutes == nil {
		return nil
	}
	return api.CheckMinutes(ctx, name, file)
}

// Evaluators (outside readers) are rejected. Facilitators get the whole file. Everyone else gets it without the
// participants' stakeholder groups.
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
