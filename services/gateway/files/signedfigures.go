package files

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// maxSigningAttempts limits how often SignedFigures starts again because a commit arrived while it read the figures.
const maxSigningAttempts = 8

// SignedFigures returns the signed file of one department. The caller must have checked that the reader may have it.
func (fl *Files) SignedFigures(ctx context.Context, workspace string) (string, error) {
	if fl.SigningKey == nil || fl.Checkpoint == nil {
		return "", decider.Refuse("gateway/not-found")
	}

	list, err := bus.Call(ctx, fl.Conn, query.ListWorkspaces, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(list.Workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == workspace })
	if i < 0 {
		return "", decider.Refuse("workspace/unknown", "workspace", workspace)
	}

	content, err := fl.figuresAtCheckpoint(ctx, workspace)
	if err != nil {
		return "", err
	}

	view := list.Workspaces[i]
	department := signedfigures.Department{
		ID: view.Id, Name: view.Name, Region: cmp.Or(view.RegionCode, view.Region),
		Detail: &signedfigures.Detail{SignedFigures: content.Figures},
	}

	return signedfigures.Sign(signedfigures.File{
		Single: true, AsOf: content.AsOf.AsTime(), Rules: content.Rules, Departments: []signedfigures.Department{department},
	}, fl.SigningKey)
}

func (fl *Files) figuresAtCheckpoint(ctx context.Context, workspace string) (*apiv1.DepartmentFiguresResponse, error) {
	before, err := fl.Checkpoint(ctx, workspace, 0)
	if err != nil {
		return nil, err
	}

	for range maxSigningAttempts {
		content, err := rpc.DepartmentFigures.Unredacted(ctx, fl.API, &apiv1.DepartmentFiguresRequest{Workspace: workspace})
		if err != nil {
			return nil, err
		}

		after, err := fl.Checkpoint(ctx, workspace, 0)
		if err != nil {
			return nil, err
		}
		if after.Size == before.Size {
			content.Figures.Checkpoint = after.Checkpoint
			return content, nil
		}
		before = after
	}

	return nil, decider.Refuse("figures/busy")
}
