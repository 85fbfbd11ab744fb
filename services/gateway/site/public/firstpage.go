package public

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/firstpagetext"
	"tavolo/internal/publiclist"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// firstPage is the role of service users in each matter, in a department's public groups. It has no counts by role,
// because the list withholds the role in a decision in which only one service user took part.
type firstPage struct {
	Period string
	Rows   []matterRow
	// Notes explain the words that name no role, and say where peer support workers decided.
	Notes   []string
	Answers []firstpagetext.Stage
	// Address is that of the figures of all years. It is empty on that page.
	Address string
}

type matterRow struct {
	Title, Word, Decisions string
	// Kind is the role whose sign stands before the word, or "".
	Kind string
	// Latest is empty unless the row has a decision whose wording is public.
	Latest doc.Line
}

// loadFirstPage returns nil without decisions. latest is the first page of their list.
func loadFirstPage(r *site.Request, filter *feedv1.PublicFilter, latest []*apiv1.GroupDecision) (*firstPage, error) {
	if len(latest) == 0 {
		return nil, nil
	}

	from := timestamppb.New(firstpagetext.RecentSince(latest[0].At.AsTime()))
	result, err := loadResult(r, filter, &apiv1.ListHeadlinesRequest{
		Period: &apiv1.EvidencePeriod{From: from}, FirstPageOnly: true,
	})
	if result == nil {
		return nil, err
	}

	page := newFirstPage(r.Locale(), result, r.Now())
	page.Period, page.Address = r.Say("page/public-since", "day", r.Locale().Date(from)), publiclist.Address(filter, "/figures")
	return page, nil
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

var explanationKeys = map[evidence.RowWord]string{
	evidence.WordNotConfirmed: "page/group-role-unconfirmed", evidence.WordQuestioned: "page/group-role-questioned",
}

func newFirstPage(loc doc.Locale, result *result, now time.Time) *firstPage {
	writer := firstpagetext.Writer{Language: string(loc), Now: now}
	page := &firstPage{Answers: writer.Answers(result.FirstPage).Stages}
	for _, row := range result.FirstPage.GetRows() {
		if result.tooFewAttended && row.Decisions > 0 {
			row.Word = string(evidence.WordWithheld)
		}

		words := writer.Row(row)
		worded := matterRow{Title: words.Title, Word: words.Word, Decisions: words.Decisions}
		if words.Sign.Kind != "" && !words.Sign.Hollow {
			worded.Kind, worded.Word = words.Sign.Kind, loc.MarkWord(words.Sign.Kind)
		}
		if key := explanationKeys[evidence.RowWord(row.Word)]; key != "" && !slices.Contains(page.Notes, loc.Say(key)) {
			page.Notes = append(page.Notes, loc.Say(key))
		}
		if quote := latestQuote(row); quote != nil {
			address := doc.DecisionAddress(result.Workspace, quote.Decision)
			worded.Latest = doc.Line{{Text: writer.Quote(quote).WithOutcome(), Href: address}}
		}
		page.Rows = append(page.Rows, worded)
	}

	if peers := writer.PeersSentence(result.FirstPage.GetRows()); peers != "" {
		page.Notes = append(page.Notes, peers)
	}
	return page
}

func latestQuote(row *apiv1.MatterRow) (latest *apiv1.Quote) {
	for _, part := range row.Parts {
		for _, quote := range part.Latest {
			isPublic := quote.Wording != "" && part.Kind != string(evidence.WordQuestioned)
			// Ties go by id, because the order of the parts would tell the role.
			if isPublic && (latest == nil || isLater(quote, latest)) {
				latest = quote
			}
		}
	}
	return latest
}

func isLater(a, b *apiv1.Quote) bool {
	order := a.At.AsTime().Compare(b.At.AsTime())
	return order > 0 || order == 0 && a.Decision > b.Decision
}
