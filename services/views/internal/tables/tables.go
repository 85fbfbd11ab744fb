// Package tables contains what the writer and the readers of a workspace's database share: the schema, helpers for SQL
// statements, and the replay of stored commits. Names and texts are stored only encrypted.
package tables

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
)

// Schema creates the tables of one workspace.
//
//go:embed schema.sql
var Schema string

// foldVersion must be increased whenever a code change makes the same log produce different rows. Databases of another
// version are rebuilt, as after a change of the schema.
const foldVersion = 39

// ProjectionName is the name under which a workspace's only projection stores its position in the event log.
const ProjectionName = "record"

// Path returns the path of a database file. name is usually the id of the workspace.
func Path(dir, name string) string { return filepath.Join(dir, name+".db") }

// Open opens the SQLite database with a workspace's read model, and creates it if it does not exist.
func Open(dir, name string) (*sqlite.DB, error) {
	// foldVersion is the version of the projection code. An SQL view makes it part of the schema, so that a database
	// from another version is detected as a schema mismatch.
	versionSQL := "CREATE VIEW fold AS SELECT " + strconv.Itoa(foldVersion) + " AS version;\n"
	return sqlite.Open(Path(dir, name), sqlite.Options{Schema: Schema + versionSQL})
}

// Remove deletes a database file together with its write-ahead log and its shared-memory file.
func Remove(dir, name string) error {
	var errs error
	for _, suffix := range []string{"", "-wal", "-shm"} {
		if err := os.Remove(Path(dir, name) + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			errs = errors.Join(errs, fmt.Errorf("remove database file: %w", err))
		}
	}

	return errs
}

// Position returns the sequence of the last commit that the tables contain. It returns sql.ErrNoRows if they contain
// none.
func Position(ctx context.Context, db sqlq.Querier, workspace string) (seq uint64, err error) {
	const query = `SELECT seq FROM projection_position WHERE view = ? AND workspace = ?`
	err = sqlq.On(ctx, db).Query(query, ProjectionName, workspace).Scan(&seq)
	return seq, err
}

// GroupRole is the role that a stakeholder group had in a decision, such as being consulted, and the reason for that
// role. The tables "ledger" and "tally" store it.
type GroupRole struct {
	Role   role.Role
	Reason role.Reason
}

// MonthNumber returns the number of months from January of the year 0 to the given time, in Italy.
func MonthNumber(unixMilli int64) int64 {
	t := evidence.MonthStart(time.UnixMilli(unixMilli))
	return int64(t.Year())*12 + int64(t.Month()) - 1
}

// MonthStart is the inverse of MonthNumber. It returns the first moment of the month, in unix ms.
func MonthStart(month int64) int64 {
	year, monthOfYear := int(month/12), time.Month(month%12+1)
	return time.Date(year, monthOfYear, 1, 0, 0, 0, 0, italy.Zone).UnixMilli()
}
