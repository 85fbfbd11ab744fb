package requeststage

import (
	"strings"

	"tavolo/pkg/text/markedtext"
)

// Management is the Addressee of every request that names no other body.
const Management = ""

// Addressee returns a key that the requests of one letter share. A body whose name is missing or has a gap could be
// any, so its request gets a letter of its own.
func Addressee(requestID string, isOtherBody bool, body string) string {
	name := strings.ToLower(strings.Join(strings.Fields(body), " "))
	switch {
	case !isOtherBody:
		return Management
	case name == "" || strings.Contains(name, markedtext.Ellipsis):
		return requestID
	}
	return name
}
