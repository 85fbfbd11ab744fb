package views

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Parts of readings (evidence.Part), stored in the same transaction as the commits they derive from. Votes held
// shortly after a person joined the roll are computed again when that is recorded late, and so are votes after a
// first vote recorded late.

// progress is the progress of an initiative: its last sequence, latest event and first vote.
type progress struct{ seq, lastAt, votedAt int64 }

// partKey identifies a part: an aggregate, or the contributions on an item in one session.
type partKey struct {
	initiative string
	id         int64
	session    string
	key        aggregate.Key
}

// span is the time range of events, in unix ms.
type span struct{ since, last int64 }

// emptySpan is the empty span.
var emptySpan = span{since: math.MaxInt64}

func (s span) with(c *eventv1.Commit) span {
	for _, e := range c.Events {
		at := unixMilli(e.OccurredAt.AsTime())
		s.since, s.last = min(s.since, at), max(s.last, at)
	}
	return s
}

// batchChanges collects what a batch of commits changes.
type batchChanges struct {
	dirty  map[int64]bool // decisions to judge again
	parts  map[partKey]span
	pulses map[string]progress
}

func newBatchChanges() *batchChanges {
	return &batchChanges{map[int64]bool{}, map[partKey]span{}, map[string]progress{}}
}

// note records the progress of the initiative and the parts that a commit changes. a is the fold including the
// commit.
func (s *batchChanges) note(id int64, a *aggregate.Aggregate, seq uint64, c *eventv1.Commit) {
	home, ok := a.InitiativeKey()
	if !ok {
		return
	}

	x := s.pulses[home.ID]
	s.pulses[home.ID] = progress{int64(seq), max(x.lastAt, emptySpan.with(c).last), x.votedAt}

	add := func(session string) {
		k := partKey{home.ID, id, session, a.Key}
		if _, there := s.parts[k]; !there {
			s.parts[k] = emptySpan
		}
		s.parts[k] = s.parts[k].with(c)
	}

	switch a.Kind {
	case aggregate.Initiative, aggregate.Decision, aggregate.Questionnaire:
		add("")
	case aggregate.Session:
		if slices.ContainsFunc(c.Events, func(e *eventv1.Event) bool {
			return affectsRoles(e) || e.GetSessionDescribed() != nil || e.GetDateChosen() != nil
		}) {
			add("")
		}
	case aggregate.Item:
		for _, e := range c.Events {
			switch said := e.Fact.(type) {
			case *eventv1.Event_ItemProposed, *eventv1.Event_ItemAdmitted, *eventv1.Event_ItemRefused, *eventv1.Event_ItemWithdrawn,
				*eventv1.Event_SourcesStated:
				add("")
			case *eventv1.Event_ContributionRecorded:
				add(said.ContributionRecorded.Session)
			case *eventv1.Event_ContributionsCorrected:
				add(said.ContributionsCorrected.Session)
			case *eventv1.Event_ContributionWorded:
				add(said.ContributionWorded.Session)
			}
		}
	}
}

// noteVote records a vote of an initiative. If it is earlier than the first known one, people who joined after it count
// as added later, so the votes since then are judged again.
func (p *projector) noteVote(
	ctx context.Context, tx *sql.Tx, initiative string, c *eventv1.Commit, s *batchChanges,
) error {
	for _, e := range c.Events {
		if e.GetVotingOpened() == nil {
			continue
		}

		at := e.OccurredAt.AsTime().UnixNano()
		first, err := p.firstVote(ctx, tx, initiative)
		if err != nil {
			return err
		}

		if first != 0 && first <= at {
			continue
		}

		p.votes[initiative] = at
		x := s.pulses[initiative]
		x.votedAt = at

		s.pulses[initiative] = x
		if err := collect(ctx, tx, s.dirty, `SELECT aggregate FROM decision WHERE initiative = ? AND opened_at >= ?`, initiative, e.OccurredAt.AsTime().UnixMilli()); err != nil {
			return err
		}
	}

	return nil
}

// firstVote returns the time of an initiative's first vote in unix ns, or 0 before it.
func (p *projector) firstVote(ctx context.Context, q querier, initiative string) (at int64, err error) {
	if at, known := p.votes[initiative]; known {
		return at, nil
	}
	if at, err = firstVote(ctx, q, initiative); err == nil {
		p.votes[initiative] = at
	}
	return at, err
}

func firstVote(ctx context.Context, q querier, initiative string) (at int64, err error) {
	err = q.QueryRowContext(ctx, `SELECT voted_at FROM pulse WHERE initiative = ?`, initiative).Scan(&at)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return at, err
}

func writePulses(ctx context.Context, tx *sql.Tx, pulses map[string]progress) error {
	for _, initiative := range slices.Sorted(maps.Keys(pulses)) {
		x := pulses[initiative]
		if _, err := tx.ExecContext(ctx, `INSERT INTO pulse (initiative, seq, last_at, voted_at) VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET seq = excluded.seq, last_at = max(last_at, excluded.last_at),
			voted_at = iif(excluded.voted_at = 0, voted_at, excluded.voted_at)`, initiative, x.seq, x.lastAt, x.votedAt); err != nil {
			return err
		}
	}

	return nil
}

// writeParts writes the changed parts, except those of decisions, which judge writes.
func (p *projector) writeParts(ctx context.Context, tx *sql.Tx, parts map[partKey]span) error {
	order := slices.SortedFunc(maps.Keys(parts), func(a, b partKey) int {
		return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.session, b.session))
	})

	for _, k := range order {
		if k.key.Kind == aggregate.Decision {
			continue
		}
		a, err := p.fold(ctx, tx, k.id, k.key)
		if err != nil {
			return err
		}
		if err := writePart(ctx, tx, k, parts[k], 0, partOf(a, k.session).Append(nil)); err != nil {
			return err
		}
	}

	return nil
}

// partOf returns the part of an aggregate that is not a decision.
func partOf(a *aggregate.Aggregate, session string) evidence.Part {
	switch {
	case a.Kind == aggregate.Initiative:
		return evidence.OfInitiative(a)
	case a.Kind == aggregate.Session:
		return evidence.OfSession(a)
	case a.Kind == aggregate.Questionnaire:
		return evidence.OfQuestionnaire(a)
	case session != "":
		return evidence.OfTalk(a, session)
	}

	return evidence.OfItem(a)
}

func writePart(ctx context.Context, tx *sql.Tx, k partKey, s span, besideAt int64, body []byte) error {
	if body == nil {
		body = []byte{}
	}
	_, err := tx.ExecContext(ctx, `INSERT INTO part (initiative, aggregate, session, since, last_at, beside_at, body) VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET since = min(since, excluded.since), last_at = max(last_at, excluded.last_at), beside_at = excluded.beside_at, body = excluded.body`, k.initiative, k.id, k.session, s.since, s.last, besideAt, body)
	return err
}

// recentChanges returns what changed shortly before the vote on a decision.
func recentChanges(
	ctx context.Context, q querier, initiative string, d *decision.State, charters *evidence.Charters,
	firstVote func() (int64, error),
) (b evidence.Before, err error) {
	b.Rule = charters.Changed(d.OpenedAt)
	rows, err := q.QueryContext(ctx, `SELECT participant, at, seq, sits_for FROM enrolment WHERE initiative = ?1 AND at <= ?3 AND participant IN (
		SELECT participant FROM enrolment WHERE initiative = ?1 AND at BETWEEN ?2 AND ?3)`, initiative, d.OpenedAt.Add(-evidence.Shortly).UnixNano(), d.OpenedAt.UnixNano())
	if err != nil {
		return b, err
	}
	defer func() { _ = rows.Close() }()

	var roll []evidence.Entered
	for rows.Next() {
		var e evidence.Entered
		var at int64
		if err := rows.Scan(&e.Participant, &at, &e.Seq, &e.For); err != nil {
			return b, err
		}
		e.At = time.Unix(0, at).UTC()
		roll = append(roll, e)
	}

	if err := rows.Err(); err != nil || len(roll) == 0 {
		return b, err
	}

	first, err := firstVote()
	if err != nil || first == 0 {
		return b, err
	}

	b.Came = evidence.Came(roll, d.OpenedAt, time.Unix(0, first).UTC())
	return b, nil
}
