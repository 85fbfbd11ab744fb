package pages

import (
	"strconv"

	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The pictures and PDFs of a session, in the minutes and on the page for
// adding and withdrawing them without JavaScript.

// documentTypes are the types that the browser's file dialog offers.
const documentTypes = "image/jpeg,image/png,application/pdf"

// The acts on a document.
var (
	DoAddDocument      = DeclareAct("document-add", ActTexts{Title: "page/document-add", TextLabel: "page/document-title", Button: "page/document-add-yes", IfEmpty: "page/lacks-text"})
	DoWithdrawDocument = DeclareAct("document-withdraw", ActTexts{Title: "page/document-withdraw", Explanation: "page/document-withdraw-what", Button: "page/document-withdraw-yes"})
	DoHideDocument     = DeclareAct("document-hide", ActTexts{Title: "page/document-hide", Explanation: "page/document-hide-what", TextLabel: "page/document-hide-text", Button: "page/document-hide-yes", IfEmpty: "page/lacks-reason"})
	DoShowDocument     = DeclareAct("document-show", ActTexts{Title: "page/document-show", Button: "page/document-show-yes"})
	DoForgetDocument   = DeclareAct("document-forget", ActTexts{Title: "page/document-forget", Explanation: "page/document-forget-what", TextLabel: "page/do-forget-text", Button: "page/do-forget-yes", IfEmpty: "page/lacks-reason"})
)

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

	return page.noteIfEmpty(l)
}
