package roles

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/storage/lrucache"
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
	// votingPowerTimeout is the longest time that a query waits for the background computation of voting power. Only
	// queries that demand up-to-date results (CaughtUp) wait. It must be less than bus.RequestTimeout.
	votingPowerTimeout = 6 * time.Second
)

// votingPowerWorker computes voting power indices in the background. The projector skips slow computations and marks
// the decision with the flag role.PowerLater. The first query for such a decision queues it. A single goroutine
// computes the indices, and then tells clients to reload.
type votingPowerWorker struct {
	store         *store.Store
	computedPower lrucache.Cache[decisionVersion, map[string]*apiv1.Judgement] // power indices by person or group
	jobs          chan votingPowerJob

	mu      sync.Mutex
	pending map[decisionVersion]chan struct{} // the queued decisions; a channel is closed when its job is done
}

// decisionVersion identifies one version of a decision.
type decisionVersion struct {
	workspace, decision string
	lastSeq             int64
	// A member's figures lack the hidden sides, and so depend on who she is and on the consents in her group.
	isMember bool
	member   string
	groupSeq int64
}

// votingPowerJob asks the background goroutine to compute the voting power in one decision.
type votingPowerJob struct {
	decisionVersion
	decisionFacts *role.Case
}

func newPowerWorker(s *store.Store) *votingPowerWorker {
	return &votingPowerWorker{
		store:         s,
		computedPower: lrucache.New[decisionVersion, map[string]*apiv1.Judgement](maxCachedDecisions),
		jobs:          make(chan votingPowerJob, maxQueuedJobs), pending: map[decisionVersion]chan struct{}{},
	}
}

// powerWaitDeadline returns the time until which a request may wait for the background computation of voting power. It
// returns the zero time, meaning no wait, unless the request demands up-to-date results (CaughtUp). The command line
// demands them because, unlike a browser, it cannot be notified later.
func powerWaitDeadline(req *apiv1.ListRolesRequest) time.Time {
	if !req.CaughtUp {
		return time.Time{}
	}
	return time.Now().Add(votingPowerTimeout)
}

// addPostponedPower fills in missing voting power. Each judgement holds the role and power of one person or group in
// the decision; the flag role.PowerLater marks missing power. If the power is not cached, it queues the computation and
// waits until deadline at most. history is the past state that the judgements come from, or nil for the current state.
func (w *votingPowerWorker) addPostponedPower(
	ctx context.Context, ws *store.Workspace, decisionID string, judgements []*apiv1.Judgement, history *store.History,
	deadline time.Time,
) (err error) {
	lacksVotingPower := func(j *apiv1.Judgement) bool { return slices.Contains(j.Flags, role.PowerLater) }
	if !slices.ContainsFunc(judgements, lacksVotingPower) {
		return nil
	}

	key := decisionVersion{workspace: ws.ID, decision: decisionID}
	if history == nil {
		history = ws.AsOf(ws.Now().UTC())
		_, key.lastSeq, err = ws.Locate(ctx, aggregate.Key{Kind: aggregate.Decision, ID: decisionID})
	} else {
		var pastDecision *aggregate.Aggregate
		pastDecision, err = history.Find(ctx, aggregate.Decision, decisionID)
		if pastDecision != nil {
			key.lastSeq = int64(pastDecision.Seq)
		}
	}
	if err != nil {
		return err
	}

	if key.member, key.isMember = bus.Member(ctx); key.isMember {
		group := aggregate.Key{Kind: aggregate.Initiative, ID: tables.InitiativeID(decisionID)}
		if _, key.groupSeq, err = ws.Locate(ctx, group); err != nil {
			return err
		}
	}

	if !w.computedPower.Contains(key) {
		if err := w.enqueue(ctx, key, history); err != nil {
			return err
		}
		w.await(ctx, key, deadline)
	}

	powerByVoterOrGroup, isReady := w.computedPower.Get(key)
	if !isReady {
		return nil // the judgements keep their flag
	}

	for _, j := range judgements {
		if i := slices.Index(j.Flags, role.PowerLater); i >= 0 {
			powerIndices := powerByVoterOrGroup[j.Who]
			j.Power, j.Shapley = powerIndices.GetPower(), powerIndices.GetShapley()
			j.Prevent, j.Initiate = powerIndices.GetPrevent(), powerIndices.GetInitiate()
			j.Pivotal = cmp.Or(j.Pivotal, powerIndices.GetPivotal())
			j.Flags = slices.Concat(j.Flags[:i], powerIndices.GetFlags(), j.Flags[i+1:])
		}
	}

	return nil
}

// enqueue does nothing if the decision is already queued or the queue is full.
func (w *votingPowerWorker) enqueue(ctx context.Context, key decisionVersion, history *store.History) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.pending[key] != nil || len(w.pending) >= maxQueuedJobs {
		return nil
	}

	decisionFacts, err := history.Case(ctx, key.decision)
	if err != nil || decisionFacts == nil { // nil if the decision was not closed yet
		return err
	}

	w.pending[key] = make(chan struct{})
	w.jobs <- votingPowerJob{decisionVersion: key, decisionFacts: decisionFacts} // cannot block, see maxQueuedJobs
	return nil
}

// await returns at once if the decision is not queued.
func (w *votingPowerWorker) await(ctx context.Context, key decisionVersion, deadline time.Time) {
	w.mu.Lock()
	jobDone := w.pending[key]
	w.mu.Unlock()
	if jobDone == nil {
		return
	}

	select {
	case <-jobDone:
	case <-ctx.Done():
	case <-time.After(time.Until(deadline)):
	}
}

func (w *votingPowerWorker) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-w.jobs:
			w.compute(ctx, job)
		}
	}
}

func (w *votingPowerWorker) compute(ctx context.Context, job votingPowerJob) {
	job.decisionFacts.AllPower, job.decisionFacts.Hurried = true, false
	job.decisionFacts.Stop = ctx.Done()

	powerByVoterOrGroup := map[string]*apiv1.Judgement{}
	for _, j := range present.Judgements(role.Judge(job.decisionFacts)) {
		powerFlags := slices.DeleteFunc(slices.Clone(j.Flags), func(flag string) bool {
			return flag != role.PowerEstimated && flag != role.Weak
		})
		powerByVoterOrGroup[j.Who] = &apiv1.Judgement{
			Power: j.Power, Shapley: j.Shapley, Prevent: j.Prevent, Initiate: j.Initiate, Pivotal: j.Pivotal,
			Flags: powerFlags,
		}
	}
	if ctx.Err() != nil {
		return // the computation was interrupted, so the results are incomplete
	}

	w.computedPower.Add(job.decisionVersion, powerByVoterOrGroup)
	w.mu.Lock()
	close(w.pending[job.decisionVersion])
	delete(w.pending, job.decisionVersion)
	w.mu.Unlock()

	w.store.AnnounceNonUrgent(job.workspace, tables.InitiativeID(job.decision))
}
