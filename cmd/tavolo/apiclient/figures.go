package apiclient

import (
	"context"
	"slices"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// ListWorkspaces returns the departments of the server.
func (s Server) ListWorkspaces(ctx context.Context) ([]*apiv1.WorkspaceView, error) {
	list := &apiv1.ListWorkspacesResponse{}
	err := s.Call(ctx, apipath.WorkspaceServiceListWorkspaces, &apiv1.ListWorkspacesRequest{}, list)
	return list.Workspaces, err
}

// CollectFigures returns the figures of the server's departments, without those whose ids are in excluded.
func (s Server) CollectFigures(ctx context.Context, excluded []string) (file signedfigures.File, err error) {
	workspaces, err := s.ListWorkspaces(ctx)
	if err != nil {
		return file, err
	}

	for _, id := range excluded {
		if !slices.ContainsFunc(workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == id }) {
			return file, terminal.Refuse("cli/department-unknown", "workspace", id)
		}
	}

	ledger := &apiv1.ListRoleLedgerResponse{}
	request := &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	if err := s.Call(ctx, apipath.EvidenceServiceListRoleLedger, request, ledger); err != nil {
		return file, err
	}

	file = signedfigures.File{AsOf: ledger.AsOf.AsTime(), Rules: ledger.Rules, Departments: []signedfigures.Department{}}
	for _, w := range workspaces {
		if slices.Contains(excluded, w.Id) {
			continue
		}

		text, err := s.Download(ctx, regioninbox.FilePath(w.Id), signedfigures.MaxVersion2Bytes)
		if err != nil {
			return file, err
		}
		single, err := signedfigures.Open(string(text))
		if err != nil {
			return file, err
		}
		file.Departments = append(file.Departments, single.Departments...)
	}

	return file, nil
}
