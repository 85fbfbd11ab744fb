package feedcall

import (
	"encoding/json"
	"regexp"
	"strconv"
)

// This file reads the position that a follower of a feed sends back. A CloudEvent's sequence has leading zeros,
// which a JSON number cannot have.

var paddedCursor = regexp.MustCompile(`("after"\s*:\s*")0+(\d+")`)

// UnpadCursor removes the leading zeros from the field "after" of a request in JSON.
func UnpadCursor(request []byte) []byte { return paddedCursor.ReplaceAll(request, []byte("$1$2")) }

// ParseCursor returns the cursor of a request such as {"after":"17"}, or 0 if it has none.
func ParseCursor(request []byte) (uint64, error) {
	var body struct {
		After json.Number `json:"after"`
	}
	if err := json.Unmarshal(UnpadCursor(request), &body); err != nil || body.After == "" {
		return 0, err
	}
	return strconv.ParseUint(body.After.String(), 10, 63) // SQLite's integers are signed
}
