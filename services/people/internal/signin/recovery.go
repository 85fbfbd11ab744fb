package signin

import (
	"context"
	"encoding/hex"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A person can recover an account on a new device, either with six recovery words or because the facilitator
// confirms who the person is (confirmation.go).
//
//	words ──Recover──► the account is signed in on the new device
//	without words: RequestRecovery ──► waits ──ConfirmRecovery──► the same; other devices ask about it
//
// A device that a facilitator confirmed has limited rights for a day, or until another device of the person
// approves it. Meanwhile it cannot change the recovery words or sign out other devices. So a wrong confirmation
// cannot lock out the real owner of the account.

// lookupByRecoveryWords finds an account by the hash of its recovery words, a six-word passphrase for signing in after
// losing a device. The table way_back stores these hashes.
var lookupByRecoveryWords = secretLookup{
	query:      `SELECT account FROM way_back WHERE secret = ?`,
	errUnknown: decider.Refuse("account/words-unknown"),
	method:     apiv1.Returned_RETURNED_BY_WORDS,
	proof:      accountdb.HolderWords,
}

// Recovery signs people in on a new device. They prove who they are with a recovery passphrase, with a facilitator's
// confirmation, or with a secret in the URL of the app's home-screen shortcut.
type Recovery struct{ db *accountdb.DB }

// NewRecovery returns a Recovery for the accounts in db.
func NewRecovery(db *accountdb.DB) Recovery { return Recovery{db} }

// Endpoints returns the handlers for signing in on a new device. This includes the app's icon on an iOS home screen,
// which counts as a new device because it does not share the browser's cookies.
func (r Recovery) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(peoplecall.SetRecoveryWords, r.setRecoveryWords),
		bus.Handle(peoplecall.Recover, r.recover),
		bus.Handle(peoplecall.KeepCard, r.keepCard),
		bus.Handle(peoplecall.MakeIcon, r.createIconSecret),
		bus.Handle(peoplecall.RequestRecovery, r.request),
		bus.Handle(peoplecall.ListRecoveries, r.ListRequests),
		bus.Handle(peoplecall.ConfirmRecovery, r.confirm),
		bus.Handle(peoplecall.ApproveDevice, r.approveDevice),
		bus.Handle(peoplecall.ExpelIntruder, r.expelIntruder),
		bus.Handle(peoplecall.DismissAdmission, r.dismissAdmission),
	}
}

func (r Recovery) hashRecoveryWords(words []byte) []byte {
	const purpose = "way back" // part of the stored hashes, so it must never change
	return r.db.Keys.Hash(purpose, hex.EncodeToString(words))
}

// setRecoveryWords fails with account/code-taken if another person has the same passphrase, and with account/device-new
// if the requesting device has limited rights after a recent recovery.
func (r Recovery) setRecoveryWords(
	ctx context.Context, req *peoplev1.KeepWayBackRequest,
) (*peoplev1.KeepWayBackResponse, error) {
	if !valid.UUID(req.Account) || !valid.IsSHA256(req.Secret) {
		return nil, valid.ErrMalformed
	}

	wordsHash := r.hashRecoveryWords(req.Secret)
	return &peoplev1.KeepWayBackResponse{}, r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		limits, err := tx.Limits(req.RequestingDevice(), req.Account)
		if err != nil {
			return err
		}
		if limits.OnProbation {
			return decider.Refuse("account/device-new")
		}

		if err := tx.Exec(`DELETE FROM way_back WHERE account = ?`, req.Account); err != nil {
			return err
		}
		if err := requireUnusedWords(tx, wordsHash); err != nil {
			return err
		}
		if err := replaceCard(tx, req.Account, req.RequestingDevice()); err != nil {
			return err
		}
		err = tx.Inherit(req.Account, accountdb.DeviceHolder(req.RequestingDevice()), accountdb.HolderWords)
		if err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO way_back (account, secret, created) VALUES (?, ?, ?)`,
			req.Account, wordsHash, r.db.Now().Unix())
	})
}

// recover signs a returning person in on a new device. req.Secret is the hash of their recovery passphrase. If req.Icon
// is set, it is instead the hash of the secret in the URL of their home-screen shortcut. If no account matches, recover
// fails with account/words-unknown.
func (r Recovery) recover(ctx context.Context, req *peoplev1.ComeBackRequest) (*peoplev1.ComeBackResponse, error) {
	if !valid.IsSHA256(req.Secret) || !valid.IsSHA256(req.NewToken) {
		return nil, valid.ErrMalformed
	}
	if req.Icon {
		return r.signInByIcon(ctx, req)
	}

	client := accountdb.Client{NewToken: req.NewToken, Kind: req.Kind, Shared: req.Shared}
	wordsHash := r.hashRecoveryWords(req.Secret)
	if resp, err := r.signInByCard(ctx, wordsHash, req.Token, client); err != nil || resp != nil {
		return resp, err
	}

	return lookupByRecoveryWords.signIn(ctx, r.db, wordsHash, req.Token, client)
}

// dismissAdmission changes nothing if the device shows no such notice.
func (r Recovery) dismissAdmission(
	ctx context.Context, req *peoplev1.DismissRequest,
) (*peoplev1.DismissResponse, error) {
	return &peoplev1.DismissResponse{}, r.db.Write(ctx, func(tx accountdb.Conn) error {
		_, notices, err := tx.AdmissionNotices(req.Account, req.Here)
		if err != nil {
			return err
		}
		ended, err := tx.EvaluationNotices(req.Account, req.Here)

		isShown := slices.ContainsFunc(notices, func(notice *apiv1.Admission) bool { return notice.Id == req.Admission }) ||
			slices.ContainsFunc(ended, func(notice *apiv1.EndedEvaluation) bool { return notice.Id == req.Admission })
		if err != nil || !isShown {
			return err
		}
		return tx.Dismiss(req.Account, req.Here, req.Admission)
	})
}

// AddToView adds the account recovery state to a person's view of their own account. It sets these fields:
//   - Card, the personal card whose words the person has not replaced;
//   - AskedBack, the device's pending request to get an account back;
//   - HasWayBack, whether the account has a recovery passphrase;
//   - NewDevices, the devices that the person has not approved yet.
func (r Recovery) AddToView(conn accountdb.Conn, device string, view *apiv1.MeView) error {
	var err error
	view.AskedBack, err = r.ownRequest(conn, device)
	if err != nil {
		return err
	}
	if view.Account == "" {
		account, err := conn.KeptAccount(device)
		if err == nil && account != "" {
			view.NewDevices, err = devicesToApprove(conn, account, device)
		}
		return err
	}

	limits, err := conn.Limits(device, view.Account)
	if err != nil {
		return err
	}
	if view.Card, err = r.cardView(conn, view.Account, limits); err != nil {
		return err
	}
	if limits.OnProbation {
		// This device may not set recovery words. Claim that they exist, so that the page does not offer to set them.
		view.HasWayBack = true
		return nil
	}
	if view.HasWayBack, err = conn.Query(`SELECT 1 FROM way_back WHERE account = ?`, view.Account).
		Exists(); err != nil {
		return err
	}

	view.NewDevices, err = devicesToApprove(conn, view.Account, device)
	return err
}
