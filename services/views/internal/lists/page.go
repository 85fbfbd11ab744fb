package lists

import (
	"cmp"
	"context"
	"slices"
	"time"
	_ "time/tzdata" // embeds the time zones for machines without them

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

const defaultPageSize, maxPageSize = 10, 200

func yearInItaly(t time.Time) uint32 { return uint32(t.In(italy.Zone).Year()) }

// A page number beyond the end selects the last page.
func pageBounds(page *apiv1.ListPage, total int) (pagination *apiv1.ListExtent, offset, size int) {
	size = int(min(cmp.Or(page.GetSize(), defaultPageSize), maxPageSize))
	pageCount := uint32(max(1, (total+size-1)/size))
	pageNumber := min(max(1, page.GetNumber()), pageCount)
	offset = int(pageNumber-1) * size

	return &apiv1.ListExtent{Number: pageNumber, Pages: pageCount, Total: uint32(total)}, offset, size
}

// paginate returns the requested page of an in-memory list, after filtering it by the requested year. date returns the
// date of an entry. paginate may overwrite the elements of entries.
func paginate[Entry any](entries []Entry, page *apiv1.ListPage, date func(Entry) time.Time) ([]Entry, *apiv1.ListExtent) {
	var firstYear, lastYear uint32
	entries = slices.DeleteFunc(entries, func(entry Entry) bool {
		year := yearInItaly(date(entry))
		if firstYear == 0 || year < firstYear {
			firstYear = year
		}
		lastYear = max(lastYear, year)
		return page.GetYear() != 0 && year != page.GetYear()
	})

	pagination, offset, size := pageBounds(page, len(entries))
	pagination.FirstYear, pagination.LastYear = firstYear, lastYear

	return entries[offset:min(offset+size, len(entries))], pagination
}

// listFilter filters and sorts one of a group's paginated lists, such as its decisions. It becomes an SQL query on the
// table "listed", which holds the entries of all these lists.
type listFilter struct {
	initiative string
	kind       aggregate.Kind
	// condition is appended to the WHERE clause. It is "" or starts with " AND ", and has a placeholder for each
	// element of args.
	condition string
	args      []any
	// order is the ORDER BY expression. If it is "", the latest entries come first.
	order string
}

func (f *listFilter) where(condition string, args ...any) {
	f.condition, f.args = f.condition+" AND "+condition, append(f.args, args...)
}

// listEntry is one entry of a paginated list, such as a decision or a meeting, with its aggregate's current state.
type listEntry struct {
	*aggregate.Aggregate
	rowID int64
	// at is the date by which the entry is sorted and assigned to a year.
	at        time.Time
	state     string
	fileCount uint32
}

// listPage is a page of rows, with the group that they belong to.
type listPage struct {
	group      *aggregate.Aggregate
	rows       []listEntry
	pagination *apiv1.ListExtent
}

// read returns the requested page of the list, with each entry's aggregate loaded. The result also has the years of the
// oldest and the newest entry. These two years ignore the filter's conditions.
func (f listFilter) read(ctx context.Context, ws *store.Workspace, page *apiv1.ListPage) (result listPage, err error) {
	if result.group, err = ws.Get(ctx, aggregate.Initiative, f.initiative); err != nil {
		return result, err
	}

	if year := int(min(page.GetYear(), 9999)); year != 0 {
		start := time.Date(year, time.January, 1, 0, 0, 0, 0, italy.Zone)
		f.where("at >= ? AND at < ?", start.UnixMilli(), start.AddDate(1, 0, 0).UnixMilli())
	}
	fromSQL := ` FROM listed INDEXED BY listed_by_date WHERE initiative = ? AND kind = ?`
	listArgs := []any{f.initiative, string(f.kind)}

	var total int
	var oldest, newest int64
	datesAndCountSQL := `SELECT (SELECT coalesce(min(at), 0)` + fromSQL +
		`), (SELECT coalesce(max(at), 0)` + fromSQL + `),
		(SELECT count(*)` + fromSQL + f.condition + `)`
	datesAndCountArgs := slices.Concat(listArgs, listArgs, listArgs, f.args) // listArgs once per subquery
	statement := sqlq.On(ctx, ws.DB).Query(datesAndCountSQL, datesAndCountArgs...)
	if err := statement.Scan(&oldest, &newest, &total); err != nil {
		return result, err
	}

	pageInfo, offset, size := pageBounds(page, total)
	result.pagination = pageInfo
	if newest != 0 {
		pageInfo.FirstYear, pageInfo.LastYear = yearInItaly(time.UnixMilli(oldest)), yearInItaly(time.UnixMilli(newest))
	}

	order := cmp.Or(f.order, "at DESC, aggregate DESC")
	pageQuery := `SELECT aggregate, key, at, state, files` + fromSQL + f.condition +
		` ORDER BY ` + order + ` LIMIT ? OFFSET ?`
	pageArgs := slices.Concat(listArgs, f.args, []any{size, offset})
	result.rows, err = loadRows(ctx, ws, f.kind, sqlq.On(ctx, ws.DB).Query(pageQuery, pageArgs...))

	return result, err
}

func loadRows(
	ctx context.Context, ws *store.Workspace, kind aggregate.Kind, query sqlq.Query,
) ([]listEntry, error) {
	var buf struct {
		listEntry
		aggregateID string
		unixMilli   int64
	}
	scanned, err := query.Select(&buf,
		&buf.rowID, &buf.aggregateID, &buf.unixMilli, &buf.state, &buf.fileCount)
	if err != nil {
		return nil, err
	}

	rows := make([]listEntry, len(scanned))
	for i, row := range scanned {
		row.at = time.UnixMilli(row.unixMilli)
		if row.Aggregate, err = ws.Get(ctx, kind, row.aggregateID); err != nil {
			return nil, err
		}
		rows[i] = row.listEntry
	}

	return rows, nil
}
