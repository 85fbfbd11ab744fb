package people

import (
	"cmp"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/peopletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

var tabTemplate = tabs.NewTemplate(templates, "tab.html")

type tab struct {
	styled
	Key []doc.KeyEntry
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
	// Density is the class that sizes the squares. It is "" if every matter has a bar or nothing.
	Density string
	Columns []column
	People  []personRow
}

type column struct{ Title, Short, Decisions string }

type personRow struct {
	doc.Link
	Attendance, LastCame string
	Cells                []cell
}

var meaningKeys = map[string]string{
	peopletable.Decisive: "page/marks-key-decisive", peopletable.Consultative: "page/marks-key-consultative",
	peopletable.LeftOut: "page/marks-key-left-out", peopletable.Absent: "page/marks-key-absent",
	peopletable.Other: "page/marks-key-other", peopletable.Questioned: "page/marks-key-questioned",
}

func (w writer) tab(table *apiv1.PeopleTable, matters []eventv1.Matter, links tabs.Links) tab {
	page := tab{
		Notes: w.words.Notes(table), Whose: w.Say("page/marks-users"),
		Onward: doc.Link{Text: w.Say("page/marks-to-overview"), Href: links.Page(tabs.Overview)},
		CanAsk: table.Decisions > 0,
	}
	if links.Query.Get("who") == evidence.Broad {
		page.Whose = w.Say("page/users-broad")
	}

	for _, group := range table.Groups {
		page.Groups = append(page.Groups, w.groupTable(group.Table, matters, links))
	}
	page.Key = w.key(page.Groups)
	return page
}

func (w writer) key(groups []groupTable) (key []doc.KeyEntry) {
	isShown := map[string]bool{}
	for _, group := range groups {
		for _, person := range group.People {
			for _, cell := range person.Cells {
				for _, square := range cell.Squares {
					isShown[square.Kind] = true
				}
				for _, share := range cell.Bar {
					isShown[share.Kind] = true
				}
			}
		}
	}

	for _, kind := range peopletable.Kinds() {
		if !isShown[fill(kind)] {
			continue
		}
		entry := doc.KeyEntry{Kind: fill(kind), Word: w.MarkWord(kind)}
		if meaningKeys[kind] != "" {
			entry.Meaning = w.Say(meaningKeys[kind]) + "."
		}
		key = append(key, entry)
	}
	if isShown[""] {
		key = append(key, doc.KeyEntry{Kind: "blank", Word: w.Say("page/marks-blank"), Meaning: w.Say("page/marks-key-blank") + "."})
	}
	return key
}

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
		i := slices.IndexFunc(table.Columns, func(c *apiv1.MarkColumn) bool { return c.Matter == matter })
		if i < 0 {
			continue
		}

		decisions := len(table.Columns[i].Decisions)
		drawn.Columns = append(drawn.Columns, column{
			Title: w.words.Title(matter), Short: tabs.ShortMatter(w.Locale, matter), Decisions: w.Say("page/basis-decisions", "n", decisions),
		})
		for j, cell := range w.cells(people, i) {
			drawn.People[j].Cells = append(drawn.People[j].Cells, cell)
		}
	}

	if len(drawn.People) > 0 {
		drawn.Density = density(drawn.People[0].Cells)
	}
	return drawn
}

func groupTitle(table *apiv1.MarkTable) string {
	return usertext.Isolate(cmp.Or(table.Title, table.Initiative))
}

func (w writer) personRow(person *apiv1.MarkRow, address string) personRow {
	row := personRow{Text: w.words.Name(person), Href: address, Attendance: "–", LastCame: "–"}
	if person.Meetings > 0 {
		row.Attendance = w.Say("page/count-of", "count", person.Attended, "all", person.Meetings)
		row.LastCame = w.Say("page/marks-never")
	}
	row.LastCame = cmp.Or(w.ShortDate(person.LastAttended), row.LastCame)
	return row
}
