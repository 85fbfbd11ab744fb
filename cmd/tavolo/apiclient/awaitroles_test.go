package apiclient

import (
	"context"
	"errors"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/eventlog/projection"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestAwaitRoles(t *testing.T) {
	t.Parallel()

	type answer struct {
		roles *apiv1.ListRolesResponse
		err   error
	}
	flagged := func(flags ...string) answer {
		return answer{roles: &apiv1.ListRolesResponse{
			Decisions: []*apiv1.DecisionRoles{{Roles: []*apiv1.Judgement{{Flags: flags}}}},
		}}
	}
	late, complete := flagged(role.PowerLater), flagged()
	behind, broken := answer{err: decider.Refuse(projection.CodeNotYet)}, answer{err: errors.New("broken")}

	expired, cancel := context.WithDeadline(t.Context(), time.Time{})
	defer cancel()

	for name, test := range map[string]struct {
		ctx     context.Context
		answers []answer // the last one is wanted
	}{
		"waits for the views and for power": {t.Context(), []answer{behind, late, late, complete}},
		"stops at another error":            {t.Context(), []answer{late, broken}},
		"keeps roles at the deadline":       {expired, []answer{late}},
		"fails without roles":               {expired, []answer{behind}},
	} {
		calls, want := 0, test.answers[len(test.answers)-1]
		got, err := AwaitRoles(test.ctx, func() (*apiv1.ListRolesResponse, error) {
			calls++
			return test.answers[calls-1].roles, test.answers[calls-1].err
		})
		if got != want.roles || !errors.Is(err, want.err) {
			t.Errorf("%s: got %v, %v; want %v, %v", name, got, err, want.roles, want.err)
		}
	}
}
