package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// This file contains the pipeline hooks of individual queries, and lookups that several handlers share.

// checkRoleExplanation rejects the query if the answer would reveal the person's stakeholder group, or that the person
// objected to the decision, or if the person stays out of research.
func (api *API) checkRoleExplanation(ctx context.Context, req *access.Request, whyReq *apiv1.WhyRequest) error {
	who, err := api.Guard.ResolveAliases(ctx, req, whyReq.Who)
	if err != nil {
		return err
	}
	whyReq.Who = who[0]

	if err := api.Guard.ProtectObjector(ctx, req, whyReq); err != nil {
		return err
	}
	if err := api.Guard.DenyOthersShortID(ctx, req, whyReq); err != nil {
		return err
	}
	return api.Guard.RequireResearch(ctx, req, whyReq)
}

func (api *API) resolvePeople(ctx context.Context, req *access.Request, groupReq *apiv1.GetInitiativeRequest) (err error) {
	groupReq.People, err = api.Guard.ResolveAliases(ctx, req, groupReq.People...)
	return err
}

// restrictToCaller replaces the participant in the request with the caller's own id, so that a caller cannot find out
// which questionnaires another person still has to answer.
func (*API) restrictToCaller(_ context.Context, req *access.Request, listReq *apiv1.ListQuestionnairesRequest) error {
	listReq.Participant = req.Participant()
	return nil
}

// Only facilitators and the meeting's temporary leader may ask. Requests about other votes pass unchecked.
func (api *API) checkPlannedVote(ctx context.Context, req *access.Request, powerReq *apiv1.PowerRequest) error {
	if powerReq.Planned == nil || req.Caller.Facilitates(req.Target()) {
		return nil
	}

	sessionsLedByCaller, err := LedSessions.Unredacted(ctx, api, &apiv1.LeadsRequest{
		Workspace: req.Target().Workspace, Initiative: req.Target().Initiative, Participant: req.Participant(),
	})
	if err != nil {
		return err
	}
	if req.Participant() == "" || !slices.Contains(sessionsLedByCaller.Sessions, powerReq.Planned.Session) {
		return access.NotPermitted(req.Method.Procedure)
	}

	return nil
}

// setHomeRights copies the caller's real memberships and rights into a request for the start page, overwriting whatever
// the client sent.
func (*API) setHomeRights(_ context.Context, req *access.Request, home *apiv1.GetHomeRequest) error {
	home.Memberships = req.Caller.Memberships
	home.Administers = req.Caller.Administers || req.Caller.Operator
	return nil
}

// queryPower fetches the voting power of each voter. It always requests the compact form, which lists equal figures
// only once (the flag Once). The full form for two thousand voters would exceed the NATS message limit. queryPower
// expands the result, unless the client asked for the compact form.
func (api *API) queryPower(ctx context.Context, req *apiv1.PowerRequest) (*apiv1.PowerResponse, error) {
	if req.Once {
		return bus.Call(ctx, api.Conn, query.Power, req)
	}

	response, err := bus.Call(ctx, api.Conn, query.Power, &apiv1.PowerRequest{
		Rule: req.Rule, Electors: req.Electors, Recorded: req.Recorded, Planned: req.Planned, Once: true,
	})
	if err != nil {
		return nil, err
	}

	voters := response.Seats
	for _, voter := range voters {
		// SameAs is the 1-based position of an earlier voter with the same figures. Copy all of those figures.
		if position := int(voter.SameAs); position > 0 && position <= len(voters) {
			original := voters[position-1]
			voter.Power, voter.Shapley, voter.PowerAmongBlocs = original.Power, original.Shapley, original.PowerAmongBlocs
			voter.Prevent, voter.Initiate, voter.Estimated = original.Prevent, original.Initiate, original.Estimated
			voter.SameAs = 0
		}
	}

	return response, nil
}

// Workspaces returns all workspaces, without authorization.
func (api *API) Workspaces(ctx context.Context) ([]*apiv1.WorkspaceView, error) {
	list, err := bus.Call(ctx, api.Conn, query.ListWorkspaces, &apiv1.ListWorkspacesRequest{})
	return list.Workspaces, err
}

func (api *API) queryInitiative(ctx context.Context, workspace, initiative string) (*apiv1.InitiativeView, error) {
	req := &apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: initiative, Recent: true}
	return bus.Call(audience.ForProgram(ctx), api.Conn, query.GetInitiative, req)
}

func findParticipant(group *apiv1.InitiativeView, id string) *apiv1.ParticipantView {
	for _, participant := range slices.Concat(group.Participants, group.Guests) {
		if participant.Participant == id {
			return participant
		}
	}
	return nil
}

func (api *API) findInViews(
	ctx context.Context, workspaceID, initiativeID string,
) (*apiv1.WorkspaceView, *apiv1.InitiativeSummary, error) {
	// The list of all workspaces waits for none of them, so a query about this one does the waiting.
	if bus.CaughtUp(ctx) {
		if _, err := bus.Call(ctx, api.Conn, query.Recorded, &apiv1.RecordedRequest{Workspace: workspaceID}); err != nil {
			return nil, nil, err
		}
	}

	workspaces, err := api.Workspaces(ctx)
	i := slices.IndexFunc(workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == workspaceID })
	if err != nil || i < 0 {
		return nil, nil, err
	}

	for _, initiative := range workspaces[i].Initiatives {
		if initiative.Id == initiativeID {
			return workspaces[i], initiative, nil
		}
	}

	return workspaces[i], nil, nil
}

// An empty initiativeID is not checked.
func (api *API) requireExists(ctx context.Context, workspaceID, initiativeID string) error {
	workspace, initiative, err := api.findInViews(ctx, workspaceID, initiativeID)
	switch {
	case err != nil:
		return err
	case workspace == nil:
		return decider.Refuse("workspace/unknown", "workspace", workspaceID)
	case initiative == nil && initiativeID != "":
		return decider.Refuse("initiative/unknown")
	}

	return nil
}
