package signin

import (
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A passkey proves that the person is present at the device, which a stolen cookie cannot. Before an action that
// affects many people, the person must use a passkey if they have one or if the workspace requires it. Ordinary
// participants never need one. In requests, the field Here is the id of the requesting device.
//
//	BeginPasskey ──challenge──► browser and authenticator ──UsePasskey──► created, confirmed here, or signed in

const (
	// maxPasskeys is the maximum number of passkeys of a person.
	maxPasskeys = 20
	// challengeLifetime is how long a person has to answer a passkey challenge.
	challengeLifetime = 5 * time.Minute
	// recentPasskeyWindow is how long a device may perform sensitive actions after a passkey was used on it. It limits
	// what an attacker can do with a stolen cookie.
	recentPasskeyWindow = 10 * time.Minute
)

// errWrongPasskey is the error for any passkey response that cannot be verified.
var errWrongPasskey error = decider.Refuse("account/wrong-passkey")

// passkeys handles the requests that create, use, list and remove WebAuthn passkeys.
type passkeys struct{ db *accountdb.DB }

// PasskeyEndpoints returns the handlers for passkeys.
func PasskeyEndpoints(db *accountdb.DB) []bus.Endpoint {
	p := passkeys{db}
	return []bus.Endpoint{
		bus.Handle(peoplecall.BeginPasskey, p.begin),
		bus.Handle(peoplecall.UsePasskey, p.finish),
		bus.Handle(peoplecall.ListPasskeys, p.list),
		bus.Handle(peoplecall.RemovePasskey, p.remove),
		bus.Handle(peoplecall.CheckPasskey, p.checkAndUpdatePolicy),
	}
}

// passkeyOwner is an account with its passkeys. It implements webauthn.User.
type passkeyOwner struct {
	account, name string
	passkeys      []webauthn.Credential
}

func (o passkeyOwner) WebAuthnID() []byte                         { return []byte(o.account) }
func (o passkeyOwner) WebAuthnName() string                       { return o.name }
func (o passkeyOwner) WebAuthnDisplayName() string                { return o.name }
func (o passkeyOwner) WebAuthnCredentials() []webauthn.Credential { return o.passkeys }

func readPasskeyOwner(conn accountdb.Conn, account string) (owner passkeyOwner, err error) {
	owner.account = account
	if owner.name, err = conn.AccountName(account); err != nil {
		return owner, err
	}

	query := conn.Query(`SELECT credential FROM passkey WHERE account = ? ORDER BY created`, account)
	owner.passkeys, err = query.Values(func(row *sql.Rows, credential *webauthn.Credential) error {
		var credentialJSON []byte
		if err := row.Scan(&credentialJSON); err != nil {
			return err
		}
		return json.Unmarshal(credentialJSON, credential)
	})

	return owner, err
}

// responsePolicy accepts the authenticators that do not sort their CBOR keys, because such devices are in use.
var responsePolicy = protocol.ResponsePolicy{AllowNonCanonicalKeyOrder: true}

// relyingParty rejects an origin at which browsers offer no passkeys: an IP address, or plain HTTP except on localhost.
func relyingParty(origin string) (*webauthn.WebAuthn, error) {
	errNotHere := decider.Refuse("account/no-passkeys-here")
	u, err := url.Parse(origin)
	if err != nil || u.Hostname() == "" || net.ParseIP(u.Hostname()) != nil {
		return nil, errNotHere
	}

	party, err := webauthn.New(&webauthn.Config{
		RPID: u.Hostname(), RPDisplayName: "Tavolo", RPOrigins: []string{origin}, Response: responsePolicy,
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotHere, err)
	}
	return party, nil
}

// begin creates and stores a WebAuthn challenge, with which the browser will create or use a passkey.
//
// It fails with account/signed-out, account/device-new, account/no-passkeys-here, account/passkey-missing or
// account/too-many-passkeys. Adding a second passkey fails with account/passkey-needed until the person has used the
// first.
func (p passkeys) begin(ctx context.Context, req *peoplev1.AskPasskeyRequest) (*apiv1.PasskeyChallenge, error) {
	options, session, err := p.newChallenge(p.db.Read(ctx), req)
	if err != nil {
		return nil, err
	}

	optionsJSON, optionsErr := json.Marshal(options)
	sessionJSON, sessionErr := json.Marshal(session)
	if err := errors.Join(optionsErr, sessionErr); err != nil {
		return nil, fmt.Errorf("encode passkey challenge: %w", err)
	}

	return &apiv1.PasskeyChallenge{Options: string(optionsJSON)}, p.db.Write(ctx, func(tx accountdb.Conn) error {
		if err := tx.Exec(`DELETE FROM passkey_challenge WHERE expires < ?`, p.db.Now().Unix()); err != nil {
			return err
		}
		return tx.Exec(
			`INSERT INTO passkey_challenge (challenge, purpose, account, session, expires) VALUES (?, ?, ?, ?, ?)`,
			session.Challenge, req.Use, req.Account, sessionJSON, p.db.Now().Add(challengeLifetime).Unix())
	})
}

func (p passkeys) newChallenge(
	conn accountdb.Conn, req *peoplev1.AskPasskeyRequest,
) (options any, session *webauthn.SessionData, err error) {
	party, err := relyingParty(req.Origin)
	if err != nil {
		return nil, nil, err
	}

	verifyUser := webauthn.WithUserVerification(protocol.VerificationRequired)
	if req.Use == apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN {
		return party.BeginDiscoverableLogin(verifyUser)
	}

	if req.Account == "" {
		return nil, nil, decider.Refuse("account/signed-out")
	}
	owner, err := readPasskeyOwner(conn, req.Account)
	if err != nil {
		return nil, nil, err
	}

	switch req.Use {
	case apiv1.PasskeyUse_PASSKEY_USE_CREATE:
		if err := p.checkMayAdd(conn, req.RequestingDevice(), owner); err != nil {
			return nil, nil, err
		}
		requirements := webauthn.WithAuthenticatorSelection(protocol.AuthenticatorSelection{
			ResidentKey: protocol.ResidentKeyRequirementRequired, UserVerification: protocol.VerificationRequired,
		})
		return party.BeginRegistration(owner, requirements)
	case apiv1.PasskeyUse_PASSKEY_USE_CONFIRM:
		if len(owner.passkeys) == 0 {
			return nil, nil, decider.Refuse("account/passkey-missing")
		}
		return party.BeginLogin(owner, verifyUser)
	default:
		return nil, nil, valid.ErrMalformed
	}
}

// checkMayAdd returns an error if the owner may not add a passkey on this device. An owner who already has a passkey
// must have used it on the device recently, because otherwise a stolen cookie would be enough to add one.
func (p passkeys) checkMayAdd(conn accountdb.Conn, device string, owner passkeyOwner) error {
	if err := conn.RequireFullRights(device, owner.account); err != nil {
		return err
	}
	if len(owner.passkeys) == 0 {
		return nil
	}
	if len(owner.passkeys) >= maxPasskeys {
		return decider.Refuse("account/too-many-passkeys")
	}
	return p.requireRecentPasskey(conn, device, owner.account)
}

func (p passkeys) requireRecentPasskey(conn accountdb.Conn, device, account string) error {
	return conn.Query(`SELECT 1 FROM passkey_confirmed WHERE device = ? AND account = ? AND at > ?`,
		device, account, p.db.Ago(recentPasskeyWindow)).RequireRow(decider.Refuse("account/passkey-needed"))
}

// answeredChallenge is a stored WebAuthn challenge together with the browser's response to it.
type answeredChallenge struct {
	relyingParty *webauthn.WebAuthn
	purpose      apiv1.PasskeyUse
	account      string // empty for a sign-in, where the passkey determines the account
	session      webauthn.SessionData
	response     []byte
}

// finish verifies the browser's response to a WebAuthn challenge. Depending on the challenge's purpose, it stores a new
// passkey, confirms the signed-in person, or signs a person in. In each case it records that a passkey was just used on
// the device. The response names that device.
//
// It fails with account/wrong-passkey if the passkey is unknown, the challenge has expired, or the origin is wrong. It
// also fails if the origin does not support passkeys, or if the person may not add a passkey.
func (p passkeys) finish(ctx context.Context, req *peoplev1.UsePasskeyRequest) (*peoplev1.ComeBackResponse, error) {
	resp := &peoplev1.ComeBackResponse{Device: req.RequestingDevice()}
	err := p.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		challenge, err := p.takeChallenge(tx, req)
		if err != nil {
			return err
		}

		account := challenge.account
		switch challenge.purpose {
		case apiv1.PasskeyUse_PASSKEY_USE_CREATE:
			err = p.create(tx, challenge, req)
		case apiv1.PasskeyUse_PASSKEY_USE_CONFIRM:
			_, err = p.verify(tx, challenge)
		case apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN:
			if account, err = p.verify(tx, challenge); err == nil {
				resp, err = p.signIn(tx, req, account)
			}
		}
		if err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO passkey_confirmed (device, account, at) VALUES (?, ?, ?)
			ON CONFLICT DO UPDATE SET account = excluded.account, at = excluded.at`,
			resp.Device, account, p.db.Now().Unix())
	})

	return resp, err
}

// takeChallenge deletes the challenge, so that the answer cannot be replayed.
func (p passkeys) takeChallenge(
	tx *accountdb.Tx, req *peoplev1.UsePasskeyRequest,
) (challenge answeredChallenge, err error) {
	if challenge.relyingParty, err = relyingParty(req.Origin); err != nil {
		return challenge, err
	}

	// Extract the challenge string from the browser's response (req.Said), where it is nested JSON.
	challenge.response = []byte(req.Said.GetCredential())
	var credential struct {
		Response struct{ ClientDataJSON protocol.URLEncodedBase64 }
	}
	var clientData protocol.CollectedClientData
	if json.Unmarshal(challenge.response, &credential) != nil ||
		json.Unmarshal(credential.Response.ClientDataJSON, &clientData) != nil {
		return challenge, errWrongPasskey
	}

	var sessionJSON []byte
	err = tx.Query(`DELETE FROM passkey_challenge WHERE challenge = ? AND expires >= ? AND account IN ('', ?)
		RETURNING purpose, account, session`, clientData.Challenge, p.db.Now().Unix(), req.Account).
		ScanOr(errWrongPasskey, &challenge.purpose, &challenge.account, &sessionJSON)
	if err != nil {
		return challenge, err
	}

	err = json.Unmarshal(sessionJSON, &challenge.session)
	return challenge, err
}

func (p passkeys) signIn(
	tx *accountdb.Tx, req *peoplev1.UsePasskeyRequest, account string,
) (*peoplev1.ComeBackResponse, error) {
	device, err := tx.DeviceByToken(req.Token)
	if err != nil {
		return nil, err
	}

	client := accountdb.Client{NewToken: req.NewToken, Kind: req.Kind, Shared: req.Said.Shared}
	return signInAs(p.db, tx, device, client, account, apiv1.Returned_RETURNED_BY_PASSKEY, accountdb.HolderPasskeys)
}

func (p passkeys) create(tx *accountdb.Tx, challenge answeredChallenge, req *peoplev1.UsePasskeyRequest) error {
	owner, err := readPasskeyOwner(tx.Conn, req.Account)
	if err != nil {
		return err
	}
	if err := p.checkMayAdd(tx.Conn, req.RequestingDevice(), owner); err != nil {
		return err
	}
	if len(owner.passkeys) == 0 {
		err := tx.Inherit(req.Account, accountdb.DeviceHolder(req.RequestingDevice()), accountdb.HolderPasskeys)
		if err != nil {
			return err
		}
	}

	registration, err := protocol.ParseCredentialCreationResponseBytes(
		challenge.response, protocol.WithResponsePolicy(responsePolicy))
	if err != nil {
		return p.logAndRefuse(err)
	}
	credential, err := challenge.relyingParty.CreateCredential(owner, challenge.session, registration)
	if err != nil {
		return p.logAndRefuse(err)
	}

	credentialJSON, err := json.Marshal(credential)
	if err != nil {
		return err
	}

	return tx.Exec(`INSERT INTO passkey (id, account, credential, kind, created, used) VALUES (?1, ?2, ?3, ?4, ?5, ?5)`,
		credential.ID, req.Account, credentialJSON, req.Kind, p.db.Now().Unix())
}

func (p passkeys) verify(tx *accountdb.Tx, challenge answeredChallenge) (account string, err error) {
	assertion, err := protocol.ParseCredentialRequestResponseBytes(
		challenge.response, protocol.WithResponsePolicy(responsePolicy))
	if err != nil {
		return "", p.logAndRefuse(err)
	}

	err = tx.Query(`SELECT account FROM passkey WHERE id = ?`, assertion.RawID).ScanOr(errWrongPasskey, &account)
	if err != nil {
		return "", err
	}
	owner, err := readPasskeyOwner(tx.Conn, account)
	if err != nil {
		return "", err
	}

	// The library refuses a passkey whose flag "backup eligible" has changed, as it does when a phone begins to sync its
	// passkeys. WebAuthn leaves that to the site, and no rule of Tavolo depends on the flag.
	for i := range owner.passkeys {
		owner.passkeys[i].Flags.BackupEligible = assertion.Response.AuthenticatorData.Flags.HasBackupEligible()
	}

	var credential *webauthn.Credential
	if len(challenge.session.UserID) > 0 {
		credential, err = challenge.relyingParty.ValidateLogin(owner, challenge.session, assertion)
	} else {
		findOwner := func(_, _ []byte) (webauthn.User, error) { return owner, nil }
		_, credential, err = challenge.relyingParty.ValidatePasskeyLogin(findOwner, challenge.session, assertion)
	}
	if err != nil {
		return "", p.logAndRefuse(err)
	}
	if credential.Authenticator.CloneWarning {
		return "", p.logAndRefuse(errors.New("the passkey's signature counter did not increase; it may be cloned"))
	}

	credentialJSON, err := json.Marshal(credential) // with the new counter
	if err != nil {
		return "", err
	}

	return account, tx.Exec(`UPDATE passkey SET credential = ?, used = ? WHERE id = ?`,
		credentialJSON, p.db.Now().Unix(), assertion.RawID)
}

// logAndRefuse can log the cause, because the passkey library's errors contain no personal data.
func (p passkeys) logAndRefuse(err error) error {
	p.db.Log.Warn("people: failed to verify a passkey", "error", err)
	return errWrongPasskey
}

func (p passkeys) list(ctx context.Context, req *peoplev1.PasskeysRequest) (*apiv1.ListPasskeysResponse, error) {
	query := p.db.Read(ctx).Query(
		`SELECT id, kind, created, used FROM passkey WHERE account = ? ORDER BY created, id`, req.Account)
	views, err := query.Messages(func(row *sql.Rows, view *apiv1.PasskeyView) error {
		var id []byte
		err := row.Scan(&id, &view.Kind, sqlq.Time(&view.CreatedAt), sqlq.Time(&view.UsedAt))
		view.Id = base64.RawURLEncoding.EncodeToString(id)
		return err
	})
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListPasskeysResponse{Passkeys: views}
	for _, workspace := range req.Workspaces {
		required, err := p.isRequired(ctx, workspace)
		if err != nil {
			return nil, err
		}
		resp.Rules = append(resp.Rules, &apiv1.PasskeyRule{Workspace: workspace, Required: required})
	}

	return resp, nil
}

func (p passkeys) isRequired(ctx context.Context, workspace string) (bool, error) {
	return p.db.Read(ctx).Query(`SELECT 1 FROM passkey_required WHERE workspace = ?`, workspace).Exists()
}

// remove fails with account/passkey-needed unless the person recently used a passkey or the request comes from the
// operator.
func (p passkeys) remove(ctx context.Context, req *peoplev1.RemovePasskeyRequest) (*apiv1.ListPasskeysResponse, error) {
	err := p.db.Write(ctx, func(tx accountdb.Conn) error {
		if req.RequestingDevice() != "" { // empty for the operator
			if err := p.requireRecentPasskey(tx, req.RequestingDevice(), req.Account); err != nil {
				return err
			}
		}
		removesAll := len(req.Id) == 0
		return tx.Exec(`DELETE FROM passkey WHERE account = ? AND (? OR id = ?)`, req.Account, removesAll, req.Id)
	})
	if err != nil {
		return nil, err
	}

	return p.list(ctx, &peoplev1.PasskeysRequest{Account: req.Account})
}

// checkAndUpdatePolicy enforces the passkey policy before a sensitive action. If the action needs a passkey, the person
// must recently have used one on the requesting device. Otherwise the error is
// account/passkey-needed, or account/passkey-missing if the person has no passkey.
//
// A non-nil req.Required is a new policy to store: whether the workspace requires passkeys.
func (p passkeys) checkAndUpdatePolicy(
	ctx context.Context, req *peoplev1.CheckPasskeyRequest,
) (*peoplev1.CheckPasskeyResponse, error) {
	hasPasskey, err := p.db.Read(ctx).Query(`SELECT 1 FROM passkey WHERE account = ?`, req.Account).Exists()
	if err != nil {
		return nil, err
	}
	requiredByWorkspace, err := p.isRequired(ctx, req.Workspace)
	if err != nil {
		return nil, err
	}

	// Turning mandatory passkeys on or off always needs a passkey, so that administrators cannot lock themselves out.
	changesPasskeyPolicy := req.Required != nil
	// A person who has a passkey must use it, unless OnlyIfRequired limits the check to the workspace's policy.
	mustUseOwnPasskey := hasPasskey && !req.OnlyIfRequired
	needsPasskey := requiredByWorkspace || changesPasskeyPolicy || mustUseOwnPasskey
	if needsPasskey && req.Account != "" { // the operator has no account, and is exempt
		if !hasPasskey {
			return nil, decider.Refuse("account/passkey-missing")
		}
		if err := p.requireRecentPasskey(p.db.Read(ctx), req.RequestingDevice(), req.Account); err != nil {
			return nil, err
		}
	}

	if req.GetRequired() {
		err = p.db.Exec(ctx, `INSERT INTO passkey_required (workspace, since) VALUES (?, ?) ON CONFLICT DO NOTHING`,
			req.Workspace, p.db.Now().Unix())
	} else if changesPasskeyPolicy {
		err = p.db.Exec(ctx, `DELETE FROM passkey_required WHERE workspace = ?`, req.Workspace)
	}

	return &peoplev1.CheckPasskeyResponse{}, err
}
