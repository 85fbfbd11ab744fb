package aggregate

import (
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Kind is the type of an aggregate. Its value is stored in every commit and is part of the commit's NATS subject.
type Kind string

const (
	Workspace     Kind = "workspace"  // a department
	Initiative    Kind = "initiative" // a group that meets and decides together
	Session       Kind = "session"    // a meeting
	Item          Kind = "item"
	Decision      Kind = "decision"
	Questionnaire Kind = "questionnaire"
	JointDocument Kind = "jointdocument" // a text that a group writes together
)

// Key identifies an aggregate within its workspace.
type Key struct {
	Kind Kind
	// ID is the full id of the aggregate. A decision's id, for example, begins with the id of its session.
	ID string
}

// maxPartLength is the maximum length, in bytes, of each colon-separated part of an aggregate id.
const maxPartLength = 64

func isValidIDPart(s string) bool {
	for i := range len(s) {
		c := s[i]
		isAlphanumeric := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9')
		isInnerSeparator := i > 0 && (c == '-' || c == '_')
		if !isAlphanumeric && !isInnerSeparator {
			return false
		}
	}

	return s != "" && len(s) <= maxPartLength
}

// idPartsByKind is the number of colon-separated parts in the id of each kind.
var idPartsByKind = map[Kind]int{
	Workspace: 1, Initiative: 1, Session: 2, Item: 2, Decision: 3, Questionnaire: 2, JointDocument: 2,
}

// IsWellFormed reports whether the id has the parts and the characters that its kind allows.
func (k Key) IsWellFormed() bool { return k.check() == nil }

func (k Key) check() error {
	partCount, valid := 0, true
	for part := range strings.SplitSeq(k.ID, ":") {
		partCount++
		valid = valid && isValidIDPart(part)
	}

	if !valid || partCount != idPartsByKind[k.Kind] {
		return decider.Refuse("id/malformed", "kind", string(k.Kind))
	}

	return nil
}

func (k Key) checkSameInitiative(other Key) error {
	if err := k.check(); err != nil {
		return err
	}

	if k.groupKey() != other.groupKey() {
		return decider.Refuse("id/of-another-initiative", "kind", string(k.Kind))
	}

	return nil
}

func (k Key) sessionKey() Key {
	_, sessionID, _ := decision.Split(k.ID)
	return Key{Session, sessionID}
}

// InitiativeKey returns the key of the initiative (group) that an aggregate belongs to. ok is false for a workspace.
func (k Key) InitiativeKey() (key Key, ok bool) {
	if k.Kind == Workspace {
		return Key{}, false
	}
	initiativeID, _, _ := strings.Cut(k.ID, ":")
	return Key{Initiative, initiativeID}, true
}

// groupKey is InitiativeKey for a key that is known to lie within an initiative.
func (k Key) groupKey() Key {
	key, _ := k.InitiativeKey()
	return key
}

// TargetOf returns the workspace and the aggregate that a command addresses. It refuses malformed ids.
//
// By convention, field 1 of a command is the workspace, and field 2 the id of the aggregate, named after its kind. A
// command without such a field addresses the workspace itself.
func TargetOf(cmd *commandv1.Command) (workspaceID string, key Key, err error) {
	envelope := cmd.ProtoReflect()
	payloadField := envelope.WhichOneof(envelope.Descriptor().Oneofs().ByName("of"))
	if payloadField == nil {
		return "", Key{}, decider.Refuse("command/empty")
	}

	payload := envelope.Get(payloadField).Message()
	fields := payload.Descriptor().Fields()
	workspaceID = payload.Get(fields.ByNumber(1)).String()
	if !isValidIDPart(workspaceID) {
		return "", Key{}, decider.Refuse("id/malformed", "kind", string(Workspace))
	}

	key = Key{Workspace, workspaceID}
	if idField := fields.ByNumber(2); idField != nil {
		kind := Kind(idField.Name())
		if _, isKnownKind := idPartsByKind[kind]; isKnownKind {
			key = Key{Kind: kind, ID: payload.Get(idField).String()}
		}
	}

	return workspaceID, key, key.check()
}
