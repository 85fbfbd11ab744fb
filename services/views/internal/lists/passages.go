package lists

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// askedPassages gives those who are asked the passages of a joint document that a request is about. Its question may be
// no more than the document's title, and they cannot open the document. The zero value has no passages.
type askedPassages struct {
	documents []*aggregate.Aggregate
	// group is today's, so that every erasure reaches an earlier letter.
	group *initiative.State
}

// loadAskedPassages reads the documents as load has them.
func loadAskedPassages(
	ctx context.Context, ws *store.Workspace, group *initiative.State, requests []*aggregate.Aggregate, load aggregate.Load,
) (askedPassages, error) {
	var itemIDs []string
	for _, request := range requests {
		itemIDs = append(itemIDs, request.Decision.Item)
	}

	documents, err := ws.Linked(ctx, tables.DocumentToItem, itemIDs...)
	if err != nil {
		return askedPassages{}, err
	}
	for i, document := range documents {
		if documents[i], err = load(document.Key); err != nil {
			return askedPassages{}, err
		}
	}
	return askedPassages{documents: documents, group: group}, nil
}

// addTo puts the passages below the wording.
func (p askedPassages) addTo(summary *feedv1.Summary, request *decision.State, decrypt present.Decrypt) {
	text := present.VotedPassages(request, p.documents, p.group, decrypt)
	if text == "" || text == summary.Wording || placeholder.IsNote(summary.Wording) {
		return
	}

	if placeholder.IsGone(text) { // the note is translated only where it stands alone
		text = markedtext.Ellipsis
	}
	summary.Wording += "\n\n" + text
}
