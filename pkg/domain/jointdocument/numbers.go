package jointdocument

// People cite a passage by its shown number, and items and decisions keep what they wrote. So the numbers follow the
// draft's order only until the first passage is brought to a meeting, and then stay.

// ShownNumber returns the number under which people read a passage of the draft.
func (s *State) ShownNumber(p Passage) uint32 {
	if s.LastShownNumber > 0 {
		return p.ShownNumber
	}

	position := uint32(0)
	for _, other := range s.Passages { // not Draft, which would copy all passages for each
		if len(other.CurrentRevisions()) == 0 {
			continue
		}
		position++
		if other.Number == p.Number {
			return position
		}
	}
	return 0
}

// fixShownNumbers gives the next free numbers to the passages of the draft that have none.
func (s *State) fixShownNumbers() {
	for i := range s.Passages {
		if passage := &s.Passages[i]; passage.ShownNumber == 0 && len(passage.CurrentRevisions()) > 0 {
			s.LastShownNumber++
			passage.ShownNumber = s.LastShownNumber
		}
	}
}
