package questionnaires

import (
	"io"

	"tavolo/pkg/formats/doc"
	"tavolo/services/gateway/site/forms"
)

var (
	codeTemplate     = newTemplate("code.html")
	questionTemplate = newTemplate("question.html")
	resumeTemplate   = newTemplate("resume.html")
	outdatedTemplate = newTemplate("outdated.html")
	thanksTemplate   = newTemplate("thanks.html")
)

// CodePage asks for a printed access code.
type CodePage struct {
	Layout
	Code string
}

func (p CodePage) Render(w io.Writer, frame doc.Frame) error {
	head := p.head()
	head.Script = true // it reads the code from the fragment of a link
	return frame.Write(w, codeTemplate, head, p)
}

// QuestionPage asks one question.
type QuestionPage struct {
	Layout
	Question *QuestionForm
	Readers  *doc.Readers
	// Carried has the hidden fields: the access code and the answers to the other questions.
	Carried []forms.Option
	// EarlierResults shows how the question was answered last time, if the questionnaire is a rerun.
	EarlierResults []QuestionResult
	// KeepsDraft lets the browser keep a text that is being typed. Only an account hides it from the next person.
	KeepsDraft bool
	Anonymous  bool
}

func (p QuestionPage) Render(w io.Writer, frame doc.Frame) error {
	head := p.head()
	head.Unsent = &doc.UnsentForm{Action: frame.Here.EscapedPath(), OnEnter: "next"}
	return frame.Write(w, questionTemplate, head, p)
}

// ResumePage offers to continue with the unsent answers on a device, or to start again.
type ResumePage struct{ Layout }

func (p ResumePage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, resumeTemplate, p.head(), p)
}

// OutdatedPage says that the respondent has sent other answers since she began a draft, and lets her choose.
type OutdatedPage struct {
	Layout
	Carried []forms.Option
}

func (p OutdatedPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, outdatedTemplate, p.head(), p)
}

// ThanksPage confirms that answers were sent or withdrawn, and offers to change them.
type ThanksPage struct {
	Layout
	Code            string
	UnansweredCount int
	// OffersNextPerson lets another person answer on the same device.
	OffersNextPerson bool
}

func (p ThanksPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, thanksTemplate, p.head(), p)
}
