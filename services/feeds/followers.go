package feeds

import (
	"context"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"uuid"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/catalogue"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Anyone can enter anyone's address, so these limits protect strangers' mailboxes and the mail server's reputation.
const (
	// confirmWithin is how long an unconfirmed request is kept.
	confirmWithin = 7 * 24 * time.Hour
	// maxUnansweredPerWeek limits the requests to confirm that one address gets while its owner confirms none.
	maxUnansweredPerWeek = 3
	// maxListsPerAddress limits the confirmed lists, and separately the waiting ones.
	maxListsPerAddress = 20
	maxFollowers       = 20_000

	maxRequestsPerHour, maxRequestsPerHourAndNetwork = 200, 20

	// maxAddressBytes is from RFC 5321, section 4.5.3.1.3.
	maxAddressBytes = 254
)

// followers stores the addresses that get summaries by e-mail.
type followers struct {
	erased *erasurelist.Writer
	store  *store
	nc     *nats.Conn
	hold   outgoing.Hold
	clock  func() time.Time
	// wake is signalled when a message is due.
	wake chan struct{}
	// changing is held from reading rows until changing them.
	changing sync.Mutex
	// nextAttempts saves writing a message that the mail queue would not take yet. Only the sender's goroutine uses it.
	nextAttempts map[string]time.Time

	mu                sync.Mutex
	hour              time.Time
	requests          int
	requestsByNetwork map[string]int
}

func newFollowers(store *store, list *erasurelist.Writer, nc *nats.Conn, hold outgoing.Hold, clock func() time.Time) *followers {
	return &followers{store: store, erased: list, nc: nc, hold: hold, clock: clock, wake: make(chan struct{}, 1)}
}

// add stores a request for a list, which waits for confirmation. Its response does not reveal whether the address is
// known, or has reached a limit.
func (f *followers) add(ctx context.Context, request *feedv1.FollowRequest) (*feedv1.FollowResponse, error) {
	mailServer, err := bus.Call(ctx, f.nc, peoplecall.MailAvailable, &peoplev1.MailAvailableRequest{})
	if err != nil {
		return nil, err
	}
	if !mailServer.Available {
		return nil, decider.Refuse("account/news-unavailable")
	}
	if err := checkFollower(request.GetFollower()); err != nil {
		return nil, err
	}
	if !f.allowRequest(request.Network) {
		return nil, decider.Refuse("feeds/follow-too-fast")
	}

	if err := f.storeRequest(ctx, request.Follower); err != nil {
		return nil, err
	}
	signal(f.wake)

	delivery := health.Mail{
		Sent: mailServer.SentAt.AsTime(), Failed: mailServer.FailedAt.AsTime(), UnknownRecipients: int(mailServer.UnknownRecipients),
	}
	return &feedv1.FollowResponse{MailDelayed: delivery.IsDown() || f.hold.Err() != nil}, nil
}

// storeRequest renews a waiting request for the same list. If too many lists wait, it only makes another request to
// confirm due, whose page says so.
func (f *followers) storeRequest(ctx context.Context, follower *feedv1.Follower) error {
	f.changing.Lock()
	defer f.changing.Unlock()

	address, now := foldCase(follower.Address), f.clock().Unix()
	addressHash := f.hash("address", address)
	listHash := f.hash("list", address+" "+publiclist.Address(follower.Filter, ""))

	return sqlq.Write(ctx, f.store.db, func(tx sqlq.Conn) error {
		var all, waiting int
		var id string
		err := tx.Query(`SELECT (SELECT count(*) FROM follower), count(*), coalesce(max(id) FILTER (WHERE list = ?), '')
			FROM follower WHERE address = ? AND confirmed = 0`, listHash, addressHash).Scan(&all, &waiting, &id)
		switch {
		case err != nil:
			return wrap("count followers", err)
		case all >= maxFollowers:
			return decider.Refuse("feeds/followers-full")
		case id == "" && waiting >= maxListsPerAddress:
			return tx.Exec(`UPDATE follower SET due = ? WHERE address = ? AND confirmed = 0`, now, addressHash)
		case id == "":
			id = uuid.NewV7().String()
		}

		sealed, err := f.seal(id, follower)
		if err != nil {
			return err
		}
		return tx.Exec(`INSERT OR REPLACE INTO follower (id, address, list, follower, created, confirmed, due, cursor, checked)
			VALUES (?1, ?2, ?3, ?4, ?5, 0, ?5, 0, 0)`, id, addressHash, listHash, sealed, now)
	})
}

// foldCase lowers only ASCII letters. Unicode also lowers İ to i, and the owner of a domain with İ would get a link to
// another person's lists.
func foldCase(address string) string {
	return strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII {
			return r
		}
		return unicode.ToLower(r)
	}, address)
}

func checkFollower(follower *feedv1.Follower) error {
	switch {
	case !isMailAddress(follower.GetAddress()):
		return decider.Refuse("account/mail-malformed")
	case follower.Filter == nil, !slices.Contains(catalogue.Languages(), follower.Language),
		follower.Frequency != feedv1.Frequency_FREQUENCY_WEEKLY && follower.Frequency != feedv1.Frequency_FREQUENCY_MONTHLY:
		return decider.Refuse("feeds/scope-malformed")
	}

	return nil
}

func isMailAddress(text string) bool {
	parsed, err := mail.ParseAddress(text)
	domain := text[strings.LastIndex(text, "@")+1:]
	return err == nil && parsed.Address == text && len(text) <= maxAddressBytes && strings.Contains(domain, ".")
}

func (f *followers) allowRequest(network string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	if hour := f.clock().Truncate(time.Hour); !hour.Equal(f.hour) {
		f.hour, f.requests, f.requestsByNetwork = hour, 0, map[string]int{}
	}
	if f.requests >= maxRequestsPerHour || f.requestsByNetwork[network] >= maxRequestsPerHourAndNetwork {
		return false
	}

	f.requests++
	f.requestsByNetwork[network]++
	return true
}
