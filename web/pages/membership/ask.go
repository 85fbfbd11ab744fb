package membership

import (
	"cmp"
	"io"
	"net/http"
	"net/url"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

var askTemplate = doc.NewTemplate(templates, "ask.html")

// askPage is a page with one short form: a name, a few questions, or only a button.
type askPage struct {
	Title   string
	Lead    []string
	Points  []string
	Problem string
	// Passkey is "needed" or "missing" if the button must first use or create a passkey.
	Passkey string
	// Action is the address to which the form is sent. It is "" for the page's own.
	Action, Command string
	Name            *forms.Field
	Questions       []radioGroup
	Checkboxes      []forms.Option
	Readers         *doc.Readers
	// Warning says what cannot be undone, and makes the button red.
	Warning string
	// ButtonIfLeaving replaces Button while the choice "leave" is selected.
	ButtonIfLeaving string
	// Hidden has the fields that say what the form is about.
	Hidden       []forms.Option
	Button, Note string
	Links        doc.Line
	// IsPrivate makes the browser forget the answers, so that Back does not show them to the next person.
	IsPrivate bool
}

// radioGroup is a question with its common choices as cards. The side also has Others, which appear on demand.
type radioGroup struct {
	Name, Legend string
	// Lead and Points stand above the choices, and Note below them.
	Lead, Note string
	Points     []string
	// Readers stands above the choices if they are InRow, and else below them.
	Readers *doc.Readers
	// FoldTitle opens FoldText, which says what follows from an answer.
	FoldTitle, FoldText string
	InRow               bool
	Choices, Others     []forms.Option
	IsOther             bool
	Employed            *bool
}

func (g radioGroup) IsEmployed() bool { return g.Employed != nil && *g.Employed }

func (p askPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, askTemplate, doc.Head{Title: p.Title, Script: p.Passkey != "" || p.IsPrivate}, p)
}

func (p askPage) showRefused(r *site.Request, err error) error {
	if reason, ok := strings.CutPrefix(decider.CodeOf(err), "account/passkey-"); ok {
		p.Passkey = reason
	}
	return r.ShowFormError(err, site.StatusFromErrorCode, func(status int, problem string) error {
		p.Problem = problem
		return r.Show(status, p)
	})
}

func (p askPage) showUnanswered(r *site.Request) error {
	p.Problem = r.Say("page/person-lacks-answer")
	return r.Show(http.StatusUnprocessableEntity, p)
}

const otherSide = "other"

func (p roster) radioGroup(q question, value string) radioGroup {
	loc := p.Locale
	group := radioGroup{Name: q.code, Legend: loc.Say(q.legend)}
	isSide := q.code == sideQuestion.code
	value, employed := strings.CutSuffix(value, employedSuffix)
	switch q.code {
	case sideQuestion.code:
		group.Employed, group.IsOther = &employed, value == otherSide
		group.Lead, group.Readers = loc.Say("page/side-why"), doc.Private(p.readership.Line(loc, "page/who-reads-side"))
		group.FoldTitle, group.FoldText = loc.Say("page/side-in-group"), loc.Say("page/side-in-group-what")
	case researchQuestion.code:
		group.Lead, group.Note, group.InRow = loc.Say("page/research-what"), loc.Say("page/research-free"), true
		for _, key := range []string{"page/research-side", "page/research-came", "page/research-spoke", "page/research-role"} {
			group.Points = append(group.Points, loc.Say(key))
		}
		group.Readers = doc.Private(p.readership.Line(loc, "page/who-reads-research"))
		group.FoldTitle, group.FoldText = loc.Say("page/research-if-no"), loc.Say("page/research-if-no-what")
	case showQuestion.code:
		group.Lead, group.Note, group.InRow = loc.Say("page/show-why"), loc.Say("page/show-free"), true
		group.Readers = doc.Named(loc.Say("page/who-reads-shown-side"))
	case minutesQuestion.code:
		group.Readers = doc.Named(p.readership.Line(loc, "page/who-reads-minutes"))
	}

	for _, c := range q.choices {
		option := forms.Option{Value: c.value, Text: loc.Say(cmp.Or(c.ownWords, c.text)), Chosen: c.value == value}
		if c.hint != "" {
			option.Hint = loc.Say(c.hint)
		}

		switch {
		case strings.HasSuffix(c.value, employedSuffix):
		case !isSide, c.value == "user", c.value == "family", c.value == "psw", c.value == "professional":
			group.Choices = append(group.Choices, option)
		case c.value == sideUnsaid:
			other := forms.Option{Value: otherSide, Text: loc.Say("page/own-side-others"), Chosen: group.IsOther}
			group.Choices = append(group.Choices, other, option)
		default:
			group.Others, group.IsOther = append(group.Others, option), group.IsOther || option.Chosen
		}
	}

	return group
}

func (q question) submitted(form url.Values) (choice, bool) {
	value := form.Get(q.code)
	if value == otherSide {
		value = form.Get(q.code + "-other")
	}
	if chosen, ok := q.find(value + employedSuffix); ok && form.Has(q.code+"-employed") {
		return chosen, true
	}
	return q.find(value)
}

// radioGroups returns the questions with the answers of a refused form. Without a form nothing is chosen.
func (p roster) radioGroups(form url.Values, asked ...question) (groups []radioGroup) {
	for _, q := range asked {
		chosen, _ := q.submitted(form)
		groups = append(groups, p.radioGroup(q, cmp.Or(chosen.value, form.Get(q.code))))
	}
	return groups
}

// sendForm records nothing new if the same form sends the same command again.
func sendForm(r *site.Request, form url.Values, command proto.Message) (*commandv1.Receipt, error) {
	content, err := proto.MarshalOptions{Deterministic: true}.Marshal(command)
	if err != nil {
		return nil, err
	}

	id, ok := forms.CommandID(form.Get("command"), string(proto.MessageName(command)), string(content))
	if !ok {
		return nil, decider.Refuse("gateway/unreadable", "encoding", "form")
	}
	return r.API.Command(r.Context(), command, id)
}

func (p roster) newPersonPage(form url.Values) askPage {
	return askPage{
		Title: p.Say("page/person-add"), Lead: []string{p.Say("page/person-add-what")}, Command: site.NewFormID(),
		Name:      p.nameField(form.Get("name")),
		Questions: p.radioGroups(form, minutesQuestion, sideQuestion, researchQuestion), IsPrivate: true,
		Button: p.Say("page/person-add-send"), Note: p.Say("page/person-told-today"),
	}
}

func (p roster) nameField(value string) *forms.Field {
	return &forms.Field{Label: p.Say("page/person-name"), Hint: p.Say("page/person-name-hint"), Value: value}
}

func showNewPerson(r *site.Request, people roster) error {
	return r.Show(http.StatusOK, people.newPersonPage(nil))
}

func addPerson(r *site.Request, people roster) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	enrolment := &commandv1.Enrolment{Name: rpc.ClearText(form.Get("name"))}
	if side, isAnswered := sideQuestion.submitted(form); isAnswered {
		enrolment.Constituency, enrolment.EmployedByDepartment = side.side()
		enrolment.Consents = side.sideUnsaidStatements()
	}
	for _, q := range []question{minutesQuestion, researchQuestion} {
		if chosen, isAnswered := q.submitted(form); isAnswered {
			enrolment.Consents = append(enrolment.Consents, chosen.statements(nil, "")...)
		}
	}

	receipt, err := sendForm(r, form, &commandv1.EnrolParticipants{
		Workspace: people.workspace, Initiative: people.initiative(), ByName: true,
		Enrolments: []*commandv1.Enrolment{enrolment},
	})
	if err != nil {
		return people.newPersonPage(form).showRefused(r, err)
	}

	return r.RedirectAfter(receipt, people.address(""))
}

func (p roster) answerPage(member *apiv1.ParticipantView, code string, form url.Values) (askPage, error) {
	page := askPage{
		Command: site.NewFormID(), Button: p.Say("page/person-save"),
		Links: p.backTo(member),
	}
	title := func(label string) string { return p.name(member.Participant) + ": " + p.Say(label) }

	if code == "name" {
		page.Title, page.Name = title("page/person-name"), p.nameField(member.Name)
		return page, nil
	}

	q, ok := findQuestion(code)
	if !ok {
		return page, decider.Refuse("gateway/not-found")
	}
	value := q.answer(member)
	if chosen, ok := q.submitted(form); ok {
		value = chosen.value
	}
	page.Title, page.Questions = title(q.label), []radioGroup{p.radioGroup(q, value)}
	if replacesSide(q, member) {
		page.Questions = append(page.Questions, p.radioGroups(form, reasonQuestion)...)
	}
	page.Note = p.Say("page/person-told-today")

	return page, nil
}

func replacesSide(q question, member *apiv1.ParticipantView) bool {
	return q.code == sideQuestion.code && member.Constituency != ""
}

func showAnswer(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	page, err := people.answerPage(member, r.PathValue("topic"), nil)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, page)
}

func saveAnswer(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	page, err := people.answerPage(member, r.PathValue("topic"), form)
	if err != nil {
		return err
	}

	var command proto.Message
	if q, isQuestion := findQuestion(r.PathValue("topic")); isQuestion {
		chosen, ok := q.submitted(form)
		if !ok {
			return page.showUnanswered(r)
		}

		isSame := chosen.value == q.answer(member)
		reason, hasReason := reasonQuestion.submitted(form)
		if replacesSide(q, member) && !isSame && !hasReason {
			page.Problem = r.Say("page/side-reason-missing")
			return r.Show(http.StatusUnprocessableEntity, page)
		}
		command = people.recordAnswer(member, chosen, isSame || reason.value == sideWasWrong)
	} else {
		name, err := rpc.CheckName(form.Get("name"))
		if err != nil {
			return page.showRefused(r, err)
		}
		command = &commandv1.NameParticipant{
			Workspace: people.workspace, Initiative: people.initiative(), Participant: member.Participant,
			Name: rpc.ClearText(name),
		}
	}

	receipt, err := sendForm(r, form, command)
	if err != nil {
		return page.showRefused(r, err)
	}
	return r.RedirectAfter(receipt, people.address("/"+member.Participant))
}
