package apidoc

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/internal/call"
	"tavolo/internal/call/announce"
	"tavolo/internal/call/ledgercall"
	"tavolo/internal/call/peoplecall"
	"tavolo/internal/call/query"
	"tavolo/pkg/feed"
)

// AsyncAPI returns the AsyncAPI 3.0 document: the live meeting for clients, the feeds for associations, and the
// NATS subjects between the services of one installation. NATS carries binary protobuf; the schemas show its JSON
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

	document := &asyncDocument{
		schemas: schemas{named: object{}}, channels: object{}, operations: object{}, messages: object{}, files: files,
	}
	document.addLiveChannel()
	document.addFeedChannels()
	document.addSubjects(services)
	if document.err != nil {
		return nil, document.err
	}

	return json.MarshalIndent(object{
		"asyncapi": "3.0.0",
		"info": object{"title": title, "version": orUnversioned(version),
			"description": "Documents as they change, over a WebSocket; and the NATS subjects inside one " +
				"installation, which no browser reaches."},
		"defaultContentType": "application/json",
		"servers": object{
			"gateway": object{"host": "localhost", "protocol": "ws", "pathname": "/v1/live"},
			"feeds":   object{"host": "localhost", "protocol": "https", "pathname": "/v1/feeds"},
			"readers": object{
				"host": "localhost:4222", "protocol": "nats",
				"description": "Where whoever runs the installation has opened NATS for readers; /feeds says " +
					"whether and where. The token of a subscription is the token, or the password of any name; " +
					"it may do what the channels of this server say, with its own id, which is in the answers " +
					"of /v1/feeds/entries. Who hears nothing for a minute asks again.",
			},
			"bus": object{"host": "localhost", "protocol": "nats"},
		},
		"channels":   document.channels,
		"operations": document.operations,
		"components": object{"messages": document.messages, "schemas": document.named},
	}, "", "  ")
}

// asyncDocument collects the parts of the document.
type asyncDocument struct {
	schemas
	channels, operations, messages object
	// files is the contract with its comments.
	files *protoregistry.Files
	// err reports the messages that files lacks.
	err error
}

// find returns a message of the contract with its comments. If there is none, it sets err and returns an empty message.
func (a *asyncDocument) find(name protoreflect.FullName) protoreflect.MessageDescriptor {
	descriptor, _ := a.files.FindDescriptorByName(name)
	if message, ok := descriptor.(protoreflect.MessageDescriptor); ok {
		return message
	}

	a.err = errors.Join(a.err, fmt.Errorf("apidoc: find message %s: not in api.binpb", name))

	return (*emptypb.Empty)(nil).ProtoReflect().Descriptor()
}

// Topic is a type of document to which live clients subscribe.
type Topic struct {
	// Word precedes the first colon of a topic; the id follows.
	Word string
	// ID describes the id.
	ID string
	// Message is the full name of the document's message.
	Message string
}

// Topics lists the topics for live clients.
var Topics = []Topic{
	{"initiative", "the initiative's id", "tavolo.api.v1.InitiativeView"},
	{"group", "the initiative's id, for the same without who is awaited in open votes", "tavolo.api.v1.InitiativeView"},
	{"session", "the session's full id", "tavolo.api.v1.SessionView"},
	{
		"room", "the session's full id, for the same without who could vote and who did where a vote is over",
		"tavolo.api.v1.SessionView",
	},
	{"decision", "the decision's full id", "tavolo.api.v1.DecisionView"},
	{"roles", "the initiative's id", "tavolo.api.v1.ListRolesResponse"},
}

// changeDescription describes how a client applies a change.
const changeDescription = "a merge patch in which an object that stands for a list says what changed in it. Its " +
	"lines are known by the member that by names, or by themselves: gone are taken out, then each of put comes after " +
	"the line that it names first (the empty text: at the beginning), and one that is there already moves; in has " +
	"merge patches for lines. sum is, over the UTF-16 units of all identities with a comma between two, 31 times the " +
	"sum plus the unit, in 32 bits with a sign: where it is another one, subscribe without since."

const (
	channelRef    = "#/channels/"
	jsonType      = "application/json"
	digitsPattern = "^[0-9]+$"
)

func (a *asyncDocument) addMessage(name, title, contentType string, payload object) object {
	a.messages[name] = object{"name": name, "title": title, "contentType": contentType, "payload": payload}
	return object{"$ref": "#/components/messages/" + name}
}

// addLiveChannel describes /v1/live.
func (a *asyncDocument) addLiveChannel() {
	var documents []object
	var words, forms []string
	for _, topic := range Topics {
		documents = append(documents, a.ref(a.find(protoreflect.FullName(topic.Message))))
		words = append(words, topic.Word)
		forms = append(forms, topic.Word+":<"+topic.ID+">")
	}

	topicSchema := object{
		"type": "string", "maxLength": 256, "pattern": "^(" + strings.Join(words, "|") + "):.+$",
		"description": "The document: " + strings.Join(forms, ", ") + ".",
	}
	fromClient := a.addClientMessages(topicSchema)
	fromServer := a.addServerMessages(topicSchema, documents)

	messages := maps.Clone(fromClient)
	maps.Copy(messages, fromServer)
	a.channels["live"] = object{
		"address": "/v1/live", "servers": []object{{"$ref": "#/servers/gateway"}}, "messages": messages,
		"description": "Text frames of one JSON object each. A client that is too slow is closed with code 4000 and " +
			"the reason \"resume <topic> <sequence>\"; it subscribes again with since.",
	}

	a.addOperation("wish", "receive", "live", "What a client may say", fromClient, nil)
	a.addOperation("show", "send", "live", "What a client is shown", fromServer, nil)
}

var (
	workspaceSchema = object{"type": "string", "maxLength": 256}
	sequenceSchema  = object{"type": "string", "pattern": digitsPattern}
)

// addLiveMessage adds a message of /v1/live to the document and to messages.
func (a *asyncDocument) addLiveMessage(messages object, name, title string, properties object, required ...string) {
	messages[name] = a.addMessage(name, title, jsonType, envelope(name, properties, required...))
}

// addClientMessages adds the messages that a client sends to /v1/live, and returns references to them by name.
func (a *asyncDocument) addClientMessages(topic object) object {
	messages := object{}
	a.addLiveMessage(messages, "subscribe", "See a document from now on", object{
		"workspace": workspaceSchema, "topic": topic,
		"since": object{
			"type": "string", "pattern": digitsPattern,
			"description": "The last sequence seen of this topic. Left out: the whole document is sent.",
		},
		"lines": object{
			"type":        "boolean",
			"description": "Send what changed line by line (change), not lists as a whole (patch).",
		},
	}, "workspace", "topic")
	a.addLiveMessage(messages, "unsubscribe", "See it no longer",
		object{"workspace": workspaceSchema, "topic": topic}, "workspace", "topic")
	a.addLiveMessage(messages, "ping", "Ask whether the connection is alive", object{})

	return messages
}

// addServerMessages adds the messages that a client receives from /v1/live, and returns references to them by name.
func (a *asyncDocument) addServerMessages(topic object, documents []object) object {
	messages := object{}
	addUpdate := func(name, title string, data object) {
		properties := object{"workspace": workspaceSchema, "topic": topic, "sequence": sequenceSchema}
		required := []string{"workspace", "topic", "sequence"}
		if data != nil {
			properties["data"] = data
			required = append(required, "data")
		}
		a.addLiveMessage(messages, name, title, properties, required...)
	}

	addUpdate("snapshot", "The whole document", object{"anyOf": documents})
	addUpdate("patch", "What changed in it: JSON Merge Patch, RFC 7386", object{"type": "object"})
	addUpdate("change", "The same for who asked for lines: "+changeDescription, object{"type": "object"})
	addUpdate("current", "Nothing changed since the client's sequence", nil)

	text := object{"type": "string"}
	currentUntil := object{
		"type": "string", "format": "date-time", "description": "Left out: what is shown is current again.",
	}
	a.addLiveMessage(messages, "pong", "The answer to ping, sent at once", object{})
	a.addLiveMessage(messages, "standing",
		"What is shown of this workspace is the record as it stood at a moment: a view does not get on",
		object{"workspace": workspaceSchema, "code": text, "currentUntil": currentUntil}, "workspace")
	a.addLiveMessage(messages, "error",
		"A wish was not granted; with the code gateway/behind the subscription stands and what is shown may be out of date",
		object{"code": text, "sentence": text, "workspace": workspaceSchema, "topic": text}, "code", "sentence")

	return messages
}

const cloudEventType = "application/cloudevents+json"

// addFeedChannels describes how associations receive entries: as server-sent events, over a WebSocket, by webhook and
// over NATS.
func (a *asyncDocument) addFeedChannels() {
	const tokenNote = "The token of a subscription stands in the header Authorization, never in the address. "
	servers := []object{{"$ref": "#/servers/feeds"}}
	entrySchema := a.ref(a.find("tavolo.feed.v1.NumberedEntry"))
	entry := a.addMessage("feed-entry", "An entry about a decision, with its number", jsonType, entrySchema)
	begin := a.addMessage("feed-begin", "Where to begin", jsonType,
		object{"type": "object", "properties": object{"after": sequenceSchema}})

	a.channels["feed-events"] = object{
		"address": "/events", "servers": servers, "messages": object{"entry": entry},
		"description": tokenNote + "Server-sent events; id is the entry's number, and with Last-Event-ID a " +
			"reader goes on after it. An event named end says why the stream ends.",
	}
	a.addOperation("feed-events", "send", "feed-events", "Entries as they come", object{"entry": entry}, nil)

	a.channels["feed-live"] = object{
		"address": "/live", "servers": servers, "messages": object{"entry": entry, "begin": begin},
		"description": tokenNote + "A WebSocket. The first message of the client says where to begin; then each " +
			"frame is an entry.",
	}
	a.addOperation("feed-live-begin", "receive", "feed-live", "Where a reader begins", object{"begin": begin}, nil)
	a.addOperation("feed-live", "send", "feed-live", "Entries as they come", object{"entry": entry}, nil)

	a.addWebhookChannel(cloudEventSchema(entrySchema))
	a.addReaderChannels(cloudEventSchema(entrySchema), object{"begin": begin})
}

func cloudEventSchema(data object) object {
	return object{
		"type": "object", "required": []string{"specversion", "id", "source", "type", "data"},
		"properties": object{
			"specversion":     object{"const": "1.0"},
			"id":              describedString("The entry's id."),
			"source":          describedString("A tag: URI of the workspace."),
			"type":            object{"type": "string", "pattern": "^it\\.tavolo\\."},
			"subject":         describedString("The decision's full id."),
			"time":            object{"type": "string", "format": "date-time"},
			"datacontenttype": object{"const": jsonType},
			"sequence":        describedString("The entry's number, padded so that texts sort as numbers do."),
			"data":            data,
		},
	}
}

func (a *asyncDocument) addWebhookChannel(eventSchema object) {
	const title = "The same as a CloudEvent, signed as Standard Webhooks say (v1, v1a)"
	messages := object{"event": a.addMessage("feed-webhook", title, cloudEventType, eventSchema)}

	a.channels["feed-webhook"] = object{
		"address": "{url}", "messages": messages,
		"parameters": object{"url": object{"description": "The address of the webhook."}},
		"description": fmt.Sprintf("The address that the manager of the subscription gave. Each message arrives at least "+
			"once, in order. 2xx accepts it, and 410 ends the webhook. After any other response, also 4xx, Tavolo sends it "+
			"again, up to %d times within a day and a half. If the receiver rejects the last attempt with 4xx, Tavolo "+
			"continues with the next message.", feed.DeliveryAttempts),
	}
	a.addOperation("feed-webhook", "send", "feed-webhook", "Entries, sent", messages, nil)
}

// addReaderChannels describes the subjects of readers on NATS.
func (a *asyncDocument) addReaderChannels(eventSchema, requests object) {
	servers := []object{{"$ref": "#/servers/readers"}}
	parameters := object{"subscription": object{"description": "The subscription's id."}}
	responses := object{
		"event": a.addMessage("feed-told", "The same as a CloudEvent; the header content-type says so",
			cloudEventType, eventSchema),
		"over": a.addMessage("feed-over", "An asking is over: no contents; the header Tavolo-Complete-To is the number "+
			"to go on from, and Nats-Service-Error-Code, if it is there, why not",
			"text/plain", object{"type": "string", "maxLength": 0}),
	}

	a.channels["feed-ask"] = object{
		"address": "ask.{subscription}", "servers": servers, "messages": requests, "parameters": parameters,
		"description": "A reader asks for what comes after a number. One asking is good for 200 entries or 30 " +
			"seconds. A reply subject below feed.{subscription}. says where it is told; without one it is " +
			"feed.{subscription}.entries.",
	}
	a.addOperation("feed-ask", "receive", "feed-ask", "Where a reader goes on", requests, nil)

	a.channels["feed-told"] = object{
		"address": "feed.{subscription}.entries", "servers": servers, "messages": responses, "parameters": parameters,
		"description": "Entries as they come, at least once and in order, while an asking is good.",
	}
	a.addOperation("feed-told", "send", "feed-told", "Entries as they come", responses, nil)
}

// envelope returns the schema of an object with a single member, whose name identifies the message.
func envelope(name string, properties object, required ...string) object {
	return object{"type": "object", "required": []string{name}, "additionalProperties": false, "properties": object{
		name: object{
			"type": "object", "required": append([]string{}, required...), "additionalProperties": false,
			"properties": properties,
		},
	}}
}

func (a *asyncDocument) addOperation(name, action, channel, summary string, messages, reply object) {
	references := func(messages object) (refs []object) {
		for _, message := range slices.Sorted(maps.Keys(messages)) {
			refs = append(refs, object{"$ref": channelRef + channel + "/messages/" + message})
		}
		return refs
	}

	operation := object{
		"action": action, "channel": object{"$ref": channelRef + channel}, "summary": summary,
		"messages": references(messages),
	}
	if reply != nil {
		operation["reply"] = object{"messages": references(reply)}
	}

	a.operations[name] = operation
}

// addSubjects describes requests and announcements over NATS.
func (a *asyncDocument) addSubjects(services []protoreflect.ServiceDescriptor) {
	commands := ledgercall.Commands("{workspace}")
	a.addRequest(
		ledgercall.Service.Prefix, commands.Subject, commands.Request.Descriptor(),
		commands.Response.Descriptor(),
	)

	for _, method := range []call.Description{
		peoplecall.Seal.Description, peoplecall.Open.Description, peoplecall.Enrol.Description,
	} {
		a.addRequest(method.Subject, method.Subject, method.Request.Descriptor(), method.Response.Descriptor())
	}

	for _, service := range services {
		for _, method := range methods(service) {
			if isReadOnly(method) {
				a.addRequest(Question(method), Question(method), method.Input(), method.Output())
			}
		}
	}

	const title = "The sequence up to which the views have read, decimal"
	changed := object{"sequence": a.addMessage("changed", title, "text/plain", sequenceSchema)}
	a.channels["changed"] = object{
		"address": announce.Changed("{workspace}", "{initiative}"), "servers": busServers, "messages": changed,
		"parameters": object{
			"workspace":  object{"description": "The workspace's id."},
			"initiative": object{"description": "The initiative's id."},
		},
	}
	a.addOperation("changed", "send", "changed", "The views of an initiative have changed", changed, nil)
}

var busServers = []object{{"$ref": "#/servers/bus"}}

// addRequest describes a subject with requests and responses.
func (a *asyncDocument) addRequest(name, address string, input, output protoreflect.MessageDescriptor) {
	addMessage := func(compiled protoreflect.MessageDescriptor) object {
		message := a.find(compiled.FullName())
		title := firstSentence(comment(message))
		return a.addMessage(string(message.FullName()), title, "application/protobuf", a.ref(message))
	}
	request, response := addMessage(input), addMessage(output)

	channel := object{
		"address": address, "servers": busServers, "messages": object{"request": request, "answer": response},
		"description": "A refusal is answered with its code in the header Nats-Service-Error-Code and its " +
			"arguments, as JSON, in Tavolo-Args.",
	}
	if strings.Contains(address, "{workspace}") {
		channel["parameters"] = object{"workspace": object{"description": "The workspace's id."}}
	}
	a.channels[name] = channel

	summary := firstSentence(comment(a.find(input.FullName())))
	a.addOperation(name, "receive", name, summary, object{"request": request}, object{"answer": response})
}

// Question returns the NATS subject of a read-only method: query.list_roles for ListRoles.
func Question(m protoreflect.MethodDescriptor) string {
	var subject strings.Builder
	subject.WriteString(query.Service.Prefix + ".")

	for i, r := range string(m.Name()) {
		if unicode.IsUpper(r) && i > 0 {
			subject.WriteByte('_')
		}
		subject.WriteRune(unicode.ToLower(r))
	}

	return subject.String()
}
