package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// A stand-in learns whether a rule that needs sides can be used. If they could also pick or weigh the voters, the
// ledger's refusals would tell them each person's side, and leave no trace.

func (api *API) guardStandInCharter(ctx context.Context, req *access.Request, cmd *commandv1.WriteCharter) error {
	switch {
	case req.Reader().Facilitates:
		return nil
	case decision.OnlySomeSidesVote(cmd.Charter): // its opening names the people of these sides
		return decider.Refuse("gateway/stand-in-picks-sides")
	case !picksVoters(cmd.Charter, cmd.Electors):
		return nil
	}

	return api.refuseIfSidesCount(ctx, req, cmd.Charter)
}

func (api *API) guardStandInOpening(ctx context.Context, req *access.Request, cmd *commandv1.OpenVoting) error {
	if req.Reader().Facilitates || len(cmd.Electors) == 0 {
		return nil
	}

	vote, err := GetDecision.Unredacted(ctx, api, &apiv1.GetDecisionRequest{
		Workspace: cmd.Workspace, Decision: cmd.Decision,
	})
	if err != nil {
		return err
	}

	// Where only some sides vote, the plan has everyone's side, and the comparison would confirm a guess.
	isAsPlanned := !decision.OnlySomeSidesVote(vote.Charter) && slices.EqualFunc(cmd.Electors, vote.PlannedElectors,
		func(a, b *eventv1.Elector) bool {
			return a.Participant == b.Participant && a.Standing == b.Standing && a.Weight == b.Weight && a.Recused == b.Recused
		})
	if isAsPlanned || !picksVoters(vote.Charter, cmd.Electors) {
		return nil
	}

	return api.refuseIfSidesCount(ctx, req, vote.Charter)
}

// picksVoters reports whether a charter and its list treat some people differently from the others in the room.
func picksVoters(charter *eventv1.Charter, electors []*eventv1.Elector) bool {
	rule, electorate := charter.GetRule(), charter.GetElectorate().GetRule()
	followsRoom := electorate == eventv1.ElectorateRule_ELECTORATE_RULE_HERE ||
		electorate == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
	namesPeople := len(rule.GetVeto())+len(rule.GetRequiresFor()) > 0 || rule.GetChair() != "" || rule.GetHolder() != ""

	return (namesPeople && decision.OnlySomeSidesVote(charter)) ||
		slices.ContainsFunc(electors, func(e *eventv1.Elector) bool {
			return !followsRoom || !decision.CanVote(e.Standing) || e.Recused || e.Weight > 1
		})
}

func (api *API) refuseIfSidesCount(ctx context.Context, req *access.Request, charter *eventv1.Charter) error {
	countsSides := decision.OnlySomeSidesVote(charter) || decision.CountsSides(charter.GetRule())
	if charter.GetRule() == nil {
		group, err := api.queryInitiative(ctx, req.Target().Workspace, req.Target().Initiative)
		if err != nil {
			return err
		}
		for _, standing := range group.StandingRules {
			countsSides = countsSides || decision.CountsSides(standing.Rule)
		}
	}
	if countsSides {
		return decider.Refuse("gateway/stand-in-picks-voters")
	}

	return nil
}
