package people

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tavolo/internal/firstpagetext"
	"tavolo/internal/peopletable"
	"tavolo/internal/peopletext"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

var tabTemplate = tabs.NewTemplate(templates, "tab.html")

const (
	// Above these numbers of decisions in a matter, the marks merge into a bar.
	maxMarks, maxMarksOnPhone = 20, 7
	// maxMonths is the number of months' names that fit above a column.
	maxMonths = 10
)

type tab struct {
	styled
	Headline []peopletext.Sentence
	Key      []keyEntry
	// Whose is the heading of the first column.
	Whose      string
	Groups     []groupTable
	AnswersDue string
	Notes      []peopletext.Note
	// Onward and CanAsk are for a tab without rows.
	Onward doc.Link
	CanAsk bool
}

type keyEntry struct {
	tabs.Mark
	Meaning string
}

type groupTable struct {
	Title, Unmarked string
	Columns         []column
	People          []personRow
}

type column struct {
	Title, Short string
	Basis        peopletext.Basis
	Months       []string
	// IsRest is true for the decisions without a matter, and IsNarrow if there are at most two.
	IsRest, IsNarrow bool
}

type personRow struct {
	doc.Link
	Attendance string
	Cells      []cell
}

// cell has marks, a bar, or both if only a phone needs the bar.
type cell struct {
	Column column
	Marks  []tabs.Mark
	Bar    []doc.Cell
	Alt    string
	Counts []count
}

type count struct {
	Text, Short string
	// IsMinor is true if the marks say it well enough.
	IsMinor bool
}

var meaningKeys = map[string]string{
	peopletable.Decisive: "page/marks-key-decisive", peopletable.Consultative: "page/marks-key-consultative",
	peopletable.LeftOut: "page/marks-key-left-out", peopletable.Other: "page/marks-key-other",
	peopletable.Questioned: "page/marks-key-questioned",
}

func (w writer) tab(table *apiv1.PeopleTable, matters []eventv1.Matter, links tabs.Links) tab {
	rows := slices.DeleteFunc(slices.Clone(table.Rows), func(row *apiv1.MatterRow) bool {
		return !slices.Contains(matters, row.Matter)
	})
	page := tab{
		Headline: w.words.Headline(table), Key: w.key(table), Notes: w.words.Notes(table), Whose: w.Say("page/marks-users"),
		AnswersDue: firstpagetext.Writer{Language: string(w.Locale), Now: table.AsOf.AsTime()}.AnswersDue(rows...),
		Onward:     doc.Link{Text: w.Say("page/marks-to-overview"), Href: links.Page(tabs.Overview)},
		CanAsk:     table.Decisions > 0 && !table.Withheld,
	}
	if links.Query.Get("who") == evidence.Broad {
		page.Whose = w.Say("page/users-broad")
	}
	if table.Withheld {
		page.Onward = doc.Link{Text: w.Say("page/frame-profile"), Href: "/me"}
	}

	for _, group := range table.Groups {
		page.Groups = append(page.Groups, w.groupTable(table, group, matters, links))
	}
	return page
}

func (w writer) key(table *apiv1.PeopleTable) (key []keyEntry) {
	isShown := map[string]bool{peopletable.Decisive: true, peopletable.Consultative: true, peopletable.LeftOut: true}
	for _, group := range table.Groups {
		for _, person := range group.Table.People {
			for _, cell := range person.Cells {
				for _, mark := range cell.Marks {
					isShown[mark.Kind] = true
				}
			}
		}
	}

	for _, kind := range slices.DeleteFunc(peopletable.Kinds(), func(kind string) bool { return !isShown[kind] }) {
		entry := keyEntry{Mark: w.mark(kind)}
		if meaningKeys[kind] != "" {
			entry.Meaning = w.Say(meaningKeys[kind])
		}
		key = append(key, entry)
	}
	if isShown[""] {
		key = append(key, keyEntry{Mark: tabs.Mark{Word: w.Say("page/marks-key-blank")}})
	}
	return key
}

func (w writer) mark(kind string) tabs.Mark {
	switch kind {
	case "":
		return tabs.Mark{}
	case peopletable.LeftOut: // drawn like the role None on the first page
		return tabs.Mark{Kind: "none", Word: w.words.Word(kind)}
	}
	return tabs.Mark{Kind: kind, Word: w.words.Word(kind)}
}

// A matter without decisions keeps its column, because that nothing was decided on plans is a result too.
func (w writer) groupTable(all *apiv1.PeopleTable, group *apiv1.PeopleOfGroup, matters []eventv1.Matter, links tabs.Links) groupTable {
	table := group.Table
	drawn := groupTable{Title: groupTitle(table), Unmarked: w.words.Unmarked(table)}
	for _, person := range table.People {
		address := links.Page(tabs.People + "/" + table.Initiative + "/" + doc.Itoa(person.Number))
		drawn.People = append(drawn.People, personRow{
			Link: doc.Link{Text: w.words.Name(person), Href: address}, Attendance: w.words.Attendance(person),
		})
	}

	for _, matter := range append(slices.Clone(matters), eventv1.Matter_MATTER_UNSPECIFIED) {
		var decisions []*apiv1.MarkedDecision
		i := slices.IndexFunc(table.Columns, func(c *apiv1.MarkColumn) bool { return c.Matter == matter })
		if i >= 0 {
			decisions = table.Columns[i].Decisions
		} else if matter == eventv1.Matter_MATTER_UNSPECIFIED {
			break
		}

		heading := column{
			Title: w.words.Title(matter), Short: tabs.ShortMatter(w.Locale, matter), Months: w.months(decisions),
			Basis: w.words.Basis(all, group, matter, len(decisions)), IsRest: matter == eventv1.Matter_MATTER_UNSPECIFIED,
		}
		heading.IsNarrow = heading.IsRest && len(decisions) <= 2
		drawn.Columns = append(drawn.Columns, heading)
		for j, person := range table.People {
			marks := &apiv1.MarkCell{}
			if i >= 0 {
				marks = person.Cells[i]
			}
			drawn.People[j].Cells = append(drawn.People[j].Cells, w.cell(heading, marks))
		}
	}
	return drawn
}

func groupTitle(table *apiv1.MarkTable) string {
	return typed.Isolate(cmp.Or(table.Title, table.Initiative))
}

// months has an entry for each mark. In a crowded column only every third has a name.
func (w writer) months(decisions []*apiv1.MarkedDecision) []string {
	if len(decisions) > maxMarks {
		return nil
	}

	months := make([]string, len(decisions))
	for i, d := range decisions {
		if day := w.CalendarIcon(d.Summary.GetDecidedAt()); day != nil && (len(decisions) <= maxMonths || i%3 == 0) {
			months[i] = day.Month
		}
	}
	return months
}

func (w writer) cell(heading column, marks *apiv1.MarkCell) cell {
	texts, total := w.words.Counts(marks), len(marks.Marks)
	drawn := cell{Column: heading, Alt: strings.Join(texts, ", ")}
	counts := peopletext.LargestFirst(marks)
	for i, c := range counts {
		isRole := c.Kind == peopletable.Decisive || c.Kind == peopletable.Consultative ||
			c.Kind == peopletable.LeftOut && (counts[0].Kind == peopletable.Absent || c.Decisions == counts[0].Decisions)
		drawn.Counts = append(drawn.Counts, count{texts[i], w.words.Word(c.Kind) + " " + doc.Itoa(c.Decisions), i > 0 && !isRole})
	}

	if total <= maxMarks {
		for _, mark := range marks.Marks {
			drawn.Marks = append(drawn.Marks, w.mark(mark.Kind))
		}
	}
	if total > maxMarksOnPhone {
		for _, c := range marks.Counts {
			width := strconv.FormatFloat(100*float64(c.Decisions)/float64(total), 'f', 2, 64) + "%"
			drawn.Bar = append(drawn.Bar, doc.Cell{Sign: firstpagetext.Sign{Kind: w.mark(c.Kind).Kind}, Width: width})
		}
	}
	return drawn
}
