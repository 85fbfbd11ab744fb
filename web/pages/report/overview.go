package report

import (
	"net/http"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/overview"
	"tavolo/web/pages/internal/tabs"
)

func showOverview(s *tabs.Selection) error {
	r, err := loadReport(s, &apiv1.GetFactsRequest{
		Matter: s.Matter, WithSides: true, Quoted: apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST,
	})
	if err != nil {
		return err
	}

	figures, links := r.figures(), addresses{s.Links}
	figures.Links = overview.Links{
		Decision: r.rowAddress, Matter: links.matter, Requests: links.requests(), Proposals: links.Page(proposalsPage),
		Method: links.Page(tabs.Data) + "#method",
	}
	blocks := []doc.Block{{Overview: r.overviewOf(figures)}}
	blocks = append(append(blocks, allMattersNote(s)...), r.dateLines()...)
	return s.Show(http.StatusOK, s.Page(tabs.Overview, sheetTemplate, newSheet(blocks...)))
}

// overviewOf adds the cautions to an overview. The lost votes of the chosen period have their own line.
func (r report) overviewOf(figures overview.Figures) *doc.Overview {
	var texts []string
	for _, caution := range figures.Cautions {
		if !overview.IsOfLostVotes(caution) {
			texts = append(texts, r.cautionFact(caution))
		}
	}

	content := figures.Overview()
	cautions := r.FactLines("page/cautions", doc.OptionalLine(doc.Plain(sentences(texts...))))
	content.Facts = append(content.Facts, doc.Facts(cautions).Facts...)
	return content
}

func (r report) figures() overview.Figures {
	facts := r.input.ownFacts()
	return overview.Figures{
		Words: r.words(), Headline: r.headline(), Cautions: facts.GetCautions(), Decisions: facts.GetDecisions(),
		NamesGroups: r.hasSeveralGroups(), Links: overview.Links{Decision: r.rowAddress},
	}
}
