package report

import (
	"tavolo/pkg/formats/doc"
)

func (r report) method() doc.Block {
	lines := r.Lines("page/report-method-role", "page/overview-method-counts", "page/overview-method-confirmed",
		"page/overview-method-unknowable", "page/report-method-limits")

	in := r.input
	return r.Section("method", "page/report-method", doc.Bullets(lines), doc.Facts(
		r.Fact("page/report-region", in.Workspace.GetRegion()), r.Fact("page/report-whose", r.Users(in.Who)),
		r.Fact("page/report-as-of", r.Moment(in.asOf())), r.Fact("page/report-known-at", r.Moment(in.counts().GetKnownAt())),
		r.rulesFact(),
	))
}

func (r report) rulesFact() doc.Fact {
	return r.FactLines("page/report-rules", doc.OptionalLine(doc.Line{{Text: r.input.counts().GetRules(), Code: true}}))
}
