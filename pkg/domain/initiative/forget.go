package initiative

import (
	"bytes"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file erases a person from an initiative. Their name and texts are encrypted in the event log, so destroying the
// keys erases them. Their attendance, constituency, ballots and speaking times stay in the log under a random id, so no
// statistic changes.
//
// An erased participant can no longer act and takes no part in later decisions. The initiative refuses new data for the
// id, so that neither an import nor another person can attach a name to it again. A person who returns gets a new id.

// forget lists in its event the encryption keys that are not destroyed yet, so a background job can repeat the command
// until it returns no event.
func (s *State) forget(c *commandv1.ForgetParticipant) (proto.Message, error) {
	i, ok := s.indexByID[c.Participant]
	if !ok {
		return nil, decider.Refuse("initiative/not-enrolled", "participant", c.Participant)
	}

	member := s.Members[i]
	var keyIDs [][]byte
	for _, keyID := range slices.Concat(decider.Keys(member.Ref.Sealed, member.Name.Sealed), c.Keys) {
		isDuplicate := slices.ContainsFunc(keyIDs, func(k []byte) bool { return bytes.Equal(k, keyID) })
		if !isDuplicate && !member.keysMarkedForDestruction[string(keyID)] {
			keyIDs = append(keyIDs, keyID)
		}
	}

	if member.Forgotten && len(keyIDs) == 0 {
		return nil, nil
	}

	return &eventv1.ParticipantForgotten{
		Participant: c.Participant, DestroyedKeys: keyIDs, Reason: c.Reason.GetSealed(),
	}, nil
}

func (s *State) evolveForgotten(e *eventv1.ParticipantForgotten, f decider.Fact) {
	i, ok := s.indexByID[e.Participant]
	if !ok {
		return
	}

	member := &s.Members[i]
	if !member.Forgotten { // a repeated erasure keeps the first reason
		member.ForgottenBecause = f.SealedText("reason", e.Reason)
	}

	destroyedKeys := map[string]bool{} // copy: other goroutines may be reading the previous state
	maps.Copy(destroyedKeys, member.keysMarkedForDestruction)
	for _, key := range e.DestroyedKeys {
		destroyedKeys[string(key)] = true
	}

	member.Forgotten = true
	s.EraseSeat(e.Participant)
	member.Ref, member.Name = decider.Words{}, decider.Words{}
	member.keysMarkedForDestruction = destroyedKeys
	s.anyForgotten = true
	s.releaseDuties(e.Participant)

	s.Tasks = slices.Clone(s.Tasks)
	for i := range s.Tasks {
		task := &s.Tasks[i]
		switch {
		case !task.Open():
		case task.Participant == e.Participant && len(task.Others()) == 0:
			const isAfterMeeting = true // the minutes keep the task's line
			before := *task
			task.End, task.EndedAt = eventv1.TaskEnd_TASK_END_DROPPED, f.Event.OccurredAt.AsTime()
			task.noteChange(before, isAfterMeeting)
		case slices.Contains(task.People(), e.Participant):
			s.evolveTaskEnded(s.givenBack(task, e.Participant), f)
		}
	}
}

func (s *State) endTutoring(participant string) {
	maps.DeleteFunc(s.tutors, func(tutee, tutor string) bool { return tutee == participant || tutor == participant })
}

// IsErased reports whether a member's personal data were erased.
func (s *State) IsErased(participant string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].Forgotten
}

// ActiveMembers returns the ids of the group's current members, in order of enrolment. It omits erased members,
// guests, merged duplicates, and organisations that act through delegates.
func (s *State) ActiveMembers() (members []string) {
	for _, member := range s.Members {
		_, hasDelegation := s.Delegations[member.Participant]
		isCurrent := !member.Forgotten && !member.Ending.Ended() && !member.Guest
		if isCurrent && !s.isDuplicate(member.Participant) && !hasDelegation {
			members = append(members, member.Participant)
		}
	}
	return members
}

// Voters returns the people who may vote when the whole group votes: its active members, present or not. It omits
// organisations, because an organisation may have joined only to endorse a text. An organisation gets a vote only by
// attending the meeting.
func (s *State) Voters() []string { return slices.DeleteFunc(s.ActiveMembers(), s.IsOrganisation) }

// AnyForgotten reports whether any member was erased.
func (s *State) AnyForgotten() bool { return s.anyForgotten }

// forgetWording returns no event if every text is gone already. The texts belong to many aggregates, so the gateway
// has looked up their keys.
func forgetWording(c *commandv1.ForgetWording) (proto.Message, error) {
	switch {
	case len(c.Wordings) == 0:
		return nil, decider.Refuse("initiative/wording-unknown")
	case c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("initiative/wording-without-reason")
	case len(c.Keys) == 0:
		return nil, nil
	}
	return &eventv1.WordingForgotten{Reason: c.Reason.GetSealed(), DestroyedKeys: c.Keys}, nil
}
