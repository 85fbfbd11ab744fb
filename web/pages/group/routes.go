// Package group serves the five tabs of a group (start, meetings, decisions, documents and people), the lists and forms
// that they link to, and search. All lists are paginated, so that no page grows as the group gets older.
package group

import (
	"embed"
	"net/http"
	"strconv"
	"time"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// groupPattern is the URL pattern of a group's start tab. The patterns of the group's other pages begin with it.
const groupPattern = "/w/{workspace}/i/{initiative}"

// Routes lists the pages of this package. A group's /settings, /meetings/new and /past are served by the JavaScript
// client instead.
var Routes = []site.Route{
	{Path: groupPattern, Get: site.SignedIn(serveStart)},
	pageRoute("/roles", buildRolesPage),
	pageRoute("/tasks", buildTaskList),
	site.FormPageRoute(groupPattern+"/tasks/new", loadNewTaskFormPage),
	site.FormPageRoute(groupPattern+"/tasks/{task}", loadTaskFormPage),

	pageRoute("/meetings", buildMeetingsTab),
	pageRoute("/meetings/ahead", buildUpcomingMeetingList),
	pageRoute("/items", buildAgendaItemList),
	site.FormPageRoute(groupPattern+"/items/new", loadNewItemFormPage),

	{Path: groupPattern + "/decisions", Get: pageRoute("", buildDecisionsTab).Get, Post: redirectToResults},
	pageRoute("/answers", buildAnswersPage),
	pageRoute("/unlogged", buildMissingDecisionReports),
	site.FormPageRoute(groupPattern+"/unlogged/new", loadReportFormPage),

	pageRoute("/documents", buildDocumentsTab),
	pageRoute("/documents/texts", buildJointDocumentList),
	pageRoute("/documents/questionnaires", buildQuestionnaireList),
	pageRoute("/documents/minutes", buildMinutesList),
	pageRoute("/documents/files", buildMeetingsWithFiles),

	pageRoute("/people", buildPeopleTab),

	{Path: groupPattern + "/search", Get: site.SignedIn(showSearch), Post: redirectToResults},
	{Path: "/search", Get: site.SignedIn(showSearch), Post: redirectToResults},
}

//go:embed *.html
var templates embed.FS

// groupRequest is an HTTP request for one of a group's pages, together with the group's id and the user's permissions.
type groupRequest struct {
	pageState
	http *site.Request
}

// pageState holds what every page of a group needs: the group's id, the user's language and permissions, and the
// time. Page builders take this struct instead of an HTTP request, so that tests need no server.
type pageState struct {
	doc.Locale
	forms.Viewer
	groupID string
	now     time.Time
	// canParticipate is true for members, and for facilitators even if they are not members.
	canParticipate bool
	// isEvaluator is true for an outside evaluator, who may not see names, tasks or files.
	isEvaluator bool
	// hasEnded is true if the group has ended. Its pages then offer nothing that would change it.
	hasEnded bool
}

func (s pageState) isMember() bool { return s.Me != "" }

func newGroupRequest(r *site.Request, reader forms.Viewer) groupRequest {
	groupRef := r.InitiativeOf(r.PathValue("initiative"))
	return groupRequest{
		http:   r,
		Locale: r.Locale(), Viewer: reader, groupID: groupRef.Initiative, now: r.Now(),
		canParticipate: r.Caller().GrantIn(groupRef) >= apiv1.Grant_GRANT_TAKE_PART,
		isEvaluator:    r.Caller().Evaluates(groupRef),
	}
}

// serveStart serves the client's start page, but refuses like the other tabs.
func serveStart(r *site.Request) error {
	group := &apiv1.GetTitlesRequest{Workspace: r.Workspace(), Initiative: r.PathValue("initiative")}
	if _, err := rpc.GetTitles.Call(r.Context(), r.API, group); err != nil {
		return redirectFormerMember(r, err)
	}

	r.Web(r.Writer, r.Request)
	return nil
}

func pageRoute(path string, build func(groupRequest) (doc.Page, error)) site.Route {
	return site.Route{Path: groupPattern + path, Get: site.SignedIn(func(r *site.Request) error {
		viewer, err := site.LoadViewer(r)
		if err != nil {
			return redirectFormerMember(r, err)
		}

		req := newGroupRequest(r, viewer)
		titles, err := rpc.GetTitles.Call(r.Context(), r.API,
			&apiv1.GetTitlesRequest{Workspace: req.Workspace, Initiative: req.groupID})
		if err != nil {
			return redirectFormerMember(r, err)
		}
		req.hasEnded = titles.Ended

		page, err := build(req)
		if err != nil {
			return redirectFormerMember(r, err)
		}
		return r.Show(http.StatusOK, page)
	})}
}

// redirectFormerMember redirects a former member to the page that explains how their membership ended. It does so only
// if err is a permission error. In all other cases it returns err.
func redirectFormerMember(r *site.Request, err error) error {
	if !isForbidden(r, err) {
		return err
	}
	if formerID, _ := site.FormerParticipantID(r); formerID == "" { // if this query fails, access stays denied
		return err
	}
	return r.Redirect(doc.InitiativeAddress(r.Workspace(), r.PathValue("initiative"), "/membership"))
}

func isForbidden(r *site.Request, err error) bool {
	return err != nil && r.Refusal(err).Code == "gateway/not-permitted"
}

func (s pageState) address(path string) string {
	return doc.InitiativeAddress(s.Workspace, s.groupID, path)
}

func (s pageState) pageLink(textKey, path string) link {
	return link{Text: s.Say(textKey), Href: s.address(path)}
}

func (req groupRequest) loadGroup() (*apiv1.GroupView, error) {
	return rpc.GetGroup.Call(req.http.Context(), req.http.API, &apiv1.GetGroupRequest{
		Workspace: req.Workspace, Initiative: req.groupID, AtLeastSequence: req.http.MinSequence(),
	})
}

func (req groupRequest) loadPeople() (doc.People, error) {
	view, err := req.loadGroup()
	return doc.NewGroupPeople(req.Locale, doc.MembersAndGuests(view.GetGroup())), err
}

// A missing or invalid value becomes 0.
func (req groupRequest) requestedPage() *apiv1.ListPage {
	query := req.http.URL.Query()
	return &apiv1.ListPage{Number: parseNumber(query.Get("page")), Year: parseNumber(query.Get("year"))}
}

func parseNumber(text string) uint32 {
	number, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return 0
	}
	return uint32(number)
}
