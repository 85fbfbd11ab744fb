package signin

import (
	"context"
	"errors"
	"slices"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// intrusion is a sign-in that a person says was not hers, while the transaction of her answer runs.
type intrusion struct {
	tx *accountdb.Tx
	// asker is the device on which she answers.
	account, asker string
	// since is the time of the sign-in in Unix seconds, and mark a UUIDv7 of that moment.
	since int64
	mark  string
	now   int64
}

// suspects is an SQL source with the intruder's sign-in, and the later ones about which the same device still asks. Its
// parameters are the account, the asker and the time.
const suspects = `question WHERE account = ?1 AND asker = ?2 AND created >= ?3`

// expelIntruder signs out a new device that a person says is not hers. It ends the secrets that the device used, and
// the ways in that were added since it came, because it acted as her meanwhile (docs/rules/ending-access.md).
//
// It fails with account/device-unknown unless the requesting device asks about the new one, so that an intruder cannot
// turn it against the person's older devices. A requesting device that is signed out stays so: it may be a stolen phone.
func (r Recovery) expelIntruder(ctx context.Context, req *peoplev1.SignOutRequest) (*peoplev1.SignOutResponse, error) {
	return &peoplev1.SignOutResponse{}, r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) (err error) {
		i := intrusion{tx: tx, asker: req.RequestingDevice(), now: r.db.Now().Unix()}
		if i.account, err = answeringAccount(tx, req.Account, i.asker); err != nil {
			return err
		}
		err = tx.Query(`SELECT created, mark FROM question WHERE account = ? AND asker = ? AND device = ? ORDER BY created`,
			i.account, i.asker, req.Device).ScanOr(decider.Refuse("account/device-unknown"), &i.since, &i.mark)
		if err != nil {
			return err
		}

		if err := tx.AnnounceAccount(i.account); err != nil {
			return err
		}
		if err := i.endUsedSecrets(); err != nil {
			return err
		}
		if err := i.endOwnAdditions(); err != nil {
			return err
		}
		if err := i.endAccessOfOthers(); err != nil {
			return err
		}
		if err := i.reopenMerges(); err != nil {
			return err
		}
		return i.signOutSuspects()
	})
}

// endUsedSecrets spares a passkey. Otherwise the thief of an old phone could end it, and then create the first one.
func (i intrusion) endUsedSecrets() error {
	methods, err := i.tx.Query(`SELECT how FROM `+suspects, i.account, i.asker, i.since).Column[apiv1.Returned]()
	if err != nil {
		return err
	}
	if slices.Contains(methods, apiv1.Returned_RETURNED_BY_WORDS) {
		if err := i.tx.Exec(`DELETE FROM way_back WHERE account = ?`, i.account); err != nil {
			return err
		}
	}

	// A card that was printed after the last such sign-in is not the one that he has.
	hasCard, err := i.tx.Query(`SELECT 1 FROM card WHERE account = ?1
		AND created <= (SELECT max(created) FROM `+suspects+` AND how = ?4)`,
		i.account, i.asker, i.since, apiv1.Returned_RETURNED_BY_CARD).Exists()
	if err != nil || !hasCard {
		return err
	}
	return replaceCard(i.tx, i.account, i.asker)
}

// endOwnAdditions ends what the intruder may have added to the person's account.
func (i intrusion) endOwnAdditions() error {
	const laterChannels = `SELECT id FROM way WHERE account = ?1 AND created >= ?2`
	for _, statement := range []string{
		`DELETE FROM way_back WHERE account = ?1 AND created >= ?2`,
		`DELETE FROM passkey WHERE account = ?1 AND created >= ?2`,
		`DELETE FROM tiding WHERE way IN (` + laterChannels + `)`,
		`DELETE FROM last_told WHERE way IN (` + laterChannels + `)`,
		`DELETE FROM way WHERE id IN (` + laterChannels + `)`,
		`DELETE FROM leaving WHERE account = ?1 AND asked >= ?2 AND why IS NULL AND NOT begun AND NOT again`,
	} {
		if err := i.tx.Exec(statement, i.account, i.since); err != nil {
			return err
		}
	}

	// It is not stored when a login was linked, and linking it again takes a moment.
	return i.tx.Exec(`DELETE FROM login WHERE account = ?`, i.account)
}

// endAccessOfOthers ends the invitations, tokens, rights and admissions that the intruder may have made with the person's rights.
func (i intrusion) endAccessOfOthers() error {
	err := i.tx.Exec(`UPDATE invitation SET revoked = 1, code = NULL
		WHERE id > ? AND id IN (SELECT invitation FROM invitation_giver WHERE giver = ?)`, i.mark, i.account)
	if err != nil {
		return err
	}
	err = i.tx.Exec(`UPDATE token SET withdrawn = ? WHERE withdrawn = 0 AND created >= ?
		AND id IN (SELECT token_giver.token FROM token_giver WHERE giver = ?)`, i.now, i.since, i.account)
	if err != nil {
		return err
	}

	// It is not stored when the administration was offered, and offering it again takes a moment.
	if err := i.tx.Exec(`DELETE FROM handover WHERE giver = ?`, i.account); err != nil {
		return err
	}

	receivers, err := i.tx.TakeRightsBack(i.account, i.mark)
	if err != nil {
		return err
	}
	for _, giver := range append(receivers, i.account) {
		if err := i.endAdmissionsBy(giver); err != nil {
			return err
		}
	}
	return nil
}

// endAdmissionsBy ends the cards and confirmations that an account gave since the intruder came, with all that descends
// from them alone. Of another account than hers, it spares those in groups that the account still leads.
func (i intrusion) endAdmissionsBy(giver string) error {
	var held struct {
		account string
		holder  accountdb.Holder
	}
	// A card comes last, because its end would sign its devices out as if it had been replaced.
	query := i.tx.Query(`SELECT DISTINCT admitted.account, holder
		FROM admitted JOIN admission ON id = admitted.admission JOIN admission_place AS place ON place.admission = id
		WHERE admitted_by = ?1 AND admission.created >= ?2
			AND (?1 = ?3 OR NOT `+accountdb.HoldsGrant("?1", "place.workspace", "place.initiative", "?4")+`)
			AND NOT EXISTS (SELECT 1 FROM admitted AS other JOIN admission AS earlier ON earlier.id = other.admission
				WHERE other.account = admitted.account AND other.holder = admitted.holder AND earlier.created < ?2)
		ORDER BY holder = ?5`, giver, i.since, i.account, apiv1.Grant_GRANT_FACILITATE, string(accountdb.HolderCard))
	all, err := query.Select(&held, &held.account, &held.holder)
	if err != nil {
		return err
	}

	for _, h := range all {
		if err := errors.Join(i.endHolder(h.account, h.holder), i.tx.Lift(h.account, h.holder)); err != nil {
			return err
		}
	}
	return nil
}

func (i intrusion) endHolder(account string, holder accountdb.Holder) error {
	if device, isDevice := holder.Device(); isDevice {
		return i.signOut(account, device, apiv1.SignedOut_SIGNED_OUT_ADMISSION)
	}
	if channel, isChannel := holder.Channel(); isChannel {
		return i.tx.Exec(`DELETE FROM way WHERE id = ?`, channel)
	}

	switch holder {
	case accountdb.HolderCard:
		return endCard(i.tx, account)
	case accountdb.HolderWords:
		return i.tx.Exec(`DELETE FROM way_back WHERE account = ?`, account)
	case accountdb.HolderPasskeys:
		return i.tx.Exec(`DELETE FROM passkey WHERE account = ?`, account)
	case accountdb.HolderLogin:
		return i.tx.Exec(`DELETE FROM login WHERE account = ?`, account)
	}
	return nil
}

// reopenMerges asks the person about each seat that was merged with hers since the intruder came, because he can prove
// a merge with her words. Only the record can separate two seats, but until she answers neither reads the other's secrets.
func (i intrusion) reopenMerges() error {
	var merge struct{ workspace, initiative, participant string }
	query := i.tx.Query(`UPDATE merged SET known = 0, created = ?3 WHERE created >= ?2 AND EXISTS (
			SELECT 1 FROM membership AS own LEFT JOIN merged AS own_merge USING (workspace, initiative, participant)
			WHERE account = ?1 AND own.workspace = merged.workspace AND own.initiative = merged.initiative
				AND coalesce(own_merge.first, own.participant) = merged.first)
		RETURNING workspace, initiative, participant`, i.account, i.since, i.now)
	merges, err := query.Select(&merge, &merge.workspace, &merge.initiative, &merge.participant)
	if err != nil {
		return err
	}

	for _, m := range merges {
		// merged_by is not '', which would pass for the operator's word at a handover.
		err := i.tx.Exec(`INSERT OR REPLACE INTO merge_notice (workspace, initiative, participant, id, merged_by)
			VALUES (?, ?, ?, ?, 'intruder')`, m.workspace, m.initiative, m.participant, accountdb.NewID())
		if err != nil {
			return err
		}

		err = i.tx.Exec(`DELETE FROM proved_merge WHERE workspace = ? AND initiative = ? AND participant = ?`,
			m.workspace, m.initiative, m.participant)
		if err != nil {
			return err
		}

		devices, err := i.tx.Query(`SELECT id FROM device JOIN membership USING (account)
			WHERE workspace = ? AND initiative = ?`, m.workspace, m.initiative).Strings()
		if err != nil {
			return err
		}
		i.tx.Announce(devices...)
	}
	return nil
}

func (i intrusion) signOutSuspects() error {
	devices, err := i.tx.Query(`SELECT DISTINCT device FROM `+suspects, i.account, i.asker, i.since).Strings()
	if err != nil {
		return err
	}

	for _, device := range devices {
		if err := i.tx.Exec(`DELETE FROM question WHERE account = ? AND device = ?`, i.account, device); err != nil {
			return err
		}
		if err := i.signOut(i.account, device, apiv1.SignedOut_SIGNED_OUT_ELSEWHERE); err != nil {
			return err
		}
	}
	return nil
}

// signOut leaves the questions about the device, because only its person can answer for what it did in her name.
func (i intrusion) signOut(account, device string, why apiv1.SignedOut) error {
	// The device may have left already, and kept questions of its own.
	if err := i.tx.Exec(`DELETE FROM question WHERE account = ? AND asker = ?`, account, device); err != nil {
		return err
	}
	err := i.tx.NoteSignOut(why, `id IN (SELECT device FROM device_person WHERE device = ? AND account = ?)`, device, account)
	if err != nil {
		return err
	}
	return i.tx.SignOut(device, account)
}
