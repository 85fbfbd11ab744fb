package rights

import (
	"context"
	"time"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A handover has two parts (docs/rules/admissions.md). The group passes at once, in one transaction. A right beyond the
// group is only offered (administration.go), so that it never goes to an account that no person can open.

// Handovers passes rights from a giver to her successor.
type Handovers struct{ DB *accountdb.DB }

// handover is one request while its transaction runs.
type handover struct {
	*apiv1.HandOverRequest
	tx  *accountdb.Tx
	now time.Time
}

// handOver is idempotent. It fails with account/handover-no-way-in unless the successor can sign in, and with
// account/grant-beyond-own if the giver's device does not hold the administration that it offers.
func (s Handovers) handOver(ctx context.Context, req *peoplev1.HandOverRequest) (*apiv1.HandOverResponse, error) {
	if !valid.ID(req.Handover.GetWorkspace()) || !valid.ID(req.Handover.Initiative) || req.Handover.Successor == "" {
		return nil, valid.ErrMalformed
	}

	resp := &apiv1.HandOverResponse{}
	return resp, s.DB.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		h := handover{req.Handover, tx, s.DB.Now()}
		successors, err := h.successors()
		if err != nil {
			return err
		}
		offers, err := h.newOffers(successors, req.Here)
		if err != nil || req.OnlyLook {
			return err
		}

		if err := h.passGroup(successors, req.Own); err != nil {
			return err
		}
		if err := h.makeOffers(offers, req.Here); err != nil {
			return err
		}

		// The giver's right to evaluate ends with this transaction.
		resp.KeepsAccess, err = tx.Query(`SELECT 1 FROM account WHERE id = ?1 AND administers UNION ALL
			SELECT 1 FROM membership WHERE account = ?1 AND workspace = ?2 AND initiative = '' AND may > ?3`,
			h.Giver, h.Workspace, apiv1.Grant_GRANT_READ).Exists()
		return err
	})
}

// accountsOfSeat is an SQL source with the accounts that act for the participant ?3 in a group.
const accountsOfSeat = `membership LEFT JOIN merged USING (workspace, initiative, participant)
	LEFT JOIN merge_notice USING (workspace, initiative, participant)
	WHERE workspace = ?1 AND initiative = ?2 AND participant <> '' AND coalesce(first, participant) = ?3 AND may > 0`

// successors omits an account that another facilitator merged into the seat, until the seat's holder has agreed.
func (h handover) successors() ([]string, error) {
	accounts, err := h.tx.Query(`SELECT account FROM `+accountsOfSeat+` AND (first IS NULL OR known OR merged_by IN ('', ?4))
		AND account IN (SELECT account FROM device_person UNION SELECT account FROM card UNION SELECT account FROM way_back)`,
		h.Workspace, h.Initiative, h.Successor, h.Giver).Strings()
	if err == nil && len(accounts) == 0 {
		return nil, decider.Refuse("account/handover-no-way-in")
	}
	return accounts, err
}

func (h handover) passGroup(successors []string, callersGrant apiv1.Grant) error {
	giver, err := h.tx.Membership(h.Giver, h.Workspace, h.Initiative)
	if err != nil {
		return err
	}

	for _, account := range successors {
		if err := h.promote(account, max(apiv1.Grant_GRANT_FACILITATE, min(giver.Grant, callersGrant))); err != nil {
			return err
		}
	}
	if err := h.demote(giver); err != nil {
		return err
	}

	return h.endInvitations()
}

func (h handover) promote(account string, grant apiv1.Grant) error {
	member, err := h.tx.Membership(account, h.Workspace, h.Initiative)
	if err != nil {
		return err
	}
	if err := h.tx.NoteRightGiven(accountdb.GiverNow(h.Giver), member, grant); err != nil {
		return err
	}
	if err := saveGrant(h.tx, member, max(member.Grant, grant)); err != nil {
		return err
	}

	// saveGrant reaches only the latest admission, and none while a lost phone of her own is still signed in.
	return h.tx.Exec(`UPDATE admission_place SET may = max(may, ?) WHERE workspace = ? AND initiative = ?
		AND admission IN (SELECT id FROM admission WHERE account = ? AND admitted_by = ? AND how = ?)`,
		grant, h.Workspace, h.Initiative, account, h.Giver, apiv1.Returned_RETURNED_CONFIRMED)
}

// demote covers every account of the giver's seat.
func (h handover) demote(giver accountdb.Membership) error {
	if !giver.Exists {
		return nil
	}

	seat := giver.Participant
	_, err := h.tx.Query(`SELECT first FROM merged WHERE workspace = ? AND initiative = ? AND participant = ?`,
		h.Workspace, h.Initiative, seat).Find(&seat)
	if err != nil {
		return err
	}
	accounts, err := h.tx.Query(`SELECT account FROM `+accountsOfSeat+` UNION SELECT ?4`,
		h.Workspace, h.Initiative, seat, h.Giver).Strings()
	if err != nil {
		return err
	}

	remaining := apiv1.Grant_GRANT_TAKE_PART
	if h.Leave {
		remaining = apiv1.Grant_GRANT_UNSPECIFIED
	}
	for _, account := range accounts {
		member, err := h.tx.Membership(account, h.Workspace, h.Initiative)
		if err != nil {
			return err
		}
		if err := saveGrant(h.tx, member, min(member.Grant, remaining)); err != nil {
			return err
		}
	}

	return nil
}

// endInvitations always ends those to facilitate, with which the giver could take the group back. It does not ask who
// made an invitation, because she has seen the others' too.
func (h handover) endInvitations() error {
	err := h.tx.Exec(`UPDATE invitation SET revoked = 1, code = NULL
		WHERE workspace = ? AND initiative = ? AND expires > ? AND (? OR may > ?)`,
		h.Workspace, h.Initiative, h.now.Unix(), h.EndInvitations, apiv1.Grant_GRANT_TAKE_PART)
	if err != nil || !h.EndInvitations {
		return err
	}

	return h.tx.Exec(`UPDATE token SET withdrawn = ?4 WHERE withdrawn = 0 AND workspace = ?1 AND initiative IN ('', ?2)
		AND coalesce((SELECT giver IS ?3 FROM token_giver WHERE token_giver.token = id), initiative = ?2)`,
		h.Workspace, h.Initiative, h.Giver, h.now.Unix())
}
