package views

import (
	"context"
	"database/sql"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
)

// Readings assembled from the parts that the projector stores (parts.go). The cache holds one reading for each
// initiative until a new commit arrives there.

// maxReadings is the maximum number of cached readings. A reading of a hundred decisions takes about 50 KB.
const maxReadings = 4096

type initiativeRef struct{ workspace, initiative string }

// readingKey is an initiative at an instant in unix ms, or in its current state if at is 0.
type readingKey struct {
	initiativeRef
	at int64
}

type cachedReading struct {
	seq     int64
	reading *evidence.Reading
}

// maxJoined is the maximum number of cached joined readings. Each is as large as its parts.
const maxJoined = 1024

// joinedKey is a department with the filter that selects its initiatives.
type joinedKey struct {
	workspace, initiative string
	scope, area, stage    int32
}

type joinedReading struct {
	parts []*evidence.Reading
	whole *evidence.Reading
}

func newJoined() *lru.Cache[joinedKey, joinedReading] {
	cache, err := lru.New[joinedKey, joinedReading](maxJoined)
	if err != nil {
		panic(err) // only for a size that is not positive
	}
	return cache
}

// join combines the readings of a department, and keeps the result until one of them is replaced. Responses share it
// and must not change it.
func (v *Views) join(key joinedKey, parts []*evidence.Reading) *evidence.Reading {
	if k, ok := v.joined.Get(key); ok && slices.Equal(k.parts, parts) {
		return k.whole
	}
	whole := evidence.Join(parts...)
	v.joined.Add(key, joinedReading{parts, whole})
	return whole
}

func newReadings() *lru.Cache[readingKey, cachedReading] {
	cache, err := lru.New[readingKey, cachedReading](maxReadings)
	if err != nil {
		panic(err) // only for a size that is not positive
	}
	return cache
}

// readingOf returns the facts of a department that a request selects, at the requested instant.
func (v *Views) readingOf(ctx context.Context, s *evidenceQuery, ws string) (*evidence.Reading, error) {
	where, args := "? IN ('', p.initiative)", []any{s.Initiative}
	for column, wanted := range map[string]int32{"scope": int32(s.Scope), "area": int32(s.Area), "stage": int32(s.Stage)} {
		if wanted != 0 {
			where, args = where+" AND g."+column+" = ?", append(args, wanted)
		}
	}

	rows, err := v.read(ws).QueryContext(ctx, `SELECT p.initiative, p.seq, p.last_at FROM pulse p LEFT JOIN facet g ON g.key = p.initiative WHERE `+where+` ORDER BY p.initiative`, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var order []string
	pulses := map[string]progress{}
	for rows.Next() {
		var initiative string
		var x progress
		if err := rows.Scan(&initiative, &x.seq, &x.lastAt); err != nil {
			return nil, err
		}
		order, pulses[initiative] = append(order, initiative), x
	}

	if err := rows.Err(); err != nil {
		return nil, err
	}

	var all []*evidence.Reading
	for _, initiative := range order {
		r, err := v.readingIn(ctx, initiativeRef{ws, initiative}, pulses[initiative], s.asOf)
		if err != nil {
			return nil, err
		}
		all = append(all, r)
	}

	key := joinedKey{ws, s.Initiative, int32(s.Scope), int32(s.Area), int32(s.Stage)}
	return v.join(key, all).In(s.Kind), nil
}

// readingIn returns the facts of one initiative.
func (v *Views) readingIn(
	ctx context.Context, at initiativeRef, x progress, asOf time.Time,
) (*evidence.Reading, error) {
	key := readingKey{initiativeRef: at}
	if x.lastAt > asOf.UnixMilli() { // cached too, because people who look at a past day load several pages about it
		key.at = asOf.UnixMilli()
	}
	if k, ok := v.readings.Get(key); ok && k.seq == x.seq {
		return k.reading, nil
	}

	parts, err := v.partsOf(ctx, at, asOf)
	if err != nil {
		return nil, err
	}

	r := evidence.Assemble(parts)
	v.readings.Add(key, cachedReading{x.seq, r})
	return r, nil
}

// partsOf returns the parts of an initiative at an instant. It computes a part again if the stored one uses later
// events.
func (v *Views) partsOf(ctx context.Context, at initiativeRef, asOf time.Time) ([]evidence.Part, error) {
	instant := asOf.UnixMilli()
	rows, err := v.read(at.workspace).QueryContext(ctx, `SELECT aggregate, session, max(last_at, beside_at) > ?, body FROM part WHERE initiative = ? AND since <= ?`, instant, at.initiative, instant)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	type stale struct {
		id      int64
		session string
	}
	var parts []evidence.Part
	var again []stale

	for rows.Next() {
		var id int64
		var session string
		var later bool

		var body sql.RawBytes
		if err := rows.Scan(&id, &session, &later, &body); err != nil {
			return nil, err
		}

		if later {
			again = append(again, stale{id, session})
			continue
		}

		p, err := evidence.ReadPart(body)
		if err != nil {
			return nil, err
		}

		parts = append(parts, p)
	}

	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return nil, err
	}

	then := v.past(at.workspace, asOf)
	for some := range slices.Chunk(again, pastMax) {
		ids := make([]int64, len(some))
		for n, x := range some {
			ids[n] = x.id
		}

		if err := then.gather(ctx, ids); err != nil {
			return nil, err
		}

		for _, x := range some {
			p, err := then.part(ctx, x.id, x.session)
			if err != nil {
				return nil, err
			}
			parts = append(parts, p)
		}
	}

	return parts, nil
}

// readingsOf returns the facts of each department.
func (v *Views) readingsOf(ctx context.Context, s *evidenceQuery) ([]*evidence.Reading, error) {
	return forEachDepartment(s.departments, func(d department) (*evidence.Reading, error) {
		return v.readingOf(ctx, s, d.workspace)
	})
}

// forEachDepartment calls ask on every department, several at a time, and returns the results in order.
func forEachDepartment[T any](departments []department, ask func(department) (T, error)) ([]T, error) {
	all, failed := make([]T, len(departments)), make([]error, len(departments))
	var wg sync.WaitGroup
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	for n, d := range departments {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			all[n], failed[n] = ask(d)
		})
	}

	wg.Wait()
	return all, errors.Join(failed...)
}

// recordOf folds all events of one initiative up to an instant, and returns the last sequence that it read.
func (v *Views) recordOf(ctx context.Context, ws, initiative string, asOf time.Time) (*evidence.Record, *evidence.Timeline, int64, error) {
	rows, err := v.read(ws).QueryContext(ctx, `SELECT a.kind, a.key, r.seq, r.body FROM aggregate a JOIN record r ON r.aggregate = a.id
		WHERE a.kind = 'initiative' AND a.key = ?1 OR a.kind IN ('session', 'item', 'decision') AND a.key > ?1 || ':' AND a.key < ?1 || ';' ORDER BY r.aggregate, r.seq`, initiative)
	if err != nil {
		return nil, nil, 0, err
	}
	defer func() { _ = rows.Close() }()

	var folds []*aggregate.Aggregate
	var a *aggregate.Aggregate
	keep, last, timeline := keepUntil(asOf), int64(0), &evidence.Timeline{}
	for rows.Next() {
		var key aggregate.Key
		var seq int64

		var body []byte
		if err := rows.Scan(&key.Kind, &key.ID, &seq, &body); err != nil {
			return nil, nil, 0, err
		}

		if a == nil || a.Key != key {
			a = aggregate.ToRead(key)
			folds = append(folds, a)
		}

		c, err := applyStored(a, uint64(seq), body, keep)
		if err != nil {
			return nil, nil, 0, err
		}

		for _, f := range decider.FactsOf(uint64(seq), c) {
			timeline.Note(key, f)
		}

		last = max(last, seq)
	}

	return evidence.NewRecord(ws, asOf, folds), timeline, last, rows.Err()
}
