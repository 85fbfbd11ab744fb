package group

import (
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// maxUpcomingMeetingsOnTab is the maximum number of upcoming meetings on the meetings tab. If there are more, a link
// leads to the full list.
const maxUpcomingMeetingsOnTab = 3

// omitYearWithin shortens dates: a meeting that starts within this time from now is shown without its year.
const omitYearWithin = 180 * 24 * time.Hour

func (req groupRequest) loadMeetings(
	selection apiv1.MeetingSelection, page *apiv1.ListPage,
) (*apiv1.ListGroupMeetingsResponse, error) {
	return rpc.ListGroupMeetings.Call(req.http.Context(), req.http.API, &apiv1.ListGroupMeetingsRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Selection: selection, Page: page,
	})
}

func buildMeetingsTab(req groupRequest) (doc.Page, error) {
	requested := req.requestedPage()
	const endedOrCalledOff = apiv1.MeetingSelection_MEETING_SELECTION_UNSPECIFIED // the default selection
	past, err := req.loadMeetings(endedOrCalledOff, requested)
	if err != nil {
		return nil, err
	}

	page := listPage{Title: req.Say("page/tab-meetings")}
	if req.Facilitates && !req.hasEnded {
		page.PrimaryButton = req.pageLink("page/group-new-meeting", "/meetings/new")
	}

	if requested.Number <= 1 && requested.Year == 0 {
		firstPage := &apiv1.ListPage{Size: maxUpcomingMeetingsOnTab}
		upcoming, err := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_AHEAD, firstPage)
		if err != nil {
			return nil, err
		}
		page.Sections = append(page.Sections, req.upcomingSection(upcoming))
	}

	pastSection := req.pagedSection(mapRows(past.Meetings, req.pastMeetingRow), past.Extent, "page/group-no-past")
	pastSection.Title = req.Say("page/group-past")
	if req.Facilitates && !req.hasEnded {
		pastSection.Links = []link{req.pageLink("page/group-write-past", "/past")}
	}
	page.Sections = append(page.Sections, pastSection)

	return page, nil
}

func (s pageState) upcomingSection(upcoming *apiv1.ListGroupMeetingsResponse) section {
	listSection := section{
		Title: s.Say("page/group-ahead"), Rows: mapRows(upcoming.Meetings, s.upcomingMeetingRow),
		Empty: s.Say("page/group-no-meeting"),
	}
	if upcoming.Extent.GetPages() > 1 {
		listSection.SeeAll = s.pageLink("page/group-all", "/meetings/ahead")
	}

	if len(upcoming.Meetings) > 0 && upcoming.Meetings[0].Session.StartsAt != nil {
		calendarURL := "/v1/workspaces/" + s.Workspace + "/sessions/" + upcoming.Meetings[0].Session.Id + ".ics"
		listSection.Links = append(listSection.Links,
			link{Text: s.Say("page/group-calendar"), Href: calendarURL, Icon: "calendar"})
	}
	listSection.Links = append(listSection.Links, s.pageLink("page/group-items", "/items"))

	return listSection
}

func buildUpcomingMeetingList(req groupRequest) (doc.Page, error) {
	upcoming, err := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_AHEAD, req.requestedPage())
	if err != nil {
		return nil, err
	}

	list := req.pagedSection(mapRows(upcoming.Meetings, req.upcomingMeetingRow), upcoming.Extent, "page/group-no-meeting")
	list.Years = nil
	return listPage{Title: req.Say("page/group-ahead"), Sections: []section{list}}, nil
}

func (s pageState) meetingRow(session *apiv1.SessionSummary) doc.Row {
	row := doc.Row{
		Title: s.meetingTitle(session.Title), Href: doc.SessionAddress(s.Workspace, session.Id),
		Day: s.CalendarIcon(doc.SessionStart(session)),
	}
	if row.Day == nil || session.DatesOpen {
		row.Day, row.Icon = nil, "calendar"
	}
	return row
}

func (s pageState) upcomingMeetingRow(meeting *apiv1.GroupMeeting) doc.Row {
	session := meeting.Session
	row := s.meetingRow(session)
	row.Note = s.startText(session)

	if session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN {
		row.Status = &doc.Status{Text: s.Say("outcome/in_progress"), Tone: "go", Icon: "arrow"}
	}
	if session.Place != "" {
		row.Lines = []string{usertext.Isolate(session.Place)}
	}

	return row
}

// minutesStateKeys maps the approval state of a meeting's minutes to the catalogue key of its label.
var minutesStateKeys = map[apiv1.MinutesState]string{
	apiv1.MinutesState_MINUTES_STATE_DRAFT:     "page/group-minutes-draft",
	apiv1.MinutesState_MINUTES_STATE_APPROVED:  "page/group-minutes-approved",
	apiv1.MinutesState_MINUTES_STATE_CONTESTED: "page/group-minutes-contested",
}

func (s pageState) pastMeetingRow(meeting *apiv1.GroupMeeting) doc.Row {
	session := meeting.Session
	row := s.meetingRow(session)
	row.Note = s.Date(doc.SessionStart(session))

	if session.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		row.Status = &doc.Status{Text: s.Say("page/group-called-off"), Icon: "cross"}
		return row
	}

	row.Note += " · " + s.Say("page/register-n", "n", meeting.Decisions)
	if key := minutesStateKeys[session.Approval.GetState()]; key != "" {
		row.Lines = []string{s.Say(key)}
	}

	return row
}

func (s pageState) startText(session *apiv1.SessionSummary) string {
	start := doc.SessionStart(session)
	switch {
	case session.DatesOpen:
		return s.Say("page/group-finding-date")
	case start == nil:
		return s.Say("page/group-no-date")
	}

	localStart := start.AsTime().In(doc.Rome)
	weekday := s.Say("page/weekday-" + strconv.Itoa(int(localStart.Weekday())))
	dayAndTime := s.Start(session)
	if untilStart := localStart.Sub(s.now); untilStart >= 0 && untilStart < omitYearWithin {
		dayAndTime = strings.Replace(dayAndTime, " "+doc.Itoa(localStart.Year()), "", 1)
	}

	return strings.ToUpper(weekday[:1]) + weekday[1:] + " " + dayAndTime
}

func (s pageState) meetingTitle(title string) string {
	if title == "" {
		return s.Say("page/session")
	}
	return s.displayTitle(title)
}
