package aggregate

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sessionRoll returns the people whom a command of a session may name. A guest can be on the attendance list and in
// the notes, and nowhere else. Imported minutes may list as a guest a person who has since become a member.
func sessionRoll(cmd *commandv1.Command, group *initiative.State) decision.Roll {
	seats := slices.Concat(cmd.GetSeatParticipants().GetSeats(), cmd.GetCorrectSession().GetSeats())
	if len(seats) == 0 && cmd.GetTakeNotes() == nil {
		return group.LookUpMember
	}

	lookUp := withSidesThen(group.LookUpPerson, cmd)
	return func(participant string) (decision.Capacity, bool) {
		capacity, isKnown := lookUp(participant)
		capacity.Guest = capacity.Guest || isImport(cmd) && slices.ContainsFunc(seats,
			func(seat *eventv1.ParticipantSeated) bool { return seat.Participant == participant && seat.Guest })
		return capacity, isKnown
	}
}
