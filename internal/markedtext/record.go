package markedtext

import (
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
)

// Members returns the people whose names the notes of a meeting can contain.
func Members(group *initiative.State, meeting *session.State, decrypt func(decider.Words) string) (people []Person) {
	const listed, member, former = 0, 1, 2

	isListed := map[string]bool{}
	for _, seat := range meeting.Seats {
		isListed[group.CanonicalID(seat.Participant)] = !seat.Absent
	}

	for _, m := range group.Members {
		person := Person{ID: group.CanonicalID(m.Participant), Name: decrypt(m.Name), Distance: member}
		switch {
		case person.Name == "" || m.OrganisationKind() != "":
			continue
		case isListed[person.ID]:
			person.Distance = listed
		case group.IsFormer(person.ID):
			person.Distance = former
		}
		people = append(people, person)
	}

	// The last name of an id is its current one, so a duplicate's name goes first.
	slices.Reverse(people)
	return people
}

// Consents returns how much each member allows. In the minutes an unanswered consent hides the name; in the room,
// which has heard it, only a refusal does.
func Consents(group *initiative.State, inMinutes bool) func(participant string) Privacy {
	byID := map[string]Privacy{}
	for i := range group.Members {
		m := &group.Members[i]
		// Erasure alone hides only the name, because the sentence is the group's. An earlier refusal still holds.
		answers := initiative.Member{Consents: m.Consents}
		switch {
		case answers.SaysNo(initiative.WordsInMinutes):
			byID[m.Participant] = Withheld
		case m.SaysNo(initiative.NameInMinutes), inMinutes && group.MinutesWithoutNames,
			inMinutes && (m.Refuses(initiative.NameInMinutes) || m.Refuses(initiative.WordsInMinutes)):
			byID[m.Participant] = Anonymous
		}
	}

	return func(participant string) Privacy {
		return max(byID[participant], byID[group.CanonicalID(participant)])
	}
}

// Note is a paragraph as readers see it.
type Note struct {
	session.Paragraph
	// Parts is empty if the paragraph was deleted.
	Parts Parts
}

// Notes returns the notes of a meeting without what their owners do not want shown.
func Notes(
	group *initiative.State, meeting *session.State, inMinutes bool, decrypt func(decider.Words) string,
) (notes []Note) {
	if len(meeting.Notes) == 0 {
		return nil
	}

	names := NewNames(Members(group, meeting, decrypt))
	privacy := Consents(group, inMinutes)
	for _, p := range meeting.Notes {
		if !p.Removed {
			notes = append(notes, Note{Paragraph: p, Parts: names.Update(Open(p, group, decrypt)).Show(privacy)})
		}
	}

	return notes
}
