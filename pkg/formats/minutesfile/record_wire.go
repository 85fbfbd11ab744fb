package minutesfile

import (
	"bytes"
	"encoding/json"
	"fmt"

	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/text/markedtext"
)

// loggedStateJSON is the JSON form of the type Recorded, which holds what the event log already has about a meeting.
// The views service sends it to the importer. See Recorded for details of the fields.
type loggedStateJSON struct {
	Department *Department
	Initiative *Initiative
	Members    map[string]Member            // the working group's members, by short id
	Items      map[string]Item              // agenda items, by short id
	Session    json.RawMessage              `json:",omitempty"` // encoded as a minutes file
	Frozen     map[string]map[string]Member // voters when voting opened, by decision id and voter id
	Unfinished []string                     `json:",omitempty"` // ids of the decisions that an export omits
	Unsaid     map[string][]int             `json:",omitempty"` // item id -> indexes of redacted contributions
	Mended     map[string][]int             `json:",omitempty"` // item id -> indexes of edited contributions

	StandingRules []json.RawMessage `json:",omitempty"`
	Decided       []string          `json:",omitempty"` // ids of all the group's decisions

	FixedSources map[string][]string `json:",omitempty"` // item id -> questionnaires that an import must not change
	HeldHere     []string            `json:",omitempty"` // ids of the decisions voted on live, not imported
	Places       []workspace.Place   `json:",omitempty"` // history of the regions that the department belonged to

	Notes         map[string][]RecordedParagraph `json:",omitempty"`
	MarkedNotes   map[string]markedtext.Text     `json:",omitempty"`
	Acts          map[string]ActOrigins          `json:",omitempty"`
	OnlyMentioned []string                       `json:",omitempty"`
	MarkedNames   []markedtext.Person            `json:",omitempty"`
	MarkedTexts   []markedtext.Text              `json:",omitempty"`
	AsApproved    *Recorded                      `json:",omitempty"`

	Replaced        map[string][]replacedDescription `json:",omitempty"`
	FormerGroups    []formerGroup                    `json:",omitempty"`
	OutdatedNames   []string                         `json:",omitempty"`
	AppliedCharters map[string]appliedCharter        `json:",omitempty"`
	SecretOutcomes  map[string]Outcome               `json:",omitempty"`
	Overruling      map[string]Outcome               `json:",omitempty"`
	PastErasures    PastErasures                     `json:",omitzero"`
}

// MarshalJSON encodes r, including its unexported fields, so that it can be sent to the importer. It copies the fields
// one to one; loggedStateJSON explains their names. Places is the published JSON name of regionHistory.
func (r *Recorded) MarshalJSON() ([]byte, error) {
	payload := loggedStateJSON{
		Department: r.Department, Initiative: r.Initiative, Members: r.Members, Items: r.Items, Frozen: r.Frozen,
		Unfinished: r.NotExported, Unsaid: r.Unsaid, Mended: r.Mended, StandingRules: r.StandingRules, Decided: r.Decided,
		FixedSources: r.FixedSources, HeldHere: r.HeldHere, Places: r.regionHistory, Notes: r.Notes,
		Acts: r.Acts, OnlyMentioned: r.OnlyMentioned, MarkedNames: r.MarkedNames, AsApproved: r.AsApproved,
		MarkedTexts: r.MarkedTexts, MarkedNotes: r.MarkedNotes, Replaced: r.replacedDescriptions,
		FormerGroups: r.formerGroups, AppliedCharters: r.appliedCharters, OutdatedNames: r.outdatedNames,
		SecretOutcomes: r.SecretOutcomes, Overruling: r.OverrulingOutcomes, PastErasures: r.PastErasures,
	}

	if r.Session != nil {
		var sessionJSON bytes.Buffer
		if err := Write(&sessionJSON, r.Session, "json"); err != nil {
			return nil, err
		}
		payload.Session = sessionJSON.Bytes()
	}

	return json.Marshal(payload)
}

// UnmarshalJSON decodes the output of MarshalJSON. It copies the fields one to one; loggedStateJSON explains their
// names. It does not validate the session, which is already in the event log.
func (r *Recorded) UnmarshalJSON(data []byte) error {
	var state loggedStateJSON
	if err := json.Unmarshal(data, &state); err != nil {
		return fmt.Errorf("decode the JSON snapshot of a meeting's state in the event log: %w", err)
	}

	*r = Recorded{
		Department: state.Department, Initiative: state.Initiative, Members: state.Members, Items: state.Items,
		Frozen: state.Frozen, NotExported: state.Unfinished, Unsaid: state.Unsaid, Mended: state.Mended,
		StandingRules: state.StandingRules, Decided: state.Decided, FixedSources: state.FixedSources,
		HeldHere: state.HeldHere, regionHistory: state.Places, Notes: state.Notes, AsApproved: state.AsApproved,
		Acts: state.Acts, OnlyMentioned: state.OnlyMentioned, MarkedNames: state.MarkedNames, MarkedTexts: state.MarkedTexts,
		MarkedNotes: state.MarkedNotes, replacedDescriptions: state.Replaced,
		formerGroups: state.FormerGroups, appliedCharters: state.AppliedCharters, outdatedNames: state.OutdatedNames,
		SecretOutcomes: state.SecretOutcomes, OverrulingOutcomes: state.Overruling, PastErasures: state.PastErasures,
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
