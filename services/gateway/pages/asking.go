package pages

import (
	"net/url"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Questionnaires (docs/rules/asking.md): the list of a group, a new one, the answers one question at a time, and the
// result with the group's reply. Respondents may have no seat, no account and no JavaScript.

// QuestionnairePage is a page about questionnaires. Each part appears only if it is set.
type QuestionnairePage struct {
	Kind, Title, Problem, Command string
	// Problems are the wrong rows of a list.
	Problems []string
	Says     []string
	Links    []PageLink
	List     []QuestionnaireLine
	// Question is the question to answer; Carried are the answers to the other ones.
	Question *QuestionForm
	Carried  []FormOption
	// Thanks offers to change or withdraw answers; Others, to answer as another person on the same device.
	Thanks, Others bool
	Results        []QuestionResult
	Reply          []string
	// Replies are the choices of the facilitator's form for the group's reply, and Typed its text.
	Replies []FormOption
	Typed   string
	// Runs offers to close or cancel the questionnaire, and Days to move its closing time.
	Runs bool
	Days []int
	New  *NewQuestionnaire
	// Code is the code on paper with which the respondent answers, or "". The forms carry it along.
	Code string
	// AsksCode shows the field for the code.
	AsksCode bool
	// Earlier is the result of the question in the first round.
	Earlier []QuestionResult
	// Sheet prints codes.
	Sheet *CodeSheet
	// Link makes a focus group a source of an item, or is nil.
	Link *SourceForm
	// Progress is who has answered a survey of organisations, and Roles the declared roles beside the evidenced ones.
	Progress *Progress
	Roles    *RolesCompared
	Files    []FileLinks
	// Missing is the number of questions that the respondent can still answer.
	Missing int
	// Keep are the rated statements of which the group can decide in the open meeting which ones stay.
	Keep []FormOption
	// Topics offers to propose an agenda item about the whole result or one question.
	Topics []FormOption
}

// SourceForm is the form that links a focus group to an agenda item.
type SourceForm struct{ Items, Sessions []FormOption }

// FocusGroups returns that form, or nil without a focus group that is over or without an item.
func FocusGroups(group *apiv1.InitiativeView) *SourceForm {
	f := &SourceForm{}
	for _, s := range group.GetSessions() {
		if s.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP && s.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			f.Sessions = append(f.Sessions, FormOption{Value: s.Id, Text: s.Title})
		}
	}

	for _, i := range group.GetItems() {
		if i.Phase == apiv1.ItemPhase_ITEM_PHASE_PROPOSED || i.Phase == apiv1.ItemPhase_ITEM_PHASE_ADMITTED {
			f.Items = append(f.Items, FormOption{Value: i.Id, Text: i.Title})
		}
	}

	if len(f.Items) == 0 || len(f.Sessions) == 0 {
		return nil
	}

	return f
}

// QuestionnaireLine is a questionnaire in the list.
type QuestionnaireLine struct {
	Title, Href string
	Says        []string
	// Answer is the address of the questions while they are open, or "".
	Answer string
}

// QuestionnaireList builds the list of a group's questionnaires.
func QuestionnaireList(
	lang, workspace, initiative, title string, all []*apiv1.QuestionnaireView, runs bool,
) QuestionnairePage {
	l := locale(lang)
	here := initiativeAddress(workspace, initiative, "")
	page := QuestionnairePage{Kind: l.say("page/ask"), Title: title, Says: []string{l.say("page/ask-or-vote")}}
	page.Links = append(page.Links, PageLink{l.say("page/ask-to-group"), here})

	if runs {
		page.Links = append(page.Links, PageLink{l.say("page/ask-new"), here + "/questions/new"})
	}
	if len(all) == 0 {
		page.Says = append(page.Says, l.say("page/ask-nothing"))
	}

	for _, q := range all {
		line := QuestionnaireLine{Title: q.Title, Href: QuestionnaireAddress(workspace, q.Id), Says: l.questionnaireState(q)}
		if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN && !q.ForEvaluators {
			line.Answer = AnswerAddress(workspace, q)
		}
		page.List = append(page.List, line)
	}

	return page
}

// AnswerAddress returns the address at which people answer a questionnaire, with its link if it has one.
func AnswerAddress(workspace string, q *apiv1.QuestionnaireView) string {
	address := (&url.URL{Path: "/ask/" + workspace + "/" + q.Id}).EscapedPath()
	if q.Link != "" {
		address += "/" + q.Link
	}
	return address
}

// LinkToSession adds a link back to the meeting whose participants are asked.
func (p *QuestionnairePage) LinkToSession(lang, workspace string, q *apiv1.QuestionnaireView) {
	if q.Session != "" {
		p.Links = append(p.Links, PageLink{locale(lang).say("page/to-session"), SessionAddress(workspace, q.Session)})
	}
}

// questionnaireState says when a questionnaire closes, how many people answered, and whether the group owes a reply.
func (l locale) questionnaireState(q *apiv1.QuestionnaireView) (says []string) {
	switch q.Phase {
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED:
		if q.KeyLost {
			return []string{l.say("page/ask-key-lost")}
		}
		return []string{l.say("page/ask-cancelled"), q.CancelledBecause}
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		says = append(says, l.say("page/ask-until", "when", l.moment(q.ClosesAt)))
		if q.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
			return says
		}
	default:
		says = append(says, l.say("page/ask-closed", "when", l.moment(q.ClosesAt)))
	}

	if q.Asked > 0 {
		says = append(says, l.say("page/ask-answered-of", "n", n(q.Answered), "asked", n(q.Asked)))
	} else {
		says = append(says, l.say("page/ask-answered", "n", n(q.Answered)))
	}

	if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED && q.Reply == nil {
		says = append(says, l.say("page/ask-reply-due"))
	}
	if q.WithCode > 0 {
		says = append(says, l.say("page/ask-with-code", "n", n(q.WithCode)))
	}

	return says
}
