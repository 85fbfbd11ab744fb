package meeting

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Words that were written for a meeting that was called off count as a voice when their item is decided. That meeting
// has no minutes to approve, so those that take up the item have the words.

// maxFromCalledOff limits these contributions for each item. ListContributions has all of them.
const maxFromCalledOff = 50

func (r *sessionRecord) loadCalledOff(ctx context.Context, ws *store.Workspace) error {
	if r.meeting.Session.Phase == session.CalledOff {
		return nil
	}

	var ids []string
	for _, agendaItem := range r.items {
		for _, c := range agendaItem.Item.Contributions {
			if c.Session != r.meeting.ID && !slices.Contains(ids, c.Session) {
				ids = append(ids, c.Session)
			}
		}
	}

	others, err := ws.FindAll(ctx, aggregate.Session, ids...)
	r.calledOff = slices.DeleteFunc(others, func(other *aggregate.Aggregate) bool {
		return other.Session.Phase != session.CalledOff
	})
	return err
}

func (r *sessionRecord) wordsFromCalledOff(agendaItem *item.State, decrypt present.Decrypt) (views []*apiv1.ContributionView) {
	meeting := r.meeting.Session
	for _, c := range slices.Backward(agendaItem.Contributions) {
		cameTooLate := r.isOver() && c.At.After(meeting.OpenedAt) && c.At.After(meeting.ClosedAt)
		if findByID(r.calledOff, c.Session) != nil && !cameTooLate && len(views) < maxFromCalledOff {
			views = append(views, (&contribution{Contribution: c}).view(r.group.Initiative, decrypt))
		}
	}

	slices.Reverse(views)
	return views
}
