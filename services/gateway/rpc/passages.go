package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// splitPassage rewrites an edit of a passage in a jointly written document, so that the command stores only the words
// that this author added. The unchanged words become references (Pieces) to earlier revisions. Only the gateway can do
// this, because it alone has all revisions in plain text.
func (api *API) splitPassage(ctx context.Context, _ *access.Request, cmd *commandv1.WritePassage) error {
	cmd.Pieces = nil
	text := usertext.Text(cmd.Text.GetClear())
	isTooLong := usertext.Excess(text, jointdocument.MaxPassageLength) > 0 // a later step rejects such a text
	if cmd.Passage == 0 || text == "" || isTooLong {
		return nil
	}

	// The offsets refer to the recorded words, also where the author reads a gap.
	list, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.ListJointDocuments, &apiv1.ListJointDocumentsRequest{
		Workspace: cmd.Workspace, Jointdocument: cmd.Jointdocument, HistoryOf: cmd.Passage,
	})
	if err != nil || len(list.Documents) == 0 {
		return err
	}

	var replacedRevision jointdocument.FullText
	var history []jointdocument.FullText
	for _, revision := range list.Documents[0].History {
		wording := jointdocument.FullText{Text: revision.Text.GetText(), Pieces: revision.Pieces}
		history = append(history, wording)
		if slices.Contains(cmd.Replaces, revision.Text.GetNumber()) {
			replacedRevision = wording
		}
	}

	addedText, pieces := jointdocument.SplitRevision(text, replacedRevision, history)
	cmd.Text, cmd.Pieces = ClearText(addedText), pieces

	return nil
}
