package doc

import (
	"strings"

	"tavolo/internal/firstpagetext"
	"tavolo/pkg/domain/decision"
)

// Territory is the first page about a region, a macro area or the country. The template "territory" in territory.html
// draws it. Files and the terminal get the same words without bars and links.
type Territory struct {
	firstpagetext.Territory
	Meanings     firstpagetext.Text
	Key, RoleKey []firstpagetext.KeyEntry
	// Columns names the department, the three matters, the answers and the evidence.
	Columns []string
	// Regions has one entry without a name, unless the departments are too many for one list.
	Regions []RegionRows
	Notes   string
	Steps   []TerritoryStep
	// IsReport puts the things to do before the departments, so that they are on the first sheet, and unfolds the regions.
	IsReport bool

	locale Locale
}

// RegionRows is the departments of one region, by name.
type RegionRows struct {
	Link
	// Size is the number of departments in words, and Counts divides them by their role on plans.
	Size   string
	Counts []firstpagetext.RoleCount
	Rows   []DepartmentRow
}

// DepartmentRow is a worded department with the address of its own page.
type DepartmentRow struct {
	firstpagetext.DepartmentRow
	Href string
}

// TerritoryStep is a thing to do, with the address of its department.
type TerritoryStep struct {
	firstpagetext.DepartmentStep
	Href string
}

// NewTerritory words the first page about the departments, except its Regions. address returns the page of a department.
func NewTerritory(w firstpagetext.Writer, departments []firstpagetext.Department, address func(id string) string) *Territory {
	loc := Locale(w.Language)
	territory := &Territory{
		Territory: w.Territory(departments), Meanings: w.Meanings(), Notes: w.TerritoryNotes(departments),
		Key: w.Key(firstpagetext.RowsOf(departments)...), RoleKey: w.RoleKey(departments),
		Columns: []string{loc.Say("page/territory-department")}, locale: loc,
	}
	for _, matter := range decision.Matters() {
		territory.Columns = append(territory.Columns, w.Title(matter))
	}
	territory.Columns = append(territory.Columns, loc.Say("page/region-answers"), loc.Say("page/region-evidence"))

	for _, step := range w.TerritorySteps(departments) {
		territory.Steps = append(territory.Steps, TerritoryStep{step, address(step.Department)})
	}
	return territory
}

// NewRegionRows words some departments in the given order. region is empty if they are all of their territory.
func NewRegionRows(
	w firstpagetext.Writer, region Link, departments []firstpagetext.Department, address func(id string) string,
) RegionRows {
	rows := RegionRows{Link: region, Size: Locale(w.Language).Say("page/region-n-departments", "n", len(departments))}
	for _, count := range w.Territory(departments).Counts {
		if count.Here > 0 {
			rows.Counts = append(rows.Counts, count)
		}
	}
	for _, department := range departments {
		rows.Rows = append(rows.Rows, DepartmentRow{w.Department(department), address(department.ID)})
	}
	return rows
}

// Bar returns the bar of the department's row number i.
func (r DepartmentRow) Bar(i int) Cells { return NewCells(r.Rows[i]) }

// asFile lays the departments out as a table.
func (t *Territory) asFile() []Block {
	return t.asBlocks(func(region RegionRows) []Block {
		table := &Table{Columns: t.Columns}
		for _, row := range region.Rows {
			table.Rows = append(table.Rows, t.cells(row))
		}
		return []Block{{Table: table}}
	})
}

// asTerminal gives each department a paragraph, because its table would be too wide. Like the screen, it only counts
// the departments of several regions.
func (t *Territory) asTerminal() []Block {
	return t.asBlocks(func(region RegionRows) (blocks []Block) {
		if region.Text != "" {
			var counts []string
			for _, count := range region.Counts {
				counts = append(counts, count.Word+": "+Itoa(count.Here))
			}
			return []Block{Bullets([]Line{Plain(strings.Join(counts, ", "))})}
		}

		for _, row := range region.Rows {
			cells := t.cells(row)
			line := Plain(strings.ReplaceAll(PlainText(cells[0]), "\n", " – "))
			for i, cell := range cells[1:] {
				switch text := strings.ReplaceAll(PlainText(cell), "\n", ". "); {
				case text == "":
				case row.Gap != "":
					line = line.Add("\n" + text)
				default:
					line = line.Add("\n" + t.Columns[i+1] + ": " + text)
				}
			}
			blocks = append(blocks, Block{Para: &Para{Line: line, Class: classLines}})
		}
		return blocks
	})
}

func (t *Territory) asBlocks(list func(RegionRows) []Block) []Block {
	headline := Emphasized(t.Headline)
	for _, sentence := range []string{t.Rest, t.Unstated} {
		if sentence != "" {
			headline = headline.Add(" " + sentence)
		}
	}

	survey := &Table{Columns: []string{t.locale.Say("page/region-role-on-plans"), t.Here, t.Survey}}
	for _, count := range t.Counts {
		survey.AddRow(Plain(count.Word), Number(count.Here), Plain(count.Survey))
	}
	blocks := []Block{
		{Para: &Para{Line: headline, Class: "notice"}}, {Table: survey}, Note(t.Meanings.String() + " " + t.SurveyNote),
	}

	var steps []Line
	for _, step := range t.Steps {
		steps = append(steps, Strong(step.Action+".").Add(" "+step.Reason))
	}
	if len(steps) > 0 {
		blocks = append(blocks, t.locale.Section("next", "page/first-steps", Numbered(steps)))
	}

	for _, region := range t.Regions {
		title := t.locale.Plain("page/territory-departments")
		if region.Text != "" {
			title = Plain(region.Text + ": " + region.Size)
		}
		blocks = append(blocks, NewSection("", title, list(region)...))
	}
	if t.Notes != "" {
		blocks = append(blocks, Note(t.Notes))
	}

	SetLevels(blocks, 2)
	return blocks
}

// cells returns one line for each column. A line is empty if there is nothing to say.
func (t *Territory) cells(row DepartmentRow) []Line {
	cells := make([]Line, len(t.Columns))
	add := func(column int, line Line) {
		if PlainText(line) == "" {
			return
		}
		if len(cells[column]) > 0 {
			cells[column] = cells[column].Add("\n")
		}
		cells[column] = append(cells[column], line...)
	}

	const name, plans, answers, evidence = 0, 1, 4, 5
	add(name, Line{{Text: row.Name, Strong: true, Verbatim: true}})
	add(name, Line{{Text: row.Signed, Quiet: true}})
	add(plans, Plain(row.Gap))
	for i, matter := range row.Rows {
		add(plans+i, MatterSummary(matter).withoutCells())
		add(plans+i, Line{{Text: strings.TrimSuffix(matter.Remarks(), "."), Quiet: true}})
	}
	if row.Plan != nil {
		add(plans, Line{{Text: t.locale.Say("page/region-plan") + " " + row.Plan.WithOutcome(), Quiet: true}})
	}

	add(answers, Emphasized(row.Answers))
	add(answers, Plain(row.Waits))
	for _, text := range row.Evidence {
		add(evidence, Emphasized(text))
	}
	return cells
}

func (l Line) withoutCells() (text Line) {
	for _, piece := range l {
		if piece.Cells == nil {
			text = append(text, piece)
		}
	}
	return text
}
