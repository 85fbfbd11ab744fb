package tables

import (
	"context"
	"database/sql"
	"fmt"
	"math"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Querier is a transaction or the pool of readers.
type Querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// Statement is an SQL statement with its arguments.
type Statement struct {
	operation, text string
	args            []any
}

// SQL returns a statement. Its errors begin with operation, such as "list decisions".
func SQL(operation, text string, args ...any) Statement {
	return Statement{operation: operation, text: text, args: args}
}

func (s Statement) wrap(err error) error {
	if err == nil {
		return nil
	}

	return fmt.Errorf("%s: %w", s.operation, err)
}

// Exec runs a statement that returns no rows.
func (s Statement) Exec(ctx context.Context, tx *sql.Tx) error {
	_, err := tx.ExecContext(ctx, s.text, s.args...)
	return s.wrap(err)
}

// Scan reads the first row into columns. Without a row, the error is sql.ErrNoRows.
func (s Statement) Scan(ctx context.Context, db Querier, columns ...any) error {
	defer s.noteRead(ctx, db, 1)
	return s.wrap(db.QueryRowContext(ctx, s.text, s.args...).Scan(columns...))
}

// Each runs the query. For each row, it scans the values into the pointers in columns and then calls visit.
func (s Statement) Each(ctx context.Context, db Querier, columns []any, visit func() error) error {
	rows, err := db.QueryContext(ctx, s.text, s.args...)
	if err != nil {
		return s.wrap(err)
	}

	var rowCount int64
	defer func() {
		_ = rows.Close()
		s.noteRead(ctx, db, rowCount)
	}()

	for ; rows.Next(); rowCount++ {
		if err := rows.Scan(columns...); err != nil {
			return s.wrap(err)
		}
		if err := visit(); err != nil {
			return s.wrap(err)
		}
	}

	return s.wrap(rows.Err())
}

// Select runs a query and returns its rows. The pointers in columns must point to the fields of *row, which serves as a
// buffer: each row is scanned into it and then copied to the result.
func Select[Row any](ctx context.Context, db Querier, s Statement, row *Row, columns ...any) (rows []Row, err error) {
	err = s.Each(ctx, db, columns, func() error {
		rows = append(rows, *row)
		return nil
	})

	return rows, err
}

// SelectColumn runs a query that has a single column, and returns the column's value in each row.
func SelectColumn[Value any](ctx context.Context, db Querier, s Statement) ([]Value, error) {
	var value Value
	return Select(ctx, db, s, &value, &value)
}

// Repeat returns n copies of a placeholder such as "?" or "(?, ?)", separated by commas. n must be positive.
func Repeat(placeholder string, n int) string {
	return placeholder + strings.Repeat(", "+placeholder, n-1)
}

// Where collects SQL conditions that must all hold.
type Where struct {
	conditions []string
	Args       []any
}

// Add adds a condition with one placeholder, whose value is arg.
func (w *Where) Add(condition string, arg any) { w.AddIf(true, condition, arg) }

// AddIf adds a condition with one placeholder, but only if applies is true.
func (w *Where) AddIf(applies bool, condition string, arg any) {
	if applies {
		w.conditions = append(w.conditions, condition)
		w.Args = append(w.Args, arg)
	}
}

// String returns the WHERE clause.
func (w *Where) String() string { return " WHERE " + strings.Join(w.conditions, " AND ") }

// ClassificationFilter is implemented by requests that filter initiatives by their purpose (scope), topic (area) and
// stage of work. A getter returns 0 if the request does not filter by that attribute.
type ClassificationFilter interface {
	GetScope() eventv1.Scope
	GetArea() eventv1.Area
	GetStage() eventv1.Stage
}

// JoinClassification returns an SQL join that adds the columns g.scope, g.area and g.stage to a query: an initiative's
// purpose, topic and stage of work. The table "label" holds their history. The join selects the values at the log
// sequence seq, or the current values if latest is set. initiative and seq are SQL expressions.
func JoinClassification(initiative, seq string, latest bool) string {
	if latest {
		seq = strconv.FormatInt(math.MaxInt64-1, 10) // only the current row has until = MaxInt64
	}
	return " LEFT JOIN label g ON g.initiative = " + initiative + " AND " + seq + " >= g.since AND " + seq + " < g.until"
}

// AddOrigin adds a filter on whether a vote was held live in Tavolo or entered afterwards. The query must give the
// "decision" table the alias d. An unspecified origin matches all votes.
func (w *Where) AddOrigin(origin apiv1.Origin) {
	heldInTavolo := origin == apiv1.Origin_ORIGIN_HELD_HERE
	w.AddIf(origin != apiv1.Origin_ORIGIN_UNSPECIFIED, "d.held_here = ?", heldInTavolo)
}

// AddClassification adds the request's filters on an initiative's purpose (scope), topic (area) and stage of work. The
// query must include JoinClassification, which defines the alias g.
func (w *Where) AddClassification(req ClassificationFilter) {
	w.AddIf(req.GetScope() != 0, "g.scope = ?", int32(req.GetScope()))
	w.AddIf(req.GetArea() != 0, "g.area = ?", int32(req.GetArea()))
	w.AddIf(req.GetStage() != 0, "g.stage = ?", int32(req.GetStage()))
}
