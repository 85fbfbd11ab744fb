// Package query declares the requests to the views service. The queries of the API are generated from the contract,
// into api.pb.go. This file declares the others, which only Tavolo's own services send.
package query

import (
	"strings"
	"unicode"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Service describes the NATS API of the views service, which answers queries from the read models. Queries change
// nothing, so all its methods are idempotent.
var Service = &call.Service{Prefix: "query", Unreadable: "query/unreadable", Flags: call.Repeatable}

// The queries about meetings (sessions) and their decisions.
var (
	// LedSessions is the query for the sessions (meetings) that a given participant leads in place of the facilitators.
	LedSessions = declare[*apiv1.LeadsRequest, *apiv1.LeadsResponse]("leads")
	// NamedPeople returns the members whose names the notes of a meeting can contain.
	NamedPeople = declare[*apiv1.NamedPeopleRequest, *apiv1.NamedPeople]("named_people")
	// KnownMembers returns the members of a group whose names the others can read.
	KnownMembers = declare[*apiv1.NamedPeopleRequest, *apiv1.NamedPeople]("known_members")
	// Document is the query for opening a file that is attached to a meeting. It returns the file's decryption key.
	Document = declare[*apiv1.DocumentRequest, *apiv1.DocumentResponse]("document")
	// Dates is the query for the proposed dates of a meeting, which participants choose from in a poll.
	Dates = declare[*apiv1.DatesRequest, *apiv1.DatesResponse]("dates")
	// Lot is the query for drawing lots after a tied vote. It returns the random seed of the draw.
	Lot = declare[*apiv1.LotRequest, *apiv1.LotResponse]("lot")
	// DueAnswerCounts returns the members' decrypted answers about the agreements that are to be counted.
	DueAnswerCounts = declare[*apiv1.DueAnswerCountsRequest, *apiv1.DueAnswerCountsResponse]("due_answer_counts")
	// IdleSessions returns the sessions that are due to end by themselves.
	IdleSessions = declare[*apiv1.IdleSessionsRequest, *apiv1.IdleSessionsResponse]("idle_sessions")
	// ListOutcomes returns what a group decided, asked or was told in a year, or the requests that wait now.
	ListOutcomes = declare[*apiv1.ListOutcomesRequest, *apiv1.ListOutcomesResponse]("list_outcomes")
	// Letters returns the letters that a group has sent, and the requests for its next ones.
	Letters = declare[*apiv1.LettersRequest, *apiv1.LettersResponse]("letters")
	// GroupFigures is ListHeadlines for members and the public. It has the group's role in place of that of service
	// users, and nothing that depends on a side. It covers one workspace, and ignores the options about other facts.
	GroupFigures = declare[*apiv1.ListHeadlinesRequest, *apiv1.ListHeadlinesResponse]("group_figures")
	// GroupFigureDecisions lists the decisions that GroupFigures counts.
	GroupFigureDecisions = declare[*apiv1.ListEvaluatedDecisionsRequest, *apiv1.ListEvaluatedDecisionsResponse](
		"group_figure_decisions")

	PublicDecisions = declare[*apiv1.PublicDecisionsRequest, *apiv1.ListGroupDecisionsResponse]("public_decisions")
	PublicMeetings  = declare[*apiv1.PublicMeetingsRequest, *apiv1.PublicMeetingsResponse]("public_meetings")
)

// The queries about questionnaires.
var (
	// QuestionnaireRows returns the complete responses to a questionnaire, without names.
	QuestionnaireRows = declare[*apiv1.ListQuestionnairesRequest, *apiv1.QuestionnaireRows]("questionnaire_rows")
	// AwaitedAnswers returns the questionnaires that a participant has yet to answer, for reminders.
	AwaitedAnswers = declare[*apiv1.AwaitedAnswersRequest, *apiv1.AwaitedAnswersResponse]("awaited_answers")
	OwnAnswers     = declare[*apiv1.OwnAnswersRequest, *apiv1.OwnAnswersResponse]("own_answers")
)

// The queries about personal data and how long it is kept.
var (
	// PersonalRecord returns everything that a group has recorded about one participant. The wire name "of one" is
	// short for "data of one participant".
	PersonalRecord = declare[*apiv1.OfOneRequest, *apiv1.OfOneResponse]("of_one")
	// OwnMeetings returns the meetings in which a participant spoke or uploaded a file. OfOneRequest names that person.
	OwnMeetings = declare[*apiv1.OfOneRequest, *apiv1.OfOneResponse]("own_meetings")
	// PersonalTexts is the query for erasing a participant's texts ("words" on the wire). It returns the ids of the
	// encryption keys to destroy.
	PersonalTexts = declare[*apiv1.WordsOfRequest, *apiv1.WordsOfResponse]("words_of")
	// UncutNotes returns the commands that cut a participant's name out of the notes that still contain it.
	UncutNotes = declare[*apiv1.WordsOfRequest, *apiv1.UncutNotes]("uncut_notes")
	// WordingKeys returns the ids of the encryption keys that ForgetWording destroys.
	WordingKeys = declare[*apiv1.WordingKeysRequest, *apiv1.WordingKeysResponse]("wording_keys")
	// ResearchNumbers returns whom evaluators may read about in a group, and who stays out.
	ResearchNumbers = declare[*apiv1.ResearchNumbersRequest, *apiv1.ResearchNumbers]("research_numbers")
	// Overdue returns the personal data whose retention period has ended.
	Overdue = declare[*apiv1.OverdueRequest, *apiv1.OverdueResponse]("overdue")
)

// The requests about the signed files that pass between servers. AddFile and RemoveFile change the folder of received
// files, which belongs to the views, and are idempotent too.
var (
	DepartmentFigures = declare[*apiv1.DepartmentFiguresRequest, *apiv1.DepartmentFiguresResponse]("department_figures")
	ReceivedFiles     = declare[*apiv1.ReceivedFilesRequest, *apiv1.ReceivedFilesResponse]("received_files")
	AddFile           = declare[*apiv1.AddFileRequest, *apiv1.ReceivedFile]("add_file")
	RemoveFile        = declare[*apiv1.RemoveFileRequest, *apiv1.ReceivedFilesResponse]("remove_file")
)

// The queries for the feeds, for imports and for monitoring.
var (
	FeedEntries = declare[*feedv1.FeedEntriesRequest, *feedv1.FeedEntriesResponse]("feed_entries")
	// FindEntries returns the newest entries about the decisions that a filter of the public page selects.
	FindEntries = declare[*feedv1.FindEntriesRequest, *feedv1.FindEntriesResponse]("find_entries")
	// Recorded is the query that an import of minutes sends to compare its file with the stored data of that meeting.
	Recorded = declare[*apiv1.RecordedRequest, *apiv1.RecordedResponse]("recorded")
	// Progress returns how far each workspace's read model has read the event log. Its older wire name is "standing".
	Progress = declare[*apiv1.StandingRequest, *apiv1.StandingResponse]("standing")
)

func declare[Request, Response proto.Message](name string) call.Method[Request, Response] {
	return call.Declare[Request, Response](Service, name)
}

func declareRPC[Request, Response proto.Message](methodName string) call.Method[Request, Response] {
	return declare[Request, Response](snakeCase(methodName))
}

func snakeCase(name string) string {
	var converted strings.Builder
	for i, letter := range name {
		if unicode.IsUpper(letter) && i > 0 {
			converted.WriteByte('_')
		}
		converted.WriteRune(unicode.ToLower(letter))
	}

	return converted.String()
}
