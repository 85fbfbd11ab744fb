package site

import (
	"bytes"
	"net/http"
	"net/url"

	"tavolo/internal/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// oneClick is the value that a mail program sends for "unsubscribe" (RFC 8058).
const oneClick = "One-Click"

// NewsPage serves the link in a notice, which confirms the address or ends the notices. GET changes
// nothing, because security scanners open links too. Every recipient may use the link, signed in or not.
func (st *Site) NewsPage(w http.ResponseWriter, r *http.Request) error {
	q := &peoplev1.NewsLinkRequest{Token: r.PathValue("token")}
	if r.Method == http.MethodPost {
		body, err := st.Edge.Read(w, r, formBytes, st.Limits.BodyTimeout)
		if err != nil {
			return err
		}
		// An unreadable form requests nothing.
		form, _ := url.ParseQuery(string(body))
		q.Stop = form.Get("do") == pages.DoStopNews || bytes.Contains(body, []byte(oneClick)) // urlencoded or multipart
		q.Confirm = !q.Stop && form.Get("do") == pages.DoConfirmNews
	}

	answer, err := rpc.CallPeople(r.Context(), st.API, peoplecall.NewsLink, q)
	if err != nil {
		return err
	}

	return st.showActs(
		w, r, http.StatusOK, pages.NewsPage(access.PageLanguage(w, r), answer.Known, answer.Confirmed, q.Stop),
	)
}
