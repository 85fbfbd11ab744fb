package gatewaytest

import (
	"archive/zip"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// OperatorToken is the operator's bearer token in tests. Requests use it by default, unless they set other credentials.
const OperatorToken = "operator-of-the-tests-0123456789"

// Anonymous is an empty Authorization header. Pass it to Header to send a request without credentials.
var Anonymous = []string{"Authorization", ""}

// Header builds an HTTP header from alternating names and values. If neither Authorization nor Cookie is given, it adds
// the operator's token. Pass an empty Authorization value to send no credentials.
func Header(pairs ...string) http.Header {
	header := http.Header{}
	for pair := range slices.Chunk(pairs, 2) {
		header.Add(pair[0], pair[1])
	}

	_, hasAuthorization := header["Authorization"]
	switch {
	case hasAuthorization && header.Get("Authorization") == "":
		header.Del("Authorization")
	case !hasAuthorization && header.Get("Cookie") == "":
		header.Set("Authorization", "Bearer "+OperatorToken)
	}

	return header
}

// URL returns the absolute URL of a path on the test server.
func (s *Server) URL(path string) string { return "http://" + s.Gateway.Addr() + path }

// Do sends an HTTP request to the test server and returns the whole response. headers contains alternating names and
// values (see Header). A "Host" header overrides the request's host.
func (s *Server) Do(method, path, body string, headers ...string) Response {
	s.T.Helper()

	req, err := http.NewRequestWithContext(s.T.Context(), method, s.URL(path), strings.NewReader(body))
	s.must(err)
	req.Header = Header(headers...)
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host)

	s.turns.Add(1)
	defer s.turns.Add(1)

	response, err := http.DefaultClient.Do(req)
	s.must(err)
	defer func() { _ = response.Body.Close() }()

	var content []byte
	if response.StatusCode != http.StatusSwitchingProtocols { // after an upgrade, reading the body would block
		content, err = io.ReadAll(response.Body)
		s.must(err)
	}

	requestSummary := fmt.Sprintf("%s %.200s %.200s %.100q", method, path, body, headers)
	return Response{
		Status: response.StatusCode, Header: response.Header, Body: string(content), t: s.T, request: requestSummary,
	}
}

// Get sends a GET request.
func (s *Server) Get(path string, headers ...string) Response {
	s.T.Helper()
	return s.Do(http.MethodGet, path, "", headers...)
}

// Post sends JSON to a procedure.
func (s *Server) Post(procedure, body string, headers ...string) Response {
	s.T.Helper()
	return s.Do(http.MethodPost, procedure, body, append([]string{"Content-Type", "application/json"}, headers...)...)
}

// Response is a fully read HTTP response. Its Want methods are assertions that can be chained, and their failure
// messages include the request.
type Response struct {
	Status int
	Header http.Header
	Body   string

	t       testing.TB
	request string
}

func (r Response) String() string { return fmt.Sprintf("%d %q %.2000s", r.Status, r.Code(), r.Body) }

// Code returns the error code from the Tavolo-Code header, or "".
func (r Response) Code() string { return r.Header.Get("Tavolo-Code") }

// JSON returns the decoded body.
func (r Response) JSON() (object map[string]any) {
	r.t.Helper()
	if err := json.Unmarshal([]byte(r.Body), &object); err != nil {
		r.t.Fatalf("%s: got %v, want JSON: %v", r.request, r, err)
	}
	return object
}

// For returns a copy of r whose failure messages start with the given test case name.
func (r Response) For(name string) Response {
	r.request = name + ": " + r.request
	return r
}

func (r Response) check(ok bool, want string, args ...any) Response {
	r.t.Helper()
	if !ok {
		r.t.Errorf("%s: got %v, want %s", r.request, r, fmt.Sprintf(want, args...))
	}
	return r
}

// WantOK checks for the status 200.
func (r Response) WantOK() Response {
	r.t.Helper()
	return r.WantStatus(http.StatusOK)
}

// WantStatus checks the status.
func (r Response) WantStatus(status int) Response {
	r.t.Helper()
	return r.check(r.Status == status, "status %d", status)
}

// WantCode checks the response's error code; an empty code expects no error. For a JSON error it also checks that the
// details repeat the code.
func (r Response) WantCode(code string) Response {
	r.t.Helper()
	if r.Code() != "" && r.Header.Get("Content-Type") == "application/json" {
		details := fmt.Sprint(r.JSON()["details"])
		r.check(strings.Contains(details, r.Code()), "error details that contain the error code")
	}
	return r.check(r.Code() == code, "code %q", code)
}

// WantRefusal checks that the request was rejected with the given HTTP status and error code, such as "gateway/busy".
func (r Response) WantRefusal(status int, code string) Response {
	r.t.Helper()
	return r.WantStatus(status).WantCode(code)
}

// WantHeader checks the value of a header; "" means that it is missing.
func (r Response) WantHeader(name, value string) Response {
	r.t.Helper()
	return r.check(r.Header.Get(name) == value, "the header %s to be %q, not %q", name, value, r.Header.Get(name))
}

// WantBody checks that the body contains each text.
func (r Response) WantBody(texts ...string) Response {
	r.t.Helper()
	for _, text := range texts {
		r.check(strings.Contains(r.Body, text), "a body with %q", text)
	}
	return r
}

// WantBodyWithout checks that the body contains none of the texts.
func (r Response) WantBodyWithout(texts ...string) Response {
	r.t.Helper()
	for _, text := range texts {
		r.check(!strings.Contains(r.Body, text), "a body without %q", text)
	}
	return r
}

// Unzip returns the files of a ZIP archive by name.
func Unzip(t testing.TB, data string) map[string]string {
	t.Helper()

	archive, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}

	contentByFileName := map[string]string{}
	for _, file := range archive.File {
		content, err := fs.ReadFile(archive, file.Name)
		if err != nil {
			t.Fatal(err)
		}
		contentByFileName[file.Name] = string(content)
	}

	return contentByFileName
}
