package sideroles

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
)

func TestOf_GivesMembersSidesButNoPerson(t *testing.T) {
	t.Parallel()

	for _, isPublicGroup := range []bool{false, true} {
		meeting := meetingOf(seats("user", true, true), seats("professional", true, true, true, true, true))
		withoutRule := &decision.State{Phase: decision.Closed}
		want := []Role{
			{Who: role.StrictUsers, Role: role.Other, Reason: "no_rule", IsPublic: isPublicGroup},
			{Who: "users:broad", Role: role.Other, Reason: "no_rule", IsPublic: isPublicGroup},
			{Who: staff, Role: role.Other, Reason: "no_rule", IsPublic: isPublicGroup},
			{Who: "constituency:user", Role: role.Other, Reason: "no_rule"},
		}

		got := Of(role.NewCase(withoutRule, nil, meeting, time.Time{}), meeting, isPublicGroup)
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("the group is public: %v (-want +got):\n%s", isPublicGroup, d)
		}
	}
}

func TestOf_GoesByWhoAttended(t *testing.T) {
	t.Parallel()

	meeting := meetingOf(seats("user", true, false))
	roles := Of(role.NewCase(&decision.State{Phase: decision.Closed}, nil, meeting, time.Time{}), meeting, true)
	if slices.ContainsFunc(roles, func(side Role) bool { return side.IsPublic }) {
		t.Errorf("one of two service users came: roles = %+v, want none public", roles)
	}
}
