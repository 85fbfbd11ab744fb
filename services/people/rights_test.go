package people_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// inviteUntil invites into the whole department, with a last day in so many days.
func (d *testService) inviteUntil(secret string, grant apiv1.Grant, days int) error {
	_, err := ask[peoplev1.InviteResponse](d, "invite", &peoplev1.InviteRequest{
		Secret: hash(secret), Code: hash("code " + secret), Invitation: &apiv1.InviteRequest{
			Workspace: "dsm", Grant: grant, Hours: 168, RightEndsAt: timestamppb.New(d.now.AddDate(0, 0, days)),
		},
	})
	return err
}

func TestRightsEndAndAreWithdrawn(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	wantCode(t, d.inviteUntil("late", apiv1.Grant_GRANT_READ, 800), "account/last-day")
	ids := map[string]string{}
	d.invite("lead", facilitate, "orari", 0)
	d.invite("endless", administer, "", 0)

	for _, e := range []struct {
		name, secret string
		grant        apiv1.Grant
		days         int
	}{{"Ada", "endless", 0, 0}, {"Bruno", "b", administer, 10}, {"Rita", "r", apiv1.Grant_GRANT_READ, 10}, {"Elena", "lead", 0, 0}} {
		if e.days > 0 {
			if err := d.inviteUntil(e.secret, e.grant, e.days); err != nil {
				t.Fatal(err)
			}
		}
		must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: e.secret, name: e.name, newToken: e.name}))
		ids[e.name] = d.identify(e.name).Account
	}

	must[*peoplev1.RightUsedResponse](t)(ask[peoplev1.RightUsedResponse](d, "right_used", &peoplev1.RightUsedRequest{
		Account: ids["Rita"], Workspace: "dsm",
	}))
	begun := d.now

	want := func(verb string, q proto.Message, lines ...string) {
		t.Helper()
		all := must[*apiv1.ListRightsResponse](t)(ask[apiv1.ListRightsResponse](d, verb, q))
		var got []string
		for _, r := range all.Rights {
			line := r.Name + " " + r.Initiative + " " + r.UsedOn
			if r.EndsAt != nil {
				line += fmt.Sprint(" +", int(r.EndsAt.AsTime().Sub(begun)/(24*time.Hour)))
			}
			got = append(got, line)
		}

		if fmt.Sprint(got) != fmt.Sprint(lines) {
			t.Errorf("%s: %q, want %q", verb, got, lines)
		}
	}

	list := &apiv1.ListRightsRequest{Workspace: "dsm"}
	want("rights", list, "Giulia  ", "Ada  ", "Bruno   +10", "Rita  2026-03-05 +10", "Elena orari ")
	want("renew_right", &apiv1.RenewRightRequest{
		Workspace: "dsm", Account: ids["Rita"], EndsAt: timestamppb.New(begun.AddDate(0, 0, 40)),
	}, "Giulia  ", "Ada  ", "Bruno   +10", "Rita  2026-03-05 +40", "Elena orari ")

	discardAnnouncements(t, d)
	d.advanceClock(10 * 24 * time.Hour)
	want("rights", list, "Giulia  ", "Ada  ", "Rita  2026-03-05 +40", "Elena orari ")

	bruno := d.identify("Bruno")
	if m, err := d.nextLeft(); err != nil || m.Subject != "left."+bruno.Device || len(bruno.Memberships) > 0 {
		t.Errorf("after his last day Bruno has %v; announced %v, %v", bruno.Memberships, m, err)
	}

	for range 2 {
		want("withdraw_right", &apiv1.WithdrawRightRequest{Workspace: "dsm", Account: ids["Rita"]},
			"Giulia  ", "Ada  ", "Elena orari ")
	}

	rita := d.identify("Rita")
	if m, err := d.nextLeft(); err != nil || m.Subject != "left."+rita.Device || len(rita.Memberships) > 0 {
		t.Errorf("Rita still has %v; announced %v, %v", rita.Memberships, m, err)
	}

	_, err := d.enter(entry{secret: "r", token: "Rita"})
	wantCode(t, err, "account/invitation-ended") // the same link does not give the right back

	if err := d.inviteUntil("again", apiv1.Grant_GRANT_READ, 5); err != nil {
		t.Fatal(err)
	}

	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "again", token: "Rita"}))
	want("withdraw_right", &apiv1.WithdrawRightRequest{Workspace: "dsm", Initiative: "orari", Account: ids["Elena"]},
		"Giulia  ", "Ada  ", "Rita   +15")

	if m := d.identify("Elena").Memberships; len(m) != 1 || m[0].Grant != takePart {
		t.Errorf("Elena has %v, and should still take part", m)
	}
}

func TestSignInsAreLoggedWithoutNames(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	_, err := d.enter(entry{secret: "wrong", name: "Anna"})
	wantCode(t, err, "account/invitation-unknown")
	d.stop()
	logged := d.log.String()

	for _, want := range []string{"event=enter result=done", "event=enter result=account/invitation-unknown"} {
		if strings.Count(logged, want) != 1 {
			t.Errorf("want one line with %s: %s", want, logged)
		}
	}

	if strings.Contains(logged, "Giulia") || strings.Contains(logged, "Anna") {
		t.Errorf("the log has a name: %s", logged)
	}
}
