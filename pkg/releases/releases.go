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
	"fmt"
	"path/filepath"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/sqlite"
)

const schema = `
CREATE TABLE IF NOT EXISTS release (
  name  TEXT NOT NULL,                  -- of the table
  cells TEXT NOT NULL,                  -- JSON, in the order of the table; an identical release adds nothing
  PRIMARY KEY (name, cells)
) STRICT, WITHOUT ROWID;`

// Store is the database of publications.
type Store struct{ db *sqlite.DB }

// Open opens the database in a data folder.
func Open(dir string) (*Store, error) {
	db, err := sqlite.Open(filepath.Join(dir, "releases.db"), sqlite.Options{Schema: schema, Durable: true})
	if err != nil {
		return nil, fmt.Errorf("open releases database: %w", err)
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
	// Threshold overrides the threshold passed to Publish, unless it is 0.
	Threshold int
}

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
		for _, table := range tables {
			earlier, err := loadPublications(ctx, tx, table.Name)
			if err != nil {
				return fmt.Errorf("load earlier publications: %w", err)
			}

			threshold := cmp.Or(table.Threshold, threshold)
			protected := table.Counts
			if table.AsIs {
				err = disclosure.Compare(table.Counts, earlier, threshold)
			} else {
				protected, err = disclosure.Next(table.Counts, earlier, threshold)
			}
			if err != nil {
				return err
			}

			cells, err := json.Marshal(publishedTable{Names: protected.Names, Cells: protected.Cells})
			if err != nil {
				return fmt.Errorf("encode publication: %w", err)
			}

			const insert = `INSERT OR IGNORE INTO release (name, cells) VALUES (?, ?)`
			if _, err := tx.ExecContext(ctx, insert, table.Name, string(cells)); err != nil {
				return fmt.Errorf("record publication: %w", err)
			}

			shown = append(shown, protected)
		}

		return nil
	})

	return shown, err
}

func loadPublications(ctx context.Context, tx *sql.Tx, name string) (tables []*disclosure.Table, err error) {
	rows, err := tx.QueryContext(ctx, `SELECT cells FROM release WHERE name = ?`, name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var cells string
		if err := rows.Scan(&cells); err != nil {
			return nil, err
		}
		var stored publishedTable
		if err := json.Unmarshal([]byte(cells), &stored); err != nil {
			return nil, err
		}
		tables = append(tables, &disclosure.Table{Names: stored.Names, Cells: stored.Cells})
	}

	return tables, rows.Err()
}
