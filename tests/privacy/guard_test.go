package privacy

import (
	"fmt"
	"sync"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Tests of people who try to exceed their permissions, with all services running.

func countParallelResults(n int, do func(i int) string) map[string]int {
	var mu sync.Mutex
	var workers sync.WaitGroup
	results := map[string]int{}
	for i := range n {
		workers.Go(func() {
			result := do(i)
			mu.Lock()
			defer mu.Unlock()
			results[result]++
		})
	}

	workers.Wait()
	return results
}

func TestWrongCodeLimitHoldsForParallelTries(t *testing.T) {
	t.Parallel()
	server, _ := StartWithExample(t)
	const letters = "ABCDEFGHJKMNPQRSTUVWXYZ"

	got := countParallelResults(120, func(i int) string {
		wrong := "ZZZZ" + string(letters[i/len(letters)]) + string(letters[i%len(letters)])
		return server.Browser().Call(&apiv1.LookAtInvitationRequest{Secret: wrong}, &apiv1.InvitationView{})
	})
	// The limit may allow one more try meanwhile.
	if n := got["account/invitation-unknown"]; n < 10 || n > 11 || got["account/too-many-tries"] != 120-n {
		t.Errorf("results = %v, want 10 or 11 unknown invitations and too-many-tries for the rest", got)
	}
}

func TestInvitationForThreeAdmitsThree(t *testing.T) {
	t.Parallel()
	server, _ := StartWithExample(t)
	invitation := MustCallAs[apiv1.InvitationMade](server.Operator(), &apiv1.InviteRequest{
		Workspace: DSM, Initiative: Orari, Uses: 3,
	})

	got := countParallelResults(20, func(i int) string {
		return server.Browser().Call(&apiv1.EnterRequest{
			Secret: invitation.Secret, Name: fmt.Sprint("P", i), Constituency: "user", Id: NewID(),
		}, &apiv1.MeView{})
	})

	if got[""] != 3 || got["account/invitation-ended"] != 17 {
		t.Errorf("results = %v, want 3 entries and 17 times invitation-ended", got)
	}
}

// A facilitator of one initiative sets the grants of its members, but not those in other initiatives.
func TestFacilitatorCannotSetGrantsInOtherInitiatives(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	MustCallAs[commandv1.Receipt](giulia, &commandv1.OpenInitiative{
		Workspace: DSM, Initiative: "altro", Title: ClearText("Altro"),
	})
	departmentInvitation := MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
		Workspace: DSM, Grant: apiv1.Grant_GRANT_FACILITATE,
	})
	carla, bruno := server.Browser(), server.Browser()
	me := MustCallAs[apiv1.MeView](carla, &apiv1.EnterRequest{
		Secret: departmentInvitation.Secret, Name: "Carla", Id: NewID(),
	})
	bruno.Enter(giulia.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Bruno")

	revoke := &apiv1.SetGrantRequest{Workspace: DSM, Initiative: Orari, Account: me.Account}
	ExpectCode(t, "Bruno, of one initiative, shuts Carla out of all", bruno.Call(revoke, &apiv1.ListGrantsResponse{}),
		"account/grant-beyond-own")
	if m := MustCallAs[apiv1.MeView](carla, &apiv1.GetMeRequest{}).Memberships; len(m) != 1 ||
		m[0].Grant != apiv1.Grant_GRANT_FACILITATE {
		t.Errorf("Carla belongs to %v, want her one grant to facilitate", m)
	}

	MustCallAs[apiv1.ListGrantsResponse](giulia, revoke)
	if m := MustCallAs[apiv1.MeView](carla, &apiv1.GetMeRequest{}).Memberships; len(m) != 0 {
		t.Errorf("after Giulia removed her, Carla belongs to %v, want nothing", m)
	}
}

// The record names the person who enters a contribution for another participant. A person without a seat has no name
// there, so the server refuses that.
func TestPersonWithoutSeatCannotWriteForOthers(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	anna := server.Browser()
	p := anna.Enter(giulia.Invite(0).Secret, "Anna").Memberships[0].Participant
	session := Orari + ":oggi"

	MustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: DSM, Session: session, Title: ClearText("Oggi"),
	})
	MustCallAs[commandv1.Receipt](giulia, &commandv1.ProposeItem{
		Workspace: DSM, Item: Orari + ":nuovo", Title: ClearText("Nuovo"),
	})

	contribution := &commandv1.RecordContributions{Workspace: DSM, Item: Orari + ":nuovo", Session: session,
		Contributions: []*commandv1.Contribution{
			{By: p, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, Text: ClearText("Mai detto")},
		}}
	ExpectCode(t, "words of Anna by somebody without a seat", giulia.Call(contribution, &commandv1.Receipt{}),
		"gateway/without-seat")

	giuliaView := MustCallAs[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{
		Workspace: DSM, Initiative: Orari, Constituency: "professional",
	})
	seat := ""
	for _, m := range giuliaView.Memberships {
		seat += m.Participant
	}

	if code := giulia.Call(contribution, &commandv1.Receipt{}); code == "gateway/without-seat" || seat == "" {
		t.Errorf("with the seat %q: refusal %q, want a seat and no gateway/without-seat", seat, code)
	}
}
