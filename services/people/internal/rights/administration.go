package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// offer is a giver's right in a whole workspace or installation, on its way to one account of her successor.
type offer struct {
	account, giver string
	// workspace and initiative name the group that was handed over with it.
	workspace, initiative         string
	installation, endsInvitations bool
}

// validOffers is an SQL source. An offer lapses when its giver loses the right, or the successor the group.
var validOffers = fmt.Sprintf(`(SELECT handover.* FROM handover JOIN membership USING (account, workspace, initiative)
	WHERE may >= %[1]d AND giver IN (SELECT id FROM account WHERE administers UNION
		SELECT account FROM membership AS held
		WHERE NOT installation AND held.workspace = handover.workspace AND held.initiative = '' AND held.may >= %[1]d))`,
	apiv1.Grant_GRANT_FACILITATE)

// newOffers omits an account that holds the seat only on the word of another facilitator. device is the giver's, or ""
// for the operator.
func (h handover) newOffers(successors []string, device string) (offers []offer, err error) {
	if !h.Administration {
		return nil, nil
	}

	installation := true
	if device != "" {
		if installation, err = h.checkGiver(device); err != nil {
			return nil, err
		}
	}

	trusted, err := h.tx.Query(`SELECT account FROM `+accountsOfSeat+` AND coalesce(merged_by, '') IN ('', ?4)`,
		h.Workspace, h.Initiative, h.Successor, h.Giver).Strings()
	for _, account := range successors {
		if slices.Contains(trusted, account) {
			offers = append(offers, offer{account, h.Giver, h.Workspace, h.Initiative, installation, h.EndInvitations})
		}
	}

	if err == nil && len(offers) == 0 {
		return nil, decider.Refuse("account/handover-merged")
	}
	return offers, err
}

func (h handover) checkGiver(device string) (hasInstallation bool, err error) {
	scope, err := h.tx.Scope(h.Giver, accountdb.DeviceHolder(device))
	if err != nil {
		return false, err
	}
	if hasInstallation, err = h.tx.AdministersAll(h.Giver); err != nil || hasInstallation && scope.HasAllRights() {
		return hasInstallation, err
	}

	right, err := h.tx.Membership(h.Giver, h.Workspace, "")
	if err != nil {
		return false, err
	}
	onDevice := scope.Restrict([]*apiv1.Membership{{Workspace: h.Workspace, Grant: right.Grant}})
	if hasInstallation || len(onDevice) == 0 || onDevice[0].Grant < max(right.Grant, apiv1.Grant_GRANT_FACILITATE) {
		return false, errBeyondOwnGrant
	}
	return false, nil
}

// makeOffers replaces the giver's earlier offers. The operator's take effect at once, because the giver is gone.
func (h handover) makeOffers(offers []offer, device string) error {
	err := h.tx.Exec(`DELETE FROM handover WHERE giver = ? AND (? OR workspace = ? AND initiative = ?)`,
		h.Giver, h.Administration, h.Workspace, h.Initiative)

	for _, o := range offers {
		switch {
		case err != nil:
		case device == "":
			var devices []string
			if devices, err = h.tx.DevicesVouchedBy(o.account, o.giver); err == nil {
				err = o.transfer(h.tx, devices, h.now)
			}
		default:
			err = h.tx.Exec(`INSERT INTO handover (account, giver, workspace, initiative, installation, end_invitations)
				VALUES (?, ?, ?, ?, ?, ?)`, o.account, o.giver, o.workspace, o.initiative, o.installation, o.endsInvitations)
		}
	}

	return err
}

// answer fails with account/handover-unknown if there is no offer to accept, and with account/handover-device on a
// device that a person other than the successor or the giver could hold.
func (s Handovers) answer(
	ctx context.Context, req *peoplev1.AnswerHandoverRequest,
) (*peoplev1.AnswerHandoverResponse, error) {
	o := offer{account: req.Account, giver: req.Answer.GetGiver()}
	return &peoplev1.AnswerHandoverResponse{}, s.DB.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		if req.Answer.GetAccept() {
			if err := o.accept(tx, req.Here, s.DB.Now()); err != nil {
				return err
			}
		}

		return tx.Exec(`DELETE FROM handover WHERE giver IN (SELECT giver FROM handover
			WHERE giver = ? AND ? IN (account, giver))`, o.giver, req.Account)
	})
}

func (o offer) accept(tx *accountdb.Tx, device string, now time.Time) error {
	err := tx.Query(`SELECT workspace, initiative, installation, end_invitations FROM `+validOffers+`
		WHERE account = ? AND giver = ?`, o.account, o.giver).
		ScanOr(decider.Refuse("account/handover-unknown"), &o.workspace, &o.initiative, &o.installation, &o.endsInvitations)
	if err != nil {
		return err
	}

	if err := tx.RequireFullRights(device, o.account); err != nil {
		return err
	}
	devices, err := tx.DevicesVouchedBy(o.account, o.giver)
	if err != nil {
		return err
	}
	if !slices.Contains(devices, device) {
		return decider.Refuse("account/handover-device")
	}

	return o.transfer(tx, []string{device}, now)
}

// reach returns the workspace that the offer covers, or "" for all.
func (o offer) reach() string {
	if o.installation {
		return ""
	}
	return o.workspace
}

// transfer moves the right. Of the successor's devices that another person let in, only the listed ones get it.
func (o offer) transfer(tx *accountdb.Tx, devices []string, now time.Time) error {
	grant, err := o.give(tx)
	if err != nil {
		return err
	}
	for _, device := range devices {
		if err := tx.WidenScope(device, accountdb.Membership{Account: o.account, Workspace: o.reach()}, grant); err != nil {
			return err
		}
	}

	if err := o.keepOtherGroups(tx); err != nil {
		return err
	}
	if err := o.take(tx); err != nil {
		return err
	}
	if err := o.endInvitations(tx, now); err != nil {
		return err
	}

	return errors.Join(tx.AnnounceAccount(o.account), tx.AnnounceAccount(o.giver))
}

// give passes a right in a workspace on with its last day, so that two people cannot renew it between them.
func (o offer) give(tx *accountdb.Tx) (apiv1.Grant, error) {
	if o.installation {
		return apiv1.Grant_GRANT_ADMINISTER, tx.Exec(`UPDATE account SET administers = 1 WHERE id = ?`, o.account)
	}

	var grant apiv1.Grant
	var ends int64
	err := tx.Query(`SELECT may, coalesce(ends, 0) FROM membership LEFT JOIN right_term USING (account, workspace, initiative)
		WHERE account = ? AND workspace = ? AND initiative = ''`, o.giver, o.workspace).
		ScanOr(decider.Refuse("account/handover-unknown"), &grant, &ends)
	if err != nil {
		return 0, err
	}
	right, err := tx.Membership(o.account, o.workspace, "")
	if err != nil || right.Grant >= grant {
		return grant, err
	}

	if err := tx.NoteRightGiven(accountdb.GiverNow(o.giver), right, grant); err != nil {
		return 0, err
	}
	right.Grant = grant
	return grant, errors.Join(tx.SaveMembership(right), tx.SetGrantExpiry(right, ends), tx.SetGiver(right, o.giver))
}

// keepOtherGroups leaves the giver in charge of her other groups that have no facilitator but her.
func (o offer) keepOtherGroups(tx *accountdb.Tx) error {
	return tx.Exec(`UPDATE membership AS own SET may = ?3 WHERE account = ?1 AND ?2 IN ('', workspace)
		AND participant <> '' AND may = ?4
		AND (?1 IN (SELECT id FROM account WHERE administers) OR ?1 IN (SELECT account FROM membership
			WHERE workspace = own.workspace AND initiative = '' AND may >= ?3))
		AND NOT EXISTS (SELECT 1 FROM membership WHERE workspace = own.workspace AND initiative = own.initiative AND may >= ?3)`,
		o.giver, o.reach(), apiv1.Grant_GRANT_FACILITATE, apiv1.Grant_GRANT_TAKE_PART)
}

func (o offer) take(tx *accountdb.Tx) error {
	workspaces, err := tx.Query(`SELECT workspace FROM membership
		WHERE account = ? AND ? IN ('', workspace) AND initiative = '' AND may > 0`, o.giver, o.reach()).Strings()
	if err != nil {
		return err
	}
	for _, workspace := range workspaces {
		if err := tx.DeleteMembership(accountdb.Membership{Account: o.giver, Workspace: workspace}); err != nil {
			return err
		}
	}

	if err := tx.Exec(`UPDATE account SET administers = 0 WHERE id = ? AND ?`, o.giver, o.installation); err != nil {
		return err
	}
	return tx.EndInvitationsOf(o.giver)
}

// endInvitations always ends those that the giver accepted and could regain a right with. A token whose maker is not
// known counts as hers in the group's workspace.
func (o offer) endInvitations(tx *accountdb.Tx, now time.Time) error {
	err := tx.Exec(`UPDATE invitation SET revoked = 1, code = NULL WHERE ?2 IN ('', workspace) AND expires > ?5
		AND id IN (SELECT invitation FROM entry WHERE account = ?1)
		AND (?3 OR initiative = '' OR may > ?4) AND NOT EXISTS (SELECT 1 FROM membership WHERE account = ?1
			AND workspace = invitation.workspace AND initiative = invitation.initiative AND may >= invitation.may)`,
		o.giver, o.reach(), o.endsInvitations, apiv1.Grant_GRANT_TAKE_PART, now.Unix())
	if err != nil || !o.endsInvitations {
		return err
	}

	return tx.Exec(`UPDATE token SET withdrawn = ?4 WHERE withdrawn = 0 AND ?2 IN ('', workspace)
		AND coalesce((SELECT giver IS ?1 FROM token_giver WHERE token_giver.token = id), workspace = ?3)`,
		o.giver, o.reach(), o.workspace, now.Unix())
}

// AddToView sets the offer that a person has received or, if there is none, has made.
func (s Handovers) AddToView(conn accountdb.Conn, _ string, view *apiv1.MeView) error {
	pending := &apiv1.Handover{}
	var other string
	found, err := conn.Query(`SELECT giver, installation, iif(giver = ?1, account, giver) FROM `+validOffers+`
		WHERE ?1 IN (account, giver) ORDER BY giver = ?1, giver, account LIMIT 1`, view.Account).
		Find(&pending.Giver, &pending.Installation, &other)
	if err != nil || !found {
		return err
	}

	view.Handover = pending
	pending.Name, err = conn.AccountName(other)
	return err
}
