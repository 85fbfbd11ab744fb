package accounts

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"time"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// To "enter" is to accept an invitation: the client sends the invitation and a name. One transaction creates the
// account, the membership and the device, so that a crash leaves nothing incomplete.

// retryWindow is how long a client may retry a request to accept an invitation, for example after a lost response.
const retryWindow = time.Hour

// acceptInvitationRequest holds the state of one request to accept an invitation, while its transaction runs.
type acceptInvitationRequest struct {
	ctx        context.Context
	enrolments enrolments
	tx         *accountdb.Tx
	signUpForm *apiv1.EnterRequest
	client     accountdb.Client
	device     accountdb.Device
	invitation Invitation
	resp       *peoplev1.EnterResponse
	// admittedBy is the account of the facilitator who lets a waiting newcomer in.
	admittedBy string
	// meetingRuns is set if the invitation's session is open.
	meetingRuns bool
	// hasChangedRequests is set if the list of those who wait for a facilitator has changed.
	hasChangedRequests bool
}

// acceptInvitation accepts an invitation and signs the device in. A person who is already signed in joins with their
// existing account. On a shared device, a request that contains a name creates a new account for that name. If the
// invitation may have been forwarded, it only stores a request for the facilitator (newcomers.go).
//
// It fails with account/shut-out if the person is blocked. The other errors are account/invitation-unknown,
// account/invitation-ended, account/name-missing, account/name-too-long, account/name-known, account/back-full,
// account/ends-evaluation and account/evaluator-in-group.
func (s enrolments) acceptInvitation(ctx context.Context, req *peoplev1.EnterRequest) (*peoplev1.EnterResponse, error) {
	if !valid.UUID(req.GetEntry().GetId()) || !valid.IsSHA256(req.NewToken) {
		return nil, valid.ErrMalformed
	}

	request := &acceptInvitationRequest{
		ctx: ctx, enrolments: s, signUpForm: req.Entry, resp: &peoplev1.EnterResponse{}, meetingRuns: req.MeetingRuns,
		client: accountdb.Client{NewToken: req.NewToken, Kind: req.Kind, Shared: req.Entry.Shared},
	}

	err := s.db.ChangeAccess(ctx, func(tx *accountdb.Tx) (err error) {
		request.tx = tx
		if request.invitation, err = FindInvitation(s.db, tx.Conn, req.Invitation); err != nil {
			return err
		}
		if request.device, err = tx.DeviceByToken(req.Token); err != nil {
			return err
		}

		err = request.run(s.db.Now())
		tx.Announce(request.resp.Device)
		return err
	})
	if err == nil && request.hasChangedRequests {
		s.db.AnnounceRequests(request.invitation.Workspace, request.invitation.Initiative)
	}

	return request.resp, err
}

// run accepts the invitation. If a request with the same id has already succeeded, run handles this request as a retry.
// It rejects a retry that names a different or revoked invitation, or that comes after retryWindow.
func (e *acceptInvitationRequest) run(now time.Time) error {
	// Store only a hash of the request id, because anyone who knows the id could sign in by retrying the request.
	idHash := sha256.Sum256([]byte(e.signUpForm.Id))

	var invitationID, account, deviceID string
	var firstAttemptAt int64
	// The table "entry" stores the ids of successful requests. If this request's id is there, the client is retrying.
	isRetry, err := e.tx.Query(`SELECT invitation, account, device, created FROM entry WHERE id = ?`, idHash[:]).
		Find(&invitationID, &account, &deviceID, &firstAttemptAt)

	switch {
	case err != nil:
		return err
	case !isRetry:
		return e.acceptFirstTime(idHash[:], now)
	case invitationID != e.invitation.id, e.invitation.revoked, now.Sub(time.Unix(firstAttemptAt, 0)) > retryWindow:
		return decider.Refuse("account/invitation-ended")
	default:
		return e.handleRetry(account, deviceID)
	}
}

func (e *acceptInvitationRequest) acceptFirstTime(requestIDHash []byte, now time.Time) error {
	if err := e.invitation.CheckValid(now); err != nil {
		return err
	}

	// A client that had to wait and lost the response has no cookie, so its retry comes as another device.
	if err := e.tx.Exec(`DELETE FROM request WHERE entry = ?`, requestIDHash); err != nil {
		return err
	}

	mustWait, err := e.mustWait()
	if err != nil {
		return err
	}
	if mustWait {
		return e.storeRequest(requestIDHash)
	}

	account, err := e.findOrCreateAccount()
	if err != nil {
		return err
	}
	if err := e.dropOwnRequest(account); err != nil {
		return err
	}
	return e.enter(account, requestIDHash, now)
}

// enter stores requestIDHash in the table "entry", so that a retry can be recognized.
func (e *acceptInvitationRequest) enter(account string, requestIDHash []byte, now time.Time) (err error) {
	hasGained := true
	if e.invitation.isForFirstAccount() { // the installation's first account administers every workspace
		err = e.tx.Exec(`UPDATE account SET administers = 1 WHERE id = ?`, account)
	} else {
		hasGained, err = e.addMembership(account)
	}
	if err != nil {
		return err
	}
	if hasGained { // a member who had the right already does not use the invitation up
		if err := e.tx.Exec(`UPDATE invitation SET used = used + 1 WHERE id = ?`, e.invitation.id); err != nil {
			return err
		}
	}

	if e.resp.Device, e.resp.TokenIsNew, err = e.tx.SignIn(e.device, e.client, account); err != nil {
		return err
	}

	// A retry can sign a new device in, which would have neither this device's limit nor the questions about it. So it
	// must not find the request.
	scope, err := e.tx.Scope(account, accountdb.DeviceHolder(e.resp.Device))
	if err != nil {
		return err
	}
	isInQuestion, err := e.tx.IsInQuestion(account, e.resp.Device)
	if err != nil {
		return err
	}
	if scope.IsAdmitted() || isInQuestion {
		requestIDHash = []byte(rand.Text())
	}

	return e.tx.Exec(`INSERT INTO entry (id, invitation, account, device, created) VALUES (?, ?, ?, ?, ?)`,
		requestIDHash, e.invitation.id, account, e.resp.Device, now.Unix())
}

// handleRetry handles a repeated request to accept an invitation, for example after a lost response. The first attempt
// signed account in on the device firstDeviceID. handleRetry signs the client in to the same account again. The retry
// may correct the person's sign-up answers, if they are not in the event log yet.
func (e *acceptInvitationRequest) handleRetry(account, firstDeviceID string) error {
	if !e.invitation.isForFirstAccount() {
		if _, err := e.addMembership(account); err != nil {
			return err
		}
	}

	if e.device.Account == account {
		e.resp.Device = e.device.ID
		return nil
	}

	firstDevice, err := e.tx.DeviceByID(firstDeviceID)
	if err != nil {
		return err
	}
	if firstDevice.Account != account { // the person was signed out of the first device, so create a new device
		e.resp.Device, e.resp.TokenIsNew, err = e.tx.SignIn(accountdb.Device{}, e.client, account)
		return err
	}

	// The client never received the first attempt's token, so replace it.
	e.resp.Device, e.resp.TokenIsNew = firstDeviceID, true
	return e.tx.Exec(`UPDATE device SET token = ? WHERE id = ?`, e.client.NewToken, firstDeviceID)
}

// existingAccount returns the account that is signed in on the device. It returns "" if there is none, or if another
// person typed their name on a shared device.
func (e *acceptInvitationRequest) existingAccount() string {
	if e.signUpForm.Name != "" && (e.device.Shared || e.signUpForm.Shared) {
		return ""
	}
	return e.device.Account
}

func (e *acceptInvitationRequest) findOrCreateAccount() (string, error) {
	if account := e.existingAccount(); account != "" {
		return account, nil
	}

	name, err := valid.Name(e.signUpForm.Name)
	if err != nil {
		return "", err
	}
	if e.signUpForm.AskIfKnown { // the gateway leaves this flag set only if the group already has this name
		return "", decider.Refuse("account/name-known")
	}

	return e.tx.CreateAccount(name)
}

func (e *acceptInvitationRequest) addMembership(account string) (hasGained bool, err error) {
	member, err := e.tx.Membership(account, e.invitation.Workspace, e.invitation.Initiative)
	if err != nil {
		return false, err
	}
	if err := checkNotBlocked(e.tx, member, e.invitation.grant); err != nil {
		return false, err
	}
	if err := e.tx.WidenScope(e.device.ID, member, e.invitation.grant); err != nil {
		return false, err
	}

	if member.Initiative != "" && max(member.Grant, e.invitation.grant) >= apiv1.Grant_GRANT_TAKE_PART {
		if err := e.enrolments.makeParticipant(e.ctx, e.tx, &member, e.signUpForm); err != nil {
			return false, err
		}
	}
	if err := e.raiseGrant(member); err != nil {
		return false, err
	}

	extraWorkspaces, err := e.invitation.extraWorkspaces(e.tx.Conn)
	if err != nil {
		return false, err
	}
	if err := e.addExtraWorkspaces(account, extraWorkspaces); err != nil {
		return false, err
	}

	return member.Grant < e.invitation.grant, e.checkEvaluation(account, len(extraWorkspaces))
}

// checkEvaluation lets an invitation to evaluate several departments give those that are not the person's own.
func (e *acceptInvitationRequest) checkEvaluation(account string, extraWorkspaces int) error {
	own, err := e.tx.OwnDepartments(account)
	switch {
	case err != nil || len(own) == 0:
		return err
	case e.invitation.Initiative != "" && !e.signUpForm.EndsEvaluation:
		return accountdb.ErrEndsEvaluation
	case e.invitation.Initiative == "" && len(own) > extraWorkspaces:
		return accountdb.ErrEvaluatorInGroup
	}
	return nil
}

// addExtraWorkspaces skips the workspaces in which the person is blocked.
func (e *acceptInvitationRequest) addExtraWorkspaces(account string, workspaces []string) error {
	for _, workspace := range workspaces {
		member, err := e.tx.Membership(account, workspace, "")
		if err != nil {
			return err
		}
		if member.Blocked() {
			continue
		}
		if err := e.tx.WidenScope(e.device.ID, member, e.invitation.grant); err != nil {
			return err
		}
		if err := e.raiseGrant(member); err != nil {
			return err
		}
	}

	return nil
}

func (e *acceptInvitationRequest) raiseGrant(member accountdb.Membership) error {
	inviter, isInviterKnown, err := e.findInviter()
	if err != nil {
		return err
	}
	giver := accountdb.Giver{Account: inviter, Mark: e.invitation.id}
	if e.admittedBy != "" {
		giver = accountdb.GiverNow(e.admittedBy)
	}
	if err := e.tx.NoteRightGiven(giver, member, e.invitation.grant); err != nil {
		return err
	}

	current := expiringGrant{grant: member.Grant}
	member.Grant = max(member.Grant, e.invitation.grant)
	if err := e.tx.SaveMembership(member); err != nil {
		return err
	}
	if member.Initiative != "" { // only workspace-wide permissions expire
		return nil
	}

	if isInviterKnown && e.invitation.grant >= current.grant {
		if err := e.tx.SetGiver(member, inviter); err != nil {
			return err
		}
	}

	_, err = e.tx.Query(`SELECT ends FROM right_term WHERE account = ? AND workspace = ? AND initiative = ''`,
		member.Account, member.Workspace).Find(&current.expiresAt)
	if err != nil {
		return err
	}

	grantFromInvitation := expiringGrant{grant: e.invitation.grant, expiresAt: e.invitation.grantExpires}
	if expiresAt := expiryAfterInvitation(current, grantFromInvitation); expiresAt != current.expiresAt {
		return e.tx.SetGrantExpiry(member, expiresAt)
	}

	return nil
}

// findInviter returns the account that made the invitation, or "" for the operator.
func (e *acceptInvitationRequest) findInviter() (account string, isKnown bool, err error) {
	isKnown, err = e.tx.Query(`SELECT coalesce(giver, '') FROM invitation_giver WHERE invitation = ?`, e.invitation.id).
		Find(&account)
	return account, isKnown, err
}

// expiringGrant is a workspace-wide permission together with its expiry.
type expiringGrant struct {
	grant apiv1.Grant
	// expiresAt is the expiry in Unix seconds, or 0 if the permission never expires.
	expiresAt int64
}

// expiryAfterInvitation returns when a person's permission expires after they accept an invitation; 0 means never. The
// expiry of the higher permission applies. If both permissions are equal, the later expiry applies.
func expiryAfterInvitation(current, offered expiringGrant) int64 {
	switch {
	case current.grant < offered.grant:
		return offered.expiresAt
	case current.grant > offered.grant, current.grant >= apiv1.Grant_GRANT_ADMINISTER:
		// Administrators always keep their expiry, so that they cannot extend it by inviting themselves.
		return current.expiresAt
	case current.expiresAt == 0 || offered.expiresAt == 0:
		return 0
	default:
		return max(current.expiresAt, offered.expiresAt)
	}
}
