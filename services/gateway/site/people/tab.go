package people

import (
	"cmp"
	"slices"
	"strconv"

	"tavolo/internal/figures/peopletable"
	"tavolo/internal/wording/peopletext"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

var tabTemplate = tabs.NewTemplate(templates, "tab.html")

type tab struct {
	styled
	Facts []doc.Fact
	Key   []doc.KeyEntry
	// Whose is the heading of the first column.
	Whose  string
	Groups []groupTable
	Notes  []peopletext.Note
	// Onward and CanAsk are for a tab without rows.
	Onward doc.Link
	CanAsk bool
}

type groupTable struct {
	Title, Unmarked string
	Columns         []column
	People          []personRow
}

type column struct{ Title, Short, Decisions string }

type personRow struct {
	doc.Link
	Attendance, LastCame string
	Cells                []cell
}

// cell is empty if the person was no service user of the group at any of the column's decisions.
type cell struct {
	Counts string
	Bar    []share
}

// share has its width as an attribute, because the content security policy forbids inline styles.
type share struct{ Kind, Width string }

var meaningKeys = map[string]string{
	peopletable.Decisive: "page/marks-key-decisive", peopletable.Consultative: "page/marks-key-consultative",
	peopletable.LeftOut: "page/marks-key-left-out", peopletable.Absent: "page/marks-key-absent",
	peopletable.Other: "page/marks-key-other", peopletable.Questioned: "page/marks-key-questioned",
}

func (w writer) tab(table *apiv1.PeopleTable, matters []eventv1.Matter, links tabs.Links) tab {
	page := tab{
		Key: w.key(table), Notes: w.words.Notes(table), Whose: w.Say("page/marks-users"),
		Onward: doc.Link{Text: w.Say("page/marks-to-overview"), Href: links.Page(tabs.Overview)},
		CanAsk: table.Decisions > 0 && !table.Withheld,
	}
	if links.Query.Get("who") == evidence.Broad {
		page.Whose = w.Say("page/users-broad")
	}
	if table.Withheld {
		page.Onward = doc.Link{Text: w.Say("page/frame-profile"), Href: "/me"}
	}

	for _, group := range table.Groups {
		page.Groups = append(page.Groups, w.groupTable(group.Table, matters, links))
	}
	return page
}

func (w writer) key(table *apiv1.PeopleTable) (key []doc.KeyEntry) {
	isShown := map[string]bool{peopletable.Decisive: true, peopletable.Consultative: true, peopletable.LeftOut: true}
	for _, group := range table.Groups {
		for _, person := range group.Table.People {
			for _, cell := range person.Cells {
				for _, count := range cell.Counts {
					isShown[count.Kind] = true
				}
			}
		}
	}

	for _, kind := range slices.DeleteFunc(peopletable.Kinds(), func(kind string) bool { return !isShown[kind] }) {
		mark := w.mark(kind)
		entry := doc.KeyEntry{Kind: mark.Kind, Word: mark.Word}
		if meaningKeys[kind] != "" {
			entry.Meaning = w.Say(meaningKeys[kind]) + "."
		}
		key = append(key, entry)
	}
	return key
}

func (w writer) mark(kind string) tabs.Mark {
	if kind == peopletable.LeftOut {
		kind = string(evidence.WordNone)
	}
	return tabs.NewMark(w.Locale, kind)
}

// A matter without decisions keeps its column, because that nothing was decided on plans is a result too.
func (w writer) groupTable(table *apiv1.MarkTable, matters []eventv1.Matter, links tabs.Links) groupTable {
	people := slices.SortedStableFunc(slices.Values(table.People), func(a, b *apiv1.MarkRow) int {
		return cmp.Compare(b.Attended, a.Attended)
	})
	drawn := groupTable{Title: groupTitle(table), Unmarked: w.words.Unmarked(table)}
	for _, person := range people {
		address := links.Page(tabs.People + "/" + table.Initiative + "/" + doc.Itoa(person.Number))
		drawn.People = append(drawn.People, w.personRow(person, address))
	}

	for _, matter := range append(slices.Clone(matters), eventv1.Matter_MATTER_UNSPECIFIED) {
		var decisions int
		i := slices.IndexFunc(table.Columns, func(c *apiv1.MarkColumn) bool { return c.Matter == matter })
		if i >= 0 {
			decisions = len(table.Columns[i].Decisions)
		} else if matter == eventv1.Matter_MATTER_UNSPECIFIED {
			break
		}

		drawn.Columns = append(drawn.Columns, column{
			Title: w.words.Title(matter), Short: tabs.ShortMatter(w.Locale, matter), Decisions: w.Say("page/basis-decisions", "n", decisions),
		})
		for j, person := range people {
			var counts []*apiv1.MarkCount
			if i >= 0 {
				counts = person.Cells[i].Counts
			}
			drawn.People[j].Cells = append(drawn.People[j].Cells, w.cell(counts))
		}
	}
	return drawn
}

func groupTitle(table *apiv1.MarkTable) string {
	return typed.Isolate(cmp.Or(table.Title, table.Initiative))
}

func (w writer) personRow(person *apiv1.MarkRow, address string) personRow {
	row := personRow{Link: doc.Link{Text: w.words.Name(person), Href: address}, Attendance: "–", LastCame: "–"}
	if person.Meetings > 0 {
		row.Attendance = w.Say("page/count-of", "count", person.Attended, "all", person.Meetings)
		row.LastCame = cmp.Or(w.ShortDate(person.LastAttended), w.Say("page/marks-never"))
	}
	return row
}

func (w writer) cell(counts []*apiv1.MarkCount) cell {
	var all uint32
	for _, count := range counts {
		all += count.Decisions
	}

	drawn := cell{Counts: doc.CountsInOneLine(w.Locale, counts)}
	for _, count := range counts {
		width := strconv.FormatFloat(100*float64(count.Decisions)/float64(all), 'f', 1, 64) + "%"
		drawn.Bar = append(drawn.Bar, share{w.mark(count.Kind).Kind, width})
	}
	return drawn
}
