package apiclient

import (
	"context"
	"errors"
	"maps"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/projection"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// maxWaitsWithoutProgress is how many queries in a row may find a view at the same position. Each waits ten seconds. A
// view stands still while other workspaces have their turn, and for ever on a full disk.
const maxWaitsWithoutProgress = 60

// AwaitViews blocks until the views service has projected the whole event log, for as long as it makes progress. Its
// query asks for one department's totals, so that the response stays small however long the log is.
func AwaitViews(ctx context.Context, nc *nats.Conn) error {
	return repeatWhileViewsAdvance(func() error {
		ctx, cancel := context.WithTimeout(ctx, bus.AnswerWithin) // longer than the views wait, so that they respond
		defer cancel()

		_, err := bus.Call(ctx, nc, query.ListRoleLedger, &apiv1.ListRoleLedgerRequest{
			Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})
		return err
	})
}

func repeatWhileViewsAdvance(wait func() error) error {
	var position map[string]string
	for unchanged := 0; ; unchanged++ {
		err := wait()
		refusal, isRefusal := errors.AsType[*decider.Refusal](err)
		if !isRefusal || refusal.Code != projection.CodeNotYet {
			return err
		}

		if !maps.Equal(refusal.Args, position) {
			position, unchanged = refusal.Args, 0
		}
		if unchanged == maxWaitsWithoutProgress {
			return err
		}
	}
}
