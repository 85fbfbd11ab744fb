package decisions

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
	Codes  []string
	People uint32
}

// MergeSmall merges small sides; if the result is still small, it merges that with the smallest other side. A single
// side stays unchanged, because there is no other.
func MergeSmall(views []*apiv1.SideView) (sides []side) {
	small := side{}
	for _, s := range views {
		if s.People <= identifyingSize {
			small.Codes = append(small.Codes, s.Constituency)
			small.People += s.People
		} else {
			sides = append(sides, side{[]string{s.Constituency}, s.People})
		}
	}

	if len(small.Codes) == 0 {
		return sides
	}

	if (small.People <= identifyingSize || len(small.Codes) == 1) && len(sides) > 0 {
		least := 0
		for i := range sides {
			if sides[i].People < sides[least].People {
				least = i
			}
		}
		sides[least].Codes = append(sides[least].Codes, small.Codes...)
		sides[least].People += small.People
		return sides
	}

	return append(sides, small)
}
