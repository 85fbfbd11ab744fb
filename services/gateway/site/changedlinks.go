package site

import (
	"net/http"
	"net/url"
	"strings"
)

// Mail programs change links. Outlook's Safe Links encodes the # of an invitation as %23, which moves the secret
// into the path; others append a slash. The gateway redirects to the original address, where browsers keep the
// secret to themselves. The request itself still contains it, and so does the access log of a proxy:
// docs/operations.md explains how to exclude it.

// originalAddress returns the original address of a changed link, or "" if it was not changed.
func originalAddress(uRL *url.URL) string {
	to := &url.URL{Path: strings.TrimRight(uRL.Path, "/"), RawQuery: uRL.RawQuery}
	for _, mark := range []string{"#", "%23"} { // encoded once or twice
		if path, secret, found := strings.Cut(to.Path, mark); found && strings.TrimRight(path, "/") == "/enter" {
			to.Path, to.Fragment = "/enter", secret
			break
		}
	}

	if to.Path == "" || to.Path == uRL.Path {
		return ""
	}

	return to.String()
}

// RedirectChangedLink redirects a request for a changed link. The response must not be
// cached, because it contains the secret of an invitation.
func RedirectChangedLink(w http.ResponseWriter, r *http.Request) bool {
	to := originalAddress(r.URL)
	if to == "" || r.Method != http.MethodGet && r.Method != http.MethodHead {
		return false
	}

	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", to)
	w.WriteHeader(http.StatusFound)

	return true
}
