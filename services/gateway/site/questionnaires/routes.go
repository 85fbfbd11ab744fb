// Package questionnaires serves questionnaires (docs/rules/asking.md): the list of a group, the form for a new one, the
// questions one at a time, the result with the group's reply, and its files. Respondents may have no seat, no account
// and no JavaScript.
package questionnaires

import (
	"embed"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Routes are the addresses of this package.
var Routes = append([]site.Route{
	{Path: "/w/{workspace}/i/{initiative}/questions", Get: showList, Post: linkFocusGroup},
	{Path: "/w/{workspace}/i/{initiative}/questions/new", Get: showNewForm, Post: openQuestionnaire},
	{Path: "/w/{workspace}/i/{initiative}/questions/import", Post: importLimeSurvey},
	{Path: "/w/{workspace}/q/{questionnaire}", Get: showResult, Post: changeQuestionnaire},
	{Path: "/w/{workspace}/q/{questionnaire}/keep", Post: voteOnStatements},
	{Path: "/w/{workspace}/q/{questionnaire}/item", Post: proposeFromResult},
	{Path: "/w/{workspace}/q/{questionnaire}/paper", Get: showCodes, Post: printCodes},
	{Path: "/ask/{workspace}/{questionnaire}", Get: showQuestions, Post: takeAnswers},
	{Path: "/ask/{workspace}/{questionnaire}/{link}", Get: showQuestions, Post: takeAnswers},
	// The address is on the sheets, in their language.
	{Path: "/answer", Get: askForCode, Post: answerWithCode},
	{Path: "/rispondi", Get: askForCode, Post: answerWithCode},
}, fileRoutes()...)

func fileRoutes() (routes []site.Route) {
	for _, name := range fileNames {
		for _, extension := range fileExtensions {
			path := "/v1/workspaces/{workspace}/questionnaires/{questionnaire}/" + name + "." + extension
			routes = append(routes, site.Route{Path: path, Kind: site.File, Get: downloadFile(name, extension)})
		}
	}
	return routes
}

//go:embed *.html
var templates embed.FS

func show(r *site.Request, status int, page Page) error {
	page.Command = site.NewFormID()
	return r.Show(status, page)
}

// groupInPath returns the initiative in the path, or that of the questionnaire in the path.
func groupInPath(r *site.Request) access.InitiativeRef {
	if initiative := r.PathValue("initiative"); initiative != "" {
		return access.InitiativeRef{Workspace: r.Workspace(), Initiative: initiative}
	}
	return r.InitiativeOf(r.PathValue("questionnaire"))
}

// facilitates reports whether the caller facilitates the group in the path.
func facilitates(r *site.Request) bool { return r.Caller().Facilitates(groupInPath(r)) }

func loadGroup(r *site.Request) (*apiv1.InitiativeView, error) {
	return rpc.GetInitiative.Call(r.Context(), r.API, &apiv1.GetInitiativeRequest{
		Workspace: r.Workspace(), Initiative: groupInPath(r).Initiative, WithoutLists: true,
	})
}

// loadByID returns a questionnaire as the caller may read it.
func loadByID(r *site.Request, id string, minSequence uint64) (*apiv1.QuestionnaireView, error) {
	list, err := rpc.ListQuestionnaires.Call(r.Context(), r.API, &apiv1.ListQuestionnairesRequest{
		Workspace: r.Workspace(), Questionnaire: id, AtLeastSequence: minSequence,
	})
	if err != nil {
		return nil, err
	}
	return list.Questionnaires[0], nil
}

// Load returns the questionnaire in the path and its group, as the caller may read them.
func Load(r *site.Request, minSequence uint64) (*apiv1.QuestionnaireView, *apiv1.InitiativeView, error) {
	group, err := loadGroup(r)
	if err != nil {
		return nil, nil, err
	}

	view, err := loadByID(r, r.PathValue("questionnaire"), minSequence)
	return view, group, err
}

// loadToFacilitate is Load for a page that leads to a command which only facilitators may send.
func loadToFacilitate(
	r *site.Request, minSequence uint64, command proto.Message,
) (*apiv1.QuestionnaireView, *apiv1.InitiativeView, error) {
	view, group, err := Load(r, minSequence)
	if err == nil && !facilitates(r) {
		err = site.NotPermitted(command)
	}
	return view, group, err
}

// loadAll returns the questionnaires of the group in the path.
func loadAll(r *site.Request, minSequence uint64) ([]*apiv1.QuestionnaireView, error) {
	list, err := rpc.ListQuestionnaires.Call(r.Context(), r.API, &apiv1.ListQuestionnairesRequest{
		Workspace: r.Workspace(), Initiative: r.PathValue("initiative"), AtLeastSequence: minSequence,
	})
	return list.GetQuestionnaires(), err
}
