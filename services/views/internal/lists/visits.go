package lists

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func listOwnVisits(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListOwnVisitsRequest,
) (*apiv1.ListOwnVisitsResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListOwnVisitsResponse{}
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Visits = nil
		for _, visit := range group.Initiative.Visits {
			if visit.By != req.By || visit.Withdrawn {
				continue
			}

			view := &apiv1.VisitView{
				Initiative: group.ID, Number: visit.Number, Day: italy.Day(visit.Day), Asked: &visit.Asked,
				Confirmed: visit.Confirmed, Denied: visit.Denied, DecidedWithoutThem: visit.DecidedWithoutThem,
				Missing: visit.Missing,
			}
			present.SignVisit(view, &visit, decrypt)
			resp.Visits = append(resp.Visits, view)
		}

		slices.SortFunc(resp.Visits, func(a, b *apiv1.VisitView) int { return cmp.Compare(b.Day, a.Day) })
	})
}
