package evaluation

import (
	"context"
	"database/sql"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// An evidence.Reading holds the facts from which statistics are computed. The projector stores these facts as one
// evidence.Part per aggregate. An initiative's parts are combined and then cached until the initiative gets a new
// commit. Cached facts are shared and must not be modified.

// initiativeCacheSize is the number of entries in the cache of initiatives' facts. Those of an initiative with a
// hundred decisions take about 50 KB.
const initiativeCacheSize = 4096

// initiativeFactsKey has no time in it, so the cache does not grow with the periods and past days that readers try.
// Each of those replaces the one before, and leaves the current facts in place.
type initiativeFactsKey struct {
	workspaceID, initiativeID string
	isPast, isExcerpt         bool
}

// factsVersion says which facts a cache entry holds. An entry answers only a request for the same version.
type factsVersion struct {
	lastCommitSeq int64
	asOfMilli     int64 // 0 for the current state
	readsSince    time.Time
}

type cachedInitiativeFacts struct {
	version factsVersion
	facts   *evidence.Reading
}

// initiativeProgress says how far the events of an initiative (a working group) have been projected.
type initiativeProgress struct {
	initiativeID string
	// seq is the log sequence of the initiative's last commit.
	seq int64
	// lastEventAt is the time of the initiative's latest event, in Unix milliseconds.
	lastEventAt int64
}

// departmentFacts combines the facts of the initiatives (working groups) that match the request, as of s.asOf. A
// department on another server has none.
func (s *selection) departmentFacts(ctx context.Context, d department) (*evidence.Reading, error) {
	if d.signed != nil {
		return &evidence.Reading{}, nil
	}

	initiatives, err := readInitiatives(ctx, d.Workspace)
	if err != nil {
		return nil, err
	}

	query := sqlq.On(ctx, d.DB).Query(`SELECT initiative, seq, last_at FROM pulse
		WHERE ` + isOfGroup + ` ORDER BY initiative`)
	var row initiativeProgress
	progressRows, err := query.Select(&row, &row.initiativeID, &row.seq, &row.lastEventAt)
	if err != nil {
		return nil, err
	}

	var factsPerInitiative []*evidence.Reading
	for _, progress := range progressRows {
		initiative := findInitiative(initiatives, progress.initiativeID)
		everMatched, alwaysMatched := s.matchesInitiative(initiative)
		if !everMatched {
			continue
		}

		if s.onlyPublic {
			group, err := d.Find(ctx, aggregate.Initiative, progress.initiativeID)
			if err != nil {
				return nil, err
			}
			if group == nil || !group.Initiative.Public {
				continue
			}
		}

		facts, err := s.initiativeFacts(ctx, d.Workspace, progress)
		if err != nil {
			return nil, err
		}
		if s.withoutSides { // first, because what an excerpt keeps of other years depends on sides
			facts = facts.WithoutSides()
		}
		if s.years != (yearSpan{}) {
			facts = facts.During(s.years.from, s.years.to)
		}
		if !alwaysMatched {
			facts = facts.FilterBySequence(func(seq uint64) bool {
				return s.matchesScopeAreaStage(initiative.labelHistory.At(seq))
			})
		}
		factsPerInitiative = append(factsPerInitiative, facts)
	}

	facts := evidence.Join(factsPerInitiative...).FilterBySessionKind(s.Kind)
	if origin := s.Period.GetOrigin(); origin != apiv1.Origin_ORIGIN_UNSPECIFIED {
		facts = facts.FilterByOrigin(origin == apiv1.Origin_ORIGIN_HELD_HERE)
	}

	if s.onlyPublic {
		return withoutUnpublished(ctx, d, facts)
	}
	return facts, nil
}

// withoutUnpublished leaves out the decisions that the public list lacks today.
func withoutUnpublished(ctx context.Context, d department, facts *evidence.Reading) (*evidence.Reading, error) {
	query := sqlq.On(ctx, d.Current().DB).Query(`SELECT first_seq FROM decision WHERE aggregate IN (` + store.Unpublished + `)`)
	var firstSeq uint64
	isUnpublished := map[uint64]bool{}
	err := query.EachInto([]any{&firstSeq}, func() error {
		isUnpublished[firstSeq] = true
		return nil
	})

	return facts.WithoutDecisions(isUnpublished), err
}

func (s *selection) initiativeKey(ws *store.Workspace, progress initiativeProgress) (initiativeFactsKey, factsVersion) {
	version := factsVersion{lastCommitSeq: progress.seq, readsSince: s.readsSince}
	key := initiativeFactsKey{
		workspaceID: ws.ID, initiativeID: progress.initiativeID,
		isPast: progress.lastEventAt > s.asOf.UnixMilli(), isExcerpt: !s.readsSince.IsZero(),
	}
	if key.isPast {
		version.asOfMilli = s.asOf.UnixMilli()
	}

	return key, version
}

// The result is cached until the initiative gets a new commit.
func (s *selection) initiativeFacts(
	ctx context.Context, ws *store.Workspace, progress initiativeProgress,
) (*evidence.Reading, error) {
	cacheKey, version := s.initiativeKey(ws, progress)
	if entry, cached := s.queries.initiativeCache.Get(cacheKey); cached && entry.version == version {
		return entry.facts, nil
	}

	ctx = bus.WithAllSides(ctx) // all readers share the cache
	factsPerAggregate, err := readFactsPerAggregate(ctx, ws, progress.initiativeID, s.readsSince, s.asOf)
	if err != nil {
		return nil, err
	}

	initiatives, err := selectInitiatives(ctx, ws) // uncached, because cached rows may lag behind progress.seq
	if err != nil {
		return nil, err
	}

	labelHistory := findInitiative(initiatives, progress.initiativeID).labelHistory
	facts := evidence.Assemble(factsPerAggregate)
	facts.ApplyLabels(progress.initiativeID, labelHistory)
	s.queries.initiativeCache.Add(cacheKey, cachedInitiativeFacts{version: version, facts: facts})
	return facts, nil
}

// readFactsPerAggregate returns the input for an initiative's statistics as of a given time. Each evidence.Part holds
// the facts of one aggregate, such as a decision. Stored facts that include events after asOf are recomputed. If
// changedSince is set, it omits what has not changed since then, except the initiative itself.
func readFactsPerAggregate(
	ctx context.Context, ws *store.Workspace, initiativeID string, changedSince, asOf time.Time,
) (allFacts []evidence.Part, err error) {
	// In one snapshot, so that the recomputed facts belong to the same commit as the stored ones.
	snapshot, _, end, err := ws.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()

	// since and last_at are the times of the aggregate's first and last event. The stored facts may also depend on
	// other aggregates; beside_at is the time of the last such event.
	statement := `SELECT aggregate, session, max(last_at, beside_at) > ?1, body FROM part
		WHERE initiative = ?2 AND since <= ?1`
	arguments := []any{asOf.UnixMilli(), initiativeID}
	if !changedSince.IsZero() {
		statement += ` AND aggregate IN (SELECT aggregate FROM part WHERE initiative = ?2 AND last_at >= ?3
			UNION SELECT id FROM aggregate WHERE kind = 'initiative' AND key = ?2)`
		arguments = append(arguments, changedSince.UnixMilli())
	}
	query := sqlq.On(ctx, snapshot.DB).Query(statement, arguments...)

	var outdatedIDs []int64
	var outdatedSessions []string
	var rowID int64
	var sessionID string
	var isOutdated bool
	var body sql.RawBytes
	err = query.EachInto([]any{&rowID, &sessionID, &isOutdated, &body}, func() error {
		if isOutdated {
			outdatedIDs = append(outdatedIDs, rowID)
			outdatedSessions = append(outdatedSessions, sessionID)
			return nil
		}

		aggregateFacts, err := evidence.ReadPart(body)
		allFacts = append(allFacts, aggregateFacts)
		return err
	})
	if err != nil {
		return nil, err
	}

	history := snapshot.AsOf(asOf)
	err = history.Each(ctx, outdatedIDs, func(i int) error {
		aggregateFacts, err := history.ReportSummary(ctx, outdatedIDs[i], outdatedSessions[i])
		allFacts = append(allFacts, aggregateFacts)
		return err
	})

	return allFacts, err
}

// redactForCaller removes from a department's facts what an evaluator may not see. Evaluators get statistics on ballots
// only for complete calendar quarters of a whole department. Otherwise they could subtract two responses and learn how
// a few people voted.
func (s *selection) redactForCaller(facts *evidence.Reading) *evidence.Reading {
	if !s.Period.GetForEvaluators() {
		return facts
	}

	readsPastLogState := s.Period.GetKnownAt() != nil
	if s.filtersDecisions() || s.onlyPublic || readsPastLogState {
		return facts.ForEvaluators(s.from, s.to, time.Time{}) // no quarter is complete at time zero: no ballots
	}

	// A day in the future must not end a quarter or a year, whose figures could then be read after each vote.
	if now := s.queries.store.Now(); s.asOf.After(now) {
		return facts.ForEvaluators(s.from, s.to, now)
	}
	return facts.ForEvaluators(s.from, s.to, s.asOf)
}
