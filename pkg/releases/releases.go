// Package releases records which counts of people have been published, so that an earlier and a later publication
// cannot be combined to reveal more than each alone (package disclosure, "a table that is published again").
//
// The records are in releases.db in the data folder. A server and a command may open it at the same time. It
// cannot be rebuilt from the log, and deleting it disables the protection against earlier publications.
//
// The file contains counts and the names of their cells, including hidden counts, so it is as confidential as the
// log.
package releases

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"path/filepath"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/sqlite"
)

const schema = `
CREATE TABLE IF NOT EXISTS release (
  name  TEXT NOT NULL,                  -- of the table
  cells TEXT NOT NULL,                  -- JSON, in the order of the table; a release that says the same again adds nothing
  PRIMARY KEY (name, cells)
) STRICT, WITHOUT ROWID;`

// Store is the database of publications.
type Store struct{ db *sqlite.DB }

// Open opens the database in a data folder.
func Open(dir string) (*Store, error) {
	db, err := sqlite.Open(filepath.Join(dir, "releases.db"), sqlite.Options{Schema: schema, Durable: true})
	if err != nil {
		return nil, err
	}
	return &Store{db}, nil
}

func (s *Store) Close() error { return s.db.Close() }

// Table is a table of counts of people with a stable name.
type Table struct {
	Name   string
	Counts *disclosure.Table
	// AsIs means that another rule, such as disclosure.Vote, has already decided what to show, so Publish hides no
	// further cells.
	AsIs bool
	// Threshold replaces the one of the call. 0: it applies.
	Threshold int
}

// publishedTable is the stored form of a published table.
type publishedTable struct {
	Names []string          `json:"names"`
	Cells []disclosure.Cell `json:"cells"`
}

// Publish hides counts below a threshold and records the tables as published, all or none. Call it before
// releasing any data. If a table together with an earlier publication would reveal too much, it records nothing
// and refuses (disclosure/difference, disclosure/other-table).
func (s *Store) Publish(ctx context.Context, tables []Table, threshold int) ([]*disclosure.Table, error) {
	var shown []*disclosure.Table
	err := s.db.Write(ctx, func(tx *sql.Tx) error {
		shown = nil
		for _, t := range tables {
			earlier, err := earlierOf(ctx, tx, t.Name)
			if err != nil {
				return err
			}

			p, threshold := t.Counts, cmp.Or(t.Threshold, threshold)
			if t.AsIs {
				err = disclosure.Compare(t.Counts, earlier, threshold)
			} else {
				p, err = disclosure.Next(t.Counts, earlier, threshold)
			}

			if err != nil {
				return err
			}

			cells, err := json.Marshal(publishedTable{p.Names, p.Cells})
			if err != nil {
				return err
			}

			if _, err := tx.ExecContext(ctx, `INSERT OR IGNORE INTO release (name, cells) VALUES (?, ?)`, t.Name, string(cells)); err != nil {
				return err
			}

			shown = append(shown, p)
		}

		return nil
	})

	return shown, err
}

func earlierOf(ctx context.Context, tx *sql.Tx, name string) ([]*disclosure.Table, error) {
	rows, err := tx.QueryContext(ctx, `SELECT cells FROM release WHERE name = ?`, name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var all []*disclosure.Table
	for rows.Next() {
		var cells string
		if err := rows.Scan(&cells); err != nil {
			return nil, err
		}
		var w publishedTable
		if err := json.Unmarshal([]byte(cells), &w); err != nil {
			return nil, err
		}
		all = append(all, &disclosure.Table{Names: w.Names, Cells: w.Cells})
	}

	return all, rows.Err()
}
