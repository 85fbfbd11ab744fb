package files

import (
	"net/http"
	"slices"

	"tavolo/pkg/formats/feed"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/calendar"
	"tavolo/services/gateway/reply"
)

// publicCalendar serves only meetings, as existing subscribers expect, unless the request has a filter or
// ?decisions=true.
func (fl *Files) publicCalendar(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	filter, err := publiclist.Parse(r.PathValue("workspace"), query)
	if err != nil {
		return err
	}

	lang := reply.Language(r.Header)
	if slices.Contains(catalogue.Languages(), query.Get("lang")) {
		lang = query.Get("lang")
	}
	withDecisions := query.Get("decisions") == "true" || len(publiclist.Query(filter)) > 0

	requestKey := []string{access.FromContext(r.Context()).Base, r.URL.Path, r.URL.RawQuery, lang}
	content, err := fl.PublicContent(r, filter.Workspace, requestKey, func() ([]byte, error) {
		departments, err := fl.followedDepartments(r.Context(), filter)
		if err != nil {
			return nil, err
		}

		var decisions []calendar.Decision
		if withDecisions {
			if decisions, err = fl.calendarDecisions(r, departments, filter); err != nil {
				return nil, err
			}
		}

		meetings, err := fl.calendarMeetings(r, departments, filter)
		return calendar.Public(lang, publiclist.Title(lang, filter, departments), meetings, fl.Now(), decisions...), err
	})
	if err != nil {
		return err
	}

	reply.WriteWithETag(w, r, calendarContentType, content)
	return nil
}

func (fl *Files) buildSubscribedCalendar(
	r *http.Request, title string, scope *feedv1.FeedScope,
	includes func(workspace string, group *apiv1.InitiativeSummary) bool,
) ([]byte, error) {
	all, err := fl.API.Workspaces(r.Context())
	if err != nil {
		return nil, err
	}

	var needed []string
	for _, place := range scope.Places {
		needed = append(needed, place.Workspace)
	}
	if err := publiclist.RequireReadable(all, needed...); err != nil {
		return nil, err
	}

	for _, department := range all {
		department.Initiatives = slices.DeleteFunc(department.Initiatives, func(group *apiv1.InitiativeSummary) bool {
			return !includes(department.Id, group)
		})
	}

	meetings, err := fl.calendarMeetings(r, publiclist.Departments(nil, all), nil)
	return calendar.Public(reply.Language(r.Header), title, meetings, fl.Now()), err
}

func (fl *Files) calendarMeetings(
	r *http.Request, departments []*apiv1.WorkspaceView, filter *feedv1.PublicFilter,
) (meetings []calendar.Meeting, err error) {
	listed, err := fl.ListedMeetings(r, departments, filter, fl.Now().AddDate(-1, 0, 0))
	for _, meeting := range listed {
		group := &feedv1.PublicFilter{Workspace: meeting.Workspace, Initiative: meeting.Group()}
		meetings = append(meetings, calendar.Meeting{
			PublicMeeting: meeting.PublicMeeting, Workspace: meeting.Workspace,
			GroupTitle: publiclist.Origin(group, departments, meeting.Workspace, meeting.Session),
			Address:    access.FromContext(r.Context()).Base + publiclist.Address(group, ""),
		})
	}
	return meetings, err
}

func (fl *Files) calendarDecisions(
	r *http.Request, departments []*apiv1.WorkspaceView, filter *feedv1.PublicFilter,
) (decisions []calendar.Decision, err error) {
	list, err := fl.PublicDecisions(r, departments, filter, &apiv1.ListPage{Size: maxListedDecisions})
	for _, row := range list.GetDecisions() {
		decisions = append(decisions, calendar.Decision{
			GroupDecision: row, Origin: publiclist.Origin(filter, departments, row.Workspace, row.Decision.GetId()),
			Address: pageURL(r, feed.Page(row.Workspace, row.Decision.GetId())),
		})
	}
	return decisions, err
}
