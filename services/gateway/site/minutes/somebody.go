package minutes

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/doc"
)

func somebodyAfter(loc doc.Locale, text string) string {
	if isSentenceStart(text) {
		return capitalized(loc.Say("page/somebody"))
	}
	return loc.Say("page/somebody")
}

// fillGaps says "a person" in place of each name that was left out.
func fillGaps(loc doc.Locale, text string) string {
	pieces := strings.Split(text, markedtext.Ellipsis)
	text = pieces[0]
	for _, piece := range pieces[1:] {
		text += somebodyAfter(loc, text) + piece
	}
	return text
}

// withSomebody returns a copy of view whose titles, outcomes, reasons and tasks say "a person" in place of each gap.
func withSomebody(loc doc.Locale, view *apiv1.SessionView) *apiv1.SessionView {
	if view == nil {
		return nil
	}

	fill := func(text *string) { *text = fillGaps(loc, *text) }
	fillSummary := func(summary *feedv1.Summary) {
		if summary != nil {
			fill(&summary.Wording)
		}
		if request := summary.GetRequest(); request != nil {
			fill(&request.Body)
			fill(&request.Reason)
		}
	}

	view = proto.CloneOf(view)
	if view.Session != nil {
		fill(&view.Session.Title)
	}
	for _, task := range view.Tasks {
		fill(&task.Text)
	}
	for _, item := range view.Items {
		fill(&item.Title)
		for _, decision := range item.Decisions {
			fill(&decision.Question)
			fill(&decision.Proposal)
			fillSummary(decision.Summary)
			for _, act := range decision.Acts {
				fill(&act.Reason)
			}
			for _, request := range []*apiv1.ConfirmationView{decision.Request, decision.Confirmation} {
				if request != nil {
					fill(&request.Reason)
				}
			}
		}
	}
	for _, point := range slices.Concat(view.OpenPoints, view.MinutesFrame.GetOutcomesAtClose()) {
		fillSummary(point.Summary)
		if point.Task != nil {
			fill(&point.Task.Text)
		}
		for _, step := range point.Steps {
			fill(&step.Reason)
		}
	}

	return view
}
