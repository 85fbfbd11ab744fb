package rpc

import (
	"context"
	"encoding/hex"

	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

func namesOf(members *apiv1.NamedPeople) *markedtext.Names {
	people := make([]markedtext.Person, len(members.People))
	for i, member := range members.People {
		people[i] = markedtext.Person{
			ID: member.Participant, Name: member.Name, Distance: int(member.Distance), NameKey: hex.EncodeToString(member.NameKey),
		}
	}
	return markedtext.NewNames(people)
}

func (*API) nameStandIn(_ context.Context, req *access.Request, query *apiv1.GetNotebookRequest) error {
	query.StandIn = req.StandIn()
	return nil
}

func isMeetingTask(cmd *commandv1.TakeTask) bool { return cmd.Session != "" }

func isInSession[Command interface{ GetInSession() string }](cmd Command) bool {
	return cmd.GetInSession() != ""
}
