package site

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// ProposeFromResult proposes an agenda item whose source is a questionnaire. Its title is that of the questionnaire, or
// the text of the chosen question.
func (st *Site) ProposeFromResult(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	h, q, _, err := st.questionnaireFor(r, 0)
	if err != nil {
		return err
	}

	if !access.CallerFrom(r.Context()).Facilitates(h) {
		return decider.Refuse("gateway/not-permitted", "method", "LinkSource")
	}

	title := q.Title
	for _, x := range q.Questions {
		if x.Code == form.Get("question") {
			title = x.Text
		}
	}

	id, whole := pages.CommandID(form.Get("command"), q.Id, "item "+form.Get("question"))
	if !whole {
		stale := pages.Say(access.PageLanguage(w, r), "page/stale")
		return st.showQuestionnaire(w, r, http.StatusUnprocessableEntity, 0, shownForm{problems: []string{stale}})
	}

	item := h.Initiative + ":" + itemOfCommand(id)
	group := (&url.URL{Path: "/w/" + h.Workspace + "/i/" + h.Initiative}).EscapedPath()
	return st.sendSteps(w, r, form.Get("command"), id, group, []proto.Message{
		&commandv1.ProposeItem{Workspace: h.Workspace, Item: item, Title: rpc.ClearText(title)},
		&commandv1.LinkSource{Workspace: h.Workspace, Item: item, Questionnaire: q.Id},
	})
}

// itemOfCommand returns the own id of the item that a form proposes. A form sent twice gives the same id.
func itemOfCommand(id string) string { return "r-" + strings.ReplaceAll(id, "-", "")[22:] }

// sendSteps sends commands in order and then leads to the address next. After a refusal it shows the questionnaire
// again. form and id determine the ids of the commands, so that a form sent twice has the same ones.
func (st *Site) sendSteps(w http.ResponseWriter, r *http.Request, form, id, next string, steps []proto.Message) error {
	for n, s := range steps {
		stepID, _ := pages.CommandID(form, strconv.Itoa(n), id)
		if _, err := st.API.Command(r.Context(), s, stepID); err != nil {
			refusal := st.Replies.RefusalFor(r.Context(), err)
			if reply.IsTemporary(refusal.Code) {
				return refusal
			}
			w.Header().Set(reply.HeaderCode, refusal.Code)
			problem := st.Replies.SentenceFor(refusal, access.PageLanguage(w, r))
			return st.showQuestionnaire(w, r, http.StatusConflict, 0, shownForm{problems: []string{problem}})
		}
	}

	http.Redirect(w, r, next, http.StatusSeeOther)
	return nil
}
