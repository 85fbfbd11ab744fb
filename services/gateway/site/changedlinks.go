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
func originalAddress(link *url.URL) string {
	original := &url.URL{Path: strings.TrimRight(link.Path, "/"), RawQuery: link.RawQuery}
	for _, mark := range []string{"#", "%23"} { // encoded once or twice
		if path, secret, found := strings.Cut(original.Path, mark); found && strings.TrimRight(path, "/") == "/enter" {
			original.Path, original.Fragment = "/enter", secret
			break
		}
	}

	if original.Path == "" || original.Path == link.Path {
		return ""
	}

	return original.String()
}

// RedirectChangedLink redirects a request for a link that a mail program changed, and reports whether it did. The
// response must not be cached, because it contains the secret of an invitation.
func RedirectChangedLink(w http.ResponseWriter, r *http.Request) bool {
	original := originalAddress(r.URL)
	if original == "" || (r.Method != http.MethodGet && r.Method != http.MethodHead) {
		return false
	}

	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", original)
	w.WriteHeader(http.StatusFound)

	return true
}
