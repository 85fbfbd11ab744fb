package report

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
)

// This file gives a department's report and overview the cautions of the years that a table prints. A share needs five
// cases, so three years can have a caution that the chosen one lacks.

type spanCautions struct {
	span     yearSpan
	cautions []*apiv1.Caution
}

// datedCaution has no span if it is a caution of the chosen period.
type datedCaution struct {
	*apiv1.Caution
	span *yearSpan
}

// loadPrintedCautions follows the headlines.
func (in *Input) loadPrintedCautions(ctx context.Context, api export.SummaryClient, row yearRow, isSigned bool) error {
	for _, span := range cautionSpans(row, in.MainResults.GetYears(), isSigned) {
		if from, to := span.days(); from == in.From && to == in.To {
			continue
		}

		request := headlinesRequest(in.Filter)
		span.limit(request.Period)
		if request.Workspace == "" {
			request.Period.Only, request.Period.Regions = []string{row.department}, nil
		}
		list, err := api.ListHeadlines(ctx, request)
		if err != nil {
			return err
		}

		for _, headline := range list.Headlines {
			in.printedCautions = append(in.printedCautions, spanCautions{span, cautiontext.Shown(headline)})
		}
	}
	return nil
}

// distinctCautions returns each kind of caution once: for the chosen period, or else for the first span that has it.
func distinctCautions(chosen *apiv1.Headline, printed []spanCautions) (distinct []datedCaution) {
	add := func(cautions []*apiv1.Caution, span *yearSpan) {
		for _, caution := range cautions {
			if !slices.ContainsFunc(distinct, func(c datedCaution) bool { return c.Code == caution.Code }) {
				distinct = append(distinct, datedCaution{caution, span})
			}
		}
	}

	add(cautiontext.Shown(chosen), nil)
	for _, years := range printed {
		add(years.cautions, &years.span)
	}
	return distinct
}

func (r report) ownCautions() []datedCaution {
	return distinctCautions(r.headline(), r.input.printedCautions)
}

// cautionSentence is safe to publish, whoever reads it: see hidesCounts, and "Bands" in docs/rules/readers.md.
func (r report) cautionSentence(caution datedCaution) (sentence string) {
	switch writer, code := r.textWriter(), evidence.CautionCode(caution.Code); {
	case code == evidence.Outvoted, code == evidence.Abstained:
		sentence = writer.DescribeWarning(&apiv1.Caution{Code: caution.Code})
	case code == evidence.FewUsers, caution.Share == nil:
		sentence = writer.CautionName(caution.Code) + "."
	default:
		sentence = writer.DescribeWarning(caution.Caution)
	}

	if caution.span == nil {
		return sentence
	}
	return r.Say("page/caution-of-years", "text", strings.TrimSuffix(sentence, "."), "period", r.forPeriod(caution.span.days()))
}

// cautionFact also says whether the department has answered.
func (r report) cautionFact(caution datedCaution) string {
	if caution.AnsweredAt == nil {
		return r.cautionSentence(caution)
	}
	return sentences(r.cautionSentence(caution), r.Say("page/caution-is-answered", "day", r.Date(caution.AnsweredAt)))
}

// yearCautions has an entry for each caution that the chosen period lacks, with the department's answer.
func (r report) yearCautions() (entries []doc.Line) {
	for _, caution := range r.ownCautions() {
		if caution.span != nil {
			name := r.textWriter().CautionName(caution.Code) + "."
			text := r.Say("page/years-cautions", "period", r.forPeriod(caution.span.days()), "list", name)
			entries = append(entries, append(doc.Strong(text), r.answer(caution.Caution, cautionLinks{})...))
		}
	}
	return entries
}

// rowCautions has each kind of caution that cautionPeriods has.
func (r territoryReport) rowCautions(row yearRow, years []*apiv1.YearCounts) []datedCaution {
	if r.input.IsOneDepartment {
		return r.ownCautions()
	}

	var printed []spanCautions
	for _, span := range cautionSpans(row, years, r.isRemote(row.department)) {
		printed = append(printed, spanCautions{span, cautiontext.Shown(headlineIn(r.input.bySpan[span], row.department))})
	}
	return distinctCautions(headlineIn(r.input.MainResults.GetHeadlines(), row.department), printed)
}
