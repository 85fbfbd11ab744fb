package signin

import (
	"context"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A personal card has recovery words that a facilitator printed for a member. She could use them too, so they do not
// replace the member's own words, and a device that uses them has limited rights until the member makes new ones. Even
// then it keeps the card's scope (accountdb.Scope).
//
//	MakeCard ──► card ──Recover──► limited device ──SetRecoveryWords──► the card and its other devices end

// keepCard fails with account/back-beyond-own if the participant has permissions beyond the facilitator's.
func (r Recovery) keepCard(ctx context.Context, req *peoplev1.KeepCardRequest) (*peoplev1.KeepCardResponse, error) {
	card := req.GetCard()
	if !valid.ID(card.GetWorkspace()) || !valid.ID(card.GetInitiative()) || card.GetParticipant() == "" {
		return nil, valid.ErrMalformed
	}

	seat := &apiv1.ConfirmReturnRequest{Workspace: card.Workspace, Initiative: card.Initiative, Participant: card.Participant}
	return &peoplev1.KeepCardResponse{}, r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		account, err := checkMayConfirm(tx, req.By, seat)
		if err != nil || req.OnlyLook {
			return err
		}
		if !valid.IsSHA256(req.Secret) {
			return valid.ErrMalformed
		}

		wordsHash := r.hashRecoveryWords(req.Secret)
		if err := requireUnusedWords(tx, wordsHash); err != nil {
			return err
		}
		if account == "" {
			if account, err = createParticipantAccount(tx, seat, req.Name); err != nil {
				return err
			}
		}
		if err := endCard(tx, account); err != nil {
			return err
		}
		if err := admit(tx, accountdb.HolderCard, account, seat, req.By); err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO card (account, secret, printed_by, created) VALUES (?, ?, ?, ?)`,
			account, wordsHash, req.By, r.db.Now().Unix())
	})
}

func requireUnusedWords(tx *accountdb.Tx, wordsHash []byte) error {
	return tx.Query(`SELECT 1 FROM way_back WHERE secret = ?1 UNION ALL SELECT 1 FROM card WHERE secret = ?1`, wordsHash).
		RequireNoRow(decider.Refuse("account/code-taken"))
}

func endCard(tx *accountdb.Tx, account string) error {
	if err := tx.AnnounceAccount(account); err != nil {
		return err
	}

	const cardDevices = `(SELECT device FROM returned WHERE account = ?1 AND how = ?2)`
	err := tx.NoteSignOut(apiv1.SignedOut_SIGNED_OUT_CARD, `account = ?1 AND id IN `+cardDevices,
		account, apiv1.Returned_RETURNED_BY_CARD)
	if err != nil {
		return err
	}

	for _, statement := range []string{
		`DELETE FROM device_person WHERE account = ?1 AND device IN ` + cardDevices,
		`UPDATE device SET account = NULL WHERE account = ?1 AND id IN ` + cardDevices,
		`DELETE FROM returned WHERE account = ?1 AND how = ?2`,
	} {
		if err := tx.Exec(statement, account, apiv1.Returned_RETURNED_BY_CARD); err != nil {
			return err
		}
	}

	if err := tx.Lift(account, accountdb.HolderCard); err != nil {
		return err
	}
	return tx.Exec(`DELETE FROM card WHERE account = ?`, account)
}

// replaceCard ends an account's card on the word of one of its devices, which stays signed in.
func replaceCard(tx *accountdb.Tx, account, device string) error {
	err := tx.Exec(`UPDATE returned SET how = ? WHERE account = ? AND device = ? AND how = ?`,
		apiv1.Returned_RETURNED_BY_WORDS, account, device, apiv1.Returned_RETURNED_BY_CARD)
	if err != nil {
		return err
	}

	others, err := tx.Query(`SELECT device FROM returned WHERE account = ? AND how = ?`,
		account, apiv1.Returned_RETURNED_BY_CARD).Strings()
	if err != nil {
		return err
	}
	for _, other := range others {
		if err := tx.KeepQuestions(account, other, device); err != nil {
			return err
		}
	}

	return endCard(tx, account)
}

func (r Recovery) signInByCard(
	ctx context.Context, wordsHash, deviceToken []byte, client accountdb.Client,
) (resp *peoplev1.ComeBackResponse, err error) {
	err = r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		var account string
		var hasOwnDevice bool
		found, err := tx.Query(`SELECT id, `+accountdb.HasOwnDevice+`
			FROM card JOIN account ON account.id = card.account WHERE secret = ?`, wordsHash).Find(&account, &hasOwnDevice)
		if err != nil || !found {
			return err
		}
		device, err := tx.DeviceByToken(deviceToken)
		if err != nil {
			return err
		}

		// The phone may be borrowed. Its owner stays on it, and is not merged with the card's owner.
		client.Shared = client.Shared || (device.Account != "" && device.Account != account)
		resp, err = signInAs(r.db, tx, device, client, account, apiv1.Returned_RETURNED_BY_CARD, accountdb.HolderCard)
		if err != nil {
			return err
		}

		hasMergedDevice, err := tx.HasMergedDevice(account)
		if err != nil {
			return err
		}

		// Another device with the card proves nothing, so only the person's own devices put this one on probation.
		return tx.Exec(`UPDATE returned SET known = ? WHERE device = ? AND account = ? AND how = ? AND ?`,
			!hasOwnDevice && !hasMergedDevice, resp.Device, account, apiv1.Returned_RETURNED_BY_CARD, device.Account != account)
	})

	return resp, err
}

func (r Recovery) cardView(conn accountdb.Conn, account string, limits accountdb.Limits) (*apiv1.CardView, error) {
	card := &apiv1.CardView{HeldHere: limits.HoldsCard}
	var printer string
	var encryptedName []byte
	found, err := conn.Query(`SELECT card.created, coalesce(account.id, ''), name
		FROM card LEFT JOIN account ON account.id = printed_by WHERE card.account = ?`, account).
		Find(sqlq.Time(&card.PrintedAt), &printer, &encryptedName)
	if err != nil || !found {
		return nil, err
	}

	if printer != "" {
		card.PrintedBy = r.db.DecryptName(printer, encryptedName)
	}
	return card, nil
}
