package rpc

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// cutNames takes the members' names out of each paragraph, so that each is sealed as its owner's.
func (api *API) cutNames(ctx context.Context, _ *access.Request, cmd *commandv1.TakeNotes) error {
	req := &apiv1.NamedPeopleRequest{Workspace: cmd.Workspace, Session: cmd.Session}
	for _, edit := range cmd.Edits {
		if edit.Base != "" && edit.Text != nil && (len(edit.Text.Runs) == 0 || edit.Layout == nil) {
			req.Paragraphs = append(req.Paragraphs, edit.Paragraph)
		}
	}
	known, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.NamedPeople, req)
	if err != nil {
		return err
	}

	names := namesOf(known)
	for _, edit := range cmd.Edits {
		earlier := slices.DeleteFunc(slices.Clone(known.Paragraphs), func(p *apiv1.NotebookParagraph) bool {
			return p.Id != edit.Paragraph
		})
		if edit.Layout == nil && len(earlier) > 0 {
			edit.Layout = proto.CloneOf(earlier[0].Layout)
		}

		edit.Names = nil
		switch {
		case edit.Text.GetSealed() != nil: // refused when the command is sealed
		case len(edit.Text.GetRuns()) > 0:
			if edit.Layout == nil {
				edit.Layout = &eventv1.ParagraphLayout{}
			}
			names.Mark(names.Accept(edit.Text.Runs)).Fill(edit)
		case edit.Text.GetClear() != "":
			names.Mark(withEarlierMarks(edit, earlier, names)).Fill(edit)
		}
		dropErasedNames(edit, known.Erased)
	}

	return nil
}

// withEarlierMarks returns a paragraph that was sent as plain text. Such a correction cannot say which words stay out of
// the minutes, so all of them do if any did.
func withEarlierMarks(
	edit *commandv1.ParagraphEdit, earlier []*apiv1.NotebookParagraph, names *markedtext.Names,
) markedtext.Text {
	text := markedtext.PlainNote(usertext.Text(edit.Text.GetClear()))
	for _, wording := range earlier {
		text = markedtext.Carry(names.Accept(wording.Runs), text)
		if edit.Layout != nil && slices.ContainsFunc(wording.Runs, (*commandv1.TextRun).GetKeptOut) {
			edit.Layout.KeptOut = true
		}
	}
	return text
}
