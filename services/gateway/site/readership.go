package site

import (
	"context"
	"sync"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// LoadReaders returns nil to a caller who may not take part in the group. id begins with that of the group.
func (r *Request) LoadReaders(ctx context.Context, id string) (*apiv1.ReadersView, error) {
	group := r.InitiativeOf(id)
	if r.Caller().GrantIn(group) < apiv1.Grant_GRANT_TAKE_PART {
		return nil, nil
	}

	return rpc.GetReaders.Call(ctx, r.API, &apiv1.GetReadersRequest{Workspace: group.Workspace, Initiative: group.Initiative})
}

// readersTimeout limits how long a form waits for its line on readers.
const readersTimeout = 3 * headerQueryTimeout

// Readership calls LoadReaders when a line first needs it. A failure does not keep a member from her form.
func (r *Request) Readership(id string) doc.Readership {
	return sync.OnceValue(func() *apiv1.ReadersView {
		ctx, cancel := context.WithTimeout(r.Context(), readersTimeout)
		defer cancel()

		view, _ := r.LoadReaders(ctx, id)
		return view
	})
}
