package meeting

import (
	"cmp"
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// This file gives a closed or reopened meeting its items as it knew them, because a later meeting may describe them anew
// (docs/rules/notes.md).

// keepsItemsOfClose is false for outsiders, because a group may have replaced a title to keep it from them. The
// notebook of approved minutes has today's titles, from which their page tells what has changed since.
func (r *sessionRecord) keepsItemsOfClose(ctx context.Context, ws *store.Workspace) bool {
	meeting := r.meeting.Session
	return r.isReadInside(ctx, ws) && meeting.ClosedSeq != 0 && !hasEarlierEdition(meeting) &&
		(r.frame != nil || !meeting.MinutesApproved())
}

func (r *sessionRecord) isReadInside(ctx context.Context, ws *store.Workspace) bool {
	return audience.From(ctx).IsInside(audience.Group{Workspace: ws.ID, Initiative: r.group.ID})
}

func (r *sessionRecord) asKnown(topic *aggregate.Aggregate) *aggregate.Aggregate {
	if !r.hasItemsOfClose {
		return topic
	}
	return itemAtClose(topic, r.meeting)
}

// itemAtClose returns an item as a meeting had it at its first close. A withdrawn one keeps no earlier title.
func itemAtClose(topic, meeting *aggregate.Aggregate) *aggregate.Aggregate {
	if topic.Item.Phase == item.Withdrawn {
		return topic
	}

	known, s := *topic, meeting.Session
	known.Item = topic.Item.AtClose(meeting.ID, cmp.Or(s.FirstClosedAt, s.ClosedAt), s.ClosedSeq)
	return &known
}

func (r *sessionRecord) knownItemView(topic *aggregate.Aggregate, decrypt present.Decrypt) *apiv1.ItemView {
	known := r.asKnown(topic)
	view := itemView(topic.ID, known.Item, decrypt)
	view.Title = knownTitle(known, topic, decrypt)
	return view
}

// knownTitle returns today's title in place of an earlier one that was erased.
func knownTitle(known, topic *aggregate.Aggregate, decrypt present.Decrypt) string {
	title, today := decrypt(known.Item.Title), decrypt(topic.Item.Title)
	if title == "" || placeholder.IsErased(title) {
		return today
	}
	return title
}
