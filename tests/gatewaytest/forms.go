package gatewaytest

import (
	"net/http"
	"net/url"
	"regexp"
)

// Paths of the pages of the decision that StartVoting creates.
const (
	DecisionPage = "/w/dsm/d/orari:s:d/page"
	BallotPage   = "/w/dsm/d/orari:s:d/ballot"
)

// FormType is the content type of a form without a file.
const FormType = "application/x-www-form-urlencoded"

// Submit sends a form like a browser on one of the server's pages, and follows the redirect.
func (s *Server) Submit(path string, form url.Values, headers ...string) Response {
	s.T.Helper()
	headers = append([]string{"Content-Type", FormType, "Origin", s.URL("")}, headers...)
	return s.Do(http.MethodPost, path, form.Encode(), headers...)
}

// commandFieldPattern matches the hidden form field "command" and captures its value, the command id.
var commandFieldPattern = regexp.MustCompile(`name="command" value="([^"]+)"`)

// FormIDs returns the command id from the hidden field "command" of each form in the response's HTML.
func (r Response) FormIDs() (ids []string) {
	for _, match := range commandFieldPattern.FindAllStringSubmatch(r.Body, -1) {
		ids = append(ids, match[1])
	}
	return ids
}
