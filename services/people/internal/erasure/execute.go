package erasure

import (
	"context"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/keys"
)

// beginDueErasures starts the erasures that are due, and returns the people to erase (the API calls them "leaving"). It
// first blocks these people, so that they cannot add data during the erasure. It does nothing after a jump of the
// system clock, because the due dates are then unreliable.
func (e *Eraser) beginDueErasures(ctx context.Context, _ *peoplev1.LeavingRequest) (*peoplev1.LeavingResponse, error) {
	now := e.db.Now()
	if paused, err := e.ClockCheck.Paused(ctx, now); err != nil || paused {
		return &peoplev1.LeavingResponse{}, err
	}

	// An erasure that has already started continues even if the clock was set back.
	plans, err := readScheduledErasures(e.db.Read(ctx), `due <= ? OR begun`, now.Unix())
	if err != nil || len(plans) == 0 {
		return &peoplev1.LeavingResponse{}, err
	}

	return e.beginErasures(ctx, plans)
}

// beginErasures marks the erasures as started and blocks the affected people. It returns these people, so that the
// clerk service can record their erasure in the event log. It skips erasures that were cancelled after the caller read
// them.
func (e *Eraser) beginErasures(ctx context.Context, plans []erasurePlan) (*peoplev1.LeavingResponse, error) {
	peopleToErase := &peoplev1.LeavingResponse{}
	return peopleToErase, e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		for queue := plans; len(queue) > 0; queue = queue[1:] {
			plan := queue[0]
			rowExists, err := tx.Change(`UPDATE leaving SET begun = 1 WHERE id = ?`, plan.id)
			if err != nil {
				return err
			}
			if !rowExists { // the erasure was cancelled
				continue
			}

			ofMergedSeats, err := e.storeMergedSeats(tx, plan)
			if err != nil {
				return err
			}
			queue = append(queue, ofMergedSeats...)

			if plan.begun = true; !plan.repeated {
				if err := e.listRequest(plan); err != nil {
					return err
				}
			}

			accounts, participants, err := plan.accountsAndParticipants(tx.Conn)
			if err != nil {
				return err
			}
			for _, account := range accounts {
				if err := lockOut(tx, account, plan.workspace); err != nil {
					return err
				}
			}

			if plan.account == "" {
				if err := releaseSeat(tx, plan); err != nil {
					return err
				}
			}

			reason := e.decryptReason(plan)
			peopleToErase.People = append(peopleToErase.People, &peoplev1.Leaving{
				Id: plan.id, Seats: participants, Again: plan.repeated, Reason: reason.Reason, Actor: reason.Actor,
				Unused: reason.Unused,
			})
		}

		return nil
	})
}

// releaseSeat keeps the account that holds an erased seat, and stays itself, from writing under it.
func releaseSeat(tx *accountdb.Tx, plan erasurePlan) error {
	holder, err := tx.ReleaseSeat(plan.workspace, plan.initiative, plan.participant)
	if err != nil || holder == "" {
		return err
	}
	return tx.AnnounceAccount(holder)
}

// If workspace is empty, lockOut blocks the account in all workspaces and signs it out of all devices.
func lockOut(tx *accountdb.Tx, account, workspace string) error {
	if account == "" {
		return nil
	}
	if err := tx.AnnounceAccount(account); err != nil {
		return err
	}

	// Set the permission level (column "may") to blocked, and drop changes queued for the event log (column "owed").
	err := tx.Exec(`UPDATE membership SET may = 0, owed = NULL WHERE account = ? AND ? IN ('', workspace)`,
		account, workspace)
	if err != nil {
		return err
	}
	if err := tx.EndInvitationsOf(account); err != nil || workspace != "" {
		return err
	}

	return signOutEverywhere(tx, account)
}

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

// complete finishes a person's erasure after another service has recorded it in the event log. It appends the person to
// the list of erasures, and then destroys their keys and deletes their rows.
func (e *Eraser) complete(ctx context.Context, req *peoplev1.ForgetRequest) (*peoplev1.ForgetResponse, error) {
	startedErasures, err := readScheduledErasures(e.db.Read(ctx), `id = ? AND begun`, req.Id)
	if err != nil || len(startedErasures) == 0 { // already completed
		return &peoplev1.ForgetResponse{}, err
	}

	plan := startedErasures[0]
	accounts, participants, err := plan.accountsAndParticipants(e.db.Read(ctx))
	if err != nil {
		return nil, err
	}

	if !plan.repeated { // an erasure that is run again after a restore is already in the list
		if err := e.listPerson(plan, accounts, participants); err != nil {
			return nil, err
		}
	}

	deleteRows := func(tx *accountdb.Tx) error {
		for _, account := range accounts {
			if err := removeFromWorkspace(tx, account, plan.workspace); err != nil {
				return err
			}
		}

		// Delete the person's merges. A merge links a duplicate participant to the original one ("first").
		for _, participant := range participants {
			err := tx.Exec(`DELETE FROM merged WHERE workspace = ? AND initiative = ? AND ? IN (participant, first)`,
				participant.Workspace, participant.Initiative, participant.Participant)
			if err != nil {
				return err
			}
		}

		return tx.Exec(`DELETE FROM leaving WHERE id = ?`, plan.id)
	}

	var erased []keys.AccountIn
	for _, account := range accounts {
		erased = append(erased, keys.AccountIn{Account: account, Workspace: plan.workspace})
	}

	return &peoplev1.ForgetResponse{}, e.destroy(ctx, erased, participants, deleteRows)
}

// destroy destroys the encryption keys of accounts and participants. It runs deleteRows in a transaction that also clears
// the gateways' cached sign-ins. It then rewrites accounts.db, because SQLite may have left copies of the deleted rows.
func (e *Eraser) destroy(
	ctx context.Context, accounts []keys.AccountIn, participants []*peoplev1.Seat, deleteRows func(*accountdb.Tx) error,
) error {
	if err := e.db.Keys.DestroyAccountKeys(ctx, accounts); err != nil {
		return err
	}
	if err := e.db.Keys.DestroyParticipantKeys(ctx, participants); err != nil {
		return err
	}
	if err := e.db.ChangeAccess(ctx, deleteRows); err != nil {
		return err
	}
	return e.db.Rewrite(ctx)
}

// removeFromWorkspace deletes an account's memberships in a workspace, and their expiry dates (table "right_term"). If
// the account has no access elsewhere, the account itself is deleted too, with all its data. If workspace is "", the
// account is removed from all workspaces and always deleted.
func removeFromWorkspace(tx *accountdb.Tx, account, workspace string) error {
	if account == "" {
		return nil
	}

	for _, table := range []string{"membership", "right_term", "former_lead", "ended_evaluation", "questioned_right"} {
		err := tx.Exec(`DELETE FROM `+table+` WHERE account = ? AND ? IN ('', workspace)`, account, workspace)
		if err != nil {
			return err
		}
	}

	// Otherwise a later visit, or the page of rights, would name the person as a giver again. Her invitations end first,
	// also if she administers the installation.
	for _, statement := range []string{
		`UPDATE invitation SET revoked = 1, code = NULL
			WHERE ?2 IN ('', workspace) AND id IN (SELECT invitation FROM invitation_giver WHERE giver = ?1)`,
		`INSERT OR IGNORE INTO access_giver (id, workspace, initiative) SELECT id, workspace, initiative
			FROM token JOIN token_giver ON token_giver.token = id WHERE giver = ? AND ? IN ('', workspace)`,
		`DELETE FROM token_giver WHERE giver = ? AND token IN (SELECT id FROM token WHERE workspace = ?)`,
		`UPDATE access_giver SET giver = NULL WHERE giver = ? AND ? IN ('', workspace)`,
		`DELETE FROM right_giver WHERE giver = ? AND ? IN ('', workspace)`,
		`DELETE FROM invitation_giver WHERE giver = ?1 AND invitation IN (SELECT id FROM invitation WHERE workspace = ?2
			UNION SELECT invitation FROM invitation_place WHERE workspace = ?2)`,
	} {
		if err := tx.Exec(statement, account, workspace); err != nil {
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

func deleteAccountData(tx *accountdb.Tx, account string) error {
	if err := signOutEverywhere(tx, account); err != nil {
		return err
	}

	// The table "way" holds the notification channels, and these hold their notices.
	for _, table := range []string{"tiding", "last_told"} {
		err := tx.Exec(`DELETE FROM `+table+` WHERE way IN (SELECT id FROM way WHERE account = ?)`, account)
		if err != nil {
			return err
		}
	}
	for _, table := range []string{
		"way",
		"opened", "coded", "coding",
		"way_back", "icon",
		"login", "login_attempt", "passkey", "passkey_confirmed",
		"language", "returned",
		"entry", "used",
	} {
		if err := tx.Exec(`DELETE FROM `+table+` WHERE account = ?`, account); err != nil {
			return err
		}
	}

	if err := tx.Exec(`DELETE FROM claimed_seat WHERE holder = ?`, account); err != nil {
		return err
	}
	return tx.Exec(`DELETE FROM account WHERE id = ?`, account)
}
