package minutesfile

import (
	"encoding/json"
	"fmt"
)

// recordedJSON is the form in which the views service sends a Recorded to the importer.
type recordedJSON struct {
	*recordedFields
	Session json.RawMessage `json:",omitempty"` // encoded as a minutes file
}

// recordedFields has the fields of Recorded without its methods for JSON.
type recordedFields Recorded

// MarshalJSON encodes r, so that it can be sent to the importer.
func (r *Recorded) MarshalJSON() ([]byte, error) {
	payload := recordedJSON{recordedFields: (*recordedFields)(r)}
	if r.Session != nil {
		payload.Session = JSON(r.Session)
	}

	return json.Marshal(payload)
}

// UnmarshalJSON decodes the output of MarshalJSON. It does not validate the session, which is already in the event log.
func (r *Recorded) UnmarshalJSON(data []byte) error {
	state := recordedJSON{recordedFields: (*recordedFields)(r)}
	if err := json.Unmarshal(data, &state); err != nil {
		return fmt.Errorf("decode the JSON snapshot of a meeting's state in the event log: %w", err)
	}

	if len(state.Session) == 0 {
		return nil
	}

	parser := &reader{fileName: "recorded"}
	root := parser.readTree(state.Session)
	if root == nil {
		return parser.err()
	}

	session := fileCodec.read(parser, root)
	r.Session = &session
	return parser.err()
}
