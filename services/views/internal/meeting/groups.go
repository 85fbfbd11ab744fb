package meeting

import (
	"cmp"
	"context"

	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

func listWorkingGroups(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListWorkingGroupsRequest,
) (*apiv1.ListWorkingGroupsResponse, error) {
	plenary, group, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	workingGroups, workingGroupsErr := ws.Linked(ctx, tables.BreakoutToPlenary, plenary.ID)
	items, itemsErr := ws.Linked(ctx, tables.ItemToSession, plenary.ID)
	if err := cmp.Or(workingGroupsErr, itemsErr); err != nil {
		return nil, err
	}

	resp, now := &apiv1.ListWorkingGroupsResponse{}, ws.Now()
	return resp, ws.Decrypter().In(group.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		resp.Groups = nil // Build calls this function twice
		for _, workingGroup := range workingGroups {
			id, state := workingGroup.ID, workingGroup.Session
			view := &apiv1.WorkingGroupView{Session: sessionSummary(id, state, decrypt, now), Speaker: state.Speaker()}
			for _, member := range group.Initiative.Members {
				isAssigned, isErased := plenary.Session.Groups[member.Participant] == id, member.Forgotten
				if isAssigned && !isErased {
					view.Participants = append(view.Participants, member.Participant)
				}
			}

			for _, topic := range items {
				for _, c := range topic.Item.ContributionsIn(plenary.ID) {
					hasVisibleText := c.Words.Sealed != nil && !c.Hidden && !c.Withdrawn
					if c.ReportsOn == id && hasVisibleText { // if there are several reports, the last one wins
						view.Report = decrypt(c.Words)
					}
				}
			}
			resp.Groups = append(resp.Groups, view)
		}
	})
}
