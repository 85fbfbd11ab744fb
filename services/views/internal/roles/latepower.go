package roles

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

const (
	// maxCachedDecisions is the maximum number of decisions whose voting power, computed in the background, is cached.
	maxCachedDecisions = 1024
	// maxQueuedJobs is the maximum number of decisions that wait for the background computation. A decision that does
	// not fit is queued again by its next query.
	maxQueuedJobs = 64
	// maxPowerWait is how long a query with CaughtUp set waits for voting power that is computed in the background. It
	// must be less than bus.RequestTimeout.
	maxPowerWait = 6 * time.Second
)

// powerWorker computes voting power in the background if it was too expensive to compute at once (see role.PowerLater).
// The first query that needs the figures queues the decision. A single goroutine computes them, and then tells clients
// to reload.
type powerWorker struct {
	store      *store.Store
	powerCache *power.Memo                                              // intermediate results, shared with explainRole
	results    *lru.Cache[decisionVersion, map[string]*apiv1.Judgement] // the voting power by person or group
	jobs       chan powerJob

	mu      sync.Mutex
	pending map[decisionVersion]chan struct{} // the queued decisions; a channel is closed when its figures are ready
}

// decisionVersion identifies one version of a decision.
type decisionVersion struct {
	workspace, decision string
	lastSeq             int64 // log sequence of the decision's last commit
}

// powerJob asks the background goroutine for the power figures of one decision.
type powerJob struct {
	decisionVersion
	roleCase *role.Case
}

func newPowerWorker(s *store.Store) *powerWorker {
	return &powerWorker{
		store: s, powerCache: &power.Memo{},
		results: tables.NewCache[decisionVersion, map[string]*apiv1.Judgement](maxCachedDecisions),
		jobs:    make(chan powerJob, maxQueuedJobs), pending: map[decisionVersion]chan struct{}{},
	}
}

// powerWaitDeadline returns how long a request may wait for voting power that is computed in the background. It returns
// the zero time, meaning no wait, unless req.CaughtUp is set. The command line sets CaughtUp because, unlike a browser,
// it cannot be notified later.
func powerWaitDeadline(req *apiv1.ListRolesRequest) time.Time {
	if !req.CaughtUp {
		return time.Time{}
	}
	return time.Now().Add(maxPowerWait)
}

// addPostponedPower fills in the voting power of the judgements whose computation was postponed (flag role.PowerLater).
// If the power is not cached, it queues the computation and waits until deadline at most. history is the past state
// that the judgements come from, or nil for the current state.
func (w *powerWorker) addPostponedPower(
	ctx context.Context, ws *store.Workspace, decisionID string, judgements []*apiv1.Judgement, history *store.History,
	deadline time.Time,
) (err error) {
	awaitsPower := func(j *apiv1.Judgement) bool { return slices.Contains(j.Flags, role.PowerLater) }
	if !slices.ContainsFunc(judgements, awaitsPower) {
		return nil
	}

	// The cache key includes the sequence of the decision's last commit.
	key := decisionVersion{workspace: ws.ID, decision: decisionID}
	if history == nil {
		history = ws.AsOf(ws.Now().UTC())
		_, key.lastSeq, err = ws.Locate(ctx, aggregate.Key{Kind: aggregate.Decision, ID: decisionID})
	} else {
		var vote *aggregate.Aggregate
		vote, err = history.Find(ctx, aggregate.Decision, decisionID)
		if vote != nil {
			key.lastSeq = int64(vote.Seq)
		}
	}
	if err != nil {
		return err
	}

	if !w.results.Contains(key) {
		if err := w.enqueue(ctx, key, history); err != nil {
			return err
		}
		w.await(ctx, key, deadline)
	}

	powerByParty, isReady := w.results.Get(key)
	if !isReady {
		return nil // the judgements keep their flag
	}

	for _, j := range judgements {
		if i := slices.Index(j.Flags, role.PowerLater); i >= 0 {
			computed := powerByParty[j.Who]
			j.Power, j.Shapley = computed.GetPower(), computed.GetShapley()
			j.Prevent, j.Initiate = computed.GetPrevent(), computed.GetInitiate()
			j.Pivotal = cmp.Or(j.Pivotal, computed.GetPivotal())
			j.Flags = slices.Concat(j.Flags[:i], computed.GetFlags(), j.Flags[i+1:]) // replaces PowerLater
		}
	}

	return nil
}

// enqueue queues a decision for the background goroutine. It does nothing if the decision is already queued or the
// queue is full.
func (w *powerWorker) enqueue(ctx context.Context, key decisionVersion, history *store.History) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.pending[key] != nil || len(w.pending) >= maxQueuedJobs {
		return nil
	}

	roleCase, err := history.Case(ctx, key.decision)
	if err != nil || roleCase == nil { // nil if the decision was not closed yet
		return err
	}

	w.pending[key] = make(chan struct{})
	w.jobs <- powerJob{decisionVersion: key, roleCase: roleCase} // never blocks: the capacity is maxQueuedJobs
	return nil
}

// await waits until the figures of a queued decision are ready, the deadline passes or ctx ends. It returns at once if
// the decision is not queued.
func (w *powerWorker) await(ctx context.Context, key decisionVersion, deadline time.Time) {
	w.mu.Lock()
	computed := w.pending[key]
	w.mu.Unlock()
	if computed == nil {
		return
	}

	select {
	case <-computed:
	case <-ctx.Done():
	case <-time.After(time.Until(deadline)):
	}
}

// run computes the requested figures, one decision after the other, until ctx ends.
func (w *powerWorker) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-w.jobs:
			w.compute(ctx, job)
		}
	}
}

// compute computes and caches the voting power of every person and group in one decision. It then wakes the waiting
// queries and tells clients to reload.
func (w *powerWorker) compute(ctx context.Context, job powerJob) {
	job.roleCase.AllPower = true // no limit on the work
	job.roleCase.Games, job.roleCase.Stop = w.powerCache, ctx.Done()

	powerByParty := map[string]*apiv1.Judgement{}
	for _, j := range present.Judgements(role.Judge(job.roleCase)) {
		// Keep only the flags that depend on the voting power.
		powerFlags := slices.DeleteFunc(slices.Clone(j.Flags), func(flag string) bool {
			return flag != role.PowerEstimated && flag != role.Weak
		})
		powerByParty[j.Who] = &apiv1.Judgement{
			Power: j.Power, Shapley: j.Shapley, Prevent: j.Prevent, Initiate: j.Initiate, Pivotal: j.Pivotal,
			Flags: powerFlags,
		}
	}
	if ctx.Err() != nil {
		return // the computation was interrupted, so the results are incomplete
	}

	w.results.Add(job.decisionVersion, powerByParty)
	w.mu.Lock()
	close(w.pending[job.decisionVersion])
	delete(w.pending, job.decisionVersion)
	w.mu.Unlock()

	w.store.AnnounceNonUrgent(job.workspace, tables.InitiativeID(job.decision))
}
