package people

// Passkeys prove that a person is at a device, and not only a copy of its cookie. They are asked for before actions that
// concern many people, if the person has one or the workspace requires it. Participants never need one.
//
//	ask_passkey ──challenge──► browser and authenticator ──use_passkey──► created, confirmed here, or signed in

import (
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net"
	"net/url"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// passkeySchema of accounts.db. The tables are created if they are missing. Times are Unix seconds.
const passkeySchema = `
CREATE TABLE IF NOT EXISTS passkey (
	id         BLOB PRIMARY KEY,  -- chosen by the authenticator
	account    TEXT NOT NULL REFERENCES account (id),
	credential BLOB NOT NULL,     -- public key, flags and counter: webauthn.Credential as JSON
	kind       TEXT NOT NULL,     -- of the device that created it
	created    INTEGER NOT NULL,
	used       INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS passkey_by_account ON passkey (account);

CREATE TABLE IF NOT EXISTS passkey_challenge (
	challenge TEXT PRIMARY KEY,
	purpose   INTEGER NOT NULL,   -- PasskeyUse
	account   TEXT NOT NULL,      -- '': the owner of the passkey
	session   BLOB NOT NULL,      -- webauthn.SessionData as JSON
	expires   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS passkey_confirmed (
	device  TEXT PRIMARY KEY REFERENCES device (id) ON DELETE CASCADE,
	account TEXT NOT NULL,
	at      INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS passkey_required (
	workspace TEXT PRIMARY KEY,
	since     INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
`

const (
	// maxPasskeys is the maximum number of passkeys of a person.
	maxPasskeys = 20
	// challengeTTL is how long a person has to use a passkey.
	challengeTTL = 5 * time.Minute
	// confirmedFor is how long a device needs no further passkey. A copied cookie is worth no more than a participant's
	// afterwards.
	confirmedFor = 10 * time.Minute
)

func (a *accounts) passkeyEndpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.ask_passkey": typedHandler(a.askPasskey), "people.use_passkey": typedHandler(a.usePasskey),
		"people.passkeys": typedHandler(a.passkeys), "people.remove_passkey": typedHandler(a.removePasskey),
		"people.check_passkey": typedHandler(a.checkPasskey),
	}
}

// passkeyOwner is a person as the library sees them.
type passkeyOwner struct {
	account, name string
	passkeys      []webauthn.Credential
}

func (o passkeyOwner) WebAuthnID() []byte                         { return []byte(o.account) }
func (o passkeyOwner) WebAuthnName() string                       { return o.name }
func (o passkeyOwner) WebAuthnDisplayName() string                { return o.name }
func (o passkeyOwner) WebAuthnCredentials() []webauthn.Credential { return o.passkeys }

func (a *accounts) passkeyOwner(ctx context.Context, r reader, account string) (passkeyOwner, error) {
	o := passkeyOwner{account: account}
	var sealed []byte
	if err := r.QueryRowContext(ctx, `SELECT name FROM account WHERE id = ?`, account).Scan(&sealed); err != nil {
		return o, err
	}

	o.name = a.nameOf(account, sealed)
	return o, each(ctx, r, func(rows *sql.Rows) error {
		var stored []byte
		if err := rows.Scan(&stored); err != nil {
			return err
		}
		var c webauthn.Credential
		err := json.Unmarshal(stored, &c)
		o.passkeys = append(o.passkeys, c)
		return err
	}, `SELECT credential FROM passkey WHERE account = ? ORDER BY created`, account)
}

// relyingParty returns the library for pages of an origin. Browsers offer no passkeys for an address without a name.
func relyingParty(origin string) (*webauthn.WebAuthn, error) {
	u, err := url.Parse(origin)
	if err != nil || u.Hostname() == "" || net.ParseIP(u.Hostname()) != nil {
		return nil, decider.Refuse("account/no-passkeys-here")
	}
	return webauthn.New(&webauthn.Config{RPID: u.Hostname(), RPDisplayName: "Tavolo", RPOrigins: []string{origin}})
}

// askPasskey creates the challenge for a passkey.
//
// Refusals: account/signed-out, account/device-new, account/no-passkeys-here, account/passkey-missing,
// account/passkey-needed to add one to others, account/too-many-passkeys.
func (a *accounts) askPasskey(ctx context.Context, req *peoplev1.AskPasskeyRequest) (*apiv1.PasskeyChallenge, error) {
	rp, err := relyingParty(req.Origin)
	if err != nil {
		return nil, err
	}

	var owner passkeyOwner
	if req.Use != apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN {
		if req.Account == "" {
			return nil, decider.Refuse("account/signed-out")
		}
		if owner, err = a.passkeyOwner(ctx, a.db.Read(), req.Account); err != nil {
			return nil, err
		}
	}

	var options any
	var session *webauthn.SessionData
	verified := webauthn.WithUserVerification(protocol.VerificationRequired)
	switch req.Use {
	case apiv1.PasskeyUse_PASSKEY_USE_CREATE:
		if err := a.mayAddPasskey(ctx, a.db.Read(), req.Here, owner); err != nil {
			return nil, err
		}
		options, session, err = rp.BeginRegistration(
			owner, webauthn.WithAuthenticatorSelection(protocol.AuthenticatorSelection{
				ResidentKey: protocol.ResidentKeyRequirementRequired, UserVerification: protocol.VerificationRequired,
			}), webauthn.WithExclusions(webauthn.Credentials(owner.passkeys).CredentialDescriptors()),
		)
	case apiv1.PasskeyUse_PASSKEY_USE_CONFIRM:
		if len(owner.passkeys) == 0 {
			return nil, decider.Refuse("account/passkey-missing")
		}
		options, session, err = rp.BeginLogin(owner, verified)
	case apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN:
		options, session, err = rp.BeginDiscoverableLogin(verified)
	default:
		return nil, decider.Refuse("people/request-unreadable")
	}

	if err != nil {
		return nil, err
	}

	challenge := &apiv1.PasskeyChallenge{}
	sent, err := json.Marshal(options)
	if err != nil {
		return nil, err
	}

	stored, err := json.Marshal(session)
	if err != nil {
		return nil, err
	}

	challenge.Options = string(sent)
	return challenge, a.db.Write(ctx, func(tx *sql.Tx) error {
		if _, err := tx.Exec(`DELETE FROM passkey_challenge WHERE expires < ?`, a.now().Unix()); err != nil {
			return err
		}
		_, err := tx.Exec(
			`INSERT INTO passkey_challenge (challenge, purpose, account, session, expires) VALUES (?, ?, ?, ?, ?)`,
			session.Challenge, req.Use, req.Account, stored, a.now().Add(challengeTTL).Unix(),
		)
		return err
	})
}

// mayAddPasskey refuses a further passkey to a device that was not confirmed with an earlier one. Otherwise a copied
// cookie could add one.
func (a *accounts) mayAddPasskey(ctx context.Context, r reader, here string, o passkeyOwner) error {
	if err := a.requireKnownDevice(ctx, r, here, o.account); err != nil {
		return err
	}
	if len(o.passkeys) >= maxPasskeys {
		return decider.Refuse("account/too-many-passkeys")
	}
	if len(o.passkeys) == 0 {
		return nil
	}

	return a.requireConfirmed(ctx, r, here, o.account)
}

// requireConfirmed refuses a device on which the person used no passkey lately (account/passkey-needed).
func (a *accounts) requireConfirmed(ctx context.Context, r reader, here, account string) error {
	var is bool
	err := r.QueryRowContext(
		ctx, `SELECT EXISTS (SELECT 1 FROM passkey_confirmed WHERE device = ? AND account = ? AND at > ?)`, here, account,
		a.now().Add(-confirmedFor).Unix(),
	).Scan(&is)
	if err == nil && !is {
		return decider.Refuse("account/passkey-needed")
	}

	return err
}

// usePasskey verifies what the browser sent for a challenge, and does what the challenge was for.
//
// Refusals: those of askPasskey; account/wrong-passkey if the passkey is unknown, expired or for another page.
func (a *accounts) usePasskey(
	ctx context.Context, req *peoplev1.UsePasskeyRequest,
) (*peoplev1.ComeBackResponse, error) {
	rp, err := relyingParty(req.Origin)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.ComeBackResponse{Device: req.Here}
	var others []string

	err = a.write(ctx, func(tx *sql.Tx) error {
		use, account, session, err := a.takeChallenge(tx, req.Said.GetCredential())
		if err != nil {
			return err
		}

		if account != "" && account != req.Account {
			return decider.Refuse("account/wrong-passkey")
		}

		answer := []byte(req.Said.GetCredential())
		switch use {
		case apiv1.PasskeyUse_PASSKEY_USE_CREATE:
			err = a.createPasskey(ctx, tx, rp, session, req, answer)
		case apiv1.PasskeyUse_PASSKEY_USE_CONFIRM:
			_, err = a.verifyPasskey(ctx, tx, rp, session, answer)
		case apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN:
			if account, err = a.verifyPasskey(ctx, tx, rp, session, answer); err != nil {
				return err
			}
			e := a.newRecovery(ctx, tx, req.Said.Shared, req.NewToken, req.Kind)
			if err := e.recogniseDevice(`token = ?`, req.Token); err != nil {
				return err
			}
			resp.LeftBehind, others, err = e.signInAs(account, apiv1.Returned_RETURNED_BY_PASSKEY)
			resp.Device, resp.TokenIsNew = e.device.id, e.isNew
		}

		if err != nil {
			return err
		}

		_, err = tx.Exec(`INSERT INTO passkey_confirmed (device, account, at) VALUES (?, ?, ?)
			ON CONFLICT DO UPDATE SET account = excluded.account, at = excluded.at`, resp.Device, account, a.now().Unix())
		return err
	})
	if err != nil {
		return nil, err
	}

	if len(others) > 0 || resp.TokenIsNew {
		a.announceDeviceChange(append(others, resp.Device)...)
	}

	return resp, nil
}

// takeChallenge returns what a challenge was for, and deletes it, so that it cannot be answered twice.
func (a *accounts) takeChallenge(
	tx *sql.Tx, credential string,
) (use apiv1.PasskeyUse, account string, session webauthn.SessionData, err error) {
	var sent struct {
		Response struct{ ClientDataJSON protocol.URLEncodedBase64 }
	}

	var data protocol.CollectedClientData
	if json.Unmarshal([]byte(credential), &sent) != nil || json.Unmarshal(sent.Response.ClientDataJSON, &data) != nil {
		return 0, "", session, decider.Refuse("account/wrong-passkey")
	}

	var stored []byte
	err = tx.QueryRow(
		`DELETE FROM passkey_challenge WHERE challenge = ? AND expires >= ? RETURNING purpose, account, session`,
		data.Challenge, a.now().Unix(),
	).Scan(&use, &account, &stored)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, "", session, decider.Refuse("account/wrong-passkey")
	}

	if err == nil {
		err = json.Unmarshal(stored, &session)
	}

	return use, account, session, err
}

func (a *accounts) createPasskey(
	ctx context.Context, tx *sql.Tx, rp *webauthn.WebAuthn, session webauthn.SessionData, req *peoplev1.UsePasskeyRequest,
	answer []byte,
) error {
	owner, err := a.passkeyOwner(ctx, tx, req.Account)
	if err != nil {
		return err
	}

	if err := a.mayAddPasskey(ctx, tx, req.Here, owner); err != nil {
		return err
	}

	parsed, err := protocol.ParseCredentialCreationResponseBytes(answer)
	if err != nil {
		return a.refusePasskey(err)
	}

	made, err := rp.CreateCredential(owner, session, parsed)
	if err != nil {
		return a.refusePasskey(err)
	}

	stored, err := json.Marshal(made)
	if err != nil {
		return err
	}

	now := a.now().Unix()
	_, err = tx.Exec(`INSERT INTO passkey (id, account, credential, kind, created, used) VALUES (?, ?, ?, ?, ?, ?)`,
		made.ID, req.Account, stored, req.Kind, now, now)

	return err
}

// verifyPasskey verifies a passkey and returns whose it is.
func (a *accounts) verifyPasskey(
	ctx context.Context, tx *sql.Tx, rp *webauthn.WebAuthn, session webauthn.SessionData, answer []byte,
) (account string, err error) {
	parsed, err := protocol.ParseCredentialRequestResponseBytes(answer)
	if err != nil {
		return "", a.refusePasskey(err)
	}

	err = tx.QueryRow(`SELECT account FROM passkey WHERE id = ?`, parsed.RawID).Scan(&account)
	if errors.Is(err, sql.ErrNoRows) {
		return "", decider.Refuse("account/wrong-passkey")
	}

	if err != nil {
		return "", err
	}

	owner, err := a.passkeyOwner(ctx, tx, account)
	if err != nil {
		return "", err
	}

	var used *webauthn.Credential
	if len(session.UserID) > 0 {
		used, err = rp.ValidateLogin(owner, session, parsed)
	} else {
		_, used, err = rp.ValidatePasskeyLogin(
			func(_, _ []byte) (webauthn.User, error) { return owner, nil }, session, parsed,
		)
	}

	if err != nil {
		return "", a.refusePasskey(err)
	}
	if used.Authenticator.CloneWarning {
		return "", a.refusePasskey(errors.New("the authenticator's counter went back, so it may have been copied"))
	}

	stored, err := json.Marshal(used)
	if err != nil {
		return "", err
	}

	_, err = tx.Exec(`UPDATE passkey SET credential = ?, used = ? WHERE id = ?`, stored, a.now().Unix(), parsed.RawID)
	return account, err
}

// refusePasskey logs why the library refused a passkey. Its messages name no person.
func (a *accounts) refusePasskey(err error) error {
	a.log.Warn("people: a passkey was refused", "error", err)
	return decider.Refuse("account/wrong-passkey")
}

// passkeys lists the passkeys of a person, and the rules of workspaces.
func (a *accounts) passkeys(
	ctx context.Context, req *peoplev1.PasskeysRequest,
) (*apiv1.ListPasskeysResponse, error) {
	resp := &apiv1.ListPasskeysResponse{}
	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		p, id, created, used := &apiv1.PasskeyView{}, []byte(nil), int64(0), int64(0)
		err := rows.Scan(&id, &p.Kind, &created, &used)
		p.Id = base64.RawURLEncoding.EncodeToString(id)
		p.CreatedAt, p.UsedAt = timestamppb.New(time.Unix(created, 0)), timestamppb.New(time.Unix(used, 0))
		resp.Passkeys = append(resp.Passkeys, p)
		return err
	}, `SELECT id, kind, created, used FROM passkey WHERE account = ? ORDER BY created, id`, req.Account)
	if err != nil {
		return nil, err
	}

	for _, w := range req.Workspaces {
		r := &apiv1.PasskeyRule{Workspace: w}
		if err := a.db.Read().QueryRowContext(
			ctx, `SELECT EXISTS (SELECT 1 FROM passkey_required WHERE workspace = ?)`, w,
		).Scan(&r.Required); err != nil {
			return nil, err
		}
		resp.Rules = append(resp.Rules, r)
	}

	return resp, nil
}

// removePasskey removes one passkey of a person, or all. Refusal: account/passkey-needed, except for the operator.
func (a *accounts) removePasskey(
	ctx context.Context, req *peoplev1.RemovePasskeyRequest,
) (*apiv1.ListPasskeysResponse, error) {
	err := a.db.Write(ctx, func(tx *sql.Tx) error {
		if req.Here != "" {
			if err := a.requireConfirmed(ctx, tx, req.Here, req.Account); err != nil {
				return err
			}
		}
		_, err := tx.Exec(`DELETE FROM passkey WHERE account = ? AND (? = 0 OR id = ?)`, req.Account, len(req.Id), req.Id)
		return err
	})
	if err != nil {
		return nil, err
	}

	return a.passkeys(ctx, &peoplev1.PasskeysRequest{Account: req.Account})
}

// checkPasskey refuses an action that concerns many people until the person has used a passkey on this device. It can
// set the rule of the workspace, for which the person always needs a passkey, so that no administrator locks
// themselves out.
//
// Refusals: account/passkey-needed; account/passkey-missing.
func (a *accounts) checkPasskey(
	ctx context.Context, req *peoplev1.CheckPasskeyRequest,
) (*peoplev1.CheckPasskeyResponse, error) {
	var has, required bool
	if err := a.db.Read().QueryRowContext(
		ctx, `SELECT EXISTS (SELECT 1 FROM passkey WHERE account = ?), EXISTS (SELECT 1 FROM passkey_required WHERE workspace = ?)`,
		req.Account, req.Workspace,
	).Scan(&has, &required); err != nil {
		return nil, err
	}

	needed := required || req.Required != nil || has && !req.OnlyIfRequired
	if needed && req.Account != "" {
		if !has {
			return nil, decider.Refuse("account/passkey-missing")
		}
		if err := a.requireConfirmed(ctx, a.db.Read(), req.Here, req.Account); err != nil {
			return nil, err
		}
	}

	if req.Required == nil {
		return &peoplev1.CheckPasskeyResponse{}, nil
	}

	return &peoplev1.CheckPasskeyResponse{}, a.db.Write(ctx, func(tx *sql.Tx) error {
		if !req.GetRequired() {
			_, err := tx.Exec(`DELETE FROM passkey_required WHERE workspace = ?`, req.Workspace)
			return err
		}
		_, err := tx.Exec(
			`INSERT INTO passkey_required (workspace, since) VALUES (?, ?) ON CONFLICT DO NOTHING`, req.Workspace, a.now().Unix(),
		)
		return err
	})
}
