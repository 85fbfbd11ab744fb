package views

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"time"

	"tavolo/pkg/domain/evidence"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Enrolment times, and the constituency that each person represents. Every seat repeats the constituency, mostly
// without a change, so the projector caches each person's latest one.

// lastConstituency is the latest constituency of a person in an initiative, by the time at which it was declared.
type lastConstituency struct {
	at           int64 // unix ns; math.MinInt64: never declared
	constituency string
}

// enrol stores who joined the roll, or whose seat shows that they belong to it. It marks the votes opened shortly
// after that for a new judgement, and those shortly after the person's next known entry: minutes recorded late may
// show that they had joined earlier.
func (p *projector) enrol(ctx context.Context, tx *sql.Tx, initiative string, seq uint64, c *eventv1.Commit, dirty map[int64]bool) error {
	for _, event := range c.Events {
		e, enters := evidence.Enters(seq, event)
		if !enters {
			if e, enters = evidence.Sits(seq, event); !enters {
				continue
			}
			told, err := p.constituencyAt(ctx, tx, initiative, e)
			if err != nil {
				return err
			}
			if told == e.For {
				continue
			}
		}

		if _, err := tx.ExecContext(ctx, `INSERT OR IGNORE INTO enrolment (initiative, at, seq, participant, sits_for) VALUES (?, ?, ?, ?, ?)`, initiative, e.At.UnixNano(), int64(seq), e.Participant, e.For); err != nil {
			return err
		}

		p.roll.Remove(initiative + "/" + e.Participant)
		delete(p.lastEnrolments, initiative)

		var next sql.NullInt64
		if err := tx.QueryRowContext(ctx, `SELECT min(at) FROM enrolment WHERE initiative = ? AND participant = ? AND at > ?`, initiative, e.Participant, e.At.UnixNano()).Scan(&next); err != nil {
			return err
		}

		since := []time.Time{e.At}
		if next.Valid {
			since = append(since, time.Unix(0, next.Int64))
		}

		for _, at := range since {
			if err := collect(ctx, tx, dirty, `SELECT aggregate FROM decision WHERE initiative = ? AND opened_at BETWEEN ? AND ?`, initiative, at.UnixMilli(), at.Add(evidence.Shortly).UnixMilli()); err != nil {
				return err
			}
		}
	}

	return nil
}

// constituencyAt returns the constituency that a person had declared by the given moment, or "".
func (p *projector) constituencyAt(
	ctx context.Context, tx *sql.Tx, initiative string, e evidence.Entered,
) (string, error) {
	name := initiative + "/" + e.Participant
	last, known := p.roll.Get(name)
	if !known {
		var err error
		if last, err = lastDeclared(ctx, tx, initiative, e.Participant, math.MaxInt64); err != nil {
			return "", err
		}
		p.roll.Add(name, last)
	}

	if last.at <= e.At.UnixNano() {
		return last.constituency, nil
	}

	last, err := lastDeclared(ctx, tx, initiative, e.Participant, e.At.UnixNano()) // the entry was recorded late
	return last.constituency, err
}

// lastEnrolment returns the latest time at which a person joined the roll of an initiative in unix ns, or 0.
func (p *projector) lastEnrolment(ctx context.Context, tx *sql.Tx, initiative string) (int64, error) {
	if at, known := p.lastEnrolments[initiative]; known {
		return at, nil
	}

	var at sql.NullInt64
	err := tx.QueryRowContext(ctx, `SELECT max(at) FROM enrolment WHERE initiative = ?`, initiative).Scan(&at)
	if err == nil {
		p.lastEnrolments[initiative] = at.Int64
	}

	return at.Int64, err
}

func lastDeclared(ctx context.Context, tx *sql.Tx, initiative, participant string, at int64) (lastConstituency, error) {
	last := lastConstituency{at: math.MinInt64}
	err := tx.QueryRowContext(
		ctx,
		`SELECT at, sits_for FROM enrolment WHERE initiative = ? AND participant = ? AND at <= ? ORDER BY at DESC, seq DESC LIMIT 1`,
		initiative, participant, at,
	).Scan(&last.at, &last.constituency)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}

	return last, err
}
