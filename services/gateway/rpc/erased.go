package rpc

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// leaveOutErased takes the members who were erased meanwhile out of a task that waited for a connection. The ledger
// would refuse it whole, although the group agreed on it.
func (api *API) leaveOutErased(ctx context.Context, cmd *commandv1.Command) error {
	task, people := cmd.GetTakeTask(), cmd.GetChangeTask().GetPeople()
	if task == nil && people == nil {
		return nil
	}

	request := &apiv1.NamedPeopleRequest{
		Workspace:  cmp.Or(task.GetWorkspace(), cmd.GetChangeTask().GetWorkspace()),
		Initiative: cmp.Or(task.GetInitiative(), cmd.GetChangeTask().GetInitiative()),
	}
	members, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.NamedPeople, request)
	if err != nil {
		return err
	}

	isErased := func(participant string) bool { return slices.Contains(members.Erased, participant) }
	if people != nil {
		people.Participants = slices.DeleteFunc(people.Participants, isErased)
		return nil
	}

	task.Others = slices.DeleteFunc(task.Others, isErased)
	if isErased(task.Participant) {
		task.Participant = ""
	}
	return nil
}

// dropErasedNames keeps the place of an erased member's name in a paragraph, so that their refusal to be quoted holds.
func dropErasedNames(edit *commandv1.ParagraphEdit, erased []string) {
	for _, name := range edit.Names {
		if slices.Contains(erased, name.Participant) {
			name.Name = nil
		}
	}
}
