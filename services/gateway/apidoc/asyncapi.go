package apidoc

import (
	_ "embed"
	"encoding/json"
	"strconv"
	"strings"

	"tavolo/pkg/formats/feed"
)

// asyncAPIOutline is the hand-written part of the AsyncAPI document, which the .proto files do not describe: the
// WebSocket protocol and the feeds.
//
//go:embed asyncapi.json
var asyncAPIOutline string

// AsyncAPI returns the AsyncAPI 3.0 document. It describes the channels that other programs can use: the WebSocket
// protocol for clients, and the feeds for associations.
func AsyncAPI(version string) ([]byte, error) {
	document := decodeEmbedded[object]("asyncapi.json", []byte(fillPlaceholders(asyncAPIOutline)))
	nestedObject(document, "info")["version"] = orUnversioned(version)
	addPayloads(nestedObject(document, "components"))
	return json.MarshalIndent(document, "", "  ")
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
	).Replace(outline)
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

// addPayloads adds the schemas of the topics' documents and of the feed's entries.
func addPayloads(components object) {
	payloads := schemas{byName: nestedObject(components, "schemas")}

	var views []object
	for _, topic := range Topics {
		views = append(views, payloads.ref(findMessage(topic.Message)))
	}
	snapshot := nestedObject(components, "messages", "snapshot", "payload", "properties", "snapshot")
	nestedObject(snapshot, "properties", "data")["anyOf"] = views

	payloads.ref(findMessage("tavolo.feed.v1.NumberedEntry")) // registers the schema; asyncapi.json already refers to it
}
