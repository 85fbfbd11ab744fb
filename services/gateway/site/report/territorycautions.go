package report

import (
	"slices"
	"strings"

	"tavolo/internal/alphabet"
	"tavolo/internal/cautiontext"
	"tavolo/services/gateway/site/doc"
)

// cautions has an entry for each kind of caution and finding. It leads to the departments' own lists, which name the
// decisions.
func (r territoryReport) cautions() doc.Collapsible {
	writer := r.textWriter(nil)
	var kinds []string
	var uncertain int
	departments := map[string][]string{}
	add := func(kind, department string) {
		if departments[kind] == nil {
			kinds = append(kinds, kind)
		}
		departments[kind] = append(departments[kind], department)
	}

	for _, headline := range r.input.MainResults.GetHeadlines() {
		for _, entry := range cautiontext.Shown(headline) {
			if r.input.IsOneDepartment {
				add(writer.DescribeEntry(entry), headline.Workspace)
			} else {
				add(writer.EntryName(entry)+".", headline.Workspace)
			}
		}
		if len(writer.DescribeBlindSpots(headline)) > 0 {
			uncertain++
		}
	}
	for _, count := range r.input.findings.GetCounts() {
		add(r.Say("finding/"+count.Code), count.Workspace)
	}

	var entries []doc.Line
	for _, kind := range kinds {
		entries = append(entries, append(doc.Strong(kind), r.departmentLinks(departments[kind])...))
	}
	return r.cautionList(entries, r.unknown(uncertain))
}

func (r territoryReport) unknown(uncertain int) doc.Line {
	var sentences []string
	switch {
	case r.input.IsOneDepartment:
		sentences = r.textWriter(nil).DescribeBlindSpots(r.headline())
	case uncertain > 0:
		sentences = []string{r.Say("page/blind-departments", "n", uncertain, "all", len(r.input.MainResults.Headlines))}
	}
	if r.input.MainResults.GetReceivedLeftOut() > 0 {
		sentences = append(sentences, r.Say("page/cautions-elsewhere"))
	}

	if len(sentences) == 0 {
		return nil
	}
	return doc.Plain(strings.Join(sentences, " "))
}

func (r territoryReport) departmentLinks(ids []string) doc.Line {
	if r.input.IsOneDepartment {
		return nil
	}

	var named []doc.Piece
	for _, id := range slices.Compact(ids) {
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
