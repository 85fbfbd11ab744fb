package admin

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file has the page on which an administrator erases the texts of a meeting, or those of a group that belong to no
// meeting. It also lists the meeting's notes, because a wording often repeats one of their sentences.

var actionEraseTexts = forms.DeclareLastingAct("texts-forget", forms.TextKeys{
	Title: "page/erase", TextLabel: "page/do-forget-text", Button: "page/do-forget-yes", IfEmpty: "page/lacks-reason",
})

// paragraphPrefix tells the id of a paragraph from that of a wording.
const paragraphPrefix = "note:"

// erasableTexts is what the page offers. session is empty on the page of a group.
type erasableTexts struct {
	initiative, session string
	wordings            []*apiv1.ErasableWording
	paragraphs          []*apiv1.NoteParagraph
	hasJustErased       bool
}

func loadErasingPage(r *site.Request, viewer forms.Viewer) (site.FormPage, error) {
	texts, err := loadErasableTexts(r)

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page { return texts.page(r.Locale(), viewer) },
		Check: func(form forms.Submission) string {
			if form.Subject == "" {
				return r.Say("page/erase-lacks-text")
			}
			if paragraph := texts.repeatingParagraph(strings.Fields(form.Subject)); paragraph != "" {
				return r.Say("page/erase-repeated", "text", usertext.Isolate(paragraph))
			}
			return ""
		},
		Before: func(form forms.Submission, send site.SendCommand) error {
			wordings, notes := texts.commands(viewer.Workspace, form)
			if len(wordings.Wordings) > 0 && len(notes.Paragraphs) > 0 {
				return send(notes)
			}
			return nil
		},
		Command: func(form forms.Submission) proto.Message {
			wordings, notes := texts.commands(viewer.Workspace, form)
			switch {
			case form.Act != actionEraseTexts:
				return nil
			case len(wordings.Wordings) == 0:
				return notes
			}
			return wordings
		},
	}, err
}

func loadErasableTexts(r *site.Request) (erasableTexts, error) {
	texts := erasableTexts{session: r.PathValue("session"), hasJustErased: r.MinSequence() > 0}
	texts.initiative = r.InitiativeOf(cmp.Or(texts.session, r.PathValue("initiative"))).Initiative

	list, err := rpc.ListWordings.Call(r.Context(), r.API, &apiv1.ListWordingsRequest{
		Workspace: r.Workspace(), Initiative: texts.initiative, OfSession: texts.session, AtLeastSequence: r.MinSequence(),
	})
	if texts.wordings = list.GetWordings(); err != nil || texts.session == "" {
		return texts, err
	}

	notes, err := rpc.GetNotes.Call(r.Context(), r.API,
		&apiv1.GetNotesRequest{Workspace: r.Workspace(), Session: texts.session, AtLeastSequence: r.MinSequence()})
	texts.paragraphs = notes.GetParagraphs()
	return texts, err
}

func (t erasableTexts) commands(
	workspace string, form forms.Submission,
) (*commandv1.ForgetWording, *commandv1.ForgetNotes) {
	wordings := &commandv1.ForgetWording{Workspace: workspace, Initiative: t.initiative, Reason: rpc.ClearText(form.Text)}
	notes := &commandv1.ForgetNotes{Workspace: workspace, Session: t.session, Reason: rpc.ClearText(form.Text)}
	for id := range strings.FieldsSeq(form.Subject) {
		if paragraph, isParagraph := strings.CutPrefix(id, paragraphPrefix); isParagraph {
			notes.Paragraphs = append(notes.Paragraphs, paragraph)
		} else {
			wordings.Wordings = append(wordings.Wordings, id)
		}
	}
	return wordings, notes
}

func (t erasableTexts) page(loc doc.Locale, viewer forms.Viewer) forms.Page {
	page := forms.Page{Title: loc.Say("page/erase"), Problem: viewer.Problem}
	group := doc.InitiativeAddress(viewer.Workspace, t.initiative, "")
	if t.session == "" {
		page.Title = loc.Say("page/erase-in-group")
		page.Links = doc.Line{loc.Link("page/erase-of-meetings", group+"/documents/minutes")}
	} else {
		page.Links = doc.Line{loc.Link("page/erase-of-group", group+"/erase")}
	}

	if t.hasJustErased && viewer.Problem == "" {
		page.Blocks = append(page.Blocks, doc.Notice(loc.Say("page/erase-done")))
	}
	page.Blocks = append(page.Blocks, loc.Paragraph("page/erase-what"))
	page.After = []doc.Block{loc.Note("page/erase-copies")}

	sent := viewer.RejectedInput
	options := t.options(loc, strings.Fields(sent.Subject))
	if len(options) == 0 {
		return page.NoteIfEmpty(loc)
	}

	// The reason follows the list, so it is an extra field.
	form := page.AddForm(loc, viewer, actionEraseTexts, sent.Subject, "", "")
	form.Details = []forms.ExtraField{
		{
			Name: "who", Type: "checkbox", Options: options,
			Label: loc.Say("page/erase-which"), Hint: loc.Say("page/erase-which-hint"),
		},
		{Name: "text", Type: "text", Field: *form.Text},
	}
	form.Title, form.Text = "", nil
	return page
}

func (t erasableTexts) options(loc doc.Locale, chosen []string) (options []forms.Option) {
	add := func(label, text string, ids ...string) {
		options = append(options, forms.Option{
			Value: strings.Join(ids, " "), Text: label + ": " + usertext.Isolate(text), Chosen: slices.Contains(chosen, ids[0]),
		})
	}

	for _, wording := range t.wordings {
		var kinds []string
		for _, kind := range wording.Kinds {
			kinds = append(kinds, loc.Say("page/erase-kind-"+kind))
		}

		label := strings.Join(kinds, ", ")
		if wording.Earlier {
			label = loc.Say("page/erase-earlier", "what", label)
		}
		add(label, wording.Text, wording.Ids...)
	}

	for _, paragraph := range t.paragraphs {
		if text := paragraphText(paragraph); text != "" {
			add(loc.Say("page/erase-notes"), text, paragraphPrefix+paragraph.Id)
		}
	}

	return options
}

func paragraphText(paragraph *apiv1.NoteParagraph) string {
	var text strings.Builder
	for _, part := range paragraph.Parts {
		text.WriteString(cmp.Or(part.Text, markedtext.Ellipsis))
	}
	return text.String()
}

// repeatingParagraph returns a paragraph that is not chosen although it has the sentence of a chosen decision, or "".
// The minutes print such a sentence only once, so erasing the decision alone would make it appear.
func (t erasableTexts) repeatingParagraph(chosen []string) string {
	for _, paragraph := range t.paragraphs {
		text := paragraphText(paragraph)
		isRepeated := func(wording *apiv1.ErasableWording) bool {
			isDecided := slices.Contains(wording.Kinds, "decision") || slices.Contains(wording.Kinds, "amendment")
			return slices.Contains(chosen, wording.Ids[0]) && isDecided && hasSentence(text, wording.Text)
		}
		if !slices.Contains(chosen, paragraphPrefix+paragraph.Id) && slices.ContainsFunc(t.wordings, isRepeated) {
			return text
		}
	}
	return ""
}

// hasSentence allows for gaps, because notes and wordings do not hide the same names.
func hasSentence(paragraph, wording string) bool {
	bare := func(text markedtext.Text) string { return strings.Trim(text.Typed(), " \n.!?") }
	return slices.ContainsFunc(markedtext.Plain(wording).Sentences(), func(wanted markedtext.Text) bool {
		return slices.ContainsFunc(markedtext.Plain(paragraph).Sentences(), func(sentence markedtext.Text) bool {
			return markedtext.Fills(bare(wanted), bare(sentence)) || markedtext.Fills(bare(sentence), bare(wanted))
		})
	})
}
