package site

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// The frame is the header, tabs, breadcrumbs and footer around a page. It is derived from the page's URL and the
// caller, so that no feature package has to build it.

func (r *Request) frame() doc.Frame {
	pageURL := &url.URL{Path: r.URL.Path}
	if r.Method == http.MethodGet {
		pageURL.RawQuery = r.URL.RawQuery
	}

	// A submitted form stays tied to the account that it was rendered for, even if another user has signed in since.
	accountID := cmp.Or(r.AccessContext().PageAccount, r.AccessContext().Account)

	return doc.Frame{
		Lang: r.Locale(), Here: pageURL, Person: accountID, Reader: r.headerUser(), Trail: r.trail(),
		Style: r.Assets.Style, FrameStyle: r.Assets.FrameStyle, MinutesStyle: r.Assets.MinutesStyle,
		DeviceScript: r.Assets.DeviceScript,
		Workspace:    r.Workspace(), Voice: r.voice(), IsOutdated: r.isOutdated(),
	}
}

// isOutdated is false for visitors, whose pages are cached and would keep the notice.
func (r *Request) isOutdated() bool {
	return r.API != nil && r.Caller().Authenticated() && r.API.HasStopped(r.Workspace())
}

// headerUser offers no sign-in link if it is unknown whether the caller is signed in.
func (r *Request) headerUser() doc.User {
	if r.API == nil { // the API is not running until the server's clock is confirmed
		return doc.User{CannotSignIn: true}
	}

	user := doc.NewUser(r.callerProfile())
	isSignedIn := r.Caller().Account != "" && r.Caller().Device != ""
	if isSignedIn && !user.SignedIn { // the profile did not load in time, so show a generic label as the name
		user.SignedIn, user.Name = true, r.Say("page/frame-profile")
	}

	return user
}

// tabByPathSegment maps the first path segment after a group's address to the tab that is highlighted. Pages that are
// not listed highlight the start tab.
var tabByPathSegment = map[string]doc.Tab{
	"meetings": doc.MeetingsTab, "items": doc.MeetingsTab, "letter": doc.MeetingsTab, "letters": doc.MeetingsTab,
	"decisions": doc.DecisionsTab, "unlogged": doc.DecisionsTab, "requests": doc.DecisionsTab,
	"answers": doc.DecisionsTab, "visit": doc.DecisionsTab,
	"documents": doc.DocumentsTab, "texts": doc.DocumentsTab, "questions": doc.DocumentsTab,
	"people": doc.PeopleTab, "organisations": doc.PeopleTab, "membership": doc.PeopleTab,
}

// The breadcrumbs contain only titles that the caller may read. If the titles cannot be loaded in time, the result is
// empty.
func (r *Request) trail() doc.Trail {
	request := &apiv1.GetTitlesRequest{Workspace: r.Workspace()}
	activeTab, entityURL := r.copyPathIDs(request)
	initiativeRef := r.InitiativeOf(request.Initiative)
	isPublicPage := strings.HasPrefix(r.URL.Path, "/public/")
	if request.Workspace == "" || isPublicPage || r.Caller().GrantIn(initiativeRef) < apiv1.Grant_GRANT_READ {
		return r.publicTrail()
	}

	ctx, cancel := context.WithTimeout(r.Context(), headerQueryTimeout)
	defer cancel()
	titles, _ := rpc.GetTitles.Call(ctx, r.API, request)

	var trail doc.Trail
	switch {
	case titles.GetGroup() != "":
		groupURL := doc.InitiativeAddress(initiativeRef.Workspace, initiativeRef.Initiative, "")
		trail = r.Locale().GroupTrail(doc.Link{Text: usertext.Isolate(titles.Group), Href: groupURL}, activeTab)
		trail.Ended = titles.Ended
		// The entity is the meeting, decision, questionnaire or document that the page is about.
		entityTitle := cmp.Or(titles.Subject, titles.Jointdocument, titles.Summary.GetWording())
		if entityTitle != "" {
			trail.Crumbs = append(trail.Crumbs, doc.Link{Text: usertext.Isolate(entityTitle), Href: entityURL})
		}
	case request.Initiative == "" && titles.GetDepartment() != "" && r.ReadsEvaluation():
		departmentAddress := "/w/" + url.PathEscape(r.Workspace()) + "/audit"
		trail.Crumbs = []doc.Link{{Text: usertext.Isolate(titles.Department), Href: departmentAddress}}
	}

	// A page has no breadcrumb that links to the page itself.
	currentPath := strings.TrimSuffix(r.URL.EscapedPath(), "/page") // older links to a decision end in "/page"
	trail.Crumbs = slices.DeleteFunc(trail.Crumbs, func(crumb doc.Link) bool { return crumb.Href == currentPath })

	return trail
}

// copyPathIDs copies the ids from the URL path into request, and returns the tab to highlight. If the page is about one
// meeting, decision, questionnaire or document, entityAddress is the URL of that entity. Otherwise it is "".
func (r *Request) copyPathIDs(request *apiv1.GetTitlesRequest) (tab doc.Tab, entityAddress string) {
	entityKinds := []struct {
		wildcard     string // in the route's pattern
		urlSegment   string // precedes the id in the entity's URL
		requestField *string
		tab          doc.Tab
	}{
		{"decision", "d", &request.Decision, doc.DecisionsTab},
		{"session", "s", &request.Session, doc.MeetingsTab},
		{"questionnaire", "q", &request.Questionnaire, doc.DocumentsTab},
		{"jointdocument", "t", &request.Jointdocument, doc.DocumentsTab},
	}
	for _, kind := range entityKinds {
		if id := r.PathValue(kind.wildcard); id != "" {
			*kind.requestField = id
			request.Initiative = r.InitiativeOf(id).Initiative
			entityURL := url.URL{Path: "/w/" + r.Workspace() + "/" + kind.urlSegment + "/" + id}
			return kind.tab, entityURL.EscapedPath()
		}
	}

	request.Initiative = r.PathValue("initiative")
	_, pathInGroup, _ := strings.Cut(r.Pattern, "{initiative}/")
	firstSegment, _, _ := strings.Cut(pathInGroup, "/")

	return tabByPathSegment[firstSegment], ""
}

// ReadsEvaluation reports whether the caller may open the evaluation of the department in the URL path.
func (r *Request) ReadsEvaluation() bool {
	return r.API.Permit(r.Context(), &apiv1.ListYearsRequest{Workspace: r.Workspace()}) == nil
}
