package accountdb

import (
	"context"
	"fmt"
	"time"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	// maxPersonalDeviceIdle is how long an unused personal device stays signed in. One that is used never expires.
	maxPersonalDeviceIdle = 365 * 24 * time.Hour
	// maxSharedDeviceAge ends the sign-ins on a shared device, which others keep in use after a person has gone.
	maxSharedDeviceAge = 365 * 24 * time.Hour
	// signOutReasonKept is the longest time for which a browser keeps a cookie.
	signOutReasonKept = 400 * 24 * time.Hour
	// refusalKept is how long a person can read that the facilitator did not let her in.
	refusalKept = 60 * 24 * time.Hour
	// maxSharedDeviceIdle is how long an unused shared device stays signed in. It only covers the time between two
	// monthly meetings, because other people can pick the device up.
	maxSharedDeviceIdle = 36 * 24 * time.Hour
	// LimitedRightsFor is how long a device has limited rights after a facilitator recovered an account on it.
	LimitedRightsFor = 24 * time.Hour
)

// Device is a browser or app on which people sign in. A lookup that finds no device returns the zero Device.
type Device struct {
	ID      string
	Account string // the signed-in account, or "" if there is none
	Shared  bool
}

// Client describes the browser that signs in.
type Client struct {
	// NewToken is the hash of the token for a new device. Kind is the type of that device, such as "phone". Both are
	// used only if the browser is not registered as a device yet.
	NewToken []byte
	Kind     string
	// Shared is set if the person says that others use the device too.
	Shared bool
}

// DeviceByToken returns the device with a token.
func (c Conn) DeviceByToken(token []byte) (Device, error) { return c.findDevice("token", token) }

// DeviceByID returns the device with an id.
func (c Conn) DeviceByID(id string) (Device, error) { return c.findDevice("id", id) }

func (c Conn) findDevice(column string, value any) (d Device, err error) {
	_, err = c.Query(`SELECT id, coalesce(account, ''), shared FROM device WHERE `+column+` = ?`, value).
		Find(&d.ID, &d.Account, &d.Shared)
	return d, err
}

// SignedInDevices returns the ids of the devices on which a person is signed in.
func (c Conn) SignedInDevices(account string) ([]string, error) {
	return c.Query(`SELECT id FROM device WHERE account = ?`, account).Strings()
}

// CreateDevice creates a device on which no person is signed in yet, and returns its id.
func (c Conn) CreateDevice(client Client) (string, error) {
	id := NewID()
	now := c.db.Now().Unix()
	// "since" is the time of creation, and "seen" is the time of the last use.
	return id, c.Exec(`INSERT INTO device (id, token, kind, shared, since, seen) VALUES (?, ?, ?, ?, ?, ?)`,
		id, client.NewToken, client.Kind, client.Shared, now, now)
}

// SignIn signs an account in on a device, and returns the device's id. If device.ID is empty, it first creates a device
// from client, and isNew is true.
func (c Conn) SignIn(device Device, client Client, account string) (id string, isNew bool, err error) {
	id = device.ID
	isNew = id == ""
	if isNew {
		if id, err = c.CreateDevice(client); err != nil {
			return "", false, err
		}
	}

	// A shared device stays shared, and its last use ("seen") never moves back.
	err = c.Exec(`UPDATE device SET account = ?, shared = max(shared, ?), seen = max(seen, ?) WHERE id = ?`,
		account, client.Shared, c.db.Now().Unix(), id)
	if err != nil {
		return "", false, err
	}

	if err := c.Exec(`DELETE FROM signed_out WHERE token = (SELECT token FROM device WHERE id = ?)`, id); err != nil {
		return "", false, err
	}

	err = c.Exec(`INSERT INTO device_person (device, account) VALUES (?, ?) ON CONFLICT DO NOTHING`, id, account)
	return id, isNew, err
}

// SignOut removes a person from a device, and deletes the device unless another person uses it or it keeps questions.
func (tx *Tx) SignOut(device, account string) error {
	for _, statement := range []string{
		`DELETE FROM device_person WHERE device = ? AND account = ?`,
		`UPDATE device SET account = NULL WHERE id = ? AND account = ?`,
	} {
		if err := tx.Exec(statement, device, account); err != nil {
			return err
		}
	}

	tx.Announce(device)
	return tx.Exec(`DELETE FROM device WHERE id = ? AND NOT EXISTS (SELECT 1 FROM device_person WHERE device = id)
		AND NOT EXISTS (SELECT 1 FROM question WHERE asker = id)`, device)
}

// OnProbation is an SQL condition on the table device. A device on which a facilitator's word or a personal card signed
// a person in has limited rights for a day, or until the person approves it. A merge with the seat of another account
// starts that day again. Bind the Unix time LimitedRightsFor ago.
var OnProbation = fmt.Sprintf(`(max(
	coalesce((SELECT created FROM returned
		WHERE returned.device = device.id AND returned.account = device.account AND how IN (%d, %d) AND NOT known), 0),
	coalesce((`+lastMergeOfAdmittedDevice+`), 0)) > ?)`, apiv1.Returned_RETURNED_CONFIRMED, apiv1.Returned_RETURNED_BY_CARD)

const lastMergeOfAdmittedDevice = `SELECT max(pair.created) FROM admitted
	JOIN membership AS own ON own.account = admitted.account
	LEFT JOIN merged AS own_merge USING (workspace, initiative, participant)
	JOIN merged AS pair ON pair.workspace = own.workspace AND pair.initiative = own.initiative
		AND pair.first = coalesce(own_merge.first, own.participant)
	JOIN membership AS other ON other.workspace = own.workspace AND other.initiative = own.initiative
		AND other.participant IN (pair.first, pair.participant) AND other.account <> own.account
	WHERE admitted.account = device.account AND holder = '` + devicePrefix + `' || device.id`

// HoldsCard is an SQL condition on the table device. A device that was signed in with a personal card has limited rights
// until the person replaces the card's words, because the facilitator who printed them could use them too.
var HoldsCard = fmt.Sprintf(`EXISTS (SELECT 1 FROM returned JOIN card USING (account)
	WHERE returned.device = device.id AND returned.account = device.account AND how = %d)`,
	apiv1.Returned_RETURNED_BY_CARD)

// Limits says why a device has limited rights. The zero value means full rights.
type Limits struct{ OnProbation, HoldsCard bool }

// Limits returns the limits of an account on a device.
func (c Conn) Limits(device, account string) (limits Limits, err error) {
	_, err = c.Query(`SELECT `+OnProbation+`, `+HoldsCard+` FROM device WHERE id = ? AND account = ?`,
		c.db.Ago(LimitedRightsFor), device, account).Find(&limits.OnProbation, &limits.HoldsCard)
	return limits, err
}

// HasLimitedRights reports whether the account has any limit on a device.
func (c Conn) HasLimitedRights(device, account string) (bool, error) {
	limits, err := c.Limits(device, account)
	return limits != Limits{}, err
}

// RequireFullRights fails with account/device-new or account/card-words if the account has a limit on the device.
func (c Conn) RequireFullRights(device, account string) error {
	limits, err := c.Limits(device, account)
	switch {
	case limits.OnProbation:
		return decider.Refuse("account/device-new")
	case limits.HoldsCard:
		return decider.Refuse("account/card-words")
	}
	return err
}

// HasOwnDevice is an SQL condition on the table account: the person is registered on a device, other than by a card.
var HasOwnDevice = fmt.Sprintf(`EXISTS (SELECT 1 FROM device_person LEFT JOIN returned USING (device, account)
	WHERE device_person.account = account.id AND coalesce(how, 0) <> %d)`, apiv1.Returned_RETURNED_BY_CARD)

// DeviceExpired reports whether a device's session is too old or was unused for too long. created and lastUse are Unix
// seconds.
func DeviceExpired(shared bool, created, lastUse int64, now time.Time) bool {
	idle := now.Sub(time.Unix(lastUse, 0))
	if shared {
		return idle > maxSharedDeviceIdle || now.Sub(time.Unix(created, 0)) > maxSharedDeviceAge
	}
	return idle > maxPersonalDeviceIdle
}

// DeleteExpiredDevices deletes the devices that were created (column "since") or last used ("seen") too long ago.
// People must then sign in on them again.
func (db *DB) DeleteExpiredDevices(ctx context.Context) error {
	if err := db.LastUses.Flush(ctx); err != nil {
		return err
	}

	return db.ChangeAccess(ctx, func(tx *Tx) error {
		err := tx.expire(apiv1.SignedOut_SIGNED_OUT_UNUSED, `NOT shared AND seen < ?`, db.Ago(maxPersonalDeviceIdle))
		if err != nil {
			return err
		}
		err = tx.expire(apiv1.SignedOut_SIGNED_OUT_SHARED, `shared AND (seen < ? OR since < ?)`,
			db.Ago(maxSharedDeviceIdle), db.Ago(maxSharedDeviceAge))
		if err != nil {
			return err
		}

		if err := tx.Exec(`DELETE FROM signed_out WHERE at < ?`, db.Ago(signOutReasonKept)); err != nil {
			return err
		}
		if err := tx.Exec(`DELETE FROM request WHERE refused AND created < ?`, db.Ago(refusalKept)); err != nil {
			return err
		}
		if err := tx.Exec(`DELETE FROM question WHERE kept > 0 AND kept < ?`, db.Ago(questionsKept)); err != nil {
			return err
		}
		return tx.deleteUnusedHolders()
	})
}

func (c Conn) expire(why apiv1.SignedOut, condition string, args ...any) error {
	if err := c.NoteSignOut(why, condition, args...); err != nil {
		return err
	}
	return c.Exec(`DELETE FROM device WHERE `+condition, args...)
}

// NoteSignOut stores why the devices that match an SQL condition are about to be signed out.
func (c Conn) NoteSignOut(why apiv1.SignedOut, condition string, args ...any) error {
	return c.Exec(fmt.Sprintf(`INSERT OR REPLACE INTO signed_out (token, why, at) SELECT token, %d, %d FROM device WHERE %s`,
		why, c.db.Now().Unix(), condition), args...)
}

// WhySignedOut returns the reason for a browser that has a token, and on which no person is signed in.
func (c Conn) WhySignedOut(token []byte) (why apiv1.SignedOut, err error) {
	err = c.Query(`SELECT coalesce((SELECT why FROM signed_out WHERE token = ?1), (SELECT 0 FROM device WHERE token = ?1), ?2)`,
		token, apiv1.SignedOut_SIGNED_OUT_UNKNOWN).Scan(&why)
	return why, err
}
