package report

import (
	"cmp"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// maxActions is the maximum number of recommended actions in the annex of a territory's report.
const maxActions = 3

// findingKind is a kind of audit finding, with its total count and the number of departments in which it occurred.
type findingKind struct {
	code               string
	count, departments uint32
}

func findingKinds(counts []*apiv1.FindingCount) (kinds []findingKind) {
	for _, count := range counts {
		i := slices.IndexFunc(kinds, func(kind findingKind) bool { return kind.code == count.Code })
		if i < 0 {
			i = len(kinds)
			kinds = append(kinds, findingKind{code: count.Code})
		}
		kinds[i].count += count.N
		kinds[i].departments++
	}
	return kinds
}

// commonFindings returns the most widespread kinds of audit finding, at most maxActions of them. It sorts by the number
// of departments affected, and then by total count. Ties keep their order in counts, where more serious kinds come
// first.
func commonFindings(counts []*apiv1.FindingCount) []findingKind {
	kinds := findingKinds(counts)
	slices.SortStableFunc(kinds, func(a, b findingKind) int {
		return cmp.Or(cmp.Compare(b.departments, a.departments), cmp.Compare(b.count, a.count))
	})

	return kinds[:min(maxActions, len(kinds))]
}

// actionsSection lists up to maxActions recommended actions. Each action links to its cause: a warning about the main
// result, or an audit finding. Warnings come first, because they concern the whole period.
func (r report) actionsSection(
	counts []*apiv1.FindingCount, warningsHref string, findingHref func(code string) string,
	ifNone doc.Block,
) doc.Block {
	var lines []doc.Line
	isListed := map[string]bool{}
	for _, kind := range r.warningTallies() {
		if isListed[kind.code] { // proposals_failed can stand at two steps
			continue
		}
		isListed[kind.code] = true

		action := doc.Strong(r.Say("page/act-caution-" + kind.code))
		lines = append(lines, action.Add(" (", doc.Piece{Text: kind.name, Href: warningsHref}).Add(")"))
	}

	for _, kind := range commonFindings(counts) {
		countText := r.Say("page/report-found", "n", kind.count)
		if kind.departments > 1 {
			countText = r.Say("page/report-found-in", "n", kind.count, "departments", kind.departments)
		}
		action := doc.Strong(r.Say("page/act-" + kind.code))
		lines = append(lines, action.Add(" ", doc.Piece{Text: countText, Href: findingHref(kind.code)}))
	}

	title := r.Plain("page/report-act")
	if len(lines) == 0 {
		return doc.NewSection("act", title, ifNone)
	}

	return doc.NewSection("act", title, doc.Numbered(lines[:min(maxActions, len(lines))]))
}

func (r report) erasuresNote() []doc.Block {
	if r.input.WordingErasures == 0 {
		return nil
	}
	return []doc.Block{r.Paragraph("page/report-erasures", "n", r.input.WordingErasures)}
}
