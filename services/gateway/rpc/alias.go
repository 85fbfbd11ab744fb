package rpc

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/apidoc"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Short addresses for people who use curl or a browser. Each maps to a query of the API: braces in the path name a
// field of the request, and query parameters set the other fields by name. An unknown parameter is refused,
// because ignoring a filter would give a wrong result.

// Aliases are the short addresses.
var Aliases = []apidoc.Alias{
	{Method: access.APIPrefix + "WorkspaceService.ListWorkspaces", Path: "/v1/workspaces"},
	{
		Method: access.APIPrefix + "InitiativeService.GetInitiative",
		Path:   "/v1/workspaces/{workspace}/initiatives/{initiative}",
	},
	{Method: access.APIPrefix + "SessionService.GetSession", Path: "/v1/workspaces/{workspace}/sessions/{session}"},
	{Method: access.APIPrefix + "DecisionService.GetDecision", Path: "/v1/workspaces/{workspace}/decisions/{decision}"},
	{Method: access.APIPrefix + "RoleService.ListRoles", Path: "/v1/workspaces/{workspace}/roles"},
	{Method: access.APIPrefix + "RoleService.Why", Path: "/v1/workspaces/{workspace}/decisions/{decision}/why/{who}"},
	{
		Method: access.APIPrefix + "MinutesService.ExportMinutes",
		Path:   "/v1/workspaces/{workspace}/sessions/{session}/minutes", File: true,
	},
}

// HeaderSequence carries the sequence up to which a minutes file is current; other responses contain it.
const HeaderSequence = "Tavolo-Sequence"

// Alias returns the handler of one short address.
func (api *API) Alias(a apidoc.Alias) (http.Handler, error) {
	m := api.Methods[a.Method]
	if m == nil || m.QuerySubject == "" {
		return nil, fmt.Errorf("gateway: %s is the address of %s, which is no question of the contract", a.Path, a.Method)
	}

	inPath := a.Fields()
	for _, name := range inPath {
		if m.Input.Descriptor().Fields().ByName(protoreflect.Name(name)) == nil {
			return nil, fmt.Errorf(
				"gateway: %s has no field %s, which the address %s names", m.Input.Descriptor().Name(), name, a.Path,
			)
		}
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		req, err := parseRequest(m, inPath, r)
		if err != nil {
			api.Replies.Refuse(w, r, err)
			return
		}

		answer, err := api.query(r.Context(), access.CallerFrom(r.Context()), m, req)
		if err != nil {
			api.Replies.Refuse(w, r, err)
			return
		}

		api.Hub.SetFreshness(w.Header(), req)
		api.show(w, r, answer)
	}), nil
}

// show writes a response as JSON, or as the file that it contains.
func (api *API) show(w http.ResponseWriter, r *http.Request, answer proto.Message) {
	if file, ok := answer.(*apiv1.ExportMinutesResponse); ok {
		w.Header().Set(HeaderSequence, strconv.FormatUint(file.Sequence, 10))
		reply.WriteBytes(w, http.StatusOK, "application/json", file.File)
		return
	}

	data, err := reply.EncodeJSON(answer)
	if err != nil {
		api.Replies.Refuse(w, r, err)
		return
	}

	reply.WriteBytes(w, http.StatusOK, "application/json", data)
}

// parseRequest fills a request from path and query parameters.
func parseRequest(m *access.Method, inPath []string, r *http.Request) (proto.Message, error) {
	req := m.Input.New()
	fields := req.Descriptor().Fields()
	for _, name := range inPath {
		v, ok := parameter(fields.ByName(protoreflect.Name(name)), r.PathValue(name))
		if !ok {
			return nil, decider.Refuse("gateway/bad-parameter", "parameter", name)
		}
		req.Set(fields.ByName(protoreflect.Name(name)), v)
	}

	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, decider.Refuse("gateway/unknown-parameter", "known", strings.Join(parameters(m, inPath), ", "))
	}

	for name, values := range query {
		f := fields.ByName(protoreflect.Name(name))
		if f == nil || f.IsList() || slices.Contains(inPath, name) {
			return nil, decider.Refuse("gateway/unknown-parameter", "known", strings.Join(parameters(m, inPath), ", "))
		}
		v, ok := parameter(f, values[0])
		if !ok || len(values) != 1 {
			return nil, decider.Refuse("gateway/bad-parameter", "parameter", string(f.Name()))
		}
		req.Set(f, v)
	}

	return req.Interface(), nil
}

// parameters returns the fields that may be set as query parameters.
func parameters(m *access.Method, inPath []string) (names []string) {
	fields := m.Input.Descriptor().Fields()
	for i := range fields.Len() {
		if name := string(fields.Get(i).Name()); !slices.Contains(inPath, name) {
			names = append(names, name)
		}
	}
	return names
}

func parameter(f protoreflect.FieldDescriptor, s string) (v protoreflect.Value, ok bool) {
	switch f.Kind() {
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(s), utf8.ValidString(s)
	case protoreflect.Uint64Kind:
		n, err := strconv.ParseUint(s, 10, 64)
		return protoreflect.ValueOfUint64(n), err == nil
	case protoreflect.BoolKind:
		b, err := strconv.ParseBool(s)
		return protoreflect.ValueOfBool(b), err == nil
	case protoreflect.MessageKind:
		t, ok := ParseInstant(s)
		return protoreflect.ValueOfMessage(timestamppb.New(t).ProtoReflect()), ok &&
			f.Message().FullName() == "google.protobuf.Timestamp"
	}

	return v, false
}

// ParseInstant parses RFC 3339, or a day, which starts at midnight UTC as in `tavolo audit --as-of`.
func ParseInstant(s string) (time.Time, bool) {
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, s); err == nil {
			return t, timestamppb.New(t).IsValid()
		}
	}
	return time.Time{}, false
}
