package site

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site/forms"
)

// Request is an HTTP request for a page, together with its response writer and the gateway's services.
type Request struct {
	*http.Request
	*Site
	Writer http.ResponseWriter

	locale        doc.Locale    // set by the first call of Locale
	cachedProfile *apiv1.MeView // set by the first call of callerProfile
	// input is the submitted form. It is valid only when bodyRead is true, and it is nil if the body was not a form.
	input    *forms.Input
	bodyRead bool
}

// Authenticate identifies the caller.
func (r *Request) Authenticate() error { return r.Guard.Authenticate(r.Request, r.AccessContext()) }

// AccessContext returns the request's caller, the caller's device and this server's public address.
func (r *Request) AccessContext() *access.RequestContext { return access.FromContext(r.Context()) }

// Caller returns the sender of the request.
func (r *Request) Caller() access.Caller { return access.CallerFrom(r.Context()) }

// Workspace returns the workspace id from the URL path.
func (r *Request) Workspace() string { return r.PathValue("workspace") }

// InitiativeOf returns the initiative to which an id such as "initiative:session" belongs. The workspace comes from the
// URL path.
func (r *Request) InitiativeOf(id string) access.InitiativeRef {
	initiative, _, _ := strings.Cut(id, ":")
	return access.InitiativeRef{Workspace: r.Workspace(), Initiative: initiative}
}

// Administers reports whether the caller is an administrator of the whole department named in the URL path.
func (r *Request) Administers() bool {
	return r.Caller().AdministersWorkspace(r.Workspace())
}

// MinSequence returns the query parameter "at": the sequence number of the commit that the page must already reflect.
// It returns 0 if the parameter is missing or not a number.
func (r *Request) MinSequence() uint64 {
	sequence, err := strconv.ParseUint(r.URL.Query().Get("at"), 10, 64)
	if err != nil {
		return 0
	}
	return sequence
}

// Redirect responds with 303 See Other. It always returns nil, so that handlers can return its result.
//
// The script that sends forms (web/client/src/pageforms.ts) gets the address with status 204, because a browser hides a
// redirect from scripts.
func (r *Request) Redirect(address string) error {
	status := http.StatusSeeOther
	if r.Method == http.MethodPost && r.Header.Get("Prefer") == "return=minimal" {
		status = http.StatusNoContent
	}

	http.Redirect(r.Writer, r.Request, address, status)
	return nil
}

// RedirectAfter redirects to path, which may have a query and a fragment, after a successful command. It adds the
// command's sequence number, so that the next page waits until the read model includes the change.
func (r *Request) RedirectAfter(receipt *commandv1.Receipt, path string) error {
	path, fragment, _ := strings.Cut(path, "#")
	path, query, _ := strings.Cut(path, "?")
	query = strings.TrimPrefix(query+"&at="+doc.Itoa(receipt.GetSequence()), "&")

	target := url.URL{Path: path, RawQuery: query, Fragment: fragment}
	return r.Redirect(target.String())
}

// headerQueryTimeout is the timeout of each query for a page's header and breadcrumbs. If a query times out, the page
// is shown without the missing names.
const headerQueryTimeout = time.Second

// callerProfile returns nil for an unknown device, and an empty profile if the lookup fails.
func (r *Request) callerProfile() *apiv1.MeView {
	if r.cachedProfile == nil && r.Caller().Device != "" {
		ctx, cancel := context.WithTimeout(r.Context(), headerQueryTimeout)
		defer cancel()

		response, _ := r.API.CallPeople(ctx, peoplecall.Me, &peoplev1.MeRequest{Device: r.Caller().Device})
		r.cachedProfile = cmp.Or(response.GetMe(), &apiv1.MeView{})
	}

	return r.cachedProfile
}

// MayBeSharedDevice reports whether several people take turns on the caller's device, or that could not be found out.
func (r *Request) MayBeSharedDevice() bool {
	profile := r.callerProfile()
	return profile.GetAccount() == "" || profile.Shared
}
