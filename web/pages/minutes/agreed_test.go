package minutes

import (
	"testing"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestMinutes_DoneIsNotCalledTheManagementsAnswer(t *testing.T) {
	t.Parallel()

	minutes := func(label string, wasApprovedEarlier bool) string {
		input := demoInput(t)
		input.Session.MinutesFrame = &apiv1.MinutesFrame{Unexplained: wasApprovedEarlier}
		view := input.Session.Items[0].Decisions[0]
		view.Request = &apiv1.ConfirmationView{}
		view.Summary = &feedv1.Summary{Kind: "request", Label: label, Request: &feedv1.RequestSummary{Answer: "yes", WrittenDown: true}}
		return doctest.Markdown(t, buildMinutes("en", input))
	}

	doctest.WantTexts(t, "a request that is done", minutes("done", false),
		"for the management. The answer is yes. That is the answer", "Done. The answer is yes. That is the answer", "for the management. Done.")
	doctest.WantTexts(t, "an accepted request", minutes("accepted", false), "Accepted. That is the answer")
	doctest.WantTexts(t, "minutes that 1.4.0 approved", minutes("done", true), "Done. That is the answer")
}
