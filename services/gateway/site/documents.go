package site

import (
	"net/http"
	"strconv"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// DocumentFromPage processes an upload from the page. A refusal appears on the
// page with the title; the browser does not keep the file.
func (st *Site) DocumentFromPage(w http.ResponseWriter, r *http.Request) error {
	receipt, sent, err := st.Files.AddDocument(w, r)
	here := "/w/" + r.PathValue("workspace") + "/s/" + r.PathValue("session") + "/documents"
	if err == nil {
		http.Redirect(w, r, pageAtSequence(here, receipt.Sequence), http.StatusSeeOther)
		return nil
	}

	refusal, lang := st.Replies.RefusalFor(r.Context(), err), access.PageLanguage(w, r)
	in, failed := st.pageReader(r)
	if failed != nil || in.Me == "" && !in.Facilitates {
		return err
	}

	in.Problem, in.Last = st.Replies.SentenceFor(refusal, lang), pages.SubmittedForm{
		Command: sent.Command, Do: pages.DoAddDocument, Text: sent.Title,
	}

	d, failed := DocumentActs(st, r, in)
	if failed != nil {
		return err
	}

	w.Header().Set(reply.HeaderCode, refusal.Code)
	return st.showActs(w, r, reply.Status(refusal.Code), d.page(lang, in))
}

// DocumentActs offers to withdraw, redact or hide a document.
func DocumentActs(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	s, err := st.querySession(r)
	ws, id := in.Workspace, s.GetSession().GetId()

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.DocumentsPage(lang, in, s) },
		command: func(f pages.SubmittedForm) proto.Message {
			number, err := strconv.ParseUint(f.Who, 10, 32)
			if err != nil {
				return nil
			}

			switch f.Do {
			case pages.DoWithdrawDocument:
				return &commandv1.WithdrawDocument{
					Workspace: ws, Session: id, Number: uint32(number),
				}
			case pages.DoForgetDocument:
				return &commandv1.ForgetDocument{
					Workspace: ws, Session: id, Number: uint32(number), Reason: rpc.ClearText(f.Text),
				}
			case pages.DoHideDocument, pages.DoShowDocument:
				return &commandv1.HideDocument{
					Workspace: ws, Session: id, Number: uint32(number), Reason: rpc.ClearText(f.Text),
					Show: f.Do == pages.DoShowDocument,
				}
			}

			return nil
		},
	}, err
}
