package importer

import (
	"context"
	"encoding/json"
	"time"
	"uuid"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// ImportYear records a year of generated sample data and returns the number of its sessions. It records several
// departments in parallel, but each department's sessions in order, so that a department's log is the same in every
// run.
func (im Importer) ImportYear(ctx context.Context, t *terminal.Terminal, year sampledata.Year) (sessions int, err error) {
	return im.ImportSamples(ctx, t, year.Make())
}

// ImportSamples is ImportYear for any generated groups.
func (im Importer) ImportSamples(
	ctx context.Context, t *terminal.Terminal, initiatives []sampledata.Initiative,
) (sessions int, err error) {
	for _, initiative := range initiatives {
		sessions += len(initiative.Meetings)
	}

	advance := t.ShowProgress("recording", sessions)
	departments := groupBy(initiatives, func(i sampledata.Initiative) string { return i.Workspace })
	noPrerequisites := func(sampledata.Initiative) bool { return false }

	return sessions, recordGroups(ctx, departments, noPrerequisites, func(ctx context.Context, i sampledata.Initiative) error {
		return im.importInitiative(ctx, i, advance)
	})
}

func (im Importer) importInitiative(ctx context.Context, initiative sampledata.Initiative, advance func()) error {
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
		if file.Minutes, err = minutesfile.Parse(file.Name, data); err != nil {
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
	ctx context.Context, initiative sampledata.Initiative, proposals []sampledata.EarlyProposal,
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
		command.Id = uuid.NewV7().String()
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
