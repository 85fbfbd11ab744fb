// Package sqlq runs SQL statements on a database of package sqlite. It closes rows, handles the case of no rows, and
// adds the statement to each error. Errors never contain the statement's arguments.
package sqlq

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/storage/sqlite"
)

// Querier is a transaction, or the read-only connections of a database.
type Querier interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
	QueryContext(context.Context, string, ...any) (*sql.Rows, error)
	QueryRowContext(context.Context, string, ...any) *sql.Row
}

// Conn runs statements on a Querier until its context ends.
type Conn struct {
	ctx context.Context
	db  Querier
}

// On returns a Conn for a transaction or for connections that the caller already holds.
func On(ctx context.Context, db Querier) Conn { return Conn{ctx: ctx, db: db} }

// Read returns a Conn that runs queries on the read-only connections of db.
func Read(ctx context.Context, db *sqlite.DB) Conn { return Conn{ctx: ctx, db: db.Read()} }

// Write runs fn in a write transaction, which is rolled back if fn fails or ctx ends.
func Write(ctx context.Context, db *sqlite.DB, fn func(tx Conn) error) error {
	return db.Write(ctx, func(tx *sql.Tx) error {
		// The statements need no context of their own, because the transaction already ends with ctx.
		return fn(Conn{ctx: context.Background(), db: tx})
	})
}

// Exec runs a statement.
func (c Conn) Exec(statement string, args ...any) error {
	_, err := c.Change(statement, args...)
	return err
}

// Change runs a statement and reports whether it changed at least one row.
func (c Conn) Change(statement string, args ...any) (bool, error) {
	result, err := c.db.ExecContext(c.ctx, statement, args...)
	if err != nil {
		return false, wrapWithStatement(statement, err)
	}

	changedRows, err := result.RowsAffected()
	return changedRows > 0, wrapWithStatement(statement, err)
}

// Query is a statement that returns rows. It runs when one of its methods is called.
type Query struct {
	conn      Conn
	statement string
	args      []any
}

// Query prepares a query with its arguments, without running it yet.
func (c Conn) Query(statement string, args ...any) Query { return Query{c, statement, args} }

// Scan reads the first row. It fails if there is none.
func (q Query) Scan(columns ...any) error {
	err := q.conn.db.QueryRowContext(q.conn.ctx, q.statement, q.args...).Scan(columns...)
	q.noteRead(1)
	return wrapWithStatement(q.statement, err)
}

// Find scans the first row into columns, and reports whether there was a row.
func (q Query) Find(columns ...any) (found bool, err error) {
	err = q.Scan(columns...)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return err == nil, err
}

// ScanOr scans the first row into columns. If there is no row, it returns errMissing.
func (q Query) ScanOr(errMissing error, columns ...any) error {
	found, err := q.Find(columns...)
	if err == nil && !found {
		return errMissing
	}
	return err
}

// Exists reports whether the query returns a row. The query must select exactly one column.
func (q Query) Exists() (bool, error) { return q.Find(new(any)) }

// RequireRow returns errMissing if the query returns no row. The query must select exactly one column.
func (q Query) RequireRow(errMissing error) error { return q.ScanOr(errMissing, new(any)) }

// RequireNoRow returns errExists if the query returns a row. The query must select exactly one column.
func (q Query) RequireNoRow(errExists error) error {
	found, err := q.Exists()
	if found {
		return errExists
	}
	return err
}

// RequireBelow runs a query that selects a count, and returns errTooMany if the count is limit or more.
func (q Query) RequireBelow(limit int, errTooMany error) error {
	var count int
	err := q.Scan(&count)
	if count >= limit {
		return errTooMany
	}
	return err
}

// Each calls scan for every row.
func (q Query) Each(scan func(row *sql.Rows) error) error {
	rows, err := q.conn.db.QueryContext(q.conn.ctx, q.statement, q.args...)
	if err != nil {
		return wrapWithStatement(q.statement, err)
	}

	var rowCount int64
	defer func() {
		_ = rows.Close()
		q.noteRead(rowCount)
	}()

	for ; rows.Next(); rowCount++ {
		if err := scan(rows); err != nil {
			return err
		}
	}

	return wrapWithStatement(q.statement, rows.Err())
}

// EachInto scans every row into the same columns, and then calls visit.
func (q Query) EachInto(columns []any, visit func() error) error {
	return q.Each(func(row *sql.Rows) error {
		if err := row.Scan(columns...); err != nil {
			return wrapWithStatement(q.statement, err)
		}
		return visit()
	})
}

// Select returns a copy of *row for each row of the query. The columns must point to the fields of *row.
func (q Query) Select[Row any](row *Row, columns ...any) (rows []Row, err error) {
	err = q.EachInto(columns, func() error {
		rows = append(rows, *row)
		return nil
	})
	return rows, err
}

// Column returns the value of each row of a query that selects one column.
func (q Query) Column[T any]() ([]T, error) {
	var value T
	return q.Select(&value, &value)
}

// Strings is Column for a text column.
func (q Query) Strings() ([]string, error) { return q.Column[string]() }

// Values runs the query and returns a T for each row. scan fills the T from the row.
func (q Query) Values[T any](scan func(row *sql.Rows, value *T) error) (values []T, err error) {
	err = q.Each(func(row *sql.Rows) error {
		var zero T
		values = append(values, zero)
		return scan(row, &values[len(values)-1])
	})
	return values, err
}

// Messages runs the query and returns a pointer to a new T for each row. scan fills the T from the row. Use it instead
// of Values for types that must not be copied, such as protobuf messages.
func (q Query) Messages[T any](scan func(row *sql.Rows, message *T) error) ([]*T, error) {
	return q.Values(func(row *sql.Rows, message **T) error {
		*message = new(T)
		return scan(row, *message)
	})
}

// Time returns a sql.Scanner that reads a column of Unix seconds into *target. NULL and 0 become nil.
func Time(target **timestamppb.Timestamp) sql.Scanner { return timeScanner{target} }

type timeScanner struct{ target **timestamppb.Timestamp }

func (s timeScanner) Scan(value any) error {
	var seconds sql.NullInt64
	err := seconds.Scan(value)
	*s.target = Timestamp(seconds.Int64)
	return err
}

// Timestamp converts Unix seconds to a timestamp, and 0 to nil.
func Timestamp(seconds int64) *timestamppb.Timestamp {
	if seconds == 0 {
		return nil
	}
	return &timestamppb.Timestamp{Seconds: seconds}
}

// Repeat returns count copies of placeholder for an SQL list: Repeat("?", 3) is "?, ?, ?". count must be positive.
func Repeat(placeholder string, count int) string {
	return placeholder + strings.Repeat(", "+placeholder, count-1)
}

func wrapWithStatement(statement string, err error) error {
	if err == nil || err == sql.ErrNoRows {
		return err
	}
	return fmt.Errorf("run SQL statement %.80q: %w", statement, err)
}
