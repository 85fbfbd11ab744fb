// Package signin signs an additional device in to an existing account. It supports recovery words, a facilitator's
// confirmation, a home-screen icon, a passkey, and the department's single sign-on. No data is copied or merged between
// accounts.
package signin

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// signInAs signs an existing account in on a device, and records the sign-in method, such as a passkey. It marks all of
// the person's devices with tx.Announce, so that the gateways refresh them.
//
// If another account was signed in on a personal device, signInAs assumes that both accounts belong to the same person.
// It removes the previous account from the device, and returns that account's memberships in resp.LeftBehind.
func signInAs(
	db *accountdb.DB, tx *accountdb.Tx, device accountdb.Device, client accountdb.Client, account string,
	method apiv1.Returned,
) (*peoplev1.ComeBackResponse, error) {
	otherDevices, err := tx.SignedInDevices(account)
	if err != nil {
		return nil, err
	}
	tx.Announce(otherDevices...)

	resp := &peoplev1.ComeBackResponse{Device: device.ID}
	if device.Account == account {
		return resp, nil
	}

	isPersonal := !device.Shared && !client.Shared
	if isPersonal && device.Account != "" {
		if resp.LeftBehind, err = tx.ActiveMemberships(device.Account); err != nil {
			return nil, err
		}
		err := tx.Exec(`DELETE FROM device_person WHERE device = ? AND account = ?`, device.ID, device.Account)
		if err != nil {
			return nil, err
		}
	}

	if resp.Device, resp.TokenIsNew, err = tx.SignIn(device, client, account); err != nil {
		return nil, err
	}
	tx.Announce(resp.Device)

	// A new device needs approval from one of the person's other devices, unless they have no other device.
	isApprovedAtOnce := len(otherDevices) == 0
	// The table "returned" records sign-ins on new devices, with the method ("how") and the approval ("known").
	return resp, tx.Exec(`INSERT INTO returned (device, account, how, known, created) VALUES (?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET how = excluded.how, known = excluded.known, created = excluded.created`,
		resp.Device, account, method, isApprovedAtOnce, db.Now().Unix())
}

// secretLookup finds an account by the hash of a secret.
type secretLookup struct {
	query      string // selects the account; its parameter is the hash
	errUnknown error
	method     apiv1.Returned
}

func (l secretLookup) signIn(
	ctx context.Context, db *accountdb.DB, secretHash, deviceToken []byte, client accountdb.Client,
) (resp *peoplev1.ComeBackResponse, err error) {
	err = db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		var account string
		if err := tx.Query(l.query, secretHash).ScanOr(l.errUnknown, &account); err != nil {
			return err
		}
		device, err := tx.DeviceByToken(deviceToken)
		if err != nil {
			return err
		}

		resp, err = signInAs(db, tx, device, client, account, l.method)
		return err
	})

	return resp, err
}
