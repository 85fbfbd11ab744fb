package aggregate

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file updates a group's sessions when a membership ends (docs/rules/ownership.md, section 9).

func leaveSessions(
	groupKey Key, c *commandv1.EndMembership, ended *eventv1.MembershipEnded, load Load, at *timestamppb.Timestamp,
) (changes []SideEffect, err error) {
	for _, key := range keysWithin(groupKey, Session, c.Sessions) {
		meeting, err := load(key)
		if err != nil {
			return nil, err
		}

		if ended.End == eventv1.MembershipEnd_MEMBERSHIP_END_REMOVED {
			if err := requireNoOpenVote(meeting, load, decider.Refuse("initiative/removal-during-vote")); err != nil {
				return nil, err
			}
		}
		if events := meeting.Session.Leave(ended.Participant, at); len(events) > 0 {
			changes = append(changes, SideEffect{key, events})
		}
	}

	return changes, nil
}

// A member may not be removed during a vote.
func requireNoOpenVote(meeting *Aggregate, load Load, refusal error) error {
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return err
		}
		if vote.Decision.Phase == decision.Open {
			return refusal
		}
	}

	return nil
}

// checkNoFormerAttendee refuses a command that adds a former member to a session's attendance list. Imports are exempt,
// because minutes of past sessions may list people who have since left.
func checkNoFormerAttendee(cmd *commandv1.Command, group *initiative.State) error {
	for _, seat := range cmd.GetSeatParticipants().GetSeats() {
		if group.IsFormer(seat.Participant) && !isImport(cmd) {
			return decider.Refuse("initiative/former-member")
		}
	}
	return nil
}
