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

func (b builder) notes(item *apiv1.ItemView) []doc.Block {
	paragraphs := b.paragraphs(func(id string) bool { return id == item.Id })
	for _, decision := range item.Decisions {
		if hasResult(decision) {
			removeLastSentence(paragraphs, decisionWording(decision))
		}
	}
	return ownParagraphs(paragraphs)
}

func ownParagraphs(texts []string) (blocks []doc.Block) {
	for _, text := range texts {
		if text = strings.TrimSpace(text); text != "" {
			blocks = append(blocks, doc.Paragraph(doc.UserText(text)))
		}
	}
	return blocks
}

func (b builder) paragraphs(isOfItem func(id string) bool) (texts []string) {
	erased := b.Say("page/gap-erased")
	for _, paragraph := range b.input.Notes.GetParagraphs() {
		if !isOfItem(paragraph.Item) {
			continue
		}

		var text string
		for _, part := range paragraph.Parts {
			switch part.Gap {
			case apiv1.NoteGap_NOTE_GAP_NAME:
				text = appendSomebody(b.Locale, text)
			case apiv1.NoteGap_NOTE_GAP_SENTENCE:
				text += b.Say("page/gap-withheld")
			case apiv1.NoteGap_NOTE_GAP_ERASED:
				text += erased
			default:
				text += part.Text
			}
		}
		texts = append(texts, text)
	}

	return slices.CompactFunc(texts, func(x, y string) bool { return x == erased && y == erased })
}

func appendSomebody(loc doc.Locale, text string) string {
	if isSentenceStart(text) {
		return text + capitalized(loc.Say("page/somebody"))
	}
	return text + loc.Say("page/somebody")
}

func removeLastSentence(paragraphs []string, sentence string) {
	sentence = strings.TrimRight(strings.TrimSpace(sentence), sentenceEnds)
	for i, paragraph := range slices.Backward(paragraphs) {
		start := strings.LastIndex(paragraph, sentence)
		if sentence == "" || start < 0 {
			continue
		}

		before, after := paragraph[:start], paragraph[start+len(sentence):]
		rest := strings.TrimLeft(after, sentenceEnds)
		if isSentenceStart(before) && (strings.TrimSpace(after) == "" || rest != after) {
			paragraphs[i] = before + strings.TrimSpace(rest)
			return
		}
	}
}

// withSomebody returns a copy of view whose titles, outcomes, reasons and tasks say "a person" in place of each gap.
func withSomebody(loc doc.Locale, view *apiv1.SessionView) *apiv1.SessionView {
	if view == nil {
		return nil
	}

	fill := func(text *string) {
		pieces := strings.Split(*text, markedtext.Ellipsis)
		*text = pieces[0]
		for _, piece := range pieces[1:] {
			*text = appendSomebody(loc, *text) + piece
		}
	}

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
	for _, task := range slices.Concat(view.Tasks, view.MinutesFrame.GetLaterTasks()) {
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
