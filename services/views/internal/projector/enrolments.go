package projector

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"time"

	"tavolo/pkg/domain/evidence"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains the "enrolment" table: when each person joined an initiative, and each time that they changed the
// constituency that they represent. It is used to detect people who were added shortly before a vote. Every attendance
// event repeats the person's constituency, usually unchanged, so the projector caches the latest one of each person.

// member identifies a participant within an initiative.
type member struct{ initiative, participant string }

// declaration is a person's statement of which constituency they represent, with the time at which they made it.
type declaration struct {
	unixNano     int64 // math.MinInt64 if the person never made one
	constituency string
}

// writeEnrolments stores the membership changes in a commit: a person joins the initiative, or declares a different
// constituency (stakeholder group) than before.
func (b *batch) writeEnrolments(ctx context.Context, initiativeID string, seq uint64, commit *eventv1.Commit) error {
	for _, event := range commit.Events {
		enrolment, isChange := evidence.MembershipChangeOf(seq, event)
		if !isChange {
			// A session's attendance list also states each person's constituency.
			attendance, isAttendance := evidence.MembershipChangeOfSeating(seq, event)
			if !isAttendance {
				continue
			}

			person := member{initiative: initiativeID, participant: attendance.Participant}
			previous, err := b.declarationAt(ctx, person, attendance.At.UnixNano())
			if err != nil {
				return err
			}
			enrolment = attendance
			isChange = previous.constituency != attendance.For // For is the constituency on the attendance list
		}

		if isChange {
			if err := b.writeEnrolment(ctx, initiativeID, seq, enrolment); err != nil {
				return err
			}
		}
	}

	return nil
}

// writeEnrolment stores that a person joined an initiative or changed their constituency. It marks the votes that
// opened shortly afterwards for recomputation, because reports point out such late additions.
func (b *batch) writeEnrolment(
	ctx context.Context, initiativeID string, seq uint64, enrolment evidence.MembershipChange,
) error {
	const insert = `INSERT OR IGNORE INTO enrolment (initiative, at, seq, participant, sits_for) VALUES (?, ?, ?, ?, ?)`
	participant, constituency, unixNano := enrolment.Participant, enrolment.For, enrolment.At.UnixNano()
	err := tables.SQL("store enrolment", insert, initiativeID, unixNano, int64(seq), participant,
		constituency).Exec(ctx, b.tx)
	if err != nil {
		return err
	}

	// Invalidate the caches of the enrolment table.
	b.declarations.Remove(member{initiative: initiativeID, participant: participant})
	delete(b.lastEnrolments, initiativeID)

	markVotesShortlyAfter := func(t time.Time) error {
		return b.markDirty(ctx, `initiative = ? AND opened_at BETWEEN ? AND ?`,
			initiativeID, t.UnixMilli(), t.Add(evidence.Shortly).UnixMilli())
	}
	if err := markVotesShortlyAfter(enrolment.At); err != nil {
		return err
	}

	// Imported minutes can add an enrolment before an existing one of the same person. The person was then no newcomer
	// at the later enrolment, so recompute the votes after that too.
	const query = `SELECT min(at) FROM enrolment WHERE initiative = ? AND participant = ? AND at > ?`
	var nextEnrolmentAt sql.NullInt64
	err = tables.SQL("find next enrolment", query, initiativeID, participant, unixNano).Scan(ctx, b.tx, &nextEnrolmentAt)
	if err != nil || !nextEnrolmentAt.Valid {
		return err
	}

	return markVotesShortlyAfter(time.Unix(0, nextEnrolmentAt.Int64))
}

// declarationAt returns the constituency (stakeholder group) that a person had last declared by the time unixNano.
func (b *batch) declarationAt(ctx context.Context, person member, unixNano int64) (latest declaration, err error) {
	latest, cached := b.declarations.Get(person)
	if !cached {
		if latest, err = b.readDeclaration(ctx, person, math.MaxInt64); err != nil {
			return latest, err
		}
		b.declarations.Add(person, latest)
	}

	if latest.unixNano > unixNano { // the caller asks about the past, for example for imported minutes
		return b.readDeclaration(ctx, person, unixNano)
	}

	return latest, nil
}

// readDeclaration queries the constituency (stakeholder group) that a person had last declared by the given time.
func (b *batch) readDeclaration(ctx context.Context, person member, untilUnixNano int64) (last declaration, err error) {
	query := tables.SQL("read declared constituency", `SELECT at, sits_for FROM enrolment
		WHERE initiative = ? AND participant = ? AND at <= ? ORDER BY at DESC, seq DESC LIMIT 1`,
		person.initiative, person.participant, untilUnixNano)
	err = query.Scan(ctx, b.tx, &last.unixNano, &last.constituency)
	if errors.Is(err, sql.ErrNoRows) {
		return declaration{unixNano: math.MinInt64}, nil // no declaration
	}

	return last, err
}

// lastEnrolment returns the time of an initiative's latest enrolment in unix ns, or 0 if it has none.
func (b *batch) lastEnrolment(ctx context.Context, initiativeID string) (unixNano int64, err error) {
	unixNano, cached := b.lastEnrolments[initiativeID]
	if !cached {
		const query = `SELECT coalesce(max(at), 0) FROM enrolment WHERE initiative = ?`
		err = tables.SQL("read last enrolment", query, initiativeID).Scan(ctx, b.tx, &unixNano)
		b.lastEnrolments[initiativeID] = unixNano // harmless after an error, because a failed batch clears all caches
	}

	return unixNano, err
}

// RecentChanges returns what changed in the 48 hours before a vote opened: the voting rule, and who joined the
// initiative. firstVote must return the time of the initiative's first vote in unix ns. It is called only if someone
// joined recently.
func RecentChanges(
	ctx context.Context, db tables.Querier, vote tables.Folded, firstVote func() (int64, error),
) (evidence.RecentChanges, error) {
	openedAt := vote.Decision.OpenedAt
	changes := evidence.RecentChanges{Rule: vote.Charters.Changed(openedAt)}

	// Read the whole enrolment history of each person who has an enrolment in those 48 hours.
	windowStart := openedAt.Add(-evidence.Shortly)
	query := tables.SQL("read recent enrolments", `SELECT participant, at, seq, sits_for FROM enrolment
		WHERE initiative = ?1 AND at <= ?3 AND participant IN (
			SELECT participant FROM enrolment WHERE initiative = ?1 AND at BETWEEN ?2 AND ?3)`,
		tables.InitiativeID(vote.ID), windowStart.UnixNano(), openedAt.UnixNano())
	var enrolments []evidence.MembershipChange
	var enrolment evidence.MembershipChange
	var unixNano int64
	err := query.Each(ctx, db, []any{&enrolment.Participant, &unixNano, &enrolment.Seq, &enrolment.For}, func() error {
		enrolment.At = time.Unix(0, unixNano).UTC()
		enrolments = append(enrolments, enrolment)
		return nil
	})
	if err != nil || len(enrolments) == 0 {
		return changes, err
	}

	firstVoteAt, err := firstVote()
	if err == nil && firstVoteAt != 0 {
		// Came lists the newcomers. People who joined before the first vote are founding members, not newcomers.
		changes.Came = evidence.Newcomers(enrolments, openedAt, time.Unix(0, firstVoteAt).UTC())
	}

	return changes, err
}
