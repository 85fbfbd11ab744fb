package feeds

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	_ "embed"
	"path/filepath"
	"sync"
	"time"

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// A notice tells the managers of a subscription about an unusual use of its token, such as a use from a new network.
// Nothing is blocked because of a notice. Notices are in a separate database that need not be backed up; if it is lost,
// the next network of each token counts as its first.

const noticesFile = "notices.db"

//go:embed notices.sql
var noticesSchema string

const (
	// manyUsesFactor and manyUsesMinimum define an unusually busy day: it has at least manyUsesMinimum uses, and
	// manyUsesFactor times as many as any earlier day.
	manyUsesFactor, manyUsesMinimum = 10, 1000
	// maxNotices is how many notices of unusual token use are listed for a subscription.
	maxNotices = 100
	// noticeRetentionDays is how many days notices and daily use counts are kept.
	noticeRetentionDays = 366
	// networkHashBytes is how many bytes of the hash of a client's network (IP range) are stored. That is enough to
	// distinguish a few thousand networks.
	networkHashBytes = 8
	// maxNetworks is how many client networks (IP ranges) are stored per subscription. Any further network is reported
	// as new each time it is used.
	maxNetworks   = 1000
	secondsPerDay = 24 * 60 * 60
)

// unusualUse identifies a subscription and a kind of unusual use of its token. It is the key for counting such uses.
type unusualUse struct {
	subscription string
	kind         feedv1.NoticeKind
}

// notices collects unusual uses of tokens in memory, and stores them in batches.
type notices struct {
	db *sqlite.DB
	// key is the HMAC key for the hashes of networks.
	key []byte

	mu            sync.Mutex
	pendingCounts map[unusualUse]uint64      // number of unusual uses not written yet
	networks      map[string]map[string]bool // networks used since the last write, by subscription and hash
}

// openNotices opens the database of unusual token uses. It derives the key for hashing client networks from storeKey.
func openNotices(dir string, storeKey []byte) (*notices, error) {
	mac := hmac.New(sha256.New, storeKey)
	mac.Write([]byte("networks"))

	n := &notices{key: mac.Sum(nil), pendingCounts: map[unusualUse]uint64{}, networks: map[string]map[string]bool{}}
	var err error
	n.db, err = sqlite.Open(filepath.Join(dir, noticesFile), sqlite.Options{SecureDelete: true, Schema: noticesSchema})

	return n, err
}

// count records one unusual use of a subscription's token. The next call of write stores it.
func (n *notices) count(subscription string, kind feedv1.NoticeKind) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pendingCounts[unusualUse{subscription, kind}]++
}

// recordNetwork records that a subscription's token was used from a network, that is, an IP range such as 203.0.0.0/16.
// It keeps only a keyed hash of the network.
func (n *notices) recordNetwork(subscription, network string) {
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

// recordTokenUse records the network (IP range) from which a valid token was used, or the attempt to use a revoked or
// expired token. reader and tokenErr are the results of looking up the token.
func (s *Service) recordTokenUse(reader reader, network string, tokenErr error) {
	code := decider.CodeOf(tokenErr)
	switch {
	case tokenErr == nil:
		s.notices.recordNetwork(reader.id, network)
	case code == "feeds/token-revoked", code == "feeds/token-expired":
		s.notices.count(reader.id, feedv1.NoticeKind_NOTICE_KIND_AFTER_END)
	}
}

// recordRefusal records that the gateway rejected a token because of too many requests.
func (s *Service) recordRefusal(ctx context.Context, request *feedv1.RefusedRequest) (*feedv1.RefusedResponse, error) {
	reader, err := s.readerByToken(ctx, request.Token)
	isValidOrEnded := err == nil || subscriptionEnded(err)
	if reader.id != "" && isValidOrEnded { // the id is empty for an unknown token
		s.notices.count(reader.id, feedv1.NoticeKind_NOTICE_KIND_TOO_FAST)
	}
	return &feedv1.RefusedResponse{}, nil
}

// write stores the notices of unusual token use that were collected since its last call, and deletes expired notices.
// It adds notices for new client networks and for unusually busy days. usesBySubscription has all token uses since the
// last call.
func (n *notices) write(ctx context.Context, now time.Time, usesBySubscription map[string]tokenUses) error {
	n.mu.Lock()
	noticeCounts, networks := n.pendingCounts, n.networks
	n.pendingCounts, n.networks = map[unusualUse]uint64{}, map[string]map[string]bool{}
	n.mu.Unlock()

	if len(noticeCounts) == 0 && len(networks) == 0 && len(usesBySubscription) == 0 {
		return nil
	}

	day := now.Unix() / secondsPerDay // days since 1970
	return sqlq.Write(ctx, n.db, func(tx sqlq.Conn) error {
		for id, hashes := range networks {
			for hash := range hashes {
				isNew, err := storeNetwork(tx, id, hash)
				if err != nil {
					return err
				}
				if isNew {
					noticeCounts[unusualUse{id, feedv1.NoticeKind_NOTICE_KIND_NEW_NETWORK}]++
				}
			}
		}

		for id, uses := range usesBySubscription {
			becameUnusual, err := addDailyUses(tx, id, day, uses.count)
			if err != nil {
				return err
			}
			if becameUnusual {
				noticeCounts[unusualUse{id, feedv1.NoticeKind_NOTICE_KIND_MANY_USES}]++
			}
		}

		for use, times := range noticeCounts {
			err := tx.Exec(`INSERT INTO notice (subscription, day, kind, at, times) VALUES (?, ?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET times = times + excluded.times`,
				use.subscription, day, int64(use.kind), now.Truncate(time.Hour).Unix(), int64(times))
			if err != nil {
				return err
			}
		}

		for _, table := range []string{"notice", "day"} {
			if err := tx.Exec(`DELETE FROM `+table+` WHERE day < ?`, day-noticeRetentionDays); err != nil {
				return err
			}
		}

		return nil
	})
}

// storeNetwork stores the hash of a client's network (IP range) for a subscription, and reports whether the network is
// new. A subscription's first network does not count as new.
func storeNetwork(tx sqlq.Conn, subscriptionID, hash string) (bool, error) {
	var storedCount, matchCount int
	const query = `SELECT count(*), count(*) FILTER (WHERE hash = ?) FROM network WHERE subscription = ?`
	err := tx.Query(query, []byte(hash), subscriptionID).Scan(&storedCount, &matchCount)
	if err != nil || matchCount > 0 {
		return false, err
	}

	if storedCount < maxNetworks {
		err = tx.Exec(`INSERT INTO network (subscription, hash) VALUES (?, ?)`, subscriptionID, []byte(hash))
	}

	return storedCount > 0, err
}

// addDailyUses adds newUses to a subscription's count of token uses for a day. It reports whether this addition has
// made the day unusually busy. It returns false on the subscription's first day, because there is nothing to compare
// with.
func addDailyUses(tx sqlq.Conn, subscriptionID string, day int64, newUses uint64) (bool, error) {
	var busiestEarlierDay, earlierToday sql.NullInt64
	err := tx.Query(`SELECT max(uses) FILTER (WHERE day < ?), max(uses) FILTER (WHERE day = ?)
		FROM day WHERE subscription = ?`, day, day, subscriptionID).Scan(&busiestEarlierDay, &earlierToday)
	if err != nil {
		return false, err
	}

	err = tx.Exec(`INSERT INTO day (subscription, day, uses) VALUES (?, ?, ?)
		ON CONFLICT DO UPDATE SET uses = uses + excluded.uses`, subscriptionID, day, int64(newUses))
	if err != nil {
		return false, err
	}

	threshold := max(manyUsesFactor*busiestEarlierDay.Int64, manyUsesMinimum)
	crossedThreshold := earlierToday.Int64 < threshold && earlierToday.Int64+int64(newUses) >= threshold
	return busiestEarlierDay.Valid && crossedThreshold, nil
}

// list returns the notices of a subscription, newest first.
func (n *notices) list(ctx context.Context, subscription string) ([]*feedv1.Notice, error) {
	rows := sqlq.Read(ctx, n.db).Query(`SELECT kind, at, times FROM notice
		WHERE subscription = ? ORDER BY day DESC, kind LIMIT ?`, subscription, maxNotices)
	newestFirst, err := sqlq.Messages(rows, func(row *sql.Rows, notice *feedv1.Notice) error {
		return row.Scan(&notice.Kind, sqlq.Time(&notice.At), &notice.Times)
	})
	return newestFirst, wrap("list notices", err)
}
