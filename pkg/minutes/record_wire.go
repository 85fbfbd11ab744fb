package minutes

import (
	"bytes"
	"encoding/json"
	"fmt"

	"tavolo/pkg/domain/workspace"
)

// recordedWire is the JSON form in which the views service sends a Recorded to the importer. See Recorded for the
// meaning of the fields.
type recordedWire struct {
	Department *Department
	Initiative *Initiative
	Members    map[string]Member
	Items      map[string]Item
	Session    json.RawMessage `json:",omitempty"` // encoded as a minutes file
	Frozen     map[string]map[string]Member
	Unfinished []string         `json:",omitempty"`
	Unsaid     map[string][]int `json:",omitempty"` // contributions whose text was withdrawn, hidden or withheld
	Mended     map[string][]int `json:",omitempty"` // contributions whose text was corrected

	StandingRules []json.RawMessage `json:",omitempty"`
	Decided       []string          `json:",omitempty"`

	FixedSources map[string][]string `json:",omitempty"`
	HeldHere     []string            `json:",omitempty"` // decisions that were voted on live in Tavolo
	Places       []workspace.Place   `json:",omitempty"` // the department's regions over time
}

// MarshalJSON encodes r, including its unexported fields, so that it can be sent to the importer.
func (r *Recorded) MarshalJSON() ([]byte, error) {
	wire := recordedWire{
		Department: r.Department, Initiative: r.Initiative, Members: r.Members, Items: r.Items, Frozen: r.Frozen,
		Unfinished: r.Unfinished, Unsaid: r.Unsaid, Mended: r.Mended, StandingRules: r.StandingRules, Decided: r.Decided,
		FixedSources: r.FixedSources, HeldHere: r.HeldHere, Places: r.regionHistory,
	}

	if r.Session != nil {
		var sessionJSON bytes.Buffer
		if err := Write(&sessionJSON, r.Session, "json"); err != nil {
			return nil, err
		}
		wire.Session = sessionJSON.Bytes()
	}

	return json.Marshal(wire)
}

// UnmarshalJSON decodes the output of MarshalJSON. It does not validate the session, which is already recorded.
func (r *Recorded) UnmarshalJSON(data []byte) error {
	var wire recordedWire
	if err := json.Unmarshal(data, &wire); err != nil {
		return fmt.Errorf("decode the JSON of a recorded session: %w", err)
	}

	*r = Recorded{
		Department: wire.Department, Initiative: wire.Initiative, Members: wire.Members, Items: wire.Items,
		Frozen: wire.Frozen, Unfinished: wire.Unfinished, Unsaid: wire.Unsaid, Mended: wire.Mended,
		StandingRules: wire.StandingRules, Decided: wire.Decided, FixedSources: wire.FixedSources, HeldHere: wire.HeldHere,
		regionHistory: wire.Places,
	}

	if len(wire.Session) == 0 {
		return nil
	}

	// The session is encoded as a minutes file.
	parser := &reader{fileName: "recorded"}
	root := parser.readTree(wire.Session)
	if root == nil {
		return parser.err()
	}

	session := fileKeyTable.read(parser, root)
	r.Session = &session
	return parser.err()
}
