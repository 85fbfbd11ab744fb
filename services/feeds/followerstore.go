package feeds

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// followerRow is one list of one address.
type followerRow struct {
	*feedv1.Follower
	id                    string
	addressHash, listHash []byte
	// created is when the list was last asked for, in Unix seconds.
	created   int64
	confirmed bool
	cursor    uint64
	// checked is when the last summary was considered, in Unix seconds, or 0 before the first.
	checked int64
}

func (row followerRow) hasExpired(now time.Time) bool {
	return !row.confirmed && row.created < now.Add(-confirmWithin).Unix()
}

func (row followerRow) isDamaged() bool { return row.Follower == nil }

// read returns the rows in the order in which they were first asked for. It omits damaged ones, which the check reports.
func (f *followers) read(ctx context.Context, condition string, args ...any) ([]followerRow, error) {
	rows, err := f.readWithDamaged(ctx, condition, args...)
	return slices.DeleteFunc(rows, followerRow.isDamaged), err
}

func (f *followers) findDamaged(ctx context.Context, id string) (row followerRow, isDamaged bool, err error) {
	rows, err := f.readWithDamaged(ctx, `id = ?`, id)
	if err != nil || len(rows) == 0 {
		return row, false, err
	}
	return rows[0], rows[0].isDamaged(), nil
}

func (f *followers) deleteDamaged(ctx context.Context, id string) (wasDamaged bool, err error) {
	f.changing.Lock()
	defer f.changing.Unlock()

	row, isDamaged, err := f.findDamaged(ctx, id)
	if err != nil || !isDamaged {
		return false, err
	}
	return true, f.delete(ctx, row)
}

func (f *followers) readWithDamaged(ctx context.Context, condition string, args ...any) ([]followerRow, error) {
	query := f.store.query(ctx, `SELECT id, address, list, follower, created, confirmed > 0, cursor, checked
		FROM follower WHERE `+condition+` ORDER BY id`, args...)
	rows, err := query.Values(func(columns *sql.Rows, row *followerRow) error {
		var sealed []byte
		err := columns.Scan(&row.id, &row.addressHash, &row.listHash, &sealed, &row.created, &row.confirmed,
			&row.cursor, &row.checked)
		if err != nil {
			return err
		}

		encoded := f.store.unsealOrEmpty(row.id, "follower", sealed)
		if encoded == "" {
			return nil
		}

		row.Follower = &feedv1.Follower{}
		return protojson.Unmarshal([]byte(encoded), row.Follower)
	})

	return rows, wrap("read followers", err)
}

// delete is the only function that removes rows. A row's link keeps opening the other lists of its address, and the
// last row takes all links of the address with it.
func (f *followers) delete(ctx context.Context, rows ...followerRow) error {
	if len(rows) == 0 {
		return nil
	}

	var entries []erasurelist.Entry
	for _, row := range rows {
		if row.confirmed {
			entries = append(entries, erasurelist.Withdrawal(erasurelist.Follower, row.id))
		}
	}
	if err := f.erased.Add(entries...); err != nil {
		return wrap("list deleted followers", err)
	}

	now := f.clock()
	return wrap("delete followers", sqlq.Write(ctx, f.store.db, func(tx sqlq.Conn) error {
		for _, row := range rows {
			if err := tx.Exec(`DELETE FROM follower WHERE id = ?`, row.id); err != nil {
				return err
			}

			if !row.hasExpired(now) {
				err := tx.Exec(`INSERT OR IGNORE INTO follower_link (id, address, list, asked) VALUES (?, ?, ?, 0)`,
					row.id, row.addressHash, row.listHash)
				if err != nil {
					return err
				}
			}

			err := tx.Exec(`DELETE FROM follower_link
				WHERE address = ?1 AND NOT EXISTS (SELECT 1 FROM follower WHERE address = ?1)`, row.addressHash)
			if err != nil {
				return err
			}
		}
		return nil
	}))
}

// deleteAddress spares other spellings of the address, because anyone can enter one that a mail server does not know.
func (f *followers) deleteAddress(ctx context.Context, of followerRow) error {
	f.changing.Lock()
	defer f.changing.Unlock()

	rows, err := f.read(ctx, `address = ?`, of.addressHash)
	if err != nil {
		return err
	}
	return f.delete(ctx, slices.DeleteFunc(rows, func(row followerRow) bool { return row.Address != of.Address })...)
}

func (f *followers) deleteExpired(ctx context.Context) error {
	f.changing.Lock()
	defer f.changing.Unlock()

	expired, err := f.readWithDamaged(ctx, `confirmed = 0 AND created < ?`, f.clock().Add(-confirmWithin).Unix())
	if err != nil || len(expired) == 0 {
		return err
	}
	if err := f.delete(ctx, expired...); err != nil {
		return err
	}

	// A link also stands for the requests of the week after it, which then have a week of their own.
	return f.store.exec(ctx, "delete unused links", `DELETE FROM follower_link WHERE asked BETWEEN 1 AND ?`,
		f.clock().Add(-2*confirmWithin).Unix())
}

func (f *followers) seal(id string, follower *feedv1.Follower) ([]byte, error) {
	return f.store.seal(id, "follower", protojson.Format(follower))
}

func (f *followers) hash(purpose, text string) []byte {
	mac := hmac.New(sha256.New, f.store.key[:])
	mac.Write([]byte("follower " + purpose + " " + text))
	return mac.Sum(nil)
}
