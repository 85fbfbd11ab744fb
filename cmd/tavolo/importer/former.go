package importer

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// endMemberships returns the steps that make former members of people whom the file adds. It spares those who are
// members already, because removing them needs a reason.
func endMemberships(file File, existing *minutesfile.Recorded, pseudonyms map[string]string) (steps []minutesfile.Step) {
	session := file.Minutes.Session
	end := session.ClosedAt
	if end.IsZero() {
		end = session.OpenedAt
	}

	for _, person := range file.Minutes.Participants {
		known, isKnown := existing.Members[person.ID]
		if isKnown && !known.Guest || person.Guest || !slices.Contains(file.FormerMembers, person.ID) {
			continue
		}

		command := commandv1.NewCommand(&commandv1.EndMembership{
			Workspace: file.Minutes.Department.ID, Initiative: file.Minutes.Initiative.ID, Participant: pseudonyms[person.ID],
		})
		command.OccurredAt = timestamppb.New(end.Add(time.Second)) // the votes close at the end, while she is a member
		steps = append(steps, minutesfile.Step{Path: "participants", Command: command})
	}
	return steps
}
