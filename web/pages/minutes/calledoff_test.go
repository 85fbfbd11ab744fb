package minutes

import (
	"testing"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestMinutes_CalledOffWordsNeedDecisionAndNewApproval(t *testing.T) {
	t.Parallel()

	const words = "Preferisco il treno"
	input := demoInput(t)
	item := input.Session.Items[0]
	item.FromCalledOff = []*apiv1.ContributionView{{By: item.Contributions[0].By, Text: words}}
	doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutesAlone("it", input)), words)

	input.Session.MinutesFrame = &apiv1.MinutesFrame{Unexplained: true}
	doctest.WantNoTexts(t, "earlier minutes", doctest.Markdown(t, buildMinutesAlone("it", input)), words)

	input.Session.MinutesFrame, item.Decisions = nil, nil
	doctest.WantNoTexts(t, "minutes without a decision", doctest.Markdown(t, buildMinutesAlone("it", input)), words)
}
