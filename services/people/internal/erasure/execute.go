package erasure

import (
	"context"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// begin starts the erasures that are due, and returns the people to erase. It first blocks these people, so that they
// cannot add data during the erasure.
func (e *Eraser) begin(ctx context.Context, _ *peoplev1.LeavingRequest) (*peoplev1.LeavingResponse, error) {
	now := e.db.Now()
	if paused, err := e.Clock.Paused(ctx, now); err != nil || paused {
		return &peoplev1.LeavingResponse{}, err
	}

	// An erasure that has already started continues even if the clock was set back.
	plans, err := readPlans(e.db.Read(ctx), `due <= ? OR begun`, now.Unix())
	if err != nil || len(plans) == 0 {
		return &peoplev1.LeavingResponse{}, err
	}

	return e.beginPlans(ctx, plans)
}

// beginPlans marks the erasures as started and blocks the affected people. It returns these people, so that the clerk
// service can record their erasure in the event log. It skips erasures that were cancelled after the caller read them.
func (e *Eraser) beginPlans(ctx context.Context, plans []erasurePlan) (*peoplev1.LeavingResponse, error) {
	resp := &peoplev1.LeavingResponse{}
	return resp, e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		for _, plan := range plans {
			stillPlanned, err := tx.Change(`UPDATE leaving SET begun = 1 WHERE id = ?`, plan.id)
			if err != nil {
				return err
			}
			if !stillPlanned {
				continue
			}

			accounts, seats, err := plan.accountsAndSeats(tx.Conn)
			if err != nil {
				return err
			}
			for _, account := range accounts {
				if err := lockOut(tx, account, plan.workspace); err != nil {
					return err
				}
			}

			reason := e.decryptReason(plan)
			resp.People = append(resp.People, &peoplev1.Leaving{
				Id: plan.id, Seats: seats, Again: plan.repeated, Reason: reason.Reason, Actor: reason.Actor,
				Unused: reason.Unused, // the reason is inactivity
			})
		}

		return nil
	})
}

// lockOut blocks an account in one workspace. If workspace is empty, it blocks the account in all workspaces and signs
// it out of all devices.
func lockOut(tx *accountdb.Tx, account, workspace string) error {
	if account == "" { // a participant without an account
		return nil
	}
	if err := tx.AnnounceAccount(account); err != nil {
		return err
	}

	// Remove the permission ("may"), and any enrolment or name change that is not in the event log yet ("owed").
	err := tx.Exec(`UPDATE membership SET may = 0, owed = NULL WHERE account = ? AND ? IN ('', workspace)`,
		account, workspace)
	if err != nil || workspace != "" {
		return err
	}

	return signOutEverywhere(tx, account)
}

// signOutEverywhere removes a person from all devices. Shared devices stay signed in for the others.
func signOutEverywhere(tx *accountdb.Tx, account string) error {
	for _, statement := range []string{
		`UPDATE device SET account = NULL WHERE account = ?`,
		// Delete the devices that no other person uses.
		`DELETE FROM device WHERE id IN (SELECT device FROM device_person WHERE account = ?)
			AND (SELECT count(*) FROM device_person WHERE device = id) = 1`,
		`DELETE FROM device_person WHERE account = ?`,
	} {
		if err := tx.Exec(statement, account); err != nil {
			return err
		}
	}

	return nil
}

// complete finishes an erasure after the clerk has recorded it in the event log. It appends the person to the list of
// erased people, and then destroys their keys and deletes their rows.
func (e *Eraser) complete(ctx context.Context, req *peoplev1.ForgetRequest) (*peoplev1.ForgetResponse, error) {
	plans, err := readPlans(e.db.Read(ctx), `id = ? AND begun`, req.Id)
	if err != nil || len(plans) == 0 { // already completed
		return &peoplev1.ForgetResponse{}, err
	}

	plan := plans[0]
	accounts, seats, err := plan.accountsAndSeats(e.db.Read(ctx))
	if err != nil {
		return nil, err
	}

	if !plan.repeated { // a repeated erasure is already in the list
		if err := e.addToList(plan, accounts, seats); err != nil {
			return nil, err
		}
	}

	deleteRows := func(tx *accountdb.Tx) error {
		for _, account := range accounts {
			if err := deleteAccount(tx, account, plan.workspace); err != nil {
				return err
			}
		}

		// Delete the person's merges. A merge links a duplicate participant to the original one ("first").
		for _, seat := range seats {
			err := tx.Exec(`DELETE FROM merged WHERE workspace = ? AND initiative = ? AND ? IN (participant, first)`,
				seat.Workspace, seat.Initiative, seat.Participant)
			if err != nil {
				return err
			}
		}

		// Finally, remove the erasure from the schedule (table "leaving").
		return tx.Exec(`DELETE FROM leaving WHERE id = ?`, plan.id)
	}

	return &peoplev1.ForgetResponse{}, e.destroy(ctx, seats, deleteRows)
}

// addToList appends one line per account to the permanent list of erased people.
func (e *Eraser) addToList(p erasurePlan, accounts []string, seats []*peoplev1.Seat) error {
	for _, account := range accounts {
		if err := e.List.add(account, p.workspace, seats); err != nil {
			return err
		}
	}
	return nil
}

// destroy destroys the encryption keys of the given participants and runs deleteRows. It then rewrites accounts.db,
// because SQLite may have left copies of the deleted rows in the file.
func (e *Eraser) destroy(ctx context.Context, seats []*peoplev1.Seat, deleteRows func(*accountdb.Tx) error) error {
	if err := e.db.Keys.DestroyParticipantKeys(ctx, seats); err != nil {
		return err
	}
	if err := e.db.ChangeAccess(ctx, deleteRows); err != nil {
		return err
	}
	return e.db.Rewrite(ctx)
}

// deleteAccount deletes an account's memberships in one workspace, with their expiry dates (table "right_term"). If the
// account has no access elsewhere, it also deletes the account with all its data. An empty workspace stands for all
// workspaces, so the account is then always deleted.
func deleteAccount(tx *accountdb.Tx, account, workspace string) error {
	if account == "" {
		return nil
	}

	for _, table := range []string{"membership", "right_term"} {
		err := tx.Exec(`DELETE FROM `+table+` WHERE account = ? AND ? IN ('', workspace)`, account, workspace)
		if err != nil {
			return err
		}
	}

	hasOtherAccess, err := tx.Query(`SELECT 1 FROM membership WHERE account = ?1
		UNION ALL SELECT 1 FROM account WHERE id = ?1 AND administers`, account).Exists()
	if err != nil {
		return err
	}
	if workspace != "" && hasOtherAccess {
		return nil
	}

	return deleteAccountData(tx, account)
}

// deleteAccountData signs an account out of all devices, and deletes the account and the rows that refer to it.
func deleteAccountData(tx *accountdb.Tx, account string) error {
	if err := signOutEverywhere(tx, account); err != nil {
		return err
	}

	// The table "way" holds the notification channels, and "tiding" holds their notices.
	if err := tx.Exec(`DELETE FROM tiding WHERE way IN (SELECT id FROM way WHERE account = ?)`, account); err != nil {
		return err
	}
	for _, table := range []string{
		"way",
		"opened", "coded", "coding", // an evaluator's access log and classifications
		"way_back", "icon", "login", "login_attempt", "passkey", "passkey_confirmed", // sign-in methods
		"language", "returned", "entry", "used", // language, recovered devices, accepted invitations, last use
	} {
		if err := tx.Exec(`DELETE FROM `+table+` WHERE account = ?`, account); err != nil {
			return err
		}
	}

	return tx.Exec(`DELETE FROM account WHERE id = ?`, account)
}

// repeatListed repeats every erasure in the list of erased people, because a restored backup may have brought these
// people back. It deletes their data in this service. It also schedules each erasure again (table "leaving"), so that
// the clerk service can repeat it in the event log.
func (e *Eraser) repeatListed(ctx context.Context) error {
	entries := e.List.snapshot()
	if len(entries) == 0 {
		return nil
	}

	var seats []*peoplev1.Seat
	for _, entry := range entries {
		seats = append(seats, entry.seats()...)
	}

	return e.destroy(ctx, seats, func(tx *accountdb.Tx) error {
		for _, entry := range entries {
			if err := deleteAccount(tx, entry.Account, entry.Workspace); err != nil {
				return err
			}

			// Remove the original erasure from the schedule. It may have been in progress when the backup was made.
			err := tx.Exec(`DELETE FROM leaving WHERE account <> '' AND account = ? AND workspace = ?`,
				entry.Account, entry.Workspace)
			if err != nil {
				return err
			}
		}

		for _, seat := range seats {
			if err := scheduleRepeat(tx, seat); err != nil {
				return err
			}
		}

		return nil
	})
}

// scheduleRepeat schedules a participant's erasure again, unless the schedule (table "leaving") already has it. The new
// row has no reason (NULL), is due at once (0), and is marked as begun and repeated (1, 1).
func scheduleRepeat(tx *accountdb.Tx, seat *peoplev1.Seat) error {
	return tx.Exec(`INSERT INTO leaving (`+planColumns+`, asked) SELECT ?1, '', ?2, ?3, ?4, NULL, 0, 1, 1, 0
		WHERE NOT EXISTS (SELECT 1 FROM leaving
			WHERE account = '' AND workspace = ?2 AND initiative = ?3 AND participant = ?4)`,
		accountdb.NewID(), seat.Workspace, seat.Initiative, seat.Participant)
}
