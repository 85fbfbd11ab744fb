package questionnaires

import (
	"net/url"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func themeLinks(loc doc.Locale, workspace string, view *apiv1.QuestionnaireView) (links []doc.Link) {
	for _, question := range view.Questions {
		if len(question.Texts) > 0 && question.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT {
			links = append(links, doc.Link{
				Text: loc.Say("page/themes-find") + " " + usertext.Isolate(question.Text),
				Href: doc.QuestionnaireAddress(workspace, view.Id) + "/themes/" + url.PathEscape(question.Code),
			})
		}
	}

	return links
}

func focusGroupThemeLinks(loc doc.Locale, workspace string, group *apiv1.InitiativeView) (links []doc.Link) {
	for _, session := range group.GetSessions() {
		if session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP &&
			session.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			links = append(links, doc.Link{
				Text: loc.Say("page/themes-find") + " " + usertext.Isolate(session.Title),
				Href: doc.SessionAddress(workspace, session.Id) + "/themes",
			})
		}
	}

	return links
}

func themesForm(themes *apiv1.ThemesView) url.Values {
	form := url.Values{"who": {"present"}}
	for _, theme := range themes.GetThemes() {
		addQuestion(form, theme.Text, eventv1.QuestionKind_QUESTION_KIND_SCALE, nil, displayCondition{})
	}

	return form
}
