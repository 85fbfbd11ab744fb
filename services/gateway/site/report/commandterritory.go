package report

import (
	"slices"
	"strings"

	"tavolo/internal/cautiontext"
	"tavolo/internal/firstpagetext"
	"tavolo/pkg/domain/decision"
	"tavolo/services/gateway/site/doc"
)

// maxPlanInCommand keeps a quoted wording within two lines.
const maxPlanInCommand = 160

// TerritoryFirstPage returns what `tavolo report` prints about a territory. A table would be too wide for a terminal.
func TerritoryFirstPage(loc doc.Locale, input TerritoryInput) doc.Document {
	r := newTerritoryReport(loc, input)
	return r.document(r.pageInCommand(r.paragraphsInCommand))
}

// TerritoryFile returns what `tavolo report --out` writes.
func TerritoryFile(loc doc.Locale, input TerritoryInput) doc.Document {
	r := newTerritoryReport(loc, input)
	method := r.methodOf("page/first-method-rows", "page/region-method", "page/first-method-confirmed", "page/first-method-unknowable")
	annexes := append(r.remoteDepartmentsSection(), r.Section("cautions", "page/cautions", r.cautionsInCommand()...), method)
	return r.document(append(r.pageInCommand(r.tableInCommand), r.annexesFold(annexes)))
}

func (r territoryReport) pageInCommand(list func(region) []doc.Block) []doc.Block {
	writer, departments := r.commandWriter(maxPlanInCommand), r.departments()
	if len(departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	territory := writer.Territory(departments)
	headline := doc.Emphasized(territory.Headline)
	for _, sentence := range []string{territory.Rest, territory.Unstated} {
		if sentence != "" {
			headline = headline.Add(" " + sentence)
		}
	}
	survey := &doc.Table{Columns: []string{r.Say("page/region-role-on-plans"), territory.Here, territory.Survey}}
	for _, count := range territory.Counts {
		survey.AddRow(doc.Plain(count.Word), doc.Number(count.Here), doc.Plain(count.Survey))
	}

	blocks := append([]doc.Block{
		{Para: &doc.Para{Line: headline, Class: "notice"}}, {Table: survey},
		doc.Note(writer.Meanings().String() + " " + territory.SurveyNote),
	}, r.stepsInCommand(writer.TerritorySteps(departments))...)
	for _, region := range r.regions(departments) {
		blocks = append(blocks, doc.NewSection("", doc.Plain(r.regionTitle(region)), list(region)...))
	}
	if notes := writer.TerritoryNotes(departments); notes != "" {
		blocks = append(blocks, doc.Note(notes))
	}
	return blocks
}

func (r territoryReport) columnsInCommand() []string {
	columns := r.mattersTable("page/territory-department", decision.Matters()).Columns
	return append(columns, r.Say("page/region-answers"), r.Say("page/region-evidence"))
}

func (r territoryReport) tableInCommand(region region) []doc.Block {
	table := &doc.Table{Columns: r.columnsInCommand()}
	for _, d := range region.departments {
		table.AddRow(r.cellsInCommand(d)...)
	}
	return []doc.Block{{Table: table}}
}

// paragraphsInCommand only counts the departments of several regions.
func (r territoryReport) paragraphsInCommand(region region) (blocks []doc.Block) {
	if region.code != "" {
		var counts []string
		for _, count := range r.words().Territory(region.departments).Counts {
			if count.Here > 0 {
				counts = append(counts, count.Word+": "+doc.Itoa(count.Here))
			}
		}
		return []doc.Block{doc.Bullets([]doc.Line{doc.Plain(strings.Join(counts, ", "))})}
	}

	columns := r.columnsInCommand()
	for _, d := range region.departments {
		cells := r.cellsInCommand(d)
		paragraph := strings.ReplaceAll(doc.PlainText(cells[0]), "\n", " – ")
		for i, cell := range cells[1:] {
			switch text := strings.ReplaceAll(doc.PlainText(cell), "\n", ". "); {
			case text == "":
			case d.Page == nil:
				paragraph += "\n" + text
			default:
				paragraph += "\n" + columns[i+1] + ": " + text
			}
		}
		blocks = append(blocks, doc.BrokenLines(paragraph))
	}
	return blocks
}

func (r territoryReport) cellsInCommand(d firstpagetext.Department) []doc.Line {
	const name, plans, answers, evidence = 0, 1, 4, 5
	row, cells := r.commandWriter(maxPlanInCommand).Department(d), make([]doc.Line, evidence+1)
	add := func(column int, line doc.Line) { cells[column] = stacked(cells[column], line) }

	add(name, doc.Line{{Text: row.Name, Strong: true, Verbatim: true}})
	add(name, quiet(row.Signed))
	add(plans, doc.Plain(row.Gap))
	for i, matter := range row.Rows {
		word := doc.Line{{Text: matter.Word, Strong: matter.Sign.Kind != ""}}
		if matter.Decisions != "" {
			word = word.Add(" ", quiet("("+matter.Decisions+")")...)
		}
		add(plans+i, word)
		add(plans+i, quiet(strings.TrimSuffix(matter.Remarks(), ".")))
	}
	if row.Plan != nil {
		add(plans, quiet(r.Say("page/region-plan")+" "+row.Plan.WithOutcome()))
	}

	add(answers, doc.Emphasized(row.Answers))
	add(answers, doc.Plain(row.Waits))
	for _, text := range row.Evidence {
		add(evidence, doc.Emphasized(text))
	}
	return cells
}

func (r territoryReport) cautionsInCommand() []doc.Block {
	writer, headlines := r.textWriter(nil), r.input.MainResults.GetHeadlines()
	var found []caution
	var uncertain int
	for _, headline := range headlines {
		for _, entry := range cautiontext.InCommand(headline) {
			found = append(found, caution{writer.EntryName(entry) + ".", headline.Workspace})
		}
		if len(writer.DescribeBlindSpots(headline)) > 0 {
			uncertain++
		}
	}
	for _, count := range r.input.findings.GetCounts() {
		found = append(found, caution{r.Say("finding/" + count.Code), count.Workspace})
	}

	var unknown []string
	if uncertain > 0 {
		unknown = append(unknown, r.Say("page/blind-departments", "n", uncertain, "all", len(headlines)))
	}
	if r.input.MainResults.GetReceivedLeftOut() > 0 {
		unknown = append(unknown, r.Say("page/cautions-elsewhere"))
	}

	entries, closing := r.byKind(found), r.Note("page/cautions-what")
	if len(entries) == 0 && len(unknown) == 0 {
		closing = doc.Note(writer.NoCautions(headlines...))
	} else if len(entries) == 0 {
		closing = r.Note("page/cautions-none-found")
	}
	if len(unknown) > 0 {
		entries = append(entries, doc.Strong(r.Say("page/blind-spots")+":").Add(" "+strings.Join(unknown, " ")))
	}
	return slices.Concat(r.cautionBlocks(entries), []doc.Block{closing})
}
