package access

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestEachKindOfCallerHasItsRights(t *testing.T) {
	t.Parallel()

	manages := func(scope string) func(Caller) bool {
		return func(c Caller) bool { return c.ManagesScope(parse[*feedv1.FeedScope](t, scope)) }
	}
	const ours, theirs = `places: {workspace: "dsm" initiative: "orari"}`, `places: {workspace: "dsm" initiative: "cucina"}`

	for _, test := range []struct {
		statement string
		want      kinds
		holds     func(Caller) bool
	}{
		{"is signed in", ^(thePublic | anAssociation), Caller.Authenticated},
		{"facilitates the group", facilitators, func(c Caller) bool { return c.Facilitates(ourGroup) }},
		{"evaluates the group", evaluators, func(c Caller) bool { return c.Evaluates(ourGroup) }},
		{"evaluates the department", evaluators, func(c Caller) bool { return c.Evaluates(department) }},
		{"does more than read", seatedMembers | facilitators, func(c Caller) bool { return !c.Audience(ourGroup).IsReadOnly }},
		{"has a seat", seatedMembers | aFacilitator, func(c Caller) bool { return c.ParticipantIn(ourGroup) == "me" }},
		{"administers the department", administrators, func(c Caller) bool { return c.AdministersWorkspace("dsm") }},
		{"administers another department", serverWide, func(c Caller) bool { return c.AdministersWorkspace("sud") }},
		{"adds the departments of other servers", administrators | anEvaluator, Caller.ManagesReceivedFiles},
		{"manages the group's feed", facilitators, manages(ours)},
		{"manages a feed of two groups", administrators, manages(ours + theirs)},
		{"manages the department's feed", administrators, manages(`places: {workspace: "dsm"}`)},
		{"manages a feed of everything", serverWide, manages("")},
	} {
		checkWho(t, test.statement, test.want, func(kind kinds) bool { return test.holds(kind.caller()) })
	}

	if personWith(rightIn(department, mayFacilitate)).ManagesReceivedFiles() {
		t.Error("a person who leads all groups adds the departments of other servers, want only evaluators and administrators")
	}
}

func TestRecordNamesInWhichCapacitySomeoneActed(t *testing.T) {
	t.Parallel()

	withCard := aMember.caller()
	withCard.HoldsCard = true
	for want, caller := range map[string]Caller{
		`capacity: CAPACITY_PARTICIPANT participant: "me"`:               aMember.caller(),
		`capacity: CAPACITY_PARTICIPANT participant: "me" by_card: true`: withCard,
		`capacity: CAPACITY_FACILITATOR participant: "me"`:               aFacilitator.caller(),
		`capacity: CAPACITY_FACILITATOR`:                                 anAdministrator.caller(),
		`capacity: CAPACITY_OPERATOR`:                                    theOperator.caller(),
		`capacity: CAPACITY_FACILITATOR token: "token"`:                  aFacilitatingProgram.caller(),
	} {
		checkMessage(t, "actor", caller.Actor(ourGroup), want)
	}
}

// A live page closes when its caller is no longer equal to the one who opened it.
func TestAnyChangeOfRightsMakesAnotherCaller(t *testing.T) {
	t.Parallel()

	before := personWith(seatIn(ourGroup, mayFacilitate))
	if !before.Equal(personWith(seatIn(ourGroup, mayFacilitate))) {
		t.Error("an unchanged caller is not equal to herself")
	}

	for name, change := range map[string]func(*Caller){
		"a sign-out":         func(c *Caller) { c.Account = "" },
		"another device":     func(c *Caller) { c.Device = "laptop" },
		"a token":            func(c *Caller) { c.APITokenID = "token" },
		"the operator":       func(c *Caller) { c.Operator = true },
		"the administration": func(c *Caller) { c.Administers = true },
		"a withdrawn right":  func(c *Caller) { c.Memberships = nil },
		"a lower right":      func(c *Caller) { c.Memberships = []*apiv1.Membership{seatIn(ourGroup, mayTakePart)} },
	} {
		after := before
		if change(&after); before.Equal(after) {
			t.Errorf("after %s the caller is equal, want another one", name)
		}
	}
}

func TestPermit_AdmitsEachKindAsFarAsDeclared(t *testing.T) {
	t.Parallel()

	twoGroups := &apiv1.ListRolesRequest{Workspace: "dsm", Initiative: "orari", Decision: "cucina:s:d"}
	for _, test := range []struct {
		statement string
		method    Method
		want      kinds
	}{
		{"calls a public method", Method{allowsAnonymous: true}, ^nobody},
		{"reads", Method{Grant: mayRead}, readers | aGroupsReadToken},
		{"takes part", Method{Grant: mayTakePart}, seatedMembers | facilitators},
		{"leads", Method{Grant: mayFacilitate}, aStandIn | facilitators},
		{"administers", Method{Grant: mayAdminister}, administrators},
		{"manages a subscription", Method{Grant: mayAdminister, AllowsSubscriber: true}, administrators | anAssociation},
		{"names a group without need", Method{Grant: mayFacilitate, NeedsNoTarget: true}, aStandIn | facilitators},
	} {
		checkWho(t, test.statement, test.want, func(kind kinds) bool {
			return kind.request(&test.method, aboutOurGroup()).Permit() == nil
		})
	}

	checkWho(t, "reads two groups at once", administrators|evaluators, func(kind kinds) bool {
		return kind.request(&Method{Grant: mayRead}, twoGroups).Permit() == nil
	})
	checkRefusal(t, "the public", thePublic.request(&Method{Grant: mayRead}, twoGroups).Permit(), "account/signed-out")
	checkRefusal(t, "a member", aMember.request(&Method{Grant: mayRead}, twoGroups).Permit(), "gateway/not-permitted")
}

func TestReaderOfTwoGroupsGetsTheLowerLevel(t *testing.T) {
	t.Parallel()

	leads, evaluates := seatIn(ourGroup, mayFacilitate), rightIn(department, mayRead)
	for name, test := range map[string]struct {
		caller Caller
		want   Audience
	}{
		"facilitates both":         {personWith(leads, seatIn(otherGroup, mayFacilitate)), Audience{Facilitates: true}},
		"takes part in the other":  {personWith(leads, seatIn(otherGroup, mayTakePart)), Audience{}},
		"was invited to the other": {personWith(leads, rightIn(otherGroup, mayRead)), Audience{IsReadOnly: true}},
		"evaluates the other":      {personWith(leads, evaluates), Audience{IsEvaluator: true, IsReadOnly: true}},
	} {
		for _, request := range []*apiv1.ListRolesRequest{
			{Workspace: "dsm", Initiative: "orari", Decision: "cucina:s:d"},
			{Workspace: "dsm", Initiative: "cucina", Decision: "orari:s:d"},
		} {
			if got := NewRequest(test.caller, nil, request).Reader().Audience; got != test.want {
				t.Errorf("a facilitator who %s reads {%v} as %+v, want %+v", name, request, got, test.want)
			}
		}
	}
}
