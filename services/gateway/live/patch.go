package live

import (
	"bytes"
	"encoding/json"
	"reflect"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/reply"
)

// Documents and the differences between them.

// document is one version of a topic's document.
type document struct {
	answer proto.Message  // as the views returned it
	value  map[string]any // decoded from its JSON, with json.Number
	size   int            // approximate size of the JSON in bytes
	// content is the encoded response without the fields that passing lists.
	// Comparing bytes takes a tenth of the time of comparing messages.
	content []byte
	// sequence is the sequence in the response, which shows at least that commit and perhaps later ones. exact is
	// false if the message has no such field.
	sequence uint64
	exact    bool
	// sameAs points to the previous document if the content is unchanged.
	sameAs *document
	// removedWords counts the words and names that were removed. When it changes, earlier versions contain some that
	// clients must not receive again.
	removedWords int
}

// readTimeFields lists the fields that depend on the time of the read. Documents that differ only in them are equal.
var readTimeFields = []protoreflect.Name{"sequence", "as_of"}

// newDocument builds a document from a response of the views. It reuses the previous one, last, if nothing changed,
// which is the usual case; last may be nil.
func newDocument(answer proto.Message, last *document) (*document, error) {
	d := &document{answer: answer, removedWords: countRemovedWords(answer)}
	m := answer.ProtoReflect()
	if f := m.Descriptor().Fields().ByName("sequence"); f != nil && f.Kind() == protoreflect.Uint64Kind {
		d.sequence, d.exact = m.Get(f).Uint(), true
	}

	says := proto.Clone(answer)
	clearReadTimeFields(says.ProtoReflect())

	var err error
	if d.content, err = (proto.MarshalOptions{Deterministic: true}).Marshal(says); err != nil {
		return nil, err
	}

	if last != nil && last.sequence <= d.sequence && bytes.Equal(last.content, d.content) {
		d.sameAs, d.value, d.answer, d.size = last, last.value, last.answer, last.size
		return d, nil
	}

	var was protoreflect.Message
	var value map[string]any
	if last != nil && last.answer.ProtoReflect().Descriptor() == m.Descriptor() {
		was, value = last.answer.ProtoReflect(), last.value
	}
	if d.value, err = decodeMessage(m, was, value); err != nil {
		return nil, err
	}

	if was != nil {
		d.size = last.size * (len(d.content) + 1) / (len(last.content) + 1)
	} else {
		d.size = len(d.json())
	}

	return d, nil
}

// json returns the whole document, for a client that has no version of it.
func (d *document) json() json.RawMessage {
	data, err := reply.EncodeJSON(d.answer)
	if err != nil {
		panic("gateway: " + err.Error()) // unreachable: d.value was built from the same message
	}
	return data
}

// countRemovedWords counts corrections, removed words and people without a name.
func countRemovedWords(answer proto.Message) (n int) {
	var people []*apiv1.ParticipantView
	switch v := answer.(type) {
	case *apiv1.InitiativeView:
		people = v.Participants
	case *apiv1.SessionView:
		people = v.Seats
		for _, i := range v.Items {
			for _, c := range i.Contributions {
				n += int(c.Corrections)
				if c.WordsGone != apiv1.WordsGone_WORDS_GONE_UNSPECIFIED {
					n++
				}
			}
		}
	}

	for _, p := range people {
		if p.Name == "" {
			n++
		}
	}

	return n
}

// clearReadTimeFields clears the fields that passing lists, in a document and in those that it
// contains: a session contains its decisions. In other messages a sequence is evidence and stays.
func clearReadTimeFields(m protoreflect.Message) {
	switch m.Interface().(type) {
	case *apiv1.InitiativeView, *apiv1.SessionView, *apiv1.DecisionView, *apiv1.ListRolesResponse:
		for _, name := range readTimeFields {
			if f := m.Descriptor().Fields().ByName(name); f != nil {
				m.Clear(f)
			}
		}
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				clearReadTimeFields(v.List().Get(i).Message())
			}
		default:
			clearReadTimeFields(v.Message())
		}
		return true
	})
}

// patchTo returns the merge patch (RFC 7386) from d to next, or the
// changes line by line; nil if the content is the same.
func (d *document) patchTo(next *document, lines bool) (json.RawMessage, error) {
	switch {
	case next.sameAs == d, bytes.Equal(d.content, next.content):
		return nil, nil
	case lines:
		return json.Marshal(linePatch(d.value, next.value))
	}
	return json.Marshal(mergePatch(d.value, next.value))
}

// mergePatch returns the fields in which two objects differ: null for a removed one, the difference for an object
// in both, and otherwise the new value. A list is replaced as a whole, as RFC 7386 requires. Objects must not
// contain null, which a merge patch cannot express; protojson writes none.
func mergePatch(from, to map[string]any) map[string]any {
	changes := map[string]any{}
	for name := range from {
		if _, ok := to[name]; !ok {
			changes[name] = nil
		}
	}

	for name, now := range to {
		before, ok := from[name]
		was, object := before.(map[string]any)
		is, objects := now.(map[string]any)
		switch {
		case ok && sharesMemory(before, now):
		case ok && object && objects:
			if inner := mergePatch(was, is); len(inner) > 0 {
				changes[name] = inner
			}
		case !ok || !reflect.DeepEqual(before, now):
			changes[name] = now
		}
	}

	return changes
}
