package doc

import (
	"html/template"

	"tavolo/pkg/domain/followup"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Square is the mark of one decision. Its fill is a role, and its sign is what came of the decision. Screen readers skip
// it, so the words beside it, or the name of its link, must say the same. The style sheets size it by --square.
type Square struct {
	// Kind is decisive, consultative, none, other, questioned, did_not_vote or absent. Any other leaves a blank.
	Kind string
	Sign followup.Sign
}

// SquareOf returns the square that a listed decision has in its cell.
func SquareOf(evaluated *apiv1.EvaluatedDecision) Square {
	return Square{evaluated.Kind, followup.Result(evaluated.Result).Sign()}
}

// BareSign returns a sign without a fill.
func BareSign(sign followup.Sign) Square { return Square{"bare", sign} }

// HTML needs no template, because the country's page has thousands of squares.
func (s Square) HTML() template.HTML {
	class := "square " + s.Kind
	if s.Sign != followup.NoSign {
		class += " sign-" + string(s.Sign)
	}
	return template.HTML(`<i class="` + template.HTMLEscapeString(class) + `" aria-hidden="true"></i>`)
}
