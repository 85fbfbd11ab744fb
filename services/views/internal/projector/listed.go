package projector

import (
	"context"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains the "listed" table, which has one row with the date and the state of each aggregate. Package
// lists reads its paged lists from that table, and package search uses it to find out what has changed.

// listedChange identifies the last commit in a batch that may change how an aggregate appears in lists.
type listedChange struct {
	key        aggregate.Key
	seq        uint64
	occurredAt time.Time
}

// trackListed marks an aggregate's list entry as outdated. It ignores high-volume events such as ballots and raised
// hands, because they change nothing that lists show.
func (b *batch) trackListed(rowID int64, key aggregate.Key, seq uint64, commit *eventv1.Commit) {
	for _, event := range commit.Events {
		if !isHighVolume(event) {
			b.listed[rowID] = listedChange{key: key, seq: seq, occurredAt: event.OccurredAt.AsTime()}
		}
	}
}

// writeListed rewrites the list entries that this batch has made outdated.
func (b *batch) writeListed(ctx context.Context) error {
	for _, rowID := range slices.Sorted(maps.Keys(b.listed)) {
		change := b.listed[rowID]
		agg, err := b.fold(ctx, rowID, change.key)
		if err != nil {
			return err
		}

		row := newListedRow(agg.Aggregate, change.occurredAt)
		err = tables.SQL("store list entry", `INSERT OR REPLACE INTO listed
			(aggregate, initiative, kind, key, at, state, until, files, seq) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
			rowID, tables.InitiativeID(agg.ID), string(agg.Kind), agg.ID, unixMilli(row.date), row.state,
			unixMilli(row.overdueAt), row.fileCount, int64(change.seq)).Exec(ctx, b.tx)
		if err != nil {
			return err
		}
	}

	return nil
}

// listedRow describes how an aggregate appears in lists. It has the columns that depend on the aggregate's state.
type listedRow struct {
	date      time.Time // the date by which lists are sorted
	overdueAt time.Time // when the implementation of a decision becomes overdue; otherwise zero
	state     string    // a status code, such as "open" or "closed"
	fileCount int       // the number of visible documents of a session
}

var (
	sessionStates = map[session.Phase]string{
		session.Prepared: tables.SessionPrepared, session.Open: tables.SessionOpen,
		session.Closed: tables.SessionClosed, session.CalledOff: tables.SessionCalledOff,
	}
	questionnaireStates = map[questionnaire.Phase]string{
		questionnaire.Open: "open", questionnaire.Closed: "closed", questionnaire.Cancelled: "cancelled",
	}
)

// newListedRow returns the date and the status with which an aggregate appears in lists. changedAt is the time of the
// aggregate's last change. It is used if the aggregate has no date of its own.
func newListedRow(agg *aggregate.Aggregate, changedAt time.Time) listedRow {
	switch agg.Kind {
	case aggregate.Decision:
		return decisionRow(agg.Decision, changedAt)
	case aggregate.Session:
		return sessionRow(agg.Session)
	case aggregate.Item:
		return listedRow{date: agg.Item.ProposedAt}
	case aggregate.Questionnaire:
		return listedRow{date: agg.Questionnaire.OpenedAt, state: questionnaireStates[agg.Questionnaire.Phase]}
	case aggregate.JointDocument:
		if versions := agg.JointDocument.Versions; len(versions) > 0 {
			return listedRow{date: versions[len(versions)-1].At, state: "published"}
		}
		return listedRow{date: changedAt, state: "draft"}
	}

	return listedRow{date: changedAt}
}

// decisionRow returns the list entry of a decision. changedAt is used if the decision has no date of its own.
func decisionRow(vote *decision.State, changedAt time.Time) listedRow {
	summary := vote.Summary()
	date := firstNonZero(vote.ClosedAt, vote.OpenedAt, vote.PosedAt, changedAt)
	row := listedRow{date: date, state: string(summary.Status)}
	// While the decision waits to be implemented, summary.Until is the due date.
	if due, err := decision.DueEnd(summary.Until); err == nil && summary.WaitsFor == decision.NextStepImplementation {
		row.overdueAt = due
	}

	return row
}

// sessionRow returns the list entry of a session. Its file count leaves out withdrawn, hidden and erased documents.
func sessionRow(meeting *session.State) listedRow {
	date := firstNonZero(meeting.OpenedAt, meeting.StartsAt, meeting.PreparedAt)
	row := listedRow{date: date, state: sessionStates[meeting.Phase]}
	if meeting.Phase == session.Prepared && meeting.StartsAt.IsZero() {
		row.state = tables.SessionUndated
	}

	for _, file := range meeting.Documents {
		isRemoved := file.Withdrawn || file.Hidden || file.Forgotten
		if !isRemoved {
			row.fileCount++
		}
	}

	return row
}

// firstNonZero returns the first argument that is not the zero time, or the zero time if there is none.
func firstNonZero(times ...time.Time) time.Time {
	for _, t := range times {
		if !t.IsZero() {
			return t
		}
	}

	return time.Time{}
}
