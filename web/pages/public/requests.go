package public

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site"
)

// rowsPerPart keeps the full list within reach on a phone.
const rowsPerPart = 3

// part is the beginning of a publiclist.Part.
type part struct {
	Code, Title string
	Total       uint32
	Decisions   []decisionRow
	// All leads to the whole part. It is empty if Decisions has all of it.
	All doc.Link
}

// loadParts returns nothing for groups that have asked nothing, because it would only repeat the list.
func loadParts(r *site.Request, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView) ([]part, error) {
	var parts []part
	for _, code := range publiclist.Parts() {
		if code == publiclist.Decided && len(parts) == 0 {
			break
		}

		within := proto.CloneOf(filter)
		within.Part = string(code)
		list, err := r.Files.PublicDecisions(r.Request, departments, within, &apiv1.ListPage{Size: rowsPerPart})
		if err != nil {
			return nil, err
		}
		if len(list.Decisions) == 0 {
			continue
		}

		next := part{
			Code: string(code), Title: code.Title(string(r.Locale())), Total: list.Extent.GetTotal(),
			Decisions: decisionRows(r.Locale(), filter, departments, list.Decisions, r.Now()),
		}
		if next.Total > rowsPerPart {
			key := "page/public-all-requests"
			if code == publiclist.Decided {
				key = "page/public-all-decisions"
			}
			next.All = doc.Link{Text: r.Say(key, "n", next.Total), Href: listAddress(within)}
		}
		parts = append(parts, next)
	}

	return parts, nil
}

func listAddress(filter *feedv1.PublicFilter) string {
	return publiclist.Address(filter, "") + "#decisions"
}
