package store

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The store regularly compares the position of each workspace's tables with the end of its log. If the tables stay
// behind for a while, they are reported as outdated, whatever the cause: a stopped projection, a full disk, or a log
// that does not respond.

// outdatedAfter is how long the tables may lag before they are reported as outdated. They lag briefly after every
// commit, and longer after an import.
const outdatedAfter = 5 * time.Second

// lag describes tables that are behind their log.
type lag struct {
	currentUntil time.Time // when the first commit that the tables lack was recorded
	noticedAt    time.Time // when the store noticed the lag
}

// pollProgress records for each workspace whether its tables lag behind its event log, and since when. It also logs an
// error, once, if the system clock is behind the time of the last commit.
func (s *Store) pollProgress() {
	ctx, cancel := context.WithTimeout(s.ctx, outdatedAfter)
	defer cancel()

	lastSeqByWorkspace, err := s.log.Lasts(ctx) // if the log cannot be read, all workspaces count as lagging
	now := time.Now()
	for id, d := range s.allDatabases() {
		appliedSeq, errorCode := d.runner.Position(id)
		isUpToDate := err == nil && errorCode == "" && appliedSeq >= lastSeqByWorkspace[id]
		if isUpToDate {
			d.lag.Store(nil)
		} else if d.lag.Load() == nil { // the lag is new
			firstMissingAt := s.recordingTime(ctx, id, appliedSeq+1, now)
			d.lag.Store(&lag{currentUntil: firstMissingAt, noticedAt: now})
		}
	}

	clockLag := s.steadyClock.Behind()
	if clockLag > 0 && !s.clockWarned {
		s.Logger.Error("views: the system clock is behind the timestamp of the last commit; "+
			"queries use that timestamp until the clock catches up. Correct the clock",
			"behind", clockLag.Round(time.Second))
	}
	s.clockWarned = clockLag > 0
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

// Progress reports how far the tables have followed the event log (the API calls this a Standing). If the tables are
// outdated, the result also has the time up to which they are complete.
func (w *Workspace) Progress() *apiv1.Standing {
	if w.Reader.IsPast() {
		return &apiv1.Standing{Workspace: w.ID, Sequence: w.cutoff}
	}

	clockLag := w.Reader.Store.steadyClock.Behind()
	appliedSeq, errorCode := w.database.runner.Position(w.ID) // errorCode is set if the projection has stopped
	progress := &apiv1.Standing{
		Workspace: w.ID, Sequence: appliedSeq, Unverified: errorCode, ClockBehindSeconds: int64(clockLag / time.Second),
	}
	if l := w.database.lag.Load(); l != nil && time.Since(l.noticedAt) > outdatedAfter {
		progress.CurrentUntil = timestamppb.New(l.currentUntil)
	}

	return progress
}

// Endpoints returns the endpoint of the Progress query. That query reports how far the tables of each workspace have
// followed the event log (the API calls this a Standing).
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
