package privacy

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

	. "tavolo/internal/systemtest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/live"
	"tavolo/services/gateway/reply"
)

// The exchange test takes its requests from the contract and the routing tables, so it covers a new query, page or
// live document without a change here.

const statusOK = "200 "

func (g *preparedGroup) parameters() map[string][]string {
	return map[string][]string{
		"workspace": {exchangeWorkspace}, "initiative": {exchangeGroup}, "session": {exchangeSession},
		"item": {exchangeItem}, "decision": exchangeDecisions, "questionnaire": exchangeQuestionnaires, "question": {"q1"},
		"who":         {"users:strict", "constituency:professional", g.people[firstPerson], "u1"},
		"participant": {g.people[firstPerson], g.people[len(g.people)-1]},
		"file":        {"tavolo-data.zip", "tavolo-votes.json", "events.xes"}, // the first has all tables
	}
}

func (srv *exchangeServer) readAll(reader string) map[string]string {
	srv.T.Helper()

	client, parameters, sources := srv.group.readers[reader], srv.group.parameters(), map[string]string{}
	fetch := func(method, path, body string) {
		response, data := MustSend(srv.T, client, method, srv.URL+path, body, "Origin", srv.URL, "Accept-Language", "en")
		sources[path+" "+body] = fmt.Sprint(response.StatusCode, " ", Unzip(srv.T, data))
	}

	for _, method := range APIMethods() {
		if !method.ReadOnly() {
			continue
		}
		for _, request := range requestsFor(method.Descriptor.Input(), parameters) {
			body, err := protojson.Marshal(request)
			if err != nil {
				srv.T.Fatal(err)
			}
			fetch(http.MethodPost, method.Procedure, string(body))
		}
	}

	for _, pattern := range readableRoutes() {
		for _, path := range pathsFor(pattern, parameters) {
			fetch(http.MethodGet, path, "")
		}
	}

	if client.Jar != nil {
		for _, topic := range topicsFor(parameters) {
			watch := WatchTopicIn(srv.T, &Browser{Server: srv.Browser().Server, Client: client}, exchangeWorkspace, topic)
			watch.MayBeRefused = strings.HasPrefix(topic, "proposals:") || strings.HasPrefix(topic, "notebook:") // to evaluators
			sources["live "+topic] = statusOK + watch.Until("snapshot", "")
			_ = watch.Conn.Close() // a device may have only 20 sockets
		}
	}

	pseudonyms := numberPeople(srv.group.people)
	for source, text := range sources {
		sources[source] = strings.ReplaceAll(pseudonyms.Replace(text), srv.Node.Gateway.Addr(), "HOST")
	}

	return sources
}

// numberPeople replaces pseudonyms with numbers. Otherwise shortRandomParts would make all people alike.
func numberPeople(people []string) *strings.Replacer {
	var pairs []string
	for i, person := range people {
		pairs = append(pairs, person, fmt.Sprint("person-", i))
	}
	return strings.NewReplacer(pairs...)
}

// requestsFor returns requests of a type: for the department and for each narrower subject that it can name, with each
// party, and with each switch and each level on its own.
func requestsFor(request protoreflect.MessageDescriptor, parameters map[string][]string) []proto.Message {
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
		for _, inner := range requestsFor(field.Message(), parameters) {
			values = append(values, protoreflect.ValueOfMessage(inner.ProtoReflect()))
		}
	}

	return values
}

// machineRoutes describe the server or sign its log, so that they differ between any two servers.
var machineRoutes = regexp.MustCompile(`/status$|/checkpoint$|/snapshot$`)

func readableRoutes() []string {
	patterns := []string{"/me/data.json", "/pages?workspace={workspace}&initiative={initiative}",
		"/w/{workspace}/report?initiative={initiative}", "/v1/workspaces/{workspace}/export/{file}?initiative={initiative}"}
	for _, route := range gateway.PageRoutes(true) {
		if route.Get != nil {
			patterns = append(patterns, route.Path)
		}
	}

	collect := func(pattern string, _ reply.Handler) {
		patterns = append(patterns, strings.TrimPrefix(pattern, "GET "))
	}
	new(files.Files).ExportRoutes(collect)
	new(files.Files).PublicFeedRoutes(collect)
	for _, feed := range access.APITokenFeeds {
		patterns = append(patterns, "/v1/feeds/"+feed)
	}

	return slices.DeleteFunc(patterns, machineRoutes.MatchString)
}

var wildcard = regexp.MustCompile(`\{(\w+)\}`)

// pathsFor fills the wildcards of a pattern. Subjects that the meeting does not have get the id 1.
func pathsFor(pattern string, parameters map[string][]string) (paths []string) {
	match := wildcard.FindStringSubmatch(pattern)
	if match == nil {
		return []string{pattern}
	}

	values := parameters[match[1]]
	if values == nil {
		values = []string{"1"}
	}
	for _, value := range values {
		paths = append(paths, pathsFor(strings.Replace(pattern, match[0], value, 1), parameters)...)
	}

	return paths
}

func topicsFor(parameters map[string][]string) (topics []string) {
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

func (srv *exchangeServer) openVote() string {
	srv.T.Helper()
	vote := MustCallAs[apiv1.DecisionView](srv.Operator(),
		&apiv1.GetDecisionRequest{Workspace: exchangeWorkspace, Decision: exchangeDecisions[0]})
	return fmt.Sprint(vote.Electors, vote.Ballots)
}
