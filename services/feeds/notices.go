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

	"tavolo/internal/storage/sqlq"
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

// unusualTokenUse identifies a subscription and a kind of unusual use of its token. It is the key for counting such
// uses.
type unusualTokenUse struct {
	subscriptionID string
	kind           feedv1.NoticeKind
}

// tokenMonitor watches for signs that a feed subscription's access token has leaked, such as a use from a new network.
// It counts these signs in memory, and stores them in batches as notices for the subscription's managers.
type tokenMonitor struct {
	db *sqlite.DB
	// networkHashKey is the HMAC key for hashing the IP ranges of clients, which are not stored in clear.
	networkHashKey []byte

	mu              sync.Mutex
	pendingCounts   map[unusualTokenUse]uint64
	pendingNetworks map[string]map[string]bool // hashed IP ranges not stored yet, by subscription id
}

// openTokenMonitor derives the key for hashing the IP ranges of clients from storeKey.
func openTokenMonitor(dir string, storeKey []byte) (*tokenMonitor, error) {
	mac := hmac.New(sha256.New, storeKey)
	mac.Write([]byte("networks"))

	n := &tokenMonitor{
		networkHashKey: mac.Sum(nil),
		pendingCounts:  map[unusualTokenUse]uint64{}, pendingNetworks: map[string]map[string]bool{},
	}
	var err error
	n.db, err = sqlite.Open(filepath.Join(dir, noticesFile), sqlite.Options{SecureDelete: true, Schema: noticesSchema})

	return n, err
}

// countUnusualUse keeps the count in memory until the next flush.
func (n *tokenMonitor) countUnusualUse(subscription string, kind feedv1.NoticeKind) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pendingCounts[unusualTokenUse{subscription, kind}]++
}

// recordNetwork keeps only a keyed hash of the network.
func (n *tokenMonitor) recordNetwork(subscription, network string) {
	if network == "" {
		return
	}

	mac := hmac.New(sha256.New, n.networkHashKey)
	mac.Write([]byte(subscription + " " + network))
	hash := string(mac.Sum(nil)[:networkHashBytes])

	n.mu.Lock()
	defer n.mu.Unlock()

	if n.pendingNetworks[subscription] == nil {
		n.pendingNetworks[subscription] = map[string]bool{}
	}
	n.pendingNetworks[subscription][hash] = true
}

// recordTokenUse records the network (IP range) from which a valid token was used, or the attempt to use a revoked or
// expired token. subscription and tokenErr are the results of looking up the token.
func (s *Service) recordTokenUse(subscription subscriptionInfo, network string, tokenErr error) {
	code := decider.CodeOf(tokenErr)
	switch {
	case tokenErr == nil:
		s.tokenMonitor.recordNetwork(subscription.id, network)
	case code == "feeds/token-revoked", code == "feeds/token-expired":
		s.tokenMonitor.countUnusualUse(subscription.id, feedv1.NoticeKind_NOTICE_KIND_AFTER_END)
	}
}

// recordRefusal records that the gateway rate-limited a request, so that the managers of the token's subscription get a
// notice. Revoked and expired subscriptions get the notice too.
func (s *Service) recordRefusal(ctx context.Context, request *feedv1.RefusedRequest) (*feedv1.RefusedResponse, error) {
	subscription, err := s.subscriptionByToken(ctx, request.Token)
	tokenLookupWorked := err == nil || subscriptionEnded(err) // false after a database error
	if subscription.id != "" && tokenLookupWorked {           // the id is empty for an unknown token
		s.tokenMonitor.countUnusualUse(subscription.id, feedv1.NoticeKind_NOTICE_KIND_TOO_FAST)
	}
	return &feedv1.RefusedResponse{}, nil
}

// flush stores the suspicious token uses since its last call as notices (warnings for a subscription's managers), and
// deletes expired notices. It also adds notices for new client networks and for unusually busy days. Each subscription
// has one token, and usesBySubscription counts the requests with that token since the last call.
func (n *tokenMonitor) flush(ctx context.Context, now time.Time, usesBySubscription map[string]tokenUses) error {
	n.mu.Lock()
	noticeCounts, networks := n.pendingCounts, n.pendingNetworks
	n.pendingCounts, n.pendingNetworks = map[unusualTokenUse]uint64{}, map[string]map[string]bool{}
	n.mu.Unlock()

	if len(noticeCounts) == 0 && len(networks) == 0 && len(usesBySubscription) == 0 {
		return nil
	}

	day := now.Unix() / secondsPerDay
	return sqlq.Write(ctx, n.db, func(tx sqlq.Conn) error {
		for id, hashes := range networks {
			for hash := range hashes {
				isNew, err := storeNetwork(tx, id, hash)
				if err != nil {
					return err
				}
				if isNew {
					noticeCounts[unusualTokenUse{id, feedv1.NoticeKind_NOTICE_KIND_NEW_NETWORK}]++
				}
			}
		}

		for id, uses := range usesBySubscription {
			dayBecameBusy, err := addDailyUses(tx, id, day, uses.count)
			if err != nil {
				return err
			}
			if dayBecameBusy {
				noticeCounts[unusualTokenUse{id, feedv1.NoticeKind_NOTICE_KIND_MANY_USES}]++
			}
		}

		for use, times := range noticeCounts {
			err := tx.Exec(`INSERT INTO notice (subscription, day, kind, at, times) VALUES (?, ?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET times = times + excluded.times`,
				use.subscriptionID, day, int64(use.kind), now.Truncate(time.Hour).Unix(), int64(times))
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

// A subscription's first network does not count as new.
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

func (n *tokenMonitor) list(ctx context.Context, subscription string) ([]*feedv1.Notice, error) {
	rows := sqlq.Read(ctx, n.db).Query(`SELECT kind, at, times FROM notice
		WHERE subscription = ? ORDER BY day DESC, kind LIMIT ?`, subscription, maxNotices)
	newestFirst, err := sqlq.Messages(rows, func(row *sql.Rows, notice *feedv1.Notice) error {
		return row.Scan(&notice.Kind, sqlq.Time(&notice.At), &notice.Times)
	})
	return newestFirst, wrap("list notices", err)
}
