package rpc

import (
	"net/http"
	"uuid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/uuids"
	"tavolo/services/gateway/apiinput"
)

// noCommandID is passed as the command id of a request that is not a command.
const noCommandID = ""

// commandID returns "" if the method is not a command.
func commandID(method *Method, header http.Header) (string, error) {
	if !method.isCommand() {
		return noCommandID, nil
	}

	id := header.Get(headerCommandID)
	if id == "" {
		return newCommandID(), nil
	}
	if err := checkCommandID(headerCommandID, id); err != nil {
		return "", err
	}

	return id, nil
}

// Time-ordered ids keep the indexes of the log and its tables fast.
func newCommandID() string { return uuid.NewV7().String() }

func checkCommandID(field, id string) error {
	if _, ok := uuids.ParseV7(id); !ok {
		return &apiinput.Fault{
			Refusal: decider.Refuse("gateway/command-id"), Field: field, Form: apiinput.UUIDv7,
			IsMissing: id == "", StandsAlone: true,
		}
	}
	return nil
}

func setCommandID(header http.Header, id string) {
	if id != "" {
		header.Set(headerCommandID, id)
	}
}

func (m *Method) isCommand() bool { return m.commandField != nil }
