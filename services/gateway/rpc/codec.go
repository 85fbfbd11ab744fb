package rpc

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/apiinput"
	"tavolo/services/gateway/reply"
)

// This file contains the Connect codecs. JSON responses include zeros, empty lists and unspecified enum values, because
// someone reading them with curl cannot know what a missing field means. Requests are parsed strictly: an unknown field
// is an error.

// envelope wraps an arbitrary protobuf message, because Connect's generic handlers need a concrete type.
type envelope struct {
	proto.Message
	// decodeErr is the error from decoding the request, or nil. The codec stores the error here instead of returning
	// it, so that the handler can add an error code and a translated message.
	decodeErr error
}

// decodeInto unmarshals data into target, which must be an *envelope. A decoding error is stored in the envelope
// instead of being returned.
func decodeInto(target any, data []byte, unmarshal func([]byte, proto.Message) error) error {
	request, ok := target.(*envelope)
	if !ok {
		return fmt.Errorf("gateway: decode request: unexpected type %T", target)
	}

	request.decodeErr = unmarshal(data, request.Message)
	return nil
}

// jsonCodec is the Connect codec for JSON.
type jsonCodec struct{ name string }

// Name returns the codec's name in a content type.
func (c jsonCodec) Name() string { return c.name }

// Marshal encodes a message as deterministic JSON. The usual receipt of a command is formatted directly, for speed:
// when a meeting votes, everyone gets such a receipt at the same time.
func (c jsonCodec) Marshal(message any) ([]byte, error) {
	if response, ok := message.(*envelope); ok {
		if receipt, ok := response.Message.(*commandv1.Receipt); ok && isPlainReceipt(receipt) {
			return fmt.Appendf(nil, `{"sequence":"%d","commits":%d}`, receipt.Sequence, receipt.Commits), nil
		}
	}

	return encode(message, reply.EncodeJSON)
}

func encode(response any, marshal func(proto.Message) ([]byte, error)) ([]byte, error) {
	message, ok := response.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("gateway: encode response: unexpected type %T", response)
	}
	return marshal(message)
}

// isPlainReceipt reports whether none of a command receipt's optional fields is set, which leaves only Sequence and
// Commits. Marshal has a fast path for this common case.
func isPlainReceipt(r *commandv1.Receipt) bool {
	return r.Correction == nil && r.WordsKept == nil && r.AwaitsAnswer == nil && r.Ballot == nil &&
		r.BlindSignature == nil
}

// Unmarshal parses JSON strictly into message, an *envelope. A parse error is stored in the envelope, not returned.
func (c jsonCodec) Unmarshal(data []byte, message any) error {
	return decodeInto(message, data, apiinput.DecodeJSON)
}

// IsBinary returns false, so that a GET request carries the message as text.
func (c jsonCodec) IsBinary() bool { return false }

// binaryCodec is the Connect codec for binary protobuf.
type binaryCodec struct{}

// Name returns the codec's name in a content type.
func (binaryCodec) Name() string { return "proto" }

// Marshal writes the binary encoding.
func (binaryCodec) Marshal(message any) ([]byte, error) { return encode(message, proto.Marshal) }

// Unmarshal parses binary protobuf into message, an *envelope. A parse error is stored in the envelope, not returned.
func (binaryCodec) Unmarshal(data []byte, message any) error {
	return decodeInto(message, data, func(data []byte, request proto.Message) error {
		if proto.Unmarshal(data, request) != nil {
			return decider.Refuse("gateway/unreadable", "encoding", "proto")
		}
		return nil
	})
}

// ClearText wraps a not yet encrypted string as a command's Text. It returns nil for an empty string.
func ClearText(text string) *commandv1.Text {
	if text == "" {
		return nil
	}
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}
