package people

// The database accounts.db stores accounts, their devices and their permissions. It is separate from the keys: a
// key is destroyed when a person is erased, a device is deleted when a person signs out.
//
//	invitation ──enter──► account ──► memberships (workspace, initiative, pseudonym, grant)
//	                         ▲
//	device (token) ──────────┘  one person, or several who take turns
//
// Invitation secrets and device tokens are stored as SHA-256 only, which is safe because they are long and random.
// A six-character code could be guessed from a plain hash, so it is hashed with the secret key of the blind
// indexes. Each name is encrypted with its own key, which is wrapped like those in keys.db.

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/typed"
	"tavolo/pkg/vault"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// accountsSchema of accounts.db. Times are Unix seconds.
const accountsSchema = `
CREATE TABLE account (
	id          TEXT PRIMARY KEY,  -- UUIDv7
	name        BLOB NOT NULL,     -- sealed
	administers INTEGER NOT NULL,  -- 1: everything in every workspace
	created     INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE membership (
	account     TEXT NOT NULL REFERENCES account (id),
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,     -- '': the whole workspace
	participant TEXT NOT NULL,     -- pseudonym; '': no seat
	may         INTEGER NOT NULL,  -- grant; 0: shut out
	owed        BLOB,              -- sealed: what the record does not hold yet
	created     INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, initiative)
) STRICT, WITHOUT ROWID;
CREATE INDEX membership_by_place ON membership (workspace, initiative);

CREATE TABLE invitation (
	id           TEXT PRIMARY KEY, -- UUIDv7
	secret       BLOB NOT NULL UNIQUE, -- SHA-256
	code         BLOB UNIQUE,      -- keyed hash; NULL once it is over
	code_expires INTEGER NOT NULL,
	workspace    TEXT NOT NULL,    -- '': of the first facilitator
	initiative   TEXT NOT NULL,
	session      TEXT NOT NULL,
	may          INTEGER NOT NULL,
	expires      INTEGER NOT NULL,
	uses         INTEGER NOT NULL, -- 0: any number
	used         INTEGER NOT NULL,
	revoked      INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX invitation_by_place ON invitation (workspace, initiative);

CREATE TABLE device (
	id      TEXT PRIMARY KEY,      -- UUIDv7
	token   BLOB NOT NULL UNIQUE,  -- SHA-256
	kind    TEXT NOT NULL,
	shared  INTEGER NOT NULL,
	account TEXT REFERENCES account (id), -- who is at it; NULL: nobody
	since   INTEGER NOT NULL,
	seen    INTEGER NOT NULL       -- to the hour; of a shared one to the minute, when somebody did something
) STRICT, WITHOUT ROWID;

CREATE TABLE device_person (
	device  TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE,
	account TEXT NOT NULL REFERENCES account (id),
	PRIMARY KEY (device, account)
) STRICT, WITHOUT ROWID;
CREATE INDEX device_person_by_account ON device_person (account);

CREATE TABLE entry (
	id         BLOB PRIMARY KEY,   -- SHA-256 of what the client chose: the same again enters once
	invitation TEXT NOT NULL,
	account    TEXT NOT NULL,
	device     TEXT NOT NULL,
	created    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
`

const (
	accountsFile = "accounts.db"
	// nameCharactersMax is the maximum length of a person's name.
	nameCharactersMax = 80
	// maxDeviceAge is the maximum lifetime of a device's session and its cookie.
	maxDeviceAge = 365 * 24 * time.Hour
	// personalDeviceIdle and sharedDeviceIdle are how long an unused device stays signed in. A personal device
	// identifies its owner, so its limit is longer than a summer without meetings. Other people can pick up a shared
	// device, so its limit only covers the time between two monthly meetings.
	personalDeviceIdle = 90 * 24 * time.Hour
	sharedDeviceIdle   = 36 * 24 * time.Hour
	// sharedSignInIdle is after how long without activity a person is signed out of a shared device.
	sharedSignInIdle = 30 * time.Minute
	// hashBytes is the length of a SHA-256.
	hashBytes = 32
)

// accounts is the open account database. It is safe for concurrent use.
type accounts struct {
	db   *sqlite.DB
	keys *keyStore
	nc   *nats.Conn
	now  func() time.Time
	log  *slog.Logger

	// loginLabel is the name of the department's login. Empty: there is none.
	loginLabel string

	seen        deviceUses
	erasureList *erasureList
	clockCheck  clockCheck
}

func openAccounts(o Options, keys *keyStore, log *slog.Logger) (*accounts, error) {
	db, err := sqlite.Open(filepath.Join(o.Dir, accountsFile), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: accountsSchema, Mirror: o.Mirror,
	})
	if err != nil {
		return nil, err
	}

	if err := checkEpochs(db, keys.kek); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	if err := db.Write(context.Background(), func(tx *sql.Tx) error {
		_, err := tx.Exec(returningSchema + codingSchema + openedSchema + furtherWorkspacesSchema + leavingSchema + usedSchema + lookedSchema + calendarSchema + iconSchema + mergedSchema + tokenSchema + passkeySchema + rightSchema + loginSchema)
		return err
	}); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	now := o.Now
	if now == nil {
		now = time.Now
	}

	a := &accounts{db: db, keys: keys, nc: o.Conn, now: now, log: log}
	if a.erasureList, err = openList(o.Dir, o.ErasureListCopy, o.Mirror); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if err := a.clockCheck.read(db.Read()); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if err := a.forgetDevices(context.Background()); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	return a, nil
}

func (a *accounts) close() error {
	return errors.Join(a.writeUses(context.Background()), a.db.Close())
}

// write runs a transaction that may change who is signed in on a device, or a person's permissions. Afterwards the
// gateways forget what they know about that.
func (a *accounts) write(ctx context.Context, fn func(tx *sql.Tx) error) error {
	defer a.announceDeviceChange(noDevice)
	return a.db.Write(ctx, fn)
}

// endpoints returns the request handlers for accounts.
func (a *accounts) endpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.identify": typedHandler(a.identify), "people.me": typedHandler(a.ownView),
		"people.paid":  typedHandler(a.confirmRecorded),
		"people.first": typedHandler(a.first), "people.look_at_invitation": typedHandler(a.viewInvitation),
		"people.enter": typedHandler(a.enter), "people.become": typedHandler(a.becomeParticipant),
		"people.rename": typedHandler(a.rename), "people.switch": typedHandler(a.switchPerson),
		"people.sign_out": typedHandler(a.signOut), "people.devices": typedHandler(a.devices),
		"people.invite": typedHandler(a.invite), "people.invitations": typedHandler(a.invitations),
		"people.revoke": typedHandler(a.revoke),
		"people.grants": typedHandler(a.grants), "people.set_grant": typedHandler(a.setGrant),
		"people.belong":        typedHandler(a.makeAdministrator),
		"people.keep_way_back": typedHandler(a.setRecoveryWords), "people.come_back": typedHandler(a.recoverAccount),
		"people.make_icon": typedHandler(a.makeIcon), "people.ask_back": typedHandler(a.requestRecovery),
		"people.ask_to_forget": typedHandler(a.requestErasure), "people.stay": typedHandler(a.cancelErasure),
		"people.leaving": typedHandler(a.beginErasures), "people.forget": typedHandler(a.completeErasure),
		"people.unused": typedHandler(a.scheduleInactive), "people.looked": typedHandler(a.administratorAccesses),
		"people.returns": typedHandler(a.recoveryRequests), "people.confirm": typedHandler(a.confirmRecovery),
		"people.know":       typedHandler(a.approveDevice),
		"people.set_merged": typedHandler(a.setMerged), "people.know_seat": typedHandler(a.confirmSeat),
	}
}

// identify returns the person who is signed in on a device. A sign-out takes effect with the next request.
func (a *accounts) identify(ctx context.Context, req *peoplev1.IdentifyRequest) (*peoplev1.IdentifyResponse, error) {
	resp := &peoplev1.IdentifyResponse{}
	if len(req.Token) != hashBytes {
		return resp, nil
	}

	now := a.now()
	var since, seen int64
	var shared bool
	err := a.db.Read().QueryRowContext(ctx,
		`SELECT device.id, coalesce(account, ''), shared, since, seen, coalesce(administers, 0), `+hasLimitedRights+`
		FROM device LEFT JOIN account ON account.id = account WHERE token = ?`, apiv1.Returned_RETURNED_CONFIRMED,
		now.Add(-limitedRightsFor).Unix(), req.Token).
		Scan(&resp.Device, &resp.Account, &shared, &since, &seen, &resp.Administers, &resp.LetIn)
	seen = max(seen, a.seen.of(resp.Device))

	switch {
	case errors.Is(err, sql.ErrNoRows):
		return &peoplev1.IdentifyResponse{}, nil
	case err != nil:
		return nil, err
	case deviceExpired(shared, since, seen, now):
		return &peoplev1.IdentifyResponse{}, a.forgetDevices(ctx)
	case shared && resp.Account != "" && now.Sub(time.Unix(seen, 0)) > sharedSignInIdle:
		if err := a.endTurn(ctx, resp.Device, seen); err != nil {
			return nil, err
		}
		resp.Account, resp.Administers, resp.LetIn = "", false, false
	}

	at := lastUse(shared, req.Acts, now)
	switch {
	case at <= seen:
	case !shared:
		a.recordUse(resp.Device, at)
	default:
		err := a.db.Write(ctx, func(tx *sql.Tx) error {
			_, err := tx.Exec(`UPDATE device SET seen = ? WHERE id = ? AND seen < ?`, at, resp.Device, at)
			return err
		})
		if err != nil {
			return nil, err
		}
	}

	resp.Personal = !shared
	resp.Memberships, err = a.memberships(ctx, a.db.Read(), resp.Account)
	return resp, err
}

// lastUse returns the time to store as a device's last use, or 0 if this request does not count as a use. Any request
// counts on a personal device, with a precision of one hour. On a shared device only requests with acts set count,
// with a precision of one minute.
func lastUse(shared, acts bool, now time.Time) int64 {
	switch {
	case !shared:
		return now.Truncate(time.Hour).Unix()
	case acts:
		return now.Truncate(time.Minute).Unix()
	}
	return 0
}

// deviceExpired reports whether the device must sign in again.
func deviceExpired(shared bool, since, seen int64, now time.Time) bool {
	away := personalDeviceIdle
	if shared {
		away = sharedDeviceIdle
	}
	return now.Sub(time.Unix(since, 0)) > maxDeviceAge || now.Sub(time.Unix(seen, 0)) > away
}

// forgetDevices deletes expired devices.
func (a *accounts) forgetDevices(ctx context.Context) error {
	if err := a.writeUses(ctx); err != nil {
		return err
	}

	ago := func(d time.Duration) int64 { return a.now().Add(-d).Unix() }
	return a.write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(
			`DELETE FROM device WHERE since < ? OR seen < CASE WHEN shared THEN ? ELSE ? END`, ago(maxDeviceAge),
			ago(sharedDeviceIdle), ago(personalDeviceIdle),
		)
		return err
	})
}

// endTurn signs the current person out of a shared device, unless there was activity since seen.
func (a *accounts) endTurn(ctx context.Context, device string, seen int64) error {
	err := a.write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`UPDATE device SET account = NULL WHERE id = ? AND seen = ?`, device, seen)
		return err
	})
	if err == nil {
		a.announceDeviceChange(device)
	}

	return err
}

// reader is a database or a transaction.
type reader interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// each calls scan for every row of a query.
func each(ctx context.Context, r reader, scan func(*sql.Rows) error, query string, args ...any) error {
	rows, err := r.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()

	for rows.Next() {
		if err := scan(rows); err != nil {
			return err
		}
	}

	return rows.Err()
}

// memberships returns the memberships of an account, without those that are blocked.
// A second sign-in of a person has the participant of the first one.
func (a *accounts) memberships(ctx context.Context, r reader, account string) (all []*apiv1.Membership, err error) {
	if account == "" {
		return nil, nil
	}

	err = each(ctx, r, func(rows *sql.Rows) error {
		m := &apiv1.Membership{}
		all = append(all, m)
		var ends int64
		err := rows.Scan(&m.Workspace, &m.Initiative, &m.Participant, &m.Grant, &m.Second, &m.Unconfirmed, &ends)
		m.EndsAt = endOf(ends)
		return err
	}, `SELECT workspace, initiative, coalesce(first, participant), may, CASE WHEN first IS NULL THEN '' ELSE participant END, coalesce(NOT known AND merged.created > ?, 0), coalesce(ends, 0)
		FROM membership LEFT JOIN merged USING (workspace, initiative, participant) LEFT JOIN right_term USING (account, workspace, initiative) WHERE account = ? AND may > 0 ORDER BY workspace, initiative`, a.now().Add(
		-limitedRightsFor,
	).Unix(), account)

	return all, err
}

// ownView returns a person's own view of the account, and the data that the log does not have yet.
func (a *accounts) ownView(ctx context.Context, req *peoplev1.MeRequest) (*peoplev1.MeResponse, error) {
	me := &apiv1.MeView{}
	resp := &peoplev1.MeResponse{Me: me}

	db := a.db.Read()
	if err := db.QueryRowContext(ctx, `SELECT NOT EXISTS (SELECT 1 FROM account)`).Scan(&me.Empty); err != nil {
		return nil, err
	}

	if a.loginLabel != "" {
		me.Login = &apiv1.LoginView{Label: a.loginLabel}
		if err := db.QueryRowContext(
			ctx, `SELECT EXISTS (SELECT 1 FROM login JOIN device USING (account) WHERE device.id = ?)`, req.Device,
		).Scan(&me.Login.Linked); err != nil {
			return nil, err
		}
	}

	err := db.QueryRowContext(ctx, `SELECT coalesce(account, ''), shared, coalesce(administers, 0) FROM device LEFT JOIN account ON account.id = account WHERE device.id = ?`,
		req.Device).Scan(&me.Account, &me.Shared, &me.Administers)
	if errors.Is(err, sql.ErrNoRows) {
		return resp, nil
	}

	if err != nil {
		return nil, err
	}

	err = each(ctx, db, func(rows *sql.Rows) error {
		var id string
		var sealed []byte
		if err := rows.Scan(&id, &sealed); err != nil {
			return err
		}

		name := a.nameOf(id, sealed)
		if id == me.Account {
			me.Name = name
		}
		if me.Shared {
			me.People = append(me.People, &apiv1.DevicePerson{Account: id, Name: name})
		}

		return nil
	}, `SELECT account.id, name FROM device_person JOIN account ON account.id = account WHERE device = ? ORDER BY account.id`, req.Device)
	if err != nil {
		return nil, err
	}

	if me.Memberships, err = a.memberships(ctx, db, me.Account); err != nil {
		return nil, err
	}
	if err := a.addRecoveryState(ctx, db, req.Device, me); err != nil {
		return nil, err
	}
	if me.MergedSeats, err = a.mergedSeats(ctx, db, me.Account); err != nil {
		return nil, err
	}
	if err := a.addPlannedErasure(ctx, db, me); err != nil {
		return nil, err
	}

	resp.Owed, err = a.pendingFor(ctx, db, me.Account)
	return resp, err
}

// encrypt encrypts a text with a new key. The result contains the KEK's epoch (4 bytes, big endian), the wrapped key
// (60 bytes) and the ciphertext.
func (a *accounts) encrypt(account, field, text string) ([]byte, error) {
	key := vault.NewKey()
	sealed, err := vault.Seal(key, vault.Place{Commit: account, Field: field}, text)
	if err != nil {
		return nil, err
	}

	kept := binary.BigEndian.AppendUint32(nil, a.keys.kek.Epoch())
	kept = append(kept, a.keys.kek.Wrap(vault.Owner{Subject: account, Record: field}, key.ID(), key)...)
	return proto.MarshalOptions{}.MarshalAppend(kept, sealed)
}

// encryptedHeaderBytes is the length of the header before the ciphertext: 4
// bytes for the epoch, then nonce, key and tag of the wrapped key.
const encryptedHeaderBytes = 4 + 12 + 32 + 16

// decrypt decrypts the result of keep (vault/does-not-open).
func (a *accounts) decrypt(account, field string, kept []byte) (string, error) {
	sealed := &eventv1.Sealed{}
	if len(kept) < encryptedHeaderBytes || proto.Unmarshal(kept[encryptedHeaderBytes:], sealed) != nil ||
		len(sealed.KeyId) != len(vault.KeyID{}) {
		return "", decider.Refuse("vault/does-not-open")
	}

	key, err := a.keys.kek.Unwrap(
		vault.Owner{Subject: account, Record: field}, vault.KeyID(sealed.KeyId), kept[4:encryptedHeaderBytes],
	)
	if err != nil {
		return "", err
	}

	return vault.Open(key, vault.Place{Commit: account, Field: field}, sealed)
}

// nameOf decrypts a name. On failure it logs an error and
// returns an empty name, so that the person can still sign in.
func (a *accounts) nameOf(account string, sealed []byte) string {
	name, err := a.decrypt(account, "name", sealed)
	if err != nil {
		a.log.Error("people: a name does not open: accounts.db or the key file was changed", "account", account)
	}
	return name
}

// checkName normalizes a name to one line. It refuses empty names and those that are too long
// (account/name-missing, account/name-too-long).
func checkName(name string) (string, error) {
	if !utf8.ValidString(name) {
		return "", decider.Refuse("account/name-missing")
	}

	name = typed.Line(name)
	if name == "" {
		return "", decider.Refuse("account/name-missing")
	}
	if over := typed.Over(name, nameCharactersMax); over > 0 {
		return "", decider.Refuse("account/name-too-long", "over", strconv.Itoa(over))
	}

	return name, nil
}

// devicesOf returns the devices on which the person is currently signed in.
func devicesOf(ctx context.Context, r reader, account string) (ids []string, err error) {
	err = each(ctx, r, func(rows *sql.Rows) error {
		var id string
		err := rows.Scan(&id)
		ids = append(ids, id)
		return err
	}, `SELECT id FROM device WHERE account = ?`, account)
	return ids, err
}

// noDevice stands for a device in announcements that end no live connection.
const noDevice = "none"

// announceDeviceChange notifies the gateways that a device's user or permissions have changed, so that they restart its
// live connections. A gateway that misses the message notices the change within a minute.
func (a *accounts) announceDeviceChange(devices ...string) {
	for _, id := range slices.Compact(devices) {
		if err := a.nc.Publish("left."+id, nil); err != nil {
			a.log.Warn("people: a change of who is at a device was not announced", "device", id, "error", err)
		}
	}
}
