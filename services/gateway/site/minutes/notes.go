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

// withoutHiddenNames returns a copy of view whose titles, outcomes, reasons and tasks say "a person" for everyone whom
// the minutes hide. The view lacks only the names that the room may not read, and only those that were sealed apart.
func withoutHiddenNames(people doc.People, view *apiv1.SessionView) *apiv1.SessionView {
	if view == nil {
		return nil
	}

	var members []markedtext.Person
	for _, participant := range people.ByID {
		if participant.OrganisationKind() == "" && participant.MergedInto == "" {
			members = append(members, markedtext.Person{ID: participant.Participant, Name: participant.Name, Distance: 1})
		}
	}
	for _, seat := range view.GetSeats() {
		if participant := people.ByID[seat.Participant]; participant != nil &&
			participant.OrganisationKind() == "" && !seat.Absent {
			members = append(members, markedtext.Person{ID: seat.Participant, Name: participant.Name})
		}
	}
	names := markedtext.NewNames(members)
	privacy := func(participant string) markedtext.Privacy {
		if people.HidesName(participant) {
			return markedtext.Anonymous
		}
		return markedtext.Named
	}
	hide := func(text *string) {
		pieces := strings.Split(names.MarkNotes(*text).Show(privacy).String(), markedtext.Ellipsis)
		*text = pieces[0]
		for _, piece := range pieces[1:] {
			*text = appendSomebody(people.Locale, *text) + piece
		}
	}

	hideInSummary := func(summary *feedv1.Summary) {
		if summary != nil {
			hide(&summary.Wording)
		}
		if request := summary.GetRequest(); request != nil {
			hide(&request.Body)
			hide(&request.Reason)
		}
	}

	view = proto.CloneOf(view)
	if view.Session != nil {
		hide(&view.Session.Title)
	}
	for _, task := range slices.Concat(view.Tasks, view.MinutesFrame.GetLaterTasks()) {
		hide(&task.Text)
	}
	for _, item := range view.Items {
		hide(&item.Title)
		for _, decision := range item.Decisions {
			hide(&decision.Question)
			hide(&decision.Proposal)
			hideInSummary(decision.Summary)
			for _, act := range decision.Acts {
				hide(&act.Reason)
			}
			for _, request := range []*apiv1.ConfirmationView{decision.Request, decision.Confirmation} {
				if request != nil {
					hide(&request.Reason)
				}
			}
		}
	}
	for _, point := range slices.Concat(view.OpenPoints, view.MinutesFrame.GetOutcomesAtClose()) {
		hideInSummary(point.Summary)
		if point.Task != nil {
			hide(&point.Task.Text)
		}
		for _, step := range point.Steps {
			hide(&step.Reason)
		}
	}

	return view
}
