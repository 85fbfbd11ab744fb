package access

import "testing"

const readOnly = evaluators | anInvitedReader

func TestListsShowNoMoreThanTheirEntries(t *testing.T) {
	t.Parallel()

	const summary, bare = `summary: {label: "refused" tally: {for: 9}
		request: {reason: "Ada is ill"}}`, `summary: {label: "refused" request: {}}`
	const meeting, bareMeeting = `session: {title: "March" called_off_because: "Ada is ill"}`, `session: {title: "March"}`

	checkReaders(t, "titles", Reader.RedactTitles, `group: "Hours" jointdocument: "Letter"`, becomes{readOnly: `group: "Hours"`})
	checkReaders(t, "a decision's meeting", Reader.RedactDecisionMeeting, meeting, becomes{evaluators: bareMeeting})
	checkReaders(t, "a decision without a meeting", Reader.RedactDecisionMeeting, `speakers: 2`, nil)
	checkReaders(t, "decisions", Reader.RedactDecisionList, `decisions: {decision: {question: "Open?" claim_asks: "ada" `+summary+`}}`,
		becomes{evaluators: `decisions: {decision: {question: "Open?" ` + bare + `}}`})
	checkReaders(t, "search", Reader.RedactSearch, `results: [{title: "March"}, {`+summary+`}]`,
		becomes{evaluators: `results: [{title: "March"}, {` + bare + `}]`})
	checkReaders(t, "meetings", Reader.RedactMeetings, `meetings: {`+meeting+`} extent: {number: 2 pages: 3 total: 41}`,
		becomes{evaluators: `meetings: {` + bareMeeting + `} extent: {number: 2 pages: 3 total: 41}`})
	checkReaders(t, "meetings with files", Reader.RedactMeetings, `meetings: {files: 1} extent: {number: 2 pages: 3 total: 41}`,
		becomes{evaluators: `extent: {number: 1 pages: 1}`})
	checkReaders(t, "tasks", Reader.RedactTasks, `tasks: {} extent: {number: 2 pages: 3 total: 41}`,
		becomes{evaluators: `extent: {number: 1 pages: 1}`})
	checkReaders(t, "events", Reader.RedactEvents,
		`events: [{act: ACT_KIND_OBJECTION_RAISED}, {name: "ballot_cast"}, {act: ACT_KIND_OBJECTION_WITHDRAWN}, {act: ACT_KIND_SENT}]`,
		becomes{evaluators: `events: [{name: "ballot_cast"}, {act: ACT_KIND_SENT}]`})
}

func TestQueriesAskOnlyForWhatOneMayRead(t *testing.T) {
	t.Parallel()

	checkRestriction(t, "documents", RestrictDocuments, ``, becomes{readOnly: `questionnaires: true`})
	checkRestriction(t, "items", RestrictItems, ``, becomes{members: `without_withdrawn_early: true`})
	checkRestriction(t, "search", RestrictSearch, ``, becomes{
		seatedMembers:   `without_withdrawn_early: true`,
		anInvitedReader: `without_withdrawn_early: true without_joint_documents: true`,
		evaluators:      `titles_only: true without_joint_documents: true`,
	})
	checkRestriction(t, "roles", RestrictRoles, `who: "users:strict"`, becomes{readOnly: `who: "users:strict" for_research: true`})
	checkRestriction(t, "a person's roles", RestrictRoles, `who: "u4"`, becomes{seatedMembers: ``, readOnly: `for_research: true`})
	checkRestriction(t, "headlines", RestrictHeadlines, `period: {departments: "dsm"}`,
		becomes{members | evaluators: `period: {departments: "dsm" for_evaluators: true}`})
	checkRestriction(t, "headlines", RestrictHeadlines, `with_rows: true with_attendance: true`, becomes{
		members | anEvaluator | anEvaluatingProgram: `period: {for_evaluators: true} with_rows: true with_attendance: true`,
		aFiguresToken: `period: {for_evaluators: true}`,
	})
	checkRestriction(t, "a meeting", RestrictSession, `seat_of: "ada"`, becomes{readers: ``})
	checkRestriction(t, "a meeting's short form", RestrictSession, `few_seats: true without_lists: true`, becomes{
		seatedMembers: `few_seats: true without_lists: true seat_of: "me"`,
		evaluators:    ``,
	})
}

func TestAnyReaderMayAskForLess(t *testing.T) {
	t.Parallel()

	checkRestriction(t, "documents", RestrictDocuments, `questionnaires: true`, nil)
	checkRestriction(t, "items", RestrictItems, `without_withdrawn_early: true`, nil)
	checkRestriction(t, "search", RestrictSearch, `without_withdrawn_early: true titles_only: true without_joint_documents: true`, nil)
	checkRestriction(t, "roles", RestrictRoles, `for_research: true`, nil)
}
