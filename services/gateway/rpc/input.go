package rpc

import (
	"net/http"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/apiinput"
	"tavolo/services/gateway/reply"
)

// This file tells programs what is wrong with their input. Pages call the pipeline directly, and name no fields.

// nameField leaves failures as they are, because no field would mend them.
func (m *Method) nameField(request proto.Message, err error) error {
	switch reply.Status(decider.CodeOf(err)) {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusRequestEntityTooLarge:
		return apiinput.Explain(request, err)
	case http.StatusForbidden:
		var speakers []string
		if m.OnBehalf != nil {
			speakers = m.OnBehalf.Fields
		}
		return apiinput.ExplainDenial(request, err, speakers)
	}
	return err
}
