package signin_test

import (
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func createIcon(s *Server, person Person, secret string) (created bool) {
	s.T.Helper()
	req := &peoplev1.MakeIconRequest{Account: person.Account, Device: person.Device, Secret: Hash(secret)}
	return Must(s, peoplecall.MakeIcon, req).Made
}

// openIcon opens an icon. token is the content of its cookie, or "".
func openIcon(s *Server, secret, token, newToken string) (*peoplev1.ComeBackResponse, error) {
	return Call(s, peoplecall.Recover, &peoplev1.ComeBackRequest{
		Icon: true, Secret: Hash(secret), Token: Hash(token), NewToken: Hash(newToken), Kind: "phone",
	})
}

func TestIcon_SignsInItsOwner(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	WantEqual(t, "icon is created on a personal device", createIcon(s, dina, "icon"), true)

	s.AdvanceClock(30 * Day) // the next meeting
	OK(openIcon(s, "icon", "", "app"))(t)
	app := wantSecondDevice(s, "app", dina)
	wantAskedAbout(s, dina, app.Device, apiv1.Returned_RETURNED_BY_ICON)

	// iOS has deleted the cookie.
	OK(openIcon(s, "icon", "", "again"))(t)
	WantEqual(t, "device of the new cookie", s.Identify("again").Device, app.Device)
	WantEqual(t, "account of the deleted cookie", s.Identify("app").Account, "")

	WantEqual(t, "icon where another person is signed in", OK(openIcon(s, "icon", "Elena", "unused"))(t),
		&peoplev1.ComeBackResponse{Device: elena.Device})

	// She signs the icon out from her browser.
	OK(s.SignOut(dina, app.Device))(t)
	WantCode(t, ErrorOf(openIcon(s, "icon", "", "late")), "account/words-unknown")
}

func TestIcon_ExpiresUnusedAndNeedsAPersonalDevice(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)

	s.Enter(EnterForm{Secret: "link", Name: "Ugo", Shared: true})
	WantEqual(t, "icon is created on a shared device", createIcon(s, s.Identify("Ugo"), "shared"), false)

	createIcon(s, dina, "unused")
	s.AdvanceClock(40 * Day)
	WantCode(t, ErrorOf(openIcon(s, "unused", "", "late")), "account/words-unknown")
}
