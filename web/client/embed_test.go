package client

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// client contains a page, a script that compresses well and a font that does not.
var client = fstest.MapFS{
	".keep":                    {},
	"index.html":               {Data: []byte("<title>Tavolo</title>" + strings.Repeat(" ", 200))},
	"assets/app-ABCD1234.js":   {Data: []byte(strings.Repeat("let a;", 100))},
	"assets/f-ABCD1234.woff2":  {Data: []byte("wOF2")},
	"assets/icon-ABCD1234.svg": {Data: []byte("<svg/>")},
	"assets/b-ABCD1234.js":     {Data: []byte(strings.Repeat("let b;", 100))},
	"assets/b-ABCD1234.js.br":  {Data: []byte("brotli")},
}

func get(t *testing.T, handler http.Handler, target string, header ...string) (*http.Response, string) {
	t.Helper()

	method, target, hasMethod := strings.Cut(target, " ")
	if !hasMethod {
		method, target = http.MethodGet, method
	}

	r := httptest.NewRequest(method, target, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}

	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	body := io.Reader(w.Body)
	if w.Header().Get("Content-Encoding") == "gzip" {
		reader, err := gzip.NewReader(body)
		if err != nil {
			t.Fatal(err)
		}
		body = reader
	}

	data, err := io.ReadAll(body)
	if err != nil {
		t.Fatal(err)
	}

	return w.Result(), string(data)
}

func TestHandler_ServesTheClientsPaths(t *testing.T) {
	t.Parallel()

	handler := newHandler(client)
	for _, test := range []struct {
		target, accept string
		status         int
		page           bool
		cache          string
	}{
		{"/", "", 200, true, revalidate},
		{"/enter", "", 200, true, revalidate},
		{"/me", "", 200, true, revalidate},
		{"/w/dsm/i/orari/settings", "", 200, true, revalidate},
		{"/following", "", 200, true, revalidate},
		{"/w/dsm/s/orari:2026-03-05/projector", "", 200, true, revalidate},
		{"/w/dsm/d/orari:2026-03-05:apertura/projector", "text/html", 404, true, revalidate},
		{"/w/dsm/s/orari:2026-03-05", "", 200, true, revalidate},
		{"/w/dsm/d/orari:2026-03-05:apertura/live", "", 200, true, revalidate},
		{"/w/dsm/x/orari", "text/html", 404, true, revalidate},
		{"/w/dsm/x/orari", "application/json", 404, false, ""},
		{"/index.html", "", 404, false, ""},
		{"/.keep", "", 404, false, ""},
		{"/assets/.keep", "text/html", 404, false, ""},
		{"/assets/", "text/html", 404, false, ""},
		{"/assets/app-ABCD1234.js", "", 200, false, cacheForever},
		{"/assets/app-00000000.js", "text/html", 404, false, ""},
		{"/assets/b-ABCD1234.js.br", "", 404, false, ""},
		{"/assets/../index.html", "", 307, false, ""},
		{"POST /", "text/html", 404, false, ""},
		{"POST /assets/app-ABCD1234.js", "", 404, false, ""},
		{"HEAD /", "", 200, false, revalidate},
	} {
		r, body := get(t, handler, test.target, "Accept", test.accept)
		isPage, cache := strings.Contains(body, "<title>"), r.Header.Get("Cache-Control")
		if r.StatusCode != test.status || isPage != test.page || cache != test.cache {
			t.Errorf("%s (%s): %d, cache %q, page %v; want %d, %q, %v",
				test.target, test.accept, r.StatusCode, cache, isPage, test.status, test.cache, test.page)
		}
	}
}

func TestFilesAreCompressedIfAccepted(t *testing.T) {
	t.Parallel()

	handler := newHandler(client)
	for _, test := range []struct{ name, accepts, encoding, kind string }{
		{"app-ABCD1234.js", "br, gzip", "gzip", "text/javascript; charset=utf-8"},
		{"app-ABCD1234.js", "gzip;q=0.5", "gzip", "text/javascript; charset=utf-8"},
		{"app-ABCD1234.js", "gzip;q=0", "", "text/javascript; charset=utf-8"},
		{"app-ABCD1234.js", "", "", "text/javascript; charset=utf-8"},
		{"f-ABCD1234.woff2", "gzip", "", "font/woff2"},
		{"icon-ABCD1234.svg", "gzip", "", "image/svg+xml"},
	} {
		r, body := get(t, handler, "/assets/"+test.name, "Accept-Encoding", test.accepts)
		if got := r.Header.Get("Content-Encoding"); got != test.encoding || r.Header.Get("Content-Type") != test.kind {
			t.Errorf("%s (%s): encoding %q, type %q; want %q, %q",
				test.name, test.accepts, got, r.Header.Get("Content-Type"), test.encoding, test.kind)
		}
		if body != string(client["assets/"+test.name].Data) {
			t.Errorf("%s (%s): body %.40q, want the file", test.name, test.accepts, body)
		}
	}
}

func TestBrotliFilesOfTheBuildAreServed(t *testing.T) {
	t.Parallel()
	handler := newHandler(client)
	for accepts, want := range map[string]string{
		"gzip, deflate, br": "br", "br;q=0, gzip": "gzip", "gzip": "gzip", "": "",
	} {
		r, body := get(t, handler, "/assets/b-ABCD1234.js", "Accept-Encoding", accepts)
		if got := r.Header.Get("Content-Encoding"); got != want || (body == "brotli") != (want == "br") ||
			!strings.Contains(strings.Join(r.Header.Values("Vary"), ","), "Accept-Encoding") {
			t.Errorf("%q: encoding %q, want %q: %.20s", accepts, got, want, body)
		}
	}
}

func TestPageWithEmbeddedResponsesIsNotCached(t *testing.T) {
	t.Parallel()

	handler := newHandler(fstest.MapFS{"index.html": {Data: []byte("<body>\n<p>room</p>\n</body>")}})
	now := time.Date(2026, time.May, 4, 12, 0, 0, 0, time.UTC)
	page := func(responses map[string]json.RawMessage, accepts string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodGet, "/w/dsm/s/orari:s", nil)
		r.Header.Set("Accept-Encoding", accepts)
		if responses != nil {
			r = WithEmbedded(r, Embedded{Responses: responses, Now: now})
		}
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		return w
	}

	w := page(map[string]json.RawMessage{"/Get": json.RawMessage(`{"title":"</script><script>alert(1)</script>&"}`)}, "")
	head, block, _ := strings.Cut(w.Body.String(), `Z">`)
	block, _, found := strings.Cut(block, "</script>")

	written, err := time.Parse("2006-01-02T15:04:05.000", strings.TrimPrefix(head, `<body>
<p>room</p>
<script type="application/json" id="answers" data-at="`))
	if err != nil || !written.Equal(now) {
		t.Errorf("data-at = %v (%v), want %v", written, err, now)
	}

	var decoded map[string]struct{ Title string }
	if err := json.Unmarshal([]byte(block), &decoded); err != nil || !found ||
		decoded["/Get"].Title != "</script><script>alert(1)</script>&" {
		t.Errorf("page %s (%v), want the embedded title unchanged", w.Body, err)
	}
	if strings.Count(w.Body.String(), "<script") != 1 || w.Header().Get("Cache-Control") != noStore {
		t.Errorf("Cache-Control %q, page %s; want no-store and one script", w.Header().Get("Cache-Control"), w.Body)
	}
	if compressed := page(map[string]json.RawMessage{}, "gzip"); compressed.Header().Get("Content-Encoding") != "gzip" ||
		compressed.Header().Get("Cache-Control") != noStore {
		t.Errorf("headers %v, want gzip and no-store", compressed.Header())
	}
	if plain := page(nil, ""); plain.Body.String() != "<body>\n<p>room</p>\n</body>" ||
		plain.Header().Get("Cache-Control") != revalidate {
		t.Errorf("next page: %v %s, want one without responses", plain.Header(), plain.Body)
	}
}

func TestMissingClientShowsBuildInstructions(t *testing.T) {
	t.Parallel()
	r, body := get(t, newHandler(fstest.MapFS{".keep": {}}), "/")
	if r.StatusCode != 200 || !strings.Contains(body, "task client") ||
		r.Header.Get("Content-Type") != "text/html; charset=utf-8" {
		t.Errorf("got %d %s: %s, want an HTML page that names task client",
			r.StatusCode, r.Header.Get("Content-Type"), body)
	}
	if strings.Contains(body, "<script") || strings.Contains(body, "style") {
		t.Errorf("page %s, want no script and no style, which the content security policy forbids", body)
	}
}

func TestScreenPageFollowsTheLanguageCookie(t *testing.T) {
	t.Parallel()

	handler := newHandler(fstest.MapFS{
		"index.html":      {Data: []byte("any")},
		"session.it.html": {Data: []byte("session it")},
		"session.en.html": {Data: []byte("session en")},
	})

	for _, test := range []struct{ target, cookie, want string }{
		{"/w/dsm/s/orari:2026-03-05", "", "session it"},
		{"/w/dsm/s/orari:2026-03-05", languageCookie + "=en", "session en"},
		{"/w/dsm/s/orari:2026-03-05", languageCookie + "=../index", "session it"},
		{"/me", languageCookie + "=en", "any"},
	} {
		r, body := get(t, handler, test.target, "Cookie", test.cookie)
		if body != test.want || !strings.Contains(strings.Join(r.Header.Values("Vary"), ","), "Cookie") {
			t.Errorf("%s with %q: %q, Vary %v; want %q, Vary Cookie",
				test.target, test.cookie, body, r.Header.Values("Vary"), test.want)
		}
	}
}
