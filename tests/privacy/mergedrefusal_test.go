package privacy

import (
	"testing"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestOwnRefusalStaysHersAfterAMerge(t *testing.T) {
	t.Parallel()

	srv := StartMeeting(t, node.Options{Limits: WithoutRateLimits()}, bench.MeetingSize{People: 2, Items: 1})
	listed := srv.Room.People[0]
	gino, ada := srv.Enter("GRANT_FACILITATE", "Gino"), srv.Enter("GRANT_TAKE_PART", "Ada")
	onPhone := ada.Me().Memberships[0]
	workspace, group := onPhone.Workspace, onPhone.Initiative
	allowName := func(participant string, given bool) *commandv1.StateConsents {
		return &commandv1.StateConsents{
			Workspace: workspace, Initiative: group, Participant: participant,
			Consents: []*eventv1.ConsentStated{{Participant: participant, Consent: "name_in_minutes", Given: given}},
		}
	}
	ada.SendAll(allowName(onPhone.Participant, false))

	MustCallAs[apiv1.MergeSeatsResponse](gino,
		&apiv1.MergeSeatsRequest{Workspace: workspace, Initiative: group, Participant: listed, With: onPhone.Participant})
	ExpectCode(t, "the facilitator's yes", gino.Call(allowName(listed, true), &commandv1.Receipt{}), "initiative/consent-of-another")

	MustCallAs[apiv1.MergeSeatsResponse](gino,
		&apiv1.SplitSeatsRequest{Workspace: workspace, Initiative: group, Participant: onPhone.Participant, From: listed})
	ExpectCode(t, "her yes for the other person", gino.Call(allowName(listed, true), &commandv1.Receipt{}), "")
}
