package accounts

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A newcomer accepted an invitation that may have been forwarded. Her form is kept until a facilitator answers, and is
// then carried out as if she had just sent it. She takes over no member's seat, so her device has no limits.

var errRequestGone = errors.New("the newcomer no longer waits")

// mustWait reports whether the person needs a facilitator's answer. She needs none for a right that she already has.
func (e *acceptInvitationRequest) mustWait() (bool, error) {
	if !e.invitation.mayBeForwarded() || (e.invitation.inRoom && e.meetingRuns) {
		return false, nil
	}

	// The right to read a whole workspace is an evaluator's, who does not read what a group's readers do.
	hasRight, err := e.tx.Query(`SELECT 1 FROM account LEFT JOIN membership ON account = id AND workspace = ?2
		WHERE id = ?1 AND (administers OR may >= ?4 AND (initiative = ?3 OR initiative = '' AND may > ?5))`,
		e.existingAccount(), e.invitation.Workspace, e.invitation.Initiative, e.invitation.grant, apiv1.Grant_GRANT_READ).
		Exists()
	return !hasRight, err
}

// storeRequest never says whether the group has the typed name, because the person may be a stranger.
func (e *acceptInvitationRequest) storeRequest(requestIDHash []byte) error {
	account := e.existingAccount()
	name, err := e.checkNewcomer(account)
	if err != nil {
		return err
	}

	request, err := e.tx.StoreRequest(e.device, e.client, accountdb.Request{
		Workspace: e.invitation.Workspace, Initiative: e.invitation.Initiative, Name: name, Invitation: e.invitation.id,
	})
	if err != nil {
		return err
	}
	e.resp.Device, e.resp.TokenIsNew, e.hasChangedRequests = request.Device, e.device.ID == "", true

	form := proto.CloneOf(e.signUpForm)
	form.Id, form.AskIfKnown = "", false
	if account != "" {
		form.Name = ""
	}
	formJSON, err := protojson.Marshal(form)
	if err != nil {
		return fmt.Errorf("encode newcomer's form: %w", err)
	}
	encryptedForm, err := e.enrolments.db.Encrypt(request.ID, accountdb.FieldNewcomerForm, string(formJSON))
	if err != nil {
		return err
	}

	return e.tx.Exec(`UPDATE request SET entry = ?, account = nullif(?, ''), form = ? WHERE id = ?`,
		requestIDHash, account, encryptedForm, request.ID)
}

// checkNewcomer returns the person's name. It refuses now what would fail after the facilitator's answer.
func (e *acceptInvitationRequest) checkNewcomer(account string) (name string, err error) {
	if account == "" {
		return valid.Name(e.signUpForm.Name)
	}

	member, err := e.tx.Membership(account, e.invitation.Workspace, e.invitation.Initiative)
	if err != nil {
		return "", err
	}
	if err := checkNotBlocked(e.tx, member, e.invitation.grant); err != nil {
		return "", err
	}
	if err := e.checkScope(member); err != nil {
		return "", err
	}

	evaluates, err := e.tx.Evaluates(account, e.invitation.Workspace)
	if err != nil {
		return "", err
	}
	if evaluates && e.invitation.grant < apiv1.Grant_GRANT_FACILITATE && !e.signUpForm.EndsEvaluation {
		return "", accountdb.ErrEndsEvaluation
	}

	return e.tx.AccountName(account)
}

// checkScope tries whether a device that another person let in could join the group, and changes nothing.
func (e *acceptInvitationRequest) checkScope(member accountdb.Membership) error {
	if err := e.tx.Exec(`SAVEPOINT scope`); err != nil {
		return err
	}
	if err := e.tx.WidenScope(e.device.ID, member, e.invitation.grant); err != nil {
		return err
	}
	return e.tx.Exec(`ROLLBACK TO scope; RELEASE scope`)
}

// dropOwnRequest ends the wait of a newcomer who has found another way into the group, such as the room's code.
func (e *acceptInvitationRequest) dropOwnRequest(account string) error {
	name, err := e.tx.AccountName(account)
	if err != nil {
		return err
	}

	e.hasChangedRequests, err = e.tx.DeleteOwnRequests(e.device.ID, name,
		`invitation IS NOT NULL AND workspace = ? AND initiative = ?`, e.invitation.Workspace, e.invitation.Initiative)
	return err
}

// AdmitNewcomers lets in the newcomers whom the answer names, each in a transaction of her own. It skips those who no
// longer wait. It refuses those who can no longer enter, who learn the reason when they ask again.
//
// It fails with account/back-unknown if it lets no one in.
func AdmitNewcomers(
	ctx context.Context, db *accountdb.DB, answer *apiv1.ConfirmReturnRequest, facilitator string,
) (*peoplev1.ConfirmResponse, error) {
	if len(answer.NewcomerIds) > accountdb.MaxRequests {
		return nil, valid.ErrMalformed
	}
	defer db.AnnounceRequests(answer.Workspace, answer.Initiative)

	resp := &peoplev1.ConfirmResponse{}
	for _, id := range answer.NewcomerIds {
		var waiting newcomer
		var pending []*peoplev1.Owed
		err := db.ChangeAccess(ctx, func(tx *accountdb.Tx) (err error) {
			if waiting, err = findNewcomer(db, tx, answer, id); err != nil {
				return err
			}
			pending, err = enrolments{db}.admit(ctx, tx, waiting, facilitator)
			return err
		})

		switch {
		case err == nil:
			resp.Admitted++
			resp.Owed = append(resp.Owed, pending...)
		case errors.Is(err, errRequestGone):
		case decider.CodeOf(err) == "":
			return nil, err
		default:
			err := db.ChangeAccess(ctx, func(tx *accountdb.Tx) error { return tx.RefuseRequest(id, waiting.device) })
			if err != nil {
				return nil, err
			}
		}
	}

	if resp.Admitted == 0 {
		return nil, decider.Refuse("account/back-unknown")
	}
	return resp, nil
}

type newcomer struct {
	id, device, invitation string
	// account is empty if she had none when she asked.
	account       string
	requestIDHash []byte
	form          *apiv1.EnterRequest
}

func findNewcomer(db *accountdb.DB, tx *accountdb.Tx, answer *apiv1.ConfirmReturnRequest, id string) (newcomer, error) {
	found := newcomer{id: id, form: &apiv1.EnterRequest{}}
	var encryptedForm []byte
	err := tx.Query(`SELECT device, invitation, coalesce(account, ''), entry, form FROM request
		WHERE id = ? AND workspace = ? AND initiative = ? AND invitation IS NOT NULL AND NOT refused`,
		id, answer.Workspace, answer.Initiative).
		ScanOr(errRequestGone, &found.device, &found.invitation, &found.account, &found.requestIDHash, &encryptedForm)
	if err != nil {
		return found, err
	}

	formJSON, err := db.Decrypt(id, accountdb.FieldNewcomerForm, encryptedForm)
	if err != nil {
		return found, err
	}
	return found, protojson.Unmarshal([]byte(formJSON), found.form)
}

// admit returns what the gateway must record. The invitation may have expired while the newcomer waited.
func (s enrolments) admit(
	ctx context.Context, tx *accountdb.Tx, waiting newcomer, facilitator string,
) ([]*peoplev1.Owed, error) {
	invitation, err := findInvitationWhere(tx.Conn, `id = ?`, waiting.invitation)
	if err != nil {
		return nil, err
	}
	if invitation.isUsedUp() {
		return nil, decider.Refuse("account/invitation-ended")
	}

	device, err := tx.DeviceByID(waiting.device)
	if err != nil {
		return nil, err
	}
	isInOtherHands, err := tx.IsInOtherHands(waiting.id)
	if err != nil {
		return nil, err
	}

	request := &acceptInvitationRequest{
		ctx: ctx, enrolments: s, tx: tx, signUpForm: waiting.form, device: device, invitation: invitation,
		resp: &peoplev1.EnterResponse{}, admittedBy: facilitator,
	}
	request.device.Account = cmp.Or(waiting.account, device.Account)
	account, err := request.findOrCreateAccount()
	if err != nil {
		return nil, err
	}
	if err := request.enter(account, waiting.requestIDHash, s.db.Now()); err != nil {
		return nil, err
	}

	// The person who now holds a shared device must not go on in the newcomer's name. Nor does the answer open an
	// account that its owner has put away there.
	if isInOtherHands || waiting.account != "" {
		if err := tx.Exec(`UPDATE device SET account = nullif(?, '') WHERE id = ?`, device.Account, device.ID); err != nil {
			return nil, err
		}
	}

	tx.Announce(device.ID)
	if err := tx.AnnounceAccount(account); err != nil {
		return nil, err
	}
	if err := tx.DeleteRequest(waiting.id); err != nil {
		return nil, err
	}
	return s.listPendingChanges(tx.Conn, account)
}
