package publishedcounts

import (
	"context"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Path is where a gateway accepts the ReleaseRequest of a command that has the operator's token.
const Path = "/v1/export/releases"

// OverNATS returns a function that sends a request to the list of the people service. nc must be connected as the
// gateway or the operator.
func OverNATS(nc *nats.Conn) func(context.Context, *peoplev1.ReleaseRequest) error {
	return func(ctx context.Context, req *peoplev1.ReleaseRequest) error {
		_, err := bus.Call(ctx, nc, peoplecall.Release, req)
		return err
	}
}
