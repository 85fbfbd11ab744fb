package initiative

import "tavolo/pkg/domain/decision"

// A guest is in State.Members, so that everything which protects a member's name protects hers. She is not on the
// roll (LookUpMember), so no rule gives her a say (docs/rules/ownership.md, section 12).

// IsGuest reports whether the participant is a guest, and not a member.
func (s *State) IsGuest(participant string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].Guest
}

// LookUpPerson is LookUpMember for attendance lists and the names in notes, which also have guests.
func (s *State) LookUpPerson(participant string) (decision.Capacity, bool) {
	i, ok := s.indexByID[participant]
	if !ok {
		return decision.Capacity{}, false
	}

	capacity := s.CapacityOf(&s.Members[i])
	capacity.Guest = s.Members[i].Guest
	return capacity, true
}
