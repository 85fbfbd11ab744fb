package report

import (
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
)

// TerritoryDocument returns a territory's report. A department that was asked for by itself gets the report of a
// department, because one on another server has no other.
func TerritoryDocument(loc doc.Locale, input Input) doc.Document {
	input.smallCells = largestThreshold(input.Departments...)
	r := report{loc, input}
	departments := r.departments()

	content := paper{
		kind: r.Say("page/report-of-territory"), subject: input.Name, annex: r.territoryAnnex(departments),
	}
	basis := sentences(r.Say("page/overview-source"), r.words().Uncounted(pagesOf(departments)...))

	var furtherLimits []doc.Line
	if input.isOneDepartment && len(departments) == 1 {
		d := departments[0]
		content.kind, furtherLimits = r.Say("page/report"), []doc.Line{r.limitOfAttendance()}
		proposals := overviewtext.ProposalsInTerritoryReport(d.Page().GetProposals())
		content.summary, content.concerns = r.departmentSummary(d, proposals), r.departmentConcerns(d)
		content.details = r.departmentDetails(d, r.linksOf(d.ID), r.listCountedCautions())
		if signed := r.words().Signed(d); signed != "" {
			content.summary = slices.Insert(content.summary, 1, doc.Note(sentences(signed+".", r.words().Gap(d))))
		}
	} else {
		if input.links.Query.Has("ws") { // the title names the whole territory
			content.kind += " · " + r.Say("page/report-chosen-departments")
		}
		counted := tallyOf(departments)
		r.input.keepYearsOn(counted.matter)
		content.summary, content.survey, content.details = r.summary(counted), r.besideSurvey(), r.picture(counted)
		content.concerns = r.territoryConcerns(departments)
	}

	if len(content.survey) > 0 {
		basis = sentences(basis, r.Say("page/report-survey-citation", "source", surveySource))
	}
	content.method = r.reportMethod(basis, r.closingLineOf(departments), furtherLimits...)
	content.details = append(content.details, r.remoteDepartmentsSection()...)
	return r.paperDocument(content)
}

func (r report) summary(t tally) []doc.Block {
	if len(t.departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	contradicted := t.where(func(d overviewtext.Department) bool {
		return slices.ContainsFunc(d.Page().GetVisits(), overviewtext.Contradicts)
	})
	points := r.points(point{"page/report-results", r.results(t)}, point{"page/report-visits", r.contradictedIn(contradicted)})
	return slices.Concat(r.lead(t, true, r.decisiveWithCaution(t)), points, r.charts(t))
}

// decisiveWithCaution keeps departments that only look decisive from flattering the total unnoticed.
func (r report) decisiveWithCaution(t tally) string {
	var n uint32
	for _, d := range t.departments {
		if len(r.input.factsOf(d.ID).GetCautions()) > 0 {
			decisive, _ := d.WithRole(t.matter, string(evidence.WordDecisive)).Number()
			n += uint32(decisive)
		}
	}
	return r.counted("page/report-decisive-cautioned", n)
}

func (r report) contradictedIn(departments []overviewtext.Department) string {
	if len(departments) == 0 {
		return ""
	}

	count := r.Say("page/report-contradicted", "n", len(departments))
	if len(departments) > maxNamedInSummary {
		return count + "."
	}

	var names []string
	for _, d := range departments {
		names = append(names, nameOf(d))
	}
	return count + ": " + r.List(names) + "."
}

func (r report) picture(t tally) []doc.Block {
	if len(t.departments) == 0 {
		return nil
	}

	years := r.yearsWithDecisions(t.departments, t.matter)
	blocks := []doc.Block{r.cellKey()}
	for _, region := range r.regions(t.departments) {
		picture := r.pictureTable(region.departments, r.yearRows(region.departments, t.matter), years)
		table := picture.Table
		table.Widths = slices.Concat([]int{15}, slices.Repeat([]int{14}, len(years)), []int{17, 12, 20})
		for i, d := range region.departments {
			if notes := &table.Rows[i][len(table.Columns)-1]; d.Gap == overviewtext.NotInFile {
				*notes = stacked(*notes, quiet(r.words().Gap(d)))
			}
		}
		blocks = append(blocks, r.regionYears(region, picture))
	}

	notes := []string{
		r.Say("page/report-covers", "n", len(t.departments)), r.Say("page/report-order"), r.Say("page/years-under-name"),
	}
	if len(r.input.facts.GetReceived()) > 0 {
		notes = append(notes, r.Say("page/overview-withheld"))
	}
	title := r.Plain("page/report-by-department", "on", r.on(t))
	return []doc.Block{doc.NewSection("years", title, append(blocks, doc.Note(sentences(notes...)))...)}
}
