package signin

import (
	"context"
	"time"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// On iOS, a web app that is added to the home screen (an "icon") does not share the browser's cookies. The icon's start
// URL therefore contains a secret, which signs its owner in as if the icon were another device.
//
//	browser ──MakeIcon──► unused, for up to a month ──Recover──► the icon's own device
//	the same icon, after iOS has deleted its cookie ──Recover──► the same device, with a new token
//
// The secret is valid as long as its device: signing the device out disables the icon. The person's other devices
// ask whether the new one is theirs, because anyone who briefly holds an unlocked phone can create an icon.

const (
	// unusedIconLifetime is how long the secret of a home-screen icon stays valid before its first use. It covers the
	// time between two monthly meetings.
	unusedIconLifetime = 36 * 24 * time.Hour
	// maxUnusedIconSecrets limits a device's unused sign-in secrets for home-screen icons. Each time a browser reads
	// the web app manifest, a new secret is created.
	maxUnusedIconSecrets = 100
)

// createIconSecret stores nothing if the requesting device is shared or has limited rights.
func (r Recovery) createIconSecret(
	ctx context.Context, req *peoplev1.MakeIconRequest,
) (*peoplev1.MakeIconResponse, error) {
	if !valid.UUID(req.Account) || !valid.UUID(req.Device) || !valid.IsSHA256(req.Secret) {
		return nil, valid.ErrMalformed
	}

	resp := &peoplev1.MakeIconResponse{}
	return resp, r.db.Write(ctx, func(tx accountdb.Conn) error {
		hasLimitedRights, err := tx.HasLimitedRights(req.Device, req.Account)
		if err != nil || hasLimitedRights {
			return err
		}

		// Keep only the device's newest unused secrets, leaving room for one more. "LIMIT -1" means no limit.
		err = tx.Exec(`DELETE FROM icon WHERE secret IN (
			SELECT secret FROM icon WHERE device = ? AND NOT used ORDER BY created DESC LIMIT -1 OFFSET ?)`,
			req.Device, maxUnusedIconSecrets-1)
		if err != nil {
			return err
		}

		resp.Made, err = tx.Change(`INSERT INTO icon (secret, account, device, used, created)
			SELECT ?, account, id, 0, ? FROM device WHERE id = ? AND account = ? AND NOT shared`,
			req.Secret, r.db.Now().Unix(), req.Device, req.Account)
		return err
	})
}

// signInByIcon signs a person in when they open the app from a home-screen icon, whose start URL contains a secret. If
// the requesting device is already signed in, nothing changes.
//
// It fails if the secret is unknown or expired, or if the device is shared. It shares its request, its response and the
// error account/words-unknown with signing in by recovery words.
func (r Recovery) signInByIcon(
	ctx context.Context, req *peoplev1.ComeBackRequest,
) (resp *peoplev1.ComeBackResponse, err error) {
	err = r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		device, err := tx.DeviceByToken(req.Token)
		if err != nil {
			return err
		}
		if device.Account != "" {
			resp = &peoplev1.ComeBackResponse{Device: device.ID}
			tx.Announce(device.ID)
			return nil
		}

		// Find the account and the device that the home-screen icon's sign-in secret belongs to. The secret is valid
		// only while that account is signed in on that device, and the device is not shared.
		var account, iconDeviceID string
		var wasUsed bool
		found, err := tx.Query(`SELECT icon.account, device, used
			FROM icon JOIN device ON device.id = device AND device.account = icon.account
			WHERE secret = ? AND NOT shared AND (used OR icon.created >= ?)`, req.Secret, r.db.Ago(unusedIconLifetime)).
			Find(&account, &iconDeviceID, &wasUsed)
		if err != nil {
			return err
		}
		if !found || device.Shared {
			return decider.Refuse("account/words-unknown")
		}

		if wasUsed { // the icon already has a device, but iOS deleted its cookie, so give that device a new token
			resp = &peoplev1.ComeBackResponse{Device: iconDeviceID, TokenIsNew: true}
			tx.Announce(iconDeviceID)
			return tx.Exec(`UPDATE device SET token = ?, seen = max(seen, ?) WHERE id = ?`,
				req.NewToken, r.db.Now().Unix(), iconDeviceID)
		}

		client := accountdb.Client{NewToken: req.NewToken, Kind: req.Kind}
		browser := accountdb.DeviceHolder(iconDeviceID)
		if resp, err = signInAs(r.db, tx, device, client, account, apiv1.Returned_RETURNED_BY_ICON, browser); err != nil {
			return err
		}

		// After its first use, the secret belongs to the icon's own device instead of the browser that created it.
		return tx.Exec(`UPDATE icon SET used = 1, device = ? WHERE secret = ?`, resp.Device, req.Secret)
	})

	return resp, err
}
