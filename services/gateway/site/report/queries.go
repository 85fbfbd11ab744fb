package report

import (
	"strings"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

func loadHeadlines(r *site.Request, filter *apiv1.ListRoleLedgerRequest) (*apiv1.ListHeadlinesResponse, error) {
	return rpc.ListHeadlines.Call(r.Context(), r.API, headlinesRequest(r, filter))
}

func headlinesRequest(r *site.Request, filter *apiv1.ListRoleLedgerRequest) *apiv1.ListHeadlinesRequest {
	return &apiv1.ListHeadlinesRequest{
		Workspace: r.Workspace(), Period: proto.CloneOf(filter.Period), Initiative: filter.Initiative,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	}
}

func rolesRequest(workspace string, filter *apiv1.ListRoleLedgerRequest) *apiv1.ListRolesRequest {
	period := filter.Period
	return &apiv1.ListRolesRequest{
		Workspace: workspace, Who: period.Who, From: period.From, To: period.To, AsOf: period.AsOf, KnownAt: period.KnownAt,
		Initiative: filter.Initiative, Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
		Origin: period.Origin, LatestLabels: period.LatestLabels, EarlierRoles: period.EarlierRoles,
	}
}

func (in *Input) loadSpread(r *site.Request) error {
	filter := in.Filter
	personRoles, err := rpc.ListPersonRoles.Call(r.Context(), r.API, &apiv1.ListPersonRolesRequest{
		Workspace: r.Workspace(), Period: filter.Period, SpreadOnly: true,
		Initiative: filter.Initiative, Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	})
	in.Spread = personRoles.GetSpread()
	return err
}

func itemsOfCautions(list *apiv1.ListHeadlinesResponse) (items []string) {
	for _, mainResult := range list.Headlines {
		for _, warning := range mainResult.Cautions {
			items = append(items, warning.Items...)
		}
	}
	return items
}

func loadItemTitles(r *site.Request, items []string) (map[string]string, error) {
	groupIDs := map[string]bool{}
	for _, id := range items {
		groupID, _, _ := strings.Cut(id, ":") // an item's id starts with its group's id
		groupIDs[groupID] = true
	}

	titlesByItemID := map[string]string{}
	for groupID := range groupIDs {
		group, err := rpc.GetInitiative.Call(r.Context(), r.API, site.InitiativeRequest(r.Workspace(), groupID))
		if err != nil {
			return nil, err
		}
		for _, item := range group.Items {
			titlesByItemID[item.Id] = item.Title
		}
	}

	return titlesByItemID, nil
}
