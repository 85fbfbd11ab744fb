package feeds

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"errors"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The service records unusual uses of a token for those who manage the subscription.
// It blocks nothing because of them. The records are in a separate database that may
// be lost: then the next network of each token counts as its first.

const noticesFile = "notices.db"

const noticesSchema = `
-- Networks that a token was used from, as keyed hashes.
CREATE TABLE network (
	subscription TEXT NOT NULL,
	hash         BLOB NOT NULL,
	PRIMARY KEY (subscription, hash)
) STRICT, WITHOUT ROWID;

CREATE TABLE day (
	subscription TEXT NOT NULL,
	day          INTEGER NOT NULL,  -- Unix days
	uses         INTEGER NOT NULL,
	PRIMARY KEY (subscription, day)
) STRICT, WITHOUT ROWID;

CREATE TABLE notice (
	subscription TEXT NOT NULL,
	day          INTEGER NOT NULL,
	kind         INTEGER NOT NULL,  -- tavolo.feed.v1.NoticeKind
	at           INTEGER NOT NULL,  -- Unix seconds, to the hour
	times        INTEGER NOT NULL,
	PRIMARY KEY (subscription, day, kind)
) STRICT, WITHOUT ROWID;
`

const (
	// A day has many uses if they are at least manyUsesFactor those of the busiest earlier day, and at least manyUsesMinimum.
	manyUsesFactor, manyUsesMinimum = 10, 1000
	// maxNotices is how many notices of a subscription are listed.
	// noticeRetentionDays is how many days notices and daily counts are kept.
	maxNotices, noticeRetentionDays = 100, 366
	// networkHashBytes is how many bytes of a network's hash are stored: enough to distinguish a few thousand networks.
	networkHashBytes = 8
	// maxNetworks is how many networks are stored per subscription. Further ones count as new each time.
	maxNetworks   = 1000
	secondsPerDay = 24 * 60 * 60
)

// unusualUse is a kind of unusual use of a subscription.
type unusualUse struct {
	subscription string
	kind         feedv1.NoticeKind
}

// notices records unusual uses.
type notices struct {
	db  *sqlite.DB
	key []byte

	mu       sync.Mutex
	pending  map[unusualUse]uint64      // number of unusual uses not written yet
	networks map[string]map[string]bool // networks used since the last write, by subscription and hash
}

func openNotices(dir string, key []byte) (*notices, error) {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("networks"))
	n := &notices{key: mac.Sum(nil), pending: map[unusualUse]uint64{}, networks: map[string]map[string]bool{}}
	var err error
	n.db, err = sqlite.Open(filepath.Join(dir, noticesFile), sqlite.Options{SecureDelete: true, Schema: noticesSchema})
	return n, err
}

// note counts an unusual use.
func (n *notices) note(subscription string, kind feedv1.NoticeKind) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pending[unusualUse{subscription, kind}]++
}

// used records a use from a network in the form of feed.Network. It stores only a keyed hash of the network.
func (n *notices) used(subscription, network string) {
	if network == "" {
		return
	}

	mac := hmac.New(sha256.New, n.key)
	mac.Write([]byte(subscription + " " + network))
	hash := string(mac.Sum(nil)[:networkHashBytes])

	n.mu.Lock()
	defer n.mu.Unlock()

	if n.networks[subscription] == nil {
		n.networks[subscription] = map[string]bool{}
	}

	n.networks[subscription][hash] = true
}

// recordTokenUse records from which network a token was used, or that
// it was used after its end. err is the result of findReader.
func (s *Service) recordTokenUse(r reader, network string, err error) {
	switch decider.CodeOf(err) {
	case "feeds/token-revoked", "feeds/token-expired":
		s.notices.note(r.id, feedv1.NoticeKind_NOTICE_KIND_AFTER_END)
	case "":
		if err == nil {
			s.notices.used(r.id, network)
		}
	}
}

// recordRefusal records that the gateway rejected a token because of too many requests.
func (s *Service) recordRefusal(ctx context.Context, q *feedv1.RefusedRequest) (*feedv1.RefusedResponse, error) {
	r, err := s.findReader(ctx, `token = ?`, q.Token)
	if r.id != "" && (err == nil || subscriptionEnded(err)) {
		s.notices.note(r.id, feedv1.NoticeKind_NOTICE_KIND_TOO_FAST)
	}
	return &feedv1.RefusedResponse{}, nil
}

// write stores the pending notices. used has the uses of each token since the last write.
func (n *notices) write(ctx context.Context, now time.Time, used map[string]tokenUses) error {
	n.mu.Lock()
	waits, from := n.pending, n.networks
	n.pending, n.networks = map[unusualUse]uint64{}, map[string]map[string]bool{}
	n.mu.Unlock()

	if len(waits) == 0 && len(from) == 0 && len(used) == 0 {
		return nil
	}

	day := now.Unix() / secondsPerDay
	return n.db.Write(ctx, func(tx *sql.Tx) error {
		for id, hashes := range from {
			for hash := range hashes {
				fresh, err := newNetwork(ctx, tx, id, hash)
				if err != nil {
					return err
				}
				if fresh {
					waits[unusualUse{id, feedv1.NoticeKind_NOTICE_KIND_NEW_NETWORK}]++
				}
			}
		}

		for id, u := range used {
			many, err := manyUses(ctx, tx, id, day, u.times)
			if err != nil {
				return err
			}
			if many {
				waits[unusualUse{id, feedv1.NoticeKind_NOTICE_KIND_MANY_USES}]++
			}
		}

		for o, times := range waits {
			_, err := tx.ExecContext(ctx, `INSERT INTO notice (subscription, day, kind, at, times) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET times = times + excluded.times`,
				o.subscription, day, int64(o.kind), now.Truncate(time.Hour).Unix(), int64(times))
			if err != nil {
				return err
			}
		}

		for _, table := range []string{"notice", "day"} {
			if _, err := tx.ExecContext(ctx, `DELETE FROM `+table+` WHERE day < ?`, day-noticeRetentionDays); err != nil {
				return err
			}
		}

		return nil
	})
}

// newNetwork stores a network and reports whether it is new.
// The first network of a subscription does not count as new.
func newNetwork(ctx context.Context, tx *sql.Tx, id, hash string) (bool, error) {
	var known, this int
	err := tx.QueryRowContext(ctx, `SELECT count(*), count(*) FILTER (WHERE hash = ?) FROM network WHERE subscription = ?`, []byte(hash), id).Scan(&known, &this)
	if err != nil || this > 0 {
		return false, err
	}

	if known < maxNetworks {
		_, err = tx.ExecContext(ctx, `INSERT INTO network (subscription, hash) VALUES (?, ?)`, id, []byte(hash))
	}

	return known > 0, err
}

// manyUses adds uses to a day's count and reports whether this made them unusually many. The first day has no
// earlier one to compare with.
func manyUses(ctx context.Context, tx *sql.Tx, id string, day int64, times uint64) (bool, error) {
	var busiest, today sql.NullInt64
	err := tx.QueryRowContext(ctx, `SELECT max(uses) FILTER (WHERE day < ?), max(uses) FILTER (WHERE day = ?) FROM day WHERE subscription = ?`, day, day, id).Scan(&busiest, &today)
	if err != nil {
		return false, err
	}

	if _, err := tx.ExecContext(ctx, `INSERT INTO day (subscription, day, uses) VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET uses = uses + excluded.uses`, id, day, int64(times)); err != nil {
		return false, err
	}

	limit := max(manyUsesFactor*busiest.Int64, manyUsesMinimum)
	return busiest.Valid && today.Int64 < limit && today.Int64+int64(times) >= limit, nil
}

// list returns the notices of a subscription, newest first.
func (n *notices) list(ctx context.Context, subscription string) (all []*feedv1.Notice, err error) {
	rows, err := n.db.Read().QueryContext(
		ctx, `SELECT kind, at, times FROM notice WHERE subscription = ? ORDER BY day DESC, kind LIMIT ?`, subscription,
		maxNotices,
	)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		var kind int32
		var at, times int64
		if err := rows.Scan(&kind, &at, &times); err != nil {
			return nil, err
		}
		all = append(all, &feedv1.Notice{Kind: feedv1.NoticeKind(kind), At: timestamppb.New(time.Unix(at, 0)), Times: uint64(times)})
	}

	return all, rows.Err()
}
