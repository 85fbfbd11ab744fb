package minutes

import (
	"strings"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestMinutes_SayADecidedSentenceOnce(t *testing.T) {
	t.Parallel()

	const decided = "Andiamo al lago"
	for paragraph, want := range map[string]string{
		"Piove. Andiamo al lago.":            "Piove.",
		"Andiamo al lago":                    "",
		"Andiamo al lago! Poi si vede.":      "Poi si vede.",
		"Andiamo al lago solo se non piove.": "Andiamo al lago solo se non piove.",
		"Ada dice: Andiamo al lago.":         "Ada dice: Andiamo al lago.",
		"Per il dott. Andiamo al lago.":      "Per il dott. Andiamo al lago.",
		"2. Andiamo al lago. Costa poco.":    "2. Al mare. Costa poco.",
		"b) Andiamo al lago":                 "b) Al mare",
		"Andiamo al lago.it":                 "Andiamo al lago.it",
	} {
		var got string
		for _, left := range (builder{}).withDecided([]doc.TypedLine{{Line: doc.UserText(paragraph)}}, decided+".", "Al mare") {
			got += typedText(left.Line)
		}
		doctest.Want(t, paragraph, got, want)
	}
}

func TestMinutes_LeaveOutTheSentenceOfACorrectedOutcome(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	item := input.Session.Items[0]
	item.Decisions[0].Question, item.Decisions[0].Proposal = "Andiamo il 17 aprile.", ""
	input.Session.LateChanges = []*apiv1.LateChange{{
		Kind: apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_CHANGED, Item: item.Id, Decision: item.Decisions[0].Id,
		Before: &feedv1.Summary{Wording: "Andiamo il 10 aprile."},
	}}
	input.Notes = &apiv1.NotesView{Paragraphs: []*apiv1.NoteParagraph{
		{Item: item.Id, Parts: []*apiv1.NotePart{{Text: "Il lago piace. Andiamo il 10 aprile."}}},
	}}

	text := doctest.Markdown(t, buildMinutesAlone("it", input))
	doctest.WantTexts(t, "minutes", text, "Il lago piace.", "Andiamo il 17 aprile.")
	doctest.WantNoTexts(t, "minutes", text, "il 10 aprile")
}

func TestMinutes_KeepTheStructureAroundWhatIsLeftOut(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	item := input.Session.Items[0]
	item.Decisions[0].Question, item.Decisions[0].Proposal = "Andiamo al lago.", ""
	note := func(item string, kind eventv1.ParagraphKind, depth uint32, parts ...*apiv1.NotePart) *apiv1.NoteParagraph {
		return &apiv1.NoteParagraph{Item: item, Parts: parts, Layout: &eventv1.ParagraphLayout{Kind: kind, Depth: depth}}
	}
	const bullet, row = eventv1.ParagraphKind_PARAGRAPH_KIND_BULLET, eventv1.ParagraphKind_PARAGRAPH_KIND_ROW
	type part = apiv1.NotePart
	input.Notes = &apiv1.NotesView{Paragraphs: []*apiv1.NoteParagraph{
		note("closing", 0, 0, &part{Text: "Saluti."}),
		note(item.Id, bullet, 0, &part{Text: "mare", Link: "https://example.org"}, &part{Text: "!", Link: "ftp://example.org"}),
		{Item: item.Id, Parts: []*part{{Gap: apiv1.NoteGap_NOTE_GAP_SENTENCE}}},
		note(item.Id, bullet, 0, &part{Text: "Andiamo al "}, &part{Text: "lago", Bold: true}),
		note(item.Id, bullet, 1, &part{Text: "in treno", Bold: true}),
		note(item.Id, row, 0, &part{Text: "Biglietti\t"}, &part{Gap: apiv1.NoteGap_NOTE_GAP_NAME}),
		note("opening", 0, 0, &part{Text: "Benvenuti."}),
	}}

	text := doctest.Markdown(t, buildMinutesAlone("it", input))
	doctest.WantTexts(t, "minutes", text,
		"Benvenuti.\n\n## 1. ", "* [mare](<https://example.org>)\\!\n* Andiamo al **lago**\n  * **in treno**\n",
		"| Biglietti | Una persona |",
		"&nbsp;\n\nSaluti.\n\n- **")
	doctest.WantNoTexts(t, "minutes", text, "non riportate)", "Altri appunti", "Allegato")

	input.Session.MinutesFrame = &apiv1.MinutesFrame{TellsSending: true}
	text = doctest.Markdown(t, buildMinutesAlone("it", input))
	doctest.WantTexts(t, "minutes that an earlier version approved", text, "\\!\n* **in treno**\n")
}

func TestMinutes_SayAPersonInNotesDecisionsAndTasks(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	item := input.Session.Items[0]
	item.Decisions[0].Question, item.Decisions[0].Proposal = "[…] compra la macchina.", ""
	input.Session.Tasks = []*apiv1.TaskView{{Item: item.Id, Text: "Telefonare a […]"}}
	input.Notes = &apiv1.NotesView{Paragraphs: []*apiv1.NoteParagraph{
		{Item: item.Id, Parts: []*apiv1.NotePart{
			{Text: "È rotta. "}, {Gap: apiv1.NoteGap_NOTE_GAP_NAME}, {Text: " compra la macchina."},
		}},
		{Item: "tolto", Parts: []*apiv1.NotePart{{Text: "Ada saluta. "}, {Gap: apiv1.NoteGap_NOTE_GAP_SENTENCE}}},
	}}

	page := doctest.HTML(t, "it", minutesPage("it", input, false))
	doctest.WantTexts(t, "minutes", page, ">È rotta.<", "Telefonare a una persona.", "Ada saluta. (parole non riportate)")
	doctest.WantNoTexts(t, "minutes with the annex", doctest.Markdown(t, buildMinutes("it", input)), "…")
	doctest.Want(t, "times that the decision is printed", strings.Count(page, "Una persona compra la macchina."), 1)
}

func TestMinutes_SayDecidedOnlyOfTheGroupsDecision(t *testing.T) {
	t.Parallel()

	for want, summary := range map[string]*feedv1.Summary{
		">Decisa<":                 {Kind: "decision", Label: "decided"},
		">Richiesta<":              {Kind: "request", Label: "waiting"},
		"Richiesta di una persona": {Kind: "member_request", Label: "unsent"},
	} {
		input := demoInput(t)
		view := input.Session.Items[0].Decisions[0]
		view.Charter.Rule, view.Summary = &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}, summary

		page := doctest.HTML(t, "it", minutesPage("it", input, false))
		doctest.WantTexts(t, summary.Kind, page, want)
		doctest.Want(t, summary.Kind+" is the group's", strings.Contains(page, "Ha deciso il gruppo"), summary.Kind == "decision")
	}
}

func TestMinutes_OfEarlierVersionsKeepTheirWords(t *testing.T) {
	t.Parallel()

	for _, tellsSending := range []bool{false, true} {
		input := demoInput(t)
		input.Session.MinutesFrame = &apiv1.MinutesFrame{TellsSending: tellsSending}
		input.Session.Items[0].Decisions[0].Summary = &feedv1.Summary{Kind: "request", Label: "unsent"}

		text := doctest.Markdown(t, buildMinutes("it", input))
		doctest.Want(t, "minutes and annex say that it is unsent", strings.Contains(text, "Da mandare"), tellsSending)

		input.Session.Items[0].Decisions[0].Summary = &feedv1.Summary{
			Kind: "request", Label: "refused", Request: &feedv1.RequestSummary{Answer: "no", WrittenDown: true},
		}
		input.Session.Items[0].Decisions[0].Request = &apiv1.ConfirmationView{}
		text = doctest.Markdown(t, buildMinutes("it", input))
		doctest.Want(t, "minutes or annex have today's sentence", strings.Contains(text, "ne ha preso nota"), !tellsSending)
		doctest.Want(t, "the answer has its former sentence", strings.Contains(text, "ha scritto la risposta"), tellsSending)
	}
}

func TestMinutes_NameRolesAsThePagesDo(t *testing.T) {
	t.Parallel()

	for _, asOnPages := range []bool{false, true} {
		input := demoInput(t)
		input.Session.MinutesFrame = &apiv1.MinutesFrame{RolesAsOnPages: asOnPages}
		text := doctest.Markdown(t, buildMinutes("en", input))
		doctest.Want(t, "the minutes have No say", strings.Contains(text, "**No say**"), asOnPages)
		doctest.Want(t, "the minutes have None", strings.Contains(text, "**None**"), !asOnPages)

		input.Session.Items[0].Decisions[0].Summary = &feedv1.Summary{Kind: "decision", Label: "questioned"}
		text = doctest.Markdown(t, buildMinutes("en", input))
		doctest.Want(t, "the group's role is Questioned", strings.Contains(text, "**Questioned** once"), asOnPages)
	}
}

func TestMinutes_KeepTheApprovedWordsOnAReplacement(t *testing.T) {
	t.Parallel()

	for isOfToday, want := range map[bool]string{false: "The same voters did this.", true: "The group itself did this."} {
		input := demoInput(t)
		input.Session.MinutesFrame = &apiv1.MinutesFrame{RolesAsOnPages: isOfToday}
		input.Session.Items[0].Decisions[0].Acts = []*apiv1.ActView{
			{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true}},
		}
		doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutes("en", input)), want)
	}
}

func TestPaperIsLargeAndInEasyItalian(t *testing.T) {
	t.Parallel()

	const large = `class="minutes large" lang="it-x-facile"`
	input := demoInput(t)
	doctest.WantTexts(t, "minutes", doctest.HTML(t, "it", largeMinutes("it", input)), large, "Abbiamo votato sì")
	doctest.WantTexts(t, "invitation", doctest.HTML(t, "it", invitation("it", input)),
		large, "Di che cosa si parla", input.Session.Items[0].Title, "Dillo a chi facilita")
}
