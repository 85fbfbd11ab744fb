package apidoc

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/internal/transport/call"
	"tavolo/internal/transport/call/announce"
	"tavolo/internal/transport/call/ledgercall"
	"tavolo/internal/transport/call/peoplecall"
	"tavolo/internal/transport/call/query"
	"tavolo/pkg/feed"
)

// asyncAPIOutline is the hand-written part of the AsyncAPI document, which the .proto files do not describe: the
// WebSocket protocol, the feeds and the change announcements.
//
//go:embed asyncapi.json
var asyncAPIOutline string

// AsyncAPI returns the AsyncAPI 3.0 document. It describes the WebSocket protocol for clients, the feeds for
// associations, and the NATS subjects between the services. NATS carries binary protobuf, but the schemas show its JSON
// form.
func AsyncAPI(version string) ([]byte, error) {
	files, err := Files()
	if err != nil {
		return nil, err
	}

	services, err := apiServices()
	if err != nil {
		return nil, err
	}

	var documentJSON object
	if err := json.Unmarshal([]byte(fillPlaceholders(asyncAPIOutline)), &documentJSON); err != nil {
		return nil, fmt.Errorf("apidoc: decode asyncapi.json: %w", err)
	}
	nestedObject(documentJSON, "info")["version"] = orUnversioned(version)

	builder := &asyncAPIBuilder{
		schemas:    schemas{byName: nestedObject(documentJSON, "components", "schemas")},
		channels:   nestedObject(documentJSON, "channels"),
		operations: nestedObject(documentJSON, "operations"),
		messages:   nestedObject(documentJSON, "components", "messages"),
		files:      files,
	}
	builder.addPayloads()
	builder.addSubjects(services)
	if builder.err != nil {
		return nil, builder.err
	}

	return json.MarshalIndent(documentJSON, "", "  ")
}

// fillPlaceholders escapes nothing, because none of the values needs it in JSON.
func fillPlaceholders(outline string) string {
	var topicKinds, topicSyntaxes []string
	for _, topic := range Topics {
		topicKinds = append(topicKinds, topic.Word)
		topicSyntaxes = append(topicSyntaxes, topic.Word+":<"+topic.ID+">")
	}

	return strings.NewReplacer(
		"{{topic words}}", strings.Join(topicKinds, "|"),
		"{{topic forms}}", strings.Join(topicSyntaxes, ", "),
		"{{delivery attempts}}", strconv.Itoa(feed.DeliveryAttempts),
		"{{changed subject}}", announce.Changed("{workspace}", "{initiative}"),
	).Replace(outline)
}

// asyncAPIBuilder adds generated entries to an AsyncAPI document. Its maps point into the document's decoded JSON.
type asyncAPIBuilder struct {
	schemas
	channels, operations, messages object
	// files has the descriptors of the .proto files, including their comments.
	files *protoregistry.Files
	// err collects an error for each message that is missing from files.
	err error
}

// findMessage returns the descriptor of a message, including its comments. If the message does not exist, it adds an
// error to a.err and returns the descriptor of Empty.
func (a *asyncAPIBuilder) findMessage(name protoreflect.FullName) protoreflect.MessageDescriptor {
	descriptor, _ := a.files.FindDescriptorByName(name)
	if message, ok := descriptor.(protoreflect.MessageDescriptor); ok {
		return message
	}

	a.err = errors.Join(a.err, fmt.Errorf("generate API docs: protobuf message %s has no embedded descriptor", name))

	return (*emptypb.Empty)(nil).ProtoReflect().Descriptor()
}

// Topic describes a kind of live data that WebSocket clients can subscribe to. A client names the kind and an id,
// separated by a colon, such as "decision:" followed by a decision's id.
type Topic struct {
	// Word is the topic's kind: the prefix before the colon in a topic name, such as "decision".
	Word string
	// ID is help text, not an id. It tells API users which id to subscribe with, such as "the decision's full id".
	ID string
	// Message is the full name of the protobuf message that the topic delivers.
	Message string
}

// Topics lists the kinds of WebSocket topics. The topics "group" and "recent" deliver a subset of the data of
// "initiative". The topic "room" delivers a subset of the data of "session".
var Topics = []Topic{
	{"initiative", "the initiative's id", "tavolo.api.v1.InitiativeView"},
	{"group", "the initiative's id, for the same without who is awaited in open votes", "tavolo.api.v1.InitiativeView"},
	{"recent", "the initiative's id, for the same without its past", "tavolo.api.v1.InitiativeView"},
	{"session", "the session's full id", "tavolo.api.v1.SessionView"},
	{
		"room", "the session's full id, for the same without who could vote and who did where a vote is over",
		"tavolo.api.v1.SessionView",
	},
	{"decision", "the decision's full id", "tavolo.api.v1.DecisionView"},
	{"roles", "the initiative's id", "tavolo.api.v1.ListRolesResponse"},
	{"home", "the initiative's id, to learn when to call GetHome again", "tavolo.api.v1.HomeChange"},
	{"notebook", "the session's full id", "tavolo.api.v1.NotebookView"},
	{"notes", "the session's full id", "tavolo.api.v1.NotesView"},
	{"proposals", "the session's full id", "tavolo.api.v1.ProposalsView"},
}

func (a *asyncAPIBuilder) addPayloads() {
	var viewSchemas []object
	for _, topic := range Topics {
		viewSchemas = append(viewSchemas, a.ref(a.findMessage(protoreflect.FullName(topic.Message))))
	}
	snapshotData := nestedObject(a.messages, "snapshot", "payload", "properties", "snapshot", "properties", "data")
	snapshotData["anyOf"] = viewSchemas

	a.ref(a.findMessage("tavolo.feed.v1.NumberedEntry")) // registers the schema; asyncapi.json already refers to it
}

func (a *asyncAPIBuilder) addSubjects(services []protoreflect.ServiceDescriptor) {
	commandEndpoint := ledgercall.Commands("{workspace}")
	a.addRequest(ledgercall.Service.Prefix, commandEndpoint.Subject,
		commandEndpoint.Request.Descriptor(), commandEndpoint.Response.Descriptor())

	peopleMethods := []call.Description{
		peoplecall.Seal.Description, peoplecall.Open.Description,
		peoplecall.Enrol.Description,
	}
	for _, method := range peopleMethods {
		a.addRequest(method.Subject, method.Subject, method.Request.Descriptor(), method.Response.Descriptor())
	}

	for _, service := range services {
		for _, method := range elements(service.Methods()) {
			if isReadOnly(method) {
				querySubject := Question(method)
				a.addRequest(querySubject, querySubject, method.Input(), method.Output())
			}
		}
	}
}

func (a *asyncAPIBuilder) addRequest(name, subject string, input, output protoreflect.MessageDescriptor) {
	addMessage := func(withoutComments protoreflect.MessageDescriptor) object {
		message := a.findMessage(withoutComments.FullName())
		fullName := string(message.FullName())
		a.messages[fullName] = object{
			"name": fullName, "title": firstSentence(comment(message)), "contentType": "application/protobuf",
			"payload": a.ref(message),
		}
		return object{"$ref": "#/components/messages/" + fullName}
	}
	requestRef, responseRef := addMessage(input), addMessage(output)

	channel := object{
		"address": subject, "servers": []object{{"$ref": "#/servers/bus"}},
		"messages": object{"request": requestRef, "answer": responseRef},
		"description": "A refusal is answered with its code in the header Nats-Service-Error-Code and its " +
			"arguments, as JSON, in Tavolo-Args.",
	}
	if strings.Contains(subject, "{workspace}") {
		channel["parameters"] = object{"workspace": object{"description": "The workspace's id."}}
	}
	a.channels[name] = channel

	channelRef := "#/channels/" + name
	a.operations[name] = object{
		"action": "receive", "summary": firstSentence(comment(a.findMessage(input.FullName()))),
		"channel": object{"$ref": channelRef}, "messages": []object{{"$ref": channelRef + "/messages/request"}},
		"reply": object{"messages": []object{{"$ref": channelRef + "/messages/answer"}}},
	}
}

// Question returns the NATS subject for a read-only API method, such as query.list_roles for ListRoles.
func Question(m protoreflect.MethodDescriptor) string { return query.Subject(string(m.Name())) }
