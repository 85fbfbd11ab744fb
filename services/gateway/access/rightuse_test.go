package access

import (
	"testing"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	usedInDepartment = `account: "account" workspace: "dsm"`
	usedInGroup      = usedInDepartment + ` initiative: "orari"`
)

func TestUsedRightsAreNotedExceptForMembers(t *testing.T) {
	people := serve(t, newGuard(t), peoplecall.RecordRightUse, "")

	for kind := range callersByKind {
		newGuard(t).RecordRightsUsed(t.Context(), kind.request(nil, aboutOurGroup()))
		switch kind {
		case aFacilitator:
			people.checkAsked(kind.String(), usedInGroup)
		case anEvaluator, anAdministrator, aServerAdministrator:
			people.checkAsked(kind.String(), usedInDepartment)
		default:
			people.checkAsked(kind.String())
		}
	}

	newGuard(t).RecordRightsUsed(t.Context(), aServerAdministrator.request(nil, &apiv1.ListRolesRequest{}))
	people.checkAsked("a query without a department")
}

func TestOfTwoRightsTheHigherCountsAsUsed(t *testing.T) {
	people := serve(t, newGuard(t), peoplecall.RecordRightUse, "")

	for name, test := range map[string]struct {
		inDepartment apiv1.Grant
		want         string
	}{
		"a facilitator who evaluates":        {mayRead, usedInGroup},
		"a facilitator who leads all groups": {mayFacilitate, usedInGroup},
		"a facilitator who administers":      {mayAdminister, usedInDepartment},
	} {
		seat, wide := seatIn(ourGroup, mayFacilitate), rightIn(department, test.inDepartment)
		for _, caller := range []Caller{personWith(seat, wide), personWith(wide, seat)} {
			newGuard(t).RecordRightsUsed(t.Context(), NewRequest(caller, nil, aboutOurGroup()))
			people.checkAsked(name, test.want)
		}
	}
}

func TestUsedRightIsStoredOnceADay(t *testing.T) {
	guard := newGuard(t)
	people := serve(t, guard, peoplecall.RecordRightUse, "")
	use := func() { guard.RecordRightsUsed(t.Context(), aFacilitator.request(nil, aboutOurGroup())) }

	people.refuse(failure)
	use()
	people.answer("")
	use()
	people.checkAsked("after a failed write", usedInGroup)
	use()
	people.checkAsked("the same day")
	guard.setClock(12 * time.Hour)
	use()
	people.checkAsked("the next day", usedInGroup)
}
