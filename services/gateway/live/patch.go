package live

import (
	"bytes"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// document is one version of the query result that a topic sends to its subscribers.
type document struct {
	response  proto.Message  // the query's response
	jsonValue map[string]any // response as generic JSON values; numbers are json.Number
	jsonSize  int            // approximate size of the JSON in bytes
	// content is the binary encoding of response without its readTimeFields. It is used to detect changes, because
	// comparing bytes is ten times faster than comparing messages.
	content []byte
	// sequence is the event log sequence that the response reports. The response includes that commit and possibly
	// later ones. hasSequence is false if the response type has no sequence field.
	sequence    uint64
	hasSequence bool
	// unchangedFrom points to the previous document if the content is unchanged.
	unchangedFrom *document
	// redactionCount changes whenever a text or a name is erased (see countRedactions). Older patches must then be
	// dropped, because they may contain the erased data.
	redactionCount int
}

// readTimeFields lists the response fields that only say when the data was read. Comparisons ignore them.
var readTimeFields = []protoreflect.Name{"sequence", "as_of"}

// newDocument builds a version of a live document from a query's response. previous is the version before it, or nil.
// To save time, the unchanged parts of the previous version's JSON are reused.
func newDocument(response proto.Message, previous *document) (*document, error) {
	doc := &document{response: response, redactionCount: countRedactions(response)}
	message := response.ProtoReflect()
	sequenceField := message.Descriptor().Fields().ByName("sequence")
	if sequenceField != nil && sequenceField.Kind() == protoreflect.Uint64Kind {
		doc.sequence, doc.hasSequence = message.Get(sequenceField).Uint(), true
	}

	// Leave out the fields that only say when the data was read, so that equal data has equal content.
	stripped := proto.Clone(response)
	clearReadTimeFields(stripped.ProtoReflect())

	var err error
	if doc.content, err = (proto.MarshalOptions{Deterministic: true}).Marshal(stripped); err != nil {
		return nil, fmt.Errorf("encode live document: %w", err)
	}

	isUnchanged := previous != nil && previous.sequence <= doc.sequence && bytes.Equal(previous.content, doc.content)
	if isUnchanged {
		doc.unchangedFrom = previous
		doc.jsonValue, doc.response, doc.jsonSize = previous.jsonValue, previous.response, previous.jsonSize
		return doc, nil
	}

	var previousMessage protoreflect.Message
	var previousJSON map[string]any
	if previous != nil && previous.response.ProtoReflect().Descriptor() == message.Descriptor() {
		previousMessage, previousJSON = previous.response.ProtoReflect(), previous.jsonValue
	}
	if doc.jsonValue, err = messageToJSON(message, previousMessage, previousJSON); err != nil {
		return nil, err
	}

	if previousMessage != nil {
		// Avoid encoding the JSON: assume that it grew as much as the binary encoding. The 1 prevents division by zero.
		doc.jsonSize = previous.jsonSize * (len(doc.content) + 1) / (len(previous.content) + 1)
	} else {
		doc.jsonSize = len(doc.json())
	}

	return doc, nil
}

// json encodes the whole document, for clients that have no earlier version to patch.
func (d *document) json() json.RawMessage {
	data, err := reply.EncodeJSON(d.response)
	if err != nil {
		panic("gateway: encode snapshot: " + err.Error()) // unreachable: d.jsonValue was built from the same message
	}
	return data
}

// countRedactions counts the corrected and removed contributions and the participants without a name in a response. The
// number changes when a text or a name is erased.
func countRedactions(response proto.Message) (count int) {
	var participants []*apiv1.ParticipantView
	switch view := response.(type) {
	case *apiv1.InitiativeView:
		participants = view.Participants
	case *apiv1.SessionView:
		participants = view.Seats
		for _, item := range view.Items {
			for _, contribution := range item.Contributions {
				count += int(contribution.Corrections)
				isTextRemoved := contribution.WordsGone != apiv1.WordsGone_WORDS_GONE_UNSPECIFIED
				if isTextRemoved {
					count++
				}
			}
		}
	}

	for _, participant := range participants {
		if participant.Name == "" {
			count++
		}
	}

	return count
}

// clearReadTimeFields clears the fields that only say when a view was read ("sequence" and "as_of"), in message and in
// all nested views. Messages that are not views keep their sequence field, because there it is data: it cites a commit.
func clearReadTimeFields(message protoreflect.Message) {
	switch message.Interface().(type) {
	case *apiv1.InitiativeView, *apiv1.SessionView, *apiv1.DecisionView, *apiv1.ListRolesResponse:
		for _, name := range readTimeFields {
			if field := message.Descriptor().Fields().ByName(name); field != nil {
				message.Clear(field)
			}
		}
	}

	for nested := range access.NestedMessages(message) {
		clearReadTimeFields(nested)
	}
}

// patchTo returns the patch that turns d into next, or nil if their content is equal. If elementwise is true, the patch
// describes lists element by element. Otherwise it is a JSON Merge Patch (RFC 7386), which replaces whole lists.
func (d *document) patchTo(next *document, elementwise bool) (json.RawMessage, error) {
	switch {
	case next.unchangedFrom == d, bytes.Equal(d.content, next.content):
		return nil, nil
	case elementwise:
		return json.Marshal(elementwisePatch(d.jsonValue, next.jsonValue))
	}
	return json.Marshal(mergePatch(d.jsonValue, next.jsonValue))
}
