package feeds

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// lastNumberQuery selects the highest number that an entry ever had. Readers hold it as their cursor, so it must not be
// given again after its entry was erased.
const lastNumberQuery = `SELECT max(
	coalesce((SELECT max(n) FROM entry), 0),
	coalesce((SELECT CAST(value AS INTEGER) FROM fixed WHERE what = 'last-number'), 0))`

// EraseWorkspace deletes the entries of an erased department, and the subscriptions and followers of only that
// department. Wider subscriptions go on without it. It is idempotent. No service may run on dir.
func EraseWorkspace(ctx context.Context, dir, workspace string) (err error) {
	s, err := openStore(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.db.Close()) }()

	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		if err := eraseEntries(tx, workspace); err != nil {
			return err
		}
		return narrowSubscriptions(tx, workspace)
	})
	if err != nil {
		return wrap("erase a workspace", err)
	}

	if err := eraseFollowers(ctx, s, workspace); err != nil {
		return err
	}
	return s.db.Rewrite(ctx)
}

func eraseEntries(tx sqlq.Conn, workspace string) error {
	err := tx.Exec(`INSERT OR REPLACE INTO fixed (what, value) VALUES ('last-number', CAST((` + lastNumberQuery + `) AS BLOB))`)
	if err != nil {
		return err
	}

	for _, statement := range []string{
		`DELETE FROM dead_letter WHERE n IN (SELECT n FROM entry WHERE workspace = ?)`,
		`DELETE FROM entry WHERE workspace = ?`,
		`DELETE FROM postponed_news WHERE workspace = ?`,
		`DELETE FROM fixed WHERE instr(what, 'line/' || ? || '/') = 1`,
	} {
		if err := tx.Exec(statement, workspace); err != nil {
			return err
		}
	}
	return nil
}

func narrowSubscriptions(tx sqlq.Conn, workspace string) error {
	rows := tx.Query(`SELECT id, scope FROM subscription`)
	subscriptions, err := rows.Values(func(row *sql.Rows, subscription *subscriptionInfo) error {
		var encoded []byte
		if err := row.Scan(&subscription.id, &encoded); err != nil {
			return err
		}
		subscription.scope = &feedv1.FeedScope{}
		return proto.Unmarshal(encoded, subscription.scope)
	})
	if err != nil {
		return err
	}

	isErased := func(place *feedv1.FeedPlace) bool { return place.Workspace == workspace }
	for _, subscription := range subscriptions {
		scope := subscription.scope
		if !slices.ContainsFunc(scope.Places, isErased) {
			continue
		}

		scope.Places = slices.DeleteFunc(scope.Places, isErased)
		if len(scope.Places) == 0 { // an empty scope would mean all departments
			err = deleteSubscription(tx, subscription.id)
		} else {
			err = saveScope(tx, subscription.id, scope)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func saveScope(tx sqlq.Conn, id string, scope *feedv1.FeedScope) error {
	encoded, err := proto.Marshal(scope)
	if err != nil {
		return err
	}
	return tx.Exec(`UPDATE subscription SET scope = ? WHERE id = ?`, encoded, id)
}

func deleteSubscription(tx sqlq.Conn, id string) error {
	webhooks, err := tx.Query(`SELECT id FROM webhook WHERE subscription = ?`, id).Strings()
	if err != nil {
		return err
	}
	for _, webhook := range webhooks {
		if err := deleteWebhookRows(tx, webhook); err != nil {
			return err
		}
	}
	return tx.Exec(`DELETE FROM subscription WHERE id = ?`, id)
}

// eraseFollowers lists nothing, because the department's own entry in the list of erasures covers its followers.
func eraseFollowers(ctx context.Context, s *store, workspace string) error {
	stopped := &followers{store: s, clock: time.Now}
	rows, err := stopped.read(ctx, `TRUE`)
	if err != nil {
		return err
	}

	followsOther := func(row followerRow) bool { return row.GetFilter().GetWorkspace() != workspace }
	return stopped.delete(ctx, slices.DeleteFunc(rows, followsOther)...)
}
