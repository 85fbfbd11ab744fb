package overview

import (
	"google.golang.org/protobuf/proto"

	"tavolo/internal/firstpagetext"
	"tavolo/internal/italy"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// maxQuote keeps a wording or a reason within two lines.
const maxQuote = 160

// NewWriter returns the writer for a response. from is the first day of its period as yyyy-mm-dd, or "".
func NewWriter(loc doc.Locale, list *apiv1.ListHeadlinesResponse, from string) firstpagetext.Writer {
	start, _ := italy.ParseDay(from) // zero if the period has no start
	return firstpagetext.Writer{
		Language: string(loc), Broad: list.GetWho() == evidence.Broad, From: start, Now: list.GetAsOf().AsTime(), MaxQuote: maxQuote,
	}
}

// LoadDecisions returns the latest decisions in each row of a first page, which the same filter must have selected.
func LoadDecisions(
	r *site.Request, filter *apiv1.ListEvaluatedDecisionsRequest, page *apiv1.FirstPage,
) (decisions []*apiv1.EvaluatedDecision, err error) {
	for _, row := range page.GetRows() {
		if row.Decisions == 0 {
			continue
		}

		request := proto.CloneOf(filter)
		request.Matter = row.Matter
		list, err := rpc.ListEvaluatedDecisions.Call(r.Context(), r.API, request)
		if err != nil {
			return nil, err
		}
		decisions = append(decisions, list.Decisions...)
	}
	return decisions, nil
}
