package survey_test

import (
	"fmt"
	"strconv"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/evaluation"
	"tavolo/services/views/internal/meeting"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/survey"
	"tavolo/services/views/internal/viewstest"
)

var features = []viewstest.EndpointsFunc{
	survey.Endpoints, meeting.Endpoints,
	func(s *store.Store) []bus.Endpoint { return evaluation.New(s, roles.New(s)).Endpoints() },
}

func TestSessionShowsQuestionnairesOnTheirItem(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("Quando?")
	server.UseLastCommitTime()

	openOnItem := func(id, item string) *commandv1.OpenQuestionnaire {
		command := server.Questionnaire(id, eventv1.QuestionKind_QUESTION_KIND_SCALE)
		command.Item = item
		return command
	}

	server.Do(openOnItem("csm:q1", "csm:i1"), openOnItem("csm:q2", ""), openOnItem("csm:q3", "csm:i1"))
	sources := func() []*apiv1.ItemSource { return server.Session().Items[0].Sources }
	if got := sources(); len(got) != 2 || got[0].Questionnaire != "csm:q1" || !got[0].Open || got[0].Title != "Quando?" {
		t.Errorf("sources: got %v, want two, first the open csm:q1 with its title", got)
	}

	server.Do(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q1"},
		&commandv1.CancelQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q3", Reason: viewstest.Sealed("r")})

	if got := sources(); len(got) != 1 || got[0].Open {
		t.Errorf("after one was closed and one cancelled: got sources %v, want the closed one", got)
	}

	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}, openOnItem("csm:q4", "csm:i1"))
	if got := sources(); len(got) != 1 {
		t.Errorf("after the end of the session and another questionnaire: got sources %v, want only the earlier one", got)
	}
}

// Evaluators get a finding until the group replies.
func TestFindingsShowMissingReplies(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("Quando?")
	server.UseLastCommitTime()
	server.Do(server.Questionnaire("csm:q1", eventv1.QuestionKind_QUESTION_KIND_SCALE))
	server.Do(&commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "u1", Answers: []*commandv1.GivenAnswer{
		{Question: "q1", Options: []string{"4"}, By: "u1"},
	}})

	missingReplies := func() (n int) {
		resp := viewstest.Call(server, query.ListFindings, &apiv1.ListFindingsRequest{
			Workspace: "dsm", Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})

		for _, finding := range resp.Findings {
			if finding.Code == "reply_missing" && finding.Initiative == "csm" {
				n++
			}
		}

		return n
	}

	viewstest.Equal(t, "findings while people can answer", missingReplies(), 0)

	server.Now = server.Now.AddDate(0, 0, 38)
	viewstest.Equal(t, "findings 31 days after the close", missingReplies(), 1)

	server.Do(&commandv1.PublishReply{
		Workspace: "dsm", Questionnaire: "csm:q1", Reply: eventv1.AnswerReply_ANSWER_REPLY_YES, Text: viewstest.Sealed("r"),
	})

	viewstest.Equal(t, "findings after the reply", missingReplies(), 0)
}

// A survey of departments with the question of 2025 fills the declared column of Table 3, from three answers on. Before
// the close it shows nothing, and a respondent reads only the answers of its own department.
func TestTable3_HasTheDeclaredRoles(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("Che ruolo?")
	server.UseLastCommitTime()
	question := &commandv1.NewQuestion{
		Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: viewstest.Sealed("q"), SameAs: "role",
	}

	for _, option := range []string{"none", "consultative", "decisive", "other"} {
		question.Options = append(question.Options, &commandv1.NewOption{Title: viewstest.Sealed("o"), SameAs: option})
	}

	recipients := &commandv1.NewRecipients{}
	for _, region := range []string{"Umbria", "Umbria", "Umbria", "Lazio", "Lazio"} {
		recipients.Organisations = append(recipients.Organisations, &commandv1.NewOrganisation{
			Name: viewstest.Sealed("n"), Region: region, Residents: 100,
		})
	}

	server.Do(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: "csm:q1", Title: viewstest.Sealed("q"),
		ClosesAt:  timestamppb.New(server.Now.AddDate(0, 0, 7)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
		Questions: []*commandv1.NewQuestion{question}, Recipients: recipients,
	})

	for i, option := range []string{"2", "2", "3", "1"} {
		who := "#" + strconv.Itoa(i+1)
		server.Do(&commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: who, Answers: []*commandv1.GivenAnswer{
			{Question: "q1", Options: []string{option}, By: who},
		}})
	}

	declared := func(regions ...string) (counts []uint32) {
		t.Helper()
		table := viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{
			Period: &apiv1.EvidencePeriod{Regions: regions, CaughtUp: true},
		})

		for _, row := range table.Rows[:4] {
			if row.Declared != nil {
				counts = append(counts, row.Declared.N, row.Declared.Of)
			}
		}

		return counts
	}

	viewstest.Equal(t, "declared shares before the close", declared(), nil)

	own := viewstest.Call(server, query.OwnAnswers, &apiv1.OwnAnswersRequest{
		Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "#3", AtLeastSequence: server.Seq,
	})
	viewstest.Equal(t, "own answers", own.Answers, []*commandv1.SecretAnswer{{Question: "q1", Options: []string{"3"}}})

	server.Do(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q1"})
	for _, c := range []struct {
		regions []string
		want    []uint32
	}{
		{nil, []uint32{1, 4, 2, 4, 1, 4, 0, 4}},
		{[]string{"Umbria"}, []uint32{0, 3, 2, 3, 1, 3, 0, 3}},
		{[]string{"Lazio"}, nil},
	} {
		viewstest.Equal(t, fmt.Sprint("declared shares in ", c.regions), declared(c.regions...), c.want)
	}
}

func startAsking(t *testing.T) *viewstest.Server {
	server := viewstest.Meeting(t, features...)
	server.ServePeople("Quando?")
	server.UseLastCommitTime()
	server.Do(server.Questionnaire("csm:q1", eventv1.QuestionKind_QUESTION_KIND_SCALE))
	return server
}

func rating(respondent, degree string) *commandv1.SubmitAnswers {
	return &commandv1.SubmitAnswers{
		Workspace: "dsm", Questionnaire: "csm:q1", Respondent: respondent,
		Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: []string{degree}, By: respondent}},
	}
}

func readQuestionnaire(server *viewstest.Server) *apiv1.QuestionnaireView {
	return viewstest.Call(server, query.ListQuestionnaires, &apiv1.ListQuestionnairesRequest{
		Workspace: "dsm", Questionnaire: "csm:q1", AtLeastSequence: server.Seq,
	}).Questionnaires[0]
}

func TestUnfinishedAnswersAreStillAwaited(t *testing.T) {
	t.Parallel()

	server, begun := startAsking(t), rating("u1", "4")
	begun.Unfinished = true
	server.Do(begun, rating("p1", "2"))

	view := readQuestionnaire(server)
	viewstest.Equal(t, "answered and begun", []uint32{view.Answered, view.Begun}, []uint32{1, 1})

	awaited := viewstest.Call(server, query.AwaitedAnswers, &apiv1.AwaitedAnswersRequest{
		Workspace: "dsm", Initiative: "csm", Participant: "u1",
	})
	viewstest.Equal(t, "counts as answered for reminders", awaited.Questionnaires[0].Answered, false)

	server.Do(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q1"})
	view = readQuestionnaire(server)
	viewstest.Equal(t, "answered and begun after the close", []uint32{view.Answered, view.Begun}, []uint32{2, 1})
}

func TestMergedPersonAnswersOnce(t *testing.T) {
	t.Parallel()

	server := startAsking(t)
	server.Do(rating("u1", "1"), rating("u2", "2"), rating("u1", "5"),
		&commandv1.MergeSeats{Workspace: "dsm", Initiative: "csm", Participant: "u2", With: "u1"})

	view := readQuestionnaire(server)
	viewstest.Equal(t, "respondents", []uint32{view.Answered, view.Questions[0].Answered}, []uint32{1, 1})
	viewstest.Equal(t, "who chose the latest answer", view.Questions[0].Options[4].ChosenBy, []string{"u1"})

	server.Do(&commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "u1"})
	viewstest.Equal(t, "respondents after the withdrawal", readQuestionnaire(server).Answered, 0)
}
