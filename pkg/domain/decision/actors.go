package decision

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file tells apart the senders of commands: people, imports and timers.

// isLive reports whether the actor is a person or service using Tavolo, not an import of minutes or an unknown actor.
func isLive(actor *eventv1.Actor) bool {
	return actor.GetCapacity() != eventv1.Capacity_CAPACITY_UNSPECIFIED && !isImport(actor)
}

// isImport reports whether the actor is an import of minutes.
func isImport(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
}

// isTimerService reports whether the actor is the clerk, the service that sends commands when deadlines expire.
func isTimerService(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK
}

// isParticipantOrFacilitator reports whether the actor is a person in the group, as opposed to an import or a service.
func isParticipantOrFacilitator(actor *eventv1.Actor) bool {
	return isOrdinaryParticipant(actor) || actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR
}

// isOrdinaryParticipant reports whether the actor is a participant without a facilitator's rights.
func isOrdinaryParticipant(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT
}
