package store

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Freshness of the tables. In every interval, the store compares their position with the log. A workspace that stays
// behind for a while is reported as outdated, whether its projection stopped, the disk is full or the log does not
// respond.

// outdatedAfter is how long the tables may lag before they are reported as outdated. They lag briefly after every
// commit, and longer after an import.
const outdatedAfter = 5 * time.Second

// lag says up to when the tables show the record, and when the store noticed that they are behind.
type lag struct{ currentUntil, noticedAt time.Time }

// pollProgress checks how far each workspace has read the log, and logs once if the clock is behind the record.
func (s *Store) pollProgress() {
	ctx, cancel := context.WithTimeout(s.ctx, outdatedAfter)
	defer cancel()

	lastSeqs, err := s.log.Lasts(ctx)
	now := time.Now()
	for id, d := range s.allDatabases() {
		seq, unverified := d.runner.Position(id)
		if err == nil && unverified == "" && seq >= lastSeqs[id] {
			d.lag.Store(nil)
		} else if d.lag.Load() == nil {
			d.lag.Store(&lag{currentUntil: s.recordingTime(ctx, id, seq+1, now), noticedAt: now})
		}
	}

	behind := s.steady.Behind()
	if behind > 0 && !s.clockWarned {
		s.Logger.Error("views: the clock of this machine is behind the last commit; "+
			"using that commit's time until the clock reaches it. Set the clock", "behind", behind.Round(time.Second))
	}
	s.clockWarned = behind > 0
}

// recordingTime returns when a commit was recorded, or fallback if it cannot be read.
func (s *Store) recordingTime(ctx context.Context, id string, seq uint64, fallback time.Time) time.Time {
	for recorded, err := range s.log.Read(ctx, id, seq, seq) {
		if err == nil {
			return recorded.Commit.GetRecordedAt().AsTime()
		}
	}

	return fallback
}

// Progress returns how far the tables have read the log.
func (w *Workspace) Progress() *apiv1.Standing {
	if w.Reader.IsPast() {
		return &apiv1.Standing{Workspace: w.ID, Sequence: w.cutoff}
	}

	s := w.Reader.Store
	progress := &apiv1.Standing{Workspace: w.ID, ClockBehindSeconds: int64(s.steady.Behind() / time.Second)}
	progress.Sequence, progress.Unverified = w.database.runner.Position(w.ID)
	if l := w.database.lag.Load(); l != nil && time.Since(l.noticedAt) > outdatedAfter {
		progress.CurrentUntil = timestamppb.New(l.currentUntil)
	}

	return progress
}

// Endpoints returns the query for the progress of all workspaces.
func Endpoints(s *Store) []bus.Endpoint {
	listProgress := func(context.Context, *apiv1.StandingRequest) (*apiv1.StandingResponse, error) {
		resp := &apiv1.StandingResponse{}
		for _, ws := range s.Workspaces() {
			resp.Standings = append(resp.Standings, ws.Progress())
		}
		return resp, nil
	}

	return []bus.Endpoint{bus.Handle(query.Progress, listProgress)}
}
