package pages

import (
	"cmp"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The threshold for small counts on the page of a department's data, and the page on which administrators set it.

// DoSmallCells sets the threshold for small counts.
var DoSmallCells = DeclareAct("small-cells", ActTexts{Title: "page/small-do", Button: "page/data-do-yes"})

func smallCellThreshold(w *apiv1.WorkspaceView) uint32 {
	return cmp.Or(w.GetSmallCells(), disclosure.People)
}

func (in DataInput) smallCells(l locale) Block {
	current := smallCellThreshold(in.Workspace)
	blocks := []Block{l.Paragraph("page/small-what", "n", n(current))}
	if in.CanChange {
		line := plain(l.say("page/small-change") + " ")
		for threshold := uint32(disclosure.ThresholdLeast); threshold <= disclosure.ThresholdMost; threshold++ {
			if threshold != current {
				address := "/w/" + in.Workspace.GetId() + "/data/" + DoSmallCells + "/" + n(threshold)
				line = append(line, Piece{Text: l.say("page/small-people", "n", n(threshold)), Href: address}, Piece{Text: " · "})
			}
		}
		blocks = append(blocks, para(line[:len(line)-1]))
	}

	return l.Section(DoSmallCells, "page/small", blocks...)
}

// SmallCellsActs builds the page that sets the threshold and says to which groups it will apply.
func SmallCellsActs(lang string, in FormReader, of *apiv1.WorkspaceView, threshold uint32) FormPage {
	l, current := locale(lang), smallCellThreshold(of)
	page := FormPage{Kind: l.say("page/data"), Title: l.say("page/small"), Problem: in.Problem,
		Links: Line{l.Link("page/data-all", "/w/"+in.Workspace+"/data")},
		Says:  []string{l.say("page/small-what", "n", n(current))}}

	if threshold == current {
		return page
	}

	f := in.form(l, DoSmallCells, n(threshold), "", "", "n", n(threshold))
	f.Says = l.say("page/small-higher")
	if threshold < current {
		f.Says = l.say("page/small-lower")
	}

	page.Forms = []Form{f}
	return page
}
