package report

import (
	"slices"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// maxNamedInSummary is the number of departments above which the summary only counts them. Naming the first few would
// single them out by the alphabet.
const maxNamedInSummary = 5

// TerritoryDocument returns a territory's report. A department that was asked for by itself gets the report of a
// department, because one on another server has no other.
func TerritoryDocument(loc doc.Locale, input TerritoryInput) doc.Document {
	input.smallCells = largestThreshold(input.Departments...)
	r := territoryReport{report{loc, input.Input}, input}
	departments := r.departments()

	var pages []*apiv1.FirstPage
	for _, d := range departments {
		pages = append(pages, d.Page())
	}
	content := paper{
		kind: r.Say("page/report-of-territory"), subject: input.Name, annex: r.territoryAnnex(departments),
	}
	basis := sentences(r.Say("page/overview-source"), r.words().Uncounted(pages...))

	if input.IsOneDepartment && len(departments) == 1 {
		d, cautions := departments[0], r.cautionsByKind()
		content.kind = r.Say("page/report")
		content.summary, content.details = r.departmentSummary(d, cautions), r.departmentDetails(d, r.linksOf(d.ID), cautions)
		if signed := r.words().Signed(d); signed != "" {
			content.summary = slices.Insert(content.summary, 1, doc.Note(sentences(signed+".", r.words().Gap(d))))
		}
	} else {
		if input.links.Query.Has("ws") { // the title names the whole territory
			content.kind += " · " + r.Say("page/report-chosen-departments")
		}
		counted := tallyOf(departments)
		content.summary, content.survey, content.details = r.summary(counted), r.besideSurvey(), r.picture(counted)
	}

	if len(content.survey) > 0 {
		basis = sentences(basis, r.Say("page/report-survey-citation", "source", surveySource))
	}
	content.method = r.reportMethod(basis, r.closingLineOf(departments))
	content.details = append(content.details, r.remoteDepartmentsSection()...)
	return r.paperDocument(content)
}

func (r territoryReport) summary(t tally) []doc.Block {
	if len(t.departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	contradicted := t.where(func(d firstpagetext.Department) bool {
		return slices.ContainsFunc(d.Page().GetVisits(), firstpagetext.Contradicts)
	})
	waiting := t.where(func(d firstpagetext.Department) bool { return len(d.Page().GetLongestWaits()) > 0 })
	withWait := func(d firstpagetext.Department) string {
		return nameOf(d) + " (" + r.words().AsOf(d).Waited(d.Page().LongestWaits[0].At) + ")"
	}

	points := r.points(
		point{"page/report-results", r.results(t)},
		point{"page/report-visits", r.named("page/report-contradicted", contradicted, nameOf)},
		point{"page/report-waits", r.named("page/report-waiting", waiting, withWait)},
		point{"page/cautions", r.cautioned(t)},
	)
	return slices.Concat(r.lead(t, true), points, r.charts(t))
}

func nameOf(d firstpagetext.Department) string { return typed.Isolate(typed.Line(d.Name)) }

// named ends the sentence that counts some departments, with their names if they are few.
func (r report) named(key string, departments []firstpagetext.Department, name func(firstpagetext.Department) string) string {
	if len(departments) == 0 {
		return ""
	}

	count := r.Say(key, "n", len(departments))
	if len(departments) > maxNamedInSummary {
		return count + "."
	}

	var names []string
	for _, d := range departments {
		names = append(names, name(d))
	}
	return count + ": " + r.List(names) + "."
}

// cautioned counts the rows of the picture that have a caution.
func (r territoryReport) cautioned(t tally) string {
	var unknown uint32
	years := r.yearsWithDecisions(t.departments, t.matter)
	cautioned := t.where(func(d firstpagetext.Department) bool {
		found, isKnown := r.cautionPeriods(yearRow{department: d.ID, matter: t.matter}, years)
		if !isKnown || d.Gap == firstpagetext.NotInFile || d.Gap == firstpagetext.SignedEarlier {
			unknown++
		}
		return len(found.keys) > 0
	})
	return sentences(r.named("page/report-cautioned", cautioned, nameOf), r.counted("page/report-cautions-unknown", unknown))
}

func (r territoryReport) picture(t tally) []doc.Block {
	if len(t.departments) == 0 {
		return nil
	}

	years := r.yearsWithDecisions(t.departments, t.matter)
	blocks := []doc.Block{r.cellKey()}
	for _, region := range r.regions(t.departments) {
		picture := r.pictureTable(region.departments, r.yearRows(region.departments, t.matter), years)
		table := picture.Table
		table.Widths = slices.Concat([]int{17}, slices.Repeat([]int{14}, len(years)), []int{12, 10, 21})
		for i, d := range region.departments {
			if notes := &table.Rows[i][len(table.Columns)-1]; d.Gap == firstpagetext.NotInFile {
				*notes = stacked(*notes, quiet(r.words().Gap(d)))
			}
		}
		blocks = append(blocks, r.regionYears(region, picture))
	}

	notes := []string{
		r.Say("page/report-covers", "n", len(t.departments)), r.Say("page/report-order"), r.Say("page/years-under-name"),
		r.Say("page/region-who-came"),
	}
	if len(r.input.RemoteDepartments) > 0 {
		notes = append(notes, r.Say("page/overview-withheld"))
	}
	title := r.Plain("page/report-by-department", "on", r.words().On(t.matter))
	return []doc.Block{doc.NewSection("years", title, append(blocks, doc.Note(sentences(notes...)))...)}
}
