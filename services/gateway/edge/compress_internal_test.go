package edge

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"tavolo/services/gateway/reply"
)

func TestPagesAndFeedsAreCompressedWithoutSecrets(t *testing.T) {
	const html, atom, csv = "text/html; charset=utf-8", "application/atom+xml; charset=utf-8", "text/csv; charset=utf-8"
	const cookie, site, accept = "Cookie", "Sec-Fetch-Site", "Accept-Encoding"

	for _, c := range []struct {
		name, request, contentType, text string
		header                           map[string]string
		want                             bool
	}{
		{name: "page", request: "GET /public", contentType: html, want: true},
		{name: "feed", request: "GET /public/feed.atom?before=9", contentType: atom, want: true},
		{"own search", "GET /s?q=a", html, "", map[string]string{cookie: "a=b", site: "same-origin"}, true},
		{"link in a mail", "GET /p?lang=en", html, "", map[string]string{cookie: "a=b", site: "cross-site"}, true},
		{"questionnaire for members", "GET /p", html, `<a href="/ask/dsm/g:q1">`, nil, true},
		{"search by another site", "GET /s?q=a", html, "", map[string]string{cookie: "a=b", site: "cross-site"}, false},
		{"search from an unknown site", "GET /s?q=a", html, "", map[string]string{cookie: "a=b"}, false},
		{"link of a questionnaire", "GET /p", html, `<a href="/ask/dsm/g:q1/SECRET">`, nil, false},
		{"link of a date poll", "GET /p", html, "https://t.example/when/dsm/g:s1/SECRET", nil, false},
		{"link for the management", "GET /p", html, "https://t.example/confirm/dsm/g:s1:d1/SECRET", nil, false},
		{name: "people with their sides", request: "GET /w/dsm/i/g/people", contentType: html},
		{name: "table", request: "GET /v1/export/marks.csv", contentType: csv, want: true},
		{"table for another site", "GET /t.csv?q=a", csv, "", map[string]string{cookie: "a=b", site: "cross-site"}, false},
		{name: "single answers", request: "GET /v1/workspaces/dsm/questionnaires/g:q1/answers.csv", contentType: csv},
		{"gzip refused", "GET /p", html, "", map[string]string{accept: "br, gzip;q=0.0"}, false},
		{name: "form", request: "POST /tokens", contentType: html},
		{name: "picture", request: "GET /icon.png", contentType: "image/png"},
	} {
		method, target, _ := strings.Cut(c.request, " ")
		request := httptest.NewRequest(method, target, nil)
		request.Header.Set(accept, "deflate, gzip")
		for name, value := range c.header {
			request.Header.Set(name, value)
		}

		recorder, body := httptest.NewRecorder(), c.text+strings.Repeat(" decisione", reply.MinBytesToCompress)
		writer := &responseWriter{ResponseWriter: recorder, request: request}
		reply.WriteBytes(writer, http.StatusOK, c.contentType, []byte(body))

		compressed := recorder.Header().Get("Content-Encoding") == "gzip"
		if compressed != c.want {
			t.Errorf("%s: compressed = %t, want %t", c.name, compressed, c.want)
		}

		var content io.Reader = recorder.Body
		if compressed {
			var err error
			if content, err = gzip.NewReader(content); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
		}
		if got, err := io.ReadAll(content); err != nil || string(got) != body {
			t.Errorf("%s: got a body of %d bytes and the error %v, want the %d written", c.name, len(got), err, len(body))
		}
	}
}
