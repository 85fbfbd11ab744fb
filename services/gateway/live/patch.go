package live

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// queryResult is one version of a query's response, prepared for diffing and for sending to WebSocket clients.
type queryResult struct {
	response  proto.Message
	jsonValue map[string]any // response as generic JSON values; numbers are json.Number
	jsonSize  int            // approximate size of the JSON in bytes
	// content is the binary encoding of response without its readTimeFields. It is used to detect changes, because
	// comparing bytes is ten times faster than comparing messages.
	content []byte
	// sequence is the event log sequence that the response reports. The response includes that commit and possibly
	// later ones. hasSequence is false if the response type has no sequence field.
	sequence    uint64
	hasSequence bool
	// identicalPrevious is the previous version of this result if both have the same content, and otherwise nil.
	identicalPrevious *queryResult
	// erasureCount changes whenever a text or a name is erased (see countErasures). Older patches must then be
	// dropped, because they may contain the erased data.
	erasureCount int
}

// readTimeFields lists the response fields that only say when the data was read. Comparisons ignore them.
var readTimeFields = []protoreflect.Name{"sequence", "as_of"}

// To save time, the unchanged parts of the previous version's JSON are reused.
func newQueryResult(response proto.Message, previous *queryResult) (*queryResult, error) {
	result := &queryResult{response: response, erasureCount: countErasures(response)}
	message := response.ProtoReflect()
	sequenceField := message.Descriptor().Fields().ByName("sequence")
	if sequenceField != nil && sequenceField.Kind() == protoreflect.Uint64Kind {
		result.sequence, result.hasSequence = message.Get(sequenceField).Uint(), true
	}

	// Leave out the fields that only say when the data was read, so that equal data has equal content.
	stripped := proto.Clone(response)
	clearReadTimeFields(stripped.ProtoReflect())

	var err error
	if result.content, err = (proto.MarshalOptions{Deterministic: true}).Marshal(stripped); err != nil {
		return nil, fmt.Errorf("marshal a query response to compare it with its previous version: %w", err)
	}

	isUnchanged := previous != nil && previous.sequence <= result.sequence &&
		bytes.Equal(previous.content, result.content)
	if isUnchanged {
		result.identicalPrevious = previous
		result.jsonValue, result.response, result.jsonSize = previous.jsonValue, previous.response, previous.jsonSize
		return result, nil
	}

	var previousMessage protoreflect.Message
	var previousJSON map[string]any
	if previous != nil && previous.response.ProtoReflect().Descriptor() == message.Descriptor() {
		previousMessage, previousJSON = previous.response.ProtoReflect(), previous.jsonValue
	}
	if result.jsonValue, err = messageToJSON(message, previousMessage, previousJSON); err != nil {
		return nil, err
	}

	if previousMessage != nil {
		// Avoid encoding the JSON: assume that it grew as much as the binary encoding. The 1 prevents division by zero.
		result.jsonSize = previous.jsonSize * (len(result.content) + 1) / (len(previous.content) + 1)
	} else {
		result.jsonSize = len(result.json())
	}

	return result, nil
}

func (d *queryResult) json() json.RawMessage {
	data, err := reply.EncodeJSON(d.response)
	if err != nil {
		panic("gateway: encode snapshot: " + err.Error()) // unreachable: d.jsonValue was built from the same message
	}
	return data
}

// countErasures counts the text corrections, the removed texts and the nameless participants in a response. When this
// number changes, personal data may have been erased, so patches from before the change must not be replayed.
func countErasures(response proto.Message) (count int) {
	var participants []*apiv1.ParticipantView
	switch view := response.(type) {
	case *apiv1.InitiativeView:
		participants = slices.Concat(view.Participants, view.Guests)
	case *apiv1.SessionView:
		participants = slices.Concat(view.Seats, view.Guests)
		for _, item := range view.Items {
			for _, contribution := range slices.Concat(item.FromCalledOff, item.Contributions) {
				count += int(contribution.Corrections)
				if contribution.WordsGone != apiv1.WordsGone_WORDS_GONE_UNSPECIFIED {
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
func (d *queryResult) patchTo(next *queryResult, elementwise bool) (json.RawMessage, error) {
	switch {
	case next.identicalPrevious == d, bytes.Equal(d.content, next.content):
		return nil, nil
	case elementwise:
		return json.Marshal(elementwisePatch(d.jsonValue, next.jsonValue))
	}
	return json.Marshal(mergePatch(d.jsonValue, next.jsonValue))
}
