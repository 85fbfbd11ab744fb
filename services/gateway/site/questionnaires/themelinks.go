package questionnaires

import (
	"net/url"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// themeLinks returns links to the pages on which people find themes in the answers to a questionnaire.
func themeLinks(l doc.Locale, workspace string, q *apiv1.QuestionnaireView) (all []doc.Link) {
	for _, x := range q.Questions {
		if len(x.Texts) > 0 && x.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT {
			all = append(all, doc.Link{
				l.Say("page/themes-find") + " " + typed.Own(x.Text),
				doc.QuestionnaireAddress(workspace, q.Id) + "/themes/" + url.PathEscape(x.Code),
			})
		}
	}

	return all
}

// focusGroupThemeLinks returns links to the same pages for the focus groups that are over.
func focusGroupThemeLinks(l doc.Locale, workspace string, group *apiv1.InitiativeView) (all []doc.Link) {
	for _, s := range group.GetSessions() {
		if s.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP && s.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			all = append(all, doc.Link{
				l.Say("page/themes-find") + " " + typed.Own(s.Title),
				(&url.URL{Path: "/w/" + workspace + "/s/" + s.Id + "/themes"}).EscapedPath(),
			})
		}
	}

	return all
}

// themesForm returns the form for a new questionnaire that asks how much people agree with each theme.
func themesForm(t *apiv1.ThemesView) url.Values {
	form := url.Values{"who": {"present"}}
	for _, theme := range t.GetThemes() {
		form.Add("text", theme.Text)
		form.Add("kind", doc.Itoa(int(eventv1.QuestionKind_QUESTION_KIND_SCALE)))
		form.Add("options", "")
		form.Add("condition", "")
	}

	return form
}
