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
// the person's devices with tx.Announce, so that the gateways refresh them. The device gets the scope of proof.
//
// If another account was signed in on a personal device, signInAs assumes that both accounts belong to the same person.
// It removes the previous account from the device, and returns that account's memberships in resp.LeftBehind.
func signInAs(
	db *accountdb.DB, tx *accountdb.Tx, device accountdb.Device, client accountdb.Client, account string,
	method apiv1.Returned, proof accountdb.Holder,
) (*peoplev1.ComeBackResponse, error) {
	otherDevices, err := tx.SignedInDevices(account)
	if err != nil {
		return nil, err
	}
	tx.Announce(otherDevices...)

	wasRegistered, err := tx.Query(`SELECT 1 FROM device_person WHERE device = ? AND account = ?`, device.ID, account).
		Exists()
	if err == nil && wasRegistered {
		err = addProof(tx, device.ID, account, method, proof)
	}
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.ComeBackResponse{Device: device.ID}
	if device.Account == account {
		return resp, nil
	}

	isPersonal := !device.Shared && !client.Shared
	if isPersonal && device.Account != "" {
		if resp.LeftBehind, err = ownMemberships(tx, device); err != nil {
			return nil, err
		}
		err := tx.Exec(`DELETE FROM device_person WHERE device = ? AND account = ?`, device.ID, device.Account)
		if err != nil {
			return nil, err
		}
	}

	if isPersonal { // the person has found another way in
		if err := tx.Exec(`DELETE FROM request WHERE device = ?`, device.ID); err != nil {
			return nil, err
		}
	}

	if resp.Device, resp.TokenIsNew, err = tx.SignIn(device, client, account); err != nil {
		return nil, err
	}
	tx.Announce(resp.Device)
	if !wasRegistered {
		if err := tx.Inherit(account, proof, accountdb.DeviceHolder(resp.Device)); err != nil {
			return nil, err
		}
	}

	if err := tx.AskAbout(account, resp.Device, method); err != nil {
		return nil, err
	}

	hasMergedDevice, err := tx.HasMergedDevice(account)
	if err != nil {
		return nil, err
	}

	// A new device needs approval from one of the person's other devices, unless they have no other device.
	isApprovedAtOnce := len(otherDevices) == 0 && !hasMergedDevice
	// The table "returned" records sign-ins on new devices, with the method ("how") and the approval ("known").
	return resp, tx.Exec(`INSERT INTO returned (device, account, how, known, created) VALUES (?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET how = excluded.how, known = excluded.known, created = excluded.created`,
		resp.Device, account, method, isApprovedAtOnce, db.Now().Unix())
}

// addProof never narrows what a device has, so that a card does not limit the member's own phone.
func addProof(tx *accountdb.Tx, device, account string, method apiv1.Returned, proof accountdb.Holder) error {
	holder := accountdb.DeviceHolder(device)
	current, err := tx.Scope(account, holder)
	if err != nil || !current.IsAdmitted() {
		return err
	}

	offered, err := tx.Scope(account, proof)
	if err != nil {
		return err
	}
	if offered.IsAdmitted() {
		return tx.AddScope(account, proof, holder)
	}

	if err := tx.Lift(account, holder); err != nil {
		return err
	}
	return tx.Exec(`UPDATE returned SET how = ? WHERE device = ? AND account = ?`, method, device, account)
}

// ownMemberships returns nothing for a device that another person let in, because holding it proves no seat.
func ownMemberships(tx *accountdb.Tx, device accountdb.Device) ([]*apiv1.Membership, error) {
	scope, err := tx.Scope(device.Account, accountdb.DeviceHolder(device.ID))
	if err != nil || scope.IsAdmitted() {
		return nil, err
	}
	return tx.ActiveMemberships(device.Account)
}

// secretLookup finds an account by the hash of a secret.
type secretLookup struct {
	query      string // selects the account; its parameter is the hash
	errUnknown error
	method     apiv1.Returned
	proof      accountdb.Holder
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

		resp, err = signInAs(db, tx, device, client, account, l.method, l.proof)
		return err
	})

	return resp, err
}
