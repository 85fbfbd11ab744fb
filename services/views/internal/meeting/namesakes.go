package meeting

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// numberNamesakes numbers the members who have the same name, as in "Anna (2)", and returns the numbers by pseudonym.
// listed is the set of members who are displayed; nil means all. A member gets a number only if two displayed members
// have that name. A merged duplicate is no namesake.
//
// The numbers follow the order of enrolment among all members, so a person has the same number in every list. The
// members' short ids cannot be shown instead, because they reveal the stakeholder group.
func numberNamesakes(group *initiative.State, listed map[string]bool, decrypt present.Decrypt) map[string]uint32 {
	idsByName := map[string][]string{}
	for _, member := range group.Members {
		if name := comparableName(decrypt(member.Name)); name != "" {
			idsByName[name] = append(idsByName[name], member.Participant)
		}
	}

	numbers := map[string]uint32{}
	for _, sameNameIDs := range idsByName {
		var listedIndexes []int
		for i, id := range sameNameIDs {
			if (listed == nil || listed[id]) && mergedInto(group, id) == "" {
				listedIndexes = append(listedIndexes, i)
			}
		}

		if len(listedIndexes) > 1 {
			for _, i := range listedIndexes {
				numbers[sameNameIDs[i]] = uint32(i + 1)
			}
		}
	}

	return numbers
}

func comparableName(name string) string {
	return strings.ToLower(strings.Join(strings.Fields(name), " "))
}

// numberSeatedNamesakes sets the Namesake of a meeting's seats. It needs the group's other names only if two seats have the
// same one.
func numberSeatedNamesakes(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, seats []*apiv1.ParticipantView,
) error {
	isSeated, isTaken, hasNamesakes := map[string]bool{}, map[string]bool{}, false
	for _, seat := range seats {
		name := comparableName(seat.Name)
		hasNamesakes = hasNamesakes || name != "" && isTaken[name]
		isSeated[seat.Participant], isTaken[name] = true, true
	}
	if !hasNamesakes {
		return nil
	}

	roster, err := ws.Roster(ctx, group)
	if err != nil {
		return err
	}

	numbers := numberNamesakes(group.Initiative, isSeated, roster.Name)
	for _, seat := range seats {
		seat.Namesake = numbers[seat.Participant]
	}
	return nil
}

// Two of the members qualify if their names are similar, unless the group has already merged them or confirmed that
// they are different people.
func possibleDuplicates(group *initiative.State, members []initiative.Member, decrypt present.Decrypt) map[string][]string {
	names := make([]string, len(members))
	for i := range members {
		names[i] = decrypt(members[i].Name)
	}

	mergeable := func(m initiative.Member) bool {
		isErased, hasLeft, isOrganisation := m.Forgotten, m.Ending.Ended(), m.OrganisationKind() != ""
		return !isErased && !hasLeft && !isOrganisation && !m.Guest && mergedInto(group, m.Participant) == ""
	}
	duplicates := map[string][]string{}
	for i, similarNameIndexes := range similarNames(members, names) {
		for _, j := range similarNameIndexes {
			a, b := members[i], members[j]
			if mergeable(a) && mergeable(b) && !group.TwoPeople(a.Participant, b.Participant) { // not known to differ
				duplicates[a.Participant] = append(duplicates[a.Participant], b.Participant)
			}
		}
	}

	return duplicates
}

// similarNames counts a shortened name only if the later member typed it. A facilitator who lists "Carla" and "Carla
// Rota" means two people.
func similarNames(members []initiative.Member, names []string) [][]int {
	similar := initiative.AlikeAmong(names)
	for _, pair := range initiative.ShortenedAmong(names) {
		if earlier, later := pair[0], pair[1]; members[later].EnrolledThemselves {
			similar[earlier], similar[later] = withIndex(similar[earlier], later), withIndex(similar[later], earlier)
		}
	}
	return similar
}

func withIndex(sorted []int, index int) []int {
	at, _ := slices.BinarySearch(sorted, index)
	return slices.Insert(slices.Clip(sorted), at, index)
}

// duplicateAttendees returns an entry of the facilitator's to-do list (apiv1.Waiting) for each attendee of an open
// session who may have joined twice, under similar names. It ignores people who never came to this session, because
// they cannot vote twice in it.
func duplicateAttendees(
	meeting *session.State, group *initiative.State, decrypt present.Decrypt,
) (todos []*apiv1.Waiting) {
	if meeting.Phase != session.Open {
		return nil
	}

	isPresent := map[string]bool{} // has everyone who arrived
	for _, seat := range meeting.Seats {
		if seat.MovedSeq != 0 {
			isPresent[seat.Participant] = !seat.Left
		}
	}

	var arrived []initiative.Member // in order of enrolment
	for i := range group.Members {
		if _, hasArrived := isPresent[group.Members[i].Participant]; hasArrived {
			arrived = append(arrived, group.Members[i])
		}
	}

	duplicates := possibleDuplicates(group, arrived, decrypt)
	for i := range arrived {
		id := arrived[i].Participant
		// Report only the newer member. The similar ones are in order of enrolment too.
		if similar := duplicates[id]; len(similar) > 0 && isPresent[id] && group.EnrolledBefore(similar[0], id) {
			todos = append(todos, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_TWICE, Participant: id, With: similar[0]})
		}
	}

	return todos
}

func listKnownMembers(ctx context.Context, ws *store.Workspace, req *apiv1.NamedPeopleRequest) (*apiv1.NamedPeople, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}
	roster, err := ws.Roster(ctx, group)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.NamedPeople{}
	for i := range group.Initiative.Members {
		member := &group.Initiative.Members[i]
		isDuplicate := mergedInto(group.Initiative, member.Participant) != ""
		if !member.Guest && !isDuplicate && !group.Initiative.SaysNo(member.Participant, initiative.NameInMinutes) {
			resp.People = append(resp.People, &apiv1.NamedPerson{Participant: member.Participant, Name: roster.Name(member.Name)})
		}
	}
	return resp, nil
}
