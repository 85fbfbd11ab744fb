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

func (q *Queries) getPower(
	ctx context.Context, reader *store.Reader, req *apiv1.PowerRequest,
) (*apiv1.PowerResponse, error) {
	if req.Recorded != nil {
		return q.recordedPower(ctx, reader, req.Recorded)
	}
	if req.Planned != nil {
		return q.plannedPower(ctx, reader, req.Planned)
	}

	powerPreview, err := q.previews.compute(ctx, req.Rule, req.Electors, role.AllRows)
	if err != nil {
		return nil, err
	}

	resp := PowerMessage(powerPreview)
	if req.Once {
		replaceRepeatedPower(resp.Seats)
	}

	return resp, nil
}

// replaceRepeatedPower shrinks a list of voters' power figures in place. If a voter has the same figures as an earlier
// voter, the entry keeps only SameAs: the earlier voter's position, from 1. This matters because with two thousand
// voters each fraction has 1,200 digits, and most voters have the same power.
func replaceRepeatedPower(voters []*apiv1.SeatPower) {
	type powerIndices struct {
		power, shapley, amongBlocs, prevent, initiate string
		estimated                                     bool
	}

	firstPositionByIndices := map[powerIndices]uint32{}
	for i, voter := range voters {
		voterIndices := powerIndices{
			power: voter.Power, shapley: voter.Shapley, amongBlocs: voter.PowerAmongBlocs,
			prevent: voter.Prevent, initiate: voter.Initiate, estimated: voter.Estimated,
		}
		if position, repeated := firstPositionByIndices[voterIndices]; repeated {
			voters[i] = &apiv1.SeatPower{Who: voter.Who, Voters: voter.Voters, SameAs: position}
		} else {
			firstPositionByIndices[voterIndices] = uint32(i + 1)
		}
	}
}

// recordedPower omits individuals, because a voter's power can reveal their stakeholder group, which is confidential.
func (q *Queries) recordedPower(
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

	state := vote.Decision
	if vote.HidesSides() && !state.ReleasesFiguresBySide() || decision.WithoutVote(state.Charter.GetRule()) {
		return &apiv1.PowerResponse{}, nil
	}

	electors := state.Electors
	if len(electors) == 0 {
		electors = state.Planned
	}

	return q.groupPower(ctx, state.Charter.GetRule(), electors)
}

// plannedPower omits individuals, because their power can reveal their stakeholder group.
func (q *Queries) plannedPower(
	ctx context.Context, reader *store.Reader, req *apiv1.PlannedVote,
) (*apiv1.PowerResponse, error) {
	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{})
	if err != nil {
		return nil, err
	}

	meeting, initiative, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}
	if initiative.HidesSides() {
		return &apiv1.PowerResponse{}, nil
	}

	voteTerms, attendance := req.Charter, aggregate.VoteContext(initiative, meeting)
	votingRule, electors, err := decision.PreviewVote(voteTerms, attendance, ws.Now())
	if err != nil {
		return nil, err
	}

	return q.groupPower(ctx, votingRule, electors)
}

func (q *Queries) groupPower(
	ctx context.Context, rule *eventv1.Rule, electors []*eventv1.Elector,
) (*apiv1.PowerResponse, error) {
	powerPreview, err := q.previews.compute(ctx, rule, electors, role.GroupRowsAndAlternatives)
	if err != nil {
		return nil, err
	}

	return PowerMessage(powerPreview), nil
}

// PowerMessage converts a preview of the voting power under a rule to its API message. The preview covers the
// individual voters (Seats), the stakeholder groups, and alternative rules that would give service users more power.
func PowerMessage(preview *role.Prospect) *apiv1.PowerResponse {
	resp := &apiv1.PowerResponse{}

	// Formatting is slow: with two thousand voters, a fraction has 1,200 digits. So the formatted power is cached by
	// Swings, the number of coalitions in which a voter's vote decides. Equal Swings mean equal power.
	formattedPowerCache := map[*big.Int]*apiv1.SeatPower{}
	for _, voter := range preview.Seats {
		if voter.AmongBlocs != nil || voter.AmongOptions { // Swings does not determine bloc or multi-option power
			resp.Seats = append(resp.Seats, powerIndicesMessage(voter))
			continue
		}

		if formattedPowerCache[voter.Index.Swings] == nil {
			formattedPowerCache[voter.Index.Swings] = powerIndicesMessage(voter)
		}
		formattedPower := formattedPowerCache[voter.Index.Swings]
		resp.Seats = append(resp.Seats, &apiv1.SeatPower{
			Who: voter.Who, Voters: uint32(voter.Voters),
			Power: formattedPower.Power, Shapley: formattedPower.Shapley,
			Prevent: formattedPower.Prevent, Initiate: formattedPower.Initiate,
		})
	}

	for _, group := range preview.Groups {
		resp.Groups = append(resp.Groups, powerIndicesMessage(group))
	}

	for _, alternative := range preview.Alternatives {
		resp.Proposals = append(resp.Proposals, &apiv1.Proposal{
			Kind: alternative.Kind, Rule: alternative.Rule, Power: present.Fraction(alternative.Users.Index.Banzhaf),
			PowerAmongBlocs: present.Fraction(alternative.Users.AmongBlocs.Banzhaf),
		})
	}

	return resp
}

func powerIndicesMessage(v role.Seat) *apiv1.SeatPower {
	message := &apiv1.SeatPower{Who: v.Who, Voters: uint32(v.Voters), Power: present.Fraction(v.Index.Banzhaf)}
	if v.AmongOptions { // the vote chooses among several options, so blocking or passing does not apply
		message.Estimated = v.Estimated
	} else {
		message.Prevent, message.Initiate = present.Fraction(v.Index.Prevent()), present.Fraction(v.Index.Initiate())
	}

	if v.AmongBlocs != nil {
		message.PowerAmongBlocs = present.Fraction(v.AmongBlocs.Banzhaf)
	} else {
		message.Shapley = present.Fraction(v.Index.Shapley)
	}

	return message
}
