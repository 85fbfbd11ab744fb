package people

// iOS gives each icon on the home screen its own storage, without the browser's cookies. So the address of the icon
// contains a secret, which signs its owner in there as on another device.
//
//	browser ──make_icon──► unused, for up to a month ──come_back──► the icon's own device
//	the same icon, after iOS has deleted its cookie ──come_back──► the same device, with a new token
//
// The secret is valid as long as its device: signing the device out disables the icon. The person's other devices
// ask whether the new one is theirs, because anyone who briefly holds an unlocked phone can create an icon.

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// iconSchema of accounts.db.
const iconSchema = `
CREATE TABLE IF NOT EXISTS icon (
	secret  BLOB PRIMARY KEY,      -- SHA-256
	account TEXT NOT NULL REFERENCES account (id),
	device  TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE, -- the icon's own once used; before, that of the browser in which it was made
	used    INTEGER NOT NULL,
	created INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS icon_by_device ON icon (device);
`

const (
	// unusedIconLifetime is how long an unused icon is valid: from one monthly meeting to the next.
	unusedIconLifetime = 36 * 24 * time.Hour
	// maxUnusedIcons is the maximum number of unused icons per device.
	// Browsers request a new one each time they read the manifest.
	maxUnusedIcons = 100
)

// makeIcon stores the secret of a new icon.
func (a *accounts) makeIcon(ctx context.Context, req *peoplev1.MakeIconRequest) (*peoplev1.MakeIconResponse, error) {
	if !isUUID(req.Account) || !isUUID(req.Device) || len(req.Secret) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}

	resp := &peoplev1.MakeIconResponse{}
	return resp, a.db.Write(ctx, func(tx *sql.Tx) error {
		isNew, err := a.limitedRights(ctx, tx, req.Device, req.Account)
		if err != nil || isNew {
			return err
		}

		now := a.now()
		if _, err := tx.Exec(
			`DELETE FROM icon WHERE NOT used AND created < ?`, now.Add(-unusedIconLifetime).Unix(),
		); err != nil {
			return err
		}

		if _, err := tx.Exec(`DELETE FROM icon WHERE secret IN (SELECT secret FROM icon WHERE device = ? AND NOT used ORDER BY created DESC LIMIT -1 OFFSET ?)`,
			req.Device, maxUnusedIcons-1); err != nil {
			return err
		}

		r, err := tx.Exec(`INSERT INTO icon (secret, account, device, used, created) SELECT ?, account, id, 0, ? FROM device WHERE id = ? AND account = ? AND NOT shared`,
			req.Secret, now.Unix(), req.Device, req.Account)
		if err != nil {
			return err
		}

		n, err := r.RowsAffected()
		resp.Made = n == 1
		return err
	})
}

// signInByIcon signs in the owner of an icon. If another person is already signed in there, nothing changes. Refusal:
// account/words-unknown.
func (a *accounts) signInByIcon(
	ctx context.Context, req *peoplev1.ComeBackRequest,
) (*peoplev1.ComeBackResponse, error) {
	resp := &peoplev1.ComeBackResponse{}
	var others []string

	err := a.write(ctx, func(tx *sql.Tx) error {
		e := a.newRecovery(ctx, tx, false, req.NewToken, req.Kind)
		if err := e.recogniseDevice(`token = ?`, req.Token); err != nil {
			return err
		}

		if e.device.account != "" {
			resp.Device = e.device.id
			return nil
		}

		var account, device string
		var used bool
		err := tx.QueryRow(`SELECT icon.account, device, used FROM icon JOIN device ON device.id = device AND device.account = icon.account
			WHERE secret = ? AND NOT shared AND (used OR icon.created >= ?)`, req.Secret,
			e.now.Add(-unusedIconLifetime).Unix()).Scan(&account, &device, &used)
		if errors.Is(err, sql.ErrNoRows) || err == nil && e.device.shared {
			return decider.Refuse("account/words-unknown")
		}

		if err != nil {
			return err
		}

		if used {
			resp.Device, resp.TokenIsNew = device, true
			_, err = tx.Exec(`UPDATE device SET token = ?, seen = max(seen, ?) WHERE id = ?`, req.NewToken, e.now.Unix(), device)
			return err
		}

		if _, others, err = e.signInAs(account, apiv1.Returned_RETURNED_BY_ICON); err != nil {
			return err
		}

		resp.Device, resp.TokenIsNew = e.device.id, e.isNew
		_, err = tx.Exec(`UPDATE icon SET used = 1, device = ? WHERE secret = ?`, resp.Device, req.Secret)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(append(others, resp.Device)...)
	return resp, nil
}
