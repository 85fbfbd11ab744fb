package views

import (
	"context"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Documents of a meeting, and the key of a document that a person may read.

func documentViews(s *session.State, home *initiative.State, open opener) (all []*apiv1.DocumentView) {
	for _, d := range s.Documents {
		view := &apiv1.DocumentView{Number: d.Number, By: d.By, Kind: d.Kind, Bytes: d.Bytes, At: timestamp(d.At)}
		switch {
		case home.Forgot(d.By):
			view.Gone = apiv1.WordsGone_WORDS_GONE_WITHDRAWN
		case d.Forgotten:
			view.Gone, view.HiddenReason = apiv1.WordsGone_WORDS_GONE_FORGOTTEN, open(d.Reason)
		case d.Withdrawn:
			view.Gone = apiv1.WordsGone_WORDS_GONE_WITHDRAWN
		case d.Hidden:
			view.Gone, view.HiddenReason = apiv1.WordsGone_WORDS_GONE_HIDDEN, open(d.Reason)
		default:
			view.Title = open(d.Title)
		}

		all = append(all, view)
	}

	return all
}

// document returns the key of a document to the gateway. It first reads the log to its end, so that a withdrawal
// takes effect as soon as it is confirmed.
func (v *Views) document(ctx context.Context, q *apiv1.DocumentRequest) (*apiv1.DocumentResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, true); err != nil {
		return nil, err
	}

	ctx, _, end, err := v.beginRead(ctx, q.Workspace)
	if err != nil {
		return nil, err
	}
	defer end()

	a, err := v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session)
	if err != nil {
		return nil, err
	}

	answer := &apiv1.DocumentResponse{}
	var wanted session.Document

	home, err := v.homeOf(ctx, q.Workspace, a.Key)
	if err != nil {
		return nil, err
	}

	for _, d := range a.Session.Documents {
		if d.Withdrawn = d.Withdrawn || home.Forgot(d.By); d.Withdrawn {
			answer.Withdrawn = append(answer.Withdrawn, d.File)
		} else {
			answer.Files = append(answer.Files, d.File)
		}
		if d.Number == q.Number && !d.Withdrawn && !d.Hidden {
			wanted = d
		}
	}

	if wanted.Number == 0 {
		return answer, nil
	}

	answer.Kind = wanted.Kind
	err = v.words(q.Workspace).twice(ctx, func(open func(decider.Words) string) {
		answer.Title, answer.Key = open(wanted.Title), open(wanted.Key)
	})

	if answer.Key != "" { // the documents of an erased person have no key
		answer.File = wanted.File
	}

	return answer, err
}
