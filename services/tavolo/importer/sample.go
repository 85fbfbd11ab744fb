package importer

import (
	"context"
	"encoding/json"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/transport/call/ledgercall"
	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/minutes"
	"tavolo/pkg/sample"
	"tavolo/pkg/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/tavolo/terminal"
)

// ImportYear records a year of generated sample data and returns the number of its sessions. It records several
// departments in parallel, but each department's sessions in order, so that a department's log is the same in every
// run.
func (im Importer) ImportYear(ctx context.Context, t *terminal.Terminal, year sample.Year) (sessions int, err error) {
	return im.ImportSamples(ctx, t, year.Make())
}

// ImportSamples is ImportYear for any generated groups.
func (im Importer) ImportSamples(
	ctx context.Context, t *terminal.Terminal, initiatives []sample.Initiative,
) (sessions int, err error) {
	for _, initiative := range initiatives {
		sessions += len(initiative.Meetings)
	}

	advance := t.ShowProgress("recording", sessions)
	departments := groupBy(initiatives, func(i sample.Initiative) string { return i.Workspace })
	noPrerequisites := func(sample.Initiative) bool { return false }

	return sessions, recordGroups(ctx, departments, noPrerequisites, func(ctx context.Context, i sample.Initiative) error {
		return im.importInitiative(ctx, i, advance)
	})
}

func (im Importer) importInitiative(ctx context.Context, initiative sample.Initiative, advance func()) error {
	for _, meeting := range initiative.Meetings {
		// meeting.Ahead lists the agenda items that were proposed before the meeting. Record them separately, because a
		// minutes file has no field for such proposals.
		if err := im.recordProposals(ctx, initiative, meeting.Ahead); err != nil {
			return err
		}

		data, err := json.Marshal(meeting.File)
		if err != nil {
			return err
		}

		file := File{Name: initiative.Workspace + "-" + initiative.ID + "-" + meeting.File.Session.ID + ".json", Data: data}
		if file.Minutes, err = minutes.Parse(file.Name, data); err != nil {
			return err
		}

		im.addSteps = meeting.Weave
		if _, err := im.importWithRetry(ctx, file, PermitAll); err != nil {
			return err
		}
		advance()
	}

	return nil
}

func (im Importer) recordProposals(
	ctx context.Context, initiative sample.Initiative, proposals []sample.EarlyProposal,
) error {
	if len(proposals) == 0 {
		return nil
	}

	workspace := initiative.Workspace
	request := &peoplev1.EnrolRequest{Workspace: workspace, Initiative: initiative.ID}
	for _, proposal := range proposals {
		request.Refs = append(request.Refs, proposal.By)
	}

	enrolled, err := bus.Call(ctx, im.Conn, peoplecall.Enrol, request)
	if err != nil {
		return err
	}

	batch := &commandv1.CommandBatch{}
	add := func(at time.Time, body proto.Message) {
		command := commandv1.NewCommand(body)
		command.Id = uuid.Must(uuid.NewV7()).String()
		command.OccurredAt = timestamppb.New(at)
		command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		batch.Commands = append(batch.Commands, command)
	}

	for i, proposal := range proposals {
		item := initiative.ID + ":" + proposal.Item
		add(proposal.Proposed, &commandv1.ProposeItem{
			Workspace: workspace, Item: item, Title: ClearText(proposal.Title), ProposedBy: enrolled.Participants[i],
		})

		if proposal.Refused {
			add(proposal.Decided, &commandv1.RefuseItem{Workspace: workspace, Item: item, Reason: ClearText(proposal.Reason)})
		} else {
			add(proposal.Decided, &commandv1.AdmitItem{Workspace: workspace, Item: item, Reason: ClearText(proposal.Reason)})
		}
	}

	if err := sealing.Seal(ctx, im.Conn, workspace, batch.Commands...); err != nil {
		return err
	}

	_, err = bus.Call(ctx, im.Conn, ledgercall.Commands(workspace), batch)
	return err
}

// ClearText wraps an unencrypted text for a command. sealing.Seal encrypts it before the command is sent.
func ClearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}
