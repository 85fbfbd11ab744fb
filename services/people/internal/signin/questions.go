package signin

import (
	"context"
	"database/sql"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// This file shows the questions about new devices (accountdb/questions.go), and takes the answer "It was me". The other
// answer is in intruder.go.

// devicesToApprove describes each device by its first sign-in, whose columns SQLite takes from the row of min().
func devicesToApprove(conn accountdb.Conn, account, asker string) ([]*apiv1.Device, error) {
	query := conn.Query(`SELECT device, kind, shared, min(created), how FROM question
		WHERE account = ? AND asker = ? GROUP BY device ORDER BY min(created), device`, account, asker)
	devices, err := query.Messages(func(row *sql.Rows, d *apiv1.Device) error {
		return row.Scan(&d.Id, &d.Kind, &d.Shared, sqlq.Time(&d.Since), &d.Returned)
	})
	if err != nil {
		return nil, err
	}

	return devices, conn.AddAdmissions(account, devices)
}

// answeringAccount returns the account for which a device answers. signedIn is empty if no person is signed in on it.
// It fails with account/device-new on probation, and with account/signed-out if there is no such account.
func answeringAccount(tx *accountdb.Tx, signedIn, device string) (string, error) {
	if signedIn == "" {
		account, err := tx.KeptAccount(device)
		if err == nil && account == "" {
			return "", decider.Refuse("account/signed-out")
		}
		return account, err
	}

	limits, err := tx.Limits(device, signedIn)
	if limits.OnProbation {
		return "", decider.Refuse("account/device-new")
	}
	return signedIn, err
}

// approveDevice records that a person knows a new device (req.Device) as her own. It changes nothing unless the
// requesting device asks about that one, and fails with account/device-unknown if there was no such sign-in.
func (r Recovery) approveDevice(ctx context.Context, req *peoplev1.KnowRequest) (*peoplev1.KnowResponse, error) {
	here := req.RequestingDevice()
	return &peoplev1.KnowResponse{}, r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		account, err := answeringAccount(tx, req.Account, here)
		if err != nil {
			return err
		}

		wasAsked, err := tx.Change(`DELETE FROM question WHERE account = ? AND asker = ? AND device = ?`,
			account, here, req.Device)
		if err != nil {
			return err
		}
		if !wasAsked {
			return tx.Query(`SELECT 1 FROM returned WHERE device = ? AND account = ?`, req.Device, account).
				RequireRow(decider.Refuse("account/device-unknown"))
		}

		// A device that is signed out, or that another person let in, answers only for itself.
		scope, err := tx.Scope(account, accountdb.DeviceHolder(here))
		if err != nil || req.Account == "" || scope.IsAdmitted() {
			return err
		}
		return vouchFor(tx, account, here, req.Device)
	})
}

// vouchFor gives a device the whole account. The other devices stop asking about it, unless they ask about the voucher
// too, because both could then be an intruder's.
func vouchFor(tx *accountdb.Tx, account, voucher, device string) error {
	tx.Announce(device)
	if err := tx.Lift(account, accountdb.DeviceHolder(device)); err != nil {
		return err
	}
	if err := tx.Exec(`UPDATE returned SET known = 1 WHERE device = ? AND account = ?`, device, account); err != nil {
		return err
	}

	if isInQuestion, err := tx.IsInQuestion(account, voucher); err != nil || isInQuestion {
		return err
	}
	return tx.Exec(`DELETE FROM question WHERE account = ? AND device = ?`, account, device)
}
