package sqlite

// Each database stores a fingerprint of its schema in PRAGMA user_version, so that a different schema is always
// detected. A view with a different schema is rebuilt. Any other database needs a migration.

import (
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"fmt"
	"regexp"
	"strings"

	"tavolo/pkg/domain/decider"
)

// applySchema creates the tables in an empty database. It does nothing if the database already has the same schema, and
// fails with the code sqlite/other-schema if it has a different one.
func applySchema(tx *sql.Tx, schema string) error {
	wantFingerprint := fingerprint(schema)
	var storedFingerprint, tableCount int64
	if err := tx.QueryRow("PRAGMA user_version").Scan(&storedFingerprint); err != nil {
		return fmt.Errorf("read schema version: %w", err)
	}
	if storedFingerprint == wantFingerprint {
		return checkTables(tx, schema)
	}

	if err := tx.QueryRow("SELECT count(*) FROM sqlite_master").Scan(&tableCount); err != nil {
		return fmt.Errorf("count tables: %w", err)
	}
	if storedFingerprint != 0 || tableCount != 0 {
		return decider.Refuse("sqlite/other-schema",
			"have", fmt.Sprint(storedFingerprint), "want", fmt.Sprint(wantFingerprint))
	}

	if _, err := tx.Exec(schema); err != nil {
		return fmt.Errorf("create tables: %w", err)
	}

	_, err := tx.Exec(fmt.Sprintf("PRAGMA user_version = %d", wantFingerprint))
	return err
}

var (
	sqlCommentPattern      = regexp.MustCompile(`--[^\n]*`)
	tableDefinitionPattern = regexp.MustCompile(`CREATE TABLE (?:IF NOT EXISTS )?([^;]*[^; ])`)
)

// checkTables finds a flipped bit in the stored definition of a table, such as in the name of a column. SQLite's
// integrity check accepts that, and only the statements that use the column fail.
func checkTables(tx *sql.Tx, schema string) error {
	var stored string
	const query = `SELECT coalesce(group_concat(sql, char(10)), '') FROM sqlite_schema WHERE type = 'table'`
	if err := tx.QueryRow(query).Scan(&stored); err != nil {
		return fmt.Errorf("read definitions of tables: %w", err)
	}

	stored = normalize(stored)
	for _, definition := range tableDefinitionPattern.FindAllStringSubmatch(normalize(schema), -1) {
		if !strings.Contains(stored, "CREATE TABLE "+definition[1]) {
			return errIntegrityCheck
		}
	}
	return nil
}

// normalize removes SQL comments and collapses spacing.
func normalize(statements string) string {
	return strings.Join(strings.Fields(sqlCommentPattern.ReplaceAllString(statements, " ")), " ")
}

// fingerprint hashes a schema to a positive 31-bit number. It ignores SQL comments and spacing.
func fingerprint(schema string) int64 {
	sum := sha256.Sum256([]byte(normalize(schema)))
	first31Bits := binary.BigEndian.Uint32(sum[:4]) >> 1
	return int64(first31Bits) | 1 // never 0, which marks a new file
}
