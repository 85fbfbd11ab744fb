package aggregate

import (
	"testing"

	"tavolo/pkg/domain/role"
)

func TestAnyRises_FollowsTheOrderOfRoles(t *testing.T) {
	t.Parallel()

	type roles = map[string]role.Role
	const staff = "constituency:professional"
	fromLowest := []role.Role{role.None, role.Other, role.Consultative, role.Decisive}
	for i, was := range fromLowest {
		for j, is := range fromLowest {
			// The staff's role falls, so only a comparison of the same side is right.
			before, after := roles{staff: role.Decisive, role.StrictUsers: was}, roles{staff: role.Consultative, role.StrictUsers: is}
			if got, want := anyRises(before, after), j > i; got != want {
				t.Errorf("from %v to %v: anyRises = %v, want %v", was, is, got, want)
			}
		}

		if got, want := anyRises(nil, roles{staff: was}), was != role.None; got != want {
			t.Errorf("a side appears as %v: anyRises = %v, want %v", was, got, want)
		}
	}
}
