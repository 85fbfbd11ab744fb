// Package releases records which counts of people have been published. A later publication is checked against the
// earlier ones, so that combining them cannot identify people (see "a table that is published again" in package
// disclosure).
//
// The data is in releases.db in the data folder, which a server and a command can open at the same time. It cannot be
// rebuilt from the event log, and deleting it removes the protection.
//
// The file contains all counts with the names of their cells, including suppressed counts, so it is as confidential as
// the event log.
package releases

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"

	"tavolo/internal/storage/sqlq"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/sqlite"
)

const schema = `
CREATE TABLE IF NOT EXISTS release (
  name  TEXT NOT NULL,                  -- of the table
  cells TEXT NOT NULL,                  -- JSON, in the order of the table; an identical release adds nothing
  PRIMARY KEY (name, cells)
) STRICT, WITHOUT ROWID;`

// Store is the database of published statistics. It remembers each published table, so that it can reject a new table
// that would reveal small counts when compared with an earlier one.
type Store struct{ db *sqlite.DB }

// Open opens the database in a data folder.
func Open(dir string) (*Store, error) {
	db, err := sqlite.Open(filepath.Join(dir, "releases.db"), sqlite.Options{Schema: schema, Durable: true})
	if err != nil {
		return nil, fmt.Errorf("open database of published statistics: %w", err)
	}
	return &Store{db}, nil
}

func (s *Store) Close() error { return s.db.Close() }

// Table is a table of counts of people that is about to be published.
type Table struct {
	// Name identifies the table across publications.
	Name   string
	Counts *disclosure.Table
	// AsIs means "publish the table as it is", because the caller has already hidden the sensitive cells. Publish then
	// only checks the table against earlier publications.
	AsIs bool
	// Threshold is the count below which a cell is suppressed. If it is 0, the threshold passed to Publish applies.
	Threshold int
}

// publishedTable is the JSON form in which one publication of a table is stored.
type publishedTable struct {
	Names []string          `json:"names"`
	Cells []disclosure.Cell `json:"cells"`
}

// Publish hides the counts below the threshold in each table, records the tables as published, and returns the
// resulting tables. Call it before releasing any data.
//
// If comparing a table with an earlier publication would reveal a small count, Publish records nothing and fails with
// one of the error codes "disclosure/difference" and "disclosure/other-table".
func (s *Store) Publish(ctx context.Context, tables []Table, defaultThreshold int) ([]*disclosure.Table, error) {
	var protectedTables []*disclosure.Table
	err := sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		protectedTables = nil
		for _, table := range tables {
			earlier, err := loadPublications(tx, table.Name)
			if err != nil {
				return fmt.Errorf("load previously published statistics: %w", err)
			}

			threshold := cmp.Or(table.Threshold, defaultThreshold)
			tableToPublish := table.Counts
			if table.AsIs {
				err = disclosure.Compare(table.Counts, earlier, threshold)
			} else {
				tableToPublish, err = disclosure.Next(table.Counts, earlier, threshold)
			}
			if err != nil {
				return err
			}

			tableJSON, err := json.Marshal(publishedTable{Names: tableToPublish.Names, Cells: tableToPublish.Cells})
			if err != nil {
				return fmt.Errorf("encode published statistics: %w", err)
			}

			const insert = `INSERT OR IGNORE INTO release (name, cells) VALUES (?, ?)` // one row per publication
			if err := tx.Exec(insert, table.Name, string(tableJSON)); err != nil {
				return fmt.Errorf("store published statistics: %w", err)
			}

			protectedTables = append(protectedTables, tableToPublish)
		}

		return nil
	})

	return protectedTables, err
}

// The SQL table "release" has one row per publication, and its column "cells" holds the published counts as JSON.
func loadPublications(tx sqlq.Conn, name string) (tables []*disclosure.Table, err error) {
	publications, err := sqlq.Column[[]byte](tx.Query(`SELECT cells FROM release WHERE name = ?`, name))
	if err != nil {
		return nil, err
	}

	for _, publication := range publications {
		var stored publishedTable
		if err := json.Unmarshal(publication, &stored); err != nil {
			return nil, err
		}
		tables = append(tables, &disclosure.Table{Names: stored.Names, Cells: stored.Cells})
	}

	return tables, nil
}
