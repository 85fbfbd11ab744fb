package tabs

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/overview"
)

// Contradictions is what service users told visitors against the selected record.
type Contradictions struct {
	Warnings []doc.Line
	// IsDenied has the full ids of the decisions that the visits' denials cover.
	IsDenied map[string]bool
}

// LoadContradictions returns those of one group, or of the whole selection if initiative is "".
func (s *Selection) LoadContradictions(initiative string) (found Contradictions, err error) {
	filter := s.Filter
	request := &apiv1.ListHeadlinesRequest{
		Workspace: filter.Workspace, Period: proto.CloneOf(filter.Period), Initiative: initiative, FirstPageOnly: true,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	}
	request.Period.CaughtUp = false // the frame has waited
	if s.Territory == nil {
		request.Matter, request.WithDeniedDecisions = s.Matter, true
	}
	list, err := rpc.ListHeadlines.Call(s.Context(), s.API, request)
	if err != nil || len(list.Headlines) == 0 {
		return found, err
	}

	if s.Territory != nil {
		found.Warnings = doc.OptionalLine(overview.TerritoryWarning(s.Locale(), list.Headlines, s.Territory.Departments))
		return found, nil
	}

	figures := overview.Figures{Words: overview.NewWriter(s.Locale(), list, ""), Headline: list.Headlines[0]}
	figures.Words.Groups = overview.GroupTitles(s.Department)
	return Contradictions{figures.Warnings(), overview.DeniedDecisions(list)}, nil
}
