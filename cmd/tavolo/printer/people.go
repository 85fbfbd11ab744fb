package printer

import (
	"cmp"
	"io"
	"strings"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/peopletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/report"
)

// People writes the table of people. As JSON, it has one document for each department. As text, each begins with the
// facts of its overview, which overviews has by workspace.
func People(
	w io.Writer, format string, departments []*apiv1.PeopleTable, overviews map[string]*apiv1.ListHeadlinesResponse,
) error {
	if format == "csv" {
		return export.CSV{}.Write(w, export.MarksTable(departments))
	}
	if format != "json" && len(departments) == 0 {
		printSentence(w, "cli/no-decisions")
	}

	for _, department := range departments {
		var err error
		if format == "json" {
			err = WriteMessage(w, department)
		} else {
			err = printPeople(w, format, department, overviews[department.Workspace])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func printPeople(w io.Writer, format string, department *apiv1.PeopleTable, overview *apiv1.ListHeadlinesResponse) error {
	words, out := peopletext.Writer{Language: terminal.Language()}, terminal.NewTable(w)
	name := words.Word
	if format == "words" {
		name = roleWord
	}

	printRow(out, department.Workspace)
	locale, titles := doc.Locale(terminal.Language()), map[string]string{}
	for _, group := range department.Groups {
		titles[group.Table.Initiative] = group.Table.Title
	}
	for _, headline := range overview.GetHeadlines() {
		for _, fact := range report.FactsInText(locale, overview, headline, titles) {
			printRow(out, fact)
		}
	}

	for _, group := range department.Groups {
		table := group.Table
		printRow(out, "\n"+usertext.Isolate(usertext.Line(cmp.Or(table.Title, table.Initiative))))
		for _, column := range table.Columns {
			printRow(out, "  "+words.Title(column.Matter), locale.Say("page/basis-decisions", "n", len(column.Decisions)))
		}
		if unmarked := words.Unmarked(table); unmarked != "" {
			printRow(out, "  "+unmarked)
		}

		for _, person := range table.People {
			printRow(out, "\n  "+strings.TrimSuffix(words.Name(person)+", "+words.Attendance(person), ", "))
			for i, column := range table.Columns {
				printRow(out, "    "+words.Title(column.Matter), cmp.Or(strings.Join(words.Counts(person.Cells[i], name), ", "), "-"))
			}
		}
	}

	printRow(out)
	for _, note := range words.Notes(department) {
		printRow(out, note.Title+". "+note.Text)
	}
	printRow(out)
	return out.Flush()
}
