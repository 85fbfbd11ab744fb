package decisions

import (
	"fmt"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Documents that leave the group merge sides of one or two people with another (ownership.md, 6).
func TestASideOfOneOrTwoPeopleStandsWithAnother(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		sides map[string]uint32
		order []string
		want  string
	}{
		{
			map[string]uint32{"user": 5, "professional": 3}, []string{"user", "professional"}, "[{[user] 5} {[professional] 3}]",
		},
		{
			map[string]uint32{"user": 1, "professional": 3, "director": 6}, []string{"user", "professional", "director"},
			"[{[professional user] 4} {[director] 6}]",
		},
		{
			map[string]uint32{"user": 2, "family": 1, "professional": 4}, []string{"user", "family", "professional"},
			"[{[professional] 4} {[user family] 3}]",
		},
		{
			map[string]uint32{"user": 1, "family": 1, "professional": 4}, []string{"user", "family", "professional"},
			"[{[professional user family] 6}]",
		},
		{map[string]uint32{"user": 1, "family": 1}, []string{"user", "family"}, "[{[user family] 2}]"},
		{map[string]uint32{"user": 2}, []string{"user"}, "[{[user] 2}]"},
		{nil, nil, "[]"},
	} {
		var sides []*apiv1.SideView
		for _, code := range c.order {
			sides = append(sides, &apiv1.SideView{Constituency: code, People: c.sides[code]})
		}
		if got := fmt.Sprint(MergeSmall(sides)); got != c.want {
			t.Errorf("%v: %s, want %s", c.sides, got, c.want)
		}
	}
}
