package questionnaires_test

import (
	"net/url"
	"testing"
	"uuid"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
)

// A facilitator goes back in the browser, changes one field of the group's reply, and sends the form again.
func TestChangedReply_IsANewCommand(t *testing.T) {
	t.Parallel()

	server := Start(t)
	facilitator := server.SignIn("of-gino", Member(apiv1.Grant_GRANT_FACILITATE, "p-gino"))
	form := url.Values{
		"command": {uuid.NewV7().String()}, "do": {"reply"}, "text": {"Yes"}, "reply": {"1"}, "due": {"2030-01-01"},
	}
	send := func() string {
		server.Submit("/w/dsm/q/orari:q", form, append(facilitator, "Sec-Fetch-Site", "same-origin")...)
		commands := server.ReceivedCommands()
		return commands[len(commands)-1].Id
	}

	previousID := send()
	if id := send(); id != previousID {
		t.Errorf("the same form has the id %s, want %s", id, previousID)
	}
	for field, value := range map[string]string{"reply": "2", "due": "2030-02-02"} {
		form.Set(field, value)
		id := send()
		if id == previousID {
			t.Errorf("a form with another %s has the previous id, want a new one", field)
		}
		previousID = id
	}
}
