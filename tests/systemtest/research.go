package systemtest

import (
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AgreeToResearch records a yes for all members of a group, which people from minutes files need to have a row.
func (b *Browser) AgreeToResearch(workspace, group string) {
	b.Server.T.Helper()

	view := MustCallAs[apiv1.InitiativeView](b, &apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: group})
	for _, member := range view.Participants {
		MustCallAs[commandv1.Receipt](b, &commandv1.StateConsents{
			Workspace: workspace, Initiative: group, Participant: member.Participant,
			Consents: []*eventv1.ConsentStated{{Consent: initiative.Research, Given: true}},
		})
	}
}
