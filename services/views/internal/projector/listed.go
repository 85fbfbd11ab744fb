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
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains the "listed" table, which has one row with the date and the state of each aggregate. Package
// lists reads its paged lists from that table, and package search uses it to find out what has changed.

// outdatedListEntry marks an aggregate's entry in the paginated lists as outdated. seq and occurredAt describe the last
// commit that changed the aggregate.
type outdatedListEntry struct {
	key        aggregate.Key
	seq        uint64
	occurredAt time.Time
}

// markListEntryOutdated marks an aggregate's entry in its group's paginated lists (of decisions, meetings and so on) as
// outdated. It ignores high-volume events such as ballots and raised hands, because they change nothing that lists
// show.
func (b *batch) markListEntryOutdated(rowID int64, key aggregate.Key, seq uint64, commit *eventv1.Commit) {
	for _, event := range commit.Events {
		if eventEffects(event).has(listEntries) {
			b.outdatedEntries[rowID] = outdatedListEntry{key: key, seq: seq, occurredAt: event.OccurredAt.AsTime()}
		}
	}
}

func (b *batch) writeListEntries(ctx context.Context) error {
	for _, rowID := range slices.Sorted(maps.Keys(b.outdatedEntries)) {
		outdated := b.outdatedEntries[rowID]
		agg, err := b.currentState(ctx, rowID, outdated.key)
		if err != nil {
			return err
		}

		row := newListEntry(agg.Aggregate, outdated.occurredAt)
		err = sqlq.On(ctx, b.tx).Exec(`INSERT OR REPLACE INTO listed
			(aggregate, initiative, kind, key, at, state, until, label, due, part, part_at, files, seq)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
			rowID, tables.InitiativeID(agg.ID), string(agg.Kind), agg.ID, unixMilli(row.date), row.state,
			unixMilli(row.overdueAt), row.label, unixMilli(row.labelOverdueAt), string(row.part), unixMilli(row.partDate),
			row.fileCount, int64(outdated.seq))
		if err != nil {
			return err
		}
	}

	return nil
}

// listEntry describes how an aggregate appears in a paginated list, such as a group's list of decisions.
type listEntry struct {
	date      time.Time
	overdueAt time.Time // when a decision's implementation becomes overdue, or an open meeting past; otherwise zero
	state     string
	fileCount int
	// label and labelOverdueAt are to a decision's label what state and overdueAt are to its state.
	label          string
	labelOverdueAt time.Time
	part           publiclist.Part
	partDate       time.Time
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

// newListEntry returns the date and the status with which an aggregate appears in lists. changedAt is the time of the
// aggregate's last change. It is used if the aggregate has no date of its own.
func newListEntry(agg *aggregate.Aggregate, changedAt time.Time) listEntry {
	switch agg.Kind {
	case aggregate.Decision:
		return decisionListEntry(agg.Decision, changedAt)
	case aggregate.Session:
		return sessionListEntry(agg.Session)
	case aggregate.Item:
		return listEntry{date: agg.Item.ProposedAt}
	case aggregate.Questionnaire:
		return listEntry{date: agg.Questionnaire.OpenedAt, state: questionnaireStates[agg.Questionnaire.Phase]}
	case aggregate.JointDocument:
		if versions := agg.JointDocument.Versions; len(versions) > 0 {
			return listEntry{date: versions[len(versions)-1].At, state: "published"}
		}
		return listEntry{date: changedAt, state: "draft"}
	}

	return listEntry{date: changedAt}
}

func decisionListEntry(vote *decision.State, changedAt time.Time) listEntry {
	summary := vote.Summary()
	date := firstNonZero(vote.ClosedAt, vote.OpenedAt, vote.PosedAt, changedAt)
	entry := listEntry{date: date, state: string(summary.Status), label: string(summary.Label)}
	// While the decision waits to be implemented, summary.Until is the due date.
	if due, err := decision.DueEnd(summary.Until); err == nil && summary.WaitsFor == decision.NextStepImplementation {
		entry.overdueAt = due
	}
	if due, err := decision.DueEnd(summary.Due); err == nil && summary.Label.CanBeOverdue() {
		entry.labelOverdueAt = due
	}
	entry.part, entry.partDate = publiclist.PartOf(outcomesummary.Of(vote))

	return entry
}

// sessionListEntry returns the list entry of a session. Its file count leaves out withdrawn, hidden and erased
// documents.
func sessionListEntry(meeting *session.State) listEntry {
	date := firstNonZero(meeting.OpenedAt, meeting.StartsAt, meeting.PreparedAt)
	entry := listEntry{date: date, state: sessionStates[meeting.Phase], overdueAt: meeting.PastFrom()}
	if meeting.Phase == session.Prepared && meeting.StartsAt.IsZero() {
		entry.state = tables.SessionUndated
	}

	for _, file := range meeting.Documents {
		isRemoved := file.Withdrawn || file.Hidden || file.Forgotten
		if !isRemoved {
			entry.fileCount++
		}
	}

	return entry
}

func firstNonZero(times ...time.Time) time.Time {
	for _, t := range times {
		if !t.IsZero() {
			return t
		}
	}

	return time.Time{}
}
