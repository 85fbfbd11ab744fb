package projector

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"time"

	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains the "enrolment" table: when each person joined an initiative, and each time that they changed the
// constituency that they represent. It is used to detect people who were added shortly before a vote. Every attendance
// event repeats the person's constituency, usually unchanged, so the projector caches the latest one of each person.

// member identifies a participant within an initiative.
type member struct{ initiative, participant string }

// affiliation says which constituency (stakeholder group) a person represents, and since when.
type affiliation struct {
	sinceUnixNano int64 // math.MinInt64 if the person never declared a constituency
	constituency  string
}

func (b *batch) writeMembershipChanges(
	ctx context.Context, initiativeID string, seq uint64, commit *eventv1.Commit,
) error {
	for _, event := range commit.Events {
		change, isChange := evidence.MembershipChangeOf(seq, event)
		if !isChange {
			// An attendance event ("seating") also states the person's constituency, which may have changed.
			attendeeChange, isAttendance := evidence.MembershipChangeOfSeating(seq, event)
			if !isAttendance {
				continue
			}

			person := member{initiative: initiativeID, participant: attendeeChange.Participant}
			previous, err := b.constituencyAt(ctx, person, attendeeChange.At.UnixNano())
			if err != nil {
				return err
			}
			change = attendeeChange
			isChange = previous.constituency != attendeeChange.For
		}

		if change.Participant == commit.Actor.GetSeat() { // she votes under her first seat
			change.Participant = commit.Actor.Participant
		}
		if isChange {
			if err := b.writeMembershipChange(ctx, initiativeID, seq, change); err != nil {
				return err
			}
		}
	}

	return nil
}

// writeMembershipChange marks the votes of the next 48 hours (evidence.Shortly) for recomputation, because reports
// point out people who were added just before a vote.
func (b *batch) writeMembershipChange(
	ctx context.Context, initiativeID string, seq uint64, change evidence.MembershipChange,
) error {
	const insert = `INSERT OR IGNORE INTO enrolment (initiative, at, seq, participant, sits_for) VALUES (?, ?, ?, ?, ?)`
	participant, constituency, unixNano := change.Participant, change.For, change.At.UnixNano()
	err := sqlq.On(ctx, b.tx).Exec(insert, initiativeID, unixNano, int64(seq), participant,
		constituency)
	if err != nil {
		return err
	}

	b.constituencyCache.Remove(member{initiative: initiativeID, participant: participant})
	delete(b.lastEnrolments, initiativeID)

	markNextVotesOutdated := func(t time.Time) error {
		return b.markOutdated(ctx, `initiative = ? AND opened_at BETWEEN ? AND ?`,
			initiativeID, t.UnixMilli(), t.Add(evidence.Shortly).UnixMilli())
	}
	if err := markNextVotesOutdated(change.At); err != nil {
		return err
	}

	// Imported minutes can show that the person joined earlier than was known. Their next stored change then no longer
	// makes them a newcomer, so recompute the votes after that change too.
	const query = `SELECT min(at) FROM enrolment WHERE initiative = ? AND participant = ? AND at > ?`
	var nextEnrolmentAt sql.NullInt64
	err = sqlq.On(ctx, b.tx).Query(query, initiativeID, participant, unixNano).Scan(&nextEnrolmentAt)
	if err != nil || !nextEnrolmentAt.Valid {
		return err
	}

	return markNextVotesOutdated(time.Unix(0, nextEnrolmentAt.Int64))
}

func (b *batch) constituencyAt(ctx context.Context, person member, unixNano int64) (latest affiliation, err error) {
	latest, cached := b.constituencyCache.Get(person)
	if !cached {
		if latest, err = b.readConstituency(ctx, person, math.MaxInt64); err != nil {
			return latest, err
		}
		b.constituencyCache.Add(person, latest)
	}

	if latest.sinceUnixNano > unixNano { // the caller asks about the past, for example for imported minutes
		return b.readConstituency(ctx, person, unixNano)
	}

	return latest, nil
}

func (b *batch) readConstituency(ctx context.Context, person member, unixNano int64) (last affiliation, err error) {
	query := sqlq.On(ctx, b.tx).Query(`SELECT at, sits_for FROM enrolment
		WHERE initiative = ? AND participant = ? AND at <= ? ORDER BY at DESC, seq DESC LIMIT 1`,
		person.initiative, person.participant, unixNano)
	err = query.Scan(&last.sinceUnixNano, &last.constituency)
	if errors.Is(err, sql.ErrNoRows) {
		return affiliation{sinceUnixNano: math.MinInt64}, nil
	}

	return last, err
}

func (b *batch) lastEnrolment(ctx context.Context, initiativeID string) (lastEnrolmentAt int64, err error) {
	lastEnrolmentAt, cached := b.lastEnrolments[initiativeID]
	if !cached {
		const query = `SELECT coalesce(max(at), 0) FROM enrolment WHERE initiative = ?`
		err = sqlq.On(ctx, b.tx).Query(query, initiativeID).Scan(&lastEnrolmentAt)
		b.lastEnrolments[initiativeID] = lastEnrolmentAt // harmless after an error: a failed batch clears all caches
	}

	return lastEnrolmentAt, err
}

// RecentChanges returns the changes to the voting rule and the membership in the 48 hours before a vote opened.
// firstVote must return the time of the initiative's first vote in unix ns. It is called only if someone joined
// recently.
func RecentChanges(
	ctx context.Context, db sqlq.Querier, vote tables.ReplayedAggregate, firstVote func() (int64, error),
) (evidence.RecentChanges, error) {
	openedAt := vote.Decision.OpenedAt
	changes := evidence.RecentChanges{Rule: vote.RuleHistory.Changed(openedAt)}

	windowStart := openedAt.Add(-evidence.Shortly)
	// Read the whole history of each person who joined or changed their constituency ("sits_for") since windowStart.
	query := sqlq.On(ctx, db).Query(`SELECT participant, at, seq, sits_for FROM enrolment
		WHERE initiative = ?1 AND at <= ?3 AND participant IN (
			SELECT participant FROM enrolment WHERE initiative = ?1 AND at BETWEEN ?2 AND ?3)`,
		tables.InitiativeID(vote.ID), windowStart.UnixNano(), openedAt.UnixNano())
	var enrolments []evidence.MembershipChange
	var enrolment evidence.MembershipChange
	var unixNano int64
	err := query.EachInto([]any{&enrolment.Participant, &unixNano, &enrolment.Seq, &enrolment.For}, func() error {
		enrolment.At = time.Unix(0, unixNano).UTC()
		enrolments = append(enrolments, enrolment)
		return nil
	})
	if err != nil || len(enrolments) == 0 {
		return changes, err
	}

	changes.Sides = evidence.SideChanges(enrolments, openedAt)

	firstVoteAt, err := firstVote()
	if err == nil && firstVoteAt != 0 {
		changes.Came = evidence.Newcomers(enrolments, openedAt, time.Unix(0, firstVoteAt).UTC())
	}

	return changes, err
}
