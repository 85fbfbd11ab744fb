package report

import (
	"tavolo/pkg/formats/doc"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

var sheetTemplate = tabs.NewTemplate(templates, "sheet.html")

// sheet is the content of a tab that consists of sections and tables.
type sheet struct {
	Blocks []doc.Block
	Pager  *doc.Pager
	Cite   *citeButton
	// After follows the pager and the button.
	After []doc.Block
}

func newSheet(blocks ...doc.Block) sheet {
	doc.SetLevels(blocks, 2)
	return sheet{Blocks: blocks}
}

// citeButton is the form that stores the table of a page as a citation.
type citeButton struct{ Action, Person string }

// newCiteButton cites the decisions of a department, or a territory's Table 3.
func newCiteButton(s *tabs.Selection) *citeButton {
	return &citeButton{s.Links.ForFiles().At(doc.WorkspaceAddress(s.Workspace(), "/citations")), s.Caller().Account}
}

// allMattersNote stands beside what the filter by matter cannot narrow.
func allMattersNote(s *tabs.Selection) []doc.Block {
	if s.Matter == eventv1.Matter_MATTER_UNSPECIFIED {
		return nil
	}
	return []doc.Block{s.Locale().Note("page/of-all-matters")}
}
