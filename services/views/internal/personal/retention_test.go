package views

import (
	"context"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// sealedUnder is a sealed text with the given key, which no test decrypts.
func sealedUnder(key string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte((key + "----------------")[:16]), Version: 1, Ciphertext: []byte("words")}}}
}

// servePeople starts a people service for which every sealed text reads the same.
func (h *house) servePeople(text string) {
	h.t.Helper()

	people, err := h.server.Connect(bus.People)
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(people.Close)

	open := func(_ context.Context, q *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
		return &peoplev1.OpenResponse{Words: slices.Repeat([]*peoplev1.OpenedWords{{Text: text}}, len(q.Words))}, nil
	}

	stop, err := bus.Serve(people, bus.People, "0.0.1", map[string]bus.Handler{"people.open": queryHandler(open)})
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(stop)
}

// The person responsible for data protection can read beforehand how much will be erased. The clerk gets nothing
// until that day, and then exactly that much.
func TestOverdueDataMatchesThePreview(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("Registro dei trattamenti, n. 7")

	said := func(who string) *commandv1.RecordContributions {
		return &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{{By: who, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: sealedUnder(who)}}}
	}

	photo := &commandv1.AddDocument{Workspace: "dsm", Session: "csm:s1", By: "u1", Title: sealedUnder("t"), Kind: eventv1.DocumentKind_DOCUMENT_KIND_JPEG, Bytes: 1, File: "f", Key: sealedUnder("k")}
	h.do(said("u1"), said("p1"), photo, &commandv1.WithdrawContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 2, By: "p1"})
	old := h.now
	h.now = h.now.AddDate(0, 8, 0)
	h.do(said("x1"))
	h.views.clock = func() time.Time { return h.now }

	ask := func(q *apiv1.GetRetentionRequest) *apiv1.RetentionView {
		t.Helper()
		q.Workspace, q.AtLeastSequence = "dsm", h.seq
		view, err := h.views.getRetention(context.Background(), q)
		if err != nil {
			t.Fatal(err)
		}
		return view
	}

	due := func() *apiv1.OverdueResponse {
		t.Helper()
		answer, err := h.views.overdue(context.Background(), &apiv1.OverdueRequest{Workspace: "dsm"})
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}

	for _, r := range ask(&apiv1.GetRetentionRequest{}).Rules {
		if r.Months != 0 || r.Due != 0 || r.BeginsAt != nil {
			t.Errorf("nobody decided anything, and %v", r)
		}
	}

	// x1 spoke recently.
	for data, want := range map[eventv1.PersonalData]uint32{keptWords: 1, keptDocuments: 1, keptPeople: 4} {
		tried := ask(&apiv1.GetRetentionRequest{Data: data, Months: 6}).Tried
		if tried.GetDue() != want || tried.GetBeginsAt().AsTime().Sub(h.now) != workspace.RetentionWarning {
			t.Errorf("%v: %v, want %d", data, tried, want)
		}
		h.do(&commandv1.StateRetention{Workspace: "dsm", Data: data, Months: 6, Basis: sealedUnder("basis")})
	}

	if early := due(); len(early.Words)+len(early.Documents)+len(early.Seats) > 0 || early.UnusedSince != nil {
		t.Errorf("before the day goes %v", early)
	}

	h.now = h.now.Add(workspace.RetentionWarning)
	late := decidertest.Command(said("u2")) // old minutes recorded today
	late.OccurredAt = decidertest.At(old, &eventv1.SessionPaused{}).OccurredAt
	h.do(late)

	got := due()
	if len(got.Words) != 1 || !proto.Equal(got.Words[0], &apiv1.OverdueWords{Item: "csm:i1", Session: "csm:s1", Number: 1}) {
		t.Errorf("words: %v", got.Words)
	}
	if len(got.Documents) != 1 || !proto.Equal(got.Documents[0], &apiv1.OverdueDocument{Session: "csm:s1", Number: 1}) {
		t.Errorf("documents: %v", got.Documents)
	}
	if len(got.Seats) != 4 || slices.ContainsFunc(got.Seats, func(s *apiv1.OverdueSeat) bool { return s.Participant == "x1" }) || got.Basis[int32(keptPeople)] != "Registro dei trattamenti, n. 7" {
		t.Errorf("people: %v, because %q", got.Seats, got.Basis)
	}

	h.do(&commandv1.ReportRetention{Workspace: "dsm", Data: keptWords, Count: 1})
	if r := ask(&apiv1.GetRetentionRequest{}).Rules[0]; r.Data != keptWords || r.Gone != 1 || r.GoneAt == nil {
		t.Errorf("it is not on record that it was done: %v", r)
	}
}

// The period for words also ends what people wrote in a questionnaire, counted from its close.
func TestOverdueDataIncludesAnswers(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("Registro dei trattamenti, n. 7")
	h.views.clock = func() time.Time { return h.now }
	h.do(&commandv1.StateRetention{Workspace: "dsm", Data: keptWords, Months: 6, Basis: sealedUnder("basis")},
		&commandv1.OpenQuestionnaire{
			Workspace: "dsm", Questionnaire: "csm:q1", Title: sealedUnder("q"), ClosesAt: timestamppb.New(h.now.AddDate(0, 2, 0)),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: sealedUnder("q")}},
		}, &commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "u1", Answers: []*commandv1.GivenAnswer{
			{Question: "q1", Text: sealedUnder("own"), By: "u1"},
		}})

	overdueAfter := func(months int) []string {
		t.Helper()
		h.now = h.now.AddDate(0, months, 0)
		due, err := h.views.overdue(t.Context(), &apiv1.OverdueRequest{Workspace: "dsm"})
		if err != nil {
			t.Fatal(err)
		}
		return due.Questionnaires
	}

	if early, late := overdueAfter(7), overdueAfter(2); early != nil || !slices.Equal(late, []string{"csm:q1"}) {
		t.Errorf("overdue are %v five months after the close, and %v after seven", early, late)
	}

	h.do(&commandv1.ForgetAnswers{Workspace: "dsm", Questionnaire: "csm:q1"})
	if left := overdueAfter(1); left != nil {
		t.Errorf("overdue after the deletion: %v", left)
	}
}
