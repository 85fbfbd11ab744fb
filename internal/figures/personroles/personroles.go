// Package personroles counts each person's roles over a period, and how decisive roles are spread among service users
// (docs/rules/earlier-figures.md, "Each person's roles").
package personroles

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// TookPart reports whether a person's judgement counts as a role, and not as a missed decision.
func TookPart(judgement *apiv1.Judgement) bool {
	reason := role.Reason(judgement.Reason)
	return reason != role.NotInvited && reason != role.Absent
}

// Stronger returns the stronger of the two roles that a person who joined twice had in one decision.
func Stronger(a, b role.Role) role.Role {
	for _, r := range []role.Role{role.Decisive, role.Consultative, role.Other} {
		if a == r || b == r {
			return r
		}
	}
	return role.None
}

// Add counts one role.
func Add(person *apiv1.PersonRoles, r role.Role) {
	switch r {
	case role.Decisive:
		person.Decisive++
	case role.Consultative:
		person.Consultative++
	case role.None:
		person.None++
	default:
		person.Other++
	}
}

// Spread returns the spread of these service users' roles. A person has one row for each year.
func Spread(users []*apiv1.PersonRoles, threshold uint32) *apiv1.Spread {
	type total struct{ decisive, known, missed uint32 }
	totals := map[string]total{}
	for _, row := range users {
		person := row.Initiative + ":" + row.Participant
		sum := totals[person]
		totals[person] = total{
			sum.decisive + row.Decisive, sum.known + row.Decisive + row.Consultative + row.None, sum.missed + row.Missed,
		}
	}

	var all, mostly, never uint32
	for _, sum := range totals {
		switch {
		case sum.known == 0:
			continue
		case sum.decisive == 0:
			never++
		case 2*sum.decisive > sum.known+sum.missed:
			mostly++
		}
		all++
	}

	spread := &apiv1.Spread{SmallCells: threshold}
	if all < threshold {
		return spread
	}

	threshold = min(threshold, all/2+1) // few people are only divided into halves
	spread.Users, spread.MostlyDecisive = proto.Uint32(all), protect(mostly, all, threshold)
	rest := all - spread.MostlyDecisive.AtLeast
	if canSplit(rest, threshold) {
		spread.NeverDecisive = protect(never, rest, threshold)
	} else {
		spread.NeverDecisive = &apiv1.PeopleCount{AtMost: rest}
	}

	return spread
}

// canSplit reports whether a count of these people leaves as many values open as the threshold at both ends.
func canSplit(people, threshold uint32) bool { return people+1 >= 2*threshold }

func protect(count, of, threshold uint32) *apiv1.PeopleCount {
	switch {
	case count < threshold:
		return &apiv1.PeopleCount{AtMost: threshold - 1}
	case of-count < threshold:
		return &apiv1.PeopleCount{AtLeast: max(threshold, of-threshold+1), AtMost: of}
	}
	return &apiv1.PeopleCount{AtLeast: count, AtMost: count}
}
