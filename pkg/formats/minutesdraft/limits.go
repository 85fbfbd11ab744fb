package minutesdraft

import (
	"strconv"

	"tavolo/pkg/domain/decider"
)

// Limits of a document. docs/minutes.md states them.
const (
	MaxBytes         = 8 << 20  // the size of a file; enough for a hundred pages with a few pictures
	maxUnpackedBytes = 64 << 20 // the size of one decompressed part of a file
	maxTextLength    = 200_000  // characters: about a hundred full pages
	maxPages         = 200
	maxRows          = 20_000
	maxColumns       = 200
)

// The errors for unreadable files. The catalogue's message for each code tells the user what to do instead.
var (
	errBroken    = decider.Refuse("draft/broken")
	errEncrypted = decider.Refuse("draft/encrypted")
	errOldOffice = decider.Refuse("draft/old-office")
	errPicture   = decider.Refuse("draft/picture")
	errNoText    = decider.Refuse("draft/no-text")
	errFileType  = decider.Refuse("draft/kind")

	errHiddenRows    = decider.Refuse("draft/hidden-rows")
	errOnlySignature = decider.Refuse("draft/only-signature")
)

// TooLarge returns the error for a file, or a decompressed part of one, that exceeds its limit. Both sizes are in
// bytes; the error states them in megabytes.
func TooLarge(size, limit int) error {
	const megabyte = 1 << 20

	sizeMB, limitMB := (size+megabyte-1)>>20, limit>>20 // the size is rounded up
	return decider.Refuse("draft/too-large", "found", strconv.Itoa(sizeMB), "most", strconv.Itoa(limitMB))
}

func mistakeInLine(line int) error {
	return decider.Refuse("draft/mistake-in-line", "line", strconv.Itoa(line))
}

func tooManyPages(found int) error {
	return decider.Refuse("draft/too-long", "found", strconv.Itoa(found), "most", strconv.Itoa(maxPages))
}

func tooManyCharacters(found int) error {
	return decider.Refuse("draft/too-many-characters", "found", strconv.Itoa(found), "most", strconv.Itoa(maxTextLength))
}

// checkTableSize returns an error if a table has too many rows or columns. The file readers stop just beyond these
// limits, so this check also detects a table that they truncated.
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
