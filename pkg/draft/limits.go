package draft

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/decider"
)

// Limits of a document. docs/minutes.md states them.
const (
	MaxBytes    = 8 << 20  // of a file: a hundred pages with a few pictures
	maxUnpacked = 64 << 20 // bytes of an unpacked part
	maxText     = 200_000  // characters: about a hundred full pages
	maxPages    = 200      // of a PDF
	maxRows     = 20_000   // of a table
	maxColumns  = 200
)

// Refusals. Their messages say what to do instead.
var (
	errBroken    = decider.Refuse("draft/broken")
	errEncrypted = decider.Refuse("draft/encrypted")
	errOldOffice = decider.Refuse("draft/old-office")
	errPicture   = decider.Refuse("draft/picture")
	errNoText    = decider.Refuse("draft/no-text")
	errKind      = decider.Refuse("draft/kind")
)

// TooLarge refuses a file because of its size, packed or unpacked, in bytes.
func TooLarge(found, most int) error {
	return decider.Refuse("draft/too-large", "found", strconv.Itoa((found+1<<20-1)>>20), "most", strconv.Itoa(most>>20))
}

func tooManyPages(found int) error {
	return decider.Refuse("draft/too-long", "found", strconv.Itoa(found), "most", strconv.Itoa(maxPages))
}

func tooManyCharacters(found int) error {
	return decider.Refuse("draft/too-many-characters", "found", strconv.Itoa(found), "most", strconv.Itoa(maxText))
}

// checkTableSize refuses a table with too many rows or columns. The readers of files stop only after they have passed
// one of these limits.
func checkTableSize(rows [][]string) error {
	if len(rows) > maxRows {
		return decider.Refuse("draft/too-many-rows", "found", strconv.Itoa(len(rows)), "most", strconv.Itoa(maxRows))
	}

	for i, row := range rows {
		if len(row) > maxColumns {
			return decider.Refuse("draft/too-many-columns",
				"found", strconv.Itoa(len(row)), "line", strconv.Itoa(i+1), "most", strconv.Itoa(maxColumns))
		}
	}

	return nil
}

// Said encodes a refusal of Read for another process, which decodes it with Refusal. It returns "" for other errors.
func Said(err error) string {
	var refusal *decider.Refusal
	if !errors.As(err, &refusal) {
		return ""
	}

	fields := []string{refusal.Code}
	for _, name := range slices.Sorted(maps.Keys(refusal.Args)) {
		fields = append(fields, name, refusal.Args[name])
	}

	return strings.Join(fields, " ")
}

// Refusal decodes the output of Said. It returns nil if the code is unknown.
func Refusal(said string) error {
	// The code is followed by pairs of a name and a value, sorted by name.
	fields := append(strings.Fields(said), make([]string, 7)...)
	code, first, second := fields[0], fields[2], fields[4]

	switch code {
	case "draft/too-large":
		return decider.Refuse("draft/too-large", "found", first, "most", second)
	case "draft/too-long":
		return decider.Refuse("draft/too-long", "found", first, "most", second)
	case "draft/too-many-characters":
		return decider.Refuse("draft/too-many-characters", "found", first, "most", second)
	case "draft/too-many-rows":
		return decider.Refuse("draft/too-many-rows", "found", first, "most", second)
	case "draft/too-many-columns":
		return decider.Refuse("draft/too-many-columns", "found", first, "line", second, "most", fields[6])
	}

	for _, refusal := range []*decider.Refusal{errBroken, errEncrypted, errOldOffice, errPicture, errNoText, errKind} {
		if refusal.Code == code {
			return refusal
		}
	}

	return nil
}
