package report

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/alphabet"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
	"tavolo/web/pages/internal/tabs"
)

// Table 3 of the national survey, answered from the record, beside the published one.

const table3Path, toolsQuestion = "/table3", "tools"

var notInTable3 = append([]string{"matter"}, files.NotInTable3...)

var (
	questions    = []string{"role", "tools", "engages", "areas", "extent"}
	questionKeys = map[string]string{
		"role": "page/t3-role", "tools": "page/t3-tools", "engages": "page/t3-engages", "areas": "page/t3-areas",
		"extent": "page/t3-extent",
	}
	optionKeys = map[string]string{
		"yes": "page/t3-yes", "no": "page/t3-no", "do_not_know": "page/t3-do-not-know", "not_at_all": "page/t3-not-at-all",
		"a_little": "page/t3-a-little", "moderately": "page/t3-moderately", "a_lot": "page/t3-a-lot",
		"very_much": "page/t3-very-much",
	}
)

var table3Template = tabs.NewTemplate(templates, "sheet.html", "table3.html")

type table3Page struct {
	Sheet sheet
	// Departments are those among which the reader can choose. Kept has the form's other parameters.
	Departments []forms.Option
	Kept        url.Values
}

// showTable3 reads the territory from the parameter "place".
func showTable3(r *site.Request) error {
	list, code, _ := strings.Cut(strings.TrimPrefix(r.URL.Query().Get("place"), "nation"), "/")
	r.URL.RawQuery = files.WithoutParameters(r.Request, notInTable3...).URL.RawQuery
	r.SetPathValue("list", list)
	r.SetPathValue("code", code)
	return tabs.Handle(renderTable3)(r)
}

func loadTable3(s *tabs.Selection) (*apiv1.GetTable3Response, error) {
	return s.Files.Table3(s.Context(), proto.CloneOf(s.Filter.Period), s.Territory)
}

func renderTable3(s *tabs.Selection) error {
	if err := s.DefaultToFullYear(); err != nil {
		return err
	}

	table, err := loadTable3(s)
	if err != nil {
		return err
	}

	r := newReport(s)
	r.input.facts = &apiv1.Facts{
		Received: table.Received, Counts: &apiv1.ListHeadlinesResponse{Rules: table.Rules, ReceivedLeftOut: table.ReceivedLeftOut},
	}
	content := table3Page{Sheet: newSheet(r.table3(table)...), Kept: s.Links.With("place", s.Links.Place, "ws", "").Query}
	content.Sheet.Cite = newCiteButton(s)
	for _, department := range s.Territory.Departments {
		content.Departments = append(content.Departments, forms.Option{Value: department.Id, Text: export.DepartmentName(department)})
	}
	slices.SortFunc(content.Departments, func(a, b forms.Option) int { return alphabet.Compare(a.Text, b.Text) })

	page := s.WholeDepartmentsPage(tabs.Data, table3Template, content, "place", s.Links.Place)
	page.Name = r.Say("page/table3")
	return s.Show(http.StatusOK, page)
}

func (r report) table3(table *apiv1.GetTable3Response) []doc.Block {
	blocks := r.table3Basis(table)
	for _, item := range questions {
		rows := slices.DeleteFunc(slices.Clone(table.Rows), func(row *apiv1.Table3Row) bool { return row.Item != item })
		blocks = append(blocks, r.Section("item-"+item, questionKeys[item], r.table3Question(rows, table)...))
	}

	notes := r.Lines("page/table3-note-rounding", "page/table3-note-interval")
	if table.Population > 0 {
		notes = append(notes, r.Plain("page/table3-note-finite", "population", table.Population))
	}
	if table.Population > table.Departments {
		notes = append(notes, r.Plain("page/t3-bounds-what", "n", table.Population-table.Departments, "all", table.Population))
	}
	notes = append(notes, r.Lines("page/table3-note-misprint", "page/table3-note-declared", "page/table3-note-limits")...)

	return append(append(blocks, r.remoteDepartmentsSection()...),
		r.Section("notes", "page/table3-notes", doc.Bullets(notes), doc.Facts(r.rulesFact())),
		r.Section("files", "page/downloads", doc.Paragraph(r.formats("table3"))))
}

func (r report) table3Basis(table *apiv1.GetTable3Response) []doc.Block {
	read := r.Note("page/table3-read-part", "n", table.Departments, "when", r.Moment(table.AsOf))
	if table.Population > 0 {
		read = r.Note("page/table3-read", "n", table.Departments, "population", table.Population, "when", r.Moment(table.AsOf))
	}

	blocks := []doc.Block{r.Paragraph("page/table3-note-planning"), read}
	if table.Silent > 0 {
		blocks = append(blocks, r.Notice("page/t3-silent", "n", table.Silent, "all", table.Departments))
	}
	return blocks
}

// isAnswered reports whether the page shows the record's share in a row.
func isAnswered(row *apiv1.Table3Row) bool {
	return row.Evidenced.GetOf() > 0 && row.Answerable
}

// knowsOnlyYes reports whether the record cannot answer "no": a focus group may be held outside Tavolo.
func knowsOnlyYes(row *apiv1.Table3Row) bool { return row.Item == toolsQuestion }

func (r report) table3Question(rows []*apiv1.Table3Row, whole *apiv1.GetTable3Response) []doc.Block {
	table := r.Table("page/t3-caption", "page/ask-option")
	for _, row := range rows {
		table.AddRow(doc.Plain(r.optionName(row)))
	}
	addColumn := func(key string, cell func(*apiv1.Table3Row) doc.Line) {
		table.Columns = append(table.Columns, r.Say(key))
		for i, row := range rows {
			table.Rows[i] = append(table.Rows[i], cell(row))
		}
	}

	isRecorded, isMinimum := slices.ContainsFunc(rows, isAnswered), slices.ContainsFunc(rows, knowsOnlyYes)
	if isMinimum {
		addColumn("page/territory-record", r.recordedMinimum)
	} else if isRecorded {
		addColumn("page/territory-record", func(row *apiv1.Table3Row) doc.Line { return r.recordedShare(row, whole.TooFew) })
	}
	if slices.ContainsFunc(rows, func(row *apiv1.Table3Row) bool { return row.Declared != nil }) {
		addColumn("page/t3-declared", func(row *apiv1.Table3Row) doc.Line { return r.surveyShare(row.Declared) })
	}
	addColumn("page/territory-published", func(row *apiv1.Table3Row) doc.Line { return r.surveyShare(row.Published) })
	if isMinimum {
		return []doc.Block{{Table: table}, r.Note("page/t3-tools-elsewhere")}
	}
	if !isRecorded {
		return []doc.Block{doc.Note(r.Say("page/t3-not-here") + "."), {Table: table}}
	}

	blocks := []doc.Block{{Table: table}}
	if slices.ContainsFunc(rows, func(row *apiv1.Table3Row) bool { return row.NotConfirmed+row.Questioned > 0 }) {
		blocks = append(blocks, r.Note("page/table3-apart"))
	}
	return append(blocks, r.table3Intervals(rows, whole.Population))
}

func (r report) optionName(row *apiv1.Table3Row) string {
	switch row.Item {
	case "role":
		return r.MarkWord(row.Option)
	case "areas":
		return r.Say("area/" + row.Option)
	}
	return r.Say(optionKeys[row.Option])
}

func (r report) recordedShare(row *apiv1.Table3Row, tooFew uint32) doc.Line {
	if !isAnswered(row) {
		return doc.Line{{Text: r.Say("page/t3-not-here"), Quiet: true}}
	}

	line := r.withDepartments(r.shareText(row.Evidenced), row)
	if row.Item == "role" && row.Option == string(evidence.WordOther) && tooFew > 0 {
		line = line.Add(" ", doc.Strong(r.Say("page/table3-too-few", "n", tooFew))...)
	}
	if apart := overviewtext.ApartFromTable3(string(r.Locale), row); apart != "" {
		line = line.Add(" ", doc.Strong(apart)...)
	}
	if row.Missing > 0 {
		missing := r.Say("page/t3-missing", "n", row.Missing, "all", row.Missing+row.Evidenced.Of)
		line = line.Add(" ", doc.Piece{Text: missing + " " + r.Say("page/t3-possible", "percent", r.interval(row.Possible)), Quiet: true})
	}
	return line
}

func (r report) recordedMinimum(row *apiv1.Table3Row) doc.Line {
	if !isAnswered(row) {
		return quiet(r.Say("page/t3-not-recorded"))
	}
	return r.withDepartments(r.Say("page/t3-at-least", "n", row.Evidenced.N, "all", row.Evidenced.Of), row)
}

func (r report) withDepartments(figure string, row *apiv1.Table3Row) doc.Line {
	if len(row.Departments) == 0 {
		return doc.Plain(figure)
	}

	link := doc.Line{{Text: figure, Href: r.input.links.With("answer", row.Item+"/"+row.Option).Page(tabs.Overview)}}
	return link.Add(" ", quiet(r.namesOf(row.Departments))...)
}

// namesOf leaves a long list to the figure's link, because naming only the first would single them out by the alphabet.
func (r report) namesOf(departments []string) string {
	if len(departments) > territory.MaxInOneList {
		return ""
	}

	var names []string
	for _, id := range departments {
		names = append(names, usertext.Isolate(r.departmentName(id)))
	}
	slices.SortFunc(names, alphabet.Compare)
	return strings.Join(names, " · ")
}

func (r report) surveyShare(share *apiv1.TableShare) doc.Line {
	if share.GetOf() == 0 {
		return r.Plain("page/ask-not-asked")
	}
	return doc.Plain(r.shareText(share))
}

func (r report) table3Intervals(rows []*apiv1.Table3Row, population uint32) doc.Block {
	table := r.Table(questionKeys[rows[0].Item], "page/ask-option", "page/report-interval", "page/t3-finite", "page/t3-bounds")
	for _, row := range rows {
		if !isAnswered(row) {
			continue
		}

		bounds := doc.Plain("–")
		if n, here := row.Evidenced.N, row.Evidenced.Of; row.WorstCase != nil {
			all := max(population, here)
			bounds = r.Plain("page/t3-bounds-n", "low", n, "high", n+all-here, "all", all, "percent", r.interval(row.WorstCase))
		}
		table.AddRow(doc.Plain(r.optionName(row)), doc.Plain(r.interval(row.Sampled)), doc.Plain(r.interval(row.Finite)), bounds)
	}
	return doc.Block{Fold: &doc.Collapsible{Title: r.Say("page/t3-intervals"), Blocks: []doc.Block{{Table: table}}}}
}
