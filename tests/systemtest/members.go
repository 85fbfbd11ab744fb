package systemtest

import (
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
)

func (b *Browser) SendAll(commands ...proto.Message) {
	b.Server.T.Helper()
	for _, command := range commands {
		MustCallAs[commandv1.Receipt](b, command)
	}
}

func (b *Browser) AddByName(name, side string) (participant string) {
	b.Server.T.Helper()
	b.SendAll(&commandv1.EnrolParticipants{
		Workspace: DSM, Initiative: Orari, ByName: true,
		Enrolments: []*commandv1.Enrolment{{Name: rpc.ClearText(name), Constituency: side}},
	})

	members := b.Initiative().Participants
	return members[len(members)-1].Participant
}

// ShowSide returns the command with which a member of the group Orari shows her side, so that rules count her for it.
func ShowSide(participant string) *commandv1.StateConsents {
	return &commandv1.StateConsents{
		Workspace: DSM, Initiative: Orari, Participant: participant,
		Consents: []*eventv1.ConsentStated{{Participant: participant, Consent: "capacity_beside_name", Given: true}},
	}
}

func (b *Browser) PrintCard(participant string) *apiv1.ComeBackRequest {
	b.Server.T.Helper()
	card := MustCallAs[apiv1.WayBack](b, &apiv1.MakeCardRequest{Workspace: DSM, Initiative: Orari, Participant: participant})

	signIn := &apiv1.ComeBackRequest{}
	for _, word := range card.Words {
		signIn.Words += word.It + " "
	}
	return signIn
}

func (b *Browser) Me() *apiv1.MeView { return MustCallAs[apiv1.MeView](b, &apiv1.GetMeRequest{}) }
