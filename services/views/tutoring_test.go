package views

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

// Only a person and the tutor they chose can see the choice, with GetTutoring. These tests compare the responses of
// all other queries before and after it.

func tutoring(server *viewstest.Server, who string) *apiv1.GetTutoringResponse {
	req := &apiv1.GetTutoringRequest{Workspace: "dsm", Initiative: "csm", Participant: who, CaughtUp: true}
	return viewstest.Call(server, query.GetTutoring, req)
}

func TestGetTutoring_ShowsTheCurrentChoiceToBoth(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	for _, choice := range []struct{ who, tutor string }{{"u1", "p1"}, {"u2", "p1"}, {"u1", "x1"}, {"u2", ""}} {
		server.Do(&commandv1.ChooseTutor{Workspace: "dsm", Initiative: "csm", Participant: choice.who, Tutor: choice.tutor})
		viewstest.Equal(t, "tutor of "+choice.who, tutoring(server, choice.who).Tutor, choice.tutor)
	}

	viewstest.Equal(t, "who chose p1", tutoring(server, "p1").ChosenBy, nil)
	viewstest.Equal(t, "who chose x1", tutoring(server, "x1").ChosenBy, []string{"u1"})
	viewstest.Equal(t, "tutoring of a stranger", tutoring(server, "stranger"), &apiv1.GetTutoringResponse{})
}

func TestOtherQueriesDoNotRevealTutors(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	electors := []*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}
	server.Do(viewstest.Publish(true))
	server.Decide("d1", viewstest.Majority(), electors, nil)
	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	server.ServePeople("Quando?")
	server.Do(server.Questionnaire("csm:q1", eventv1.QuestionKind_QUESTION_KIND_SCALE))
	server.Do(&commandv1.CreateJointDocument{Workspace: "dsm", Jointdocument: "csm:t1", Title: viewstest.Sealed("t")},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:g1", PartOf: "csm:s1"})
	before := allResponses(t, server, electors)

	server.Do(&commandv1.ChooseTutor{Workspace: "dsm", Initiative: "csm", Participant: "u1", Tutor: "p1"})
	viewstest.Equal(t, "who chose p1", tutoring(server, "p1").ChosenBy, []string{"u1"})
	viewstest.Equal(t, "responses after the choice of a tutor", allResponses(t, server, electors), before)
}

// allResponses sends all queries except for a few, and returns the responses without their log position.
func allResponses(t *testing.T, server *viewstest.Server, electors []*eventv1.Elector) map[string]proto.Message {
	server.CatchUp("dsm")
	period := &apiv1.EvidencePeriod{Departments: []string{"dsm"}, AsOf: timestamppb.New(server.Now.AddDate(1, 0, 0))}

	// These queries need more than requestAboutMeeting fills in.
	specialRequests := map[string]proto.Message{
		query.SummariseRoles.Subject: &apiv1.SummariseRolesRequest{Decisions: &apiv1.ListRolesRequest{Workspace: "dsm"}},
		query.Why.Subject:            &apiv1.WhyRequest{Workspace: "dsm", Decision: viewstest.FirstDecisionID, Who: "u1"},
		query.Power.Subject:          &apiv1.PowerRequest{Rule: viewstest.Majority(), Electors: electors},
		// a third person
		query.PersonalRecord.Subject:       &apiv1.OfOneRequest{Workspace: "dsm", Initiative: "csm", Participant: "u2"},
		query.Recorded.Subject:             &apiv1.RecordedRequest{Workspace: "dsm", Initiative: "csm", Session: "s1"},
		query.ListRoleLedger.Subject:       &apiv1.ListRoleLedgerRequest{Period: period},
		query.GroupFigures.Subject:         &apiv1.ListHeadlinesRequest{Workspace: "dsm", Initiative: "csm", Period: period},
		query.GroupFigureDecisions.Subject: &apiv1.ListEvaluatedDecisionsRequest{Workspace: "dsm", Initiative: "csm", Period: period},
		query.GetFacts.Subject: &apiv1.GetFactsRequest{
			Workspace: "dsm", Period: period, NamedCases: 3, WithSides: true, Quoted: apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST,
		},
		query.GetPeopleTable.Subject:  &apiv1.GetPeopleTableRequest{Workspace: "dsm", Period: period},
		query.ListPersonRoles.Subject: &apiv1.ListPersonRolesRequest{Workspace: "dsm", Period: period},
		query.ListEvents.Subject:      &apiv1.ListEventsRequest{Workspace: "dsm"},
		query.ListRevisions.Subject: &apiv1.ListRevisionsRequest{
			Workspace: "dsm", Since: timestamppb.New(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)),
		},
		query.GetHome.Subject: &apiv1.GetHomeRequest{Memberships: []*apiv1.Membership{
			{Workspace: "dsm", Initiative: "csm", Participant: "u2", Grant: apiv1.Grant_GRANT_TAKE_PART},
		}},
		query.ListOutcomes.Subject: &apiv1.ListOutcomesRequest{
			Workspace: "dsm", Initiative: "csm", Year: uint32(server.Now.Year()),
		},
		query.Letters.Subject:       &apiv1.LettersRequest{Workspace: "dsm", Initiative: "csm"},
		query.ListProposals.Subject: &apiv1.ListProposalsRequest{Workspace: "dsm", Session: "csm:g1"},
		query.SearchGroup.Subject:   &apiv1.SearchGroupRequest{Workspace: "dsm", Initiative: "csm", Words: "quando"},
	}

	// These respond with file keys, a seed or key ids, or need a retention period, an open questionnaire, a period of
	// influence, a blind vote, a mark, a contribution, a published meeting, an agreement, notes, a minutes file, a visit
	// or an idle meeting.
	skipped := []string{
		query.OwnMeetings.Subject, query.PublicMeetings.Subject,
		query.GetTutoring.Subject, query.Document.Subject, query.Lot.Subject, query.PersonalTexts.Subject,
		query.QuestionnaireRows.Subject, query.AwaitedAnswers.Subject, query.OwnAnswers.Subject, query.Overdue.Subject,
		query.GetMeetingInfluence.Subject, query.ListInfluence.Subject, query.GetBallotPapers.Subject,
		query.ListOwnAgreements.Subject, query.DueAnswerCounts.Subject, query.UncutNotes.Subject,
		query.FindEntries.Subject, query.NamedPeople.Subject, query.PreviewMinutes.Subject, query.ListOwnVisits.Subject,
		query.WordingKeys.Subject, query.IdleSessions.Subject,
		// These do not read the record.
		query.ReceivedFiles.Subject, query.AddFile.Subject, query.RemoveFile.Subject,
	}

	responses := map[string]proto.Message{}
	for _, method := range query.Service.Methods() {
		if slices.Contains(skipped, method.Subject) {
			continue
		}

		request, isSpecial := specialRequests[method.Subject]
		if !isSpecial {
			request = requestAboutMeeting(method.Request, period)
		}

		resp, err := server.Send(method, request)
		if err != nil || proto.Size(resp) == 0 {
			t.Fatalf("%s: got %d bytes and error %v, want a response", method.Subject, proto.Size(resp), err)
		}
		clearPosition(resp.ProtoReflect())
		responses[method.Subject] = resp
	}

	return responses
}

// requestAboutMeeting returns a request of the given type, with each field set that names a part of the test's meeting.
// A request that takes a period of evaluation gets only that period.
func requestAboutMeeting(requestType protoreflect.MessageType, period *apiv1.EvidencePeriod) proto.Message {
	request, fields := requestType.New(), requestType.Descriptor().Fields()
	if field := fields.ByName("period"); field != nil && field.Message() == period.ProtoReflect().Descriptor() {
		request.Set(field, protoreflect.ValueOfMessage(period.ProtoReflect()))
		return request.Interface()
	}

	for name, id := range map[protoreflect.Name]string{
		"workspace": "dsm", "initiative": "csm", "session": "csm:s1", "item": "csm:i1", "decision": viewstest.FirstDecisionID,
		"participant": "u1",
	} {
		if field := fields.ByName(name); field != nil {
			request.Set(field, protoreflect.ValueOfString(id))
		}
	}

	return request.Interface()
}

// clearPosition removes the position and the time of reading from a response.
func clearPosition(message protoreflect.Message) {
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		// begins_at is relative to the time of the request.
		case field.Name() == "sequence", field.Name() == "as_of", field.Name() == "known_at", field.Name() == "begins_at":
			message.Clear(field)
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				clearPosition(value.List().Get(i).Message())
			}
		default:
			clearPosition(value.Message())
		}

		return true
	})
}
