package sideroles

import (
	"testing"

	"tavolo/pkg/domain/role"
)

func TestAnyRises_FollowsTheOrderOfRoles(t *testing.T) {
	t.Parallel()

	fromLowest := []role.Role{role.None, role.Other, role.Consultative, role.Decisive}
	for i, was := range fromLowest {
		for j, is := range fromLowest {
			// The staff's role falls and the order changes, so only a comparison of the same side is right.
			before := []Role{{Who: staff, Role: role.Decisive}, {Who: role.StrictUsers, Role: was}}
			after := []Role{{Who: role.StrictUsers, Role: is}, {Who: staff, Role: role.Consultative}}
			if got, want := AnyRises(before, after), j > i; got != want {
				t.Errorf("from %v to %v: AnyRises = %v, want %v", was, is, got, want)
			}
		}

		if got, want := AnyRises(nil, []Role{{Who: staff, Role: was}}), was != role.None; got != want {
			t.Errorf("a side appears as %v: AnyRises = %v, want %v", was, got, want)
		}
	}
}
