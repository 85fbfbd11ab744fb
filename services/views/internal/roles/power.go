package roles

import (
	"context"
	"math/big"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// getPower returns the voting power that a rule gives an electorate, regardless of any ballots. The request can name a
// recorded decision, describe a vote that is planned in a session, or supply a rule and an electorate itself.
func getPower(ctx context.Context, reader *store.Reader, req *apiv1.PowerRequest) (*apiv1.PowerResponse, error) {
	if req.Recorded != nil {
		return recordedPower(ctx, reader, req.Recorded)
	}
	if req.Planned != nil {
		return plannedPower(ctx, reader, req.Planned)
	}

	preview, err := role.LookAhead(req.Rule, req.Electors)
	if err != nil {
		return nil, err
	}

	resp := PowerMessage(preview)
	if req.Once { // the client wants each distinct set of figures only once
		replaceRepeatedPower(resp.Seats)
	}

	return resp, nil
}

// replaceRepeatedPower shrinks a list of voters' power figures in place. If a voter has the same figures as an earlier
// voter, the entry keeps only SameAs: the earlier voter's position, from 1. This matters because with two thousand
// voters each fraction has 1,200 digits, and most voters have the same power.
func replaceRepeatedPower(voters []*apiv1.SeatPower) {
	type figures struct {
		power, shapley, amongBlocs, prevent, initiate string
		estimated                                     bool
	}

	firstPositions := map[figures]uint32{}
	for i, voter := range voters {
		key := figures{
			power: voter.Power, shapley: voter.Shapley, amongBlocs: voter.PowerAmongBlocs,
			prevent: voter.Prevent, initiate: voter.Initiate, estimated: voter.Estimated,
		}
		if position, repeated := firstPositions[key]; repeated {
			voters[i] = &apiv1.SeatPower{Who: voter.Who, Voters: voter.Voters, SameAs: position}
		} else {
			firstPositions[key] = uint32(i + 1)
		}
	}
}

// recordedPower returns the voting power of each stakeholder group in a recorded decision. It omits individuals,
// because a voter's power can reveal their stakeholder group, which is confidential.
func recordedPower(
	ctx context.Context, reader *store.Reader, req *apiv1.GetDecisionRequest,
) (*apiv1.PowerResponse, error) {
	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{AtLeast: req.AtLeastSequence})
	if err != nil {
		return nil, err
	}

	vote, _, err := ws.GetDecision(ctx, req.Decision)
	if err != nil {
		return nil, err
	}

	electors := vote.Decision.Electors
	if len(electors) == 0 { // voting has not opened, so use the planned electorate
		electors = vote.Decision.Planned
	}

	return groupPower(vote.Decision.Charter.GetRule(), electors)
}

// plannedPower returns the voting power that each stakeholder group would have if the planned vote opened now. It omits
// individuals, because their power can reveal their stakeholder group.
func plannedPower(ctx context.Context, reader *store.Reader, req *apiv1.PlannedVote) (*apiv1.PowerResponse, error) {
	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{})
	if err != nil {
		return nil, err
	}

	meeting, group, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	voteTerms, attendance := req.Charter, aggregate.RoomOf(group, meeting)
	rule, electors, err := decision.Prospective(voteTerms, attendance, ws.Now())
	if err != nil {
		return nil, err
	}

	return groupPower(rule, electors)
}

// groupPower returns the power that a rule gives to each group of an electorate, without the figures of individuals.
func groupPower(rule *eventv1.Rule, electors []*eventv1.Elector) (*apiv1.PowerResponse, error) {
	preview, err := role.LookAhead(rule, electors)
	if err != nil {
		return nil, err
	}

	resp := PowerMessage(preview)
	resp.Seats = nil // the individual voters
	return resp, nil
}

// PowerMessage converts a preview of the voting power under a rule to its API message. It covers each voter (seat),
// each group, and alternative rules that would give service users more power.
func PowerMessage(preview *role.Prospect) *apiv1.PowerResponse {
	resp := &apiv1.PowerResponse{}

	// Format equal fractions only once, because with two thousand voters each has 1,200 digits. Voters with the same
	// Swings (the number of coalitions in which their vote decides) have the same power.
	formattedBySwings := map[*big.Int]*apiv1.SeatPower{}
	for _, seat := range preview.Seats {
		if seat.AmongBlocs != nil || seat.AmongOptions { // Swings does not determine these figures
			resp.Seats = append(resp.Seats, seatMessage(seat))
			continue
		}

		if formattedBySwings[seat.Index.Swings] == nil {
			formattedBySwings[seat.Index.Swings] = seatMessage(seat)
		}
		shared := formattedBySwings[seat.Index.Swings]
		resp.Seats = append(resp.Seats, &apiv1.SeatPower{
			Who: seat.Who, Voters: uint32(seat.Voters),
			Power: shared.Power, Shapley: shared.Shapley, Prevent: shared.Prevent, Initiate: shared.Initiate,
		})
	}

	for _, group := range preview.Groups {
		resp.Groups = append(resp.Groups, seatMessage(group))
	}

	for _, alternative := range preview.Alternatives {
		resp.Proposals = append(resp.Proposals, &apiv1.Proposal{
			Kind: alternative.Kind, Rule: alternative.Rule, Power: present.Fraction(alternative.Users.Index.Banzhaf),
			PowerAmongBlocs: present.Fraction(alternative.Users.AmongBlocs.Banzhaf),
		})
	}

	return resp
}

// seatMessage converts the voting power indices of one voter or group (a seat) to their API message.
func seatMessage(seat role.Seat) *apiv1.SeatPower {
	message := &apiv1.SeatPower{Who: seat.Who, Voters: uint32(seat.Voters), Power: present.Fraction(seat.Index.Banzhaf)}
	if seat.AmongOptions { // a choice among options has no indices for blocking or passing a proposal
		message.Estimated = seat.Estimated
	} else {
		message.Prevent, message.Initiate = present.Fraction(seat.Index.Prevent()), present.Fraction(seat.Index.Initiate())
	}

	if seat.AmongBlocs != nil { // a group's power if each other group votes as a bloc; nil for one person
		message.PowerAmongBlocs = present.Fraction(seat.AmongBlocs.Banzhaf)
	} else {
		message.Shapley = present.Fraction(seat.Index.Shapley)
	}

	return message
}
