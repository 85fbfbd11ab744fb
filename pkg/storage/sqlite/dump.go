package sqlite

// The canonical dump depends only on the content of a database, not on the order in which it arrived. Golden tests
// and the comparison of a rebuilt view with the live one rely on it.

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/hex"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// Dump writes all tables, sorted by name, as text: a line with the table's name and columns, then a line per row
// with tab-separated values, ordered by primary key and then by the other columns. NULL, 1, 1.0, "1" and X'31'
// stay distinct. For a virtual table it writes the rows that a query returns and omits the shadow tables, which
// depend on the table's history. The dump shows one consistent state, even during writes.
func (db *DB) Dump(w io.Writer) error {
	tx, err := db.readers.BeginTx(context.Background(), &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return fmt.Errorf("sqlite: dump: begin transaction: %w", err)
	}
	defer tx.Rollback()

	tables, err := queryTexts(tx, `SELECT name FROM pragma_table_list
		WHERE schema = 'main' AND type IN ('table', 'virtual') AND name NOT LIKE 'sqlite\_%' ESCAPE '\'
		ORDER BY name COLLATE BINARY`)
	if err != nil {
		return fmt.Errorf("sqlite: dump: list tables: %w", err)
	}

	out := bufio.NewWriter(w)
	for _, table := range tables {
		if err := dumpTable(tx, out, table); err != nil {
			return fmt.Errorf("sqlite: dump table %s: %w", table, err)
		}
	}

	return out.Flush()
}

func dumpTable(tx *sql.Tx, out *bufio.Writer, table string) error {
	columns, err := queryTexts(tx, `SELECT name FROM pragma_table_info(?) ORDER BY cid`, table)
	if err != nil {
		return err
	}

	// The same columns in sort order: the primary key first (pk is 0 for other columns), then the rest as declared.
	sortColumns, err := queryTexts(tx, `SELECT name FROM pragma_table_info(?) ORDER BY pk = 0, pk, cid`, table)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "%s(%s)\n", table, strings.Join(columns, ", "))

	selectTerms := make([]string, len(columns))
	for i := range columns {
		// The plus sign hides the declared type; otherwise the driver would convert 1 into true or a date.
		selectTerms[i] = "+" + quoteName(columns[i])
		sortColumns[i] = quoteName(sortColumns[i]) + " COLLATE BINARY"
	}

	rows, err := tx.Query(fmt.Sprintf("SELECT %s FROM %s ORDER BY %s",
		strings.Join(selectTerms, ", "), quoteName(table), strings.Join(sortColumns, ", ")))
	if err != nil {
		return err
	}
	defer rows.Close()

	values, scanTargets := make([]any, len(columns)), make([]any, len(columns))
	for i := range values {
		scanTargets[i] = &values[i]
	}

	for rows.Next() {
		if err := rows.Scan(scanTargets...); err != nil {
			return err
		}
		for i, v := range values {
			if i > 0 {
				out.WriteByte('\t')
			}
			out.WriteString(valueText(v))
		}
		out.WriteByte('\n')
	}

	return rows.Err()
}

func valueText(v any) string {
	switch v := v.(type) {
	case nil:
		return "NULL"
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		text := strconv.FormatFloat(v, 'g', -1, 64)
		looksLikeInteger := !strings.ContainsAny(text, ".eIN") // no point, exponent, Inf or NaN
		if looksLikeInteger {
			text += ".0"
		}
		return text
	case string:
		return strconv.Quote(v)
	case []byte:
		return "X'" + hex.EncodeToString(v) + "'"
	default:
		return fmt.Sprintf("%T(%v)", v, v)
	}
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

func queryTexts(tx *sql.Tx, query string, args ...any) ([]string, error) {
	rows, err := tx.Query(query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	var values []string
	for rows.Next() {
		var text string
		if err := rows.Scan(&text); err != nil {
			return nil, err
		}
		values = append(values, text)
	}

	return values, rows.Err()
}
