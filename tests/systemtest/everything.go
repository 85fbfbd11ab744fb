package systemtest

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/live"
	"tavolo/services/gateway/reply"
	"tavolo/web/pages"
)

// This file takes its requests from the contract and the routing tables, so a test that reads everything covers a new
// query, page or live document without a change.

// ReadEverything returns the status and the body of every query, page, file, feed and live document, by request. Each
// set of parameters has the values to try in the fields and wildcards of that name, and one workspace.
func (srv *NodeServer) ReadEverything(client *http.Client, language string, sets ...map[string][]string) map[string]string {
	srv.T.Helper()

	sources := map[string]string{}
	fetch := func(method, path, body string) {
		if source := path + " " + body; sources[source] == "" {
			sources[source] = srv.Read(client, language, method, path, body)
		}
	}

	for _, parameters := range sets {
		for _, method := range APIMethods() {
			if !method.ReadOnly() {
				continue
			}
			for _, request := range RequestsFor(method.Descriptor.Input(), parameters) {
				body, err := protojson.Marshal(request)
				if err != nil {
					srv.T.Fatal(err)
				}
				fetch(http.MethodPost, method.Procedure, string(body))
			}
		}

		for _, pattern := range ReadableRoutes() {
			for _, path := range PathsFor(pattern, parameters) {
				fetch(http.MethodGet, path, "")
			}
		}

		for _, topic := range TopicsFor(parameters) {
			if source := "live " + topic; client.Jar != nil && sources[source] == "" {
				sources[source] = "200 " + srv.snapshot(client, parameters["workspace"][0], topic)
			}
		}
	}

	return sources
}

// Read returns the status and the text of one response. It spares the API the compression, which comes after all that
// Tavolo does there. Pages and files are compressed as for a browser, because some come from a cache in that form.
func (srv *NodeServer) Read(client *http.Client, language, method, path, body string) string {
	srv.T.Helper()

	headers := []string{"Origin", srv.URL, "Accept-Language", language}
	if method == http.MethodPost {
		headers = append(headers, "Accept-Encoding", "identity")
	}
	response, data := MustSend(srv.T, client, method, srv.URL+path, body, headers...)
	return fmt.Sprint(response.StatusCode, " ", Unzip(srv.T, data))
}

func (srv *NodeServer) snapshot(client *http.Client, workspace, topic string) string {
	watch := WatchTopicIn(srv.T, &Browser{Server: srv.Browser().Server, Client: client}, workspace, topic)
	defer watch.Conn.Close() // a device may have only 20 sockets

	watch.MayBeRefused = strings.HasPrefix(topic, "proposals:") || strings.HasPrefix(topic, "notebook:") // to evaluators
	return watch.Until("snapshot", "")
}

// RequestsFor returns requests of a type: for the department and for each narrower subject that it can name, with each
// party, and with each switch and each level on its own.
func RequestsFor(request protoreflect.MessageDescriptor, parameters map[string][]string) []proto.Message {
	// with returns copies of messages that have each value of a field.
	with := func(messages []proto.Message, field protoreflect.FieldDescriptor) (copies []proto.Message) {
		for _, value := range valuesFor(field, parameters) {
			for _, message := range messages {
				filled := proto.Clone(message)
				filled.ProtoReflect().Set(field, value)
				copies = append(copies, filled)
			}
		}
		return copies
	}

	fields, subjects := request.Fields(), []string{"workspace", "initiative", "session", "item", "decision", "questionnaire"}
	requests := []proto.Message{dynamicpb.NewMessage(request)}
	narrowest := requests
	for _, name := range subjects {
		if narrower := with(narrowest, fields.ByName(protoreflect.Name(name))); len(narrower) > 0 {
			requests, narrowest = append(requests, narrower...), narrower
		}
	}

	for i := range fields.Len() {
		if field := fields.Get(i); !slices.Contains(subjects, string(field.Name())) {
			requests = append(requests, with(narrowest, field)...)
		}
	}

	return requests
}

// valuesFor returns the values to try in a field, which may be nil. It omits filters, which only remove results.
func valuesFor(field protoreflect.FieldDescriptor, parameters map[string][]string) (values []protoreflect.Value) {
	switch {
	case field == nil || field.IsList() || field.IsMap():
	case field.Kind() == protoreflect.StringKind:
		for _, text := range parameters[string(field.Name())] {
			values = append(values, protoreflect.ValueOfString(text))
		}
	case field.Kind() == protoreflect.BoolKind:
		values = append(values, protoreflect.ValueOfBool(true))
	case field.Enum() != nil && field.Enum().ParentFile().Package() == access.APIPackage:
		for i := 1; i < field.Enum().Values().Len(); i++ {
			values = append(values, protoreflect.ValueOfEnum(field.Enum().Values().Get(i).Number()))
		}
	case field.Message() != nil && strings.HasSuffix(string(field.Message().Name()), "Request"):
		for _, inner := range RequestsFor(field.Message(), parameters) {
			values = append(values, protoreflect.ValueOfMessage(inner.ProtoReflect()))
		}
	}

	return values
}

// machineRoutes describe the server or sign its log, so that they differ between any two servers.
var machineRoutes = regexp.MustCompile(`/status$|/checkpoint$`)

// ReadableRoutes returns the patterns of all pages, files and feeds.
func ReadableRoutes() []string {
	patterns := []string{"/me/data.json", "/pages?workspace={workspace}&initiative={initiative}",
		"/w/{workspace}/report?initiative={initiative}", "/v1/workspaces/{workspace}/export/{file}?initiative={initiative}"}
	for _, route := range pages.Routes(true) {
		if route.Get != nil {
			patterns = append(patterns, route.Path)
		}
	}

	collect := func(pattern string, _ reply.Handler) {
		if !strings.HasPrefix(pattern, "POST ") {
			patterns = append(patterns, strings.TrimPrefix(pattern, "GET "))
		}
	}
	new(files.Files).ExportRoutes(collect)
	new(files.Files).OpenDataRoutes(collect)
	new(files.Files).PublicFeedRoutes(collect)
	for _, feed := range access.APITokenFeeds {
		patterns = append(patterns, "/v1/feeds/"+feed)
	}

	return slices.DeleteFunc(patterns, machineRoutes.MatchString)
}

var wildcard = regexp.MustCompile(`\{(\w+)\}`)

// PathsFor fills the wildcards of a pattern. Subjects without a value get the id 1.
func PathsFor(pattern string, parameters map[string][]string) (paths []string) {
	match := wildcard.FindStringSubmatch(pattern)
	if match == nil {
		return []string{pattern}
	}

	values := parameters[match[1]]
	if values == nil {
		values = []string{"1"}
	}
	for _, value := range values {
		paths = append(paths, PathsFor(strings.Replace(pattern, match[0], value, 1), parameters)...)
	}

	return paths
}

// TopicsFor returns the topics of all live documents.
func TopicsFor(parameters map[string][]string) (topics []string) {
	for _, kind := range slices.Sorted(maps.Keys(live.TopicKinds)) {
		subject := "initiative"
		switch live.TopicKinds[kind].Request("", "", 0).(type) {
		case *apiv1.GetSessionRequest, *apiv1.ListProposalsRequest, *apiv1.GetNotebookRequest, *apiv1.GetNotesRequest:
			subject = "session"
		case *apiv1.GetDecisionRequest:
			subject = "decision"
		}

		for _, id := range parameters[subject] {
			topics = append(topics, kind+":"+id)
		}
	}

	return topics
}
