package report

import "tavolo/services/gateway/site/doc"

// By default a report's annexes list only the latest entries, so that a report on ten years is no longer than a report
// on one year.
const (
	maxListedDecisions = 50
	// maxListedCases is the maximum number of examples listed for each warning and each kind of audit finding.
	maxListedCases = 10
)

// annexesParameter is the name of the query parameter that, with the value "all", makes a report list every decision
// and finding.
const annexesParameter = "annexes"

// limitEntries shortens a list in the report's annex. It returns how many of the total entries to show: at most limit,
// unless the full annexes were requested. If entries are left out, note says so and links to the section anchor of the
// full report.
func (r report) limitEntries(total, limit int, anchor string) (listed int, note []doc.Block) {
	if r.input.FullAnnexes || total <= limit {
		return total, nil
	}

	address := "/w/" + r.input.Workspace.GetId() + "/report" + r.fullQuery() + "#" + anchor
	line := r.Plain("page/report-shortened", "n", limit, "all", total).Add(" ", r.Link("page/report-whole-list", address))
	return limit, []doc.Block{doc.Paragraph(line)}
}

func (r report) fullQuery() string {
	if r.input.Query == "" {
		return "?" + annexesParameter + "=all"
	}
	return r.input.Query + "&" + annexesParameter + "=all"
}
