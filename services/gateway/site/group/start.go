package group

import (
	"cmp"
	"io"
	"slices"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// The limits of the start tab's lists are small, so that the tab fits on two phone screens.
const maxStartTabDecisions, maxStartTabTasks, maxStartTabDocuments = 3, 2, 3

// maxRankedDocuments is the number of recent joint documents that the start tab loads and ranks. It is the largest page
// size that the views service allows.
const maxRankedDocuments = 200

// startPage is the template data of a group's start tab.
type startPage struct {
	Title, HeadCountText string
	Settings             link
	Next                 nextMeeting
	Decisions            section
	SideSections         []section
	// Roles shows the influence of service users. It is nil if the group took no decision in the last twelve months.
	Roles *mattersBox
	// Reminder tells a facilitator how many members have not been asked about research, and Ask leads to the question.
	Reminder string
	Ask      link
}

// nextMeeting is the template data of the panel about the group's next meeting.
type nextMeeting struct {
	Heading, When, Details string
	Day                    *doc.CalendarIcon // shows the meeting's date; nil if no date is set
	// PrimaryButton opens the meeting or creates one. If its Href is "", the panel has no such button.
	PrimaryButton link
	Links         []link
}

var startTemplate = doc.NewTemplate(templates, "section.html", "start.html")

func (p startPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, startTemplate, doc.Head{Title: p.Title}, p)
}

// startInput holds the query results for a group's home page, which is its first tab.
type startInput struct {
	groupResponse  *apiv1.GroupView
	upcoming       []*apiv1.GroupMeeting
	decisions      []*apiv1.GroupDecision
	tasks          []*apiv1.TaskView
	jointDocuments []*apiv1.GroupDocument
}

func buildStartTab(req groupRequest) (doc.Page, error) {
	group, err := req.loadGroup()
	if err != nil {
		return nil, err
	}

	upcoming, upcomingErr := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_AHEAD, &apiv1.ListPage{Size: 1})
	decisionsPage := &apiv1.ListPage{Size: maxStartTabDecisions}
	decisions, decisionsErr := req.loadDecisions(&apiv1.ListGroupDecisionsRequest{Page: decisionsPage})
	tasks, tasksErr := req.loadTasks(&apiv1.ListGroupTasksRequest{Page: &apiv1.ListPage{Size: maxStartTabTasks}})
	documents, documentsErr := req.loadJointDocuments(&apiv1.ListPage{Size: maxRankedDocuments})
	if err := cmp.Or(upcomingErr, decisionsErr, tasksErr, documentsErr); err != nil {
		return nil, err
	}

	page := req.newStartPage(startInput{
		groupResponse: group, upcoming: upcoming.Meetings, decisions: decisions.Decisions, tasks: tasks.Tasks,
		jointDocuments: documents.GetDocuments(),
	})
	if page.Roles, err = req.loadMatters(group); err != nil {
		return nil, err
	}

	paper, err := req.loadPaperSection(group.GetGroup(), upcoming.Meetings)
	page.SideSections = append(paper, page.SideSections...)
	return page, err
}

// Outside evaluators do not see the tasks.
func (s pageState) newStartPage(input startInput) startPage {
	group := input.groupResponse.GetGroup()
	people, _ := splitMembers(group)
	page := startPage{
		Title:         s.displayTitle(group.GetInitiative().GetTitle()),
		HeadCountText: s.Say("page/group-people-n", "n", len(people)),
		Next:          s.nextMeetingPanel(input.upcoming),
		Decisions: section{
			Title: s.Say("page/group-latest-decisions"), SeeAll: s.pageLink("page/group-all-decisions", "/decisions"),
			Rows: mapRows(input.decisions, s.decisionRow), Empty: s.Say("page/register-none-yet"),
		},
	}
	if s.Facilitates {
		page.Settings = link{Text: s.Say("page/group-settings"), Href: s.address("/settings"), Icon: "gear"}
	}

	if n := countUnaskedForResearch(people); n > 0 && s.Facilitates && !s.hasEnded {
		page.Reminder, page.Ask = s.Say("page/private-reminder", "n", n), s.pageLink("page/private", "/people/sides")
	}

	if s.hasEnded {
		page.Next = s.endedPanel(group)
	} else if s.Facilitates && !s.isMember() {
		page.Next.Links = append(page.Next.Links, s.pageLink("page/group-take-seat", "/settings"))
	}

	if !s.isEvaluator {
		names := doc.NewGroupPeople(s.Locale, doc.MembersAndGuests(group))
		page.SideSections = append(page.SideSections, section{
			Title: s.Say("page/group-open-tasks"), SeeAll: s.pageLink("page/group-all", "/tasks"),
			Rows: s.taskRows(names, input.tasks), Empty: s.Say("page/group-no-tasks"),
		})
	}

	if documents := s.topDocumentsSection(input.jointDocuments); len(documents.Links) > 0 {
		page.SideSections = append(page.SideSections, documents)
	}

	return page
}

// The most revised documents come first, and drafts last. The section has no links if there are no documents.
func (s pageState) topDocumentsSection(latestFirst []*apiv1.GroupDocument) section {
	published, drafts := sortPublishedAndDrafts(latestFirst)
	documents := slices.Concat(published, drafts)

	listSection := section{Title: s.Say("page/group-texts")}
	if len(documents) > maxStartTabDocuments {
		documents = documents[:maxStartTabDocuments]
		listSection.SeeAll = s.pageLink("page/group-all", "/documents/texts")
	}
	for _, document := range documents {
		row := s.jointDocumentRow(document)
		listSection.Links = append(listSection.Links, link{Text: row.Title, Href: row.Href, Icon: row.Icon})
	}

	return listSection
}

func (s pageState) nextMeetingPanel(upcoming []*apiv1.GroupMeeting) nextMeeting {
	panel := nextMeeting{Heading: s.Say("page/group-next-meeting"), Details: s.Say("page/group-no-meeting")}
	if s.canParticipate {
		panel.Links = []link{s.pageLink("page/group-propose", "/items/new")}
	}
	if len(upcoming) == 0 {
		if s.Facilitates {
			panel.PrimaryButton = s.pageLink("page/group-new-meeting", "/meetings/new")
		}
		return panel
	}

	session, buttonKey := upcoming[0].Session, "page/group-see-agenda"
	switch {
	case session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN:
		panel.Heading, buttonKey = s.Say("page/group-meeting-now"), "page/group-join-meeting"
	case s.Facilitates:
		buttonKey = "page/group-prepare-meeting"
	}

	panel.PrimaryButton = link{Text: s.Say(buttonKey), Href: doc.SessionAddress(s.Workspace, session.Id)}
	panel.Day = s.meetingRow(session).Day
	panel.When = s.startText(session)
	panel.Details = s.meetingTitle(session.Title)
	if session.Place != "" {
		panel.Details += " · " + typed.Isolate(session.Place)
	}

	return panel
}

func (s pageState) endedPanel(group *apiv1.InitiativeView) nextMeeting {
	panel := nextMeeting{
		Heading: s.Say("page/group-ended-on", "day", s.Date(group.Initiative.EndedAt)),
		Details: s.Say("page/group-ended"),
	}
	if group.EndedBecause != "" {
		panel.When = s.Say("page/because") + " " + typed.Isolate(group.EndedBecause)
	}
	if group.EndedBy != "" {
		name := doc.NewGroupPeople(s.Locale, group.Participants).Name(group.EndedBy)
		panel.Details = s.Say("page/group-ended-by", "who", name) + " " + panel.Details
	}
	if s.Facilitates {
		panel.Links = []link{s.pageLink("page/group-reopen", "/settings")}
	}
	return panel
}
