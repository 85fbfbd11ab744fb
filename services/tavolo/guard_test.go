package main

import (
	"fmt"
	"sync"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Tests of people who try to exceed their permissions, with all services running.

// countParallelResults runs do n times in parallel and counts the results.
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
	server, _ := startWithExample(t)
	const letters = "ABCDEFGHJKMNPQRSTUVWXYZ"

	got := countParallelResults(120, func(i int) string {
		wrong := "ZZZZ" + string(letters[i/len(letters)]) + string(letters[i%len(letters)])
		return server.browser().call(&apiv1.LookAtInvitationRequest{Secret: wrong}, &apiv1.InvitationView{})
	})
	// The limit may allow one more try meanwhile.
	if n := got["account/invitation-unknown"]; n < 10 || n > 11 || got["account/too-many-tries"] != 120-n {
		t.Errorf("results = %v, want 10 or 11 unknown invitations and too-many-tries for the rest", got)
	}
}

func TestInvitationForThreeAdmitsThree(t *testing.T) {
	t.Parallel()
	server, giulia := startWithExample(t)
	invitation := mustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
		Workspace: dsm, Initiative: orari, Uses: 3,
	})

	got := countParallelResults(20, func(i int) string {
		return server.browser().call(&apiv1.EnterRequest{
			Secret: invitation.Secret, Name: fmt.Sprint("P", i), Constituency: "user", Id: newID(),
		}, &apiv1.MeView{})
	})

	if got[""] != 3 || got["account/invitation-ended"] != 17 {
		t.Errorf("results = %v, want 3 entries and 17 times invitation-ended", got)
	}
}

// A facilitator of one initiative sets the grants of its members, but not those in other initiatives.
func TestFacilitatorCannotSetGrantsInOtherInitiatives(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	mustCallAs[commandv1.Receipt](giulia, &commandv1.OpenInitiative{
		Workspace: dsm, Initiative: "altro", Title: clearText("Altro"),
	})
	departmentInvitation := mustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
		Workspace: dsm, Grant: apiv1.Grant_GRANT_FACILITATE,
	})
	carla, bruno := server.browser(), server.browser()
	me := mustCallAs[apiv1.MeView](carla, &apiv1.EnterRequest{
		Secret: departmentInvitation.Secret, Name: "Carla", Id: newID(),
	})
	bruno.enter(giulia.invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Bruno")

	revoke := &apiv1.SetGrantRequest{Workspace: dsm, Initiative: orari, Account: me.Account}
	expectCode(t, "Bruno, of one initiative, shuts Carla out of all", bruno.call(revoke, &apiv1.ListGrantsResponse{}),
		"account/grant-beyond-own")
	if m := mustCallAs[apiv1.MeView](carla, &apiv1.GetMeRequest{}).Memberships; len(m) != 1 ||
		m[0].Grant != apiv1.Grant_GRANT_FACILITATE {
		t.Errorf("Carla belongs to %v, want her one grant to facilitate", m)
	}

	mustCallAs[apiv1.ListGrantsResponse](giulia, revoke)
	if m := mustCallAs[apiv1.MeView](carla, &apiv1.GetMeRequest{}).Memberships; len(m) != 0 {
		t.Errorf("after Giulia removed her, Carla belongs to %v, want nothing", m)
	}
}

// The record names the person who enters a contribution for another participant. A person without a seat has no name
// there, so the server refuses that.
func TestPersonWithoutSeatCannotWriteForOthers(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	anna := server.browser()
	p := anna.enter(giulia.invite(0).Secret, "Anna").Memberships[0].Participant
	session := orari + ":oggi"

	mustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
		Workspace: dsm, Session: session, Title: clearText("Oggi"),
	})
	mustCallAs[commandv1.Receipt](giulia, &commandv1.ProposeItem{
		Workspace: dsm, Item: orari + ":nuovo", Title: clearText("Nuovo"),
	})

	contribution := &commandv1.RecordContributions{Workspace: dsm, Item: orari + ":nuovo", Session: session,
		Contributions: []*commandv1.Contribution{
			{By: p, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, Text: clearText("Mai detto")},
		}}
	expectCode(t, "words of Anna by somebody without a seat", giulia.call(contribution, &commandv1.Receipt{}),
		"gateway/without-seat")

	giuliaView := mustCallAs[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{
		Workspace: dsm, Initiative: orari, Constituency: "professional",
	})
	seat := ""
	for _, m := range giuliaView.Memberships {
		seat += m.Participant
	}

	if code := giulia.call(contribution, &commandv1.Receipt{}); code == "gateway/without-seat" || seat == "" {
		t.Errorf("with the seat %q: refusal %q, want a seat and no gateway/without-seat", seat, code)
	}
}
