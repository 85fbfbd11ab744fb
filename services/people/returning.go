package people

// A person can recover an account on a new device, either with six recovery words or because the facilitator
// confirms who the person is. The device is then signed in to the existing account with its seats; no data is
// copied or merged.
//
//	words ──come_back──► the account is signed in on the new device
//	without words: ask_back ──► waits ──confirm by the facilitator──► the same; other devices ask about it
//
// A device that a facilitator confirmed has limited rights for a day, or until another device of the person
// approves it. Meanwhile it cannot change the recovery words or sign out other devices. So a wrong confirmation
// cannot lock out the real owner of the account.

import (
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/vault"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// returningSchema of accounts.db. The tables are created if they
// are missing, because files of earlier versions lack them.
const returningSchema = `
CREATE TABLE IF NOT EXISTS way_back (
	account TEXT PRIMARY KEY REFERENCES account (id),
	secret  BLOB NOT NULL UNIQUE,  -- keyed hash of the words
	created INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS returned (
	device  TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE,
	account TEXT NOT NULL REFERENCES account (id),
	how     INTEGER NOT NULL,      -- Returned
	known   INTEGER NOT NULL,      -- 1: another device of this person said that it is theirs, or there was none
	created INTEGER NOT NULL,
	PRIMARY KEY (device, account)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS returned_by_account ON returned (account);

CREATE TABLE IF NOT EXISTS asked_back (
	device     TEXT PRIMARY KEY REFERENCES device (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,
	name       BLOB NOT NULL,      -- sealed
	refused    INTEGER NOT NULL,
	created    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS asked_back_by_place ON asked_back (workspace, initiative);
`

const (
	// limitedRightsFor is how long a confirmed device has limited rights.
	limitedRightsFor = 24 * time.Hour
	// recoveryRequestTTL is how long a request for confirmation is valid: a meeting, with time before and after.
	recoveryRequestTTL = 12 * time.Hour
	// maxRecoveryRequests is the maximum number of waiting requests in one initiative.
	maxRecoveryRequests = 20
)

// recoveryWordsHash returns the keyed hash under which recovery words are stored. There are so few combinations that a plain
// hash could be reversed from a copy of the file.
func (a *accounts) recoveryWordsHash(hash []byte) []byte {
	return vault.BlindIndex(a.keys.index, "", "way back", hex.EncodeToString(hash))
}

// setRecoveryWords replaces a person's recovery words. Refusals:
// account/code-taken if another person has the same; account/device-new.
func (a *accounts) setRecoveryWords(
	ctx context.Context, req *peoplev1.KeepWayBackRequest,
) (*peoplev1.KeepWayBackResponse, error) {
	if !isUUID(req.Account) || len(req.Secret) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}

	secret := a.recoveryWordsHash(req.Secret)
	return &peoplev1.KeepWayBackResponse{}, a.write(ctx, func(tx *sql.Tx) error {
		if err := a.requireKnownDevice(ctx, tx, req.Here, req.Account); err != nil {
			return err
		}

		var taken bool
		if err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM way_back WHERE secret = ? AND account <> ?)`, secret, req.Account).Scan(&taken); err != nil {
			return err
		}
		if taken {
			return decider.Refuse("account/code-taken")
		}

		_, err := tx.Exec(`INSERT INTO way_back (account, secret, created) VALUES (?, ?, ?) ON CONFLICT (account) DO UPDATE SET secret = excluded.secret, created = excluded.created`,
			req.Account, secret, a.now().Unix())
		return err
	})
}

// recoverAccount signs in a device with recovery words. Refusal: account/words-unknown.
func (a *accounts) recoverAccount(
	ctx context.Context, req *peoplev1.ComeBackRequest,
) (*peoplev1.ComeBackResponse, error) {
	if len(req.Secret) != hashBytes || len(req.NewToken) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}
	if req.Icon {
		return a.signInByIcon(ctx, req)
	}

	return a.signInBySecret(
		ctx, req, apiv1.Returned_RETURNED_BY_WORDS, decider.Refuse("account/words-unknown"),
		`SELECT account FROM way_back WHERE secret = ?`, a.recoveryWordsHash(req.Secret),
	)
}

// signInBySecret signs a device in to the account that a query finds by a secret. It returns unknown if there is none.
func (a *accounts) signInBySecret(
	ctx context.Context, req *peoplev1.ComeBackRequest, how apiv1.Returned, unknown error, query string, secret []byte,
) (*peoplev1.ComeBackResponse, error) {
	resp := &peoplev1.ComeBackResponse{}
	var others []string

	err := a.write(ctx, func(tx *sql.Tx) error {
		var account string
		err := tx.QueryRow(query, secret).Scan(&account)
		if errors.Is(err, sql.ErrNoRows) {
			return unknown
		}

		if err != nil {
			return err
		}

		e := a.newRecovery(ctx, tx, req.Shared, req.NewToken, req.Kind)
		if err := e.recogniseDevice(`token = ?`, req.Token); err != nil {
			return err
		}

		resp.LeftBehind, others, err = e.signInAs(account, how)
		resp.Device, resp.TokenIsNew = e.device.id, e.isNew
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(append(others, resp.Device)...)
	return resp, nil
}

// newRecovery returns an arrival, which works like an entry but without an invitation.
func (a *accounts) newRecovery(ctx context.Context, tx *sql.Tx, shared bool, token []byte, kind string) *recovery {
	return &recovery{entering: entering{a: a, ctx: ctx, tx: tx, now: a.now(),
		req: &peoplev1.EnterRequest{Entry: &apiv1.EnterRequest{Shared: shared}, NewToken: token, Kind: kind}}}
}

// recovery is the recovery of an account in progress.
type recovery struct {
	entering
	isNew bool
}

// signInAs signs the account in on the device. If another account was signed in on a personal device, it was the same
// person's second account: arrive removes it from the device and returns its seats as leftBehind. others are the
// person's other devices, which the caller must notify.
func (e *recovery) signInAs(
	account string, how apiv1.Returned,
) (leftBehind []*apiv1.Membership, others []string, err error) {
	if others, err = devicesOf(e.ctx, e.tx, account); err != nil {
		return nil, nil, err
	}

	if before := e.device.account; before == account {
		return nil, others, nil // already signed in here
	} else if before != "" && !e.device.shared && !e.req.Entry.Shared {
		if leftBehind, err = e.a.memberships(e.ctx, e.tx, before); err != nil {
			return nil, nil, err
		}
		if _, err := e.tx.Exec(`DELETE FROM device_person WHERE device = ? AND account = ?`, e.device.id, before); err != nil {
			return nil, nil, err
		}
	}

	if e.device.id, e.isNew, err = e.signIn(account); err != nil {
		return nil, nil, err
	}

	_, err = e.tx.Exec(`INSERT INTO returned (device, account, how, known, created) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET how = excluded.how, known = excluded.known, created = excluded.created`,
		e.device.id, account, how, len(others) == 0, e.now.Unix())
	return leftBehind, others, err
}

// requestRecovery stores a request to be recognized by the facilitator. The invitation shows that the person is in contact
// with the group; it is not used up.
//
// Refusals: those of an invitation and of a name; account/back-nowhere
// for an invitation without an initiative; account/back-full.
func (a *accounts) requestRecovery(
	ctx context.Context, req *peoplev1.AskBackRequest,
) (*peoplev1.ComeBackResponse, error) {
	name, err := checkName(req.Name)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.ComeBackResponse{}
	var i invitation

	err = a.write(ctx, func(tx *sql.Tx) error {
		var err error
		if i, err = a.findInvitation(ctx, tx, req.Invitation); err != nil {
			return err
		}
		if err := i.checkValid(a.now()); err != nil {
			return err
		}
		if i.initiative == "" {
			return decider.Refuse("account/back-nowhere")
		}

		if _, err := tx.Exec(
			`DELETE FROM asked_back WHERE created < ?`, a.now().Add(-recoveryRequestTTL).Unix(),
		); err != nil {
			return err
		}

		e := a.newRecovery(ctx, tx, false, req.NewToken, req.Kind)
		if err := e.recogniseDevice(`token = ?`, req.Token); err != nil {
			return err
		}

		var waiting int
		if err := tx.QueryRow(`SELECT count(*) FROM asked_back WHERE workspace = ? AND initiative = ? AND NOT refused AND device <> ?`, i.workspace, i.initiative, e.device.id).Scan(&waiting); err != nil {
			return err
		}
		if waiting >= maxRecoveryRequests {
			return decider.Refuse("account/back-full")
		}

		if resp.Device = e.device.id; resp.Device == "" {
			if resp.Device, err = e.createDevice(); err != nil {
				return err
			}
			resp.TokenIsNew = true
		}

		sealed, err := a.encrypt(resp.Device, "asked", name)
		if err != nil {
			return err
		}

		_, err = tx.Exec(`INSERT INTO asked_back (device, workspace, initiative, name, refused, created) VALUES (?, ?, ?, ?, 0, ?)
			ON CONFLICT DO UPDATE SET workspace = excluded.workspace, initiative = excluded.initiative, name = excluded.name, refused = 0, created = excluded.created`,
			resp.Device, i.workspace, i.initiative, sealed, a.now().Unix())

		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceChange(i.workspace, i.initiative)
	return resp, nil
}

// createDevice creates a device on which no person is signed in yet.
func (e *recovery) createDevice() (string, error) {
	id, err := uuid.NewV7()
	if err != nil {
		return "", err
	}
	_, err = e.tx.Exec(`INSERT INTO device (id, token, kind, shared, account, since, seen) VALUES (?, ?, ?, 0, NULL, ?, ?)`, id.String(), e.req.NewToken, e.req.Kind, e.now.Unix(), e.now.Unix())
	return id.String(), err
}

// recoveryRequests lists the people who wait to be recognized in an initiative.
func (a *accounts) recoveryRequests(
	ctx context.Context, req *peoplev1.ReturnsRequest,
) (*peoplev1.ReturnsResponse, error) {
	resp := &peoplev1.ReturnsResponse{}
	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		r, sealed, created := &peoplev1.Return{}, []byte(nil), int64(0)
		if err := rows.Scan(&r.Id, &sealed, &created); err != nil {
			return err
		}
		name, err := a.decrypt(r.Id, "asked", sealed)
		r.Name, r.At = name, timestamppb.New(time.Unix(created, 0))
		resp.Returns = append(resp.Returns, r)
		return err
	}, `SELECT device, name, created FROM asked_back WHERE workspace = ? AND initiative = ? AND NOT refused AND created >= ? ORDER BY created, device`,
		req.Workspace, req.Initiative, a.now().Add(-recoveryRequestTTL).Unix())

	return resp, err
}

// confirmRecovery records who a waiting person is, or that the facilitator does not know the person. The facilitator must
// lead every group to which the person belongs, and have at least the same permissions. Otherwise a friend could
// confirm a device for an account with more rights.
//
// Refusals: account/back-unknown if the request no longer exists; account/back-beyond-own.
func (a *accounts) confirmRecovery(
	ctx context.Context, req *peoplev1.ConfirmRequest,
) (*peoplev1.ConfirmResponse, error) {
	q, resp := req.GetSaid(), &peoplev1.ConfirmResponse{}
	if !isID(q.GetWorkspace()) || !isID(q.GetInitiative()) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var others []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		var sealed []byte
		err := tx.QueryRow(`SELECT name FROM asked_back WHERE device = ? AND workspace = ? AND initiative = ? AND NOT refused`, q.ReturnId, q.Workspace, q.Initiative).Scan(&sealed)
		if errors.Is(err, sql.ErrNoRows) {
			return decider.Refuse("account/back-unknown")
		}

		if err != nil {
			return err
		}

		if q.Participant == "" {
			if !req.OnlyLook {
				_, err = tx.Exec(`UPDATE asked_back SET refused = 1 WHERE device = ?`, q.ReturnId)
			}
			return err
		}

		var account string
		err = tx.QueryRow(`SELECT account FROM membership WHERE workspace = ? AND initiative = ? AND participant = ?`, q.Workspace, q.Initiative, q.Participant).Scan(&account)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return err
		}

		if account != "" {
			if err := a.mayConfirm(ctx, tx, req, account); err != nil {
				return err
			}
		}

		if req.OnlyLook {
			return nil
		}

		if account == "" { // a participant whom others added, and who has no account yet
			if account, err = a.createAccountFor(tx, q, sealed); err != nil {
				return err
			}
		}

		e := a.newRecovery(ctx, tx, false, nil, "")
		if err := e.recogniseDevice(`id = ?`, q.ReturnId); err != nil {
			return err
		}
		if resp.LeftBehind, others, err = e.signInAs(account, apiv1.Returned_RETURNED_CONFIRMED); err != nil {
			return err
		}

		_, err = tx.Exec(`DELETE FROM asked_back WHERE device = ?`, q.ReturnId)
		return err
	})
	if err != nil || req.OnlyLook {
		return resp, err
	}

	a.announceDeviceChange(append(others, q.ReturnId)...)
	a.announceChange(q.Workspace, q.Initiative)
	return resp, nil
}

// createAccountFor creates the account of a participant who has none yet, with the name from the request.
func (a *accounts) createAccountFor(tx *sql.Tx, q *apiv1.ConfirmReturnRequest, asked []byte) (string, error) {
	name, err := a.decrypt(q.ReturnId, "asked", asked)
	if err != nil {
		return "", err
	}

	id, err := uuid.NewV7()
	if err != nil {
		return "", err
	}

	sealed, err := a.encrypt(id.String(), "name", name)
	if err != nil {
		return "", err
	}

	if _, err := tx.Exec(`INSERT INTO account (id, name, administers, created) VALUES (?, ?, 0, ?)`, id.String(), sealed, a.now().Unix()); err != nil {
		return "", err
	}

	m := membership{
		account: id.String(), workspace: q.Workspace, initiative: q.Initiative, participant: q.Participant,
		grant: apiv1.Grant_GRANT_TAKE_PART,
	}

	return id.String(), m.write(tx, a.now())
}

// mayConfirm checks whether the facilitator may confirm a device for this account.
func (a *accounts) mayConfirm(ctx context.Context, tx *sql.Tx, req *peoplev1.ConfirmRequest, account string) error {
	if req.By == "" {
		return nil // the operator
	}

	runs := func(account string) (yes bool, err error) {
		err = tx.QueryRow(`SELECT administers FROM account WHERE id = ?`, account).Scan(&yes)
		return yes, err
	}

	if all, err := runs(req.By); err != nil || all {
		return err
	}
	if all, err := runs(account); err != nil || all {
		return errors.Join(err, decider.Refuse("account/back-beyond-own"))
	}

	own, err := a.memberships(ctx, tx, req.By)
	if err != nil {
		return err
	}

	theirs, err := a.memberships(ctx, tx, account)
	if err != nil {
		return err
	}

	for _, m := range theirs {
		var may apiv1.Grant
		for _, o := range own {
			if o.Workspace == m.Workspace && (o.Initiative == "" || o.Initiative == m.Initiative) {
				may = max(may, o.Grant)
			}
		}

		// the facilitator may lead only this one meeting
		here := m.Workspace == req.Said.Workspace && m.Initiative == req.Said.Initiative
		if may < m.Grant || !here && may < apiv1.Grant_GRANT_FACILITATE {
			return decider.Refuse("account/back-beyond-own")
		}
	}

	return nil
}

// approveDevice approves a new device of the person. Refusals: account/device-new if the approving device is new itself;
// account/device-unknown.
func (a *accounts) approveDevice(ctx context.Context, req *peoplev1.KnowRequest) (*peoplev1.KnowResponse, error) {
	return &peoplev1.KnowResponse{}, a.write(ctx, func(tx *sql.Tx) error {
		if err := a.requireKnownDevice(ctx, tx, req.Here, req.Account); err != nil {
			return err
		}

		r, err := tx.Exec(`UPDATE returned SET known = 1 WHERE device = ? AND account = ?`, req.Device, req.Account)
		if err != nil {
			return err
		}

		if n, err := r.RowsAffected(); err != nil || n == 0 {
			return errors.Join(err, decider.Refuse("account/device-unknown"))
		}

		return nil
	})
}

// hasLimitedRights is the SQL condition for a device with limited rights: confirmed by a facilitator, and not yet approved
// by the person. Its parameters are the value of how, and the time since which a confirmation counts.
const hasLimitedRights = `EXISTS (SELECT 1 FROM returned WHERE returned.device = device.id AND returned.account = device.account AND how = ? AND NOT known AND created > ?)`

func (a *accounts) limitedRights(ctx context.Context, r reader, device, account string) (is bool, err error) {
	err = r.QueryRowContext(ctx,
		`SELECT EXISTS (SELECT 1 FROM device WHERE id = ? AND account = ? AND `+hasLimitedRights+`)`,
		device, account, apiv1.Returned_RETURNED_CONFIRMED, a.now().Add(-limitedRightsFor).Unix()).Scan(&is)
	return is, err
}

// requireKnownDevice refuses actions that need full rights on a device with limited rights (account/device-new).
func (a *accounts) requireKnownDevice(ctx context.Context, r reader, device, account string) error {
	is, err := a.limitedRights(ctx, r, device, account)
	if err == nil && is {
		return decider.Refuse("account/device-new")
	}
	return err
}

// addRecoveryState adds to a person's view whether recovery words exist,
// and the new devices that the person has not approved yet.
func (a *accounts) addRecoveryState(ctx context.Context, r reader, device string, me *apiv1.MeView) error {
	asked := &apiv1.AskedBack{}
	err := r.QueryRowContext(
		ctx, `SELECT workspace, initiative, refused FROM asked_back WHERE device = ? AND created >= ?`, device,
		a.now().Add(-recoveryRequestTTL).Unix(),
	).
		Scan(&asked.Workspace, &asked.Initiative, &asked.Refused)
	if err == nil {
		me.AskedBack = asked
	}

	if err != nil && !errors.Is(err, sql.ErrNoRows) || me.Account == "" {
		return ignoreNoRows(err)
	}

	isNew, err := a.limitedRights(ctx, r, device, me.Account)
	if err != nil {
		return err
	}

	if me.HasWayBack = isNew; isNew {
		return nil
	}
	if err := r.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM way_back WHERE account = ?)`, me.Account).Scan(&me.HasWayBack); err != nil {
		return err
	}

	return each(ctx, r, func(rows *sql.Rows) error {
		d, since := &apiv1.Device{}, int64(0)
		err := rows.Scan(&d.Id, &d.Kind, &d.Shared, &since, &d.Returned)
		d.Since = timestamppb.New(time.Unix(since, 0))
		me.NewDevices = append(me.NewDevices, d)
		return err
	}, `SELECT device.id, kind, shared, returned.created, how FROM returned JOIN device ON device.id = device JOIN device_person USING (device, account)
		WHERE returned.account = ? AND NOT known AND device <> ? AND NOT EXISTS (SELECT 1 FROM returned AS own WHERE own.device = ? AND own.account = returned.account AND own.created >= returned.created)
		ORDER BY returned.created`, me.Account, device, device)
}

func ignoreNoRows(err error) error {
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	return err
}

// announceChange makes all clients that show an initiative reload it.
func (a *accounts) announceChange(workspace, initiative string) {
	if err := a.nc.Publish("changed."+workspace+"."+initiative, nil); err != nil {
		a.log.Warn("people: that somebody waits to be recognised was not announced", "error", err)
	}
}
