package report

import (
	"context"
	"slices"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
)

// This file gives a department's report the cautions of the years that it prints. A share needs five cases, so three
// years can have a caution that the chosen one lacks.

type spanCautions struct {
	span     yearSpan
	cautions []*apiv1.Caution
}

// loadPrintedCautions follows the headlines.
func (in *Input) loadPrintedCautions(ctx context.Context, api export.SummaryClient, department string, isSigned bool) error {
	row := yearRow{department: department, matter: eventv1.Matter_MATTER_PLANS}
	for _, span := range cautionSpans(row, in.MainResults.GetYears(), isSigned) {
		if from, to := span.days(); from == in.From && to == in.To {
			continue
		}

		request := headlinesRequest(in.Filter)
		span.limit(request.Period)
		if request.Workspace == "" {
			request.Period.Only, request.Period.Regions = []string{department}, nil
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

// yearCautions returns each caution that the chosen period lacks, once: as a sentence with its periods, and as an entry
// that also has the department's answers.
func (r report) yearCautions() (texts []string, entries []doc.Line) {
	var periodsByCode orderedLists
	answers, ofPeriod := map[string]doc.Line{}, cautiontext.Shown(r.headline())
	for _, printed := range r.input.printedCautions {
		for _, caution := range printed.cautions {
			if !slices.ContainsFunc(ofPeriod, func(c *apiv1.Caution) bool { return c.Code == caution.Code }) {
				periodsByCode.add(caution.Code, r.forPeriod(printed.span.days()))
				answers[caution.Code] = append(answers[caution.Code], r.answer(caution, cautionLinks{})...)
			}
		}
	}

	for _, code := range periodsByCode.keys {
		name := r.textWriter(nil).CautionName(code) + "."
		text := r.Say("page/years-cautions", "period", r.List(periodsByCode.lists[code]), "list", name)
		texts, entries = append(texts, text), append(entries, append(doc.Strong(text), answers[code]...))
	}
	return texts, entries
}
