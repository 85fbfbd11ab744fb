package notify

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func march(day int) *timestamppb.Timestamp {
	return timestamppb.New(time.Date(2026, 3, day, 12, 0, 0, 0, time.UTC))
}

func listedRequest(id, kind, label string, request *feedv1.RequestSummary) *apiv1.ListedOutcome {
	return &apiv1.ListedOutcome{
		Id: "g:s1:" + id, Summary: &feedv1.Summary{Kind: kind, Label: label, DecidedAt: march(1), Request: request},
	}
}

// messageLines returns the notices' kinds and pages as a message has them.
func messageLines(notices []notice) (lines []string) {
	for _, n := range sortAndDeduplicate(notices) {
		lines = append(lines, n.kind+" "+n.pages[0])
	}
	return lines
}

func TestRequestsShareOneLineForTheManagement(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{Id: "g"}}
	requests := &apiv1.ListOutcomesResponse{
		Management: &apiv1.ManagementView{Participant: "dir"},
		Outcomes: []*apiv1.ListedOutcome{
			listedRequest("d1", "request", "waiting", &feedv1.RequestSummary{SentAt: march(1), AnswerDue: "2026-03-20"}),
			listedRequest("d2", "member_request", "waiting",
				&feedv1.RequestSummary{SentAt: march(9), HandedOver: true, AnswerDue: "2026-04-08"}),
			listedRequest("d3", "request", "refused",
				&feedv1.RequestSummary{Answer: "no", AnsweredAt: march(10), WrittenDown: true}),
			listedRequest("d4", "request", "waiting", &feedv1.RequestSummary{SentAt: march(1), ToOtherBody: true}),
		},
	}
	expect := func(participant string, day int, want ...string) {
		t.Helper()
		got := messageLines(requestNotices(group, requests, participant, march(day).AsTime()))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("notices of %s on day %d (-want +got):\n%s", participant, day, diff)
		}
	}

	expect("dir", 11, "written-sent i/g/requests", "written-answer i/g/requests", "confirm-by i/g/requests")
	expect("dir", 18, "confirm-due i/g/requests")
	expect("member", 11, "last-word d/g:s1:d3")
	expect("member", 18)

	group.Sessions = []*apiv1.SessionSummary{{Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN}}
	expect("member", 10)
	expect("member", 11, "last-word d/g:s1:d3")
}

func TestFacilitatorsAreRemindedOfUnsentRequests(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{}
	for id, request := range map[string]*feedv1.RequestSummary{"new": {}, "old": {Dormant: true}, "sent": {SentAt: march(2)}} {
		outcome := listedRequest(id, "request", "unsent", request)
		if request.SentAt != nil {
			outcome.Summary.Label = "waiting"
		}
		group.Decisions = append(group.Decisions, &apiv1.DecisionSummary{Id: outcome.Id, Summary: outcome.Summary})
	}

	got := [][]string{
		messageLines(unsentNotices(group, apiv1.Grant_GRANT_FACILITATE, march(2).AsTime())),
		messageLines(unsentNotices(group, apiv1.Grant_GRANT_FACILITATE, march(5).AsTime())),
		messageLines(unsentNotices(group, apiv1.Grant_GRANT_TAKE_PART, march(5).AsTime())),
	}
	if diff := cmp.Diff([][]string{nil, {"unsent d/g:s1:new/request"}, nil}, got); diff != "" {
		t.Errorf("notices at once, later, and for a member (-want +got):\n%s", diff)
	}
}

func TestMailSaysWhoseOutcomeItIs(t *testing.T) {
	t.Parallel()

	for want, summary := range map[string]*feedv1.Summary{
		"Ha deciso la direzione.": {
			Kind: "outside", Label: "decided_by_others", Way: "elsewhere", Wording: "Il bus",
			Outside: &feedv1.OutsideSummary{ByManagement: true},
		},
		"per un altro ente.": {
			Kind: "request", Label: "unsent", Request: &feedv1.RequestSummary{ToOtherBody: true, Body: "Il bus"},
		},
	} {
		group := &apiv1.InitiativeView{
			Items: []*apiv1.ItemView{{Id: "g:i1", ProposedBy: "ada"}},
			Decisions: []*apiv1.DecisionSummary{
				{Item: "g:i1", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, ClosedAt: march(1), Summary: summary},
			},
		}
		notices := proposalNotices(group, "ada", march(2).AsTime())

		text := messageBuilder{}.newsMessage(channel{language: "it"}, notices).text
		if !strings.Contains(text, want) || strings.Contains(text, "bus") || strings.Contains(text, "votat") {
			t.Errorf("message = %q, want %q, and neither the topic nor a vote", text, want)
		}
	}
}

func TestEveryPersonOfATaskIsReminded(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{
		Tasks: []*apiv1.TaskView{{Number: 1, Participant: "ada", Others: []string{"ivo"}, Due: "2026-03-03"}},
	}
	for participant, want := range map[string]int{"ada": 1, "ivo": 1, "eva": 0} {
		if got := taskNotices(group, participant, history{}, march(2).AsTime()); len(got) != want {
			t.Errorf("notices of %s = %v, want %d", participant, got, want)
		}
	}
}
