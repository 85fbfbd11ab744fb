package eventlog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Encoding and validation of stored commits. Writers and readers apply the same rules, so the log never contains a
// commit that a reader would refuse.

func aggregateSubject(workspace, aggregate, id string) string {
	return "log." + workspace + "." + aggregate + "." + id
}

// encode validates a commit and returns its deterministic protobuf encoding. It fails with CodeMalformed or
// CodeTooLarge if the commit cannot be stored.
func encode(commit *eventv1.Commit) ([]byte, error) {
	switch {
	case commit == nil:
		return nil, malformedFieldError("commit")
	case !isValidID(commit.GetId()):
		return nil, malformedFieldError("id")
	case !isValidID(commit.GetAggregate()):
		return nil, malformedFieldError("aggregate")
	case !isValidAggregateID(commit.GetAggregateId()):
		return nil, malformedFieldError("aggregate_id")
	case commit.GetVersion() == 0:
		return nil, malformedFieldError("version")
	}

	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(commit)
	if err != nil { // a string is not valid UTF-8
		return nil, fmt.Errorf("%w: encode commit: %w", malformedFieldError("commit"), err)
	}
	if reason := findUnknown(commit, data); reason != "" {
		return nil, fmt.Errorf("%w: the commit is rejected because it could not be read back from the event log: %s",
			malformedFieldError("events"), reason)
	}
	if len(data) > MaxCommit {
		return nil, decider.Refuse(CodeTooLarge, "bytes", strconv.Itoa(len(data)), "most", strconv.Itoa(MaxCommit))
	}

	return data, nil
}

// Decode decodes a message of an event log. It fails with CodeUnknownEvent for anything that this version of Tavolo
// does not fully understand: bytes that are not a commit, a commit without events, an unknown event, field or enum
// value, or a commit whose aggregate does not match the subject. The reader must then stop instead of skipping the
// message.
func Decode(subject string, data []byte) (*eventv1.Commit, error) {
	commit := &eventv1.Commit{}
	if err := proto.Unmarshal(data, commit); err != nil {
		return nil, unknownEventError("not a commit")
	}
	if reason := findUnknown(commit, data); reason != "" {
		return nil, unknownEventError(reason)
	}

	// The subject must be log.<workspace>.<aggregate>.<id>.
	afterPrefix, hasLogPrefix := strings.CutPrefix(subject, "log.")
	_, aggregateAndID, _ := strings.Cut(afterPrefix, ".")
	if !hasLogPrefix || aggregateAndID != commit.GetAggregate()+"."+commit.GetAggregateId() {
		return nil, unknownEventError("a commit whose aggregate does not match its subject")
	}

	return commit, nil
}

// findUnknown returns a description of the first part of a commit that this version of Tavolo does not know, or "" if
// it knows all of it. data is the commit's encoding.
func findUnknown(commit *eventv1.Commit, data []byte) string {
	if len(commit.GetEvents()) == 0 {
		return "a commit without events"
	}

	for _, event := range commit.GetEvents() {
		if event.GetFact() == nil {
			return "an event of an unknown type"
		}
	}

	return commitSchema.findUnknown(data)
}

func eventTypes(commit *eventv1.Commit) string {
	var names []string
	payloadOneof := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact")
	for _, event := range commit.GetEvents() {
		payloadField := event.ProtoReflect().WhichOneof(payloadOneof)
		name := string(payloadField.Message().Name())
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return strings.Join(names, ",")
}

// IsValidWorkspace reports whether name can be the id of a workspace, and so part of a subject or a file name.
func IsValidWorkspace(name string) bool { return isValidName(name, maxWorkspaceLength, "-_") }

func isValidID(id string) bool          { return isValidName(id, maxIDLength, "-_") }
func isValidAggregateID(id string) bool { return isValidName(id, maxIDLength, "-_:") }

// isValidName reports whether s can be used in a NATS subject and a stream name. It must have 1 to maxLength
// characters, which are ASCII letters, digits or those in punctuation.
func isValidName(s string, maxLength int, punctuation string) bool {
	isForbidden := func(r rune) bool {
		isAlphanumeric := ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') || ('0' <= r && r <= '9')
		return !isAlphanumeric && !strings.ContainsRune(punctuation, r)
	}
	return s != "" && len(s) <= maxLength && !strings.ContainsFunc(s, isForbidden)
}

func malformedFieldError(field string) *decider.Refusal {
	return decider.Refuse(CodeMalformed, "field", field)
}

func unknownEventError(reason string) error {
	return fmt.Errorf("%w: this version of Tavolo cannot decode the commit; upgrade Tavolo",
		decider.Refuse(CodeUnknownEvent, "why", reason))
}
