package questionnaires

import (
	"io"
	"net/url"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site"
)

// Layout has what every page of this package shows around its content. By itself it is a page with only a message.
type Layout struct {
	// Kind is the small label above the Title, such as "Questionnaire".
	Kind, Title     string
	Problems, Notes []string
	Links           []doc.Link
	// Group is the link at the bottom of the page. It is nil for respondents who are not members.
	Group *doc.Link
	// Command is the idempotency key that the page's forms submit.
	Command string
}

func questionnaireLayout(loc doc.Locale, view *apiv1.QuestionnaireView, notes ...string) Layout {
	return Layout{Kind: loc.Say("page/ask"), Title: view.Title, Notes: notes}
}

var layoutTemplate = doc.NewTemplate(templates, "layout.html")

func newTemplate(name string) doc.Template { return doc.NewTemplate(templates, "layout.html", name) }

func (p Layout) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, layoutTemplate, p.head(), p)
}

func (p Layout) head() doc.Head { return doc.Titled(p.Kind, p.Title) }

func (p *Layout) layout() *Layout { return p }

func (p *Layout) addProblem(problem string) {
	if problem != "" {
		p.Problems = append(p.Problems, problem)
	}
}

func answerAddress(workspace string, view *apiv1.QuestionnaireView) string {
	address := (&url.URL{Path: "/ask/" + workspace + "/" + view.Id}).EscapedPath()
	if view.Link != "" {
		address += "/" + view.Link
	}
	return address
}

// LinkToSession adds a link back to the meeting, if the questionnaire is addressed to the people at a meeting.
func (p *Layout) LinkToSession(loc doc.Locale, workspace string, view *apiv1.QuestionnaireView) {
	if view.Session != "" {
		p.Links = append(p.Links, doc.Link{
			Text: loc.Say("page/to-session"), Href: doc.SessionAddress(workspace, view.Session),
		})
	}
}

// LinkToGroup adds a link at the bottom of the page, back to the group that the request's URL belongs to.
func (p *Layout) LinkToGroup(r *site.Request) {
	address := doc.InitiativeAddress(r.Workspace(), groupInPath(r).Initiative, "")
	p.Group = &doc.Link{Text: r.Say("page/ask-to-group"), Href: address}
}

// StateNotes returns sentences about a questionnaire's state: when it closes or closed, how many people answered, and
// whether the group still has to respond to the result.
func StateNotes(loc doc.Locale, view *apiv1.QuestionnaireView) (notes []string) {
	switch view.Phase {
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED:
		if view.MayHaveResult {
			return []string{loc.Say("page/ask-restore-cancelled")}
		}
		if view.KeyLost {
			return []string{loc.Say("page/ask-key-lost")}
		}
		return []string{loc.Say("page/ask-cancelled"), view.CancelledBecause}
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		notes = append(notes, loc.Say("page/ask-until", "when", loc.Moment(view.ClosesAt)))
		if takesOnlyCodes(view) && !asksOrganisations(view) {
			notes = append(notes, loc.Say("page/ask-only-codes"))
		}
		if view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED { // anonymous answers are not counted until the close
			return notes
		}
	default:
		notes = append(notes, loc.Say("page/ask-closed", "when", loc.Moment(view.ClosesAt)))
	}

	// Asked is 0 if anyone with the link may answer. It can be below Answered, because new members can answer too.
	if view.Asked > 0 && view.Asked >= view.Answered {
		notes = append(notes, loc.Say("page/ask-answered-people", "n", view.Answered, "asked", view.Asked))
	} else {
		notes = append(notes, loc.Say("page/ask-answered", "n", view.Answered))
	}

	notes = append(notes, restoreNotes(loc, view)...)
	if view.Begun > 0 {
		notes = append(notes, loc.Say("page/ask-begun", "n", view.Begun))
	}
	if view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED && view.Reply == nil {
		notes = append(notes, loc.Say("page/ask-reply-due"))
	}
	if view.WithCode > 0 && takesBothWays(view) {
		notes = append(notes, loc.Say("page/ask-with-code", "n", view.WithCode))
	}
	if view.LeftOut > 0 {
		notes = append(notes, loc.Say("page/ask-left-out"))
	}

	return notes
}

func restoreNotes(loc doc.Locale, view *apiv1.QuestionnaireView) (notes []string) {
	if view.BoxReplacedAt != nil {
		notes = append(notes, loc.Say("page/ask-restored-result", "when", loc.Moment(view.BoxReplacedAt)))
	}
	if view.ClosedByRestore {
		notes = append(notes, loc.Say("page/ask-restore-closed"))
	}
	return notes
}

// show gives the page a new idempotency key, so that submitting a form twice has no further effect, and renders it.
func show[Page doc.Page, Pointer interface {
	*Page
	layout() *Layout
}](r *site.Request, status int, page Page) error {
	Pointer(&page).layout().Command = site.NewFormID()
	return r.Show(status, page)
}
