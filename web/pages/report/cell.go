package report

import (
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

// This file has the one cell of the tables of departments, groups and years (docs/rules/figures.md, "The squares").

// cell has the squares of some decisions. address leads to their list, and may be empty.
func (r report) cell(parts []*apiv1.RowPart, address string) doc.Line {
	if len(parts) == 0 {
		return quiet(r.Say("page/first-word-nothing"))
	}
	return doc.Line{r.Squares(parts, address)}
}

// countCells returns a cell for each matter. links is nil if this server does not have the decisions.
func (r report) countCells(page *apiv1.FirstPage, matters []eventv1.Matter, links *tabs.Links) (cells []doc.Line) {
	for _, matter := range matters {
		var address string
		if links != nil {
			address = addresses{*links}.matter(matter)
		}
		cells = append(cells, r.cell(overviewtext.PartsOn(matter, page), address))
	}
	return cells
}

// cellKey explains the cells of the years, and those of some further parts.
func (r report) cellKey(parts ...*apiv1.RowPart) doc.Block {
	for _, year := range r.input.counts().GetYears() {
		for _, row := range year.Rows {
			parts = append(parts, row.Parts...)
		}
	}
	return r.keyOf(parts)
}

func (r report) keyOf(parts []*apiv1.RowPart) doc.Block {
	key := squaretext.Key(string(r.Locale), parts...)
	if len(key) > 0 {
		key = append(key, doc.KeyEntry{Meaning: r.Say("page/years-squares")})
	}
	return doc.Block{Key: key}
}

func decisionsIn(parts []*apiv1.RowPart) uint32 { return squaretext.Total(squaretext.Runs(parts...)) }
