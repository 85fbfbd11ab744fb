package report

import (
	"net/http"

	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
	"tavolo/services/gateway/site/internal/tabs"
)

func showOverview(s *tabs.Selection) error {
	r, request := newReport(s), headlinesRequest(s.Filter)
	request.Matter, request.WithAttendance = s.Matter, true
	request.WithRows = true // they tell the proposers' side, so no other page with an overview asks for them
	if err := r.input.loadHeadlines(s.Request, request); err != nil {
		return err
	}
	if err := r.input.loadCited(s.Request); err != nil {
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
	blocks := append(r.citedFigures(), doc.Block{Overview: figures.Overview()})
	blocks = append(append(blocks, allMattersNote(s)...), r.dateLines()...)
	return s.Show(http.StatusOK, s.Page(tabs.Overview, sheetTemplate, newSheet(blocks...)))
}

func (r report) figures() overview.Figures {
	return overview.Figures{
		Words: r.words(), Headline: r.headline(), Decisions: r.input.latest, NamesGroups: r.hasSeveralGroups(),
		Links: overview.Links{Decision: r.rowAddress},
	}
}
