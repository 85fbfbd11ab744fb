// Package questionnaires serves the pages for questionnaires (see docs/rules/asking.md): a group's list, the editor for
// a new one, the questions for respondents, the result with the group's response, and the data downloads. Respondents
// need not be group members, have an account, or use JavaScript.
package questionnaires

import (
	"embed"

	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway/site"
)

// Routes lists the HTTP routes for creating, answering and evaluating questionnaires.
var Routes = append([]site.Route{
	{Path: "/w/{workspace}/i/{initiative}/questions", Get: showList, Post: linkFocusGroup},
	{Path: "/w/{workspace}/i/{initiative}/questions/new", Get: site.WhileGroupWorks(showNewForm), Post: handleNewForm},
	{Path: "/w/{workspace}/i/{initiative}/questions/import", Post: importLimeSurvey},
	{Path: "/w/{workspace}/q/{questionnaire}", Get: showResult, Post: changeQuestionnaire},
	site.FormPageRoute("/w/{workspace}/q/{questionnaire}/correct", loadCorrectionFormPage),
	{Path: "/w/{workspace}/q/{questionnaire}/keep", Post: voteOnStatements},
	{Path: "/w/{workspace}/q/{questionnaire}/item", Post: proposeFromResult},
	{Path: "/w/{workspace}/q/{questionnaire}/paper", Get: showCodes, Post: printCodes},
	{Path: "/ask/{workspace}/{questionnaire}", Get: showQuestions, Post: handleAnswerForm},
	{Path: "/ask/{workspace}/{questionnaire}/{link}", Get: showQuestions, Post: handleAnswerForm},
	// This URL is printed on the code sheets, so it exists in both languages.
	{Path: "/answer", Get: askForCode, Post: answerWithCode},
	{Path: "/rispondi", Get: askForCode, Post: answerWithCode},
}, fileRoutes()...)

func fileRoutes() (routes []site.Route) {
	for _, name := range fileNames {
		for _, extension := range fileExtensions {
			path := "/v1/workspaces/{workspace}/questionnaires/{questionnaire}/" + name + "." + extension
			routes = append(routes, site.Route{
				Path: path, Kind: site.FileRoute, Readers: audience.Minutes, Get: downloadFile(name, extension),
			})
		}
	}
	return routes
}

//go:embed *.html
var templates embed.FS
