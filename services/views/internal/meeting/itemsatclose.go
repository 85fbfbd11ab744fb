package meeting

import (
	"context"

	"tavolo/internal/privacy/audience"
	"tavolo/internal/wording/gaptext"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// This file gives a closed meeting its items as it knew them, because a later meeting may describe them anew
// (docs/rules/notes.md).

// keepsItemsOfClose is false for outsiders, because a group may have replaced a title to keep it from them. The
// notebook of approved minutes has today's titles, from which their page tells what has changed since.
func (r *sessionRecord) keepsItemsOfClose(ctx context.Context, ws *store.Workspace) bool {
	meeting := r.meeting.Session
	isInside := audience.From(ctx).IsInside(audience.Group{Workspace: ws.ID, Initiative: r.group.ID})
	return isInside && meeting.Phase == session.Closed && !hasEarlierEdition(meeting) &&
		(r.frame != nil || !meeting.MinutesApproved())
}

// asKnown returns an item as the meeting has it. A withdrawn one keeps no earlier title.
func (r *sessionRecord) asKnown(topic *aggregate.Aggregate) *aggregate.Aggregate {
	if !r.hasItemsOfClose || topic.Item.Phase == item.Withdrawn {
		return topic
	}

	known, meeting := *topic, r.meeting.Session
	known.Item = topic.Item.AtClose(r.meeting.ID, meeting.ClosedAt, meeting.ClosedSeq)
	return &known
}

// knownItemView has today's title in place of an earlier one that was erased.
func (r *sessionRecord) knownItemView(topic *aggregate.Aggregate, decrypt present.Decrypt) *apiv1.ItemView {
	view, today := itemView(topic.ID, r.asKnown(topic).Item, decrypt), decrypt(topic.Item.Title)
	if view.Title == "" || gaptext.IsErased(view.Title) {
		view.Title = today
	}
	return view
}
