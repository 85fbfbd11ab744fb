package systemtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	KindOne     = eventv1.QuestionKind_QUESTION_KIND_ONE
	KindSeveral = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	KindNumber  = eventv1.QuestionKind_QUESTION_KIND_NUMBER
	KindText    = eventv1.QuestionKind_QUESTION_KIND_TEXT
)

// DraftQuestion returns a question, with two options if its kind has any. askedIf is the number of the question whose
// first option leads to it, or 0.
func DraftQuestion(kind eventv1.QuestionKind, askedIf uint32) *commandv1.NewQuestion {
	question := &commandv1.NewQuestion{Kind: kind, Text: ClearText("Che ne dici?")}
	if kind == KindOne || kind == KindSeveral {
		question.Options = []*commandv1.NewOption{{Title: ClearText("Sì")}, {Title: ClearText("No")}}
	}
	if askedIf > 0 {
		question.AskedIf, question.AnyOf = askedIf, []uint32{1}
	}
	return question
}

// Answer fills in the question on the page and presses a button.
func (p *Tab) Answer(button string, values ...string) {
	p.T.Helper()
	for _, field := range p.All("", "name", fmt.Sprint("q", p.Question()+1)) {
		if kind := Attribute(field, "type"); kind == "radio" || kind == "checkbox" {
			SetAttribute(field, "checked", "", slices.Contains(values, ValueOf(field)))
		} else {
			Fill(field, strings.Join(values, ""))
		}
	}
	p.Do(button)
}

// Question returns the index of the question on the page, or -1.
func (p *Tab) Question() int {
	index, err := strconv.Atoi(strings.Join(p.Values("at"), ""))
	if err != nil {
		return -1
	}
	return index
}

func (p *Tab) Expect(texts ...string) {
	p.T.Helper()
	ExpectTexts(p.T, p.Address.String(), p.Source, texts...)
}

func (p *Tab) ExpectNo(text string) {
	p.T.Helper()
	if strings.Contains(p.Source, text) {
		p.T.Errorf("%s shows %q, want it hidden", p.Address, text)
	}
}

// Act fills in the form of an act, and sends it. value is its text, or else the value of its list.
func (p *Tab) Act(act, value string) {
	p.T.Helper()
	for node := range EnclosingForm(p.First("input", "name", "do", "value", act)).Descendants() {
		if (node.Data == "textarea" || node.Data == "select") && value != "" {
			Fill(node, value)
		}
		if node.Data == "button" && !HasAttribute(node, "hidden") {
			p.Press(node)
			return
		}
	}
}
