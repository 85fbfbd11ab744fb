package questionnaires

import (
	"net/http"

	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

func showList(r *site.Request) error {
	group, err := loadGroup(r)
	if err != nil {
		return err
	}
	questionnaires, err := loadGroupQuestionnaires(r, r.MinSequence())
	if err != nil {
		return err
	}

	page := listPage(
		r.Locale(), r.Workspace(), r.PathValue("initiative"), group.Initiative.GetTitle(), questionnaires, facilitates(r),
	)
	if !r.Caller().Evaluates(groupInPath(r)) {
		page.Links = append(page.Links, focusGroupThemeLinks(r.Locale(), r.Workspace(), group)...)
	}
	if facilitates(r) {
		page.SourceForm, page.Drafts = newSourceForm(group), loadDraftLinks(r)
	}
	page.LinkToGroup(r)

	return show(r, http.StatusOK, page)
}

// If the form's hidden command id is malformed, linkFocusGroup changes nothing and reloads the page, which gives the
// form a new id.
func linkFocusGroup(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}

	command := &commandv1.LinkSource{Workspace: r.Workspace(), Item: form.Get("item"), Session: form.Get("session")}
	if id, valid := forms.CommandID(form.Get("command"), command.Item, command.Session); valid {
		if _, err := r.API.Command(r.Context(), command, id); err != nil {
			return err
		}
	}

	return r.Redirect(r.URL.EscapedPath())
}
