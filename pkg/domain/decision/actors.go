package decision

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file tells apart the senders of commands: people, imports and timers.

func isLive(actor *eventv1.Actor) bool {
	return actor.GetCapacity() != eventv1.Capacity_CAPACITY_UNSPECIFIED && !isImport(actor)
}

func isImport(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
}

func isTimerService(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK
}

func isParticipantOrFacilitator(actor *eventv1.Actor) bool {
	return isOrdinaryParticipant(actor) || actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR
}

func isOrdinaryParticipant(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT
}
