package minutes

import (
	"slices"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// sinceLastTime has a line for all minutes that the meeting approved, for each step that it wrote down about an earlier
// outcome or task, and for each answer that had arrived since the meeting before.
func (b builder) sinceLastTime() []doc.Block {
	view := b.input.Session

	var lines []doc.Line
	for _, earlier := range append(slices.Clone(view.GetEarlierMinutes()), view.GetPreviousMinutes()) {
		if earlier.GetApproval().GetApprovedIn() != "" {
			lines = append(lines, b.approvalLine(earlier).Add("."))
		}
	}

	for _, point := range view.GetOpenPoints() {
		for _, step := range point.Steps {
			lines = append(lines, b.stepLine(point, step))
		}

		// An open session also lists answers of long ago, whose requests remain to be carried out.
		isNews := point.Kind == apiv1.OpenPointKind_OPEN_POINT_KIND_ANSWERED || view.Session.GetClosedAt() != nil
		if point.Kind == apiv1.OpenPointKind_OPEN_POINT_KIND_CALLED_OFF {
			lines = append(lines, reportLine(outcometext.Step(string(b.Locale), followup.StepCalledOff, ""), point.Summary.Wording))
		} else if isNews && point.Task == nil && len(point.Steps) == 0 && point.Summary.GetRequest().GetAnswer() != "" {
			lines = append(lines, b.answerLine(point.Summary))
		}
	}

	return roll(b.FactLines("page/since", lines))
}

func (b builder) answerLine(summary *feedv1.Summary) doc.Line {
	words := b.wordsAsApproved(summary, outcometext.Names{})
	return reportLine(outcometext.Answer(string(b.Locale), summary.Request.Answer), summary.Wording,
		words.Whose, words.Course, b.quoted(words.Reason), words.Result)
}

func (b builder) stepLine(point *apiv1.OpenPoint, step *apiv1.ReportedStep) doc.Line {
	writer, what := b.stepWriter(step.RecordedBy), outcometext.Step(string(b.Locale), step.Step, step.Due)
	if point.Task != nil {
		if step.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE {
			what = b.Say("page/since-task-done")
		}
		return reportLine(what, point.Task.Text, b.whoAndWhen(point.Task), writer)
	}

	var corrected string
	if step.Corrected {
		corrected = b.Say("page/since-corrected")
	}
	whose := b.wordsAsApproved(point.Summary, outcometext.Names{}).Whose
	return reportLine(what, point.Summary.GetWording(), whose, b.quoted(step.Reason), writer, corrected)
}

// stepWriter returns "" for the one person whom the head of the minutes names as their writer.
func (b builder) stepWriter(participant string) string {
	name := b.shownName(participant)
	switch {
	case name == "":
		return b.Say("page/since-written-by-group")
	case b.isFormal() && slices.Equal(b.input.Notes.GetWrittenBy(), []string{participant}):
		return ""
	}
	return b.Say("page/since-written-by", "who", name)
}

func reportLine(what, wording string, details ...string) doc.Line {
	line := doc.Strong(what).Add(" ", doc.UserText(asSentence(wording))...)
	return line.Add(" ", doc.Piece{Text: joinSentences(details...), Quiet: true})
}
