package meeting

import (
	"slices"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

var (
	actionMarkImportant = forms.DeclareAct("mark",
		forms.TextKeys{Title: "page/important-item", Button: "page/important-mark"})
	actionUnmarkImportant = forms.DeclareAct("unmark", forms.TextKeys{
		Title: "page/important-item", Explanation: "page/important-marked", Button: "page/important-unmark",
	})
)

// loadMarkFormPage offers only the items on which no vote has opened yet. See docs/rules/earlier-figures.md, "Checks".
func loadMarkFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)
	if err != nil {
		return site.FormPage{}, err
	}

	var items []*apiv1.ItemView
	if isMember := reader.Me != ""; isMember {
		items = itemsBeforeVote(view)
	}

	isMarked := map[string]bool{}
	for _, item := range items {
		request := &apiv1.GetOwnMarkRequest{
			Workspace: reader.Workspace, Item: item.Id, Participant: reader.Me, AtLeastSequence: r.MinSequence(),
		}
		importanceMark, err := rpc.GetOwnMark.Call(r.Context(), r.API, request)
		if err != nil {
			return site.FormPage{}, err
		}
		isMarked[item.Id] = importanceMark.Important
	}

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			return importantItemsPage(r.Locale(), reader, view.Session, items, isMarked)
		},
		Command: func(form forms.Submission) proto.Message {
			_, isOffered := isMarked[form.Subject]
			isKnownAction := form.Act == actionMarkImportant || form.Act == actionUnmarkImportant
			if !isOffered || !isKnownAction {
				return nil
			}
			return &commandv1.MarkItem{
				Workspace: reader.Workspace, Item: form.Subject, Participant: reader.Me,
				Important: form.Act == actionMarkImportant,
			}
		},
	}, nil
}

func importantItemsPage(
	loc doc.Locale, reader forms.Viewer, session *apiv1.SessionSummary, items []*apiv1.ItemView, isMarked map[string]bool,
) forms.Page {
	page := newSessionPage(loc, "page/important", reader, session)
	page.Notes = []string{loc.Say("page/important-what")}
	for _, item := range items {
		act := actionMarkImportant
		if isMarked[item.Id] {
			act = actionUnmarkImportant
		}
		page.AddForm(loc, reader, act, item.Id, noQuote, noInitialValue, "title", item.Title)
	}

	return page.NoteIfEmpty(loc)
}

func itemsBeforeVote(view *apiv1.SessionView) []*apiv1.ItemView {
	if !isPlannedOrOpen(view) {
		return nil
	}

	isOpenOrClosed := func(vote *apiv1.DecisionView) bool {
		return vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN || vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED
	}
	return slices.DeleteFunc(slices.Clone(view.Items), func(item *apiv1.ItemView) bool {
		return slices.ContainsFunc(item.Decisions, isOpenOrClosed)
	})
}
