package views

import (
	"context"
	"database/sql"
	"encoding/json"
	"slices"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The record at an instant. Decisions whose stored roles use later events are folded and judged again.

// pastRecord is the state of a workspace at an instant, for a single request. Many decisions share a session or an
// item, so it folds each of these once, and many with one query. It is not safe for concurrent use.
type pastRecord struct {
	v     *Views
	ws    string
	asOf  time.Time
	folds map[aggregate.Key]folded // without an aggregate if none exists
	keys  map[int64]aggregate.Key
}

// pastMax is the number of aggregates gathered at once, without the items and sessions that they refer to.
const pastMax = 256

func (v *Views) past(ws string, asOf time.Time) *pastRecord {
	return &pastRecord{v, ws, asOf, map[aggregate.Key]folded{}, map[int64]aggregate.Key{}}
}

// keepUntil keeps events up to an instant.
func keepUntil(asOf time.Time) keeping {
	return func(_ uint64, e *eventv1.Event) bool { return !e.OccurredAt.AsTime().After(asOf) }
}

// gather folds the aggregates with these row ids, and the items and sessions of the decisions among them. It
// discards everything gathered before.
func (p *pastRecord) gather(ctx context.Context, ids []int64) error {
	clear(p.folds)
	clear(p.keys)

	list, err := json.Marshal(ids)
	if err != nil {
		return err
	}

	rows, err := p.v.read(p.ws).QueryContext(ctx, `WITH wanted (id) AS (SELECT value FROM json_each(?)), on_what (item, session) AS (SELECT d.item, d.session FROM wanted w JOIN decision d ON d.aggregate = w.id)
		SELECT a.id, a.kind, a.key, r.seq, r.body
		FROM (SELECT id FROM wanted UNION SELECT item FROM on_what UNION SELECT s.id FROM on_what o JOIN aggregate s ON s.kind = 'session' AND s.key = o.session) n
		JOIN aggregate a ON a.id = n.id JOIN record r ON r.aggregate = a.id ORDER BY a.id, r.seq`, string(list))
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()

	var f folded
	keep, last := keepUntil(p.asOf), int64(0)
	for rows.Next() {
		var id, seq int64
		var kind, key, body sql.RawBytes
		if err := rows.Scan(&id, &kind, &key, &seq, &body); err != nil {
			return err
		}

		if id != last {
			k := aggregate.Key{Kind: aggregate.Kind(kind), ID: string(key)}
			f, last = folded{aggregate.ToRead(k), &evidence.Charters{}}, id
			p.folds[k], p.keys[id] = f, k
		}

		c, err := applyStored(f.Aggregate, uint64(seq), body, keep)
		if err != nil {
			return err
		}

		for _, e := range c.Events {
			f.charters.Note(uint64(seq), e)
		}
	}

	return rows.Err()
}

// fold returns an aggregate, or nil if it does not exist.
func (p *pastRecord) fold(ctx context.Context, key aggregate.Key) (*aggregate.Aggregate, error) {
	if f, done := p.folds[key]; done {
		return f.Aggregate, nil
	}

	a, err := p.v.foldOf(ctx, p.ws, key, keepUntil(p.asOf))
	if err == nil {
		p.folds[key] = folded{Aggregate: a}
	}

	return a, err
}

// caseOf returns the case of a decision, or nil if it was not closed by then.
func (p *pastRecord) caseOf(ctx context.Context, id string) (*role.Case, error) {
	a, err := p.fold(ctx, aggregate.Key{Kind: aggregate.Decision, ID: id})
	if err != nil || a == nil || a.Decision.Phase != decision.Closed {
		return nil, err
	}

	i, s, err := p.itemAndSession(ctx, id, a.Decision)
	if err != nil {
		return nil, err
	}

	return role.NewCase(a.Decision, i, s, p.asOf), nil
}

// itemAndSession returns the item and the session of a decision, nil if they do not exist.
func (p *pastRecord) itemAndSession(
	ctx context.Context, id string, d *decision.State,
) (i *item.State, s *session.State, err error) {
	x, err := p.fold(ctx, aggregate.Key{Kind: aggregate.Item, ID: d.Item})
	if err != nil {
		return nil, nil, err
	}

	if x != nil {
		i = x.Item
	}

	_, in, _ := decision.Split(id)
	if x, err = p.fold(ctx, aggregate.Key{Kind: aggregate.Session, ID: in}); err != nil {
		return nil, nil, err
	}
	if x != nil {
		s = x.Session
	}

	return i, s, nil
}

// part returns the part of a gathered aggregate.
func (p *pastRecord) part(ctx context.Context, id int64, session string) (evidence.Part, error) {
	f := p.folds[p.keys[id]]
	if f.Aggregate == nil || f.Seq == 0 {
		return evidence.Part{}, nil
	}
	if f.Kind != aggregate.Decision {
		return partOf(f.Aggregate, session), nil
	}
	if f.Decision.Phase != decision.Closed {
		return evidence.OfUndecided(f.Aggregate), nil
	}

	c, err := p.caseOf(ctx, f.ID)
	if err != nil || c == nil {
		return evidence.Part{}, err
	}

	i, s, err := p.itemAndSession(ctx, f.ID, f.Decision)
	if err != nil {
		return evidence.Part{}, err
	}

	home, _, _ := strings.Cut(f.ID, ":")
	db := p.v.read(p.ws)

	b, err := recentChanges(ctx, db, home, f.Decision, f.charters, func() (int64, error) {
		return firstVote(ctx, db, home)
	})
	if err != nil {
		return evidence.Part{}, err
	}

	return evidence.OfDecision(f.Aggregate, i, s, c, role.Judge(c), b), nil
}

// pastRoleKey is the cache key for the role of one group in one past decision, and pastRole is the result. It is valid
// until the next commit in the workspace. The cache helps people who look at a past day, because they load several
// pages about it.
type pastRoleKey struct {
	workspace, decision, who string
	at                       int64 // in ms
}

type pastRole struct {
	seq   uint64 // the sequence up to which the views had read the workspace
	known bool
	groupRole
}

// maxPastRoles is the maximum number of cached results, of about 200 bytes each.
const maxPastRoles = 32768

func newJudged() *lru.Cache[pastRoleKey, pastRole] {
	cache, err := lru.New[pastRoleKey, pastRole](maxPastRoles)
	if err != nil {
		panic(err) // only for a size that is not positive
	}
	return cache
}

// outdatedRow is a row whose stored role uses later events: its index, and the row id of its decision.
type outdatedRow struct {
	line int
	id   int64
}

// judgeAgain sets the roles of these rows to those at the requested instant. It removes rows whose decision had no
// role by then.
func (v *Views) judgeAgain(
	ctx context.Context, s *evidenceQuery, d department, lines []evidence.Line, again []outdatedRow,
) ([]evidence.Line, error) {
	if len(again) == 0 {
		return lines, nil
	}

	seq, then, gone := v.sequence(d.workspace), v.past(d.workspace, s.asOf), map[string]bool{}
	key := func(n int) pastRoleKey { return pastRoleKey{d.workspace, lines[n].Decision, s.who, s.asOf.UnixMilli()} }

	take := func(n int, k pastRole) {
		lines[n].Role, lines[n].Reason, gone[lines[n].Decision] = k.role, k.reason, !k.known
	}

	again = slices.DeleteFunc(again, func(x outdatedRow) bool {
		k, ok := v.judged.Get(key(x.line))
		if ok = ok && k.seq == seq; ok {
			take(x.line, k)
		}
		return ok
	})

	for some := range slices.Chunk(again, pastMax) {
		ids := make([]int64, len(some))
		for n, x := range some {
			ids[n] = x.id
		}

		if err := then.gather(ctx, ids); err != nil {
			return nil, err
		}

		for _, x := range some {
			k := pastRole{seq: seq}
			c, err := then.caseOf(ctx, lines[x.line].Decision)
			if err != nil {
				return nil, err
			}

			if c != nil {
				var j role.Judgement
				j, k.known = role.JudgeOf(c, s.who)
				k.groupRole = groupRole{j.Role, j.Reason}
			}

			v.judged.Add(key(x.line), k)
			take(x.line, k)
		}
	}

	return slices.DeleteFunc(lines, func(l evidence.Line) bool { return gone[l.Decision] }), nil
}
