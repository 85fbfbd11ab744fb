package apiclient

import (
	"cmp"
	"context"
	"slices"

	"connectrpc.com/connect"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Sides returns the present side of the people in these decisions, by pseudonym. It omits the groups that the caller
// may not read, and is empty for an evaluator, to whom a group shows no side.
func (c Client) Sides(ctx context.Context, decisions []*apiv1.DecisionRoles) (map[string]string, error) {
	sides, asked := map[string]string{}, map[[2]string]bool{}
	for _, decision := range decisions {
		key := [2]string{decision.Workspace, decision.Initiative}
		if asked[key] {
			continue
		}
		asked[key] = true

		group, err := c.GetInitiative(ctx, &apiv1.GetInitiativeRequest{
			Workspace: decision.Workspace, Initiative: decision.Initiative, Recent: true,
		})
		if err != nil && connect.CodeOf(err) != connect.CodePermissionDenied {
			return nil, err
		}
		if !slices.ContainsFunc(group.GetParticipants(), mayShowSide) {
			continue
		}
		for _, member := range group.Participants {
			sides[member.Participant] = cmp.Or(member.Constituency, "undeclared")
		}
	}

	return sides, nil
}

// mayShowSide is false of a member as an evaluator reads her, with a number and without a side.
func mayShowSide(member *apiv1.ParticipantView) bool {
	return member.Number == 0 || member.Constituency != ""
}
