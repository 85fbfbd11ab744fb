package tables

import (
	"encoding/binary"
	"io"
	"os"
)

// The offsets in the header of an SQLite file, each with the highest value that SQLite writes.
const (
	writeVersionAt, maxWriteVersion = 18, 2
	schemaFormatAt, maxSchemaFormat = 44, 4
)

// HasDamagedHeader finds the damage that SQLite takes for a newer format, which it refuses to open or to write. Call it
// before Open, because closing a file releases all locks that the process has on it.
func HasDamagedHeader(dir, workspaceID string) bool {
	file, err := os.Open(Path(dir, workspaceID))
	if err != nil { // Open creates the file, or reports the cause
		return false
	}
	defer file.Close()

	var header [schemaFormatAt + 4]byte
	if _, err := io.ReadFull(file, header[:]); err != nil {
		return false
	}
	return header[writeVersionAt] > maxWriteVersion || binary.BigEndian.Uint32(header[schemaFormatAt:]) > maxSchemaFormat
}
