package pages

import (
	"fmt"
	"html/template"
	"strconv"

	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The pictures and PDFs of a session, in the minutes and on the page for
// adding and withdrawing them without JavaScript.

// Picture is an image. Web pages display it; files contain only its name.
type Picture struct {
	Src, Alt string
	// Drawn is a generated picture as a data URL, used instead of Src.
	Drawn template.URL
}

// documentTypes are the types that the browser's file dialog offers.
const documentTypes = "image/jpeg,image/png,application/pdf"

// documentAddress returns the address of a document's content.
func documentAddress(workspace, session string, number uint32) string {
	return "/w/" + workspace + "/s/" + session + "/documents/" + n(number)
}

// megabytes formats a size in MB, at least 0.1.
func (l locale) megabytes(bytes uint32) string {
	return l.say("page/document-size", "mb", l.decimals(fmt.Sprintf("%.1f", max(0.1, float64(bytes)/(1<<20)))))
}

// documents returns the section with the documents of the session; nil if there are none.
func (m sessionPage) documents() []Block {
	var blocks []Block
	for _, d := range m.in.Session.GetDocuments() {
		who := m.name(d.By)
		switch d.Gone {
		case apiv1.WordsGone_WORDS_GONE_WITHDRAWN, apiv1.WordsGone_WORDS_GONE_FORGOTTEN: // a withdrawal needs no explanation
			continue
		case apiv1.WordsGone_WORDS_GONE_HIDDEN:
			blocks = append(blocks, note(m.say("page/document-hidden", "who", who)))
			continue
		}

		href := documentAddress(m.in.Workspace, m.in.Session.GetSession().GetId(), d.Number)
		line := Line{{Text: d.Title, Said: true}, {Text: " – " + m.label(d.Kind) + ", " + m.megabytes(d.Bytes)}}
		if d.By != "" {
			line = append(line, Piece{Text: " – " + m.say("page/document-by", "who", who)})
		}

		blocks = append(blocks, para(line))
		if d.Kind != eventv1.DocumentKind_DOCUMENT_KIND_PDF {
			blocks = append(blocks, Block{Picture: &Picture{Src: href, Alt: d.Title}})
		}

		blocks = append(blocks, Block{Picture: nil, Link: &Piece{Text: m.say("page/document-get"), Href: href}})
	}

	if blocks == nil {
		return nil
	}

	return []Block{section("documents", plain(m.say("page/documents")), blocks...)}
}

// DocumentsPage builds the page with the reader's acts on the documents of a session.
func DocumentsPage(lang string, in FormReader, s *apiv1.SessionView) FormPage {
	l, id := locale(lang), s.GetSession().GetId()
	page := FormPage{
		Kind: l.say("page/documents"), Title: s.GetSession().GetTitle(), Problem: in.Problem,
		Links: sessionLinks(l, in.Workspace, id),
	}

	if in.Me != "" || in.Facilitates {
		f := in.form(l, DoAddDocument, "", "", "")
		f.File = &Field{Label: l.say("page/document-file"), Hint: l.say("page/document-file-hint", "most", strconv.Itoa(session.DocumentBytesMost>>20))}
		f.Accepts, f.Action = documentTypes, "/w/"+in.Workspace+"/s/"+id+"/documents/add"
		page.Forms = append(page.Forms, f)
	}

	for _, d := range s.GetDocuments() {
		if d.Gone == apiv1.WordsGone_WORDS_GONE_WITHDRAWN || d.Gone == apiv1.WordsGone_WORDS_GONE_FORGOTTEN {
			continue
		}

		number := n(d.Number)
		if d.Gone == apiv1.WordsGone_WORDS_GONE_UNSPECIFIED {
			page.Links = append(page.Links, Piece{Text: d.Title, Href: documentAddress(in.Workspace, id, d.Number)})
		}
		if in.Me != "" && d.By == in.Me || in.Facilitates && d.By == "" {
			page.Forms = append(page.Forms, in.form(l, DoWithdrawDocument, number, d.Title, "", "n", number))
		}
		if in.AdministersData && d.By != in.Me {
			page.Forms = append(page.Forms, in.form(l, DoForgetDocument, number, d.Title, "", "n", number))
		}

		switch {
		case !in.Facilitates:
		case d.Gone == apiv1.WordsGone_WORDS_GONE_HIDDEN:
			page.Forms = append(page.Forms, in.form(l, DoShowDocument, number, d.HiddenReason, "", "n", number))
		default:
			page.Forms = append(page.Forms, in.form(l, DoHideDocument, number, d.Title, "", "n", number))
		}
	}

	return page.orNothing(l)
}
