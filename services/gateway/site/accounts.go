package site

import (
	"slices"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// AccountOf returns a member's account with the highest grant, or nil if they have none. For a person who joined twice,
// HasDevice covers both accounts.
func AccountOf(group *apiv1.InitiativeView, grants []*apiv1.GrantLine, participant string) *apiv1.GrantLine {
	isOwn := rpc.AccountsOf(group, participant)
	own := slices.DeleteFunc(slices.Clone(grants), func(line *apiv1.GrantLine) bool { return !isOwn(line) })
	if len(own) == 0 {
		return nil
	}

	account := proto.CloneOf(slices.MaxFunc(own, func(a, b *apiv1.GrantLine) int { return int(a.Grant - b.Grant) }))
	account.HasDevice = slices.ContainsFunc(own, (*apiv1.GrantLine).GetHasDevice)
	return account
}

// Readers returns the accounts that were invited to a group and are not its members, also if they may no longer read.
func Readers(grants []*apiv1.GrantLine) []*apiv1.GrantLine {
	return slices.DeleteFunc(slices.Clone(grants), func(line *apiv1.GrantLine) bool {
		return line.WholeWorkspace || line.Participant != "" && line.Grant != apiv1.Grant_GRANT_READ
	})
}
