package public

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// roleNotes say what single decisions cannot tell about the groups' role.
type roleNotes struct {
	// Denials name the matters on which the record was said to be wrong.
	Denials []string
	// Address is that of the figures of all years. It is empty on that page, and if no decision counts.
	Address string
}

// loadRoleNotes covers the year of the first of the latest decisions.
func loadRoleNotes(r *site.Request, filter *feedv1.PublicFilter, latest []*apiv1.GroupDecision) (roleNotes, error) {
	if len(latest) == 0 {
		return roleNotes{}, nil
	}

	from := timestamppb.New(overviewtext.RecentSince(latest[0].At.AsTime()))
	headline, err := loadHeadline(r, filter, &apiv1.ListHeadlinesRequest{
		Period: &apiv1.EvidencePeriod{From: from}, FirstPageOnly: true,
	})
	if headline == nil {
		return roleNotes{}, err
	}

	return roleNotes{Denials: denials(r.Locale(), headline.FirstPage), Address: publiclist.Address(filter, "/figures")}, nil
}

// loadHeadline returns the figures of a department's public groups, or nil if no decision counts.
func loadHeadline(r *site.Request, filter *feedv1.PublicFilter, request *apiv1.ListHeadlinesRequest) (*apiv1.Headline, error) {
	request.Workspace, request.Initiative, request.Area = filter.Workspace, filter.Initiative, filter.Area
	request.OnlyPublic = true

	list, err := rpc.GroupFigures.Unredacted(r.Context(), r.API, request)
	if err != nil || len(list.Headlines) == 0 || list.Headlines[0].Basis.GetDecisions() == 0 {
		return nil, err
	}
	return list.Headlines[0], nil
}

func denials(loc doc.Locale, page *apiv1.FirstPage) (sentences []string) {
	writer := overviewtext.Writer{Language: string(loc)}
	for _, row := range page.GetRows() {
		if evidence.RowWord(row.Word) == evidence.WordQuestioned {
			sentences = append(sentences, loc.Say(denialKey(row), "on", writer.On(row.Matter)))
		}
	}
	return sentences
}

// denialKey names a visit only if nothing else can have made the row questioned, because visits are not public.
func denialKey(row *apiv1.MatterRow) string {
	for _, part := range row.Parts {
		if evidence.RowWord(part.Kind) == evidence.WordQuestioned && 2*part.Decisions >= row.Decisions {
			return "page/public-denied-by-member"
		}
	}
	return "page/public-denied-at-visit"
}

// roleKey explains the marks of the rows as a group's overview does. It is empty if no row has a role.
func roleKey(loc doc.Locale, rows []decisionRow) []doc.KeyEntry {
	var shown []*apiv1.RowPart
	for _, row := range rows {
		if row.RoleKind != "" {
			shown = append(shown, &apiv1.RowPart{Kind: row.RoleKind})
		}
	}
	return groupKey(loc, shown)
}

func groupKey(loc doc.Locale, parts []*apiv1.RowPart) []doc.KeyEntry {
	return squaretext.ForGroup(string(loc), squaretext.RoleKey(string(loc), parts...))
}
