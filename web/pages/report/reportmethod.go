package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
)

// reportMethod has the method, the limits and the closing line. basis says what this report's figures leave out.
func (r report) reportMethod(basis, closing string, furtherLimits ...doc.Line) []doc.Block {
	whose := r.Say("page/report-how-strict")
	if r.input.Who == evidence.Broad {
		whose = r.Say("page/report-how-broad")
	}
	method := []doc.Block{doc.Paragraph(doc.Plain(sentences(r.Say("page/report-how"), whose, basis)))}

	limits := r.Lines("page/report-limit-record", "page/report-limit-decisive", "page/report-limit-results",
		"page/report-limit-few", "page/report-limit-cautions")
	limits = append(limits, furtherLimits...)

	return []doc.Block{
		r.Section("method", "page/report-how-title", slices.Concat(method, r.todaysRulesNote())...),
		r.Section("limits", "page/report-limits", doc.Bullets(limits), doc.Note(closing)),
	}
}

func (r report) limitOfAttendance() doc.Line {
	return r.Plain("page/report-limit-people", "n", r.input.smallCells)
}

func (r report) closingLine() string {
	happened, recorded := r.Date(r.input.asOf()), r.Date(cmp.Or(r.input.counts().GetKnownAt(), r.input.asOf()))
	if happened != recorded {
		return r.Say("page/report-made-two-clocks", "version", r.input.Version, "as_of", happened, "day", recorded)
	}
	return r.Say("page/report-made", "version", r.input.Version, "day", recorded)
}

// closingLineOf dates the figures of signed files by their files, which know nothing of later days.
func (r report) closingLineOf(departments []overviewtext.Department) string {
	var signed []time.Time
	for _, remote := range r.input.facts.GetReceived() {
		signed = append(signed, remote.AsOf.AsTime())
	}

	var hasLocal bool
	for _, d := range departments {
		if d.SignedAt.IsZero() {
			hasLocal = true
		} else {
			signed = append(signed, d.SignedAt)
		}
	}
	if len(signed) == 0 {
		return r.closingLine()
	}

	first, last := slices.MinFunc(signed, time.Time.Compare), slices.MaxFunc(signed, time.Time.Compare)
	days := strings.Join(slices.Compact([]string{r.Date(timestamppb.New(first)), r.Date(timestamppb.New(last))}), " – ")
	switch {
	case days == r.Date(r.input.asOf()):
		return r.closingLine()
	case hasLocal:
		return sentences(r.closingLine(), r.Say("page/report-made-with-files", "days", days))
	}
	return r.Say("page/report-made-from-files", "version", r.input.Version, "days", days)
}
