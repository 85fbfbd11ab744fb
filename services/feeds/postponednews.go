package feeds

import (
	"context"
	"maps"

	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// A group that is private when a summary leaves keeps a cursor of its own. Its news are then in the first summary after
// it is public again.

type groupRef struct{ workspace, initiative string }

// newsStart says which entries are news: those after the number cursor that were recorded after the Unix time since.
type newsStart struct {
	cursor uint64
	since  int64
}

func (start newsStart) includes(entry *feedv1.NumberedEntry) bool {
	return entry.N > start.cursor && entry.Entry.RecordedAt.GetSeconds() >= start.since
}

type newsStarts map[groupRef]newsStart

// readNewsStarts returns the start of each group that has postponed news, or entries after the list's own start.
func (s *Service) readNewsStarts(ctx context.Context, followerID string, own newsStart) (newsStarts, error) {
	starts := newsStarts{}
	var group groupRef
	err := s.store.query(ctx, `SELECT DISTINCT workspace, initiative FROM entry WHERE n > ?`, int64(own.cursor)).
		EachInto([]any{&group.workspace, &group.initiative}, func() error {
			starts[group] = own
			return nil
		})
	if err != nil {
		return nil, wrap("find groups with news", err)
	}

	var start newsStart
	err = s.store.query(ctx, `SELECT workspace, initiative, cursor, since FROM postponed_news WHERE follower = ?`, followerID).
		EachInto([]any{&group.workspace, &group.initiative, &start.cursor, &start.since}, func() error {
			starts[group] = start
			return nil
		})
	return starts, wrap("read postponed news", err)
}

// ofPrivateGroups returns the starts of the groups that are not public in these departments.
func (starts newsStarts) ofPrivateGroups(departments []*apiv1.WorkspaceView) newsStarts {
	private := maps.Clone(starts)
	for _, department := range departments {
		for _, group := range department.Initiatives {
			if group.Public {
				delete(private, groupRef{department.Id, group.Id})
				delete(private, groupRef{department.Id, ""}) // the entries about a restore
			}
		}
	}
	return private
}

func storePostponedNews(tx sqlq.Conn, followerID string, postponed newsStarts) error {
	if err := tx.Exec(`DELETE FROM postponed_news WHERE follower = ?`, followerID); err != nil {
		return err
	}

	for group, start := range postponed {
		err := tx.Exec(`INSERT INTO postponed_news (follower, workspace, initiative, cursor, since)
			SELECT id, ?, ?, ?, ? FROM follower WHERE id = ?`,
			group.workspace, group.initiative, int64(start.cursor), start.since, followerID)
		if err != nil {
			return err
		}
	}
	return nil
}
