// Package views folds the log into tables and answers queries from them. Each response cites the commits that prove it.
//
//	log ──► projection (batches, one transaction each) ──► SQLite ──► query.<name>
//	                                                   └─► changed.<workspace>.<initiative>  (notifies clients)
//
// This package starts the service and routes its queries; DESIGN.md lists the packages below internal. Views never
// write events and never store a name or a text in clear: the people service decrypts what a response shows.
//
// The gateway authorizes queries, and pkg/domain/role has the rules for roles.
package views

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/entries"
	"tavolo/services/views/internal/evaluation"
	"tavolo/services/views/internal/home"
	"tavolo/services/views/internal/lists"
	"tavolo/services/views/internal/meeting"
	"tavolo/services/views/internal/personal"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/survey"
	"tavolo/services/views/internal/voting"
)

// Options configure the views service.
type Options = store.Options

// Views is the running views service, which builds the read model from the event log and answers queries.
type Views struct {
	store       *store.Store
	stopServing func()
}

// Start starts the views service. It keeps the tables of every workspace up to date with the event log, and answers
// queries until Stop is called.
func Start(ctx context.Context, options Options) (*Views, error) {
	s, err := store.Open(ctx, options)
	if err != nil {
		return nil, err
	}

	v := &Views{store: s}
	if err := v.serve(ctx, newRoutes(s)); err != nil {
		return nil, errors.Join(err, v.Stop())
	}

	return v, nil
}

// routes holds the query handlers of all packages.
type routes struct {
	endpoints []bus.Endpoint
	// warmUp fills the handlers' caches after the start. It calls yield between its steps, so that queries can go
	// first.
	warmUp func(ctx context.Context, yield func())
}

func newRoutes(s *store.Store) routes {
	roleQueries := roles.New(s)
	evaluationQueries := evaluation.New(s, roleQueries)

	endpoints := slices.Concat(
		store.Endpoints(s), meeting.Endpoints(s), voting.Endpoints(s), survey.Endpoints(s), entries.Endpoints(s),
		home.Endpoints(s), personal.Endpoints(s), roleQueries.Endpoints(), lists.Endpoints(s),
		evaluationQueries.Endpoints(),
	)
	return routes{endpoints: endpoints, warmUp: evaluationQueries.WarmUp}
}

// serve starts to answer queries. It fails unless every method of query.Service has a handler.
func (v *Views) serve(ctx context.Context, r routes) (err error) {
	for _, method := range query.Service.Methods() {
		handlesMethod := func(e bus.Endpoint) bool { return e.Method.Subject == method.Subject }
		if !slices.ContainsFunc(r.endpoints, handlesMethod) {
			return fmt.Errorf("views: %s has no handler", method.Subject)
		}
	}

	runningQueries := &queryCounter{}
	for i := range r.endpoints {
		r.endpoints[i].Handler = runningQueries.wrap(v.store.WithRepair(withQueryLog(v.store.Logger, r.endpoints[i])))
	}

	v.store.Activate(ctx)
	if v.stopServing, err = bus.ServeEndpoints(v.store.Conn, bus.Views, v.store.Version, r.endpoints...); err != nil {
		return err
	}
	v.store.AnnounceHeldBack()

	v.store.Go(v.store.Inbox.FetchRegularly)
	v.store.Go(func(ctx context.Context) {
		yieldToQueries := func() { runningQueries.waitForIdle(ctx, maxWarmUpDelay) }
		r.warmUp(ctx, yieldToQueries)
	})

	return nil
}

// Stop stops answering queries and projecting the logs, and closes the tables.
func (v *Views) Stop() error {
	if v.stopServing != nil {
		v.stopServing()
	}

	return v.store.Close()
}

// PowerMessage converts the voting power that a voting rule would give (a Prospect) to its API message.
func PowerMessage(prospect *role.Prospect) *apiv1.PowerResponse { return roles.PowerMessage(prospect) }
