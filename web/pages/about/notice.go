package about

import (
	"io"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site"
)

// This file builds the privacy notice of Article 13 (docs/data-protection.md).

// longEntries is the number of characters in all entries beyond which the sheet needs smaller type.
const longEntries = 900

var noticeTemplate = doc.NewTemplate(templates, "notice.html")

// noticePage prints on one sheet, for members without a phone.
type noticePage struct {
	Department   string
	IsIncomplete bool
	IsLong       bool
	Sections     []doc.Block
	// Source says where the notice is online, and when it changed.
	Source doc.Line
	Links  doc.Line
}

func (p noticePage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, noticeTemplate, doc.Head{Title: frame.Lang.Say("page/privacy"), Script: true}, p)
}

// noticeWriter phrases the entries of one controller.
type noticeWriter struct {
	loc     doc.Locale
	entries map[eventv1.NoticePart]string
	// lacksEntry is set once a section has said that an entry is missing.
	lacksEntry bool
	// characters counts the entries that the sections have so far.
	characters int
}

func newNoticePage(loc doc.Locale, settings *apiv1.RetentionView, address string) noticePage {
	w := &noticeWriter{loc: loc, entries: site.NoticeEntries(settings)}
	page := noticePage{
		Sections: []doc.Block{
			w.controller(), w.purposes(), storedSection(loc), w.recipients(), periodsSection(loc, settings.GetRules()),
			loc.Section("choice", "page/privacy-choice",
				loc.Paragraph("page/privacy-voluntary"), loc.Paragraph("page/privacy-automated")),
			rightsSection(loc, w.required("page/privacy-authority", eventv1.NoticePart_NOTICE_PART_AUTHORITY)),
		},
		Source: loc.Labelled("page/privacy-online", doc.Piece{Text: address, Code: true}),
	}
	doc.SetLevels(page.Sections, 2)

	if changedAt := settings.GetNotice().GetChangedAt(); changedAt != nil {
		page.Source = loc.Plain("page/privacy-changed", "when", loc.Date(changedAt)).Add(" ", page.Source...)
	}

	page.IsLong, page.IsIncomplete = w.characters > longEntries, w.lacksEntry

	return page
}

func labelled(loc doc.Locale, labelKey string, value doc.Line) doc.Block {
	return doc.Paragraph(doc.Strong(loc.Say(labelKey)).Add(" ", value...))
}

func (w *noticeWriter) quote(part eventv1.NoticePart) doc.Line {
	w.characters += usertext.Count(w.entries[part])
	return doc.UserText(w.entries[part])
}

func (w *noticeWriter) required(labelKey string, part eventv1.NoticePart) doc.Block {
	if w.entries[part] == "" {
		w.lacksEntry = true
		return labelled(w.loc, labelKey, w.loc.Plain("page/privacy-missing"))
	}
	return labelled(w.loc, labelKey, w.quote(part))
}

func (w *noticeWriter) controller() doc.Block {
	const controller, officer = eventv1.NoticePart_NOTICE_PART_CONTROLLER, eventv1.NoticePart_NOTICE_PART_OFFICER

	officerLine := labelled(w.loc, "page/privacy-officer", w.loc.Plain("page/privacy-no-officer"))
	if w.entries[officer] != "" || w.entries[controller] == "" {
		officerLine = w.required("page/privacy-officer", officer)
	}

	return w.loc.Section("controller", "page/privacy-who", w.required("page/privacy-controller", controller), officerLine)
}

func (w *noticeWriter) purposes() doc.Block {
	minutes := w.loc.Plain("page/privacy-minutes-consent")
	if basis := eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS; w.entries[basis] != "" {
		minutes = w.loc.Labelled("page/privacy-minutes-told", w.quote(basis)...)
	}

	return w.loc.Section("purposes", "page/privacy-why",
		w.required("page/privacy-purposes", eventv1.NoticePart_NOTICE_PART_PURPOSES),
		w.required("page/privacy-basis", eventv1.NoticePart_NOTICE_PART_BASIS),
		doc.Paragraph(minutes), w.loc.Paragraph("page/privacy-consents"), w.loc.Paragraph("page/privacy-imported"))
}

func (w *noticeWriter) recipients() doc.Block {
	blocks := []doc.Block{
		w.loc.Paragraph("page/privacy-inside"), w.loc.Paragraph("page/privacy-outside"),
		w.required("page/privacy-hosting", eventv1.NoticePart_NOTICE_PART_HOSTING),
	}
	if others := eventv1.NoticePart_NOTICE_PART_RECIPIENTS; w.entries[others] != "" {
		blocks = append(blocks, labelled(w.loc, "page/privacy-recipients", w.quote(others)))
	}

	return w.loc.Section("recipients", "page/privacy-readers", append(blocks, w.loc.Paragraph("page/privacy-push"))...)
}

func storedSection(loc doc.Locale) doc.Block {
	return loc.Section("stored", "page/privacy-stored", doc.Bullets(loc.Lines("page/privacy-stored-name",
		"page/privacy-stored-words", "page/privacy-stored-votes", "page/privacy-stored-devices")),
		loc.Paragraph("page/privacy-source"))
}

func periodsSection(loc doc.Locale, rules []*apiv1.RetentionRule) doc.Block {
	var periods []doc.Line
	for _, rule := range rules {
		periods = append(periods, doc.Plain(loc.Label(rule.Data)+": ").Add("", doc.Strong(loc.Period(rule.Months))...))
	}
	return loc.Section("periods", "page/privacy-periods", doc.Bullets(periods),
		loc.Paragraph("page/privacy-stays"), loc.Paragraph("page/privacy-copies"))
}

func rightsSection(loc doc.Locale, more ...doc.Block) doc.Block {
	rights := doc.Bullets(loc.Lines("page/privacy-right-access", "page/privacy-right-change", "page/privacy-right-object",
		"page/privacy-right-withdraw", "page/privacy-right-complain"))
	return loc.Section("rights", "page/privacy-rights",
		append([]doc.Block{loc.Paragraph("page/privacy-right-how"), rights}, more...)...)
}

func ownDataLinks(loc doc.Locale) doc.Line {
	return doc.Line{
		loc.Link("page/privacy-download", "/me?show=data"), loc.Link("page/privacy-erase", "/me?show=data#forgetting"),
	}
}
