package public

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/privacy/publiclist"
	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
)

// roleNotes say what single decisions cannot tell about the role of service users. They have no counts by role, because
// the list withholds the role in a decision in which only one service user took part.
type roleNotes struct {
	// Denials name the matters on which the record was said to be wrong.
	Denials []string
	Peers   string
	// Address is that of the figures of all years. It is empty on that page, and if no decision counts.
	Address string
}

// loadRoleNotes covers the year of the first of the latest decisions.
func loadRoleNotes(r *site.Request, filter *feedv1.PublicFilter, latest []*apiv1.GroupDecision) (roleNotes, error) {
	if len(latest) == 0 {
		return roleNotes{}, nil
	}

	from := timestamppb.New(firstpagetext.RecentSince(latest[0].At.AsTime()))
	result, err := loadResult(r, filter, &apiv1.ListHeadlinesRequest{
		Period: &apiv1.EvidencePeriod{From: from}, FirstPageOnly: true,
	})
	if result == nil {
		return roleNotes{}, err
	}

	notes := newRoleNotes(r.Locale(), result)
	notes.Address = publiclist.Address(filter, "/figures")
	return notes, nil
}

// result is a department's headline as the public may read it.
type result struct {
	*apiv1.Headline
	// tooFewAttended is true if a role would describe one person, or say that none of those present is a service user.
	tooFewAttended bool
}

// loadResult returns nil if no decision counts.
func loadResult(r *site.Request, filter *feedv1.PublicFilter, request *apiv1.ListHeadlinesRequest) (*result, error) {
	var public access.Reader
	request.Workspace, request.Initiative, request.Area = filter.Workspace, filter.Initiative, filter.Area
	request.OnlyPublic = true
	access.RestrictHeadlines(&public, request)

	list, err := rpc.ListHeadlines.Unredacted(public.HideSides(r.Context()), r.API, request)
	if err != nil || len(list.Headlines) == 0 || list.Basis.GetDecisions() == 0 {
		return nil, err
	}

	headline := list.Headlines[0]
	tooFewAttended := headline.Basis.GetUsers() == 1 || slices.ContainsFunc(headline.Cautions, saysNoUserAttended)
	public.RedactHeadlines(list)
	return &result{headline, tooFewAttended}, nil
}

func saysNoUserAttended(caution *apiv1.Caution) bool {
	return evidence.CautionCode(caution.Code) == evidence.UsersAbsent && caution.Share.GetN() == caution.Share.GetOf()
}

func newRoleNotes(loc doc.Locale, result *result) (notes roleNotes) {
	if result.tooFewAttended {
		return notes
	}

	writer, rows := firstpagetext.Writer{Language: string(loc)}, result.FirstPage.GetRows()
	for _, row := range rows {
		if evidence.RowWord(row.Word) == evidence.WordQuestioned {
			notes.Denials = append(notes.Denials, loc.Say(denialKey(row), "on", writer.On(row.Matter)))
		}
	}

	notes.Peers = writer.PeersSentence(rows)
	return notes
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

// roleKey explains the marks of the rows as the evaluation's overview does. It is empty if no row has a role.
func roleKey(loc doc.Locale, rows []decisionRow) []doc.KeyEntry {
	shown := &apiv1.MatterRow{}
	for _, row := range rows {
		if row.RoleKind != "" {
			shown.Parts = append(shown.Parts, &apiv1.RowPart{Kind: row.RoleKind})
		}
	}
	return overview.Key(loc, &apiv1.FirstPage{Rows: []*apiv1.MatterRow{shown}})
}
