package people_test

import (
	"testing"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func (d *testService) makeIcon(who *peoplev1.IdentifyResponse, secret string) bool {
	d.t.Helper()
	return must[*peoplev1.MakeIconResponse](d.t)(ask[peoplev1.MakeIconResponse](d, "make_icon",
		&peoplev1.MakeIconRequest{Account: who.Account, Device: who.Device, Secret: hash(secret)})).Made
}

// openIcon opens an icon. token is the content of its cookie, or "".
func (d *testService) openIcon(secret, token, newToken string) (*peoplev1.ComeBackResponse, error) {
	q := &peoplev1.ComeBackRequest{Icon: true, Secret: hash(secret), NewToken: hash(newToken), Kind: "phone"}
	if token != "" {
		q.Token = hash(token)
	}
	return ask[peoplev1.ComeBackResponse](d, "come_back", q)
}

func TestIcon_SignsInItsOwner(t *testing.T) {
	t.Parallel()

	d, giulia, dina := facilitatorAndParticipant(t, t.TempDir())
	if !d.makeIcon(dina, "icon") {
		t.Fatal("no icon is made on her own phone")
	}

	d.advanceClock(30 * 24 * time.Hour) // the next meeting
	must[*peoplev1.ComeBackResponse](t)(d.openIcon("icon", "", "app"))

	app := d.identify("app")
	if app.Account != dina.Account || app.Device == dina.Device ||
		app.Memberships[0].Participant != dina.Memberships[0].Participant {
		t.Fatalf("the icon of %v opens as %v", dina, app)
	}
	if news := d.me(dina.Device).Me.NewDevices; len(news) != 1 || news[0].Returned != apiv1.Returned_RETURNED_BY_ICON {
		t.Errorf("her browser is not asked whether the icon is hers: %v", news)
	}

	// iOS has deleted the cookie.
	must[*peoplev1.ComeBackResponse](t)(d.openIcon("icon", "", "again"))
	if again := d.identify("again"); again.Device != app.Device || d.identify("app").Account != "" {
		t.Errorf("the icon makes another device: %v", again)
	}

	// Another person is signed in there.
	if r := must[*peoplev1.ComeBackResponse](t)(d.openIcon(
		"icon", "token of Elena", "unused",
	)); r.Device != giulia.Device || r.TokenIsNew {
		t.Errorf("the icon signs out another person: %v", r)
	}

	// She signs the icon out from her browser.
	must[*peoplev1.SignOutResponse](t)(ask[peoplev1.SignOutResponse](
		d, "sign_out", &peoplev1.SignOutRequest{Account: dina.Account, Here: dina.Device, Device: app.Device},
	))
	_, err := d.openIcon("icon", "", "late")
	wantCode(t, err, "account/words-unknown")
}

func TestIcon_ExpiresUnusedAndNeedsAPersonalDevice(t *testing.T) {
	t.Parallel()
	d, _, dina := facilitatorAndParticipant(t, t.TempDir())
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Ugo", newToken: "tablet", shared: true}))

	if ugo := d.identify("tablet"); ugo.Account == "" || d.makeIcon(ugo, "of all") {
		t.Errorf("%v has an icon on a shared tablet", ugo)
	}

	d.makeIcon(dina, "forgotten")
	d.advanceClock(40 * 24 * time.Hour)
	_, err := d.openIcon("forgotten", "", "late")
	wantCode(t, err, "account/words-unknown")
}
