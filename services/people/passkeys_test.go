package people_test

import (
	"testing"
	"time"

	"github.com/descope/virtualwebauthn"
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const passkeyOrigin = "https://tavolo.example.it"

var passkeySite = virtualwebauthn.RelyingParty{Name: "Tavolo", ID: "tavolo.example.it", Origin: passkeyOrigin}

// keyHolder is a person with an authenticator, such as a phone.
type keyHolder struct {
	d             *testService
	who           *peoplev1.IdentifyResponse
	authenticator virtualwebauthn.Authenticator
	key           virtualwebauthn.Credential
}

func (d *testService) withAuthenticator(token string) *keyHolder {
	h := &keyHolder{d, d.identify(token), virtualwebauthn.NewAuthenticator(), virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)}
	h.authenticator.Options.UserHandle = []byte(h.who.Account)
	h.authenticator.AddCredential(h.key)
	return h
}

// answer begins the use of a passkey, and returns what a browser on a page of origin would send.
func (h *keyHolder) answer(use apiv1.PasskeyUse, origin string) (string, error) {
	challenge, err := ask[apiv1.PasskeyChallenge](h.d, "ask_passkey", &peoplev1.AskPasskeyRequest{
		Account: h.who.Account, Here: h.who.Device, Use: use, Origin: origin,
	})
	if err != nil {
		return "", err
	}

	if use == apiv1.PasskeyUse_PASSKEY_USE_CREATE {
		options := must[*virtualwebauthn.AttestationOptions](h.d.t)(virtualwebauthn.ParseAttestationOptions(challenge.Options))
		return virtualwebauthn.CreateAttestationResponse(passkeySite, h.authenticator, h.key, *options), nil
	}

	options := must[*virtualwebauthn.AssertionOptions](h.d.t)(virtualwebauthn.ParseAssertionOptions(challenge.Options))
	return virtualwebauthn.CreateAssertionResponse(passkeySite, h.authenticator, h.key, *options), nil
}

func (h *keyHolder) send(credential, newToken string) (*peoplev1.ComeBackResponse, error) {
	return ask[peoplev1.ComeBackResponse](h.d, "use_passkey", &peoplev1.UsePasskeyRequest{
		Said: &apiv1.UsePasskeyRequest{Credential: credential}, Account: h.who.Account, Here: h.who.Device,
		Origin: passkeyOrigin, Kind: "phone", NewToken: hash(newToken),
	})
}

func (h *keyHolder) use(use apiv1.PasskeyUse, newToken string) error {
	credential, err := h.answer(use, passkeyOrigin)
	if err == nil {
		_, err = h.send(credential, newToken)
	}
	return err
}

func (h *keyHolder) check(workspace string, set *bool) error {
	_, err := ask[peoplev1.CheckPasskeyResponse](h.d, "check_passkey", &peoplev1.CheckPasskeyRequest{
		Account: h.who.Account, Here: h.who.Device, Workspace: workspace, Required: set,
	})
	return err
}

func TestAPasskeyIsAskedForOnEachDeviceAndAgain(t *testing.T) {
	t.Parallel()

	d, _, _ := facilitatorAndParticipant(t, t.TempDir())
	giulia := d.withAuthenticator("token of Giulia")
	if err := giulia.check("dsm", nil); err != nil {
		t.Errorf("without a passkey everything works as before: %v", err)
	}

	wantCode(t, giulia.use(apiv1.PasskeyUse_PASSKEY_USE_CONFIRM, "-"), "account/passkey-missing")
	if err := giulia.use(apiv1.PasskeyUse_PASSKEY_USE_CREATE, "-"); err != nil {
		t.Fatal(err)
	}
	if err := giulia.check("dsm", nil); err != nil {
		t.Errorf("just created: %v", err)
	}

	d.advanceClock(11 * time.Minute)
	wantCode(t, giulia.check("dsm", nil), "account/passkey-needed")
	_, err := giulia.answer(apiv1.PasskeyUse_PASSKEY_USE_CREATE, passkeyOrigin)
	wantCode(t, err, "account/passkey-needed") // a copied cookie cannot add one
	credential := must[string](t)(giulia.answer(apiv1.PasskeyUse_PASSKEY_USE_CONFIRM, passkeyOrigin))
	must[*peoplev1.ComeBackResponse](t)(giulia.send(credential, "-"))

	if err := giulia.check("dsm", nil); err != nil {
		t.Errorf("confirmed: %v", err)
	}

	_, err = giulia.send(credential, "-")
	wantCode(t, err, "account/wrong-passkey") // the same answer twice

	// On another phone the passkey signs her in. The old phone is lost, and can do nothing that needs it.
	other := *giulia
	other.who = &peoplev1.IdentifyResponse{}
	if err := other.use(apiv1.PasskeyUse_PASSKEY_USE_SIGN_IN, "second phone"); err != nil {
		t.Fatal(err)
	}
	if other.who = d.identify("second phone"); other.who.Account != giulia.who.Account {
		t.Fatalf("signed in as %v", other.who)
	}
	if err := other.check("dsm", nil); err != nil {
		t.Errorf("signed in with the passkey: %v", err)
	}

	d.advanceClock(11 * time.Minute)
	wantCode(t, giulia.check("dsm", nil), "account/passkey-needed")
}

func TestAWorkspaceCanRequirePasskeys(t *testing.T) {
	t.Parallel()

	d, _, _ := facilitatorAndParticipant(t, t.TempDir())
	giulia, elena := d.withAuthenticator("token of Giulia"), d.withAuthenticator("token of Elena")
	wantCode(t, giulia.check("dsm", proto.Bool(true)), "account/passkey-missing") // she would lock herself out

	if err := giulia.use(apiv1.PasskeyUse_PASSKEY_USE_CREATE, "-"); err != nil {
		t.Fatal(err)
	}
	if err := giulia.check("dsm", proto.Bool(true)); err != nil {
		t.Fatal(err)
	}

	wantCode(t, elena.check("dsm", nil), "account/passkey-missing")
	if err := elena.check("another", nil); err != nil {
		t.Errorf("another workspace: %v", err)
	}

	wantCode(t, elena.check("dsm", proto.Bool(false)), "account/passkey-missing")
}

func TestAPasskeyIsValidForItsPageAndPersonOnly(t *testing.T) {
	t.Parallel()

	d, _, _ := facilitatorAndParticipant(t, t.TempDir())
	giulia, elena := d.withAuthenticator("token of Giulia"), d.withAuthenticator("token of Elena")
	for _, h := range []*keyHolder{giulia, elena} {
		if err := h.use(apiv1.PasskeyUse_PASSKEY_USE_CREATE, "-"); err != nil {
			t.Fatal(err)
		}
	}

	_, err := giulia.answer(apiv1.PasskeyUse_PASSKEY_USE_CONFIRM, "http://192.168.1.20:8420")
	wantCode(t, err, "account/no-passkeys-here")
	forAnotherPage := must[string](t)(giulia.answer(apiv1.PasskeyUse_PASSKEY_USE_CONFIRM, "https://elsewhere.example.it"))
	_, err = giulia.send(forAnotherPage, "-")
	wantCode(t, err, "account/wrong-passkey")
	ofGiulia := must[string](t)(giulia.answer(apiv1.PasskeyUse_PASSKEY_USE_CONFIRM, passkeyOrigin))
	_, err = elena.send(ofGiulia, "-")
	wantCode(t, err, "account/wrong-passkey")
	late := must[string](t)(giulia.answer(apiv1.PasskeyUse_PASSKEY_USE_CONFIRM, passkeyOrigin))
	d.advanceClock(6 * time.Minute)
	_, err = giulia.send(late, "-")
	wantCode(t, err, "account/wrong-passkey")
}
