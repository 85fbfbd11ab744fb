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

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// maxChannels is the maximum number of channels per person.
	maxChannels = 8
	// confirmationsPerHour and confirmationBurst limit how often a person can request confirmation e-mails, which may
	// go to other people's addresses.
	confirmationsPerHour, confirmationBurst = 2, 5
	// maxMailBytes is the maximum length of an address (RFC 5321, section 4.5.3.1.3).
	maxMailBytes = 254
)

// channel is a row of the table way: an e-mail address or a browser of a person.
type channel struct {
	id, account, address, language string
	browser                        bool
	confirmationSent, confirmed    bool
	backlogSkipped                 bool  // the news from before the channel existed is marked as sent
	lastMessage                    int64 // Unix seconds
	created                        *timestamppb.Timestamp
	// decryptErr is set if the address is lost, because its key was destroyed or changed.
	decryptErr error
}

func readChannels(db *accountdb.DB, conn accountdb.Conn, where string, args ...any) ([]channel, error) {
	query := conn.Query(`SELECT id, account, browser, address, language, asked, confirmed > 0, primed, told, created
		FROM way WHERE `+where+` ORDER BY account, id`, args...)

	return sqlq.Values(query, func(row *sql.Rows, c *channel) error {
		var address []byte
		err := row.Scan(&c.id, &c.account, &c.browser, &address, &c.language, &c.confirmationSent, &c.confirmed,
			&c.backlogSkipped, &c.lastMessage, sqlq.Time(&c.created))
		c.address, c.decryptErr = db.Decrypt(c.account, accountdb.FieldChannel, address)
		return err
	})
}

// deleteChannels deletes channels with their addresses and the record of what was sent.
func deleteChannels(ctx context.Context, db *accountdb.DB, where string, args ...any) error {
	return db.Write(ctx, func(tx accountdb.Conn) error {
		if err := tx.Exec(`DELETE FROM tiding WHERE way IN (SELECT id FROM way WHERE `+where+`)`, args...); err != nil {
			return err
		}
		return tx.Exec(`DELETE FROM way WHERE `+where, args...)
	})
}

// channels handles the requests with which people add, confirm and end channels.
type channels struct {
	db       *accountdb.DB
	news     *News
	loopback bool

	mu       sync.Mutex
	limiters map[string]*rate.Limiter // of confirmation e-mails, by account
}

// update adds or ends a channel of a person, if requested, and returns all of them.
//
// Refusals: account/mail-malformed, account/browser-malformed, account/news-unavailable, account/news-too-many,
// account/news-too-fast.
func (c *channels) update(ctx context.Context, req *peoplev1.NewsRequest) (*apiv1.NewsView, error) {
	if !valid.UUID(req.Account) {
		return nil, valid.ErrUnreadable
	}

	if req.Stop != "" {
		if err := deleteChannels(ctx, c.db, `id = ? AND account = ?`, req.Stop, req.Account); err != nil {
			return nil, err
		}
	}
	if req.Ask != nil {
		if err := c.add(ctx, req.Account, req.Ask); err != nil {
			return nil, err
		}
		c.news.Wake.send()
	}

	view := &apiv1.NewsView{Mail: c.news.mail != nil}
	if c.news.push != nil {
		view.PushKey = c.news.push.publicKey
	}

	stored, err := readChannels(c.db, c.db.Read(ctx), `account = ?`, req.Account)
	for _, channel := range stored {
		way := &apiv1.NewsWay{Id: channel.id, Waits: !channel.confirmed, Since: channel.created}
		switch {
		case channel.browser: // has no address to show
		case channel.decryptErr != nil:
			return nil, channel.decryptErr
		case req.Whole:
			way.Mail = channel.address
		default:
			way.Mail = maskAddress(channel.address)
		}
		view.Ways = append(view.Ways, way)
	}

	return view, err
}

// maskAddress masks an address so that its owner recognizes it, and others who see the screen learn little.
func maskAddress(address string) string {
	name, host, _ := strings.Cut(address, "@")
	return fmt.Sprintf("%.1s…@%s", name, host)
}

// add adds a channel, or updates the one that has the same address or that the browser has renewed.
func (c *channels) add(ctx context.Context, account string, form *apiv1.AskForNewsRequest) error {
	address, err := c.checkAddress(account, form)
	if err != nil {
		return err
	}
	sealed, err := c.db.Encrypt(account, accountdb.FieldChannel, address)
	if err != nil {
		return err
	}

	isBrowser := form.Browser != nil
	language := languageOrItalian(form.Language)
	return c.db.Write(ctx, func(tx accountdb.Conn) error {
		stored, err := readChannels(c.db, tx, `account = ?`, account)
		if err != nil {
			return err
		}
		if isBrowser && form.Renews != "" {
			return renewSubscription(tx, stored, form.Renews, sealed)
		}

		var sameAddress []string
		for _, other := range stored {
			if other.address == address || (isBrowser && sameBrowser(other.address, address)) {
				sameAddress = append(sameAddress, other.id)
			}
		}
		if len(stored)-len(sameAddress) >= maxChannels {
			return decider.Refuse("account/news-too-many")
		}

		if len(sameAddress) == 0 { // a browser needs no link: the person has just confirmed the notifications there
			return tx.Exec(`INSERT INTO way
				(id, account, browser, address, language, asked, confirmed, primed, told, failures, created)
				VALUES (?1, ?2, ?3, ?4, ?5, 0, CASE WHEN ?3 THEN ?6 ELSE 0 END, 0, 0, 0, ?6)`,
				accountdb.NewID(), account, isBrowser, sealed, language, c.db.Now().Unix())
		}

		for _, id := range sameAddress { // a repeated request sends the confirmation link again
			c.news.deliveries.clearFailures(id)
			err := tx.Exec(`UPDATE way SET address = ?, language = ?, asked = CASE confirmed WHEN 0 THEN 0 ELSE asked END
				WHERE id = ?`, sealed, language, id)
			if err != nil {
				return err
			}
		}

		return nil
	})
}

// checkAddress returns the e-mail address or the encoded subscription of a form.
func (c *channels) checkAddress(account string, form *apiv1.AskForNewsRequest) (string, error) {
	if !c.news.canSend(form.Browser != nil) {
		return "", decider.Refuse("account/news-unavailable")
	}
	if form.Browser != nil {
		return encodeSubscription(form.Browser, c.loopback)
	}

	address := strings.TrimSpace(form.Mail)
	domain := address[strings.LastIndex(address, "@")+1:]
	isValidDomain := strings.Contains(domain, ".") || c.loopback
	if !isMailAddress(address) || !isValidDomain {
		return "", decider.Refuse("account/mail-malformed")
	}
	if !c.allowConfirmation(account) {
		return "", decider.Refuse("account/news-too-fast")
	}

	return address, nil
}

// isMailAddress reports whether a text is one e-mail address, without a name.
func isMailAddress(text string) bool {
	parsed, err := mail.ParseAddress(text)
	return err == nil && parsed.Address == text && len(text) <= maxMailBytes
}

func (c *channels) allowConfirmation(account string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.limiters[account] == nil {
		c.limiters[account] = rate.NewLimiter(rate.Every(time.Hour/confirmationsPerHour), confirmationBurst)
	}
	return c.limiters[account].Allow()
}

// followLink confirms or ends a channel, and returns its state.
func (c *channels) followLink(
	ctx context.Context, id string, req *peoplev1.NewsLinkRequest,
) (resp *peoplev1.NewsLinkResponse, err error) {
	switch {
	case req.Stop:
		err = deleteChannels(ctx, c.db, `id = ?`, id)
	case req.Confirm:
		err = c.db.Exec(ctx, `UPDATE way SET confirmed = ? WHERE id = ? AND confirmed = 0`, c.db.Now().Unix(), id)
		c.news.Wake.send()
	}
	if err != nil {
		return nil, err
	}

	resp = &peoplev1.NewsLinkResponse{}
	resp.Known, err = c.db.Read(ctx).Query(`SELECT confirmed > 0 FROM way WHERE id = ?`, id).Find(&resp.Confirmed)
	return resp, err
}
