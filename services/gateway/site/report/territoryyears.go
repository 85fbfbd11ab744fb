package report

import (
	"slices"
	"strings"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// yearsWithDecisions returns the years in which one of the departments decided on a matter.
func (r territoryReport) yearsWithDecisions(departments []firstpagetext.Department, matter eventv1.Matter) []*apiv1.YearCounts {
	return slices.DeleteFunc(slices.Clone(r.input.MainResults.GetYears()), func(year *apiv1.YearCounts) bool {
		return !slices.ContainsFunc(departments, func(d firstpagetext.Department) bool {
			return len(yearRow{department: d.ID, matter: matter}.in(year).GetParts()) > 0
		})
	})
}

// yearsSection opens a territory with one matter of its departments.
func (r territoryReport) yearsSection(regions []region, matter eventv1.Matter, years []*apiv1.YearCounts, key doc.Block) doc.Block {
	blocks := []doc.Block{key}
	for _, region := range regions {
		var rows []yearRow
		for _, d := range region.departments {
			heading := stacked(r.nameCell(d), r.cautionsUnderName(d), r.longestWait(d), r.cameAndProposed(d))
			rows = append(rows, yearRow{heading, d.ID, matter, r.linksOf(d.ID)})
		}

		table := r.yearsTable("page/territory-department", rows, years)
		table.Table.Class += " with-facts"
		if len(rows) > 1 {
			r.addTotals(table.Table, rows, years)
		}
		if region.code != "" {
			table = doc.NewSection("years-"+region.code, doc.Plain(r.regionName(region.code)), table)
		}
		blocks = append(blocks, table)
	}

	blocks = append(blocks, doc.Note(r.Say("page/years-under-name", "period", r.forPeriod())))
	return doc.NewSection("years", r.Plain("page/years-on", "on", r.words().On(matter)), blocks...)
}

// linksOf returns nil for a department on another server, which has no tabs here.
func (r territoryReport) linksOf(id string) *tabs.Links {
	if r.isRemote(id) {
		return nil
	}
	return new(r.input.links.InDepartment(id))
}

func (r territoryReport) nameCell(d firstpagetext.Department) doc.Line {
	name := stacked(doc.Line{{Text: typed.Line(d.Name), Href: r.departmentAddress(d.ID)}}, quiet(r.words().Signed(d)))
	if slices.ContainsFunc(d.Page().GetVisits(), firstpagetext.Contradicts) {
		return stacked(name, doc.Strong(r.Say("page/region-contradicted")))
	}
	return name
}

// cautionsUnderName names the period, because the years beside it can be others.
func (r territoryReport) cautionsUnderName(d firstpagetext.Department) doc.Line {
	headlines := r.input.MainResults.GetHeadlines() // d lacks the headline of a file without matters
	i := slices.IndexFunc(headlines, func(h *apiv1.Headline) bool { return h.Workspace == d.ID })
	if i < 0 {
		return quiet(r.Say("page/years-cautions-not-in-file"))
	}

	var names []string
	for _, caution := range cautiontext.Shown(headlines[i]) {
		names = append(names, r.textWriter(nil).CautionName(caution.Code)+".")
	}
	for _, count := range r.input.findings.GetCounts() {
		if count.Workspace == d.ID && evidence.Code(count.Code) == evidence.OutcomeChanged {
			names = append(names, r.Say("page/years-changed", "n", count.N))
		}
	}
	if names = slices.Compact(names); len(names) == 0 {
		return nil
	}

	text := r.Say("page/years-cautions", "period", r.forPeriod(), "list", strings.Join(names, " "))
	return doc.Line{{Text: text, Strong: true, Class: "cautioned"}}
}

func (r territoryReport) forPeriod() string {
	switch year, beginsYear := strings.CutSuffix(r.input.From, "-01-01"); {
	case r.input.From == "" && r.input.To == "":
		return r.Say("page/years-in-record")
	case beginsYear && r.input.To == year+"-12-31":
		return r.Say("page/years-in-year", "year", year)
	}
	return r.Say("page/years-in-period")
}

func (r territoryReport) longestWait(d firstpagetext.Department) doc.Line {
	waits := d.Page().GetLongestWaits()
	if len(waits) == 0 {
		return nil
	}
	return quiet(r.Say("page/years-wait", "wait", r.words().AsOf(d).Waited(waits[0].At)))
}

func (r territoryReport) cameAndProposed(d firstpagetext.Department) doc.Line {
	// The cells beside the name can have years of a file that lacks the chosen period.
	if d.Headline == nil && d.Gap != firstpagetext.NotInFile {
		return quiet(r.words().Gap(d))
	}

	counts := d.Counts()
	unbroken := strings.NewReplacer(" ", "\u00a0").Replace
	proposed := r.Say("page/years-proposed", "count", unbroken(r.words().FigureOf(counts.Proposed, counts.Items)))
	if counts.Items.IsZero() {
		proposed = r.Say("page/region-no-items") + "."
	}
	return quiet(r.Say("page/years-came", "count", unbroken(doc.PlainText(r.cameCell(counts)))) + " " + proposed)
}

func (r territoryReport) cameCell(counts firstpagetext.Counts) doc.Line {
	if counts.Decisions.IsZero() {
		return quiet(r.Say("page/region-figure-unknown"))
	}
	return doc.Plain(r.words().FigureOf(counts.Users, counts.People))
}
