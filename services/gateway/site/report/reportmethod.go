package report

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/services/gateway/site/doc"
)

// reportMethod has the method, the limits and the closing line. basis says what this report's figures leave out.
func (r report) reportMethod(basis string) []doc.Block {
	whose := r.Say("page/report-how-strict")
	if r.input.Who == evidence.Broad {
		whose = r.Say("page/report-how-broad")
	}
	method := []doc.Block{doc.Paragraph(doc.Plain(sentences(r.Say("page/report-how"), whose, basis)))}

	limits := r.Lines("page/report-limit-record", "page/report-limit-decisive", "page/report-limit-results",
		"page/report-limit-few", "page/report-limit-cautions")
	limits = append(limits, r.Plain("page/report-limit-people", "n", r.input.smallCells))

	return []doc.Block{
		r.Section("method", "page/report-how-title", slices.Concat(method, r.earlierRules())...),
		r.Section("limits", "page/report-limits", doc.Bullets(limits), r.closingLine()),
	}
}

func (r report) closingLine() doc.Block {
	happened, recorded := r.Date(r.input.AsOf), r.Date(cmp.Or(r.input.KnownAt, r.input.AsOf))
	if happened != recorded {
		return r.Note("page/report-made-two-clocks", "version", r.input.Version, "as_of", happened, "day", recorded)
	}
	return r.Note("page/report-made", "version", r.input.Version, "day", recorded)
}
