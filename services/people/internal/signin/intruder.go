package signin

import (
	"context"
	"slices"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// expelIntruder signs out a new device that a person says is not hers. It ends the words or the card that the device
// used. The device acted as her meanwhile, so the words, passkeys and devices that were added since it came end too.
//
// It fails with account/device-unknown unless the requesting device asks about the new one, so that an intruder cannot
// turn it against the person's older devices.
func (r Recovery) expelIntruder(ctx context.Context, req *peoplev1.SignOutRequest) (*peoplev1.SignOutResponse, error) {
	return &peoplev1.SignOutResponse{}, r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		if err := tx.RequireFullRights(req.RequestingDevice(), req.Account); err != nil {
			return err
		}
		newDevices, err := devicesToApprove(tx.Conn, req.Account, req.RequestingDevice())
		if err != nil {
			return err
		}
		index := slices.IndexFunc(newDevices, func(device *apiv1.Device) bool { return device.Id == req.Device })
		if index < 0 {
			return decider.Refuse("account/device-unknown")
		}

		intruder := newDevices[index]
		if err := tx.AnnounceAccount(req.Account); err != nil {
			return err
		}
		if err := signOutSince(tx, req.Account, intruder); err != nil {
			return err
		}
		return endSecrets(tx, req.Account, intruder)
	})
}

// signOutSince spares the later devices that a facilitator or the department's login vouched for.
func signOutSince(tx *accountdb.Tx, account string, intruder *apiv1.Device) error {
	devices, err := tx.Query(`SELECT device FROM returned JOIN device_person USING (device, account)
		WHERE account = ? AND (device = ? OR created >= ? AND how IN (?, ?, ?))`,
		account, intruder.Id, intruder.Since.GetSeconds(),
		apiv1.Returned_RETURNED_BY_WORDS, apiv1.Returned_RETURNED_BY_ICON, apiv1.Returned_RETURNED_BY_PASSKEY).Strings()
	if err != nil {
		return err
	}

	for _, device := range devices {
		if err := tx.NoteSignOut(apiv1.SignedOut_SIGNED_OUT_ELSEWHERE, `id = ?`, device); err != nil {
			return err
		}
		if err := tx.SignOut(device, account); err != nil {
			return err
		}
	}
	return nil
}

func endSecrets(tx *accountdb.Tx, account string, intruder *apiv1.Device) error {
	if intruder.Returned == apiv1.Returned_RETURNED_BY_CARD {
		if err := endCard(tx, account); err != nil {
			return err
		}
	}

	usedWords, since := intruder.Returned == apiv1.Returned_RETURNED_BY_WORDS, intruder.Since.GetSeconds()
	if err := tx.Exec(`DELETE FROM way_back WHERE account = ? AND (? OR created >= ?)`, account, usedWords, since); err != nil {
		return err
	}
	return tx.Exec(`DELETE FROM passkey WHERE account = ? AND created >= ?`, account, since)
}
