package rpc

import (
	"fmt"
	"regexp"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/reply"
)

// Encoding and decoding of messages. JSON responses write out zeros, empty lists and
// unspecified codes, because a reader with curl cannot know that a missing field means
// them. Requests are parsed strictly: an unknown field is refused.

// envelope carries any message through Connect, whose handlers need a concrete type.
type envelope struct {
	proto.Message
	// unreadable is the decoding error. The handler returns it, so that it
	// gets a code and a sentence like every refusal.
	unreadable error
}

// where and wrong extract the position and the unknown or wrong field from the error text of protojson. The rest is
// dropped, because it may quote the request.
var (
	positionPattern = regexp.MustCompile(`\(line (\d{1,9}):(\d{1,9})\)`)
	wrong           = regexp.MustCompile(
		`(?:unknown field "|invalid value for \w+ field )([A-Za-z_][A-Za-z0-9_]{0,63})[":]`,
	)
)

// refuse stores a refusal with the position and the field, if the error names them.
func (e *envelope) refuse(encoding string, cause error) {
	r := decider.Refuse("gateway/unreadable", "encoding", encoding)
	if at := positionPattern.FindStringSubmatch(cause.Error()); at != nil {
		r.Args["line"], r.Args["column"] = at[1], at[2]
	}
	if f := wrong.FindStringSubmatch(cause.Error()); f != nil {
		r.Args["field"] = f[1]
	}

	e.unreadable = r
}

type jsonCodec struct{ name string }

// Name returns the codec's name in a content type.
func (c jsonCodec) Name() string { return c.name }

// Marshal writes deterministic JSON.
func (c jsonCodec) Marshal(message any) ([]byte, error) {
	m, ok := message.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("gateway: cannot write a %T", message)
	}

	if e, ok := message.(*envelope); ok {
		if r, ok := e.Message.(*commandv1.Receipt); ok && onlyPosition(r) {
			return fmt.Appendf(nil, `{"sequence":"%d","commits":%d}`, r.Sequence, r.Commits), nil
		}
	}

	return reply.EncodeJSON(m)
}

// onlyPosition reports whether a receipt contains only its position in the log. Most receipts do, and a whole meeting
// gets them at once, so Marshal writes them without protojson.
func onlyPosition(r *commandv1.Receipt) bool {
	return r.Correction == nil && r.WordsKept == nil && r.AwaitsAnswer == nil && r.Ballot == nil && r.BlindSignature == nil
}

// Unmarshal parses JSON strictly and stores an error in the envelope.
func (c jsonCodec) Unmarshal(data []byte, message any) error {
	e, ok := message.(*envelope)
	if !ok {
		return fmt.Errorf("gateway: cannot read a %T", message)
	}
	if err := protojson.Unmarshal(data, e.Message); err != nil {
		e.refuse("json", err)
	}

	return nil
}

// IsBinary returns false, so that a GET request carries the message as text.
func (c jsonCodec) IsBinary() bool { return false }

type binaryCodec struct{}

// Name returns the codec's name in a content type.
func (binaryCodec) Name() string { return "proto" }

// Marshal writes the binary encoding.
func (binaryCodec) Marshal(message any) ([]byte, error) {
	m, ok := message.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("gateway: cannot write a %T", message)
	}
	return proto.Marshal(m)
}

// Unmarshal parses the binary encoding and stores an error in the envelope.
func (binaryCodec) Unmarshal(data []byte, message any) error {
	e, ok := message.(*envelope)
	if !ok {
		return fmt.Errorf("gateway: cannot read a %T", message)
	}
	if err := proto.Unmarshal(data, e.Message); err != nil {
		e.refuse("proto", err)
	}

	return nil
}

// ClearText wraps a text for a command; nil if it is empty.
func ClearText(text string) *commandv1.Text {
	if text == "" {
		return nil
	}
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}
