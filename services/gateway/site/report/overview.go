package report

import (
	"net/http"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
	"tavolo/services/gateway/site/internal/tabs"
)

func showOverview(s *tabs.Selection) error {
	r, request := newReport(s), headlinesRequest(s.Filter)
	request.Matter, request.WithAttendance = s.Matter, true
	request.Years = &apiv1.YearsWanted{Latest: latestYears}
	request.WithRows = true // they tell the proposers' side, so no other page with an overview asks for them
	if err := r.input.loadHeadlines(s.Request, request); err != nil {
		return err
	}
	row := yearRow{department: s.Workspace(), matter: s.Matters()[0]}
	if err := r.input.loadPrintedCautions(s.Context(), rpc.Queries{API: s.API}, row, false); err != nil {
		return err
	}
	latest := decisionsRequest(s.Filter)
	latest.WithDeciders = true
	if err := r.input.loadLatest(s.Context(), rpc.Queries{API: s.API}, latest); err != nil {
		return err
	}

	figures, links := r.figures(), addresses{s.Links}
	figures.Links = overview.Links{
		Decision: r.rowAddress, Matter: links.matter, Requests: links.requests(), Proposals: links.Page(proposalsPage),
		Method: links.Page(tabs.Data) + "#method",
	}
	content := figures.Overview()
	content.Facts = append(content.Facts, r.cautionsFact()...)
	blocks := []doc.Block{{Overview: content}}
	blocks = append(append(blocks, allMattersNote(s)...), r.dateLines()...)
	return s.Show(http.StatusOK, s.Page(tabs.Overview, sheetTemplate, newSheet(blocks...)))
}

// cautionsFact has the cautions that a territory's row gives the department. The lost votes of the chosen period have
// their own line.
func (r report) cautionsFact() []doc.Fact {
	var texts []string
	for _, caution := range r.ownCautions() {
		if hasOwnLine := caution.span == nil && evidence.CautionCode(caution.Code) == evidence.Outvoted; !hasOwnLine {
			texts = append(texts, r.cautionFact(caution))
		}
	}
	return doc.Facts(r.FactLines("page/cautions", doc.OptionalLine(doc.Plain(sentences(texts...))))).Facts
}

func (r report) figures() overview.Figures {
	return overview.Figures{
		Words: r.words(), Headline: r.headline(), Decisions: r.input.latest, NamesGroups: r.hasSeveralGroups(),
		Links: overview.Links{Decision: r.rowAddress},
	}
}
