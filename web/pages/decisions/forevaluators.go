package decisions

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/overview"
)

// loadEvaluatorsNotices returns the visits whose no covers a decision, and who took it. A facilitator with a seat gets
// neither, because members look at a decision on her screen. chosen has the view of service users and the two clocks,
// and may be nil.
func loadEvaluatorsNotices(r *site.Request, input Input, chosen *apiv1.EvidencePeriod) ([]doc.Block, error) {
	id, closedAt := input.Decision.Id, input.Decision.GetSummary().GetDecidedAt()
	group, caller := r.InitiativeOf(id), r.Caller()
	if closedAt == nil || !caller.Evaluates(group) && (!caller.Facilitates(group) || caller.ParticipantIn(group) != "") {
		return nil, nil
	}

	period := &apiv1.EvidencePeriod{
		Who: chosen.GetWho(), AsOf: chosen.GetAsOf(), KnownAt: chosen.GetKnownAt(),
		From: timestamppb.New(closedAt.AsTime().Add(-time.Second)), To: timestamppb.New(closedAt.AsTime().Add(time.Second)),
	}
	headlines, err := rpc.ListHeadlines.Call(r.Context(), r.API, &apiv1.ListHeadlinesRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Period: proto.CloneOf(period),
		FirstPageOnly: true, WithDeniedDecisions: true,
	})
	if err != nil || len(headlines.Headlines) == 0 {
		return nil, err
	}
	list, err := rpc.ListEvaluatedDecisions.Call(r.Context(), r.API, &apiv1.ListEvaluatedDecisionsRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Session: doc.SessionOf(id), Period: period, WithDeciders: true,
	})
	if err != nil {
		return nil, err
	}

	var notices []doc.Block
	figures := overview.Figures{Words: overview.NewWriter(r.Locale(), headlines, "")}
	for _, visit := range headlines.Headlines[0].FirstPage.GetVisits() {
		if slices.Contains(visit.DeniedDecisions, id) {
			visit.Initiative = "" // the page is about one group
			notices = append(notices, doc.Block{Para: &doc.Para{Line: doc.Emphasized(figures.Words.Visit(visit)), Class: "notice"}})
		}
	}
	for _, evaluated := range list.Decisions {
		if marks := outcometext.Marks(string(r.Locale()), evaluated); marks != "" && doc.FullID(evaluated.Decision) == id {
			notices = append(notices, doc.Block{Para: &doc.Para{Line: doc.Plain(marks), Class: "notice"}})
		}
		if evaluated.Deciders != nil && doc.FullID(evaluated.Decision) == id {
			notices = append(notices, doc.Block{Para: &doc.Para{Line: doc.Plain(figures.Deciders(evaluated.Deciders)), Class: "on-screen"}})
		}
	}
	return notices, nil
}
