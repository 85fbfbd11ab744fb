package report

import (
	"slices"
	"strings"

	"tavolo/internal/outcomes/followup"
	"tavolo/internal/wording/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
	"tavolo/services/gateway/site/internal/tabs"
)

// This file has the one cell of the tables of departments, groups and years (docs/rules/figures.md, "A cell of a table").

// cell has the marks, the roles and the results of some decisions. address leads to their list, and may be empty.
func (r report) cell(parts []*apiv1.RowPart, address string) doc.Line {
	if len(parts) == 0 {
		return quiet(r.Say("page/first-word-nothing"))
	}
	return stacked(r.roleMarks(parts, address), r.results(parts))
}

func (r report) roleMarks(parts []*apiv1.RowPart, address string) doc.Line {
	marks := &doc.Tally{}
	var roles []string
	for _, part := range parts {
		marks.Add(part.Kind, part.Decisions, countStalled(part))
		roles = append(roles, r.Say("page/marks-count", "word", r.MarkWord(part.Kind), "n", part.Decisions))
	}
	return doc.Line{{Tally: marks, Text: strings.Join(roles, ", "), Href: address}}
}

func countStalled(part *apiv1.RowPart) (n uint32) {
	for _, result := range part.Results {
		if followup.Result(result.Code).IsStalled() {
			n += result.Decisions
		}
	}
	return n
}

func (r report) results(parts []*apiv1.RowPart) (line doc.Line) {
	counts, isKnown := firstpagetext.Results(parts...)
	if !isKnown {
		return quiet(r.Say("page/came-not-in-file"))
	}

	words := firstpagetext.Writer{Language: string(r.Locale)}
	for _, result := range followup.Results {
		if counts[result] == 0 {
			continue
		}

		// A number at the end of a line would seem to belong to the words before it.
		piece := resultPiece(strings.Replace(words.Result(result, counts[result]), " ", "\u00a0", 1), result)
		if len(line) > 0 {
			line[len(line)-1].Text += ", "
		}
		line = append(line, piece)
	}
	return line
}

// countCells returns a cell for each matter. links is nil if this server does not have the decisions.
func (r report) countCells(page *apiv1.FirstPage, matters []eventv1.Matter, links *tabs.Links) (cells []doc.Line) {
	for _, matter := range matters {
		var address string
		if links != nil {
			address = addresses{*links}.matter(matter)
		}
		cells = append(cells, r.cell(firstpagetext.PartsOn(matter, page), address))
	}
	return cells
}

// cellKey explains the cells of the years, and those of some first pages.
func (r report) cellKey(pages ...*apiv1.FirstPage) doc.Block {
	ofYears := &apiv1.MatterRow{}
	for _, year := range r.input.MainResults.GetYears() {
		for _, row := range year.Rows {
			ofYears.Parts = append(ofYears.Parts, row.Parts...)
		}
	}

	key := overview.Key(r.Locale, append(slices.Clip(pages), &apiv1.FirstPage{Rows: []*apiv1.MatterRow{ofYears}})...)
	if len(key) > 0 {
		key = append(key, doc.KeyEntry{Kind: doc.Stalled, Meaning: r.Say("page/years-key-stalled")})
	}
	return doc.Block{Key: key}
}
