package rpc

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/apidoc"
	"tavolo/services/gateway/apiinput"
	"tavolo/services/gateway/reply"
)

// This file serves aliases: REST-style GET URLs for people who use curl or a browser. Each alias maps to an API query.
// A {name} in the path sets the request field of that name, and query parameters set the other fields. An unknown
// parameter is rejected, because silently ignoring a filter would give a wrong result.

// Aliases lists the REST-style GET URLs and the API queries that they map to.
var Aliases = []apidoc.Alias{
	alias(apipath.WorkspaceServiceListWorkspaces, ""),
	alias(apipath.InitiativeServiceGetInitiative, "/{workspace}/initiatives/{initiative}"),
	SessionAlias,
	alias(apipath.DecisionServiceGetDecision, "/{workspace}/decisions/{decision}"),
	alias(apipath.RoleServiceListRoles, "/{workspace}/roles"),
	alias(apipath.RoleServiceWhy, "/{workspace}/decisions/{decision}/why/{who}"),
	alias(apipath.MinutesServiceExportMinutes, "/{workspace}/sessions/{session}/minutes"),
}

// SessionAlias is the REST-style URL of a session. It has its own variable because the router treats it specially: its
// pattern also matches the session's calendar file ({session}.ics).
var SessionAlias = alias(apipath.SessionServiceGetSession, "/{workspace}/sessions/{session}")

// alias returns a REST-style route for an RPC procedure such as "/package.Service/Method". path is relative to
// /v1/workspaces.
func alias(procedure, path string) apidoc.Alias {
	return apidoc.Alias{
		Method: strings.ReplaceAll(procedure[1:], "/", "."),
		Path:   "/v1/workspaces" + path,
		File:   procedure == apipath.MinutesServiceExportMinutes,
	}
}

// HeaderSequence is a response header of a minutes download. It holds the position in the event log up to which the
// file is current. Other responses carry this position in their body.
const HeaderSequence = "Tavolo-Sequence"

// Alias returns the HTTP handler for a REST-style URL. It fails if the alias does not map to a query, or if its path
// has a placeholder that is not a field of the request.
func (api *API) Alias(alias apidoc.Alias) (http.Handler, error) {
	i := slices.IndexFunc(api.Methods, func(m *Method) bool { return string(m.Descriptor.FullName()) == alias.Method })
	if i < 0 || !api.Methods[i].isQuery {
		return nil, fmt.Errorf("gateway: register route %s: method %s is not a query", alias.Path, alias.Method)
	}

	method, pathFields := api.Methods[i], alias.Fields()
	for _, name := range pathFields {
		if method.Descriptor.Input().Fields().ByName(protoreflect.Name(name)) == nil {
			return nil, fmt.Errorf("gateway: register route %s: path parameter %s is not a request field", alias.Path, name)
		}
	}

	return api.Replies.Serve(func(w http.ResponseWriter, r *http.Request) error {
		return api.serveAlias(w, r, method, pathFields)
	}), nil
}

func (api *API) serveAlias(w http.ResponseWriter, r *http.Request, method *Method, pathFields []string) error {
	message := method.requestType.New()
	if err := parseRequest(r, pathFields, message); err != nil {
		return err
	}

	req := api.newRequest(r.Context(), message.Interface())
	response, err := api.run(r.Context(), method, req, noCommandID)
	if err != nil {
		return method.nameField(req.Message, err)
	}

	api.SetFreshness(w.Header(), req.Target().Workspace)
	if minutes, ok := response.(*apiv1.ExportMinutesResponse); ok {
		w.Header().Set(HeaderSequence, strconv.FormatUint(minutes.Sequence, 10))
		reply.WriteBytes(w, http.StatusOK, "application/json", minutes.File)
		return nil
	}

	api.addSentences(r.Context(), req.Message, response, r.Header)
	return reply.WriteMessage(w, response)
}

// A parameter is spelt as in the contract (as_of) or as in JSON (asOf). Only a list may be repeated.
func parseRequest(r *http.Request, pathFields []string, message protoreflect.Message) error {
	fields := message.Descriptor().Fields()
	setField := func(field protoreflect.FieldDescriptor, values ...string) error {
		for _, text := range values {
			value, ok := parseParameter(field, text)
			switch {
			case !ok:
				return badParameter(field, apiinput.FormOfValue(field))
			case !field.IsList() && (len(values) > 1 || message.Has(field)):
				return badParameter(field, apiinput.Once)
			case field.IsList():
				message.Mutable(field).List().Append(value)
			default:
				message.Set(field, value)
			}
		}
		return nil
	}

	for _, name := range pathFields {
		if err := setField(fields.ByName(protoreflect.Name(name)), r.PathValue(name)); err != nil {
			return err
		}
	}

	parameters, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return unknownParameter(fields, pathFields)
	}

	for name, values := range parameters {
		field := cmp.Or(fields.ByName(protoreflect.Name(name)), fields.ByJSONName(name))
		if field == nil || field.IsMap() || slices.Contains(pathFields, string(field.Name())) {
			return unknownParameter(fields, pathFields)
		}
		if err := setField(field, values...); err != nil {
			return err
		}
	}

	return nil
}

func badParameter(field protoreflect.FieldDescriptor, form apiinput.Form) error {
	refusal := decider.Refuse("gateway/bad-parameter", "parameter", string(field.Name()))
	return &apiinput.Fault{Refusal: refusal, Field: field.JSONName(), Form: form}
}

func unknownParameter(fields protoreflect.FieldDescriptors, pathFields []string) error {
	var knownNames []string
	for i := range fields.Len() {
		if name := string(fields.Get(i).Name()); !slices.Contains(pathFields, name) {
			knownNames = append(knownNames, name)
		}
	}

	return decider.Refuse("gateway/unknown-parameter", "known", strings.Join(knownNames, ", "))
}

func parseParameter(field protoreflect.FieldDescriptor, text string) (value protoreflect.Value, ok bool) {
	switch field.Kind() {
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(text), utf8.ValidString(text)
	case protoreflect.Uint64Kind:
		number, err := strconv.ParseUint(text, 10, 64)
		return protoreflect.ValueOfUint64(number), err == nil
	case protoreflect.Uint32Kind:
		number, err := strconv.ParseUint(text, 10, 32)
		return protoreflect.ValueOfUint32(uint32(number)), err == nil
	case protoreflect.EnumKind:
		// The filters of feeds omit the prefix that the contract's names have, as in rehabilitation for AREA_REHABILITATION.
		values := field.Enum().Values()
		prefix := strings.TrimSuffix(string(values.Get(0).Name()), "UNSPECIFIED")
		if known := values.ByName(protoreflect.Name(prefix + strings.TrimPrefix(strings.ToUpper(text), prefix))); known != nil {
			return protoreflect.ValueOfEnum(known.Number()), true
		}
	case protoreflect.BoolKind:
		flag, err := strconv.ParseBool(text)
		return protoreflect.ValueOfBool(flag), err == nil
	case protoreflect.MessageKind:
		instant, ok := ParseTime(field.JSONName(), text)
		isTimestamp := field.Message().FullName() == "google.protobuf.Timestamp"
		return protoreflect.ValueOfMessage(timestamppb.New(instant).ProtoReflect()), ok && isTimestamp
	}

	return value, false
}

// dayLimits says what a day means in each parameter that takes a time.
var dayLimits = map[string]italy.Limit{"from": italy.From, "to": italy.To, "asOf": italy.AsOf, "knownAt": italy.AsOf}

// ParseTime parses the value of a URL's parameter, which is an RFC 3339 timestamp or a day (yyyy-mm-dd).
func ParseTime(parameter, text string) (time.Time, bool) {
	if day, err := italy.ParseDay(text); err == nil {
		limit, takesDay := dayLimits[parameter]
		return limit.On(day), takesDay && timestamppb.New(limit.On(day)).IsValid()
	}

	instant, err := time.Parse(time.RFC3339, text)
	return instant, err == nil && timestamppb.New(instant).IsValid()
}
