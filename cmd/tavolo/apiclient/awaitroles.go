package apiclient

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/eventlog/projection"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// AwaitRoles polls list until the response is complete, which means that the server has finished computing the voting
// power in every decision. If ctx reaches its deadline first, AwaitRoles returns the latest incomplete response.
//
// The loop does not sleep, so list must block until the server makes progress. It does so by setting CaughtUp in its
// request.
func AwaitRoles(
	ctx context.Context, list func() (*apiv1.ListRolesResponse, error),
) (*apiv1.ListRolesResponse, error) {
	var lastPartialResponse *apiv1.ListRolesResponse
	for {
		response, err := list()
		code := decider.CodeOf(err)
		isRetryable := code == projection.CodeNotYet || code == bus.CodeTimeout
		switch {
		case err == nil && !isPowerPending(response):
			return response, nil
		case err == nil:
			lastPartialResponse = response
		case !isRetryable:
			return nil, err
		}

		switch {
		case lastPartialResponse != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
			return lastPartialResponse, nil
		case ctx.Err() != nil:
			return nil, cmp.Or(err, ctx.Err())
		}
	}
}

func isPowerPending(roles *apiv1.ListRolesResponse) bool {
	for _, d := range roles.Decisions {
		for _, judgement := range d.Roles {
			if slices.Contains(judgement.Flags, role.PowerLater) {
				return true
			}
		}
	}

	return false
}
