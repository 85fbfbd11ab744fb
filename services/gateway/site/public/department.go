package public

import (
	"cmp"
	"embed"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// This file builds a department's public page, with its decisions, its next meetings and the links to its feeds.

//go:embed department.html
var departmentFiles embed.FS

var departmentTemplate = doc.NewTemplate(departmentFiles, "department.html")

// maxUpcomingMeetings is the number of upcoming meetings that the page lists. The calendar file contains all of them.
const maxUpcomingMeetings = 5

// departmentPage is the data for the template of a department's public page.
type departmentPage struct {
	Name string
	// Base is the URL of the server, and Path is the URL path of this page.
	Base, Path   string
	OpenDataPath string

	SearchText     string
	Groups, States []option
	IsFiltered     bool
	Decisions      []decisionRow
	Pager          *doc.Pager
	Meetings       []doc.Row
}

// option is an option of a select element.
type option struct {
	Value, Text string
	Selected    bool
}

// decisionRow is one decision in the list on a department's public page.
type decisionRow struct {
	Title, Href  string
	DateAndGroup string
	// Chosen is the result of a vote among several options. It names the winners or, after a tie, the tied options.
	Chosen doc.Line
	Status *doc.Status
	// Role is the role that service users had in the decision. It is empty if only one service user took part, because
	// it would then describe that person.
	Role doc.Line
}

func (p departmentPage) Render(w io.Writer, frame doc.Frame) error {
	head := doc.Titled(frame.Lang.Say("page/open-public"), p.Name)
	head.Crumb = typed.Own(p.Name) // the breadcrumb; Own isolates right-to-left script
	head.Feed = p.Path + "/feed.atom"
	return frame.Write(w, departmentTemplate, head, p)
}

// loadDepartmentPage builds the public page of a department, with the filters from the URL's query string. The caller
// must already have removed the department's private groups (initiatives).
func loadDepartmentPage(r *site.Request, department *apiv1.WorkspaceView) (doc.Page, error) {
	query := r.URL.Query()
	pageNumber, _ := strconv.ParseUint(query.Get("page"), 10, 32) // a missing or malformed number means the first page
	searchText := strings.TrimSpace(strings.ToValidUTF8(query.Get("q"), ""))
	request := &apiv1.PublicDecisionsRequest{
		Workspace: department.Id, Initiative: query.Get("group"), State: query.Get("state"),
		Words: searchText, Page: &apiv1.ListPage{Number: uint32(pageNumber)},
	}
	// Ignore a filter with an unknown group or state.
	if groupTitle(department, request.Initiative) == "" {
		request.Initiative = ""
	}
	if !slices.Contains(filterableStates(), decision.Status(request.State)) {
		request.State = ""
	}

	decisions, err := r.Files.PublicDecisions(r.Context(), department, request)
	if err != nil {
		return nil, err
	}

	meetings, err := r.Files.PublicMeetings(r.Context(), department, time.Now())
	if err != nil {
		return nil, err
	}

	loc := r.Locale()
	page := departmentPage{
		Name: departmentName(department), Path: "/public/" + url.PathEscape(department.Id), Base: r.AccessContext().Base,
		OpenDataPath: "/open-data/" + url.PathEscape(department.Id) + "/download",
		SearchText:   request.Words, IsFiltered: request.Words != "" || request.Initiative != "" || request.State != "",
		Pager: doc.NewPager(r.URL, decisions.Extent), Meetings: meetingRows(loc, department, meetings, request.Initiative),
	}
	for _, group := range department.Initiatives {
		page.Groups = append(page.Groups, option{
			Value: group.Id, Text: groupTitle(department, group.Id), Selected: group.Id == request.Initiative,
		})
	}
	for _, state := range filterableStates() {
		code := string(state)
		page.States = append(page.States, option{Value: code, Text: loc.Status(code).Text, Selected: code == request.State})
	}
	for _, entry := range decisions.Decisions {
		page.Decisions = append(page.Decisions, newDecisionRow(loc, department, entry))
	}

	return page, nil
}

// filterableStates returns the decision states by which visitors can filter. It leaves out decisions whose vote has not
// closed, and decisions that were withdrawn (struck) from the minutes.
func filterableStates() []decision.Status {
	return slices.DeleteFunc(decision.Statuses(), func(state decision.Status) bool {
		return state == decision.StatusPreparing || state == decision.StatusVoting || state == decision.StatusStruck
	})
}

// groupTitle returns the title of one of the department's groups. id is the id of the group, or of one of its sessions
// or decisions. It returns "" if the department has no such group.
func groupTitle(department *apiv1.WorkspaceView, id string) string {
	groupID, _, _ := strings.Cut(id, ":")
	for _, group := range department.Initiatives {
		if group.Id == groupID {
			return typed.Own(cmp.Or(group.Title, group.Id)) // Own isolates right-to-left script
		}
	}
	return ""
}

// newDecisionRow builds the entry for one decision on a department's public page.
func newDecisionRow(loc doc.Locale, department *apiv1.WorkspaceView, entry *apiv1.GroupDecision) decisionRow {
	summary := entry.Decision
	row := decisionRow{
		Title: cmp.Or(summary.Summary.GetWording(), summary.Id), Href: doc.DecisionAddress(department.Id, summary.Id),
		DateAndGroup: loc.Date(entry.At) + " · " + groupTitle(department, summary.Id),
		Status:       loc.Status(feedv1.State(summary)),
	}
	if len(summary.Winners)+len(summary.Tied) > 0 { // a vote among several options
		row.Chosen = loc.ListedOutcome(summary)
	}
	if entry.UsersRole != "" {
		row.Role = loc.RoleName(entry.UsersRole)
	}

	return row
}

// meetingRows returns the rows for a group's upcoming meetings. If groupID is empty, it includes all groups.
func meetingRows(
	loc doc.Locale, department *apiv1.WorkspaceView, meetings []*apiv1.PublicMeeting, groupID string,
) (rows []doc.Row) {
	for _, meeting := range meetings {
		isOtherGroup := groupID != "" && !strings.HasPrefix(meeting.Session, groupID+":")
		if meeting.Over || isOtherGroup {
			continue
		}

		when := loc.Moment(meeting.StartsAt)
		if meeting.Minutes > 0 { // the planned duration is known
			end := meeting.StartsAt.AsTime().Add(time.Duration(meeting.Minutes) * time.Minute)
			when += "–" + doc.FormatClock(timestamppb.New(end))
		}

		calendarIcon := loc.CalendarIcon(meeting.StartsAt)
		row := doc.Row{Title: groupTitle(department, meeting.Session), Day: calendarIcon, Lines: []string{when}}
		if meeting.CalledOff {
			row.Status = &doc.Status{Text: loc.Say("page/public-called-off"), Tone: "stop", Icon: "stop"}
		} else if meeting.Place != "" {
			row.Lines = append(row.Lines, typed.Own(meeting.Place)) // Own isolates right-to-left script
		}
		rows = append(rows, row)
	}

	return rows[:min(len(rows), maxUpcomingMeetings)]
}

func departmentName(department *apiv1.WorkspaceView) string {
	return cmp.Or(department.Name, department.Id)
}
