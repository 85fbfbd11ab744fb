package accounts_test

import (
	"strconv"
	"testing"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

// door is a group whose facilitator has made the invitation "sent".
type door struct {
	*Server
	elena, dina Person
	invitation  string
}

func openDoor(t *testing.T, grant apiv1.Grant, uses uint32) door {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	made := Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Account: elena.Account, Secret: Hash("sent"), Code: Hash("code sent"),
		Invitation: &apiv1.InviteRequest{Workspace: "dsm", Initiative: "orari", Grant: grant, Hours: 1, Uses: uses},
	})
	return door{s, elena, dina, made.Id}
}

// ask returns the device's request.
func (d door) ask(form EnterForm) *apiv1.AskedBack {
	form.Secret = "sent"
	return d.Me(d.Enter(form).Device).AskedBack
}

func (d door) admit(requests ...*apiv1.AskedBack) uint32 {
	answer := &apiv1.ConfirmReturnRequest{Workspace: "dsm", Initiative: "orari"}
	for _, request := range requests {
		answer.NewcomerIds = append(answer.NewcomerIds, request.GetNewcomerId())
	}

	resp, err := Call(d.Server, peoplecall.ConfirmRecovery, &peoplev1.ConfirmRequest{By: d.elena.Account, Said: answer})
	if err != nil {
		WantCode(d.T, err, "account/back-unknown")
	}
	return resp.GetAdmitted()
}

func (d door) waiting() int {
	return len(Must(d.Server, peoplecall.ListRecoveries, &peoplev1.ReturnsRequest{Workspace: "dsm", Initiative: "orari"}).Returns)
}

func TestNewcomerOutwaitsTheInvitation(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	request := d.ask(EnterForm{Name: "Nadia"})
	WantEqual(t, "account while she waits", d.Identify("Nadia").Account, "")

	d.AdvanceClock(2 * time.Hour)
	WantEqual(t, "admitted", d.admit(request), 1)
	WantEqual(t, "admitted by a second tap", d.admit(request), 0)
	WantEqual(t, "her groups", len(d.Identify("Nadia").Memberships), 1)
	WantEqual(t, "her device is on probation", d.Identify("Nadia").LetIn, false)
}

func TestSingleUseLinkAdmitsAtOnce(t *testing.T) {
	d := openDoor(t, TakePart, 1)
	WantEqual(t, "her groups", len(d.Join("sent", "Nadia").Memberships), 1)
}

func TestInvitationOfUnknownMakerWaits(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	d.Exec("accounts.db", `DELETE FROM invitation_giver`)
	WantEqual(t, "account", d.Join("link", "Nadia").Account, "")
}

func TestMemberWaitsOnlyForAHigherRight(t *testing.T) {
	d := openDoor(t, Facilitate, 0)
	WantEqual(t, "the facilitator's request", d.ask(EnterForm{Token: "Elena"}), nil)

	request := d.ask(EnterForm{Token: "Dina"})
	WantEqual(t, "right while she waits", d.Identify("Dina").Memberships[0].Grant, TakePart)
	d.admit(request)
	WantEqual(t, "right afterwards", d.Identify("Dina").Memberships[0].Grant, Facilitate)
	WantEqual(t, "her seat", Pseudonym(d.Identify("Dina")), Pseudonym(d.dina))
}

func TestAnswerIsForTheNameThatWasShown(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	shown := d.ask(EnterForm{Name: "Nadia"})
	d.ask(EnterForm{Name: "Ugo", Token: "Nadia"})
	WantEqual(t, "admitted", d.admit(shown), 0)
	WantEqual(t, "waiting", d.waiting(), 1)
}

func TestLostResponseLeavesOneRequest(t *testing.T) {
	d, id := openDoor(t, TakePart, 0), NewID()
	d.ask(EnterForm{Name: "Nadia", ID: id, NewToken: "lost"})
	d.ask(EnterForm{Name: "Nadia", ID: id})
	WantEqual(t, "waiting", d.waiting(), 1)
}

func TestAnotherWayInEndsTheWait(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	d.ask(EnterForm{Name: "Nadia"})
	d.Enter(EnterForm{Secret: "link", Name: "Nadia", Token: "Nadia"})
	WantEqual(t, "waiting", d.waiting(), 0)
}

func TestAdmissionKeepsTheLimitOfUses(t *testing.T) {
	d := openDoor(t, TakePart, 2)
	WantEqual(t, "admitted", d.admit(d.ask(EnterForm{Name: "A"}), d.ask(EnterForm{Name: "B"}), d.ask(EnterForm{Name: "C"})), 2)
	WantEqual(t, "the third is refused", d.Me(d.Identify("C").Device).AskedBack.GetRefused(), true)
}

func TestRevokingRefusesThoseWhoWait(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	request := d.ask(EnterForm{Name: "Nadia"})
	Must(d.Server, peoplecall.RevokeInvitation,
		&apiv1.RevokeInvitationRequest{Workspace: "dsm", Initiative: "orari", Id: d.invitation})
	WantEqual(t, "admitted", d.admit(request), 0)
}

func TestWithdrawnNewcomerIsNotLetIn(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	request := d.ask(EnterForm{Name: "Nadia"})
	Must(d.Server, peoplecall.RequestRecovery, &peoplev1.AskBackRequest{Token: Hash("Nadia"), Withdraw: true})
	WantEqual(t, "admitted", d.admit(request), 0)
}

func TestStrangersLeaveRoomForReturningMembers(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	for i := range 100 {
		d.ask(EnterForm{Name: "Stranger " + strconv.Itoa(i)})
	}
	WantCode(t, ErrorOf(d.TryEnter(EnterForm{Secret: "sent", Name: "One more"})), "account/back-full")

	Must(d.Server, peoplecall.RequestRecovery, &peoplev1.AskBackRequest{
		Invitation: &peoplev1.LookRequest{Secret: Hash("sent")}, Name: "Dina", NewToken: Hash("new phone"),
	})
}

func TestSeveralNewcomersWaitOnASharedDevice(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	nadia := d.ask(EnterForm{Name: "Nadia", NewToken: "tablet", Shared: true})
	ugo := d.ask(EnterForm{Name: "Ugo", Token: "tablet"})

	WantEqual(t, "admitted", d.admit(nadia, ugo), 2)
	tablet := d.Me(d.Identify("tablet").Device)
	WantLen(t, "people of the tablet", tablet.People, 2)
	WantEqual(t, "person at the tablet", tablet.Name, "Ugo")
}

func TestInvitationToADepartmentAdmitsOnePerson(t *testing.T) {
	d := openDoor(t, TakePart, 0)
	invite := func(secret string, grant apiv1.Grant, uses uint32) error {
		return Try(d.Server, peoplecall.Invite, &peoplev1.InviteRequest{
			Account: d.Identify("Giulia").Account, Secret: Hash(secret), Code: Hash("code " + secret),
			Invitation: &apiv1.InviteRequest{Workspace: "dsm", Grant: grant, Hours: 1, Uses: uses},
		})
	}
	wantOneUse := func(secret string, first EnterForm) {
		first.Secret = secret
		d.Enter(first)
		WantCode(t, ErrorOf(d.TryEnter(EnterForm{Secret: secret, Name: "Stranger"})), "account/invitation-ended")
	}

	WantCode(t, invite("several", Read, 2), "account/invitation-for-one")
	NoError(t, invite("unlimited", Read, 0))
	wantOneUse("unlimited", EnterForm{Name: "Eva"})
	NoError(t, invite("promotion", Administer, 1))
	wantOneUse("promotion", EnterForm{Token: "Eva"})

	NoError(t, invite("earlier", Read, 0))
	d.Invite("the operator's", Read, "", 0)
	d.Stop()
	d.Exec("accounts.db", `UPDATE invitation SET uses = 0 WHERE secret = ?`, Hash("earlier"))
	d.Restart()
	wantOneUse("earlier", EnterForm{Name: "Rita"})
	d.Join("the operator's", "Ada")
	d.Join("the operator's", "Bruno")
}
