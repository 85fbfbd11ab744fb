package group

import (
	"cmp"
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// maxRankedDocuments is the largest page size that the views service allows.
const maxRankedDocuments = 200

// maxDocumentsOnTab limits each of the two lists on the documents tab: joint documents and questionnaires.
const maxDocumentsOnTab = 4

// jointDocumentsPerPage is the page size for documents that a group writes together. It is large, so that old but
// important documents, such as house rules, usually stay on the first page.
const jointDocumentsPerPage = 50

// maxPinnedDocuments limits how many of a group's most revised documents are pinned above the paginated list.
const maxPinnedDocuments = 10

func (req groupRequest) loadQuestionnaires(page *apiv1.ListPage) (*apiv1.ListGroupDocumentsResponse, error) {
	return rpc.ListGroupDocuments.Call(req.http.Context(), req.http.API, &apiv1.ListGroupDocumentsRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Questionnaires: true, Page: page,
	})
}

// loadJointDocuments returns one page of the group's joint documents. It returns nil for a user who may only read the
// group, because such users may not see joint documents.
func (req groupRequest) loadJointDocuments(page *apiv1.ListPage) (*apiv1.ListGroupDocumentsResponse, error) {
	if !req.canParticipate {
		return nil, nil
	}
	request := &apiv1.ListGroupDocumentsRequest{Workspace: req.Workspace, Initiative: req.groupID, Page: page}
	return rpc.ListGroupDocuments.Call(req.http.Context(), req.http.API, request)
}

func buildDocumentsTab(req groupRequest) (doc.Page, error) {
	firstPage := &apiv1.ListPage{Size: maxDocumentsOnTab}
	countOnly := &apiv1.ListPage{Size: 1} // only the total in the response's Extent is used
	jointDocuments, jointDocumentsErr := req.loadJointDocuments(firstPage)
	questionnaires, questionnairesErr := req.loadQuestionnaires(firstPage)
	heldMeetings, heldErr := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_HELD, countOnly)
	meetingsWithFiles, filesErr := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_WITH_FILES, countOnly)
	if err := cmp.Or(jointDocumentsErr, questionnairesErr, heldErr, filesErr); err != nil {
		return nil, err
	}

	page := listPage{Title: req.Say("page/tab-documents")}
	if req.canParticipate {
		page.Sections = append(page.Sections, req.jointDocumentsSection(jointDocuments))
	}
	page.Sections = append(page.Sections,
		req.questionnairesSection(questionnaires),
		req.archiveSection(heldMeetings.Extent.GetTotal(), meetingsWithFiles.Extent.GetTotal()))

	return page, nil
}

func (s pageState) jointDocumentsSection(jointDocuments *apiv1.ListGroupDocumentsResponse) section {
	listSection := section{
		Title: s.Say("page/group-texts"), Rows: mapRows(jointDocuments.Documents, s.jointDocumentRow),
		Empty: s.Say("page/group-no-texts"),
	}
	if jointDocuments.Extent.GetPages() > 1 {
		listSection.SeeAll = s.pageLink("page/group-all", "/documents/texts")
	}
	if s.Facilitates && !s.hasEnded {
		listSection.Links = []link{s.pageLink("page/group-new-text", "/texts")}
	}
	return listSection
}

func (s pageState) questionnairesSection(questionnaires *apiv1.ListGroupDocumentsResponse) section {
	listSection := section{
		Title: s.Say("page/group-questionnaires"), Rows: mapRows(questionnaires.Documents, s.questionnaireRow),
		Empty: s.Say("page/group-no-questionnaires"),
	}
	if questionnaires.Extent.GetPages() > 1 {
		listSection.SeeAll = s.pageLink("page/group-all", "/documents/questionnaires")
	}
	if s.Facilitates && !s.hasEnded {
		focusGroupLink := s.pageLink("page/group-sources", "/questions")
		listSection.Links = []link{s.pageLink("page/group-new-questionnaire", "/questions/new"), focusGroupLink}
	}
	return listSection
}

func (s pageState) archiveSection(heldCount, withFilesCount uint32) section {
	row := func(titleKey, path string, meetingCount uint32) doc.Row {
		countText := s.Say("page/group-meetings-n", "n", meetingCount)
		return doc.Row{Title: s.Say(titleKey), Href: s.address(path), Icon: "doc", Note: countText}
	}

	rows := []doc.Row{row("page/group-minutes", "/documents/minutes", heldCount)}
	if withFilesCount > 0 {
		rows = append(rows, row("page/group-files", "/documents/files", withFilesCount))
	}

	archive := section{Title: s.Say("page/group-archive"), Rows: rows}
	if s.AdministersData {
		archive.Links = []link{s.pageLink("page/erase", "/erase")}
	}
	return archive
}

func (s pageState) jointDocumentRow(document *apiv1.GroupDocument) doc.Row {
	row := doc.Row{
		Title: s.displayTitle(document.Title), Href: "/w/" + s.Workspace + "/t/" + document.Id, Icon: "pen",
		Note: s.Say("page/group-draft"),
	}
	if document.Version > 0 {
		row.Href += "/" + doc.Itoa(document.Version)
		row.Icon, row.Note = "doc", s.Say("page/group-published", "day", s.Date(document.At))
	}
	return row
}

// questionnaireStateKeys maps the state of a questionnaire to the catalogue key of its label.
var questionnaireStateKeys = map[string]string{
	"open": "page/group-asking-open", "closed": "page/group-asking-closed", "cancelled": "page/group-asking-cancelled",
}

func (s pageState) questionnaireRow(questionnaire *apiv1.GroupDocument) doc.Row {
	return doc.Row{
		Title: s.displayTitle(questionnaire.Title), Href: doc.QuestionnaireAddress(s.Workspace, questionnaire.Id),
		Icon: "ask", Note: s.Date(questionnaire.At) + " · " + s.Say(questionnaireStateKeys[questionnaire.State]),
	}
}

// buildJointDocumentList builds the paginated list of the documents that the group wrote together. A user who may read
// the group but not take part may not see these documents, and gets a permission error instead of an empty list.
func buildJointDocumentList(req groupRequest) (doc.Page, error) {
	listRequest := &apiv1.ListJointDocumentsRequest{Workspace: req.Workspace, Initiative: req.groupID}
	if err := req.http.API.Permit(req.http.Context(), listRequest); err != nil {
		return nil, err
	}

	requested := req.requestedPage()
	requested.Size = jointDocumentsPerPage
	jointDocuments, err := req.loadJointDocuments(requested)
	if err != nil {
		return nil, err
	}

	rows := mapRows(jointDocuments.GetDocuments(), req.jointDocumentRow)
	listSection := req.pagedSection(rows, jointDocuments.GetExtent(), "page/group-no-texts")
	page := listPage{Title: req.Say("page/group-texts"), Sections: []section{listSection}}
	isFirstOfSeveralPages := requested.Number <= 1 && jointDocuments.GetExtent().GetPages() > 1
	if !isFirstOfSeveralPages {
		return page, nil
	}

	// Load more than one page, so that often-revised old documents can be repeated at the top of the first page.
	recentDocuments, err := req.loadJointDocuments(&apiv1.ListPage{Size: maxRankedDocuments, Year: requested.Year})
	page.Sections = req.withPinnedDocuments(listSection, recentDocuments.GetDocuments())
	return page, err
}

// withPinnedDocuments puts a section of pinned documents before fullList. It pins the published documents with the most
// versions, so that old but important documents, such as house rules, stay on the first page. If no document is
// published, it returns only fullList.
func (s pageState) withPinnedDocuments(fullList section, latestFirst []*apiv1.GroupDocument) []section {
	publishedDocuments := rankPublished(latestFirst)
	if len(publishedDocuments) == 0 {
		return []section{fullList}
	}

	pinnedRows := mapRows(publishedDocuments[:min(len(publishedDocuments), maxPinnedDocuments)], s.jointDocumentRow)
	fullList.Title = s.Say("page/group-texts-all")
	return []section{{Title: s.Say("page/group-texts-long-standing"), Rows: pinnedRows}, fullList}
}

// rankPublished returns a group's published documents, sorted by their number of versions, highest first, and then by
// age, oldest first.
//
// This ranking tends to put the group's house rules first, because they are usually written early and revised often.
func rankPublished(latestFirst []*apiv1.GroupDocument) []*apiv1.GroupDocument {
	published := slices.DeleteFunc(slices.Clone(latestFirst), func(d *apiv1.GroupDocument) bool { return d.Version == 0 })
	slices.Reverse(published) // oldest first; the stable sort keeps this order for ties
	slices.SortStableFunc(published, func(a, b *apiv1.GroupDocument) int { return cmp.Compare(b.Version, a.Version) })

	return published
}

func buildQuestionnaireList(req groupRequest) (doc.Page, error) {
	questionnaires, err := req.loadQuestionnaires(req.requestedPage())
	rows := mapRows(questionnaires.GetDocuments(), req.questionnaireRow)
	listSection := req.pagedSection(rows, questionnaires.GetExtent(), "page/group-no-questionnaires")
	return listPage{Title: req.Say("page/group-questionnaires"), Sections: []section{listSection}}, err
}

func buildMinutesList(req groupRequest) (doc.Page, error) {
	heldMeetings, err := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_HELD, req.requestedPage())
	rows := mapRows(heldMeetings.GetMeetings(), func(meeting *apiv1.GroupMeeting) doc.Row {
		row := req.pastMeetingRow(meeting)
		row.Href += "/minutes"
		return row
	})

	listSection := req.pagedSection(rows, heldMeetings.GetExtent(), "page/group-no-past")
	return listPage{Title: req.Say("page/group-minutes"), Sections: []section{listSection}}, err
}

// withheldList stands in for a list that evaluators get empty, which would read as if there were nothing.
func (s pageState) withheldList(titleKey string) listPage {
	return listPage{Title: s.Say(titleKey), Introduction: s.Say("page/group-not-for-evaluators")}
}

func buildMeetingsWithFiles(req groupRequest) (doc.Page, error) {
	if req.isEvaluator {
		return req.withheldList("page/group-files"), nil
	}

	meetingsWithFiles, err := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_WITH_FILES, req.requestedPage())
	rows := mapRows(meetingsWithFiles.GetMeetings(), func(meeting *apiv1.GroupMeeting) doc.Row {
		row := req.meetingRow(meeting.Session)
		row.Href += "/documents"
		row.Note = req.Date(doc.SessionStart(meeting.Session)) + " · " + req.Say("page/group-files-n", "n", meeting.Files)
		return row
	})

	listSection := req.pagedSection(rows, meetingsWithFiles.GetExtent(), "page/group-no-files")
	return listPage{Title: req.Say("page/group-files"), Sections: []section{listSection}}, err
}
