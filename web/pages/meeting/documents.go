package meeting

import (
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// documentTypes lists the media types that the browser's file dialog accepts.
const documentTypes = "image/jpeg,image/png,application/pdf"

// The actions that add, withdraw, hide, unhide or erase a document.
var (
	actionAddDocument = forms.DeclareAct("document-add", forms.TextKeys{
		Title: "page/document-add", TextLabel: "page/document-title", Button: "page/document-add-yes",
		IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-document",
	})
	actionWithdrawDocument = forms.DeclareLastingAct("document-withdraw", forms.TextKeys{
		Title: "page/document-withdraw", Explanation: "page/document-withdraw-what", Button: "page/document-withdraw-yes",
	})
	actionHideDocument = forms.DeclareLastingAct("document-hide", forms.TextKeys{
		Title: "page/document-hide", Explanation: "page/document-hide-what", TextLabel: "page/document-hide-text",
		Button: "page/document-hide-yes", IfEmpty: "page/lacks-reason",
	})
	actionUnhideDocument = forms.DeclareLastingAct("document-show", forms.TextKeys{
		Title: "page/document-show", Button: "page/document-show-yes",
	})
	actionEraseDocument = forms.DeclareLastingAct("document-forget", forms.TextKeys{
		Title: "page/document-forget", Explanation: "page/document-forget-what", TextLabel: "page/do-forget-text",
		Button: "page/do-forget-yes", IfEmpty: "page/lacks-reason",
	})
)

func documentsPage(loc doc.Locale, reader forms.Viewer, view *apiv1.SessionView) forms.Page {
	sessionID := view.GetSession().GetId()
	page := newSessionPage(loc, "page/documents", reader, view.GetSession())

	if mayUpload(reader) {
		maxMebibytes := strconv.Itoa(session.DocumentBytesMost >> 20)
		form := page.AddForm(loc, reader, actionAddDocument, noSubject, noQuote, noInitialValue)
		form.File = &forms.Field{
			Label: loc.Say("page/document-file"), Hint: loc.Say("page/document-file-hint", "most", maxMebibytes),
		}
		form.Accepts = documentTypes
		form.Action = "/w/" + reader.Workspace + "/s/" + sessionID + "/documents/add"
	}

	for _, document := range view.GetDocuments() {
		switch document.Gone {
		case apiv1.WordsGone_WORDS_GONE_WITHDRAWN:
			continue
		case apiv1.WordsGone_WORDS_GONE_FORGOTTEN:
			page.Notes = append(page.Notes, loc.Say("page/document-erased"))
			continue
		case apiv1.WordsGone_WORDS_GONE_UNSPECIFIED:
			href := doc.DocumentAddress(reader.Workspace, sessionID, document.Number)
			page.Links = append(page.Links, doc.Piece{Text: document.Title, Href: href})
		}
		addDocumentForms(&page, loc, reader, document)
	}

	return page.NoteIfEmpty(loc)
}

func mayUpload(reader forms.Viewer) bool { return reader.Me != "" || reader.Facilitates }

// Uploaders can withdraw their own documents, administrators can erase other people's documents, and facilitators can
// hide and unhide any document.
func addDocumentForms(page *forms.Page, loc doc.Locale, reader forms.Viewer, document *apiv1.DocumentView) {
	number := doc.Itoa(document.Number)
	addForm := func(action, quote string) {
		page.AddForm(loc, reader, action, number, quote, noInitialValue, "n", number)
	}

	isMine := reader.Me != "" && document.By == reader.Me
	if isMine || (reader.Facilitates && document.By == "") { // By is "" if a non-member uploaded it
		addForm(actionWithdrawDocument, document.Title)
	}
	if reader.AdministersData && document.By != reader.Me {
		addForm(actionEraseDocument, document.Title)
	}

	if isHidden := document.Gone == apiv1.WordsGone_WORDS_GONE_HIDDEN; reader.Facilitates && isHidden {
		addForm(actionUnhideDocument, document.HiddenReason)
	} else if reader.Facilitates {
		addForm(actionHideDocument, document.Title)
	}
}

func loadDocumentFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)
	workspace, sessionID := reader.Workspace, view.GetSession().GetId()

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page { return documentsPage(r.Locale(), reader, view) },
		Command: func(form forms.Submission) proto.Message {
			parsed, err := strconv.ParseUint(form.Subject, 10, 32)
			if err != nil {
				return nil
			}

			number, reason := uint32(parsed), rpc.ClearText(form.Text)
			switch form.Act {
			case actionWithdrawDocument:
				return &commandv1.WithdrawDocument{Workspace: workspace, Session: sessionID, Number: number}
			case actionEraseDocument:
				return &commandv1.ForgetDocument{Workspace: workspace, Session: sessionID, Number: number, Reason: reason}
			case actionHideDocument, actionUnhideDocument:
				return &commandv1.HideDocument{
					Workspace: workspace, Session: sessionID, Number: number, Reason: reason,
					Show: form.Act == actionUnhideDocument,
				}
			}
			return nil
		},
	}, err
}

// If the upload is refused, the page shows the reason and keeps the title that the user typed. The user has to select
// the file again, because browsers do not allow a page to prefill it.
func addDocument(r *site.Request) error {
	receipt, upload, uploadErr := r.Files.AddDocument(r.Writer, r.Request)
	if uploadErr == nil {
		return r.RedirectAfter(receipt, "/w/"+r.Workspace()+"/s/"+r.PathValue("session")+"/documents")
	}

	r.SetInput(upload.Input)
	refusal := r.Refusal(uploadErr)
	reader, err := site.LoadViewer(r)
	if err != nil || !mayUpload(reader) {
		return uploadErr
	}
	view, err := site.LoadSession(r)
	if err != nil {
		return uploadErr
	}

	reader.Problem = r.ReportRefusal(refusal)
	reader.RejectedInput = forms.Submission{Command: upload.FormID, Act: actionAddDocument, Text: upload.Title}

	return r.Show(reply.Status(refusal.Code), documentsPage(r.Locale(), reader, view))
}
