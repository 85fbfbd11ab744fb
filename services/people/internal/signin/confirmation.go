package signin

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/accounts"
	"tavolo/services/people/internal/valid"
)

// request stores an account recovery request: a person who lost access asks a facilitator to confirm who they are. The
// person must present a valid invitation to the group, to prove that they are in contact with the group. This does not
// count as a use of the invitation. The API and the error codes call recovery "coming back".
//
// It fails with account/back-nowhere if the invitation is not for an initiative, with account/back-full if too many
// requests are pending, and with account/ends-evaluation until an evaluator accepts that she will lose her right.
func (r Recovery) request(ctx context.Context, req *peoplev1.AskBackRequest) (*peoplev1.ComeBackResponse, error) {
	if req.Withdraw {
		return &peoplev1.ComeBackResponse{}, r.withdrawRequest(ctx, req.Token)
	}

	name, err := valid.Name(req.Name)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.ComeBackResponse{}
	var invitation accounts.Invitation
	err = r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) (err error) {
		if invitation, err = accounts.FindInvitation(r.db, tx.Conn, req.Invitation); err != nil {
			return err
		}
		if err := invitation.CheckValid(r.db.Now()); err != nil {
			return err
		}
		if invitation.Initiative == "" {
			return decider.Refuse("account/back-nowhere")
		}

		device, err := tx.DeviceByToken(req.Token)
		if err != nil {
			return err
		}
		evaluates, err := tx.Evaluates(device.Account, invitation.Workspace)
		if err != nil {
			return err
		}
		if evaluates && !req.EndsEvaluation {
			return accountdb.ErrEndsEvaluation
		}

		client := accountdb.Client{NewToken: req.NewToken, Kind: req.Kind, Shared: req.Shared}
		resp.TokenIsNew = device.ID == ""
		request, err := tx.StoreRequest(device, client,
			accountdb.Request{Workspace: invitation.Workspace, Initiative: invitation.Initiative, Name: name})
		resp.Device = request.Device
		return err
	})
	if err != nil {
		return nil, err
	}

	r.db.AnnounceRequests(invitation.Workspace, invitation.Initiative)
	return resp, nil
}

// withdrawRequest deletes the request that the device shows, which is its latest.
func (r Recovery) withdrawRequest(ctx context.Context, token []byte) error {
	var workspace, initiative string
	err := r.db.Write(ctx, func(tx accountdb.Conn) error {
		_, err := tx.Query(`DELETE FROM request
			WHERE id = (SELECT max(request.id) FROM request JOIN device ON device.id = device WHERE token = ?)
			RETURNING workspace, initiative`, token).Find(&workspace, &initiative)
		return err
	})
	if err == nil && workspace != "" {
		r.db.AnnounceRequests(workspace, initiative)
	}
	return err
}

// ListRequests returns the requests that wait for a facilitator of an initiative, oldest first: those of members on a
// new device, and those of newcomers. The API calls such a request a "return".
func (r Recovery) ListRequests(ctx context.Context, req *peoplev1.ReturnsRequest) (*peoplev1.ReturnsResponse, error) {
	query := r.db.Read(ctx).Query(`SELECT request.id, name, created,
			iif(invitation IS NULL, '', request.id), coalesce(may, 0), coalesce(account, '')
		FROM request LEFT JOIN invitation ON invitation.id = invitation
		WHERE request.workspace = ? AND request.initiative = ? AND NOT refused ORDER BY created, request.id`,
		req.Workspace, req.Initiative)
	requests, err := query.Messages(func(row *sql.Rows, request *peoplev1.Return) (err error) {
		var encryptedName []byte
		err = row.Scan(&request.Id, &encryptedName, sqlq.Time(&request.At), &request.NewcomerId, &request.Grant, &request.Account)
		if err != nil {
			return err
		}
		request.Name, err = r.db.Decrypt(request.Id, accountdb.FieldClaimedName, encryptedName)
		return err
	})

	return &peoplev1.ReturnsResponse{Returns: requests}, err
}

// confirm handles a facilitator's answer to an account recovery request. If the answer names a participant, the
// requesting device is signed in as that participant. Otherwise the request is marked as refused. If the sign-in
// replaces another account on the device, resp.LeftBehind lists that account's memberships.
//
// It fails with account/back-unknown if the request no longer exists, and with account/back-beyond-own if the account
// has permissions beyond the facilitator's own.
func (r Recovery) confirm(ctx context.Context, req *peoplev1.ConfirmRequest) (*peoplev1.ConfirmResponse, error) {
	answer := req.GetSaid()
	if !valid.ID(answer.GetWorkspace()) || !valid.ID(answer.GetInitiative()) {
		return nil, valid.ErrMalformed
	}
	if len(answer.NewcomerIds) > 0 {
		return accounts.AdmitNewcomers(ctx, r.db, answer, req.By)
	}

	// OnlyLook asks to check without changing anything.
	facilitator, isDryRun := req.By, req.OnlyLook
	resp := &peoplev1.ConfirmResponse{}
	err := r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		var requestingDevice string
		var encryptedName []byte
		err := tx.Query(`SELECT device, name FROM request WHERE id = ? AND workspace = ? AND initiative = ? AND NOT refused`,
			answer.ReturnId, answer.Workspace, answer.Initiative).
			ScanOr(decider.Refuse("account/back-unknown"), &requestingDevice, &encryptedName)
		if err != nil {
			return err
		}

		account, err := checkMayConfirm(tx, facilitator, answer)
		if err != nil || isDryRun {
			return err
		}

		if answer.Participant == "" {
			return tx.RefuseRequest(answer.ReturnId, requestingDevice)
		}
		if account == "" {
			if account, err = r.createAccount(tx, answer, encryptedName); err != nil {
				return err
			}
		}

		if err := admit(tx, accountdb.HolderConfirmation, account, answer, facilitator); err != nil {
			return err
		}

		resp.LeftBehind, err = r.signInRequester(tx, answer, requestingDevice, account)
		return err
	})
	if err == nil && !isDryRun {
		r.db.AnnounceRequests(answer.Workspace, answer.Initiative)
	}

	return resp, err
}

func admit(tx *accountdb.Tx, holder accountdb.Holder, account string, seat *apiv1.ConfirmReturnRequest, by string) error {
	member, err := tx.Membership(account, seat.Workspace, seat.Initiative)
	if err != nil {
		return err
	}
	return tx.Admit(holder, member, by)
}

// checkMayConfirm checks that a user may approve another person's account recovery. approver is that user's account,
// usually a facilitator's. approval names the participant to recover. checkMayConfirm returns that participant's
// account, or "" if there is none.
//
// The approver must lead each of the account's groups with no lower permission, or the error is account/back-beyond-own.
// The new device gets only this group, but after a day it can sign the person's other devices out.
func checkMayConfirm(tx *accountdb.Tx, approver string, approval *apiv1.ConfirmReturnRequest) (string, error) {
	if approval.Participant == "" {
		return "", nil
	}
	account, err := tx.ParticipantAccount(approval.Workspace, approval.Initiative, approval.Participant)
	isServerOperator := approver == "" // whoever runs the server has no account, and may approve any request
	if err != nil || account == "" || isServerOperator {
		return account, err
	}

	if approverIsAdmin, err := tx.AdministersAll(approver); err != nil || approverIsAdmin {
		return account, err
	}
	if personIsAdmin, err := tx.AdministersAll(account); err != nil || personIsAdmin {
		return "", errors.Join(err, decider.Refuse("account/back-beyond-own"))
	}

	approverMemberships, err := tx.ActiveMemberships(approver)
	if err != nil {
		return "", err
	}
	personMemberships, err := tx.ActiveMemberships(account)
	if err != nil {
		return "", err
	}

	for _, personMembership := range personMemberships {
		requiredGrant := max(personMembership.Grant, apiv1.Grant_GRANT_FACILITATE)
		if !hasGrant(approverMemberships, personMembership.Workspace, personMembership.Initiative, requiredGrant) {
			return "", decider.Refuse("account/back-beyond-own")
		}
	}

	return account, nil
}

func hasGrant(memberships []*apiv1.Membership, workspace, initiative string, minGrant apiv1.Grant) bool {
	return slices.ContainsFunc(memberships, func(m *apiv1.Membership) bool {
		coversInitiative := m.Initiative == "" || m.Initiative == initiative // "" means the whole workspace
		return m.Workspace == workspace && coversInitiative && m.Grant >= minGrant
	})
}

func (r Recovery) createAccount(
	tx *accountdb.Tx, approval *apiv1.ConfirmReturnRequest, encryptedName []byte,
) (string, error) {
	name, err := r.db.Decrypt(approval.ReturnId, accountdb.FieldClaimedName, encryptedName)
	if err != nil {
		return "", err
	}
	return createParticipantAccount(tx, approval, name)
}

func createParticipantAccount(tx *accountdb.Tx, approval *apiv1.ConfirmReturnRequest, name string) (string, error) {
	account, err := tx.CreateAccount(name)
	if err != nil {
		return "", err
	}

	return account, tx.SaveMembership(accountdb.Membership{
		Account: account, Workspace: approval.Workspace, Initiative: approval.Initiative,
		Participant: approval.Participant, Grant: apiv1.Grant_GRANT_TAKE_PART,
	})
}

// signInRequester signs the account in on the device that requested account recovery, and deletes the request. If
// the sign-in replaces another account on the device, it returns the memberships left behind.
func (r Recovery) signInRequester(
	tx *accountdb.Tx, answer *apiv1.ConfirmReturnRequest, deviceID, account string,
) (replacedMemberships []*apiv1.Membership, err error) {
	device, err := tx.DeviceByID(deviceID)
	if err != nil {
		return nil, err
	}

	// While it waited, the device may have joined another group. Replacing that account would lose the seat there.
	current, err := tx.Membership(device.Account, answer.Workspace, answer.Initiative)
	if err != nil {
		return nil, err
	}
	client := accountdb.Client{Shared: device.Account != "" && !current.Exists}

	isInOtherHands, err := tx.IsInOtherHands(answer.ReturnId)
	if err != nil {
		return nil, err
	}

	// The two accounts stay apart, but the device can switch between them.
	evaluates, err := tx.Evaluates(device.Account, answer.Workspace)
	if err == nil && evaluates {
		err = tx.NoteClaimedSeat(device.Account, account)
	}
	if err != nil {
		return nil, err
	}

	resp, err := signInAs(r.db, tx, device, client, account, apiv1.Returned_RETURNED_CONFIRMED,
		accountdb.HolderConfirmation)
	if err == nil && isInOtherHands { // its user would go on in the newcomer's name
		err = tx.Exec(`UPDATE device SET account = nullif(?, '') WHERE id = ?`, device.Account, device.ID)
	}
	if err != nil {
		return nil, err
	}

	return resp.LeftBehind, tx.DeleteRequest(answer.ReturnId)
}

// ownRequest returns the device's latest request, or nil. Only a shared device has several.
func (r Recovery) ownRequest(conn accountdb.Conn, device string) (*apiv1.AskedBack, error) {
	request := &apiv1.AskedBack{}
	var id string
	var encryptedName []byte
	found, err := conn.Query(`SELECT id, workspace, initiative, refused, name, iif(invitation IS NULL, '', id)
		FROM request WHERE device = ? ORDER BY id DESC`, device).
		Find(&id, &request.Workspace, &request.Initiative, &request.Refused, &encryptedName, &request.NewcomerId)
	if err != nil || !found {
		return nil, err
	}

	request.Name, err = r.db.Decrypt(id, accountdb.FieldClaimedName, encryptedName)
	return request, err
}
