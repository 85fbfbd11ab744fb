package people

import (
	"context"
	"crypto/hmac"
	"database/sql"
	"encoding/base64"
	"errors"
	"log/slog"
	"net/http"
	"net/mail"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"golang.org/x/time/rate"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/outside"
	"tavolo/pkg/vault"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// People can get news by e-mail or as browser notifications,
// if they ask for it. The messages do not contain the topic.
//
//	/me ──people.news──► a way (encrypted address) ──e-mail with a link──► confirmed
//	views ──query.get_initiative──► tidings ──► those not sent yet ──► one message ──► marked as told
//	      ──query.get_own_ballots─┘ for secret votes
//
// Each tiding is sent once on each way, even if the program is killed: it is marked as told on disk just before the
// last bytes of the message are sent. If the server then rejects the message, the mark is removed and the tiding is
// sent later. If the outcome is unknown, the tiding is not sent again.

// newsSchema of accounts.db. The tables are created if they are missing.
const newsSchema = `
CREATE TABLE IF NOT EXISTS way (
	id        TEXT PRIMARY KEY,     -- UUIDv7
	account   TEXT NOT NULL REFERENCES account (id),
	browser   INTEGER NOT NULL,     -- 1: a browser; 0: an e-mail address
	address   BLOB NOT NULL,        -- sealed
	language  TEXT NOT NULL,
	asked     INTEGER NOT NULL,     -- 1: the letter that asks whether it is right was sent
	confirmed INTEGER NOT NULL,     -- 0: not yet
	primed    INTEGER NOT NULL,     -- 1: what was there before is known, and is not told
	told      INTEGER NOT NULL,     -- when the last message left
	failures  INTEGER NOT NULL,
	created   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS way_by_account ON way (account);

CREATE TABLE IF NOT EXISTS tiding (
	way   TEXT NOT NULL REFERENCES way (id) ON DELETE CASCADE,
	key   TEXT NOT NULL,            -- kind, id of the meeting or vote, time
	until INTEGER NOT NULL,
	told  INTEGER NOT NULL,         -- 0: waits
	PRIMARY KEY (way, key)
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS push_key (
	only    INTEGER PRIMARY KEY CHECK (only = 1),
	public  TEXT NOT NULL,
	private BLOB NOT NULL           -- sealed
) STRICT;
`

const (
	// newsInterval is how often the service checks for news. All news of one interval go into one message.
	newsInterval = 5 * time.Minute
	// minMessageInterval is the minimum time between two messages, unless something is urgent.
	minMessageInterval = 6 * time.Hour
	// maxChannels is the maximum number of ways per person.
	maxChannels = 8
	// confirmationsPerHour and confirmationBurst limit how often a person can request
	// confirmation e-mails, which may go to other people's addresses.
	confirmationsPerHour, confirmationBurst = 2, 5
	// unconfirmedLifetime is after how long an unconfirmed address is deleted.
	unconfirmedLifetime = 3 * 24 * time.Hour
	// maxFailures is how often in a row a mail server may report an unknown recipient before the address is deleted.
	maxFailures = 5
	// maxMailBytes is the maximum length of an address (RFC 5321, section 4.5.3.1.3).
	maxMailBytes = 254
	// tokenMACBytes is the length in bytes of the MAC in a link.
	tokenMACBytes = 16
)

// news sends people their news. It is safe for concurrent use.
type news struct {
	a      *accounts
	nc     *nats.Conn
	log    *slog.Logger
	mail   *Mail
	base   string
	push   pusher
	every  time.Duration
	wake   chan struct{}
	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup

	deliveries  deliveries
	surveys     deliveries // of invitations to questionnaires
	wakeSurveys chan struct{}

	mu   sync.Mutex // guards the fields below
	asks map[string]*rate.Limiter
}

func openNews(o Options, a *accounts, log *slog.Logger) (*news, error) {
	if err := a.db.Write(context.Background(), func(tx *sql.Tx) error { _, err := tx.Exec(newsSchema + surveySchema); return err }); err != nil {
		return nil, err
	}

	n := &news{
		a: a, nc: o.Conn, log: log, mail: o.Mail, base: strings.TrimRight(o.PublicURL, "/"), every: o.NewsInterval,
		wake: make(chan struct{}, 1), wakeSurveys: make(chan struct{}, 1), asks: map[string]*rate.Limiter{},
	}
	if n.every == 0 {
		n.every = newsInterval
	}

	n.deliveries.every, n.surveys.every = n.every, n.every
	n.ctx, n.cancel = context.WithCancel(context.Background())
	if strings.HasPrefix(n.base, "https://") || o.Loopback { // browsers offer push notifications only on https pages
		n.push = pusher{loopback: o.Loopback, post: outside.NewClient(o.Loopback, decider.Refuse("account/browser-malformed"))}
		if err := n.pushKey(); err != nil {
			return nil, err
		}
	}

	return n, nil
}

func (n *news) endpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.news": typedHandler(n.channels), "people.news_link": typedHandler(n.link),
		"people.invite_organisations": typedHandler(n.inviteOrganisations),
	}
}

// start starts the regular checks for news and for invitations. Without a mail server, the addresses of organisations are
// still deleted in time.
func (n *news) start() {
	if n.mail != nil || n.push.post != nil {
		n.repeat(n.wake, n.sendAll, "people: not everybody could be told what is new; tried again in a moment")
	}
	n.repeat(n.wakeSurveys, n.sendSurveys, "people: some invitations to a questionnaire were not sent; tried again later")
}

// repeat runs a check now, regularly, and when it is woken. It logs the warning if the check fails.
func (n *news) repeat(wake chan struct{}, check func(context.Context) error, warning string) {
	n.work.Go(func() {
		for tick := time.NewTicker(n.every); ; {
			if err := check(n.ctx); err != nil && n.ctx.Err() == nil {
				n.log.Warn(warning, "error", err)
			}
			select {
			case <-n.ctx.Done():
				tick.Stop()
				return
			case <-tick.C:
			case <-wake:
			}
		}
	})
}

func (n *news) stop() {
	n.cancel()
	n.work.Wait()
	if n.push.post != nil {
		n.push.post.(*http.Client).CloseIdleConnections()
	}
}

func (n *news) nudge()        { wakeUp(n.wake) }
func (n *news) nudgeSurveys() { wakeUp(n.wakeSurveys) }

func wakeUp(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// channels adds or ends a way to notify a person, if requested, and returns all of them.
//
// Refusals: account/mail-malformed, account/browser-malformed, account/news-unavailable, account/news-too-many,
// account/news-too-fast.
func (n *news) channels(ctx context.Context, q *peoplev1.NewsRequest) (*apiv1.NewsView, error) {
	if !isUUID(q.Account) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	if q.Stop != "" {
		if err := n.forget(ctx, `id = ? AND account = ?`, q.Stop, q.Account); err != nil {
			return nil, err
		}
	}

	if q.Ask != nil {
		if err := n.add(ctx, q.Account, q.Ask); err != nil {
			return nil, err
		}
		n.nudge()
	}

	view := &apiv1.NewsView{Mail: n.mail != nil, PushKey: n.push.public}
	err := each(ctx, n.a.db.Read(), func(rows *sql.Rows) error {
		w := &apiv1.NewsWay{}
		var browser bool
		var address []byte

		var confirmed, created int64
		if err := rows.Scan(&w.Id, &browser, &address, &confirmed, &created); err != nil {
			return err
		}

		w.Waits, w.Since = confirmed == 0, timestamppb.New(time.Unix(created, 0))
		if !browser {
			text, err := n.a.decrypt(q.Account, "way", address)
			if err != nil {
				return err
			}
			if w.Mail = maskAddress(text); q.Whole {
				w.Mail = text
			}
		}

		view.Ways = append(view.Ways, w)
		return nil
	}, `SELECT id, browser, address, confirmed, created FROM way WHERE account = ? ORDER BY id`, q.Account)

	return view, err
}

// maskAddress masks an address so that its owner recognizes it, and others who see the screen learn little.
func maskAddress(address string) string {
	name, host, _ := strings.Cut(address, "@")
	for _, first := range name {
		return string(first) + "…@" + host
	}
	return "…@" + host
}

func (n *news) add(ctx context.Context, account string, q *apiv1.AskForNewsRequest) error {
	address, browser := strings.TrimSpace(q.Mail), q.Browser != nil
	switch {
	case browser && n.push.post == nil, !browser && n.mail == nil:
		return decider.Refuse("account/news-unavailable")
	case browser:
		var err error
		if address, err = n.push.address(q.Browser); err != nil {
			return err
		}
	default:
		is, err := mail.ParseAddress(address)
		if err != nil || is.Address != address || len(address) > maxMailBytes ||
			!strings.Contains(address[strings.LastIndex(address, "@"):], ".") && !n.push.loopback {
			return decider.Refuse("account/mail-malformed")
		}
		if !n.allowConfirmation(account) {
			return decider.Refuse("account/news-too-fast")
		}
	}

	sealed, err := n.a.encrypt(account, "way", address)
	if err != nil {
		return err
	}

	if browser && q.Renews != "" {
		return n.renew(ctx, account, q.Renews, sealed)
	}

	language, now := q.Language, n.a.now().Unix()
	if !isLanguage(language) {
		language = catalogue.Italian
	}

	confirmed := int64(0)
	if browser { // the person has just confirmed the notifications in the browser
		confirmed = now
	}

	return n.a.db.Write(ctx, func(tx *sql.Tx) error {
		var same []string
		all := 0

		err := each(ctx, tx, func(rows *sql.Rows) error {
			var id string
			var kept []byte
			if err := rows.Scan(&id, &kept); err != nil {
				return err
			}

			all++
			if before, err := n.a.decrypt(account, "way", kept); err == nil && (before == address || browser &&
				sameBrowser(before, address)) {
				same = append(same, id)
			}

			return nil
		}, `SELECT id, address FROM way WHERE account = ?`, account)
		if err != nil {
			return err
		}

		if all-len(same) >= maxChannels {
			return decider.Refuse("account/news-too-many")
		}

		for _, id := range same { // a repeated request sends the confirmation link again
			n.deliveries.clearFailures(id)
			if _, err := tx.Exec(
				`UPDATE way SET address = ?, language = ?, asked = CASE confirmed WHEN 0 THEN 0 ELSE asked END WHERE id = ?`,
				sealed, language, id,
			); err != nil {
				return err
			}
		}

		if len(same) > 0 {
			return nil
		}

		_, err = tx.Exec(`INSERT INTO way (id, account, browser, address, language, asked, confirmed, primed, told, failures, created) VALUES (?, ?, ?, ?, ?, 0, ?, 0, 0, 0, ?)`,
			uuid.Must(uuid.NewV7()).String(), account, browser, sealed, language, confirmed, now)
		return err
	})
}

func isLanguage(language string) bool {
	for _, l := range catalogue.Languages() {
		if l == language {
			return true
		}
	}
	return false
}

func (n *news) allowConfirmation(account string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.asks[account] == nil {
		n.asks[account] = rate.NewLimiter(rate.Every(time.Hour/confirmationsPerHour), confirmationBurst)
	}
	return n.asks[account].Allow()
}

// forget deletes ways with their addresses and the record of what was sent.
func (n *news) forget(ctx context.Context, where string, args ...any) error {
	return n.a.db.Write(ctx, func(tx *sql.Tx) error {
		if _, err := tx.Exec(`DELETE FROM tiding WHERE way IN (SELECT id FROM way WHERE `+where+`)`, args...); err != nil {
			return err
		}
		_, err := tx.Exec(`DELETE FROM way WHERE `+where, args...)
		return err
	})
}

// token returns the part of a link that identifies a way: its id and a MAC. Nothing about it is stored.
func (n *news) token(id string) string {
	raw, err := uuid.Parse(id)
	if err != nil {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(
		append(raw[:], vault.BlindIndex(n.a.keys.index, "", "news", id)[:tokenMACBytes]...),
	)
}

// link handles a link from an e-mail: it confirms or ends the way, and returns its state.
func (n *news) link(ctx context.Context, q *peoplev1.NewsLinkRequest) (*peoplev1.NewsLinkResponse, error) {
	resp := &peoplev1.NewsLinkResponse{}
	raw, err := base64.RawURLEncoding.DecodeString(q.Token)
	if err != nil || len(raw) != len(uuid.UUID{})+tokenMACBytes {
		return resp, nil
	}

	id := uuid.UUID(raw[:len(uuid.UUID{})]).String()
	if !hmac.Equal([]byte(n.token(id)), []byte(q.Token)) {
		return resp, nil
	}

	switch {
	case q.Stop:
		err = n.forget(ctx, `id = ?`, id)
	case q.Confirm:
		err = n.a.db.Write(ctx, func(tx *sql.Tx) error {
			_, err := tx.Exec(`UPDATE way SET confirmed = ? WHERE id = ? AND confirmed = 0`, n.a.now().Unix(), id)
			return err
		})
		n.nudge()
	}

	if err != nil {
		return nil, err
	}

	err = n.a.db.Read().QueryRowContext(ctx, `SELECT confirmed > 0 FROM way WHERE id = ?`, id).Scan(&resp.Confirmed)
	if errors.Is(err, sql.ErrNoRows) {
		resp.Known, err = n.organisationLink(ctx, id, q.Stop)
		resp.Confirmed = resp.Known
		return resp, err
	}

	resp.Known = err == nil
	return resp, err
}
