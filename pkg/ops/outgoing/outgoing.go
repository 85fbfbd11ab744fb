// Package outgoing keeps a copy of an installation from writing to the people and programs of the original. Every
// e-mail, webhook and browser notice passes a Hold.
package outgoing

import (
	"net/http"

	"tavolo/pkg/domain/decider"
)

// ErrHeld means that a message was not sent because of a Hold. The sender must keep the message.
var ErrHeld error = decider.Refuse("outgoing/held")

// Hold is true while a data folder runs under an address that the operator has not confirmed. It changes only with a
// restart.
type Hold bool

// Err returns ErrHeld if the hold is on.
func (h Hold) Err() error {
	if h {
		return ErrHeld
	}
	return nil
}

// Guard returns client, or, if the hold is on, a client whose requests all fail with ErrHeld.
func (h Hold) Guard(client *http.Client) *http.Client {
	if h {
		return &http.Client{Transport: heldTransport{}}
	}
	return client
}

type heldTransport struct{}

func (heldTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Body != nil {
		_ = request.Body.Close()
	}
	return nil, ErrHeld
}
