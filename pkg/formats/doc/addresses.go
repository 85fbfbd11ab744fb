package doc

import (
	"net/url"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Link is a link to another page.
type Link struct{ Text, Href string }

// WorkspaceAddress returns the URL path of one of a workspace's pages. page is a suffix such as "/data". Without a
// workspace, the path is page itself.
func WorkspaceAddress(workspace, page string) string {
	if workspace == "" {
		return page
	}
	return "/w/" + url.PathEscape(workspace) + page
}

// NoticeAddress returns the URL path of a workspace's privacy notice, or of the list of notices if workspace is "".
func NoticeAddress(workspace string) string { return WorkspaceAddress(workspace, "/privacy") }

// QuestionnaireAddress returns the URL path of a questionnaire's page for group members.
func QuestionnaireAddress(workspace, id string) string {
	return (&url.URL{Path: "/w/" + workspace + "/q/" + id}).EscapedPath()
}

// SessionAddress returns the address of a meeting.
func SessionAddress(workspace, id string) string {
	return (&url.URL{Path: "/w/" + workspace + "/s/" + id}).EscapedPath()
}

// DecisionAddress returns the address of a decision's page.
func DecisionAddress(workspace, id string) string { return "/w/" + workspace + "/d/" + id + "/page" }

// RequestAddress returns the URL that leads a facilitator to the letter with a request.
func RequestAddress(workspace, id string) string { return "/w/" + workspace + "/d/" + id + "/request" }

// AnswersLinkAddress returns the path at which the holder of a letter's or a group's secret answers.
func AnswersLinkAddress(workspace, initiative, secret string) string {
	return "/confirm/" + workspace + "/" + initiative + "/requests/" + secret
}

// FullID returns a decision's full id, in the form initiative:session:decision.
func FullID(roles *apiv1.DecisionRoles) string {
	return roles.Initiative + ":" + roles.Session + ":" + roles.Id
}

// SessionOf returns the id of the meeting in which a decision was taken. For example, the decision
// "group:2026-03-05:hours" belongs to the meeting "group:2026-03-05". It returns "" if the id has no colon.
func SessionOf(decisionID string) string {
	return decisionID[:max(0, strings.LastIndex(decisionID, ":"))]
}

// DocumentAddress returns the address of a document's content.
func DocumentAddress(workspace, session string, number uint32) string {
	return "/w/" + workspace + "/s/" + session + "/documents/" + Itoa(number)
}

// InitiativeAddress returns the URL path of one of an initiative's pages. page is a suffix such as "/texts", or "" for
// the initiative's start page.
func InitiativeAddress(workspace, initiative, page string) string {
	return (&url.URL{Path: "/w/" + workspace + "/i/" + initiative + page}).EscapedPath()
}
