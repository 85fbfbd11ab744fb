package signin_test

import (
	"errors"
	"testing"
	"time"

	"github.com/descope/virtualwebauthn"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

const (
	origin = "https://tavolo.example.it"

	toCreate  = apiv1.PasskeyUse_PASSKEY_USE_CREATE
	toConfirm = apiv1.PasskeyUse_PASSKEY_USE_CONFIRM
	toSignIn  = apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN
)

var site = virtualwebauthn.RelyingParty{Name: "Tavolo", ID: "tavolo.example.it", Origin: origin}

// keyHolder is a person with an authenticator, such as a phone.
type keyHolder struct {
	s             *Server
	person        Person
	authenticator virtualwebauthn.Authenticator
	key           virtualwebauthn.Credential
}

func newKeyHolder(s *Server, token string) keyHolder {
	key := virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)
	h := keyHolder{s, s.Identify(token), virtualwebauthn.NewAuthenticator(), key}
	h.authenticator.Options.UserHandle = []byte(h.person.Account)
	h.authenticator.AddCredential(key)
	return h
}

// sign requests a challenge for a page of pageOrigin, and returns the authenticator's response to it.
func (h keyHolder) sign(purpose apiv1.PasskeyUse, pageOrigin string) (credential string, err error) {
	challenge, err := Call(h.s, peoplecall.BeginPasskey,
		&peoplev1.AskPasskeyRequest{Account: h.person.Account, Here: h.person.Device, Use: purpose, Origin: pageOrigin})
	if err != nil {
		return "", err
	}

	if purpose == toCreate {
		options := OK(virtualwebauthn.ParseAttestationOptions(challenge.Options))(h.s.T)
		return virtualwebauthn.CreateAttestationResponse(site, h.authenticator, h.key, *options), nil
	}

	options := OK(virtualwebauthn.ParseAssertionOptions(challenge.Options))(h.s.T)
	return virtualwebauthn.CreateAssertionResponse(site, h.authenticator, h.key, *options), nil
}

// send sends a response of the authenticator. A new device gets the token "second phone".
func (h keyHolder) send(credential string) error {
	return Try(h.s, peoplecall.UsePasskey, &peoplev1.UsePasskeyRequest{
		Said: &apiv1.UsePasskeyRequest{Credential: credential}, Account: h.person.Account, Here: h.person.Device,
		Origin: origin, Kind: "phone", NewToken: Hash("second phone"),
	})
}

func (h keyHolder) use(purpose apiv1.PasskeyUse) error {
	credential, err := h.sign(purpose, origin)
	if err != nil {
		return err
	}
	return h.send(credential)
}

// check asks whether an action in a workspace is allowed, and sets the workspace's rule unless require is nil.
func (h keyHolder) check(workspace string, require *bool) error {
	return Try(h.s, peoplecall.CheckPasskey, &peoplev1.CheckPasskeyRequest{
		Account: h.person.Account, Here: h.person.Device, Workspace: workspace, Required: require,
	})
}

func TestAPasskeyIsAskedForOnEachDeviceAndAgain(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	giulia := newKeyHolder(s, "Giulia")
	NoError(t, giulia.check("dsm", nil)) // a person without a passkey needs none
	WantCode(t, giulia.use(toConfirm), "account/passkey-missing")

	NoError(t, giulia.use(toCreate))
	NoError(t, giulia.check("dsm", nil))

	s.AdvanceClock(11 * time.Minute)
	WantCode(t, giulia.check("dsm", nil), "account/passkey-needed")
	WantCode(t, ErrorOf(giulia.sign(toCreate, origin)), "account/passkey-needed") // a copied cookie cannot add one

	credential := OK(giulia.sign(toConfirm, origin))(t)
	NoError(t, giulia.send(credential))
	NoError(t, giulia.check("dsm", nil))
	WantCode(t, giulia.send(credential), "account/wrong-passkey") // the same response twice

	// On another phone the passkey signs her in. The old phone is lost, and can do nothing that needs it.
	secondPhone := giulia
	secondPhone.person = &peoplev1.IdentifyResponse{}
	NoError(t, secondPhone.use(toSignIn))
	secondPhone.person = wantSecondDevice(s, "second phone", giulia.person)
	NoError(t, secondPhone.check("dsm", nil))

	s.AdvanceClock(11 * time.Minute)
	WantCode(t, giulia.check("dsm", nil), "account/passkey-needed")
}

func TestAWorkspaceCanRequirePasskeys(t *testing.T) {
	t.Parallel()
	s, _, _ := StartWithGroup(t)
	giulia, elena := newKeyHolder(s, "Giulia"), newKeyHolder(s, "Elena")
	WantCode(t, giulia.check("dsm", new(true)), "account/passkey-missing") // she would lock herself out

	NoError(t, giulia.use(toCreate))
	NoError(t, giulia.check("dsm", new(true)))

	WantCode(t, elena.check("dsm", nil), "account/passkey-missing")
	NoError(t, elena.check("another", nil))
	WantCode(t, elena.check("dsm", new(false)), "account/passkey-missing")
}

func TestAPasskeyIsValidForItsPageAndPersonOnly(t *testing.T) {
	t.Parallel()
	s, _, _ := StartWithGroup(t)
	giulia, elena := newKeyHolder(s, "Giulia"), newKeyHolder(s, "Elena")
	NoError(t, errors.Join(giulia.use(toCreate), elena.use(toCreate)))

	WantCode(t, ErrorOf(giulia.sign(toConfirm, "http://192.168.1.20:8420")), "account/no-passkeys-here")
	WantCode(t, ErrorOf(giulia.sign(toConfirm, "http://tavolo.example.it")), "account/no-passkeys-here")
	WantCode(t, giulia.send(OK(giulia.sign(toConfirm, "https://elsewhere.example.it"))(t)), "account/wrong-passkey")
	WantCode(t, elena.send(OK(giulia.sign(toConfirm, origin))(t)), "account/wrong-passkey")

	late := OK(giulia.sign(toConfirm, origin))(t)
	s.AdvanceClock(6 * time.Minute)
	WantCode(t, giulia.send(late), "account/wrong-passkey")
}

func TestAPasskeyMayChangeItsBackupEligibility(t *testing.T) {
	t.Parallel()

	for _, wasEligible := range []bool{false, true} {
		s := StartWithLink(t)
		giulia := newKeyHolder(s, "Giulia")
		giulia.authenticator.Options.BackupEligible = wasEligible
		NoError(t, giulia.use(toCreate))

		giulia.authenticator.Options.BackupEligible = !wasEligible
		secondPhone := giulia
		secondPhone.person = &peoplev1.IdentifyResponse{}

		forged := secondPhone
		forged.key.Key = virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2).Key
		WantCode(t, forged.use(toSignIn), "account/wrong-passkey")

		contradictory := secondPhone // backed up, although it cannot be
		contradictory.authenticator.Options.BackupEligible, contradictory.authenticator.Options.BackupState = false, true
		WantCode(t, contradictory.use(toSignIn), "account/wrong-passkey")

		NoError(t, secondPhone.use(toSignIn))
		wantSecondDevice(s, "second phone", giulia.person)

		giulia.authenticator.Options.BackupEligible = wasEligible
		NoError(t, giulia.use(toConfirm))
	}
}
