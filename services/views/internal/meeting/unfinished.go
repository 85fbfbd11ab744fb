package meeting

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// meetingsWithUnfinishedItems is how many meetings back an item is offered. It keeps the list from growing with a
// group's age.
const meetingsWithUnfinishedItems = 20

// unfinishedItem is an item with the last meeting that dealt with it.
type unfinishedItem struct {
	*aggregate.Aggregate
	leftBy *sessionRecord
}

// unfinishedItems returns what earlier meetings left for this one, oldest first. It reads their records, and not the
// agendas that followed, so that it also finds an item whose next meeting was called off.
func unfinishedItems(
	ctx context.Context, ws *store.Workspace, meeting, group *aggregate.Aggregate,
) (items []unfinishedItem, err error) {
	if s := meeting.Session; s.PhaseAt(ws.Now()) == session.Closed || !s.ReviewsPreviousMinutes() {
		return nil, nil
	}

	held, err := ws.LastSessions(ctx, group.ID, meetingsWithUnfinishedItems)
	if err != nil {
		return nil, err
	}
	held = slices.DeleteFunc(slices.Clone(held), func(other *aggregate.Aggregate) bool { return other.ID == meeting.ID })
	slices.SortStableFunc(held, func(a, b *aggregate.Aggregate) int { return a.Session.OpenedAt.Compare(b.Session.OpenedAt) })
	excerpt, err := ws.Excerpt(ctx, held)
	if err != nil {
		return nil, err
	}

	for _, earlier := range held {
		isElsewhere := func(vote *aggregate.Aggregate) bool { return !strings.HasPrefix(vote.ID, earlier.ID+":") }
		record := &sessionRecord{meeting: earlier, group: group}
		record.decisions = slices.DeleteFunc(slices.Clone(excerpt.Decisions), isElsewhere)
		for _, id := range earlier.Session.Items {
			if topic := findByID(excerpt.Items, id); topic != nil {
				items = record.updateUnfinished(items, topic)
			}
		}
	}
	return items, nil
}

// updateUnfinished applies what the session did with an item. A file and a running meeting can finish one, but their
// silence about it says nothing.
func (r *sessionRecord) updateUnfinished(items []unfinishedItem, topic *aggregate.Aggregate) []unfinishedItem {
	meeting := r.meeting.Session
	isUnfinished := aggregate.RecordOfItem(topic, r.meeting, r.decisions, r.group.Initiative).IsUnfinished()
	leavesItems := meeting.Phase == session.Closed && meeting.HeldLive()
	if isUnfinished && !leavesItems && !slices.Contains(meeting.Postponed, topic.ID) {
		return items
	}

	items = slices.DeleteFunc(items, func(other unfinishedItem) bool { return other.ID == topic.ID })
	if isUnfinished {
		items = append(items, unfinishedItem{Aggregate: topic, leftBy: r})
	}
	return items
}

func unfinishedViews(items []unfinishedItem, agenda []string, decrypt present.Decrypt) (views []*apiv1.ItemView) {
	for _, topic := range items {
		view := itemView(topic.ID, topic.Item, decrypt)
		view.Postponed = slices.Contains(topic.leftBy.meeting.Session.Postponed, topic.ID)
		if !slices.Contains(agenda, topic.ID) && !topic.leftBy.isEmptyOtherBusiness(view) {
			views = append(views, view)
		}
	}
	return views
}
