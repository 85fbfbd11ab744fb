package requestanswers_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

const (
	memberPage = "/w/dsm/i/orari/requests"
	linkPage   = "/confirm/dsm/orari/requests/secret"
)

// startWithRequests lets Ada and the link "secret" answer for the management.
func startWithRequests(t *testing.T) *Server {
	now := timestamppb.New(testclock.Now())
	outcome := func(id, label string, request *feedv1.RequestSummary) *apiv1.ListedOutcome {
		return &apiv1.ListedOutcome{
			Id: "orari:s:" + id, Summary: &feedv1.Summary{Wording: "About " + id, Kind: "request", Label: label, Request: request},
			Request: &apiv1.ConfirmationView{AnsweredAt: request.AnsweredAt, AnswerRecordedBy: "p-ada"},
		}
	}
	requests := []*apiv1.ListedOutcome{
		outcome("bus", "waiting", &feedv1.RequestSummary{SentAt: now}),
		outcome("garden", "waiting", &feedv1.RequestSummary{SentAt: now, HandedOver: true}),
		outcome("town", "waiting", &feedv1.RequestSummary{SentAt: now, ToOtherBody: true}),
		outcome("unsent", "unanswered", &feedv1.RequestSummary{StoppedAt: now}),
		outcome("sunday", "refused", &feedv1.RequestSummary{Answer: "no", AnsweredAt: now, WrittenDown: true}),
	}

	requests[0].Summary.Wording += "."

	server := StartVoting(t)
	Return(server, query.ListOutcomes, &apiv1.ListOutcomesResponse{
		Outcomes: requests, Management: &apiv1.ManagementView{Participant: "p-ada", LinkHash: access.HashSecret("secret")},
	})
	Respond(server, query.GetDecision, func(req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
		for _, request := range requests {
			if request.Id == req.Decision {
				return &apiv1.DecisionView{Id: request.Id, Summary: request.Summary, Request: request.Request}, nil
			}
		}
		return nil, decider.Refuse("decision/unknown")
	})
	return server
}

func twoAnswers() url.Values {
	return url.Values{
		"command":            {site.NewFormID()},
		"answer/orari.s.bus": {"in_part"}, "reason/orari.s.bus": {"One driver"}, "due/orari.s.bus": {"2099-04-03"},
		"answer/orari.s.garden": {"no"}, "reason/orari.s.garden": {"No water"}, "due/orari.s.garden": {"2099-01-01"},
	}
}

func TestLinkShowsOnlyWhatReachedTheManagement(t *testing.T) {
	server := startWithRequests(t)

	server.Get(memberPage+"?lang=en", Ada...).WantOK().WantBody("2 requests are waiting", "About sunday", "Ada").
		WantBodyWithout("About town", "About unsent", " checked")
	server.Get(linkPage+"?lang=en").WantOK().WantBody("About bus", "About sunday").
		WantBodyWithout("About town", "About unsent", "Ada")
	server.Get("/confirm/dsm/orari:s:bus/secret").WantOK().WantBody("About bus")

	for _, path := range []string{
		linkPage + "x", "/confirm/dsm/orari:s:town/secret", "/confirm/dsm/orari:s:unsent/secret",
		"/confirm/dsm/orari:s:none/secret",
	} {
		server.Get(path).For(path).WantCode("gateway/confirm-link")
	}
}

func TestHandedOverRequestIsListedOnce(t *testing.T) {
	server := startWithRequests(t)

	form := twoAnswers()
	form.Set("arrived/orari.s.garden", "yes")
	form.Del("due/orari.s.bus")
	page := server.Submit(linkPage, form).WantBody(`name="arrived/orari.s.garden" value="yes" checked`).
		WantBodyWithout("arrived/orari.s.bus")
	if got := strings.Count(page.Body, "About garden"); got != 1 {
		t.Errorf("the page has the request %d times, want once", got)
	}
}

func TestIncompleteAnswerSendsNothingAndKeepsAll(t *testing.T) {
	server := startWithRequests(t)

	for missing, problem := range map[string]string{
		"reason/orari.s.garden": "About garden: This answer needs a reason",
		"due/orari.s.bus":       "About bus. Choose a day",
		"answer/orari.s.garden": "About garden: Choose an answer",
	} {
		form := twoAnswers()
		form.Del(missing)
		server.Submit(linkPage+"?lang=en", form).For(missing).WantStatus(http.StatusUnprocessableEntity).
			WantBody("Nothing was sent", problem, "One driver", `value="in_part" checked`)
	}
	server.WantCommands(0)
}

func TestPartlyFailedFormSaysWhatWasRecorded(t *testing.T) {
	server := startWithRequests(t)
	server.LedgerResponse = func(batch *commandv1.CommandBatch) (*commandv1.Receipt, error) {
		if strings.HasSuffix(batch.Commands[0].GetAnswerConfirmation().Decision, "garden") {
			return nil, decider.Refuse("decision/already-answered")
		}
		return &commandv1.Receipt{Sequence: 7}, nil
	}

	form := twoAnswers()
	for range 2 {
		server.Submit(linkPage+"?lang=en", form).WantCode("decision/already-answered").
			WantBody("Only some answers", "These were recorded", "About bus", "About garden: ", "No water").
			WantBodyWithout("One driver")
	}

	var got []string
	commands := server.WantCommands(4)
	for i, command := range commands[:2] {
		answer := command.GetAnswerConfirmation()
		got = append(got, answer.Step.String()+" "+answer.Due)
		if again := commands[i+2].Id; again != command.Id {
			t.Errorf("id of the repeated answer = %s, want %s", again, command.Id)
		}
	}
	if diff := cmp.Diff([]string{"FOLLOW_UP_STEP_IN_PART 2099-04-03", "FOLLOW_UP_STEP_NO "}, got); diff != "" {
		t.Errorf("answers (-want +got):\n%s", diff)
	}
}

func TestOutageKeepsTheAnswers(t *testing.T) {
	server := startWithRequests(t)
	Refuse(server, query.ListOutcomes, "projection/not-yet")

	form := twoAnswers()
	server.Submit(linkPage, form).WantHeader("Retry-After", "5").
		WantBody(form.Get("command"), "One driver", "No water", "2099-04-03", `name="answer/orari.s.garden" value="no" checked`)
}
