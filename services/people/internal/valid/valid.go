// Package valid checks the ids, hashes and names in requests to the people service.
package valid

import (
	"crypto/sha256"
	"strconv"
	"time"
	"unicode/utf8"
	"uuid"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/usertext"
)

const (
	// MaxIDBytes is the maximum length of a workspace id, initiative id, field name or short id.
	MaxIDBytes = 200
	// MaxItems is the maximum number of texts, short ids or pages in a request. A request of this size delays other
	// requests by less than 0.2 s.
	MaxItems = 5_000
	// maxNameCharacters is the maximum length of the name of a person or a token.
	maxNameCharacters = 80
	// maxGrantLifetime is how far in the future the expiry of a permission may be: two years.
	maxGrantLifetime = 2 * 366 * 24 * time.Hour
)

// ErrMalformed is the error for a malformed request, which only a faulty gateway would send.
var ErrMalformed error = decider.Refuse("people/request-unreadable")

// Malformed returns the error for an invalid id. The error does not quote the id, because it may be a person's name.
// position is the id's position in a list, counted from 1, or 0 if the id is not in a list.
func Malformed(field string, position int) error {
	if position == 0 {
		return decider.Refuse("people/id-malformed", "what", field)
	}
	return decider.Refuse("people/id-malformed", "what", field, "number", strconv.Itoa(position))
}

// ID reports whether s is neither empty nor too long for an id.
func ID(s string) bool { return s != "" && len(s) <= MaxIDBytes }

// UUID reports whether s is a UUID in canonical form and lower case.
func UUID(s string) bool {
	id, err := uuid.Parse(s)
	return err == nil && id.String() == s
}

// IsSHA256 reports whether b has the length of a SHA-256 hash.
func IsSHA256(b []byte) bool { return len(b) == sha256.Size }

// Name normalizes the name of a person or an API token to one trimmed line. It fails with account/name-missing or
// account/name-too-long.
func Name(name string) (string, error) {
	line := usertext.Line(name)
	if line == "" || !utf8.ValidString(name) {
		return "", decider.Refuse("account/name-missing")
	}
	if excessCharacters := usertext.Excess(line, maxNameCharacters); excessCharacters > 0 {
		return "", decider.Refuse("account/name-too-long", "over", strconv.Itoa(excessCharacters))
	}

	return line, nil
}

// CheckGrantExpiry validates the last day of a permission, and returns it in Unix seconds, or 0 if expiresAt is nil. If
// expiresAt is in the past or more than two years ahead, it fails with the error code account/last-day.
func CheckGrantExpiry(expiresAt *timestamppb.Timestamp, now time.Time) (int64, error) {
	if expiresAt == nil {
		return 0, nil
	}
	lifetime := expiresAt.AsTime().Sub(now)
	if expiresAt.CheckValid() != nil || lifetime <= 0 || lifetime > maxGrantLifetime {
		return 0, decider.Refuse("account/last-day")
	}
	return expiresAt.AsTime().Unix(), nil
}
