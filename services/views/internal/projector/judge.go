package views

import (
	"context"
	"database/sql"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Judgement of the decisions that a batch of commits changed, once for each batch:
//
//	gather the facts ──► derive the roles, on all processors ──► write in order, while others are still being derived

// decisionInput is a decision to judge, with the facts that its judgement depends on.
type decisionInput struct {
	id           int64
	key          aggregate.Key
	withoutRoles bool // the tables have no roles for it yet
	games        *power.Memo
	initiative   string
	session      string
	own          string

	decision *aggregate.Aggregate
	current  *aggregate.Aggregate // with current attendance while voting is open
	itemID   int64
	item     *aggregate.Aggregate
	meeting  *aggregate.Aggregate
	before   evidence.Before

	once    sync.Once
	derived bool // follows is complete
	derivedRows
}

// derivedRows is everything derived from a matter alone.
type derivedRows struct {
	err        error
	summary    []byte
	question   []byte
	titles     []byte
	judgements []role.Judgement
	rules      string // first version of the role rules that gives these roles
	roles      []byte // the judgements as stored
	part       []byte
	lastAt     int64
}

// judge writes the rows of decisions and, for closed ones, the roles that follow from the record.
func (p *projector) judge(ctx context.Context, tx *sql.Tx, ids []int64, parts map[partKey]span) error {
	matters := make([]*decisionInput, len(ids))
	for i, id := range ids {
		var err error
		if matters[i], err = p.gather(ctx, tx, id); err != nil {
			return err
		}
	}

	changed := changes{}
	defer deriveConcurrently(matters)()

	for _, m := range matters {
		if m.once.Do(m.derive); !m.derived {
			m.derive()
		}
		if m.err != nil {
			return m.err
		}
		if err := m.write(ctx, tx, parts, changed); err != nil {
			return err
		}

		if len(m.judgements) == 0 && len(p.open) < maxProjectorFolds {
			p.open[m.id] = true
		} else {
			delete(p.open, m.id)
		}
	}

	return changed.write(ctx, tx)
}

// deriveConcurrently derives results on the other processors. stop waits for them.
func deriveConcurrently(matters []*decisionInput) (stop func()) {
	var helping sync.WaitGroup
	var next atomic.Int64 // the writer starts with the first one
	for range min(runtime.GOMAXPROCS(0), len(matters)) - 1 {
		helping.Go(func() {
			for i := next.Add(1); i < int64(len(matters)); i = next.Add(1) {
				matters[i].deriveAhead()
			}
		})
	}

	return func() { next.Store(int64(len(matters))); helping.Wait() }
}

// gather reads the facts that a decision depends on.
func (p *projector) gather(ctx context.Context, tx *sql.Tx, id int64) (*decisionInput, error) {
	m := &decisionInput{
		id: id, games: p.games, withoutRoles: p.created[id] || p.open[id], key: aggregate.Key{Kind: aggregate.Decision},
		item: aggregate.ToRead(aggregate.Key{Kind: aggregate.Item}),
	}

	if kept, ok := p.folds.Get(id); ok {
		m.key = kept.Key
	} else if err := tx.QueryRowContext(ctx, `SELECT key FROM aggregate WHERE id = ?`, id).Scan(&m.key.ID); err != nil {
		return nil, err
	}

	a, err := p.folded(ctx, tx, id, m.key)
	if err != nil {
		return nil, err
	}

	m.decision, m.current = a.Aggregate, a.Aggregate
	m.initiative, m.session, m.own = decision.Split(m.key.ID)

	d := a.Decision
	if d.Item != "" { // a struck decision has no item
		if m.itemID, m.item, err = p.existing(ctx, tx, aggregate.Key{Kind: aggregate.Item, ID: d.Item}); err != nil {
			return nil, err
		}
	}

	if _, m.meeting, err = p.existing(ctx, tx, aggregate.Key{Kind: aggregate.Session, ID: m.session}); err != nil {
		return nil, err
	}

	if d.Phase == decision.Open && m.meeting.Session != nil {
		_, home, err := p.existing(ctx, tx, aggregate.Key{Kind: aggregate.Initiative, ID: m.initiative})
		if err != nil {
			return nil, err
		}
		m.current = m.current.In(aggregate.RoomOf(home, m.meeting))
	}

	if d.Phase == decision.Closed {
		var came int64
		if came, err = p.lastEnrolment(ctx, tx, m.initiative); err != nil {
			return nil, err
		}

		// The common case: no person joined the roll shortly before the vote.
		if came < d.OpenedAt.Add(-evidence.Shortly).UnixNano() {
			m.before.Rule = a.charters.Changed(d.OpenedAt)
			return m, nil
		}

		m.before, err = recentChanges(ctx, tx, m.initiative, d, a.charters, func() (int64, error) {
			return p.firstVote(ctx, tx, m.initiative)
		})
	}

	return m, err
}

// derive derives the results. It only reads folds, which no other goroutine changes meanwhile.
func (m *decisionInput) derive() {
	d := m.decision.Decision
	written := proto.MarshalOptions{Deterministic: true}
	if d.Question.Sealed != nil {
		if m.question, m.err = written.Marshal(d.Question.Sealed); m.err != nil {
			m.derived = true
			return
		}
	}

	if m.titles, m.err = sealedTitles(d).encode(); m.err != nil {
		m.derived = true
		return
	}

	m.summary, m.err = written.Marshal(summaryOfDecision(m.current))
	m.lastAt = lastAt(d, m.session, m.item, m.meeting)
	if d.Phase == decision.Closed {
		c := role.NewCase(d, m.item.Item, m.meeting.Session, d.ClosedAt)
		c.Games = m.games
		m.judgements, m.rules = role.Judge(c), c.Version()
		var failed error
		m.roles, failed = written.Marshal(&apiv1.DecisionRoles{Roles: messages(m.judgements)})
		m.err = errors.Join(m.err, failed)
		m.part = evidence.OfDecision(m.decision, m.item.Item, m.meeting.Session, c, m.judgements, m.before).Append(nil)
	} else {
		m.part = evidence.OfUndecided(m.decision).Append(nil)
	}

	m.derived = true
}

// deriveAhead is find for the helping goroutines, where a panic would end the program. It leaves the matter not found,
// and the writer then meets the same panic where it is recovered.
func (m *decisionInput) deriveAhead() {
	defer func() { _ = recover() }()
	m.once.Do(m.derive)
}

// write writes the rows of one decision.
func (m *decisionInput) write(ctx context.Context, tx *sql.Tx, parts map[partKey]span, changed changes) error {
	d := m.decision.Decision
	was, err := ledgerContent{}, error(nil)
	if !m.withoutRoles {
		if was, err = storedContent(ctx, tx, m.id); err != nil {
			return err
		}
	}

	kind := int32(0)
	if m.meeting.Session != nil {
		kind = int32(m.meeting.Session.Kind)
	}

	_, err = tx.ExecContext(ctx,
		`INSERT INTO decision (aggregate, initiative, session, own, item, phase, outcome, stated, closed_at, last_at, due_end, kind, first_seq, rules, posed_at, opened_at, question, question_commit, titles, summary, asked)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT (aggregate) DO UPDATE SET item = excluded.item, phase = excluded.phase, outcome = excluded.outcome, stated = excluded.stated, closed_at = excluded.closed_at,
			last_at = excluded.last_at, due_end = excluded.due_end, kind = excluded.kind, rules = excluded.rules, posed_at = excluded.posed_at, opened_at = excluded.opened_at, question = excluded.question,
			question_commit = excluded.question_commit, titles = excluded.titles, summary = excluded.summary,
			asked = excluded.asked`,
		m.id, m.initiative, m.session, m.own, m.itemID, int(d.Phase), int32(d.Final()), int32(d.StatedOutcome),
		unixMilli(d.ClosedAt), m.lastAt, dueEnd(d), kind, int64(d.FirstSeq), m.rules, unixMilli(d.PosedAt),
		unixMilli(d.OpenedAt), m.question, d.Question.Commit, m.titles, m.summary, evidence.AskedUsers(d))
	if err != nil {
		return err
	}

	if len(m.judgements) > 0 {
		_, err = tx.ExecContext(ctx, `INSERT INTO judged (decision, roles) VALUES (?, ?) ON CONFLICT DO UPDATE SET roles = excluded.roles`, m.id, m.roles)
	} else if !m.withoutRoles {
		_, err = tx.ExecContext(ctx, `DELETE FROM judged WHERE decision = ?`, m.id)
	}

	if err != nil {
		return err
	}

	at := partKey{m.initiative, m.id, "", m.key}
	when, touched := parts[at]
	if !touched {
		when = emptySpan
	}
	if err := writePart(ctx, tx, at, when, m.lastAt, m.part); err != nil {
		return err
	}

	return updateLedger(
		ctx, tx, m.id, was, ledgerContent{m.initiative, unixMilli(d.ClosedAt), kind, groupsOf(m.judgements)}, changed,
	)
}
