package questionnaires

import (
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// The URL contains the id of the group, or of one of its questionnaires.
func groupInPath(r *site.Request) access.InitiativeRef {
	if initiative := r.PathValue("initiative"); initiative != "" {
		return access.InitiativeRef{Workspace: r.Workspace(), Initiative: initiative}
	}
	return r.InitiativeOf(r.PathValue("questionnaire"))
}

func facilitates(r *site.Request) bool { return r.Caller().Facilitates(groupInPath(r)) }

func loadGroup(r *site.Request, olderItemIDs ...string) (*apiv1.InitiativeView, error) {
	return rpc.GetInitiative.Call(r.Context(), r.API, groupRequest(r, olderItemIDs...))
}

func groupRequest(r *site.Request, olderItemIDs ...string) *apiv1.GetInitiativeRequest {
	return &apiv1.GetInitiativeRequest{
		Workspace: r.Workspace(), Initiative: groupInPath(r).Initiative, WithoutLists: true, Recent: true,
		Including: olderItemIDs,
	}
}

// The query waits until the read model has reached the log position minSequence.
func loadByID(r *site.Request, id string, minSequence uint64) (*apiv1.QuestionnaireView, error) {
	list, err := rpc.ListQuestionnaires.Call(r.Context(), r.API, &apiv1.ListQuestionnairesRequest{
		Workspace: r.Workspace(), Questionnaire: id, AtLeastSequence: minSequence,
	})
	if err != nil {
		return nil, err
	}
	return list.Questionnaires[0], nil
}

// Load returns the questionnaire that the URL names, and the group that it belongs to. Both omit the parts that the
// caller may not see.
func Load(r *site.Request, minSequence uint64) (*apiv1.QuestionnaireView, *apiv1.InitiativeView, error) {
	view, err := loadByID(r, r.PathValue("questionnaire"), minSequence)
	if err != nil {
		return nil, nil, err
	}

	group, err := loadGroup(r, view.Item)
	return view, group, err
}

// loadFacilitatorSurvey fails unless the caller facilitates the group. command is not sent; it only names the refused
// action in the error.
func loadFacilitatorSurvey(
	r *site.Request, minSequence uint64, command proto.Message,
) (*apiv1.QuestionnaireView, *apiv1.InitiativeView, error) {
	view, group, err := Load(r, minSequence)
	if err == nil && !facilitates(r) {
		err = site.NotPermitted(command)
	}
	return view, group, err
}

func loadGroupQuestionnaires(r *site.Request, minSequence uint64) ([]*apiv1.QuestionnaireView, error) {
	list, err := rpc.ListQuestionnaires.Call(r.Context(), r.API, &apiv1.ListQuestionnairesRequest{
		Workspace: r.Workspace(), Initiative: r.PathValue("initiative"), AtLeastSequence: minSequence,
	})
	return list.GetQuestionnaires(), err
}

// listForRespondent skips the permission check, because a link or a code admits a respondent. The response has no hidden
// sides, whoever is signed in.
func listForRespondent(
	r *site.Request, request *apiv1.ListQuestionnairesRequest,
) (*apiv1.ListQuestionnairesResponse, error) {
	return rpc.ListQuestionnaires.Unredacted(access.Reader{}.HideSides(r.Context()), r.API, request)
}

// loadGroupForAsking is loadGroup for the pages on which a facilitator writes a questionnaire.
func loadGroupForAsking(r *site.Request) (*apiv1.InitiativeView, error) {
	group, err := loadGroup(r)
	if err == nil && !facilitates(r) {
		err = site.NotPermitted(&commandv1.OpenQuestionnaire{})
	}
	return group, err
}
