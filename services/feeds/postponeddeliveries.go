package feeds

import (
	"context"

	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// A webhook cannot wait for a private group, which may never be public again. Its cursor passes that group's entries,
// and they are noted. Once the group is public, they are sent before any newer entry.

func postponeDelivery(tx sqlq.Conn, webhookID string, entryNumber uint64) error {
	return tx.Exec(`INSERT OR IGNORE INTO postponed_delivery (webhook, n) SELECT id, ? FROM webhook WHERE id = ?`,
		int64(entryNumber), webhookID)
}

func endPostponement(tx sqlq.Conn, webhookID string, entryNumber uint64) error {
	return tx.Exec(`DELETE FROM postponed_delivery WHERE webhook = ? AND n = ?`, webhookID, int64(entryNumber))
}

// skipEntries moves the cursor past a page without public entries.
func (s *Service) skipEntries(ctx context.Context, webhookID string, skipped page) error {
	return wrap("skip entries", sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		if err := advanceCursor(tx, webhookID, skipped.resumeAfter, keepStatus); err != nil {
			return err
		}
		for _, number := range skipped.withheld {
			if err := postponeDelivery(tx, webhookID, number); err != nil {
				return err
			}
		}
		return nil
	}))
}

// nextPostponed returns the oldest postponed entry of a group that is public again, or nil. hasPostponed is also true if
// all such groups are still private.
func (s *Service) nextPostponed(
	ctx context.Context, webhookID string,
) (entry *feedv1.NumberedEntry, hasPostponed bool, err error) {
	// The newest entry tells whether its group is public. An older one may belong to the group's private past.
	newest, err := s.store.readRefs(ctx, `SELECT max(n), workspace, seq FROM postponed_delivery JOIN entry USING (n)
		WHERE webhook = ? GROUP BY workspace, initiative ORDER BY 1`, webhookID)
	if err != nil {
		return nil, false, err
	}
	if entry, err = s.firstPublic(ctx, newest); entry == nil {
		return nil, len(newest) > 0, err
	}

	ofGroup, err := s.store.readRefs(ctx, `SELECT n, workspace, seq FROM postponed_delivery JOIN entry USING (n)
		WHERE webhook = ? AND workspace = ? AND initiative = ? ORDER BY n`,
		webhookID, entry.Entry.Workspace, entry.Entry.Initiative)
	if err != nil {
		return nil, true, err
	}
	entry, err = s.firstPublic(ctx, ofGroup)
	return entry, true, err
}

func (s *Service) firstPublic(ctx context.Context, refs []entryRef) (*feedv1.NumberedEntry, error) {
	for _, ref := range refs {
		var loaded page
		if _, err := s.index.loadEntries(ctx, []entryRef{ref}, &loaded); err != nil {
			return nil, err
		}
		if len(loaded.entries) > 0 {
			return loaded.entries[0], nil
		}
	}
	return nil, nil
}

// deliverPostponed leaves a dead letter to resendDeadLetter, which tries it only once.
func (s *Service) deliverPostponed(ctx context.Context, webhookID string, entry *feedv1.NumberedEntry) error {
	isDeadLetter, err := s.store.query(ctx, `SELECT 1 FROM dead_letter WHERE webhook = ? AND n = ?`,
		webhookID, int64(entry.N)).Exists()
	if err != nil {
		return wrap("find dead letter", err)
	}
	if !isDeadLetter {
		return s.attemptDelivery(ctx, webhookID, entry, noResendRequests)
	}

	return wrap("resume resend", sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		return endPostponement(tx, webhookID, entry.N)
	}))
}
