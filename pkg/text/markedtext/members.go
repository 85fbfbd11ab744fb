package markedtext

import (
	"encoding/hex"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
)

// Members returns the people whose names the notes of a meeting can contain.
func Members(group *initiative.State, meeting *session.State, decrypt func(decider.Words) string) (people []Person) {
	const listed, member, former = 0, 1, 2

	isListed := map[string]bool{}
	for _, seat := range slices.Concat(meeting.Seats, meeting.Guests) {
		if !seat.Absent {
			isListed[group.CanonicalID(seat.Participant)] = true
		}
	}

	for _, m := range group.Members {
		person := Person{
			ID: group.CanonicalID(m.Participant), Name: decrypt(m.Name), Distance: member,
			NameKey: hex.EncodeToString(m.Name.Sealed.GetKeyId()), enrolledAt: m.EnrolledAt,
		}
		switch {
		case person.Name == "" || m.OrganisationKind() != "":
			continue
		case isListed[person.ID]:
			person.Distance = listed
		case group.IsFormer(person.ID), m.Guest:
			person.Distance = former
		}
		people = append(people, person)
	}

	// The last name of an id is its current one, so a duplicate's name goes first.
	slices.Reverse(people)
	return people
}
