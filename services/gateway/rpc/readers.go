package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// getReaders reads the caller's consents through the pipeline, which withholds them from a device that another person
// let in.
func (api *API) getReaders(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.GetReadersRequest,
) (*apiv1.ReadersView, error) {
	rights, err := bus.Call(ctx, api.Conn, peoplecall.ListReaders, &apiv1.ListRightsRequest{Workspace: req.Workspace})
	if err != nil {
		return nil, err
	}

	view := nameReaders(rights.Rights, req.Initiative)
	me := reqCtx.ParticipantIn(access.Target(req))
	if me == "" {
		return view, nil
	}

	group, err := GetInitiative.Call(ctx, api, &apiv1.GetInitiativeRequest{
		Workspace: req.Workspace, Initiative: req.Initiative, People: []string{me}, WithoutNamesakes: true,
	})
	if err != nil {
		return nil, err
	}

	for _, member := range group.Participants {
		if member.Participant == me {
			view.RefusesName = access.HasConsent(member.Consents, initiative.NameInMinutes, false)
			view.RefusesWords = access.HasConsent(member.Consents, initiative.WordsInMinutes, false)
			view.AnswersWithheld = slices.Contains(member.Withheld, initiative.NameInMinutes) ||
				slices.Contains(member.Withheld, initiative.WordsInMinutes)
		}
	}
	return view, nil
}

// nameReaders lists each account once, under its highest right. Namesakes both stay, because one could hide the other.
func nameReaders(rights []*apiv1.RightView, group string) *apiv1.ReadersView {
	highest := map[string]*apiv1.RightView{}
	for _, right := range rights {
		if (right.Initiative == "" || right.Initiative == group) && right.Grant > highest[right.Account].GetGrant() {
			highest[right.Account] = right
		}
	}

	view := &apiv1.ReadersView{}
	for _, right := range highest {
		switch right.Grant {
		case apiv1.Grant_GRANT_FACILITATE:
			view.Facilitators = append(view.Facilitators, right.Name)
		case apiv1.Grant_GRANT_ADMINISTER:
			view.Administrators = append(view.Administrators, right.Name)
		}
	}

	slices.Sort(view.Facilitators)
	slices.Sort(view.Administrators)
	return view
}
