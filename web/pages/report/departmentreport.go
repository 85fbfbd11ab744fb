package report

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

// departmentReport is also that of a group, if the filter selects one.
func departmentReport(loc doc.Locale, input Input) doc.Document {
	input.smallCells = largestThreshold(input.Workspace)
	r := report{loc, input}
	department := overviewtext.Department{ID: input.Workspace.GetId(), Headline: r.headline()}

	content := paper{
		kind: r.Say("page/report"), subject: export.DepartmentName(input.Workspace),
		summary:  r.departmentSummary(department, department.Page().GetProposals()),
		concerns: r.departmentConcerns(department), annex: r.departmentAnnex(),
		details: r.departmentDetails(department, &input.links, r.listCautions(cautionLinks{})),
		method:  r.reportMethod(doc.PlainText(r.figures().Closing()), r.closingLine(), r.limitOfAttendance()),
	}
	if group := input.Filter.GetInitiative(); group != "" {
		content.kind = r.Say("page/report-of-group") + " · " + usertext.Isolate(usertext.Line(content.subject))
		content.subject = r.groupTitle(group)
	}

	document := r.paperDocument(content)
	document.Actions = r.reportActions()
	return document
}

// namesInFile omits a department or a group that has only its id.
func (r report) namesInFile() (names []string) {
	if department := r.input.Workspace; department.GetName() != department.GetId() {
		names = append(names, department.Name)
	}
	if group := r.input.Filter.GetInitiative(); r.groupTitle(group) != group {
		names = append(names, r.groupTitle(group))
	}
	return names
}

func (r report) departmentSummary(d overviewtext.Department, proposals *apiv1.UsersProposals) []doc.Block {
	var warnings []doc.Block
	for _, warning := range r.figures().Warnings() {
		warnings = append(warnings, doc.Block{Para: &doc.Para{Line: warning, Class: "notice"}})
	}

	var caveat string
	if len(r.input.factsOf(d.ID).GetCautions()) > 0 {
		caveat = r.Say("page/report-read-with-cautions")
	}

	counted := tallyOf([]overviewtext.Department{d})
	points := r.points(point{"page/report-results", r.results(counted)},
		point{"page/report-proposals", r.words().WhoProposedInReport(proposals).String()})
	return slices.Concat(r.lead(counted, false, caveat), points, warnings, r.charts(counted))
}

// departmentDetails takes no links for a department on another server.
func (r report) departmentDetails(d overviewtext.Department, links *tabs.Links, cautions cautionList) (blocks []doc.Block) {
	if tables := r.yearByYear(d.ID, decision.Matters(), links); len(tables) > 0 {
		blocks = append(blocks, r.Section("years", "page/report-by-year", slices.Insert(tables, 0, r.cellKey())...))
	}

	figures := r.figures()
	figures.Words, figures.IsInReport = figures.Words.AsOf(d), true
	if facts := figures.AllFacts(); len(facts) > 0 {
		title := r.Plain("page/report-facts", "period", r.shortPeriod())
		blocks = append(blocks, doc.NewSection("facts", title, doc.Facts(facts...)))
	}

	var visits []doc.Line
	for _, visit := range d.Page().GetVisits() {
		visits = append(visits, doc.Emphasized(r.words().Visit(visit)))
	}
	blocks = append(blocks, r.OptionalList("visits", "page/first-visits", visits)...)

	if listed := cautions.blocks(); len(listed) > 0 {
		blocks = append(blocks, r.Section("cautions", "page/cautions", listed...))
	}
	return blocks
}
