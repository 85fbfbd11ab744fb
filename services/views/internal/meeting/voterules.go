package meeting

import (
	"context"
	"math/big"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

func listVoteRules(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListVoteRulesRequest,
) (*apiv1.ListVoteRulesResponse, error) {
	meeting, group, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	resp, budget := &apiv1.ListVoteRulesResponse{}, role.QueryBudget(ctx.Done())
	for _, preset := range decision.PresetRules(aggregate.VoteContext(group, meeting), ws.Now()) {
		voters := decision.NewPoll(preset.Rule, preset.Electors).Voters
		view := &apiv1.VoteRule{
			Code: preset.Code, Charter: preset.Charter, Rule: preset.Rule, Voters: uint32(len(voters)),
			Obstacle: refusalCode(preset.OpenErr), SecretObstacle: refusalCode(preset.SecrecyErr),
		}
		resp.Rules = append(resp.Rules, view)

		// If the voting power cannot be computed, the rule is still listed, without it.
		powerPreview, err := role.PreviewPowerWithin(preset.Rule, preset.Electors, role.GroupRows, budget)
		if err == nil {
			addVotingPower(view, powerPreview)
		}
	}

	return resp, ctx.Err()
}

func usualRule(group *initiative.State, at time.Time) *initiative.StandingRule {
	if inForce := group.StandingRuleAt(at); inForce != nil {
		return group.StandingRuleSince(inForce.Since)
	}
	return nil
}

func refusalCode(err error) string {
	if err == nil {
		return ""
	}
	return decider.CodeOf(err)
}

// addVotingPower adds to the view of a voting rule how much power it gives to service users: whether they can pass or
// block a proposal alone, and their highest possible role (R8 and R9 in docs/rules/roles.md).
func addVotingPower(view *apiv1.VoteRule, powerPreview *role.Prospect) {
	isOne := func(share *big.Rat) bool { return share != nil && share.Cmp(big.NewRat(1, 1)) == 0 }

	for _, stakeholders := range powerPreview.Groups {
		if stakeholders.Voters == 0 {
			continue
		}

		// Coleman's power to initiate (or prevent) is 1 if the group can pass (or block) a proposal alone.
		canPass, canBlock := isOne(stakeholders.Index.Initiate()), isOne(stakeholders.Index.Prevent())
		decidesAlone := canPass && canBlock

		constituency, isConstituency := strings.CutPrefix(stakeholders.Who, "constituency:")
		if isConstituency && constituency != "user" && decidesAlone {
			view.DecidesAlone = constituency
		}
		if !role.IsStrictUsers(stakeholders.Who) {
			continue
		}

		view.UserVoters, view.UsersPass, view.UsersStop = uint32(stakeholders.Voters), canPass, canBlock
		view.RoleWithRatification = string(role.Consultative) // an outside authority would have the last word
		view.Role = string(role.Decisive)
		if stakeholders.Index.Banzhaf.Sign() == 0 { // their votes can never change the outcome
			view.Role = string(role.Consultative)
		}
	}
}
