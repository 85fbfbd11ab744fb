package workspace

import (
	_ "embed"
	"encoding/json"
	"sync"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// suggestedFile holds the suggested retention periods. The web client also reads it, to offer them to new departments.
//
//go:embed suggested.json
var suggestedFile []byte

// Suggestion is a set of recommended retention periods, with their legal basis, that a department can accept in one
// step. docs/data-protection.md explains them.
type Suggestion struct {
	// Basis is the legal basis of the retention periods.
	Basis string
	// Months is the recommended retention period in months, keyed by the kind of data, such as "PERSONAL_DATA_PEOPLE".
	Months map[string]uint32
}

// For returns the suggested retention period for a kind of data, in months.
func (s Suggestion) For(data eventv1.PersonalData) uint32 { return s.Months[data.String()] }

// Suggested returns the suggested retention periods for personal data. It panics if the embedded file is invalid.
var Suggested = sync.OnceValue(func() (s Suggestion) {
	if err := json.Unmarshal(suggestedFile, &s); err != nil {
		panic("workspace: parse the embedded suggested retention periods: " + err.Error())
	}
	return s
})
