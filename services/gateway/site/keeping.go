package site

import (
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// KeepStatements puts to the vote which rated statements the group keeps. It adds an item with a question to the open
// meeting and turns the meeting to it. The facilitator then opens the vote there. A rating alone decides nothing.
func (st *Site) KeepStatements(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	h, q, group, err := st.questionnaireFor(r, 0)
	if err != nil {
		return err
	}

	c, lang, session := access.CallerFrom(r.Context()), access.PageLanguage(w, r), pages.OpenSession(group, q.Session)
	if !c.Facilitates(h) {
		return decider.Refuse("gateway/not-permitted", "method", "PoseDecision")
	}

	again := func(status int, problem string) error {
		return st.showQuestionnaire(w, r, status, 0, shownForm{problems: []string{problem}})
	}

	var kept []string
	for _, x := range q.Questions {
		if slices.Contains(form["keep"], x.Code) {
			kept = append(kept, "• "+x.Text)
		}
	}

	id, whole := pages.CommandID(form.Get("command"), q.Id, strings.Join(form["keep"], " "))
	switch {
	case len(kept) == 0:
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/keep-none"))
	case !whole || session == "":
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"))
	}

	view, err := rpc.GetSession.Call(r.Context(), st.API, &apiv1.GetSessionRequest{
		Workspace: h.Workspace, Session: session, WithoutLists: true,
	})
	if err != nil {
		return err
	}

	own := itemOfCommand(id)
	item, decision := h.Initiative+":"+own, session+":"+own
	agenda := []string{}
	for _, i := range view.Items {
		if i.Id != item {
			agenda = append(agenda, i.Id)
		}
	}

	return st.sendSteps(w, r, form.Get("command"), id, pages.SessionAddress(h.Workspace, session), []proto.Message{
		&commandv1.ProposeItem{
			Workspace: h.Workspace, Item: item, Title: rpc.ClearText(q.Title),
		},
		&commandv1.LinkSource{Workspace: h.Workspace, Item: item, Questionnaire: q.Id},
		&commandv1.SetAgenda{
			Workspace: h.Workspace, Session: session, Items: append(agenda, item),
		},
		&commandv1.SetCurrentItem{Workspace: h.Workspace, Session: session, Item: item},
		&commandv1.PoseDecision{
			Workspace: h.Workspace, Decision: decision, Item: item,
			Question: rpc.ClearText(pages.Say(lang, "page/keep-question")),
		},
		&commandv1.AmendProposal{
			Workspace: h.Workspace, Decision: decision, Text: rpc.ClearText(strings.Join(kept, "\n")),
		},
		&commandv1.WriteCharter{
			Workspace: h.Workspace, Decision: decision, Charter: &eventv1.Charter{
				Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT},
				Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			},
		},
	})
}
