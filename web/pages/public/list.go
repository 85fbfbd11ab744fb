package public

import (
	"cmp"
	"embed"
	"html/template"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

//go:embed list.html roles.html figures.html
var listFiles embed.FS

var listTemplate = doc.NewTemplate(listFiles, "list.html", "roles.html")

// maxUpcomingMeetings limits the page; the calendar has all meetings.
const maxUpcomingMeetings = 5

// listPage lists the public decisions of one department or of all, with the ways to follow the list as it is filtered.
type listPage struct {
	// Name, Contact and OpenDataPath are those of the department, and Departments is empty, unless the page is about all.
	Name, Contact, OpenDataPath string
	Departments                 []doc.Row

	// Base is the URL of the server, and Path the path of this page.
	Base, Path string
	// FilterTitle names what is selected. It is empty without a filter.
	FilterTitle                                string
	FeedAddress, CalendarAddress, EmailAddress string

	SearchText string
	// States has only the state of an address from an earlier version, because the form offers labels.
	Groups, Areas, Labels, States []option
	// Part and PartTitle are empty unless the list is one part.
	Part, PartTitle string
	// Totals, Roles and Parts are empty on the page of all departments, on a list that selects single decisions, and after
	// its first page.
	Totals    *totals
	Roles     roleNotes
	Parts     []part
	Decisions []decisionRow
	Pager     *doc.Pager
	Meetings  []doc.Row
	RoleKey   []doc.KeyEntry
}

type option struct {
	Value, Text string
	Selected    bool
}

func (p listPage) Render(w io.Writer, frame doc.Frame) error {
	head := doc.Titled("", frame.Lang.Say("page/open-public"))
	if p.Name != "" {
		head = doc.Head{Title: frame.Lang.Say("page/public-title", "name", usertext.Isolate(p.Name))}
		head.Crumb = usertext.Isolate(p.Name)
	}
	head.Feed = p.FeedAddress
	return frame.Write(w, listTemplate, head, p)
}

// CalendarSubscription returns the address at which a calendar program subscribes. With https, a browser would download a
// copy, in which a meeting never moves.
func (p listPage) CalendarSubscription() template.URL {
	_, host, _ := strings.Cut(p.Base, "://")
	return template.URL("webcal://" + host + p.CalendarAddress) // templates would refuse the scheme
}

func showPublicDecisions(r *site.Request) error {
	return r.ShowPublic(func() (doc.Page, error) { return loadListPage(r) })
}

// A page ignores a value that it cannot offer, and shows the wider list.
func loadList(r *site.Request, workspace string) (*feedv1.PublicFilter, []*apiv1.WorkspaceView, error) {
	all, err := rpc.ListWorkspaces.Unredacted(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return nil, nil, err
	}
	if err := publiclist.RequireReadable(all.Workspaces, workspace); err != nil {
		return nil, nil, err
	}

	departments := publiclist.Departments(&feedv1.PublicFilter{Workspace: workspace}, all.Workspaces)
	if workspace != "" && len(departments) == 0 {
		return nil, nil, decider.Refuse("gateway/not-found")
	}

	filter, _ := publiclist.Parse(workspace, r.URL.Query())
	if !slices.ContainsFunc(departments, func(department *apiv1.WorkspaceView) bool {
		return publiclist.GroupTitle(department, filter.Initiative) != "" && !strings.Contains(filter.Initiative, ":")
	}) {
		filter.Initiative = ""
	}

	return filter, departments, nil
}

func loadListPage(r *site.Request) (doc.Page, error) {
	filter, departments, err := loadList(r, r.Workspace())
	if err != nil {
		return nil, err
	}

	labels, err := r.Files.PublicLabels(r.Request, departments, filter.Workspace)
	if err != nil {
		return nil, err
	}

	page := newListPage(r.Locale(), filter, departments, labels)
	page.Base = r.AccessContext().Base
	if offersMail(r) {
		page.EmailAddress = summaryFormAddress(filter)
	}

	departments = publiclist.Departments(filter, departments)
	pageNumber, _ := strconv.ParseUint(r.URL.Query().Get("page"), 10, 32)
	decisions, err := r.Files.PublicDecisions(r.Request, departments, filter, &apiv1.ListPage{Number: uint32(pageNumber)})
	if err != nil {
		return nil, err
	}

	page.Pager = doc.NewPager(r.URL, decisions.Extent)
	page.Decisions = decisionRows(r.Locale(), filter, departments, decisions.Decisions, r.Now())
	if filter.Workspace != "" && !publiclist.SelectsDecisions(filter) && pageNumber <= 1 {
		if page.Roles, err = loadRoleNotes(r, filter, decisions.Decisions); err != nil {
			return nil, err
		}
		if page.Parts, err = loadParts(r, filter, departments); err != nil {
			return nil, err
		}
		if page.Totals, err = loadTotals(r, filter, departments, labels, page.Parts); err != nil {
			return nil, err
		}
	}

	rows := slices.Clone(page.Decisions)
	for _, part := range page.Parts {
		rows = append(rows, part.Decisions...)
	}
	page.RoleKey = roleKey(r.Locale(), rows)

	meetings, err := r.Files.ListedMeetings(r.Request, departments, filter, r.Now())
	for _, meeting := range meetings {
		if !meeting.Over && len(page.Meetings) < maxUpcomingMeetings {
			origin := publiclist.Origin(filter, departments, meeting.Workspace, meeting.Session)
			page.Meetings = append(page.Meetings, meetingRow(r.Locale(), origin, meeting.PublicMeeting))
		}
	}

	return page, err
}

func newListPage(
	loc doc.Locale, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView, labels []string,
) listPage {
	page := listPage{
		Path: publiclist.Path(filter), SearchText: filter.Words,
		FeedAddress: feedAddress(loc, filter), CalendarAddress: calendarAddress(loc, filter),
	}
	if len(publiclist.Query(filter)) > 0 {
		page.FilterTitle = publiclist.Title(string(loc), filter, departments)
	}

	areas := map[eventv1.Area]bool{filter.Area: true}
	for _, department := range departments {
		for _, group := range department.Initiatives {
			areas[group.Area] = true
		}
	}
	for _, area := range slices.Sorted(maps.Keys(areas)) {
		if _, code := catalogue.EnumCode(area); code != "" {
			page.Areas = append(page.Areas, option{Value: code, Text: loc.Label(area), Selected: area == filter.Area})
		}
	}
	for _, label := range outcometext.FilterLabels(labels, filter.Label) {
		page.Labels = append(page.Labels, option{
			Value: string(label), Text: outcometext.LabelOnPage(string(loc), label), Selected: string(label) == filter.Label,
		})
	}
	if filter.State != "" {
		title := publiclist.StateTitle(string(loc), decision.Status(filter.State))
		page.States = []option{{Value: filter.State, Text: title, Selected: true}}
	}
	if filter.Part != "" {
		page.Part, page.PartTitle = filter.Part, publiclist.Part(filter.Part).Title(string(loc))
	}

	if filter.Workspace == "" {
		page.Departments = departmentRows(loc, departments)
		return page
	}

	department := departments[0]
	page.Name, page.Contact = cmp.Or(department.Name, department.Id), department.GetContact()
	page.OpenDataPath = "/open-data/" + url.PathEscape(department.Id) + "/download"
	for _, group := range department.Initiatives {
		page.Groups = append(page.Groups, option{
			Value: group.Id, Text: publiclist.GroupTitle(department, group.Id), Selected: group.Id == filter.Initiative,
		})
	}

	return page
}

func departmentRows(loc doc.Locale, departments []*apiv1.WorkspaceView) (rows []doc.Row) {
	for _, department := range departments {
		rows = append(rows, doc.Row{
			Title: cmp.Or(department.Name, department.Id), Href: "/public/" + url.PathEscape(department.Id),
			Lines: []string{loc.Say("page/open-public-groups", "n", len(department.Initiatives))},
		})
	}
	return rows
}

func meetingRow(loc doc.Locale, origin string, meeting *apiv1.PublicMeeting) doc.Row {
	when := loc.Moment(meeting.StartsAt)
	if meeting.Minutes > 0 {
		end := meeting.StartsAt.AsTime().Add(time.Duration(meeting.Minutes) * time.Minute)
		when += "–" + doc.FormatClock(timestamppb.New(end))
	}

	row := doc.Row{Title: origin, Day: loc.CalendarIcon(meeting.StartsAt), Lines: []string{when}}
	if meeting.CalledOff {
		row.Status = &doc.Status{Text: loc.Say("page/public-called-off"), Tone: "stop", Icon: "stop"}
	} else if meeting.Place != "" {
		row.Lines = append(row.Lines, usertext.Isolate(meeting.Place))
	}

	return row
}

// offersMail treats a failed request as no mail server, so that the page works without the offer.
func offersMail(r *site.Request) bool {
	response, _ := bus.Call(r.Context(), r.Conn, peoplecall.MailAvailable, &peoplev1.MailAvailableRequest{})
	return response.Available
}

func summaryFormAddress(filter *feedv1.PublicFilter) string {
	query := publiclist.Query(filter)
	if filter.Workspace != "" {
		query.Set("department", filter.Workspace)
	}
	return strings.TrimSuffix("/summaries?"+query.Encode(), "?")
}
