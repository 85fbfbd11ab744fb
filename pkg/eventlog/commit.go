package eventlog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Encoding and validation of stored commits. Writers and readers apply the same rules, so the log never contains a
// commit that a reader would refuse.

func aggregateSubject(workspace, aggregate, id string) string {
	return "log." + workspace + "." + aggregate + "." + id
}

// encode returns a commit's bytes, which are deterministic. It refuses a commit that cannot be stored
// (CodeMalformed, CodeTooLarge).
func encode(commit *eventv1.Commit) ([]byte, error) {
	switch {
	case commit == nil:
		return nil, malformedError("commit")
	case !isName(commit.GetId(), maxIDLength, ""):
		return nil, malformedError("id")
	case !isName(commit.GetAggregate(), maxIDLength, ""):
		return nil, malformedError("aggregate")
	case !isName(commit.GetAggregateId(), maxIDLength, ":"):
		return nil, malformedError("aggregate_id")
	case commit.GetVersion() == 0:
		return nil, malformedError("version")
	}

	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(commit)
	if err != nil { // a string is not valid UTF-8
		return nil, fmt.Errorf("%w: %w", malformedError("commit"), err)
	}
	if reason := findUnknown(commit, data); reason != "" {
		return nil, fmt.Errorf("%w: %s", malformedError("events"), reason)
	}
	if len(data) > MaxCommit {
		return nil, decider.Refuse(CodeTooLarge, "bytes", strconv.Itoa(len(data)), "most", strconv.Itoa(MaxCommit))
	}

	return data, nil
}

// Decode decodes a message of a log. It refuses everything that this program version does not fully understand
// (CodeUnknownEvent): bytes that are not a commit, a commit without events, an unknown event, field or enumeration
// value, and a commit under another aggregate's subject. The reader must then stop, not skip the message.
func Decode(subject string, data []byte) (*eventv1.Commit, error) {
	commit := &eventv1.Commit{}
	if err := proto.Unmarshal(data, commit); err != nil {
		return nil, unknownEventError("not a commit")
	}
	if reason := findUnknown(commit, data); reason != "" {
		return nil, unknownEventError(reason)
	}

	rest, isLog := strings.CutPrefix(subject, "log.")
	_, aggregate, _ := strings.Cut(rest, ".") // after the workspace
	if !isLog || aggregate != commit.GetAggregate()+"."+commit.GetAggregateId() {
		return nil, unknownEventError("a commit under the subject of another")
	}

	return commit, nil
}

// findUnknown describes the first part of a commit that this program does not know, or returns "". data is the encoded
// commit.
func findUnknown(commit *eventv1.Commit, data []byte) string {
	if len(commit.GetEvents()) == 0 {
		return "a commit without events"
	}

	for _, event := range commit.GetEvents() {
		if event.GetFact() == nil {
			return "an event of an unknown type"
		}
	}

	return commitShape.findUnknown(data)
}

// eventTypes lists the types of a commit's events, each once, for the header.
func eventTypes(commit *eventv1.Commit) string {
	var names []string
	fact := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact")
	for _, event := range commit.GetEvents() {
		name := string(event.ProtoReflect().WhichOneof(fact).Message().Name())
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return strings.Join(names, ",")
}

// isName reports whether s may be a subject token and part of a stream name: ASCII letters, digits, - and _, and
// the characters in extra.
func isName(s string, maxLength int, extra string) bool {
	return s != "" && len(s) <= maxLength && !strings.ContainsFunc(s, func(r rune) bool {
		alphanumeric := ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') || ('0' <= r && r <= '9')
		return !alphanumeric && r != '-' && r != '_' && !strings.ContainsRune(extra, r)
	})
}

func malformedError(field string) *decider.Refusal {
	return decider.Refuse(CodeMalformed, "field", field)
}

func unknownEventError(reason string) error {
	return fmt.Errorf("%w: this version cannot read the record; upgrade the program",
		decider.Refuse(CodeUnknownEvent, "why", reason))
}
