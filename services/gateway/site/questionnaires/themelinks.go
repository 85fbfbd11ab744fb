package questionnaires

import (
	"net/url"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// themeLinks returns links to the pages on which people find themes in the answers to a questionnaire.
func themeLinks(loc doc.Locale, workspace string, q *apiv1.QuestionnaireView) (links []doc.Link) {
	for _, question := range q.Questions {
		if len(question.Texts) > 0 && question.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT {
			links = append(links, doc.Link{
				loc.Say("page/themes-find") + " " + typed.Own(question.Text),
				doc.QuestionnaireAddress(workspace, q.Id) + "/themes/" + url.PathEscape(question.Code),
			})
		}
	}

	return links
}

// focusGroupThemeLinks returns links to the same pages for the focus groups that are over.
func focusGroupThemeLinks(loc doc.Locale, workspace string, group *apiv1.InitiativeView) (links []doc.Link) {
	for _, s := range group.GetSessions() {
		if s.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP && s.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			links = append(links, doc.Link{
				loc.Say("page/themes-find") + " " + typed.Own(s.Title),
				(&url.URL{Path: "/w/" + workspace + "/s/" + s.Id + "/themes"}).EscapedPath(),
			})
		}
	}

	return links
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
