package feeds

import (
	"context"

	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
)

// repeatWithdrawals ends again the subscriptions, webhooks and followers that the list of erasures has, because a
// restore may have brought them back. It runs before anything is sent.
func (s *Service) repeatWithdrawals(ctx context.Context) error {
	if s.options.Erased == nil {
		return nil
	}

	err := sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		for _, entry := range s.options.Erased.Latest(erasurelist.Subscription) {
			if _, err := s.endSubscription(tx, entry.IDs[0]); err != nil {
				return err
			}
		}
		for _, entry := range s.options.Erased.Latest(erasurelist.Webhook) {
			if err := deleteWebhookRows(tx, entry.IDs[0]); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return wrap("apply the list of erasures", err)
	}

	var restored []followerRow
	for _, entry := range s.options.Erased.Latest(erasurelist.Follower) {
		rows, err := s.followers.readWithDamaged(ctx, `id = ?`, entry.IDs[0])
		if err != nil {
			return err
		}
		restored = append(restored, rows...)
	}
	return s.followers.delete(ctx, restored...)
}
