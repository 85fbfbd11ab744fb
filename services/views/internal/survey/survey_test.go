package views

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestSessionShowsQuestionnairesOnTheirItem(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("Quando?")
	h.views.clock = func() time.Time { return h.now }

	ask := func(id, item string) *commandv1.OpenQuestionnaire {
		return &commandv1.OpenQuestionnaire{
			Workspace: "dsm", Questionnaire: id, Title: sealedUnder("q"), Item: item,
			ClosesAt:  timestamppb.New(h.now.AddDate(0, 0, 7)),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: sealedUnder("q")}},
		}
	}

	h.do(ask("csm:q1", "csm:i1"), ask("csm:q2", ""), ask("csm:q3", "csm:i1"))
	sources := func() []*apiv1.ItemSource { return h.session().Items[0].Sources }
	if all := sources(); len(all) != 2 || all[0].Questionnaire != "csm:q1" || !all[0].Open || all[0].Title != "Quando?" {
		t.Errorf("while open: %v", all)
	}

	h.do(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q1"},
		&commandv1.CancelQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q3", Reason: sealedUnder("r")})

	if all := sources(); len(all) != 1 || all[0].Open {
		t.Errorf("after one was closed and one cancelled: %v", all)
	}

	h.do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}, ask("csm:q4", "csm:i1"))
	if all := sources(); len(all) != 1 {
		t.Errorf("after the end of the session and another questionnaire: %v", all)
	}
}

// Evaluators get a finding until the group replies.
func TestFindingsShowMissingReplies(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("Quando?")
	h.views.clock = func() time.Time { return h.now }
	h.do(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: "csm:q1", Title: sealedUnder("q"), ClosesAt: timestamppb.New(h.now.AddDate(0, 0, 7)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: sealedUnder("q")}},
	}, &commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "u1", Answers: []*commandv1.GivenAnswer{
		{Question: "q1", Options: []string{"4"}, By: "u1"},
	}})

	missing := func() (n int) {
		all, err := h.views.listFindings(t.Context(), &apiv1.ListFindingsRequest{
			Workspace: "dsm", Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})
		if err != nil {
			t.Fatal(err)
		}

		for _, f := range all.Findings {
			if f.Code == "reply_missing" && f.Initiative == "csm" {
				n++
			}
		}

		return n
	}

	if n := missing(); n != 0 {
		t.Errorf("%d findings while people can answer", n)
	}

	h.now = h.now.AddDate(0, 0, 38)
	if n := missing(); n != 1 {
		t.Errorf("%d findings 31 days after the close", n)
	}

	h.do(&commandv1.PublishReply{
		Workspace: "dsm", Questionnaire: "csm:q1", Reply: eventv1.AnswerReply_ANSWER_REPLY_YES, Text: sealedUnder("r"),
	})

	if n := missing(); n != 0 {
		t.Errorf("%d findings after the reply", n)
	}
}

// A survey of departments with the question of 2025 fills the declared column of Table 3, from three answers on. Before
// the close it shows nothing, and a respondent reads only the answers of its own department.
func TestTable3_HasTheDeclaredRoles(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("Che ruolo?")
	h.views.clock = func() time.Time { return h.now }
	question := &commandv1.NewQuestion{
		Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: sealedUnder("q"), SameAs: "role",
	}

	for _, option := range []string{"none", "consultative", "decisive", "other"} {
		question.Options = append(question.Options, &commandv1.NewOption{Title: sealedUnder("o"), SameAs: option})
	}

	recipients := &commandv1.NewRecipients{}
	for _, region := range []string{"Umbria", "Umbria", "Umbria", "Lazio", "Lazio"} {
		recipients.Organisations = append(recipients.Organisations, &commandv1.NewOrganisation{
			Name: sealedUnder("n"), Region: region, Residents: 100,
		})
	}

	h.do(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: "csm:q1", Title: sealedUnder("q"), ClosesAt: timestamppb.New(h.now.AddDate(0, 0, 7)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
		Questions: []*commandv1.NewQuestion{question}, Recipients: recipients,
	})

	for i, option := range []string{"2", "2", "3", "1"} {
		who := "#" + strconv.Itoa(i+1)
		h.do(&commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: who, Answers: []*commandv1.GivenAnswer{
			{Question: "q1", Options: []string{option}, By: who},
		}})
	}

	declared := func(regions ...string) (all []uint32) {
		t.Helper()
		table, err := h.views.getTable3(context.Background(), &apiv1.GetTable3Request{
			Period: &apiv1.EvidencePeriod{Regions: regions, CaughtUp: true},
		})
		if err != nil {
			t.Fatal(err)
		}

		for _, row := range table.Rows[:4] {
			if row.Declared != nil {
				all = append(all, row.Declared.N, row.Declared.Of)
			}
		}

		return all
	}

	if got := declared(); got != nil {
		t.Errorf("before the close the table has %v", got)
	}

	own, err := h.views.ownAnswers(context.Background(), &apiv1.OwnAnswersRequest{
		Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "#3", AtLeastSequence: h.seq,
	})
	if err != nil || len(own.Answers) != 1 || own.Answers[0].Options[0] != "3" {
		t.Errorf("own answers %v, %v", own, err)
	}

	h.do(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q1"})
	for _, c := range []struct {
		regions []string
		want    []uint32
	}{
		{nil, []uint32{1, 4, 2, 4, 1, 4, 0, 4}},
		{[]string{"Umbria"}, []uint32{0, 3, 2, 3, 1, 3, 0, 3}},
		{[]string{"Lazio"}, nil},
	} {
		if got := declared(c.regions...); !slices.Equal(got, c.want) {
			t.Errorf("%v: %v, want %v", c.regions, got, c.want)
		}
	}
}
