package questionnaires

import (
	"io"
	"net/url"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Page is the template data for all pages about questionnaires. The template shows only the parts that are set.
type Page struct {
	// Kind is the small label above the Title, such as "Questionnaire". Problem is an error message, or "". Command is
	// an idempotency key that the page's forms submit.
	Kind, Title, Problem, Command string
	// Problems lists error messages for a form that can have several, such as a list with invalid rows.
	Problems []string
	Notes    []string
	Links    []doc.Link
	List     []ListEntry
	// Drafts links to the questionnaires that the reader has saved but not opened yet.
	Drafts []doc.Link
	// Group is the link back to the group at the bottom of the page. It is nil for respondents who are not members.
	Group *doc.Link
	// OffersResume shows the buttons that continue with the draft answers or start over.
	OffersResume bool
	// CanRemind shows the button that reminds the people who have not answered. LastReminderNote says when the last
	// reminder was sent.
	CanRemind        bool
	LastReminderNote string
	// Question is the current question. OtherAnswers has the answers to all remaining questions, as hidden fields.
	Question     *QuestionForm
	OtherAnswers []forms.Option
	// IsThanksPage shows the buttons that change or withdraw submitted answers. OffersNextPerson adds a button that
	// lets another person answer on the same device.
	IsThanksPage, OffersNextPerson bool
	Results                        []QuestionResult
	// Reply is the group's published response to the result, as paragraphs.
	Reply []string
	// ReplyOptions lists the choices (yes, partly, no) for the group's response to the result. EnteredReply is the text
	// that the facilitator has entered for that response.
	ReplyOptions []forms.Option
	EnteredReply string
	// CanClose shows the forms that close or cancel the questionnaire. DurationsInDays lists the choices for a new
	// closing date.
	CanClose        bool
	DurationsInDays []int
	// New is the form that creates a questionnaire. It is nil on all other pages.
	New *NewQuestionnaire
	// Code is the printed access code that the respondent entered, or "". The forms include it as a hidden field.
	Code string
	// AsksCode is true if the page shows the input for a respondent's printed access code.
	AsksCode bool
	// EarlierResults shows how the current question was answered last time, if the questionnaire is a rerun.
	EarlierResults []QuestionResult
	// Sheet has the form that issues access codes, and a printout for each new code.
	Sheet *CodeSheet
	// SourceForm is the form that links a focus group to an agenda item, or nil.
	SourceForm *SourceForm
	// Progress has the response rates of a survey of organisations.
	Progress *ResponseRates
	Roles    *RoleComparisonTable // compares service users' role as declared in the survey and as computed from decisions
	Files    []FileLinks
	// UnansweredCount is the number of questions that the respondent has left unanswered.
	UnansweredCount int
	// StatementsToVote has a checkbox for each agree/disagree statement in the questionnaire. A facilitator can put the
	// ticked statements to a vote in the current meeting.
	StatementsToVote []forms.Option
	// AgendaTopics lists the choices for proposing an agenda item: the whole questionnaire, or one of its questions.
	AgendaTopics []forms.Option
}

var pageTemplate = doc.NewTemplate(templates, "page.html")

// Render writes the page.
func (p Page) Render(w io.Writer, frame doc.Frame) error {
	head := doc.Titled(p.Kind, p.Title)
	head.Script = p.AsksCode // the script reads an access code from the URL fragment
	// Tell the language switcher which form has unsaved input, so that the input survives the switch.
	switch {
	case p.Question != nil:
		head.Unsent = &doc.UnsentForm{Action: frame.Here.EscapedPath(), OnEnter: "next"}
	case p.New != nil: // the form for a new questionnaire
		head.Unsent = &doc.UnsentForm{Action: "new"}
	}

	return frame.Write(w, pageTemplate, head, p)
}

// SourceForm holds the choices of the form that links a focus group (Sessions) to an agenda item (Items).
type SourceForm struct{ Items, Sessions []forms.Option }

// newSourceForm returns the form that links a finished focus group to an open agenda item, as a source for that item.
// It returns nil if the group has no finished focus group or no open agenda item.
func newSourceForm(group *apiv1.InitiativeView) *SourceForm {
	form := &SourceForm{}
	for _, session := range group.GetSessions() {
		isFocusGroup := session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP
		if isFocusGroup && session.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			form.Sessions = append(form.Sessions, forms.Option{Value: session.Id, Text: session.Title})
		}
	}

	for _, item := range group.GetItems() {
		if item.Phase == apiv1.ItemPhase_ITEM_PHASE_PROPOSED || item.Phase == apiv1.ItemPhase_ITEM_PHASE_ADMITTED {
			form.Items = append(form.Items, forms.Option{Value: item.Id, Text: item.Title})
		}
	}

	if len(form.Items) == 0 || len(form.Sessions) == 0 {
		return nil
	}

	return form
}

// ListEntry is one entry in the list of a group's questionnaires.
type ListEntry struct {
	Title, Href string
	Notes       []string
	// AnswerURL is the URL for answering the questionnaire, or "" if the reader cannot answer it now.
	AnswerURL string
}

// listPage builds the list of a group's questionnaires.
func listPage(
	loc doc.Locale, workspace, initiative, title string, questionnaires []*apiv1.QuestionnaireView, isFacilitator bool,
) Page {
	groupPath := doc.InitiativeAddress(workspace, initiative, "")
	page := Page{Kind: loc.Say("page/ask-list-kind"), Title: title, Notes: []string{loc.Say("page/ask-or-vote")}}

	if isFacilitator {
		page.Links = append(page.Links, doc.Link{Text: loc.Say("page/ask-new"), Href: groupPath + "/questions/new"})
	}
	if len(questionnaires) == 0 {
		page.Notes = append(page.Notes, loc.Say("page/ask-nothing"))
	}

	for _, view := range questionnaires {
		entry := ListEntry{
			Title: view.Title, Href: doc.QuestionnaireAddress(workspace, view.Id), Notes: StateNotes(loc, view),
		}
		if view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN && !view.ForEvaluators { // evaluators only read
			entry.AnswerURL = answerAddress(workspace, view)
		}
		page.List = append(page.List, entry)
	}

	return page
}

// answerAddress returns the URL path at which people answer a questionnaire. It includes the secret if the
// questionnaire is answered by link.
func answerAddress(workspace string, view *apiv1.QuestionnaireView) string {
	address := (&url.URL{Path: "/ask/" + workspace + "/" + view.Id}).EscapedPath()
	if view.Link != "" {
		address += "/" + view.Link
	}
	return address
}

// LinkToSession adds a link back to the meeting, if the questionnaire is addressed to the people at a meeting.
func (p *Page) LinkToSession(loc doc.Locale, workspace string, view *apiv1.QuestionnaireView) {
	if view.Session != "" {
		p.Links = append(p.Links, doc.Link{
			Text: loc.Say("page/to-session"), Href: doc.SessionAddress(workspace, view.Session),
		})
	}
}

// LinkToGroup adds a link at the bottom of the page, back to the group that the request's URL belongs to.
func (p *Page) LinkToGroup(r *site.Request) {
	address := doc.InitiativeAddress(r.Workspace(), groupInPath(r).Initiative, "")
	p.Group = &doc.Link{Text: r.Say("page/ask-to-group"), Href: address}
}

// StateNotes returns sentences about a questionnaire's state: when it closes or closed, how many people answered, and
// whether the group still has to respond to the result.
func StateNotes(loc doc.Locale, view *apiv1.QuestionnaireView) (notes []string) {
	switch view.Phase {
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED:
		if view.KeyLost { // the key that decrypts the anonymous answers was lost
			return []string{loc.Say("page/ask-key-lost")}
		}
		return []string{loc.Say("page/ask-cancelled"), view.CancelledBecause}
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		notes = append(notes, loc.Say("page/ask-until", "when", loc.Moment(view.ClosesAt)))
		if view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED { // anonymous answers are not counted until the close
			return notes
		}
	default:
		notes = append(notes, loc.Say("page/ask-closed", "when", loc.Moment(view.ClosesAt)))
	}

	// Asked is 0 if anyone with the link may answer. It can be below Answered, because new members can answer too.
	if view.Asked > 0 && view.Asked >= view.Answered {
		notes = append(notes, loc.Say("page/ask-answered-of", "n", view.Answered, "asked", view.Asked))
	} else {
		notes = append(notes, loc.Say("page/ask-answered", "n", view.Answered))
	}

	if view.BoxReplacedAt != nil { // the anonymous answers were restored from a backup
		notes = append(notes, loc.Say("page/ask-restored-result", "when", loc.Moment(view.BoxReplacedAt)))
	}
	if view.Begun > 0 { // respondents who paused to continue later
		notes = append(notes, loc.Say("page/ask-begun", "n", view.Begun))
	}
	if view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED && view.Reply == nil {
		notes = append(notes, loc.Say("page/ask-reply-due"))
	}
	if view.WithCode > 0 && !asksOrganisations(view) { // organisations always answer with a code
		notes = append(notes, loc.Say("page/ask-with-code", "n", view.WithCode))
	}

	return notes
}

// show renders page. It first gives the page a new idempotency key (Command), so that submitting a form twice has no
// further effect.
func show(r *site.Request, status int, page Page) error {
	page.Command = site.NewFormID()
	return r.Show(status, page)
}
