// Package publishedcounts records which counts of people have been published. A later publication is checked against the
// earlier ones, so that combining them cannot identify people (see "a table that is published again" in package
// disclosure).
//
// The list is releases.db in the data folder of the people service, which runs once, so that all gateways and commands
// share it. It cannot be rebuilt from the event log, and deleting it removes the protection.
//
// The file contains all counts with the names of their cells, including suppressed counts, so it is as confidential as
// the event log.
package publishedcounts

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const schema = `
CREATE TABLE IF NOT EXISTS release (
  name  TEXT NOT NULL,                  -- of the table
  cells TEXT NOT NULL,                  -- JSON, in the order of the table; an identical release adds nothing
  PRIMARY KEY (name, cells)
) STRICT, WITHOUT ROWID;`

const insertRelease = `INSERT OR IGNORE INTO release (name, cells) VALUES (?, ?)`

// Store is the database of published statistics. It remembers each published table, so that it can reject a new table
// that would reveal small counts when compared with an earlier one.
type Store struct{ db *sqlite.DB }

// Open opens the list at path, or creates an empty one.
func Open(path string) (*Store, error) {
	db, err := sqlite.Open(path, sqlite.Options{Schema: schema, Durable: true})
	if err != nil {
		return nil, fmt.Errorf("open database of published statistics: %w", err)
	}
	return &Store{db}, nil
}

func (s *Store) Close() error { return s.db.Close() }

// publishedTable is the JSON form in which one publication of a table is stored.
type publishedTable struct {
	Names []string          `json:"names"`
	Cells []disclosure.Cell `json:"cells"`
}

// Release records the tables as published, each with the counts below its threshold hidden.
//
// If comparing a table with an earlier publication would reveal a small count, Release records nothing and fails with
// one of the error codes "disclosure/difference" and "disclosure/other-table".
func (s *Store) Release(ctx context.Context, req *peoplev1.ReleaseRequest) (*peoplev1.ReleaseResponse, error) {
	return &peoplev1.ReleaseResponse{}, sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		for _, table := range req.Tables {
			if err := release(tx, table); err != nil {
				return err
			}
		}
		return nil
	})
}

func release(tx sqlq.Conn, table *peoplev1.CountTable) error {
	counts, err := withTotals(table)
	if err != nil {
		return err
	}
	earlier, err := loadPublications(tx, table.Name)
	if err != nil {
		return fmt.Errorf("load previously published statistics: %w", err)
	}

	threshold := cmp.Or(int(table.Threshold), disclosure.People)
	if table.AsIs {
		err = disclosure.Compare(counts, earlier, threshold)
	} else {
		counts, err = disclosure.Next(counts, earlier, threshold)
	}
	if err != nil {
		return err
	}

	cells, err := json.Marshal(publishedTable{Names: counts.Names, Cells: counts.Cells})
	if err != nil {
		return fmt.Errorf("encode published statistics: %w", err)
	}
	if err := tx.Exec(insertRelease, table.Name, string(cells)); err != nil {
		return fmt.Errorf("store published statistics: %w", err)
	}
	return nil
}

// IsMalformed reports whether a table has no columns, or not one count for each cell.
func IsMalformed(table *peoplev1.CountTable) bool {
	return len(table.Columns) == 0 || len(table.Counts) != max(1, len(table.Rows))*len(table.Columns)
}

func withTotals(table *peoplev1.CountTable) (*disclosure.Table, error) {
	if IsMalformed(table) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var counts []int
	for _, count := range table.Counts {
		counts = append(counts, int(count))
	}

	if len(table.Rows) == 0 {
		return disclosure.OneWay(table.Columns, counts), nil
	}
	return disclosure.TwoWay(table.Rows, table.Columns, slices.Collect(slices.Chunk(counts, len(table.Columns)))), nil
}

// The SQL table "release" has one row per publication, and its column "cells" holds the published counts as JSON.
func loadPublications(tx sqlq.Conn, name string) (tables []*disclosure.Table, err error) {
	publications, err := tx.Query(`SELECT cells FROM release WHERE name = ?`, name).Column[[]byte]()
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
