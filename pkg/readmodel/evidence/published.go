package evidence

import (
	"embed"
	"encoding/csv"
	"errors"
	"fmt"
	"strconv"
)

// This file reads the published tables of the national survey of Italian mental health departments (January and
// February 2025; 61 of 135 departments answered), so that Tavolo's figures can be compared with them.
//
// Some printed percentages are wrong: for example, 23 of 61 is printed as 37.1 but is 37.7. Percentages are therefore
// computed from the published counts. The printed value is kept so that differences can be shown.

// publications holds the survey's published tables as CSV files.
//
//go:embed published/*.csv
var publications embed.FS

// Departments is the population size of the national survey of 2025: the number of mental health departments in Italy.
const Departments = 135

// PublishedRow is one row of a table in the published national survey of 2025.
type PublishedRow struct {
	// Item is the code of the survey item (the question), such as "role". Option is the printed text.
	Item, Option string
	Share        // how many departments chose the option, out of how many
	// Printed is the percentage as it appears in the published article.
	Printed string
}

// Published returns the rows of table 1 or table 3 of the national survey of 2025, in their printed order.
func Published(table int) ([]PublishedRow, error) {
	file, err := publications.Open(fmt.Sprintf("published/table%d.csv", table))
	if err != nil {
		return nil, fmt.Errorf("open embedded table %d of the 2025 national survey: %w", table, err)
	}

	records, err := csv.NewReader(file).ReadAll()
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, fmt.Errorf("read embedded table %d of the 2025 national survey: %w", table, err)
	}

	var rows []PublishedRow
	// Columns: table, item_id, item, option, n, denominator, printed_pct, recomputed_pct, agrees, note.
	for _, record := range records[1:] {
		questionCode, option := record[1], record[3]
		count, denominator, printedPercent := record[4], record[5], record[6]
		numerator, errPart := strconv.Atoi(count)
		total, errWhole := strconv.Atoi(denominator)
		if err := errors.Join(errPart, errWhole); err != nil {
			return nil, fmt.Errorf("parse counts in embedded table %d of the 2025 national survey: %w", table, err)
		}
		rows = append(rows, PublishedRow{
			Item: questionCode, Option: option, Share: Share{numerator, total}, Printed: printedPercent,
		})
	}

	return rows, nil
}
