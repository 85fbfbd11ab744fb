package audience

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
)

// GeneratedShortID matches the short ids that Tavolo generates. People who joined by invitation get "t" and a number.
// People whom a facilitator added get "p-" and random hex digits. web/client/src/parts/people.tsx has the same pattern.
var GeneratedShortID = regexp.MustCompile(`^(?:t(\d+)|p-([0-9a-f]{4})[0-9a-f]{6})$`)

// NeutralShortID returns the short id that stands in for a name which its owner withholds. One that a minutes file or a
// program chose often begins with her side, as "u4" does, so it is replaced by one that looks generated.
func NeutralShortID(participant, shortID string) string {
	if shortID == "" || GeneratedShortID.MatchString(shortID) {
		return shortID
	}
	hash := sha256.Sum256([]byte("short id " + participant))
	return "p-" + hex.EncodeToString(hash[:5])
}
