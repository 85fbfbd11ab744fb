package gateway

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/clerkcall"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/failedwrites"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// rollCall has the answers of the services to one harmless request each.
type rollCall struct {
	progress *apiv1.StandingResponse
	mail     *peoplev1.MailAvailableResponse
	errs     map[string]error // by service
	silent   []string
	// failedWrites has a refusal for each service that cannot write to one of its stores.
	failedWrites []*decider.Refusal
	// feedsDamage is the answer of the feeds to feedcall.Check.
	feedsDamage error
}

// stopsMeetings returns the error of a service that every meeting needs. Without the ballots service only secret votes
// stop, so a proxy must keep sending the rest.
func (r *rollCall) stopsMeetings() error {
	err := cmp.Or(r.errs[bus.Views], r.errs[bus.Ledger], r.errs[bus.People])
	for _, failure := range r.failedWrites {
		if service := failure.Args["service"]; service == bus.Ledger || service == bus.People {
			return cmp.Or(err, error(failure))
		}
	}
	return err
}

// callRoll asks the services side by side, so that a frozen one does not use up the time of the others.
func (g *Gateway) callRoll(ctx context.Context, services ...string) *rollCall {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()

	roll, errs := &rollCall{errs: map[string]error{}}, make([]error, len(services))
	writeErrs := make([]error, len(services))
	var requests sync.WaitGroup
	for i, service := range services {
		requests.Go(func() { errs[i] = g.askService(ctx, service, roll) })
		requests.Go(func() { writeErrs[i] = g.askService(failedwrites.Inquire(ctx), service, &rollCall{}) })
	}
	if slices.Contains(services, bus.Feeds) {
		requests.Go(func() { _, roll.feedsDamage = bus.Call(ctx, g.options.Conn, feedcall.Check, &emptypb.Empty{}) })
	}
	ownWriteErr := failedwrites.Check(ctx, g.options.Conn)
	requests.Wait()

	for _, err := range append(writeErrs, ownWriteErr) {
		failure, ok := errors.AsType[*decider.Refusal](err)
		if ok && failedwrites.IsFailure(failure.Code) {
			roll.failedWrites = append(roll.failedWrites, failure)
		}
	}

	for i, service := range services {
		roll.errs[service] = errs[i]
		if code := decider.CodeOf(errs[i]); code == bus.CodeUnavailable || code == bus.CodeTimeout {
			roll.silent = append(roll.silent, service)
		}
	}
	return roll
}

func (g *Gateway) askService(ctx context.Context, service string, roll *rollCall) (err error) {
	switch nc := g.options.Conn; service {
	case bus.Views:
		roll.progress, err = bus.Call(ctx, nc, query.Progress, &apiv1.StandingRequest{})
	case bus.Ledger: // tries a write, and records nothing
		_, err = bus.Call(ctx, nc, ledgercall.Trial, &commandv1.CommandBatch{Trial: true})
	case bus.People:
		roll.mail, err = bus.Call(ctx, nc, peoplecall.MailAvailable, &peoplev1.MailAvailableRequest{})
	case bus.Ballots: // refuses the empty code, which is an answer too
		_, err = bus.Call(ctx, nc, ballotcall.LookUpCode, &ballotsv1.CodeRequest{})
	case bus.Feeds: // refuses the token; without one it would create a key
		_, err = bus.Call(ctx, nc, feedcall.Keys, &feedv1.KeysRequest{Token: []byte{0}})
	case bus.Clerk:
		_, err = bus.Call(ctx, nc, clerkcall.Ping, &emptypb.Empty{})
	}
	return err
}
