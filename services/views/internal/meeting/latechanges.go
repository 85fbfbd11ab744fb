package meeting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/latechange"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file collects what was changed in a notebook after its meeting had closed (docs/rules/notes.md).

// afterReopening is no late change for the rules: such an outcome is recorded and corrected as in any running meeting.
const afterReopening = latechange.Kind(apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_AFTER_REOPENING)

type lateChange struct {
	latechange.Change
	item, outcome *aggregate.Aggregate
	before        *decision.State
	task          *initiative.Task
	// shown is nil for a lesser change.
	shown *eventv1.OutcomeChange
	// knownItem is item as the changed minutes have it.
	knownItem *aggregate.Aggregate
}

func (r *sessionRecord) loadLateChanges(ctx context.Context, ws *store.Workspace) (err error) {
	if r.lateChanges, err = r.lateChangesOf(ctx, ws, r.meeting); err != nil || r.previousSession == nil {
		return err
	}

	for _, earlier := range append(slices.Clip(r.earlierSessions), r.previousSession) {
		changes, err := r.lateChangesOf(ctx, ws, earlier)
		if err != nil {
			return err
		}
		r.changesToApprove = append(r.changesToApprove, changes...)
	}
	return nil
}

func (r *sessionRecord) lateChangesOf(
	ctx context.Context, ws *store.Workspace, meeting *aggregate.Aggregate,
) (changes []lateChange, err error) {
	if meeting.Session.Phase != session.Closed && meeting.Session.FirstClosedAt.IsZero() {
		return nil, nil
	}

	changed, err := ws.Linked(ctx, tables.ChangedLateInSession, meeting.ID)
	if err != nil {
		return nil, err
	}

	for _, change := range meeting.Session.LateChanges {
		changes = append(changes, lateChange{Change: change})
	}
	for _, agg := range changed {
		changes = append(changes, changesOfItemOrOutcome(agg, changed)...)
	}
	for i := range r.group.Initiative.Tasks {
		task := &r.group.Initiative.Tasks[i]
		for _, change := range task.LateChanges() {
			changes = append(changes, lateChange{Change: change, task: task})
		}
	}

	since := markedSince(meeting.Session)
	changes = slices.DeleteFunc(changes, func(c lateChange) bool {
		return c.Session != meeting.ID || (c.shown == nil && c.Kind != afterReopening && c.At.Before(since))
	})
	slices.SortStableFunc(changes, func(a, b lateChange) int { return a.At.Compare(b.At) })

	var itemIDs []string
	for _, change := range changes {
		if change.Item != "" && !slices.Contains(itemIDs, change.Item) {
			itemIDs = append(itemIDs, change.Item)
		}
	}
	items, err := ws.FindAll(ctx, aggregate.Item, itemIDs...)
	hasItemsOfClose := r.hasItemsOfClose
	if meeting.ID != r.meeting.ID {
		hasItemsOfClose = r.isReadInside(ctx, ws) && !hasEarlierEdition(meeting.Session) && !hasEarlierEdition(r.meeting.Session)
	}
	for i, change := range changes {
		topic := findByID(items, change.Item)
		changes[i].item, changes[i].knownItem = topic, topic
		if topic != nil && hasItemsOfClose {
			changes[i].knownItem = itemAtClose(topic, meeting)
		}
	}
	return changes, err
}

// markedSince returns the time before which a lesser change is part of the meeting. Minutes of the original edition
// were approved without the marks from before a reopening.
func markedSince(meeting *session.State) time.Time {
	if meeting.MinutesApproved() && meeting.Adoption.Edition == edition.Original {
		return meeting.ClosedAt
	}
	return cmp.Or(meeting.FirstClosedAt, meeting.ClosedAt)
}

func changesOfItemOrOutcome(agg *aggregate.Aggregate, all []*aggregate.Aggregate) (changes []lateChange) {
	if agg.Kind == aggregate.Item {
		for _, change := range agg.Item.LateChanges {
			change.Item = agg.ID
			changes = append(changes, lateChange{Change: change})
		}
		return changes
	}

	for _, change := range agg.Decision.LateChanges {
		before := change.Was
		if replaced := findByID(all, agg.Decision.InPlaceOf); replaced != nil && change.Kind == latechange.OutcomeReplaced {
			before = replaced.Decision
		}
		changes = append(changes, lateChange{Change: change.Change, outcome: agg, before: before})
	}
	changes = withComparisons(changes, agg)

	if at := agg.Decision.AfterReopeningAt; !at.IsZero() {
		_, sessionID, _ := decision.Split(agg.ID)
		change := latechange.Change{Kind: afterReopening, Session: sessionID, Item: agg.Decision.Item, At: at}
		changes = slices.Insert(changes, 0, lateChange{Change: change, outcome: agg})
	}
	return changes
}

// withComparisons takes one change for each of an outcome's LateChanges. It adds those of files and reopened meetings,
// and drops those that only repeat a corrected attendance.
func withComparisons(changes []lateChange, outcome *aggregate.Aggregate) []lateChange {
	_, sessionID, _ := decision.Split(outcome.ID)
	for _, comparison := range outcome.Decision.Comparisons {
		isFileOnHeld := outcome.Decision.HeldLive() && comparison.Fact.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
		switch i, shown := comparison.LateChange, comparison.Change; {
		case comparison.OnlyOfRoles:
		case i >= 0 && shown == nil && comparison.ByAttendance:
			changes[i] = lateChange{}
		case i >= 0:
			changes[i].shown = shown
		case (shown != nil || isFileOnHeld) && comparison.Item != "": // without an item, it needs no mark in these minutes
			change := latechange.Change{
				Kind: latechange.OutcomeChanged, Session: sessionID, Item: comparison.Item, At: comparison.Fact.RecordedAt,
				By: comparison.Fact.Actor.GetParticipant(),
			}
			if shown != nil {
				change.At = shown.At.AsTime()
			}
			if shown.GetTakenBack() {
				change.Kind = latechange.OutcomeTakenBack
			}
			changes = append(changes, lateChange{Change: change, outcome: outcome, shown: shown})
		}
	}
	return slices.DeleteFunc(changes, func(c lateChange) bool { return c.outcome == nil })
}

func (r *sessionRecord) lateChangeViews(changes []lateChange, decrypt present.Decrypt) (views []*apiv1.LateChange) {
	for _, change := range changes {
		view := &apiv1.LateChange{
			Session: change.Session, Kind: apiv1.LateChangeKind(change.Kind), At: present.Time(change.At),
			By: r.group.Initiative.CanonicalID(change.By), Item: change.Item, Change: change.shown,
		}
		if change.item != nil {
			view.ItemTitle = knownTitle(change.knownItem, change.item, decrypt)
		}
		if change.outcome != nil {
			view.Decision, view.Wording = change.outcome.ID, r.frame.wording(change.outcome.Decision, decrypt)
		}
		if change.before != nil {
			view.Before = present.SummaryWithoutSteps(change.before, r.now, decrypt)
			view.Before.Wording = r.frame.wording(change.before, decrypt)
		}
		if change.task != nil {
			view.Task, view.Wording = change.task.Number, decrypt(change.task.Text)
		}
		views = append(views, view)
	}
	return views
}

// loadPostponements finds, for each item, the last earlier meeting that had it on its agenda, if that one postponed it.
func (r *sessionRecord) loadPostponements(ctx context.Context, ws *store.Workspace) error {
	postponing, err := ws.Linked(ctx, tables.PostponingSessionToItem, r.meeting.Session.Items...)
	r.postponedIn = map[string]*aggregate.Aggregate{}
	for _, id := range r.meeting.Session.Items {
		postpones := func(meeting *aggregate.Aggregate) bool { return slices.Contains(meeting.Session.Postponed, id) }
		if !slices.ContainsFunc(postponing, postpones) {
			continue
		}

		last, lastErr := ws.LastLinked(ctx, tables.ClosedSessionToItem, id, cmp.Or(r.meeting.Session.OpenedAt, r.now))
		if err = cmp.Or(err, lastErr); len(last) > 0 && last[0].ID != r.meeting.ID && postpones(last[0]) {
			r.postponedIn[id] = last[0]
		}
	}
	return err
}
