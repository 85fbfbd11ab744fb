package store

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The store regularly compares the position of each workspace's tables with the end of its log. If the tables stay
// behind for a while, they are reported as outdated, whatever the cause: a stopped projection, a full disk, or a log
// that does not respond.

// maxLag is how long the tables may lag before they are reported as outdated. They lag briefly after every
// commit, and longer after an import.
const maxLag = 5 * time.Second

// lag describes tables that are behind their log.
type lag struct {
	oldestUnappliedAt time.Time
	noticedAt         time.Time
}

// isOutdated waits for maxLag only if the view can still catch up by itself.
func (l *lag) isOutdated(errorCode string, now time.Time) bool {
	return hasStopped(errorCode) || now.Sub(l.noticedAt) > maxLag
}

// pollProgress records for each workspace whether its tables lag behind its event log, and since when. It also logs an
// error, once, if the system clock is behind the time of the last commit.
func (s *Store) pollProgress() {
	ctx, cancel := context.WithTimeout(s.ctx, maxLag) // a slower log counts as lagging
	defer cancel()

	// If this fails, all workspaces count as lagging.
	lastSeqByWorkspace, err := s.log.LastSeqs(ctx)
	now := time.Now()
	for id, d := range s.allDatabases() {
		appliedSeq, errorCode := d.runner.Position(id)
		if err == nil && errorCode == "" && appliedSeq >= lastSeqByWorkspace[id] {
			d.lag.Store(nil)
		} else if d.lag.Load() == nil {
			d.lag.Store(&lag{oldestUnappliedAt: s.recordingTime(ctx, id, appliedSeq+1, now), noticedAt: now})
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

func (s *Store) recordingTime(ctx context.Context, id string, seq uint64, fallback time.Time) time.Time {
	for recorded, err := range s.log.Read(ctx, id, seq, seq) {
		if err == nil {
			return recorded.Commit.GetRecordedAt().AsTime()
		}
		if decider.CodeOf(err) == eventlog.CodeUnknownEvent && seq > 1 { // the commit before it has been applied
			return s.recordingTime(ctx, id, seq-1, fallback)
		}
	}

	return fallback
}

// Progress reports how much of the event log has been applied to the tables. The API calls this report a Standing. If
// the tables are outdated, the result also has the time up to which they are complete.
func (w *Workspace) Progress() *apiv1.Standing {
	if w.Reader.IsPast() {
		return &apiv1.Standing{Workspace: w.ID, Sequence: w.cutoff}
	}

	clockLag := w.Reader.Store.steadyClock.Behind()
	appliedSeq, errorCode := w.database.position(w.ID)
	progress := &apiv1.Standing{
		Workspace: w.ID, Sequence: appliedSeq, Unverified: errorCode, ClockBehindSeconds: int64(clockLag / time.Second),
	}
	if l := w.database.lag.Load(); l != nil && l.isOutdated(errorCode, time.Now()) {
		progress.CurrentUntil = timestamppb.New(l.oldestUnappliedAt)
	}

	return progress
}

// Endpoints returns the endpoint of the Progress query. For each workspace, that query reports how much of the event
// log has been applied to the tables.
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
