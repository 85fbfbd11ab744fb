package live

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/apiinput"
)

// Live documents: one WebSocket at /v1/live carries any number of documents as they change. Each text frame is a
// JSON object. ► marks frames from the client, ◄ frames from the server.
//
// ► {"subscribe":{"workspace":"dsm","topic":"session:orari:2026-03-05","since":"123"}}
//     since is the last sequence that the client has, if any; "lines":true requests changes line by line
// ► {"unsubscribe":{"workspace":"dsm","topic":"session:orari:2026-03-05"}}
// ► {"ping":{}}
//     checks the connection, because browsers hide WebSocket pings from scripts
// ◄ {"pong":{}}
//     answers a ping at once, without reading a document
// ◄ {"snapshot":{"workspace":…,"topic":…,"sequence":"124","data":{…}}}
//     the whole document
// ◄ {"patch":{"workspace":…,"topic":…,"sequence":"125","data":{…}}}
//     its changes as a JSON Merge Patch, RFC 7386
// ◄ {"change":{"workspace":…,"topic":…,"sequence":"125","data":{…}}}
//     its changes line by line (lines.go)
// ◄ {"current":{"workspace":…,"topic":…,"sequence":"125"}}
//     nothing has changed since the client's sequence
// ◄ {"error":{"code":…,"sentence":…,"workspace":…,"topic":…}}
//     the subscription was refused; only with gateway/behind it continues, and the document may be out of date until
//     the next message of the topic
// ◄ {"standing":{"workspace":…,"behindSince":"2026-05-04T10:00:00Z","code":…}}
//     a view is behind, and the documents of this workspace show the record at that time; without behindSince they
//     are current again
//
// The server closes a socket whose client is too slow, too fast or sends invalid frames; DESIGN.md lists the
// codes. Patches never touch input that a client has not sent yet, because documents contain only recorded data.

// Limits contains the size, rate and time limits of sockets and topics.
type Limits struct {
	// Sockets is the maximum number of open sockets overall, and PerDevice the maximum for one device. maxSubscriptions
	// is the maximum number of topics per socket.
	Sockets, PerDevice, maxSubscriptions int
	// maxMessageBytes is the maximum size of a client's message in bytes.
	maxMessageBytes int64
	// PerSecond and Burst limit the frames of one client, including pings and pongs.
	PerSecond float64
	Burst     int
	// queueMessages and queueBytes limit a socket's send queue. A client that exceeds either is disconnected as too
	// slow.
	queueMessages, queueBytes int
	// Ping is the interval between the server's pings. SilenceTimeout is how long a client may send nothing before it
	// is disconnected.
	Ping, SilenceTimeout time.Duration
	// writeTimeout limits the time to write a frame; CloseTimeout limits the wait for the reply to a close frame.
	writeTimeout, CloseTimeout time.Duration
	// Pause is the minimum time between two updates of a topic, so that a burst of changes is sent as one update.
	Pause time.Duration
	// ThrottledPause is the minimum time between two pushes of frequent, non-urgent changes, such as votes and raised
	// hands. It applies only to clients that request element-by-element patches; see throttleInterval.
	ThrottledPause time.Duration
	// RetryDelay is the delay before a topic's failed query is retried. RereadInterval is how often a topic reruns its
	// query even without a change notification, because notifications can be lost.
	RetryDelay, RereadInterval time.Duration
	// IdleLifetime is how long a topic without subscribers stays in memory, in case its clients reconnect.
	IdleLifetime time.Duration
	// maxPastVersions is the number of recent patches that a topic keeps, so that reconnecting clients can catch up.
	maxPastVersions int
	// concurrentReads limits the concurrent queries to the views service.
	concurrentReads int
}

// DefaultMaxPages is the default limit on open browser pages, each of which has one WebSocket.
const DefaultMaxPages = 4096

// DefaultLimits contains the WebSocket limits that are used in production.
var DefaultLimits = Limits{
	Sockets: DefaultMaxPages, PerDevice: 20, maxSubscriptions: 32,
	maxMessageBytes: 16 << 10,
	PerSecond:       20, Burst: 40,
	queueMessages: 256, queueBytes: 1 << 20,
	Ping: 25 * time.Second, SilenceTimeout: time.Minute,
	writeTimeout: 10 * time.Second, CloseTimeout: 5 * time.Second,
	Pause: 20 * time.Millisecond, ThrottledPause: 250 * time.Millisecond,
	RetryDelay: time.Second, RereadInterval: 30 * time.Second, IdleLifetime: time.Minute,
	maxPastVersions: 32,
	concurrentReads: 8,
}

const (
	// throttlePerSubscriber scales the time between throttled pushes with the number of subscribers, because a push to
	// a large meeting costs more.
	throttlePerSubscriber = time.Millisecond
	// throttlePerByte does the same for the size of the encoded response, because a long list of people costs more to read.
	throttlePerByte = 20 * time.Microsecond
	// maxThrottleInterval caps the interval that results from both.
	maxThrottleInterval = time.Second
)

func (l Limits) throttleInterval(subscribers, responseBytes int) time.Duration {
	intervalForCost := time.Duration(subscribers)*throttlePerSubscriber + time.Duration(responseBytes)*throttlePerByte
	return max(l.ThrottledPause, min(intervalForCost, maxThrottleInterval))
}

// clientMessage is a message from a client. Exactly one of its fields is set.
type clientMessage struct {
	Subscribe   *topicRequest `json:"subscribe"`
	Unsubscribe *topicRequest `json:"unsubscribe"`
	Ping        *struct{}     `json:"ping"`
}

func (m *clientMessage) countSetFields() (count int) {
	for _, isSet := range []bool{m.Subscribe != nil, m.Unsubscribe != nil, m.Ping != nil} {
		if isSet {
			count++
		}
	}
	return count
}

// topicRequest names the topic that a client wants to subscribe to or unsubscribe from.
type topicRequest struct {
	Workspace string `json:"workspace"`
	Topic     string `json:"topic"`
	// Since is the last event log sequence that the client has seen, in decimal, or "" if it has no earlier version.
	Since string `json:"since"`
	// Elementwise requests patches that describe lists element by element, instead of resending whole lists.
	Elementwise bool `json:"lines"`
}

// maxIDLength is the maximum length of a workspace id or a topic in bytes.
const maxIDLength = 256

func parseClientMessage(data []byte) (message clientMessage, since uint64, err error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()

	decodeErr := decoder.Decode(&message)
	if mistyped, ok := errors.AsType[*json.UnmarshalTypeError](decodeErr); ok && mistyped.Field != "" {
		return clientMessage{}, 0, badField(mistyped.Field)
	}
	hasMoreValues := !errors.Is(decoder.Decode(&struct{}{}), io.EOF)
	if decodeErr != nil || hasMoreValues || message.countSetFields() != 1 {
		return clientMessage{}, 0, decider.Refuse("gateway/message")
	}
	if message.Ping != nil {
		return message, 0, nil
	}

	body := cmp.Or(message.Subscribe, message.Unsubscribe)
	if body.Since != "" {
		if since, err = strconv.ParseUint(body.Since, 10, 64); err != nil {
			return clientMessage{}, 0, badField("since")
		}
	}

	switch {
	case !isValidID(body.Workspace):
		return clientMessage{}, 0, badField("workspace")
	case !isValidID(body.Topic):
		return clientMessage{}, 0, badField("topic")
	}

	return message, since, nil
}

// badField gives no form, because the refusal's sentence shows a whole message.
func badField(name string) error {
	return &apiinput.Fault{Refusal: decider.Refuse("gateway/message"), Field: name, HasForm: true}
}

// blameTopic names the topic as the cause of a refusal if its id has the wrong form. Such an id otherwise seems to
// belong to another group, or to something that was removed.
func blameTopic(key topicKey, err error) error {
	if decider.CodeOf(err) == "gateway/topic" {
		return &apiinput.Fault{Refusal: decider.Refuse("gateway/topic"), Field: "topic", HasForm: true}
	}
	kind, id, _, ok := splitTopic(key.name)
	if !ok {
		return err
	}

	query := kind.Request(key.workspace, id, 0)
	explained := apiinput.ExplainDenial(query, err, nil)
	if strings.HasSuffix(decider.CodeOf(err), "/unknown") {
		explained = apiinput.Explain(query, err)
	}
	if fault, ok := errors.AsType[*apiinput.Fault](explained); ok && fault.Field != "workspace" {
		prefix, _, _ := strings.Cut(key.name, ":")
		fault.Field, fault.Example = "topic", strconv.Quote(prefix+":"+strings.Trim(fault.Example, `"`))
		fault.StandsAlone = !fault.HasForm
	}
	return explained
}

func isValidID(id string) bool { return id != "" && len(id) <= maxIDLength && utf8.ValidString(id) }

// topicKind describes one kind of query that clients can subscribe to, such as "session" or "decision".
type topicKind struct {
	// Request builds the request to send to the views service. Subscribers receive the response.
	Request func(workspace, id string, minSequence uint64) proto.Message
	// hasExactSequence is true if the query reads from one database snapshot. The response then shows the state at
	// exactly the event log sequence that it reports. Other responses may already include later commits.
	hasExactSequence bool
}

// TopicKinds contains the kinds of topic that clients can subscribe to, keyed by the prefix of the topic name. For
// example, the topic "decision:<id>" has the kind "decision".
var TopicKinds = map[string]topicKind{
	"initiative": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: id, AtLeastSequence: minSequence}
	}},
	"group": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetInitiativeRequest{
			Workspace: workspace, Initiative: id, AtLeastSequence: minSequence, WithoutLists: true,
		}
	}},
	"recent": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetInitiativeRequest{
			Workspace: workspace, Initiative: id, AtLeastSequence: minSequence, WithoutLists: true, Recent: true,
		}
	}},
	"session": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetSessionRequest{Workspace: workspace, Session: id, AtLeastSequence: minSequence}
	}},
	"room": {hasExactSequence: true, Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetSessionRequest{Workspace: workspace, Session: id, AtLeastSequence: minSequence, WithoutLists: true}
	}},
	"notebook": {hasExactSequence: true, Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetNotebookRequest{Workspace: workspace, Session: id, AtLeastSequence: minSequence}
	}},
	"notes": {hasExactSequence: true, Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetNotesRequest{Workspace: workspace, Session: id, AtLeastSequence: minSequence}
	}},
	"decision": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetDecisionRequest{Workspace: workspace, Decision: id, AtLeastSequence: minSequence}
	}},
	"home": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.GetHomeChangeRequest{Workspace: workspace, Initiative: id, AtLeastSequence: minSequence}
	}},
	"proposals": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.ListProposalsRequest{Workspace: workspace, Session: id, AtLeastSequence: minSequence}
	}},
	"roles": {Request: func(workspace, id string, minSequence uint64) proto.Message {
		return &apiv1.ListRolesRequest{Workspace: workspace, Initiative: id, AtLeastSequence: minSequence}
	}},
}

func splitTopic(name string) (kind topicKind, id, initiative string, ok bool) {
	prefix, id, _ := strings.Cut(name, ":")
	kind, ok = TopicKinds[prefix]
	initiative, _, _ = strings.Cut(id, ":")
	return kind, id, initiative, ok && initiative != ""
}
