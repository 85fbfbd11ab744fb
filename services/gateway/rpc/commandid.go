package rpc

import (
	"net/http"

	"github.com/google/uuid"

	"tavolo/pkg/decider"
)

// commandID returns the id that the client chose for a command, or a new one; "" for other methods.
func commandID(method *Method, header http.Header) (string, error) {
	if method.commandField == nil {
		return "", nil
	}

	id := header.Get(headerCommandID)
	if id == "" {
		return newCommandID(), nil
	}
	if err := checkCommandID(id); err != nil {
		return "", err
	}

	return id, nil
}

// newCommandID returns a UUIDv7, because ids in order of time keep the log and its tables fast.
func newCommandID() string { return uuid.Must(uuid.NewV7()).String() }

// checkCommandID refuses an id that is not a UUIDv7 in its canonical form (gateway/command-id).
func checkCommandID(id string) error {
	if parsed, err := uuid.Parse(id); err != nil || parsed.Version() != 7 || parsed.String() != id {
		return decider.Refuse("gateway/command-id")
	}
	return nil
}

func setCommandID(header http.Header, id string) {
	if id != "" {
		header.Set(headerCommandID, id)
	}
}
