package pages

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The side that a person sits for is health data, and minutes are printed and passed
// on. So pages show the number of people for each side, not who they are. A side of one
// or two people is merged with another, because the participants know who attended.

// identifyingSize is the largest size of a side that would identify its people.
const identifyingSize = 2

// side is one or more constituencies with their total number of people.
type side struct {
	codes  []string
	people uint32
}

// mergeSmall merges small sides; if the result is still small, it merges that with the smallest other side. A single
// side stays unchanged, because there is no other.
func mergeSmall(all []*apiv1.SideView) (sides []side) {
	small := side{}
	for _, s := range all {
		if s.People <= identifyingSize {
			small.codes = append(small.codes, s.Constituency)
			small.people += s.People
		} else {
			sides = append(sides, side{[]string{s.Constituency}, s.People})
		}
	}

	if len(small.codes) == 0 {
		return sides
	}

	if (small.people <= identifyingSize || len(small.codes) == 1) && len(sides) > 0 {
		least := 0
		for i := range sides {
			if sides[i].people < sides[least].people {
				least = i
			}
		}
		sides[least].codes = append(sides[least].codes, small.codes...)
		sides[least].people += small.people
		return sides
	}

	return append(sides, small)
}
