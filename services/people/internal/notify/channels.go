package notify

import (
	"context"
	"database/sql"
	"fmt"
	"net/mail"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// maxChannels is the maximum number of e-mail addresses and browsers at which one person receives notifications.
	maxChannels = 8
	// confirmationsPerHour and confirmationBurst limit how often a person can request confirmation e-mails, because the
	// person could enter other people's addresses.
	confirmationsPerHour, confirmationBurst = 2, 5
	// maxMailAddressBytes is the maximum length of an e-mail address (RFC 5321, section 4.5.3.1.3).
	maxMailAddressBytes = 254
)

// channel is a destination for a person's notifications: an e-mail address or a browser's push subscription.
type channel struct {
	id, account, address, language string
	// isBrowser is true for a push subscription and false for an e-mail address.
	isBrowser bool
	// confirmationSent is set once the e-mail that verifies the address was sent, and confirmed once it is verified.
	confirmationSent, confirmed bool
	// backlogSkipped is set after the channel's first check for notices. That check marks the existing notices as sent,
	// so that a new subscriber gets no old news.
	backlogSkipped bool
	// lastMessageAt is when the last message was sent to the channel, in Unix seconds.
	lastMessageAt int64
	created       *timestamppb.Timestamp
	// decryptErr is set if the address could not be decrypted, because its key was destroyed or modified.
	decryptErr error
}

// The channels are stored in the table "way". A channel has its own language only until its person chooses one. The
// query's aliases say what its tersely named columns mean.
func readChannels(db *accountdb.DB, conn accountdb.Conn, where string, args ...any) ([]channel, error) {
	query := conn.Query(`SELECT id, account, browser, address,
			coalesce((SELECT code FROM language WHERE language.account = way.account), way.language),
			asked AS confirmation_sent, confirmed > 0, primed AS backlog_skipped, told AS last_message_at, created
		FROM way WHERE `+where+` ORDER BY account, id`, args...)

	return query.Values(func(row *sql.Rows, c *channel) error {
		var encryptedAddress []byte
		err := row.Scan(&c.id, &c.account, &c.isBrowser, &encryptedAddress, &c.language,
			&c.confirmationSent, &c.confirmed, &c.backlogSkipped, &c.lastMessageAt, sqlq.Time(&c.created))
		c.address, c.decryptErr = db.Decrypt(c.account, accountdb.FieldChannel, encryptedAddress)
		return err
	})
}

func deleteChannels(ctx context.Context, db *accountdb.DB, where string, args ...any) error {
	return db.Write(ctx, func(tx accountdb.Conn) error {
		for _, table := range []string{"tiding", "last_told"} {
			if err := tx.Exec(`DELETE FROM `+table+` WHERE way IN (SELECT id FROM way WHERE `+where+`)`, args...); err != nil {
				return err
			}
		}
		return tx.Exec(`DELETE FROM way WHERE `+where, args...)
	})
}

// channels handles the requests with which people add, confirm and remove notification channels.
type channels struct {
	db     *accountdb.DB
	sender *NoticeSender
	// loopback allows addresses on this machine, such as user@localhost.
	loopback bool

	mu sync.Mutex
	// limiters holds the rate limiter for confirmation e-mails of each account.
	limiters map[string]*rate.Limiter
}

// update changes where a person receives notifications ("news" in the API), and returns all of the person's channels.
// req.Stop is the id of a channel to remove, and req.Ask describes a channel to add. Both are optional.
//
// It fails with account/mail-malformed, account/browser-malformed, account/news-unavailable, account/news-too-many or
// account/news-too-fast.
func (c *channels) update(ctx context.Context, req *peoplev1.NewsRequest) (*apiv1.NewsView, error) {
	if !valid.UUID(req.Account) {
		return nil, valid.ErrMalformed
	}

	if req.Stop != "" {
		if err := deleteChannels(ctx, c.db, `id = ? AND account = ?`, req.Stop, req.Account); err != nil {
			return nil, err
		}
		c.sender.forgetFailures(req.Stop)
	}
	if req.Ask != nil {
		if err := c.add(ctx, req.Account, req.Here, req.Ask); err != nil {
			return nil, err
		}
		c.sender.Wake.send()
	}

	return c.list(ctx, req)
}

func (c *channels) list(ctx context.Context, req *peoplev1.NewsRequest) (*apiv1.NewsView, error) {
	notificationSettings := &apiv1.NewsView{Mail: c.sender.mail != nil}
	if c.sender.push != nil {
		notificationSettings.PushKey = c.sender.push.publicKey
	}

	storedChannels, err := readChannels(c.db, c.db.Read(ctx), `account = ?`, req.Account)
	for _, channel := range storedChannels {
		channelView := &apiv1.NewsWay{Id: channel.id, Waits: !channel.confirmed, Since: channel.created}
		switch {
		case channel.isBrowser:
		case channel.decryptErr != nil:
			return nil, channel.decryptErr
		case req.Whole:
			channelView.Mail = channel.address
		default:
			channelView.Mail = maskAddress(channel.address)
		}
		notificationSettings.Ways = append(notificationSettings.Ways, channelView)
	}

	return notificationSettings, err
}

// maskAddress shortens an e-mail address to the form "a…@example.it". The owner can recognize it, but others who see
// the screen learn little.
func maskAddress(address string) string {
	name, host, _ := strings.Cut(address, "@")
	return fmt.Sprintf("%.1s…@%s", name, host)
}

// add stores a new notification channel for an account. If the account already has a channel with the same address, or
// the browser is renewing its subscription, add updates the existing channel instead.
func (c *channels) add(ctx context.Context, account, device string, form *apiv1.AskForNewsRequest) error {
	address, err := c.checkAddressAndRateLimit(account, form)
	if err != nil {
		return err
	}
	encryptedAddress, err := c.db.Encrypt(account, accountdb.FieldChannel, address)
	if err != nil {
		return err
	}

	isBrowser := form.Browser != nil
	language := languageOrItalian(form.Language)
	return c.db.Write(ctx, func(tx accountdb.Conn) error {
		storedChannels, err := readChannels(c.db, tx, `account = ?`, account)
		if err != nil {
			return err
		}
		if isBrowser && form.Renews != "" {
			return renewSubscription(tx, storedChannels, form.Renews, encryptedAddress)
		}

		var duplicateIDs []string
		for _, other := range storedChannels {
			if other.address == address || (isBrowser && sameBrowser(other.address, address)) {
				duplicateIDs = append(duplicateIDs, other.id)
			}
		}
		if len(storedChannels)-len(duplicateIDs) >= maxChannels {
			return decider.Refuse("account/news-too-many")
		}

		// The table "way" holds the channels. A new channel has no confirmation e-mail ("asked"), first check
		// ("primed") or last message ("told") yet. A browser is confirmed at once, because the person has just allowed
		// it.
		if len(duplicateIDs) == 0 {
			id := accountdb.NewID()
			if err := tx.Inherit(account, accountdb.DeviceHolder(device), accountdb.ChannelHolder(id)); err != nil {
				return err
			}
			return tx.Exec(`INSERT INTO way
				(id, account, browser, address, language, asked, confirmed, primed, told, failures, created)
				VALUES (?1, ?2, ?3, ?4, ?5, 0, CASE WHEN ?3 THEN ?6 ELSE 0 END, 0, 0, 0, ?6)`,
				id, account, isBrowser, encryptedAddress, language, c.db.Now().Unix())
		}

		// For an unconfirmed address, clear the flag "asked", so that the confirmation e-mail is sent again.
		for _, id := range duplicateIDs {
			c.sender.forgetFailures(id)
			err := tx.Exec(`UPDATE way SET address = ?, language = ?, asked = CASE confirmed WHEN 0 THEN 0 ELSE asked END
				WHERE id = ?`, encryptedAddress, language, id)
			if err != nil {
				return err
			}
		}

		return nil
	})
}

// checkAddressAndRateLimit returns the e-mail address or the encoded push subscription. Each e-mail address uses up one
// of the account's rate-limited confirmation e-mails.
func (c *channels) checkAddressAndRateLimit(account string, form *apiv1.AskForNewsRequest) (string, error) {
	isBrowser := form.Browser != nil
	if !c.sender.canSend(isBrowser) {
		return "", decider.Refuse("account/news-unavailable")
	}
	if isBrowser {
		return encodeSubscription(form.Browser, c.loopback)
	}

	address := strings.TrimSpace(form.Mail)
	domain := address[strings.LastIndex(address, "@")+1:]
	isValidDomain := strings.Contains(domain, ".") || c.loopback // tests may use "localhost"
	if !isMailAddress(address) || !isValidDomain {
		return "", decider.Refuse("account/mail-malformed")
	}
	if !c.allowConfirmation(account) {
		return "", decider.Refuse("account/news-too-fast")
	}

	return address, nil
}

func isMailAddress(text string) bool {
	parsed, err := mail.ParseAddress(text)
	return err == nil && parsed.Address == text && len(text) <= maxMailAddressBytes
}

// allowConfirmation reports whether the account may request another confirmation e-mail now, and counts the request.
func (c *channels) allowConfirmation(account string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.limiters[account] == nil {
		c.limiters[account] = rate.NewLimiter(rate.Every(time.Hour/confirmationsPerHour), confirmationBurst)
	}
	return c.limiters[account].Allow()
}

func (c *channels) followLink(
	ctx context.Context, channelID string, req *peoplev1.NewsLinkRequest,
) (resp *peoplev1.NewsLinkResponse, err error) {
	switch {
	case req.Stop:
		err = deleteChannels(ctx, c.db, `id = ?`, channelID)
		c.sender.forgetFailures(channelID)
	case req.Confirm:
		err = c.db.Exec(ctx, `UPDATE way SET confirmed = ? WHERE id = ? AND confirmed = 0`, c.db.Now().Unix(), channelID)
		c.sender.Wake.send()
	}
	if err != nil {
		return nil, err
	}

	resp = &peoplev1.NewsLinkResponse{}
	resp.Known, err = c.db.Read(ctx).Query(`SELECT confirmed > 0 FROM way WHERE id = ?`, channelID).Find(&resp.Confirmed)
	return resp, err
}
