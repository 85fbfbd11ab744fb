package rpc

import (
	"net/http"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/apiinput"
	"tavolo/services/gateway/reply"
)

// This file tells programs what is wrong with their input. Pages call the pipeline directly, and name no fields.

const codeMisspeltSide = "input/misspelt-side"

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

// warnOfSides returns nil if no side looks misspelt. Such a side is recorded, because a department may have its own codes.
func (api *API) warnOfSides(command proto.Message, request http.Header) *commandv1.Warning {
	switch command.(type) {
	case *commandv1.CastBallots, *commandv1.CastSecretBallot: // they name no side, and the search would slow a large vote
		return nil
	}

	var fields, sentences []string
	for _, side := range apiinput.MisspeltSides(command) {
		args := map[string]string{"field": side.Field, "meant": side.Meant}
		fields = append(fields, side.Field)
		sentences = append(sentences, api.Replies.Sentence(codeMisspeltSide, reply.Language(request), args))
	}

	if fields == nil {
		return nil
	}
	return &commandv1.Warning{Code: codeMisspeltSide, Message: strings.Join(sentences, " "), Fields: fields}
}
