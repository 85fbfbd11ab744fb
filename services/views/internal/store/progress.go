package views

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Freshness of the views. In every interval, the views compare their position with the log. A workspace that stays
// behind for a while is reported as outdated, whether a view stopped, the disk is full or the log does not answer.

// behindAfter is how long the views may lag before they are reported as outdated. They lag briefly after every
// commit, and longer after an import.
const behindAfter = 5 * time.Second

// lagTracker holds the workspaces whose views lag.
type lagTracker struct {
	mu     sync.Mutex // guards the fields below
	late   map[string]lag
	warned bool // a warning about the clock was logged
}

// lag says up to when the views show the record, and when the lag was noticed.
type lag struct{ until, noticed time.Time }

// withClock wraps apply so that the clock learns the time of every commit.
func (v *Views) withClock(
	apply func(context.Context, *sql.Tx, string, []eventlog.Recorded) error,
) func(context.Context, *sql.Tx, string, []eventlog.Recorded) error {
	return func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		for _, r := range batch {
			v.steady.Saw(r.Commit.GetRecordedAt().AsTime())
		}
		return apply(ctx, tx, ws, batch)
	}
}

// pollProgress checks how far the views of each workspace have read the log.
func (v *Views) pollProgress() {
	ctx, cancel := context.WithTimeout(v.ctx, behindAfter)
	defer cancel()

	lasts, err := v.log.Lasts(ctx)
	now := time.Now()

	v.mu.RLock()
	shelves := maps.Clone(v.stores)
	v.mu.RUnlock()

	for ws, s := range shelves {
		seq, why := s.runner.Position(ws)
		if err == nil && why == "" && seq >= lasts[ws] {
			v.lagging.caughtUp(ws)
		} else if !v.lagging.isLate(ws) {
			v.lagging.note(ws, lag{v.firstMissed(ctx, ws, seq, now), now})
		}
	}

	v.warnOfClock()
}

// firstMissed returns when the first commit missing from a workspace's views was recorded, or now if it cannot be
// read.
func (v *Views) firstMissed(ctx context.Context, ws string, seq uint64, now time.Time) time.Time {
	for r, err := range v.log.Read(ctx, ws, seq+1, seq+1) {
		if err == nil {
			return r.Commit.GetRecordedAt().AsTime()
		}
	}
	return now
}

func (s *lagTracker) note(ws string, l lag) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.late == nil {
		s.late = map[string]lag{}
	}
	s.late[ws] = l
}

func (s *lagTracker) caughtUp(ws string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.late, ws)
}

func (s *lagTracker) isLate(ws string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, late := s.late[ws]
	return late
}

// warnOfClock logs once that the clock is behind the record.
func (v *Views) warnOfClock() {
	behind := v.steady.Behind()
	v.lagging.mu.Lock()
	defer v.lagging.mu.Unlock()

	if behind > 0 && !v.lagging.warned {
		v.logger.Error("views: the clock of this machine is behind the last moment in the record; until it gets there, that moment is taken for now. Set the clock",
			"behind", behind.Round(time.Second))
	}

	v.lagging.warned = behind > 0
}

// workspaceProgress returns how far a workspace's views have read the log.
func (v *Views) workspaceProgress(ws string) *apiv1.Standing {
	if v.present != nil {
		return &apiv1.Standing{Workspace: ws, Sequence: v.upTo[ws]}
	}

	s := &apiv1.Standing{Workspace: ws, ClockBehindSeconds: int64(v.steady.Behind() / time.Second)}
	s.Sequence, s.Unverified = v.runner(ws).Position(ws)

	v.lagging.mu.Lock()
	defer v.lagging.mu.Unlock()

	if l, late := v.lagging.late[ws]; late && time.Since(l.noticed) > behindAfter {
		s.CurrentUntil = timestamppb.New(l.until)
	}

	return s
}

// standings answers with the position of all views.
func (v *Views) standings(_ context.Context, _ *apiv1.StandingRequest) (*apiv1.StandingResponse, error) {
	v.mu.RLock()
	workspaces := slices.Sorted(maps.Keys(v.stores))
	v.mu.RUnlock()

	out := &apiv1.StandingResponse{}
	for _, ws := range workspaces {
		out.Standings = append(out.Standings, v.workspaceProgress(ws))
	}

	return out, nil
}
