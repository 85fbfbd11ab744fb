package lists

import (
	"cmp"
	"context"
	"slices"
	"time"
	_ "time/tzdata" // embeds the time zones for machines without them

	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

const defaultPageSize, maxPageSize = 10, 200

// italy is the time zone that determines to which calendar year an entry belongs.
var italy = func() *time.Location {
	location, err := time.LoadLocation("Europe/Rome")
	if err != nil {
		panic("lists: load time zone Europe/Rome: " + err.Error()) // cannot happen, because the time zones are embedded
	}
	return location
}()

func yearInItaly(t time.Time) uint32 { return uint32(t.In(italy).Year()) }

// pageBounds returns the pagination data, the offset and the size of the requested page in a list of total entries. A
// page number beyond the end selects the last page.
func pageBounds(page *apiv1.ListPage, total int) (extent *apiv1.ListExtent, offset, size int) {
	size = int(min(cmp.Or(page.GetSize(), defaultPageSize), maxPageSize))
	pageCount := uint32(max(1, (total+size-1)/size))
	pageNumber := min(max(1, page.GetNumber()), pageCount)
	offset = int(pageNumber-1) * size

	return &apiv1.ListExtent{Number: pageNumber, Pages: pageCount, Total: uint32(total)}, offset, size
}

// paginate returns the requested page of an in-memory list, after filtering it by the requested year. date returns the
// date of an entry. paginate may overwrite the elements of entries.
func paginate[Entry any](entries []Entry, page *apiv1.ListPage, date func(Entry) time.Time) ([]Entry, *apiv1.ListExtent) {
	var firstYear, lastYear uint32 // of the whole list, before filtering
	entries = slices.DeleteFunc(entries, func(entry Entry) bool {
		year := yearInItaly(date(entry))
		if firstYear == 0 || year < firstYear {
			firstYear = year
		}
		lastYear = max(lastYear, year)
		return page.GetYear() != 0 && year != page.GetYear()
	})

	extent, offset, size := pageBounds(page, len(entries))
	extent.FirstYear, extent.LastYear = firstYear, lastYear

	return entries[offset:min(offset+size, len(entries))], extent
}

// selection describes a query on the table "listed", which has one row for each decision, session, item and document of
// a group.
type selection struct {
	initiative string
	kind       aggregate.Kind
	// condition is appended to the WHERE clause. It is "" or starts with " AND ", and has a placeholder for each
	// element of args.
	condition string
	args      []any
	// order is the ORDER BY expression. If it is "", the latest entries come first.
	order string
}

// where adds an SQL condition, with the arguments for its placeholders, to the selection.
func (s *selection) where(condition string, args ...any) {
	s.condition, s.args = s.condition+" AND "+condition, append(s.args, args...)
}

// listedRow is a row of the table "listed", together with the current state of the aggregate that the row describes.
type listedRow struct {
	*aggregate.Aggregate
	rowID int64
	// at is the date by which the entry is sorted and assigned to a year.
	at        time.Time
	state     string
	fileCount uint32 // the number of documents that are attached to a session
}

// listPage is a page of rows, with the group that they belong to.
type listPage struct {
	group  *aggregate.Aggregate
	rows   []listedRow
	extent *apiv1.ListExtent
}

// read returns the requested page of the selected rows, with their aggregates loaded. The first and last year in the
// result describe the whole list, regardless of the selection's conditions.
func (s selection) read(ctx context.Context, ws *store.Workspace, page *apiv1.ListPage) (result listPage, err error) {
	if result.group, err = ws.Get(ctx, aggregate.Initiative, s.initiative); err != nil {
		return result, err
	}

	if year := int(min(page.GetYear(), 9999)); year != 0 {
		start := time.Date(year, time.January, 1, 0, 0, 0, 0, italy)
		s.where("at >= ? AND at < ?", start.UnixMilli(), start.AddDate(1, 0, 0).UnixMilli())
	}
	from := ` FROM listed INDEXED BY listed_by_date WHERE initiative = ? AND kind = ?`
	listArgs := []any{s.initiative, string(s.kind)}

	var total int
	var oldest, newest int64 // Unix milliseconds; 0 for an empty list
	extentQuery := `SELECT (SELECT coalesce(min(at), 0)` + from + `), (SELECT coalesce(max(at), 0)` + from + `),
		(SELECT count(*)` + from + s.condition + `)`
	extentArgs := slices.Concat(listArgs, listArgs, listArgs, s.args) // listArgs once for each subquery
	statement := tables.SQL("read size and date range of list", extentQuery, extentArgs...)
	if err := statement.Scan(ctx, ws.DB, &oldest, &newest, &total); err != nil {
		return result, err
	}

	extent, offset, size := pageBounds(page, total)
	result.extent = extent
	if newest != 0 {
		extent.FirstYear, extent.LastYear = yearInItaly(time.UnixMilli(oldest)), yearInItaly(time.UnixMilli(newest))
	}

	order := cmp.Or(s.order, "at DESC, aggregate DESC")
	pageQuery := `SELECT aggregate, key, at, state, files` + from + s.condition + ` ORDER BY ` + order + ` LIMIT ? OFFSET ?`
	pageArgs := slices.Concat(listArgs, s.args, []any{size, offset})
	result.rows, err = loadRows(ctx, ws, s.kind, tables.SQL("read page of list", pageQuery, pageArgs...))

	return result, err
}

// loadRows runs a query on the table "listed" and loads the aggregate of each resulting row.
func loadRows(ctx context.Context, ws *store.Workspace, kind aggregate.Kind, query tables.Statement) ([]listedRow, error) {
	var buf struct { // Select scans each row into buf and then copies it
		listedRow
		aggregateID string
		unixMilli   int64
	}
	scanned, err := tables.Select(ctx, ws.DB, query, &buf,
		&buf.rowID, &buf.aggregateID, &buf.unixMilli, &buf.state, &buf.fileCount)
	if err != nil {
		return nil, err
	}

	rows := make([]listedRow, len(scanned))
	for i, row := range scanned {
		row.at = time.UnixMilli(row.unixMilli)
		if row.Aggregate, err = ws.Get(ctx, kind, row.aggregateID); err != nil {
			return nil, err
		}
		rows[i] = row.listedRow
	}

	return rows, nil
}
