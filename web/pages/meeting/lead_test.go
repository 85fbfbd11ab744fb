package meeting_test

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"go.uber.org/goleak"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/gatewaytest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var formWithButton = regexp.MustCompile(
	`(?s)name="command" value="([^"]*)".*?name="do" value="([^"]*)".*?name="who" value="([^"]*)".*?<button[^>]*>([^<]*)<`,
)

// Each form about the lead becomes a command with the same rules as in the client.
func TestLeadFormsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	server := Start(t)
	view := &apiv1.SessionView{Session: &apiv1.SessionSummary{
		Id: "orari:s", Title: "Lunedì", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN,
	},
		Seats: []*apiv1.ParticipantView{
			{Participant: "giulia", Name: "Giulia", Present: true},
			{Participant: "me", Name: "Anna", Namesake: 2, Present: true}, {Participant: "gone", Name: "Elio"},
		}}
	Respond(server, query.GetSession, func(*apiv1.GetSessionRequest) (*apiv1.SessionView, error) { return view, nil })
	Return(server, peoplecall.ListGrants, &apiv1.ListGrantsResponse{})
	anna, giulia := server.SignIn("anna", Member(TakePart, "me")), server.SignIn("giulia", Member(Facilitate, "giulia"))
	const page = "/w/dsm/s/orari:s/lead"

	// press presses a button on the page and returns the resulting command.
	press := func(button string, browser []string) *commandv1.Command {
		t.Helper()

		body := server.Get(page+"?lang=it", browser...).Body
		for _, match := range formWithButton.FindAllStringSubmatch(body, -1) {
			if match[4] == button {
				before := len(server.ReceivedCommands())
				form := url.Values{"command": {match[1]}, "do": {match[2]}, "who": {match[3]}}
				server.Submit(page, form, browser...).For(button).WantOK()
				return server.WantCommands(before + 1)[before]
			}
		}

		t.Fatalf("want a button %q in %s", button, body)
		return nil
	}

	if got := press("Fai facilitare Anna (2)", giulia).GetHandOverLead(); got.GetParticipant() != "me" ||
		got.Session != "orari:s" {
		t.Errorf("handing over: got %v, want the lead of orari:s for me", got)
	}
	if got := press("Chiedi di facilitare l&#39;incontro", anna).GetAskToLead(); got.GetParticipant() != "me" {
		t.Errorf("asking to lead: got %v, want a request by me", got)
	}

	view.Lead = &apiv1.LeadView{
		Asks: []*apiv1.LeadAsk{{Participant: "gone", Among: []string{"me", "gone"}, Agreed: []string{"gone"}, Needed: 2}},
	}
	if got := press("Sono d&#39;accordo", anna).GetAgreeToLead(); got.GetParticipant() != "me" || got.With != "gone" {
		t.Errorf("agreeing: got %v, want me to agree with gone", got)
	}
	if got := press("Sono qui: facilito io", giulia).GetHandOverLead(); got == nil || got.Participant != "" {
		t.Errorf("taking the lead back: got %v, want a handover without a participant", got)
	}
	doctest.WantNoTexts(t, "log", server.Log.String(), "unexpected error")

	// A refusal appears on the page, and an invalid form sends no command.
	server.RefuseCommands("session/closed")
	for body, want := range map[string]int{
		"command=019aa000-0000-7000-8000-000000000001&do=agree&who=gone": http.StatusConflict,
		"command=x&do=agree&who=gone":                                    http.StatusUnprocessableEntity,
		"do=everything":                                                  http.StatusUnprocessableEntity,
	} {
		server.Do(http.MethodPost, page, body, append([]string{"Content-Type", FormType}, anna...)...).WantStatus(want).WantBody(`role="alert"`)
	}

	server.Get(page, Anonymous...).WantStatus(http.StatusUnauthorized)
}
