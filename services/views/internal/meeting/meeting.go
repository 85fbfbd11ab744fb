// Package meeting answers the queries about departments, their groups (initiatives) and the meetings of a group
// (sessions): who takes part, the agenda, who speaks, and the minutes.
package meeting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Endpoints returns the queries of this package.
func Endpoints(s *store.Store) []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.ListWorkspaces, store.EvenIfStopped(store.WithReader(s, listWorkspaces))),
		bus.Handle(query.GetInitiative, store.AtSequence(s, getInitiative)),
		bus.Handle(query.GetTutoring, store.WithWorkspace(s, tutoringFreshness, getTutoring)),
		bus.Handle(query.GetSession, store.AtSequence(s, getSession)),
		bus.Handle(query.GetNotebook, store.AtSequence(s, getNotebook)),
		bus.Handle(query.GetNotes, store.AtSequence(s, getNotes)),
		bus.Handle(query.NamedPeople, store.CaughtUp(s, listNamedPeople)),
		bus.Handle(query.KnownMembers, store.WithWorkspace(s, nil, listKnownMembers)),
		bus.Handle(query.ResearchNumbers, store.AtSequence(s, getResearchNumbers)),
		bus.Handle(query.ListContributions, store.AtSequence(s, listContributions)),
		bus.Handle(query.ListWorkingGroups, store.AtSequence(s, listWorkingGroups)),
		bus.Handle(query.ListProposals, store.AtSequence(s, listProposals)),
		bus.Handle(query.ListVoteRules, store.AtSequence(s, listVoteRules)),
		bus.Handle(query.Dates, store.AtSequence(s, getDates)),
		bus.Handle(query.ExportMinutes, store.AtSequence(s, make(exportTurns, maxExports).export)),
		bus.Handle(query.PreviewMinutes, store.AtSequence(s, previewMinutes)),
		bus.Handle(query.IdleSessions, store.CaughtUp(s, listIdleSessions)),
		bus.Handle(query.Recorded, store.WithReader(s, getRecorded)),
		// These two wait for the latest commit, so that a change of a meeting's leader or the withdrawal of a document
		// takes effect as soon as it is confirmed.
		bus.Handle(query.LedSessions, store.CaughtUp(s, listLedSessions)),
		bus.Handle(query.Document, store.CaughtUp(s, getDocument)),
	}
}

func listWorkspaces(
	ctx context.Context, reader *store.Reader, req *apiv1.ListWorkspacesRequest,
) (*apiv1.ListWorkspacesResponse, error) {
	workspaces, err := reader.Workspaces(ctx, "", store.Freshness{})
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListWorkspacesResponse{}
	if req.WithPartitions {
		for _, partition := range reader.Store.Partitions {
			macroAreasView := &apiv1.PartitionView{List: partition.List, Version: uint32(partition.Version)}
			for _, area := range partition.Areas {
				macroAreasView.Areas = append(macroAreasView.Areas, &apiv1.MacroAreaView{
					Code: area.Code, It: area.It, En: area.En, Regions: area.Regions,
				})
			}
			resp.Partitions = append(resp.Partitions, macroAreasView)
		}
	}

	for _, ws := range workspaces {
		macroAreasView, err := workspaceView(ctx, ws, reader.AsOf(req.AsOf))
		if ws.NoteDamage(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if macroAreasView != nil {
			resp.Workspaces = append(resp.Workspaces, macroAreasView)
		}
	}

	resp.Workspaces = withUnreadable(resp.Workspaces, reader.Store)

	if req.OtherMachines {
		received, err := reader.Store.Inbox.Departments()
		if err != nil {
			return nil, err
		}
		for _, department := range received {
			resp.Workspaces = append(resp.Workspaces, department.View(reader.AsOf(req.AsOf)))
		}
	}

	slices.SortFunc(resp.Workspaces, func(a, b *apiv1.WorkspaceView) int { return cmp.Compare(a.Id, b.Id) })
	labelSameNamedDepartments(resp.Workspaces)
	return resp, nil
}

// withUnreadable adds the departments that views lacks because of a fault or a rebuild, each with only its id and the cause.
func withUnreadable(views []*apiv1.WorkspaceView, s *store.Store) []*apiv1.WorkspaceView {
	for _, ws := range s.Workspaces() {
		isSame := func(view *apiv1.WorkspaceView) bool { return view.Id == ws.ID }
		if err := ws.RequireFollowing(); err != nil && !slices.ContainsFunc(views, isSame) {
			cause := cmp.Or(ws.Progress().ErrorCode(), decider.CodeOf(err))
			views = append(views, &apiv1.WorkspaceView{Id: ws.ID, Name: ws.ID, Unverified: cause})
		}
	}
	return views
}

func workspaceView(ctx context.Context, ws *store.Workspace, asOf time.Time) (*apiv1.WorkspaceView, error) {
	department, err := ws.Find(ctx, aggregate.Workspace, ws.ID)
	if err != nil || department == nil {
		return nil, err
	}

	groups, err := ws.ListAll(ctx, aggregate.Initiative)
	if err != nil {
		return nil, err
	}

	status := department.Workspace.At(asOf)
	region, _ := territory.Find(status.Region)
	view := &apiv1.WorkspaceView{
		Id: ws.ID, Region: status.Region, RegionCode: region.Code, MergedInto: status.MergedInto,
	}
	// SmallCells is the privacy threshold: smaller counts of people are hidden. It stays 0 unless the department has
	// chosen its own threshold.
	if len(department.Workspace.SmallCells) > 0 {
		view.SmallCells = uint32(department.Workspace.Threshold())
	}
	if status.Closed {
		view.ClosedAt = timestamppb.New(status.From)
	}

	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		view.Name = decrypt(department.Workspace.Name)
		if contact := decrypt(department.Workspace.Contact); contact != "" {
			view.Contact = &contact
		}
		view.Initiatives = nil // Build calls this function twice
		for _, group := range groups {
			view.Initiatives = append(view.Initiatives, initiativeSummary(group.ID, group.Initiative, decrypt))
		}
	})

	progress := ws.Progress()
	view.Sequence, view.Unverified, view.CurrentUntil = progress.Sequence, progress.ErrorCode(), progress.CurrentUntil
	return view, err
}

// labelSameNamedDepartments gives each department that shares its name with another a distinguishing label, in the
// field Apart. The label is the department's region, or its id if the region is missing or also the same.
func labelSameNamedDepartments(views []*apiv1.WorkspaceView) {
	type nameAndRegion struct{ name, region string }
	countByName, countByNameAndRegion := map[string]int{}, map[nameAndRegion]int{}
	for _, view := range views {
		countByName[view.Name]++
		countByNameAndRegion[nameAndRegion{name: view.Name, region: view.Region}]++
	}

	for _, view := range views {
		switch {
		case view.Name == "" || countByName[view.Name] == 1:
			continue
		case view.Region != "" && countByNameAndRegion[nameAndRegion{name: view.Name, region: view.Region}] == 1:
			view.Apart = view.Region
		default:
			view.Apart = view.Id
		}
	}
}

// readWithInitiative reads a session and its initiative in one transaction, so that both are as of the sequence seq.
func readWithInitiative(
	ctx context.Context, ws *store.Workspace, sessionID string,
) (_ *session.State, _ *initiative.State, seq uint64, err error) {
	ws, seq, endTransaction, err := ws.Begin(ctx)
	if err != nil {
		return nil, nil, 0, err
	}
	defer endTransaction()

	meeting, group, err := ws.GetWithInitiative(ctx, aggregate.Session, sessionID)
	if err != nil {
		return nil, nil, 0, err
	}
	return meeting.Session, group.Initiative, seq, nil
}

func findByID(aggregates []*aggregate.Aggregate, id string) *aggregate.Aggregate {
	for _, agg := range aggregates {
		if agg.ID == id {
			return agg
		}
	}

	return nil
}
