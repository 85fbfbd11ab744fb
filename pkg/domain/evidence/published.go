package evidence

import (
	"embed"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"strconv"
)

// The published tables of the survey of Italian departments (January and February 2025; 61 of 135 answered), for
// comparison with the figures of the record.
//
// Some printed percentages are wrong: 23 of 61 is printed as 37.1, but is 37.7. So a published figure consists of
// its two counts, from which the percentage is computed. The printed value is kept to show differences.

//go:embed published/*.csv
var publications embed.FS

// Surveyed is the number of departments that answered, Departments the number of all departments.
const (
	Surveyed    = 61
	Departments = 135
)

// PublishedRow is one row of a published table.
type PublishedRow struct {
	// Item is a stable code, such as role, tools or areas. Question and Option have the printed texts.
	Item, Question, Option string
	Share
	// Printed is the percentage as printed.
	Printed string
	Note    string
}

// Agrees reports whether the printed percentage matches the counts.
//
// Deprecated: Tavolo does not call it.
func (r *PublishedRow) Agrees() bool {
	printed, err := strconv.ParseFloat(r.Printed, 64)
	n, ok := r.Thousandths()
	return err == nil && ok && math.Round(10*printed) == float64(n)
}

// Published returns a published table (1 or 3) in its printed order.
func Published(table int) ([]PublishedRow, error) {
	file, err := publications.Open(fmt.Sprintf("published/table%d.csv", table))
	if err != nil {
		return nil, fmt.Errorf("open published table %d: %w", table, err)
	}

	records, err := csv.NewReader(file).ReadAll()
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, fmt.Errorf("read published table %d: %w", table, err)
	}

	var rows []PublishedRow
	// Columns: table, item_id, item, option, n, denominator, printed_pct, recomputed_pct, agrees, note.
	for _, r := range records[1:] {
		part, errPart := strconv.Atoi(r[4])
		whole, errWhole := strconv.Atoi(r[5])
		if err := errors.Join(errPart, errWhole); err != nil {
			return nil, fmt.Errorf("parse counts of published table %d: %w", table, err)
		}
		rows = append(rows, PublishedRow{
			Item: r[1], Question: r[2], Option: r[3], Share: Share{part, whole}, Printed: r[6], Note: r[9],
		})
	}

	return rows, nil
}
