package access

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file redacts a group's paginated lists by the same rules as RedactInitiative and RedactSession. If a reader may
// not read a list, its number of entries is hidden too.

// RedactTitles redacts the titles for a page's breadcrumbs. Read-only users may not see the texts that a group writes
// together (joint documents), so that title is removed for them.
func (r Reader) RedactTitles(titles *apiv1.GroupTitles) {
	if r.IsReadOnly {
		titles.Jointdocument = ""
	}
}

// RedactGroup applies RedactInitiative to the group in a GroupView.
func (r Reader) RedactGroup(view *apiv1.GroupView) {
	if view.Group != nil {
		r.RedactInitiative(view.Group)
	}
}

// RedactDecisionMeeting redacts origin, which describes the meeting in which a decision was taken. It removes the texts
// that evaluators (outside reviewers) may not read.
func (r Reader) RedactDecisionMeeting(origin *apiv1.DecisionOrigin) {
	if r.IsEvaluator && origin.Session != nil {
		clearTextForEvaluator(origin.Session.ProtoReflect())
	}
}

// RedactDecisionList redacts a group's list of decisions for evaluators, by removing restricted texts and vote totals.
func (r Reader) RedactDecisionList(list *apiv1.ListGroupDecisionsResponse) {
	if !r.IsEvaluator {
		return
	}

	for _, row := range list.Decisions {
		clearTextForEvaluator(row.Decision.ProtoReflect())
		row.Decision.Summary.Tally = nil // evaluators get the safe totals from GetDecision instead
	}
}

// RedactSearch gives evaluators no more of a decision than RedactDecisionList does.
func (r Reader) RedactSearch(found *apiv1.SearchGroupResponse) {
	for _, result := range found.Results {
		if r.IsEvaluator && result.Summary != nil {
			clearTextForEvaluator(result.Summary.ProtoReflect())
			result.Summary.Tally = nil
		}
	}
}

// RedactMeetings removes the texts that evaluators may not read from a group's list of meetings.
func (r Reader) RedactMeetings(list *apiv1.ListGroupMeetingsResponse) {
	if !r.IsEvaluator {
		return
	}

	// Evaluators may not learn which meetings have attachments, so a list filtered by attachments is emptied. Only that
	// filter fills in the attachment count (Files).
	isFilteredByAttachments := slices.ContainsFunc(list.Meetings, func(m *apiv1.GroupMeeting) bool { return m.Files > 0 })
	if isFilteredByAttachments {
		list.Meetings = nil
		list.Extent.Number, list.Extent.Pages, list.Extent.Total = 1, 1, 0
	}
	clearTextForEvaluator(list.ProtoReflect())
}

// RedactTasks empties a group's list of tasks if the reader is an evaluator.
func (r Reader) RedactTasks(list *apiv1.ListGroupTasksResponse) {
	if r.IsEvaluator {
		list.Tasks, list.Extent = nil, &apiv1.ListExtent{Number: 1, Pages: 1}
	}
}

// RestrictDocuments rewrites a request for a group's documents, which are either questionnaires or jointly written
// texts. Read-only users may not see the joint texts, so they always get the questionnaires.
func RestrictDocuments(reader *Reader, req *apiv1.ListGroupDocumentsRequest) {
	req.Questionnaires = req.Questionnaires || reader.IsReadOnly
}

// RestrictItems keeps from members the items that were withdrawn before a meeting took them up.
func RestrictItems(reader *Reader, req *apiv1.ListGroupItemsRequest) {
	req.WithoutWithdrawnEarly = req.WithoutWithdrawnEarly || reader.isPlainMember()
}

// RestrictSearch excludes from a search the texts that the reader may not read, because a match would reveal their
// content.
func RestrictSearch(reader *Reader, req *apiv1.SearchGroupRequest) {
	req.WithoutWithdrawnEarly = req.WithoutWithdrawnEarly || reader.isPlainMember()
	req.TitlesOnly = req.TitlesOnly || reader.IsEvaluator
	req.WithoutJointDocuments = req.WithoutJointDocuments || reader.IsReadOnly
}
