package minutes

import (
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// loadMeeting loads the session and its group for the request's audience.
func loadMeeting(r *site.Request) (input Input, err error) {
	var anyMember access.Reader // what a facilitator prints goes to the members
	r.ReadAs(anyMember.HideSides)
	ctx, group := r.Context(), r.InitiativeOf(r.PathValue("session"))
	if r.Caller().Evaluates(group) { // the caller is an outside evaluator, who may not see names, words or votes
		return input, decider.Refuse("evidence/minutes-of-the-group")
	}

	input.Workspace = group.Workspace
	input.Session, err = rpc.GetSession.Call(ctx, r.API, &apiv1.GetSessionRequest{
		Workspace: group.Workspace, Session: r.PathValue("session"), AtLeastSequence: r.MinSequence(), ForMinutes: true,
	})
	if err != nil {
		return input, err
	}
	if err := site.LoadOmitted(r, input.Session); err != nil {
		return input, err
	}

	// Load the group without a permission check: the minutes need everyone's consents, which the reader may not query.
	input.Initiative, err = site.LoadUnredactedInitiative(r, group.Workspace, r.PathValue("session"))
	return input, err
}

func loadInput(r *site.Request) (Input, error) {
	r.ReadAs(access.AsCaller)
	r.ReadAs(audience.ForMinutes)
	r.ReadAs(audience.WithErasureMarks)
	input, err := loadMeeting(r)
	if err != nil {
		return input, err
	}

	ctx, group := r.Context(), r.InitiativeOf(r.PathValue("session"))
	input.Notes, err = rpc.GetNotes.Unredacted(ctx, r.API, &apiv1.GetNotesRequest{
		Workspace: group.Workspace, Session: r.PathValue("session"), ForMinutes: true,
	})
	if err != nil {
		return input, err
	}

	if input.Reader, err = site.LoadViewer(r); err != nil {
		return input, err
	}

	if input.Sources, err = loadQuestionnaires(r, input.Session); err != nil {
		return input, err
	}

	roles, err := rpc.ListRoles.Call(ctx, r.API, &apiv1.ListRolesRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Session: r.PathValue("session"), ForMinutes: true,
	})
	if err != nil {
		return input, err
	}

	var anyMember access.Reader
	anyMember.RedactRoles(roles)
	input.Roles = roles.Decisions

	return input, nil
}

// loadQuestionnaires skips the permission check (Unredacted), so the caller must choose which results to show.
func loadQuestionnaires(
	r *site.Request, session *apiv1.SessionView,
) (questionnaires []*apiv1.QuestionnaireView, err error) {
	for _, item := range session.Items {
		for _, source := range item.Sources {
			isLoaded := func(view *apiv1.QuestionnaireView) bool { return view.Id == source.Questionnaire }
			if source.Questionnaire == "" || slices.ContainsFunc(questionnaires, isLoaded) {
				continue
			}

			list, err := rpc.ListQuestionnaires.Unredacted(r.Context(), r.API, &apiv1.ListQuestionnairesRequest{
				Workspace: r.Workspace(), Questionnaire: source.Questionnaire,
			})
			if err != nil {
				return nil, err
			}
			questionnaires = append(questionnaires, list.Questionnaires...)
		}
	}

	latestFirst := func(a, b *apiv1.QuestionnaireView) int { return b.OpenedAt.AsTime().Compare(a.OpenedAt.AsTime()) }
	slices.SortStableFunc(questionnaires, latestFirst)

	return questionnaires, nil
}

func loadPageInput(r *site.Request) (Input, error) {
	input, err := loadInput(r)
	session := input.Session.GetSession()
	if err != nil || session.GetClosedAt() == nil {
		return input, err
	}

	input.Checkpoint = r.Files.MinutesCheckpoint(r.Request, input.Workspace)
	if session.Approval.GetApprovedAt() != nil {
		input.Current, err = site.LoadSession(r)
	}
	return input, err
}
