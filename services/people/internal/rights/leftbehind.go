package rights

import (
	"context"
	"database/sql"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// Subscriptions, and tokens that carry no person's grant, outlast their maker's right, because the department's
// programs and associations rely on them. The maker may still know their secrets, so the administrators are shown
// which they are.

func (r elevatedPermissions) noteSubscription(
	ctx context.Context, req *peoplev1.NoteSubscriptionRequest,
) (*peoplev1.NoteSubscriptionResponse, error) {
	if !valid.UUID(req.Subscription) || !valid.UUID(req.Account) {
		return nil, valid.ErrMalformed
	}

	places := req.Scope.GetPlaces()
	if len(places) == 0 {
		places = []*feedv1.FeedPlace{{}}
	}

	return &peoplev1.NoteSubscriptionResponse{}, r.db.Write(ctx, func(tx accountdb.Conn) error {
		for _, place := range places {
			err := tx.Exec(`INSERT OR IGNORE INTO access_giver (id, workspace, initiative, giver) VALUES (?, ?, ?, ?)`,
				req.Subscription, place.Workspace, place.Initiative, req.Account)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (r elevatedPermissions) leftBehind(ctx context.Context, workspace string) ([]*apiv1.LeftAccess, error) {
	query := r.db.Read(ctx).Query(`SELECT DISTINCT made.id, coalesce(giver, ''), name FROM (
			SELECT id, workspace, initiative, giver, ?2 AS needed FROM access_giver WHERE workspace IN ('', ?1)
			UNION ALL
			SELECT id, workspace, initiative, giver, ?3 FROM token JOIN token_giver ON token_giver.token = id
			WHERE workspace = ?1 AND giver IS NOT NULL
		) AS made LEFT JOIN account ON account.id = giver
		WHERE NOT `+accountdb.HoldsGrant("made.giver", "made.workspace", "made.initiative", "made.needed")+`
		ORDER BY giver, made.id`, workspace, apiv1.Grant_GRANT_FACILITATE, apiv1.Grant_GRANT_ADMINISTER)

	return query.Messages(func(row *sql.Rows, left *apiv1.LeftAccess) error {
		var giver string
		var encryptedName []byte
		err := row.Scan(&left.Id, &giver, &encryptedName)
		if giver != "" {
			left.Name = r.db.DecryptName(giver, encryptedName)
		}
		return err
	})
}
