package report

import (
	"net/url"
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

var sheetTemplate = tabs.NewTemplate(templates, "sheet.html")

// sheet is the content of a tab that consists of sections and tables.
type sheet struct {
	Blocks []doc.Block
	Pager  *doc.Pager
	// After follows the pager.
	After []doc.Block
}

func newSheet(blocks ...doc.Block) sheet {
	doc.SetLevels(blocks, 2)
	return sheet{Blocks: blocks}
}

// onPage returns the entries of the page that the address asks for.
func onPage[T any](address *url.URL, entries []T, perPage int) ([]T, *doc.Pager) {
	pages := max(1, (len(entries)+perPage-1)/perPage)
	number, _ := strconv.Atoi(address.Query().Get("page"))
	number = min(max(number, 1), pages)
	return entries[(number-1)*perPage : min(number*perPage, len(entries))],
		doc.NewPager(address, &apiv1.ListExtent{Number: uint32(number), Pages: uint32(pages)})
}

// allMattersNote stands beside what the filter by matter cannot narrow.
func allMattersNote(s *tabs.Selection) []doc.Block {
	if s.Matter == eventv1.Matter_MATTER_UNSPECIFIED {
		return nil
	}
	return []doc.Block{s.Locale().Note("page/of-all-matters")}
}
