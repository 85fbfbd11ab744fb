// Package query declares the requests to the views service. The queries of the API are generated from the contract,
// into api.pb.go. This file declares the others, which only Tavolo's own services send.
package query

import (
	"strings"
	"unicode"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Service describes the NATS API of the views service, which answers queries from the read models. Queries change
// nothing, so all its methods are idempotent.
var Service = &call.Service{Prefix: "query", Unreadable: "query/unreadable", Traits: call.Repeatable}

// The queries about meetings (sessions) and their decisions.
var (
	// LedSessions returns the meetings that a participant leads temporarily, in place of the facilitators.
	LedSessions = declare[*apiv1.LeadsRequest, *apiv1.LeadsResponse]("leads")
	// Document returns the decryption key of a file that is attached to a session.
	Document = declare[*apiv1.DocumentRequest, *apiv1.DocumentResponse]("document")
	// Dates returns the poll for choosing the date of a session.
	Dates = declare[*apiv1.DatesRequest, *apiv1.DatesResponse]("dates")
	// Lot returns the random seed for breaking a tied vote by drawing lots.
	Lot = declare[*apiv1.LotRequest, *apiv1.LotResponse]("lot")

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
	// PersonalRecord returns everything that an initiative has recorded about one participant.
	PersonalRecord = declare[*apiv1.OfOneRequest, *apiv1.OfOneResponse]("of_one")
	OwnMeetings    = declare[*apiv1.OfOneRequest, *apiv1.OfOneResponse]("own_meetings")
	// PersonalTexts returns the key ids of all of a participant's texts, so that they can be erased.
	PersonalTexts = declare[*apiv1.WordsOfRequest, *apiv1.WordsOfResponse]("words_of")
	// Overdue returns the personal data whose retention period has ended.
	Overdue = declare[*apiv1.OverdueRequest, *apiv1.OverdueResponse]("overdue")
)

// The queries for the feeds, for imports and for monitoring.
var (
	FeedEntries = declare[*feedv1.FeedEntriesRequest, *feedv1.FeedEntriesResponse]("feed_entries")
	// Recorded returns what is already recorded about a meeting, so that an import can compare it with the minutes
	// file.
	Recorded = declare[*apiv1.RecordedRequest, *apiv1.RecordedResponse]("recorded")
	// Progress returns the position in the event log that each workspace's read model has reached.
	Progress = declare[*apiv1.StandingRequest, *apiv1.StandingResponse]("standing")
)

// Subject returns the NATS subject of a query of the API, for example query.list_roles for the method ListRoles.
func Subject(methodName string) string { return Service.Prefix + "." + snakeCase(methodName) }

// declare registers the query with the subject query.<name>.
func declare[Request, Response proto.Message](name string) call.Method[Request, Response] {
	return call.Declare[Request, Response](Service, name)
}

// declareRPC registers the query for an API method, for example query.list_roles for the method ListRoles.
func declareRPC[Request, Response proto.Message](methodName string) call.Method[Request, Response] {
	return declare[Request, Response](snakeCase(methodName))
}

// snakeCase converts a name such as ListRoles to list_roles.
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
