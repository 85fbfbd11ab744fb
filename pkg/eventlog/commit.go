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

// subjectOf returns the subject of an aggregate's commits.
func subjectOf(workspace, aggregate, id string) string {
	return "log." + workspace + "." + aggregate + "." + id
}

// encode returns a commit's bytes, which are deterministic. It refuses a commit that cannot be stored
// (CodeMalformed, CodeTooLarge).
func encode(c *eventv1.Commit) ([]byte, error) {
	switch {
	case c == nil:
		return nil, malformed("commit")
	case !isName(c.GetId(), maxID, ""):
		return nil, malformed("id")
	case !isName(c.GetAggregate(), maxID, ""):
		return nil, malformed("aggregate")
	case !isName(c.GetAggregateId(), maxID, ":"):
		return nil, malformed("aggregate_id")
	case c.GetVersion() == 0:
		return nil, malformed("version")
	}

	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(c)
	if err != nil { // a string is not valid UTF-8
		return nil, fmt.Errorf("%w: %w", malformed("commit"), err)
	}

	if why := unknown(c, data); why != "" {
		return nil, fmt.Errorf("%w: %s", malformed("events"), why)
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
	c := &eventv1.Commit{}
	if err := proto.Unmarshal(data, c); err != nil {
		return nil, unknownEvent("not a commit")
	}
	if why := unknown(c, data); why != "" {
		return nil, unknownEvent(why)
	}

	if rest, ok := strings.CutPrefix(subject, "log."); ok {
		if _, rest, ok = strings.Cut(rest, "."); ok && rest == c.GetAggregate()+"."+c.GetAggregateId() {
			return c, nil
		}
	}

	return nil, unknownEvent("a commit under the subject of another")
}

// unknown describes the first part of a commit that this program does not know, or returns "". data is the encoded
// commit.
func unknown(c *eventv1.Commit, data []byte) string {
	if len(c.GetEvents()) == 0 {
		return "a commit without events"
	}

	for _, e := range c.GetEvents() {
		if e.GetFact() == nil {
			return "an event of an unknown type"
		}
	}

	return commitShape.findUnknown(data)
}

// eventTypes lists the types of a commit's events, each once, for the header.
func eventTypes(c *eventv1.Commit) string {
	var names []string
	fact := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact")
	for _, e := range c.GetEvents() {
		m := e.ProtoReflect()
		if name := string(m.WhichOneof(fact).Message().Name()); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return strings.Join(names, ",")
}

// isName reports whether s may be a subject token and part of a stream name: ASCII letters, digits, - and _, and
// the characters in extra.
func isName(s string, most int, extra string) bool {
	return s != "" && len(s) <= most && !strings.ContainsFunc(s, func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '-' || r == '_' || strings.ContainsRune(extra, r))
	})
}

func malformed(field string) *decider.Refusal { return decider.Refuse(CodeMalformed, "field", field) }

func unknownEvent(why string) error {
	return fmt.Errorf("%w: this program does not know what the record says and goes no further; upgrade it", decider.Refuse(CodeUnknownEvent, "why", why))
}
