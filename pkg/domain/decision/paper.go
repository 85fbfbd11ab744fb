package decision

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
)

// This file folds the stored events about paper codes, with which version 1 let people without a device vote in secret.
// The facilitator who handed out a code could use it, so the decision's page still says who gave one to whom.

// PaperCode records that a participant was given a printed one-time code for a secret vote. It omits the code itself.
type PaperCode struct {
	// Participant received the printed one-time voting code. GivenBy is the person who handed it out.
	Participant, GivenBy string
	At                   time.Time
	// Ended is true if the code was revoked or replaced by a new one.
	Ended bool
}

func (s *State) revokePaperCodes(participant string) {
	s.PaperCodes = slices.Clone(s.PaperCodes) // cloned states share the slice
	for i := range s.PaperCodes {
		if s.PaperCodes[i].Participant == participant {
			s.PaperCodes[i].Ended = true
		}
	}
}

func (s *State) foldPaperCode(participant string, at time.Time, f decider.Fact) {
	s.revokePaperCodes(participant)
	code := PaperCode{Participant: participant, GivenBy: f.Actor.GetParticipant(), At: at}
	s.PaperCodes = append(slices.Clip(s.PaperCodes), code)
}
