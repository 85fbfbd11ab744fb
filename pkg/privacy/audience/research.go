package audience

import (
	"crypto/sha256"
	"encoding/binary"
	"maps"

	"tavolo/pkg/domain/initiative"
)

const (
	// People's numbers have four digits: enough that a missing one tells nothing, and few enough to say aloud.
	lowestNumber, numbersToDrawFrom = 1000, 9000
	// drawsPerRange is how often a taken number is drawn again before the range grows. Only a group of several thousand
	// people gets that far.
	drawsPerRange = 32
)

// Numbers returns the number of everyone who was ever on a group's list, by pseudonym. A number is drawn from the random
// bits of the pseudonym, which evaluators never get, so the log alone gives it again after a rebuild or a restore. If two
// people draw the same, the later one draws again. Changing this function renumbers everyone.
func Numbers(group *initiative.State) map[string]uint32 {
	numbers := make(map[string]uint32, len(group.Members))
	isTaken := make(map[uint32]bool, len(group.Members))
	for i := range group.Members {
		participant := group.Members[i].Participant
		for draw := uint32(0); numbers[participant] == 0; draw++ {
			if number := drawNumber(participant, draw); !isTaken[number] {
				numbers[participant], isTaken[number] = number, true
			}
		}
	}
	return numbers
}

func drawNumber(participant string, draw uint32) uint32 {
	hash := sha256.Sum256(binary.BigEndian.AppendUint32([]byte(participant), draw))
	size := uint32(numbersToDrawFrom) << (draw / drawsPerRange)
	return lowestNumber + binary.BigEndian.Uint32(hash[:])%size
}

// ResearchNumbers is Numbers for the people who said yes to research. group must be today's state, because a refusal
// also covers the past.
func ResearchNumbers(group *initiative.State) map[string]uint32 {
	numbers := Numbers(group)
	maps.DeleteFunc(numbers, func(participant string, _ uint32) bool {
		return !group.PersonOf(participant).Gives(initiative.Research)
	})
	return numbers
}
