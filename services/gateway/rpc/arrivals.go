package rpc

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// maxDoubles limits the questions about similar names that a facilitator gets at a time.
const maxDoubles = 5

func (api *API) listArrivals(
	ctx context.Context, _ *access.RequestContext, req *apiv1.ListArrivalsRequest,
) (*apiv1.ListArrivalsResponse, error) {
	listRequest := &apiv1.ListGrantsRequest{Workspace: req.Workspace, Initiative: req.Initiative}
	accounts, err := api.CallPeople(ctx, peoplecall.ListGrants, listRequest)
	if err != nil {
		return nil, err
	}
	group, err := api.queryGroup(ctx, access.Target(req))
	if err != nil {
		return nil, err
	}

	// An administrator's start page asks for each of her groups, which is no visit unless it shows a name.
	found := arrivals(group, accounts)
	if len(found.Members) > 0 || len(found.Newcomers) > 0 {
		api.LogRead(ctx, listRequest)
	}
	return found, nil
}

// admitNewcomers records the new members at once, so that the group lists them before they next open Tavolo.
func (api *API) admitNewcomers(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ConfirmReturnRequest,
) (*apiv1.ConfirmReturnResponse, error) {
	result, err := api.CallPeople(ctx, peoplecall.ConfirmRecovery, &peoplev1.ConfirmRequest{By: reqCtx.Account, Said: req})
	if err != nil {
		return nil, err
	}

	for _, pending := range result.Owed {
		if err := api.recordPending(ctx, pending); err != nil {
			api.warn(ctx, "gateway: failed to record a newcomer; will retry on her next request", pending.Workspace, err)
		}
	}
	return &apiv1.ConfirmReturnResponse{Admitted: result.Admitted}, nil
}

func arrivals(group *apiv1.InitiativeView, accounts *apiv1.ListGrantsResponse) *apiv1.ListArrivalsResponse {
	if group.GetInitiative().GetEndedAt() != nil {
		return &apiv1.ListArrivalsResponse{}
	}

	members := slices.DeleteFunc(slices.Clone(group.Participants), func(p *apiv1.ParticipantView) bool {
		return !isCurrentPerson(p)
	})
	hasDevice := MembersWithDevice(group, accounts.Grants)

	// A person without an account who typed a member's name is most likely that member.
	var claiming, joining []*apiv1.Returning
	for _, request := range accounts.Returning {
		if request.NewcomerId == "" || (request.Account == "" && hasNamesake(members, request.Name, "")) {
			claiming = append(claiming, request)
		} else {
			joining = append(joining, request)
		}
	}

	found := &apiv1.ListArrivalsResponse{
		Claims: claims(members, claiming), Newcomers: newcomers(members, accounts.Grants, joining),
		Doubles: doubles(members, hasDevice),
	}
	isNamed := map[string]bool{}
	for _, claim := range found.Claims {
		isNamed[claim.Participant] = true
	}
	for _, double := range found.Doubles {
		isNamed[double.Participant], isNamed[double.With] = true, true
	}

	for _, p := range members {
		if isNamed[p.Participant] || isNamed[""] {
			found.Members = append(found.Members, &apiv1.ArrivalMember{
				Participant: p.Participant, Name: cmp.Or(p.Name, p.Ref), Namesake: p.Namesake, HasDevice: hasDevice[p.Participant],
			})
		}
	}
	return found
}

// MembersWithDevice returns the participants who have a device, also under a name that was merged into theirs.
func MembersWithDevice(group *apiv1.InitiativeView, accounts []*apiv1.GrantLine) map[string]bool {
	mergedInto, hasDevice := map[string]string{}, map[string]bool{}
	for _, p := range group.Participants {
		mergedInto[p.Participant] = p.MergedInto
	}
	for _, account := range accounts {
		if account.HasDevice {
			hasDevice[cmp.Or(mergedInto[account.Participant], account.Participant)] = true
		}
	}
	return hasDevice
}

func isCurrentPerson(p *apiv1.ParticipantView) bool {
	return p != nil && !p.Forgotten && !p.Guest && p.MergedInto == "" && p.MembershipEnd == nil && p.OrganisationKind() == ""
}

func hasNamesake(members []*apiv1.ParticipantView, name, ownSeat string) bool {
	return slices.ContainsFunc(members, func(p *apiv1.ParticipantView) bool {
		return p.Participant != ownSeat && initiative.SameName(p.Name, name)
	})
}

func newClaim(request *apiv1.Returning) *apiv1.SeatClaim {
	return &apiv1.SeatClaim{
		ReturnId: request.ReturnId, Name: request.Name, At: request.At, NewcomerId: request.NewcomerId, Grant: request.Grant,
	}
}

func newcomers(
	members []*apiv1.ParticipantView, accounts []*apiv1.GrantLine, waiting []*apiv1.Returning,
) (list []*apiv1.SeatClaim) {
	seatByAccount := map[string]string{}
	for _, account := range accounts {
		seatByAccount[account.Account] = account.Participant
	}

	for _, request := range waiting {
		waitsTwice := slices.ContainsFunc(waiting, func(other *apiv1.Returning) bool {
			return other != request && initiative.SameName(other.Name, request.Name)
		})
		newcomer := newClaim(request)
		newcomer.Contested = waitsTwice || hasNamesake(members, request.Name, seatByAccount[request.Account])
		list = append(list, newcomer)
	}
	return list
}

func claims(members []*apiv1.ParticipantView, waiting []*apiv1.Returning) (list []*apiv1.SeatClaim) {
	var names []string
	for _, request := range waiting {
		claim := newClaim(request)
		hasName := func(p *apiv1.ParticipantView) bool { return initiative.SameName(p.Name, request.Name) }
		if i := slices.IndexFunc(members, hasName); i >= 0 && !slices.ContainsFunc(members[i+1:], hasName) {
			claim.Participant = members[i].Participant
		}
		list, names = append(list, claim), append(names, request.Name)
	}

	similar := initiative.ShortenedAmong(names)
	for i, others := range initiative.AlikeAmong(names) {
		for _, j := range others {
			similar = append(similar, [2]int{i, j})
		}
	}
	for _, pair := range similar {
		a, b := list[pair[0]], list[pair[1]]
		if a.Participant == b.Participant || a.Participant == "" || b.Participant == "" {
			a.Contested, b.Contested = true, true
		}
	}

	return list
}

// doubles expects the members in the order in which they joined.
func doubles(members []*apiv1.ParticipantView, hasDevice map[string]bool) (list []*apiv1.PossibleDouble) {
	isEarlier := map[string]bool{}
	for _, p := range members {
		for _, other := range p.Alike {
			if isEarlier[other] && hasDevice[p.Participant] && len(list) < maxDoubles {
				list = append(list, &apiv1.PossibleDouble{Participant: p.Participant, With: other, At: p.MemberSince})
			}
		}
		isEarlier[p.Participant] = true
	}
	return list
}
