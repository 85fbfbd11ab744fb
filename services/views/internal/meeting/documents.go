package meeting

import (
	"context"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func documentViews(
	meeting *session.State, group *initiative.State, decrypt present.Decrypt,
) (views []*apiv1.DocumentView) {
	for _, doc := range meeting.Documents {
		view := &apiv1.DocumentView{
			Number: doc.Number, By: doc.By, Kind: doc.Kind, Bytes: doc.Bytes, At: present.Time(doc.At),
		}
		switch {
		case doc.Forgotten:
			view.Gone, view.HiddenReason = apiv1.WordsGone_WORDS_GONE_FORGOTTEN, decrypt(doc.Reason)
		case doc.Withdrawn:
			view.Gone = apiv1.WordsGone_WORDS_GONE_WITHDRAWN
		case group.IsErased(doc.By):
			view.Gone = apiv1.WordsGone_WORDS_GONE_FORGOTTEN
		case doc.Hidden:
			view.Gone, view.HiddenReason = apiv1.WordsGone_WORDS_GONE_HIDDEN, decrypt(doc.Reason)
		default:
			view.Title = decrypt(doc.Title)
		}
		views = append(views, view)
	}

	return views
}

func getDocument(
	ctx context.Context, ws *store.Workspace, req *apiv1.DocumentRequest,
) (*apiv1.DocumentResponse, error) {
	meeting, group, _, err := readWithInitiative(ctx, ws, req.Session)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.DocumentResponse{}
	var requested session.Document
	for _, doc := range meeting.Documents {
		if doc.Withdrawn || group.IsErased(doc.By) {
			resp.Withdrawn = append(resp.Withdrawn, doc.File)
			continue
		}

		resp.Files = append(resp.Files, doc.File)
		if doc.Number == req.Number && !doc.Hidden {
			requested = doc
		}
	}
	if requested.Number == 0 {
		return resp, nil
	}

	resp.Kind = requested.Kind
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Title, resp.Key = decrypt(requested.Title), decrypt(requested.Key)
	})
	if resp.Key != "" { // the documents of an erased person have no key
		resp.File = requested.File
	}

	return resp, err
}
