package audience

import "tavolo/pkg/domain/initiative"

// ResearchNumbers returns the number of each member whose roles evaluators may read, by pseudonym. group must be
// today's state, because a refusal also covers the past. A person who joined twice stays out, under both pseudonyms,
// if they said no either time.
func ResearchNumbers(group *initiative.State) map[string]uint32 {
	saidNo := map[string]bool{}
	for i := range group.Members {
		if member := &group.Members[i]; member.SaysNo(initiative.Research) {
			saidNo[group.CanonicalID(member.Participant)] = true
		}
	}

	numbers := map[string]uint32{}
	for i := range group.Members {
		member := &group.Members[i]
		if !member.Refuses(initiative.Research) && !saidNo[group.CanonicalID(member.Participant)] {
			numbers[member.Participant] = uint32(i + 1)
		}
	}
	return numbers
}
