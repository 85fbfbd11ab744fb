package personal

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

var features = []viewstest.EndpointsFunc{Endpoints}

// The person responsible for data protection can read beforehand how much will be erased. The clerk gets nothing
// until that day, and then exactly that much.
func TestOverdueDataMatchesThePreview(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("Registro dei trattamenti, n. 7")

	speak := func(who string) *commandv1.RecordContributions {
		return &commandv1.RecordContributions{
			Workspace: "dsm", Item: "csm:i1", Session: "csm:s1",
			Contributions: []*commandv1.Contribution{{
				By: who, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: viewstest.Sealed(who),
			}},
		}
	}

	photo := &commandv1.AddDocument{
		Workspace: "dsm", Session: "csm:s1", By: "u1", Title: viewstest.Sealed("t"),
		Kind: eventv1.DocumentKind_DOCUMENT_KIND_JPEG, Bytes: 1, File: "f", Key: viewstest.Sealed("k"),
	}
	server.Do(speak("u1"), speak("p1"), photo,
		&commandv1.WithdrawContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 2, By: "p1"})
	old := server.Now
	server.Now = server.Now.AddDate(0, 8, 0)
	server.Do(speak("x1"))
	server.UseLastCommitTime()

	getRetention := func(req *apiv1.GetRetentionRequest) *apiv1.RetentionView {
		t.Helper()
		req.Workspace, req.AtLeastSequence = "dsm", server.Seq
		return viewstest.Call(server, query.GetRetention, req)
	}

	overdue := func() *apiv1.OverdueResponse {
		t.Helper()
		return viewstest.Call(server, query.Overdue, &apiv1.OverdueRequest{Workspace: "dsm"})
	}

	for _, rule := range getRetention(&apiv1.GetRetentionRequest{}).Rules {
		if rule.Months != 0 || rule.Due != 0 || rule.BeginsAt != nil {
			t.Errorf("rule before any decision: got %v, want no period", rule)
		}
	}

	// x1 spoke recently.
	for data, want := range map[eventv1.PersonalData]uint32{textData: 1, documentsData: 1, identityData: 4} {
		tried := getRetention(&apiv1.GetRetentionRequest{Data: data, Months: 6}).Tried
		if tried.GetDue() != want || tried.GetBeginsAt().AsTime().Sub(server.Now) != workspace.RetentionWarning {
			t.Errorf("trial for %v: got %v, want %d due after the warning period", data, tried, want)
		}
		server.Do(&commandv1.StateRetention{Workspace: "dsm", Data: data, Months: 6, Basis: viewstest.Sealed("basis")})
	}

	if early := overdue(); len(early.Words)+len(early.Documents)+len(early.Seats) > 0 || early.UnusedSince != nil {
		t.Errorf("overdue during the warning period: got %v, want nothing", early)
	}

	server.Now = server.Now.Add(workspace.RetentionWarning)
	late := decidertest.Command(speak("u2")) // old minutes recorded today
	late.OccurredAt = decidertest.At(old, &eventv1.SessionPaused{}).OccurredAt
	server.Do(late)

	got := overdue()
	viewstest.Equal(t, "overdue words", got.Words, []*apiv1.OverdueWords{{Item: "csm:i1", Session: "csm:s1", Number: 1}})
	viewstest.Equal(t, "overdue documents", got.Documents, []*apiv1.OverdueDocument{{Session: "csm:s1", Number: 1}})
	if len(got.Seats) != 4 ||
		slices.ContainsFunc(got.Seats, func(s *apiv1.OverdueSeat) bool { return s.Participant == "x1" }) ||
		got.Basis[int32(identityData)] != "Registro dei trattamenti, n. 7" {
		t.Errorf("overdue people: got %v on the basis %q, want all four but x1 on the stated basis", got.Seats, got.Basis)
	}

	server.Do(&commandv1.ReportRetention{Workspace: "dsm", Data: textData, Count: 1})
	if rule := getRetention(&apiv1.GetRetentionRequest{}).Rules[0]; rule.Data != textData || rule.Gone != 1 ||
		rule.GoneAt == nil {
		t.Errorf("rule after the erasure: got %v, want one erased text and its time", rule)
	}
}

// The period for words also ends what people wrote in a questionnaire, counted from its close.
func TestOverdueDataIncludesAnswers(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("Registro dei trattamenti, n. 7")
	server.UseLastCommitTime()
	questionnaire := server.Questionnaire("csm:q1", eventv1.QuestionKind_QUESTION_KIND_TEXT)
	questionnaire.ClosesAt = timestamppb.New(server.Now.AddDate(0, 2, 0))
	server.Do(&commandv1.StateRetention{Workspace: "dsm", Data: textData, Months: 6, Basis: viewstest.Sealed("basis")},
		questionnaire, &commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "u1", Answers: []*commandv1.GivenAnswer{
			{Question: "q1", Text: viewstest.Sealed("own"), By: "u1"},
		}})

	overdueAfter := func(months int) []string {
		t.Helper()
		server.Now = server.Now.AddDate(0, months, 0)
		return viewstest.Call(server, query.Overdue, &apiv1.OverdueRequest{Workspace: "dsm"}).Questionnaires
	}

	viewstest.Equal(t, "overdue five months after the close", overdueAfter(7), nil)
	viewstest.Equal(t, "overdue seven months after the close", overdueAfter(2), []string{"csm:q1"})

	server.Do(&commandv1.ForgetAnswers{Workspace: "dsm", Questionnaire: "csm:q1"})
	viewstest.Equal(t, "overdue after the deletion", overdueAfter(1), nil)
}

func TestOverdueDataIncludesReasonsAndReports(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("Registro dei trattamenti, n. 7")
	server.UseLastCommitTime()
	overdueKeys := func() (keys [][]byte) {
		t.Helper()
		for _, texts := range viewstest.Call(server, query.Overdue, &apiv1.OverdueRequest{Workspace: "dsm"}).Texts {
			keys = append(keys, texts.Keys...)
		}
		return keys
	}
	server.Do(&commandv1.StateRetention{Workspace: "dsm", Data: textData, Months: 6, Basis: viewstest.Sealed("basis")})
	server.Now = server.Now.AddDate(0, 7, 0)
	ofMeeting := overdueKeys()

	report, reason := viewstest.Sealed("report"), viewstest.Sealed("reason")
	server.Do(&commandv1.ReportUnloggedDecision{Workspace: "dsm", Initiative: "csm", By: "u1", Text: report},
		&commandv1.EndMembership{Workspace: "dsm", Initiative: "csm", Participant: "u2", Reason: reason})
	server.Do(&commandv1.ReportRetention{Workspace: "dsm", Data: textData, Count: 1, Keys: ofMeeting})
	server.Now = server.Now.AddDate(0, 5, 0)
	viewstest.Equal(t, "overdue after five months", overdueKeys(), nil)

	server.Now = server.Now.AddDate(0, 2, 0)
	want := [][]byte{report.GetSealed().KeyId, reason.GetSealed().KeyId}
	viewstest.Equal(t, "overdue after seven months", overdueKeys(), want)

	server.Do(&commandv1.ReportRetention{Workspace: "dsm", Data: textData, Count: 2, Keys: want})
	viewstest.Equal(t, "overdue after the deletion", overdueKeys(), nil)
}
