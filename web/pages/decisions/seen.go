package decisions

import (
	"io"
	"slices"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// This file asks members whether an outcome was really done.

type seenQuestion struct {
	Readers    *doc.Readers
	HasVouched bool
	// Others are the members for whom a facilitator can answer.
	Others []forms.Option
}

// seenQuestion returns nil while a doubt stands, because each further yes has a name, and would narrow down its author.
func (b Builder) seenQuestion(input Input) *seenQuestion {
	view := b.Decision
	if !b.mayWrite || input.Me == "" && !input.Facilitates ||
		requeststage.Of(view.Summary) != followup.Done || view.Summary.Doubted {
		return nil
	}

	vouched := witnesses(view)
	question := &seenQuestion{HasVouched: slices.Contains(vouched, input.Me)}
	question.Readers = doc.Named(input.Readership.Line(b.Locale, "page/do-seen-what"))
	if view.FewCanDoubt {
		question.Readers = doc.Named(input.Readership.Line(b.Locale, "page/do-seen-few"))
	}

	for _, member := range doc.Members(input.Initiative.GetParticipants()) {
		id := member.Participant
		if input.Facilitates && member.MembershipEnd == nil && id != input.Me && !slices.Contains(vouched, id) {
			question.Others = append(question.Others, forms.Option{Value: id, Text: b.Name(id)})
		}
	}
	return question
}

// witnesses returns the members who called the outcome done or have seen it, since it was last opened again.
func witnesses(view *apiv1.DecisionView) (members []string) {
	steps := newDatedSteps(&apiv1.DecisionView{Acts: view.Acts, Request: view.Request, Charter: view.Charter})
	for _, act := range followup.Standing(steps.terms, steps.acts) {
		vouches := act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED || act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN
		if vouches && act.By != "" {
			members = append(members, act.By)
		}
	}
	return members
}

// doubtReceipt alone has the secret that takes a doubt back. It has no address of its own, which a shared device's
// history would keep.
type doubtReceipt struct{ Wording, Back, FormID string }

var doubtTemplate = doc.NewTemplate(templates, "doubted.html")

// Render writes the page.
func (p doubtReceipt) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, doubtTemplate, doc.Head{Title: p.Wording}, p)
}
