package overview

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// maxQuote keeps a wording or a reason within two lines.
const maxQuote = 160

// NewWriter returns the writer for a response. from is the first day of its period as yyyy-mm-dd, or "".
func NewWriter(loc doc.Locale, list *apiv1.ListHeadlinesResponse, from string) overviewtext.Writer {
	start, _ := italy.ParseDay(from) // zero if the period has no start
	return overviewtext.Writer{
		Language: string(loc), Broad: list.GetWho() == evidence.Broad, From: start, Now: list.GetAsOf().AsTime(), MaxQuote: maxQuote,
	}
}

// GroupTitles returns the titles of a department's groups, by id.
func GroupTitles(department *apiv1.WorkspaceView) map[string]string {
	titles := map[string]string{}
	for _, group := range department.GetInitiatives() {
		titles[group.Id] = group.Title
	}
	return titles
}

// DeniedDecisions returns the full ids of the decisions that a visit's no covers, if the request asked for them.
func DeniedDecisions(list *apiv1.ListHeadlinesResponse) map[string]bool {
	isDenied := map[string]bool{}
	for _, headline := range list.GetHeadlines() {
		for _, visit := range headline.FirstPage.GetVisits() {
			for _, id := range visit.DeniedDecisions {
				isDenied[id] = true
			}
		}
	}
	return isDenied
}

// DecisionLister is the API of a page or of the terminal, or a group's own list.
type DecisionLister interface {
	ListEvaluatedDecisions(context.Context, *apiv1.ListEvaluatedDecisionsRequest) (*apiv1.ListEvaluatedDecisionsResponse, error)
}

// LoadDecisions returns the latest decisions in some rows of a first page, which the same filter must have selected.
func LoadDecisions(
	ctx context.Context, api DecisionLister, filter *apiv1.ListEvaluatedDecisionsRequest, rows []*apiv1.MatterRow,
) (decisions []*apiv1.EvaluatedDecision, err error) {
	for _, row := range rows {
		if row.Decisions == 0 {
			continue
		}

		request := proto.CloneOf(filter)
		request.Matter, request.WithPublicReasons = row.Matter, true
		list, err := api.ListEvaluatedDecisions(ctx, request)
		if err != nil {
			return nil, err
		}
		decisions = append(decisions, list.Decisions...)
	}
	return decisions, nil
}
