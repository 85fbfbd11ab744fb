package report

import (
	"slices"

	"tavolo/internal/locale/alphabet"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
)

// caution is a kind of caution or finding in one department.
type caution struct{ kind, department string }

// cautions has an entry for each kind of caution. It leads to the departments' own lists, which name the decisions.
// Findings are about single decisions, so several departments have only that of a changed outcome.
func (r territoryReport) cautions() doc.Collapsible {
	list := r.cautionsFold(r.cautionsByKind())
	if r.input.MainResults.GetReceivedLeftOut() > 0 {
		list.Blocks = append(list.Blocks, r.Note("page/cautions-elsewhere"))
	}
	return list
}

func (r territoryReport) cautionsByKind() cautionList {
	writer := r.textWriter()
	var found []caution
	for _, headline := range r.input.MainResults.GetHeadlines() {
		for _, shown := range cautiontext.Shown(headline) {
			kind := writer.CautionName(shown.Code) + "."
			if r.input.IsOneDepartment && !r.hidesCounts(shown) {
				kind = writer.DescribeWarning(shown)
			}
			found = append(found, caution{kind, headline.Workspace})
		}
	}
	for _, count := range r.input.findings.GetCounts() {
		if cautiontext.ShowsCountOf(count.Code) {
			found = append(found, caution{r.Say("finding/" + count.Code), count.Workspace})
		}
	}

	return cautionList{r.byKind(found), r.erasures()}
}

func (r territoryReport) byKind(found []caution) (entries []doc.Line) {
	var departments orderedLists
	for _, c := range found {
		departments.add(c.kind, c.department)
	}

	for _, kind := range departments.keys {
		entries = append(entries, append(doc.Strong(kind), r.departmentLinks(departments.lists[kind])...))
	}
	return entries
}

func (r territoryReport) departmentLinks(ids []string) doc.Line {
	if r.input.IsOneDepartment {
		return nil
	}

	var named []doc.Piece
	for _, id := range ids {
		link := doc.Piece{Text: r.departmentName(id), Href: cautionsAddress(r.input.links.InDepartment(id), openCautions)}
		if r.isRemote(id) {
			link.Href = r.departmentAddress(id) + "#cautions"
		}
		named = append(named, link)
	}
	slices.SortFunc(named, func(a, b doc.Piece) int { return alphabet.Compare(a.Text, b.Text) })

	// Naming only the first of a long list would single departments out by the alphabet.
	if len(named) > maxInOneList && !r.input.hasWholeLists {
		count := r.Say("page/region-n-departments", "n", len(named))
		named = []doc.Piece{{Text: count, Href: cautionsAddress(r.input.links, allCases)}}
	}
	return joinLinks(named).Add(".")
}
