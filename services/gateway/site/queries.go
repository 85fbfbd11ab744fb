package site

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// This file has the queries that several feature packages share. Each runs with the caller's permissions, unless its
// comment says otherwise.

// LoadDepartment returns the department named in the URL path. If the caller may not see it, only its Id is set.
func LoadDepartment(r *Request) (*apiv1.WorkspaceView, error) {
	list, err := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	return FindDepartment(list, r.Workspace()), err
}

// InitiativeRequest returns a request for an initiative with its whole history. id is the initiative's id, or an id
// that starts with it, such as "initiative:session".
func InitiativeRequest(workspace, id string) *apiv1.GetInitiativeRequest {
	initiative, _, _ := strings.Cut(id, ":")
	return &apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: initiative}
}

// RecentRequest is like InitiativeRequest, but leaves out the initiative's older history. The session or decision that
// id names is always included.
func RecentRequest(workspace, id string) *apiv1.GetInitiativeRequest {
	request := InitiativeRequest(workspace, id)
	request.Recent, request.Including = true, []string{id}
	return request
}

// LoadInitiative loads an initiative (a group) without its older history. id is the id of the initiative, or of one of
// its sessions or decisions.
func LoadInitiative(r *Request, id string) (*apiv1.InitiativeView, error) {
	return rpc.GetInitiative.Call(r.Context(), r.API, RecentRequest(r.Workspace(), id))
}

// LoadUnredactedInitiative loads an initiative (a group) without a permission check or redaction. It leaves out the
// older history. id is the id of the initiative, or of one of its sessions or decisions.
func LoadUnredactedInitiative(r *Request, workspace, id string) (*apiv1.InitiativeView, error) {
	return rpc.GetInitiative.Unredacted(r.Context(), r.API, RecentRequest(workspace, id))
}

// ReadAs sets the audience of the request's later queries, for example to audience.ForOutsiders.
func (r *Request) ReadAs(withAudience func(context.Context) context.Context) {
	r.Request = r.WithContext(withAudience(r.Context()))
}

// ReadAsMemberOf is ReadAs for a visitor whom a code has identified as a member. id begins with that of the group.
func (r *Request) ReadAsMemberOf(workspace, id string) {
	initiative, _, _ := strings.Cut(id, ":")
	group := audience.Group{Workspace: workspace, Initiative: initiative}
	r.Request = r.WithContext(audience.ForMembers(r.Context(), group))
}

// LoadSession returns the session named in the URL path.
func LoadSession(r *Request) (*apiv1.SessionView, error) {
	return rpc.GetSession.Call(r.Context(), r.API, &apiv1.GetSessionRequest{
		Workspace: r.Workspace(), Session: r.PathValue("session"), AtLeastSequence: r.MinSequence(),
	})
}

// contributionQuery fetches one page of the contributions to an agenda item. Use rpc.ListContributions.Call to apply
// the caller's permissions, or rpc.ListContributions.Unredacted to skip them.
type contributionQuery func(
	context.Context, *rpc.API, *apiv1.ListContributionsRequest,
) (*apiv1.ListContributionsResponse, error)

// LoadContributions returns all contributions to an agenda item in a session. The query is paginated, so
// LoadContributions requests one page after another.
func LoadContributions(r *Request, query contributionQuery, item, session string) ([]*apiv1.ContributionView, error) {
	var contributions []*apiv1.ContributionView
	cursor := uint32(0)
	for {
		page, err := query(r.Context(), r.API, &apiv1.ListContributionsRequest{
			Workspace: r.Workspace(), Item: item, Session: session, From: cursor,
		})
		if err != nil {
			return nil, err
		}

		contributions = append(contributions, page.Contributions...)
		if page.Next == 0 {
			return contributions, nil
		}
		cursor = page.Next
	}
}

// LoadOmitted completes view in place. For a very long session, the views service omits some contributions and the
// details of decisions, and LoadOmitted fetches them. It does not redact the contributions, so the caller must already have checked
// the user's access to the session.
func LoadOmitted(r *Request, view *apiv1.SessionView) (err error) {
	r.ReadAs(access.AsCaller)
	for _, item := range view.Items {
		hasOmittedContributions := item.EarlierContributions > 0
		if hasOmittedContributions || slices.ContainsFunc(item.Contributions, (*apiv1.ContributionView).GetTextLeftOut) {
			item.EarlierContributions = 0
			item.Contributions, err = LoadContributions(r, rpc.ListContributions.Unredacted, item.Id, view.Session.GetId())
			if err != nil {
				return err
			}
		}

		for i, decision := range item.Decisions {
			if !decision.Shortened {
				continue
			}
			request := &apiv1.GetDecisionRequest{Workspace: r.Workspace(), Decision: decision.Id}
			if item.Decisions[i], err = rpc.GetDecision.Call(r.Context(), r.API, request); err != nil {
				return err
			}
		}
	}

	return nil
}

// LoadViewer describes the user who views a page: their participant id and their permissions in the group that the URL
// path refers to. A facilitator may lead every session of the group. Another participant may lead the page's session
// only if they were asked to.
func LoadViewer(r *Request) (forms.Viewer, error) {
	pathID := cmp.Or(r.PathValue("session"), r.PathValue("decision"), r.PathValue("jointdocument"), r.PathValue("initiative"))
	caller, group := r.Caller(), r.InitiativeOf(pathID)

	viewer := forms.Viewer{
		Workspace: r.Workspace(), Facilitates: caller.Facilitates(group), Leads: caller.Facilitates(group),
		AdministersData: caller.GrantIn(group) >= apiv1.Grant_GRANT_ADMINISTER, NewCommandID: NewFormID,
		Readership: r.Readership(pathID),
	}
	if caller.GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART {
		viewer.Me = caller.ParticipantIn(group)
	}

	idParts := strings.SplitN(pathID, ":", 3) // initiative, session, decision
	isParticipant, pathHasSessionID := viewer.Me != "", len(idParts) >= 2
	if viewer.Leads || !isParticipant || !pathHasSessionID {
		return viewer, nil
	}

	ledSessions, err := rpc.LedSessions.Unredacted(r.Context(), r.API, &apiv1.LeadsRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Participant: viewer.Me,
	})
	viewer.Leads = err == nil && slices.Contains(ledSessions.Sessions, idParts[0]+":"+idParts[1])

	return viewer, err
}

// WhileGroupWorks wraps the handler of a page that is only a form. In an ended group it refuses the page.
func WhileGroupWorks(handle Handler) Handler {
	return func(r *Request) error {
		if r.trail().Ended {
			return decider.Refuse("initiative/ended")
		}
		return handle(r)
	}
}

// ListOfMembers wraps the handler of a page that lists a group's members. It leads an evaluator to their counts.
func ListOfMembers(handle Handler) Handler {
	return func(r *Request) error {
		if group := r.InitiativeOf(r.PathValue("initiative")); r.Caller().Evaluates(group) {
			return r.Redirect(doc.InitiativeAddress(group.Workspace, group.Initiative, "/people"))
		}
		return handle(r)
	}
}

// RequireEvaluator returns a refusal unless the caller is signed in and may read the department's role ledger (the list
// of who had which role in each decision).
//
// It refuses a token, with which its creator could read the anonymous answers that an administrator must not.
func RequireEvaluator(r *Request) error {
	if r.Caller().APITokenID != "" {
		return decider.Refuse("token/not-allowed")
	}
	if r.Caller().Account == "" {
		return decider.Refuse("account/signed-out")
	}
	return r.API.Permit(r.Context(), &apiv1.ListRoleLedgerRequest{Workspace: r.Workspace()})
}

// FormerParticipantID returns the participant id that the caller had in the group named in the URL path. It returns ""
// unless the caller's membership has ended. It also returns "" for a current facilitator of the group.
func FormerParticipantID(r *Request) (string, error) {
	groupRef := r.InitiativeOf(r.PathValue("initiative"))
	if r.Caller().Account == "" || r.Caller().Facilitates(groupRef) {
		return "", nil
	}

	profile, err := rpc.GetMe.Call(r.Context(), r.API, &apiv1.GetMeRequest{})
	for _, membership := range profile.GetFormerMemberships() {
		if membership.Workspace == groupRef.Workspace && membership.Initiative == groupRef.Initiative {
			return membership.Participant, nil
		}
	}

	return "", err
}
