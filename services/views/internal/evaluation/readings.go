package evaluation

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// A reading (evidence.Reading) holds the facts from which the evaluation figures are computed. The projector stores
// these facts as one "part" per aggregate. A reading is assembled from an initiative's parts, and is cached until the
// initiative gets a new commit. Cached readings are shared and must not be modified.

const (
	// maxReadings is the capacity of the cache of initiatives' facts. An entry for a hundred decisions takes about 50
	// KB.
	maxReadings = 4096
	// maxJoinedReadings is the capacity of the cache of departments' combined facts. An entry is as large as those of
	// its initiatives together.
	maxJoinedReadings = 1024
)

// readingKey is the cache key for the facts from which an initiative's statistics are computed. asOfMilli is the
// requested past time in Unix milliseconds, or 0 for the current state.
type readingKey struct {
	workspace, initiative string
	asOfMilli             int64
}

// cachedReading is a cache entry with the facts from which an initiative's statistics are computed. It is valid until
// the initiative has a commit after the log sequence seq.
type cachedReading struct {
	seq     int64
	reading *evidence.Reading
}

// joinedReadingKey is the cache key for a department's combined facts. It includes the filter that selected the
// initiatives.
type joinedReadingKey struct {
	workspace, initiative string
	scope                 eventv1.Scope
	area                  eventv1.Area
	stage                 eventv1.Stage
}

// joinedReading caches the combined facts of several initiatives.
type joinedReading struct {
	// initiatives holds the facts that were combined. The cache entry is valid as long as these pointers are current.
	initiatives []*evidence.Reading
	reading     *evidence.Reading
}

// initiativeVersion says how recent an initiative's data are. It is a row of the table "pulse".
type initiativeVersion struct {
	initiative string
	// seq is the log sequence of the initiative's last commit.
	seq int64
	// lastEventAt is the time of the initiative's latest event, in Unix milliseconds.
	lastEventAt int64
}

// reading returns the facts from which one department's statistics are computed. It combines the facts of the
// initiatives that match the request, as of s.asOf.
func (s *selection) reading(ctx context.Context, d department) (*evidence.Reading, error) {
	initiatives, err := s.readLabels(ctx, d.Workspace)
	if err != nil {
		return nil, err
	}

	query := tables.SQL("list last commit of each initiative",
		`SELECT initiative, seq, last_at FROM pulse ORDER BY initiative`)
	var row initiativeVersion
	versions, err := tables.Select(ctx, d.DB, query, &row, &row.initiative, &row.seq, &row.lastEventAt)
	if err != nil {
		return nil, err
	}

	var initiativeReadings []*evidence.Reading
	for _, version := range versions {
		initiative := findLabels(initiatives, version.initiative)
		matchesSomeLabel, matchesAllLabels := s.matchesInitiative(initiative)
		if !matchesSomeLabel {
			continue
		}

		reading, err := s.initiativeReading(ctx, d.Workspace, version)
		if err != nil {
			return nil, err
		}
		if !matchesAllLabels { // keep only the facts from the times when the initiative's label matched the filter
			reading = reading.FilterBySequence(func(seq uint64) bool { return s.matchesLabel(initiative.labels.At(seq)) })
		}
		initiativeReadings = append(initiativeReadings, reading)
	}

	key := joinedReadingKey{workspace: d.ID, initiative: s.Initiative, scope: s.Scope, area: s.Area, stage: s.Stage}
	combined, isCached := s.queries.joinedReadings.Get(key)
	if !isCached || !slices.Equal(combined.initiatives, initiativeReadings) { // a changed initiative has a new pointer
		combined = joinedReading{initiatives: initiativeReadings, reading: evidence.Join(initiativeReadings...)}
		s.queries.joinedReadings.Add(key, combined)
	}

	// Filter by the kind of session, and by whether the decisions were held live or imported.
	reading := combined.reading.FilterBySessionKind(s.Kind)
	if origin := s.Period.GetOrigin(); origin != apiv1.Origin_ORIGIN_UNSPECIFIED {
		reading = reading.FilterByOrigin(origin == apiv1.Origin_ORIGIN_HELD_HERE)
	}

	return reading, nil
}

// initiativeReading returns the facts from which one initiative's statistics are computed, as of s.asOf. The result is
// cached until the initiative gets a new commit.
func (s *selection) initiativeReading(
	ctx context.Context, ws *store.Workspace, version initiativeVersion,
) (*evidence.Reading, error) {
	key := readingKey{workspace: ws.ID, initiative: version.initiative}
	if version.lastEventAt > s.asOf.UnixMilli() { // a past state needs its own cache entry
		key.asOfMilli = s.asOf.UnixMilli()
	}
	if entry, cached := s.queries.readings.Get(key); cached && entry.seq == version.seq {
		return entry.reading, nil
	}

	parts, err := readParts(ctx, ws, version.initiative, s.asOf)
	if err != nil {
		return nil, err
	}

	initiatives, err := selectLabels(ctx, ws) // not from the cache, which can be older than version
	if err != nil {
		return nil, err
	}

	labels := findLabels(initiatives, version.initiative).labels // the history of its scope, subject area and stage
	reading := evidence.Assemble(parts)
	reading.ApplyLabels(version.initiative, labels)
	s.queries.readings.Add(key, cachedReading{seq: version.seq, reading: reading})
	return reading, nil
}

// readParts returns the data needed to evaluate an initiative as of a given time, as one evidence.Part for each
// aggregate. It uses the stored parts, but recomputes those that include events after asOf.
func readParts(
	ctx context.Context, ws *store.Workspace, initiativeID string, asOf time.Time,
) (parts []evidence.Part, err error) {
	// since and last_at are the times of a part's first and last event. beside_at is the time of the last event in
	// another aggregate on which the part depends.
	query := tables.SQL("read parts", `SELECT aggregate, session, max(last_at, beside_at) > ?1, body FROM part
		WHERE initiative = ?2 AND since <= ?1`, asOf.UnixMilli(), initiativeID)

	var outdatedIDs []int64
	var outdatedSessions []string
	var rowID int64
	var sessionID string
	var isOutdated bool
	var body sql.RawBytes
	err = query.Each(ctx, ws.DB, []any{&rowID, &sessionID, &isOutdated, &body}, func() error {
		if isOutdated {
			outdatedIDs = append(outdatedIDs, rowID)
			outdatedSessions = append(outdatedSessions, sessionID)
			return nil
		}

		part, err := evidence.ReadPart(body)
		parts = append(parts, part)
		return err
	})
	if err != nil {
		return nil, err
	}

	history := ws.AsOf(asOf)
	err = history.Each(ctx, outdatedIDs, func(i int) error {
		part, err := history.Part(ctx, outdatedIDs[i], outdatedSessions[i])
		parts = append(parts, part)
		return err
	})

	return parts, err
}

// redactForCaller removes from a department's facts (reading) what an evaluator may not see. Evaluators get statistics
// on ballots only for complete calendar quarters of a whole department. Otherwise they could subtract two responses and
// learn how a few people voted. wholeQuarters is false if the response splits quarters, for example into months.
func (s *selection) redactForCaller(reading *evidence.Reading, wholeQuarters bool) *evidence.Reading {
	if !s.Period.GetForEvaluators() {
		return reading
	}

	readsEarlierLog := s.Period.GetKnownAt() != nil
	if s.isPartial() || readsEarlierLog || !wholeQuarters {
		return reading.ForEvaluators(s.from, s.to, time.Time{}) // the zero time withholds all ballots
	}
	return reading.ForEvaluators(s.from, s.to, s.asOf)
}

// foldInitiative rebuilds an initiative with its sessions, items and decisions by replaying their events up to asOf. It
// does not use the stored facts.
func foldInitiative(
	ctx context.Context, ws *store.Workspace, id string, asOf time.Time,
) (*evidence.Record, *evidence.Timeline, error) {
	// The key range selects the keys with the prefix "<id>:", because ';' follows ':' in ASCII.
	query := tables.SQL("fold initiative", `SELECT a.kind, a.key, r.seq, r.body
		FROM aggregate a JOIN record r ON r.aggregate = a.id WHERE a.kind = 'initiative' AND a.key = ?1
			OR a.kind IN ('session', 'item', 'decision') AND a.key > ?1 || ':' AND a.key < ?1 || ';'
		ORDER BY r.aggregate, r.seq`, id)

	var aggregates []*aggregate.Aggregate
	timeline := &evidence.Timeline{}
	var key aggregate.Key
	var seq uint64
	var body []byte
	err := query.Each(ctx, ws.DB, []any{&key.Kind, &key.ID, &seq, &body}, func() error {
		if len(aggregates) == 0 || aggregates[len(aggregates)-1].Key != key {
			aggregates = append(aggregates, aggregate.ToRead(key))
		}

		current := aggregates[len(aggregates)-1]
		commit, err := tables.Apply(current, seq, body, tables.Until(asOf))
		if err != nil {
			return err
		}
		for _, fact := range decider.FactsOf(seq, commit) {
			timeline.Note(key, fact)
		}
		return nil
	})

	return evidence.NewRecord(ws.ID, asOf, aggregates), timeline, err
}
