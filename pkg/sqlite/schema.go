package sqlite

// Each file stores a fingerprint of the schema that created it in user_version, so schemas are never guessed. A
// view with another schema is rebuilt; a store with another schema needs a migration written for it.

import (
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"tavolo/pkg/decider"
)

// applySchema creates the tables in an empty file, accepts a file with the same schema, and refuses any other.
func applySchema(tx *sql.Tx, schema string) error {
	want := fingerprint(schema)
	var have, tables int64
	if err := tx.QueryRow("PRAGMA user_version").Scan(&have); err != nil {
		return err
	}
	if have == want {
		return nil
	}
	if err := tx.QueryRow("SELECT count(*) FROM sqlite_master").Scan(&tables); err != nil {
		return err
	}
	if have != 0 || tables != 0 {
		return decider.Refuse("sqlite/other-schema", "have", strconv.FormatInt(have, 10), "want", strconv.FormatInt(want, 10))
	}

	if _, err := tx.Exec(schema); err != nil {
		return fmt.Errorf("schema: %w", err)
	}

	_, err := tx.Exec(fmt.Sprintf("PRAGMA user_version = %d", want))
	return err
}

var comment = regexp.MustCompile(`--[^\n]*`)

// fingerprint returns a positive 31-bit number for a schema. It ignores comments and spacing, so that editing a
// comment changes nothing.
func fingerprint(schema string) int64 {
	bare := strings.Join(strings.Fields(comment.ReplaceAllString(schema, " ")), " ")
	sum := sha256.Sum256([]byte(bare))
	return int64(binary.BigEndian.Uint32(sum[:4])>>1) | 1
}
