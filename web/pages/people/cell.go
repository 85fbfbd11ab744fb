package people

import (
	"slices"
	"strconv"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// maxSquares is the number of a matter's decisions above which a bar replaces their squares.
const maxSquares = 20

// cell is one person's marks on one matter, as squares or as a bar.
type cell struct {
	// Counts is "" if the person was no service user of the group at any of the decisions.
	Counts  string
	Squares []doc.Square
	Bar     []share
}

// share has its width as an attribute, because the content security policy forbids inline styles.
type share struct{ Kind, Width string }

// cells returns each person's cell in one column of a table. All have as many squares, blank ones included, so that
// those of one decision stand below each other, also when they wrap.
func (w writer) cells(people []*apiv1.MarkRow, column int) (cells []cell) {
	marked := markedDecisions(people, column)
	for _, person := range people {
		marks := person.Cells[column]
		drawn := cell{Counts: doc.CountsInOneLine(w.Locale, marks.Counts)}
		if len(marked) > maxSquares {
			drawn.Bar = bar(marks.Counts)
		} else {
			for _, i := range marked {
				drawn.Squares = append(drawn.Squares, doc.Square{Kind: fill(marks.Marks[i].Kind)})
			}
		}
		cells = append(cells, drawn)
	}
	return cells
}

// markedDecisions returns the indexes of a column's decisions in which any of the people has a mark.
func markedDecisions(people []*apiv1.MarkRow, column int) (marked []int) {
	if len(people) == 0 {
		return nil
	}

	for i := range people[0].Cells[column].Marks {
		if slices.ContainsFunc(people, func(p *apiv1.MarkRow) bool { return p.Cells[column].Marks[i].Kind != "" }) {
			marked = append(marked, i)
		}
	}
	return marked
}

func bar(counts []*apiv1.MarkCount) (shares []share) {
	var all uint32
	for _, count := range counts {
		all += count.Decisions
	}

	for _, count := range counts {
		width := strconv.FormatFloat(100*float64(count.Decisions)/float64(all), 'f', 1, 64) + "%"
		shares = append(shares, share{fill(count.Kind), width})
	}
	return shares
}

// density returns the class of people.css with the largest squares that let a row fit on one line of a laptop.
func density(row []cell) string {
	var squares, longest int
	for _, cell := range row {
		squares, longest = squares+len(cell.Squares), max(longest, len(cell.Squares))
	}

	switch {
	case squares == 0:
		return ""
	case squares <= 22 && longest <= 10:
		return "few"
	case squares <= 34 && longest <= 15:
		return "many"
	}
	return "most"
}
