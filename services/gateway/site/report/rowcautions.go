package report

import (
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/locale/italy"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
)

// This file gives each row of a territory the cautions of the years that it prints, which need not be the chosen period
// (docs/rules/figures.md, "The overview of a territory").

// yearSpan is some whole calendar years. The zero value is the whole record.
type yearSpan struct{ first, last uint32 }

// days returns the first and the last day as yyyy-mm-dd, or "" for the whole record.
func (s yearSpan) days() (from, to string) {
	if s == (yearSpan{}) {
		return "", ""
	}
	return doc.Itoa(s.first) + "-01-01", doc.Itoa(s.last) + "-12-31"
}

func (s yearSpan) limit(period *apiv1.EvidencePeriod) {
	period.From, period.To = nil, nil
	if s != (yearSpan{}) {
		period.From = timestamppb.New(time.Date(int(s.first), time.January, 1, 0, 0, 0, 0, italy.Zone))
		period.To = timestamppb.New(time.Date(int(s.last)+1, time.January, 1, 0, 0, 0, 0, italy.Zone))
	}
}

// limitTo names the departments, because one may have been in another region in these years.
func (s yearSpan) limitTo(period *apiv1.EvidencePeriod, departments []string) {
	s.limit(period)
	period.Only, period.Regions = departments, nil
}

// cautionSpans returns all the printed years, the row's latest one with decisions, and the table's latest. A signed
// file has only single years, and the whole record. One without matters has none of the printed years, so the whole
// record stands in for them.
func cautionSpans(row yearRow, years []*apiv1.YearCounts, isSigned bool) []yearSpan {
	if len(years) == 0 {
		if isSigned {
			return []yearSpan{{}}
		}
		return nil
	}

	first, last := years[0].Year, years[len(years)-1].Year
	spans := []yearSpan{{first, last}}
	if isSigned && (first < last || row.in(years[0]) == nil) {
		spans = []yearSpan{{}}
	}

	for _, year := range slices.Backward(years) {
		if len(row.in(year).GetParts()) > 0 {
			spans = append(spans, yearSpan{year.Year, year.Year})
			break
		}
	}
	return slices.Compact(append(spans, yearSpan{last, last}))
}

// loadRowCautions follows the headlines.
func (in *TerritoryInput) loadRowCautions(ctx context.Context, api export.SummaryClient, matter eventv1.Matter) error {
	r := in.unworded()
	departments := r.departments()
	years := r.yearsWithDecisions(departments, matter)

	wanted := map[yearSpan][]string{}
	for _, d := range departments {
		for _, span := range cautionSpans(yearRow{department: d.ID, matter: matter}, years, r.isRemote(d.ID)) {
			wanted[span] = append(wanted[span], d.ID)
		}
	}

	in.bySpan = map[yearSpan][]*apiv1.Headline{}
	for span, ids := range wanted {
		if from, to := span.days(); from == in.From && to == in.To {
			in.bySpan[span] = in.MainResults.Headlines
			continue
		}

		request := headlinesRequest(in.Filter)
		span.limitTo(request.Period, ids)
		list, err := api.ListHeadlines(ctx, request)
		if err != nil {
			return err
		}
		in.bySpan[span] = list.Headlines
	}
	return nil
}

func (r territoryReport) cautionsOf(row yearRow, years []*apiv1.YearCounts) doc.Line {
	periodsByName, isKnown := r.cautionPeriods(row, years)
	if !isKnown {
		return stacked(r.cautionLines(periodsByName), quiet(r.Say("page/years-cautions-not-in-file")))
	}
	return r.cautionLines(periodsByName)
}

// cautionPeriods returns the cautions of a department's printed years, of which there may be none. Those of the chosen period
// follow if these years lack them, because the band of a small group's votes can begin before the first.
func (r territoryReport) cautionPeriods(row yearRow, years []*apiv1.YearCounts) (periodsByName orderedLists, isKnown bool) {
	isKnown = !r.isRemote(row.department)
	for _, span := range cautionSpans(row, years, r.isRemote(row.department)) {
		names, isCounted := r.cautionNames(r.input.bySpan[span], row.department)
		isKnown = isKnown || isCounted
		for _, name := range names {
			periodsByName.add(name, r.forPeriod(span.days()))
		}
	}

	chosen := r.forPeriod(r.input.From, r.input.To)
	names, isCounted := r.cautionNames(r.input.MainResults.GetHeadlines(), row.department)
	for _, name := range names {
		if periodsByName.lists[name] == nil {
			periodsByName.add(name, chosen)
		}
	}
	if changed := r.changedOutcomesOf(row.department); changed != "" {
		periodsByName.add(changed, chosen)
	}

	return periodsByName, isKnown || isCounted
}

// changedOutcomesOf counts the one finding that stands among the cautions.
func (r report) changedOutcomesOf(department string) string {
	for _, count := range r.input.findings.GetCounts() {
		if count.Workspace == department && evidence.Code(count.Code) == evidence.OutcomeChanged {
			return r.Say("page/years-changed", "n", count.N)
		}
	}
	return ""
}

func headlineIn(headlines []*apiv1.Headline, department string) *apiv1.Headline {
	if i := slices.IndexFunc(headlines, func(h *apiv1.Headline) bool { return h.Workspace == department }); i >= 0 {
		return headlines[i]
	}
	return nil
}

func (r territoryReport) cautionNames(headlines []*apiv1.Headline, department string) (names []string, isCounted bool) {
	headline := headlineIn(headlines, department)
	for _, caution := range cautiontext.Shown(headline) {
		names = append(names, r.textWriter().CautionName(caution.Code)+".")
	}
	return names, headline != nil
}

// cautionLines puts the cautions that have the same periods into one line.
func (r territoryReport) cautionLines(periodsByName orderedLists) (lines doc.Line) {
	var namesByPeriods orderedLists
	for _, name := range periodsByName.keys {
		namesByPeriods.add(r.List(periodsByName.lists[name]), name)
	}

	for _, periods := range namesByPeriods.keys {
		text := r.Say("page/years-cautions", "period", periods, "list", strings.Join(namesByPeriods.lists[periods], " "))
		lines = stacked(lines, doc.Line{{Text: text, Strong: true, Class: "cautioned"}})
	}
	return lines
}

// forPeriod takes days as yyyy-mm-dd, or "" for an open end.
func (r report) forPeriod(from, to string) string {
	first, beginsYear := strings.CutSuffix(from, "-01-01")
	last, endsYear := strings.CutSuffix(to, "-12-31")
	switch {
	case from == "" && to == "":
		return r.Say("page/years-in-record")
	case !beginsYear || !endsYear:
		return r.Say("page/years-in-period", "days", r.DayRange(from, to))
	case first == last:
		return r.Say("page/years-in-year", "year", first)
	}
	return r.Say("page/years-in-years", "first", first, "last", last)
}

// orderedLists keeps its keys, and the distinct values of each, in the order in which they came.
type orderedLists struct {
	keys  []string
	lists map[string][]string
}

func (o *orderedLists) add(key, value string) {
	if o.lists == nil {
		o.lists = map[string][]string{}
	}
	if o.lists[key] == nil {
		o.keys = append(o.keys, key)
	}
	if !slices.Contains(o.lists[key], value) {
		o.lists[key] = append(o.lists[key], value)
	}
}
