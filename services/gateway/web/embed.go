// Package web embeds the web client that the build creates from src/ in dist/, and serves it.
//
// / /enter /me /w/{workspace}/{i,s,d}/{id} /w/{workspace}/s/{session}/projector
// /w/{workspace}/i/{id}/past /w/{workspace}/audit /table3 /territory /following
// serve the page; the client selects the screen
// /assets/…
// serves its files, which are named after their content
//
// Any other path is not found; a browser then also gets the page, which explains this in the reader's language.
// The API works without the client: if the client was not built, / explains how to build it.
//
// Files are served as the build compressed them (brotli), or compressed once here (gzip). A page can embed
// responses of the API (WithResponses) and is then private to one person.
//
// The gateway sets the security headers and authorizes the embedded responses.
package web

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"embed"
	"encoding/json"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

//go:embed all:dist
var dist embed.FS

// notBuilt is the page at / if the program was built without the client.
const notBuilt = `<!doctype html>
<html lang="en"><meta charset="utf-8"><title>Tavolo</title>
<h1>The web client is not built</h1>
<p>The API works. For the pages, run <code>task client</code> and build Tavolo again.</p>
<h2 lang="it">Le pagine web non ci sono ancora</h2>
<p lang="it">L'API funziona. Per le pagine eseguire <code>task client</code> e compilare di nuovo Tavolo.</p>
</html>
`

// languageCookie stores the language that a reader chose, for the client and for the pages without JavaScript.
const languageCookie = "tavolo-language"

// firstLanguage is the language for visitors who have not chosen one.
const firstLanguage = "it"

const (
	// cacheForever is for files whose names change with their content.
	cacheForever = "public, max-age=31536000, immutable"
	// revalidate is for the page, which refers to the current files.
	revalidate = "no-cache"
	// noStore is for a page that contains one person's data.
	noStore = "private, no-store"
)

// file is a file of the client with its encodings.
type file struct {
	kind string
	// The functions read the content on demand. Keeping all of it in memory would take 3 MiB, mostly unused.
	plain, brotli, gzip func() []byte // brotli and gzip are nil or return nil if they are not smaller
}

type handler struct {
	files map[string]file // by path below dist
	pages *http.ServeMux
}

// Handler serves the embedded client.
func Handler() http.Handler {
	client, err := fs.Sub(dist, "dist")
	if err != nil {
		panic("web: " + err.Error()) // unreachable: the path is valid
	}
	return serve(client)
}

// Style returns the address of the client's style sheet; "" if the program was built without the client.
func Style() string {
	names, err := fs.Glob(dist, "dist/assets/app-*.css")
	if err != nil || len(names) != 1 {
		return ""
	}
	return strings.TrimPrefix(names[0], "dist")
}

// script matches the client's entry script in the page.
var script = regexp.MustCompile(`<script type="module" src="(/assets/[^"]+)">`)

// Script returns the address of the client's entry script; "" if the program was built without the client. The
// address changes with every change of the client, so that an open page can detect an update.
func Script() string {
	page, err := fs.ReadFile(dist, "dist/index.html")
	if err != nil {
		return ""
	}

	if found := script.FindSubmatch(page); found != nil {
		return string(found[1])
	}

	return ""
}

// serve indexes a built client and returns its handler.
func serve(client fs.FS) http.Handler {
	h, smaller := &handler{files: map[string]file{}, pages: http.NewServeMux()}, map[string]func() []byte{}
	err := fs.WalkDir(client, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}

		data := func() []byte {
			data, _ := fs.ReadFile(client, name) // the file is embedded
			return data
		}

		if of, packed := strings.CutSuffix(name, ".br"); packed {
			smaller[of] = data
		} else {
			h.files[name] = pack(name, data)
		}

		return nil
	})

	for name, data := range smaller {
		f := h.files[name]
		f.brotli = data
		h.files[name] = f
	}

	if _, built := h.files["index.html"]; err != nil || !built {
		h.files = map[string]file{"index.html": pack("index.html", func() []byte { return []byte(notBuilt) })}
	}

	for address, screen := range map[string]string{
		"/{$}": "home", "/enter": "enter", "/me": "me", "/w/{workspace}/i/{id}": "initiative", "/w/{workspace}/i/{id}/past": "past", "/w/{workspace}/s/{id}": "session",
		"/w/{workspace}/s/{id}/projector": "projector", "/w/{workspace}/d/{id}": "decision",
		"/w/{workspace}/audit": "audit", "/w/{workspace}/audit/{page}": "audit", "/table3": "table3",
		"/territory": "territory", "/territory/{place...}": "territory", "/following": "following",
	} {
		h.pages.HandleFunc("GET "+address, func(w http.ResponseWriter, r *http.Request) { h.page(w, r, screen, http.StatusOK) })
	}

	h.pages.HandleFunc("/", h.notPage)
	return h.pages
}

// pack returns a file with a gzip encoding that is computed once, and only
// if it is smaller. Fonts are already compressed.
func pack(name string, plain func() []byte) file {
	kinds := map[string]string{".js": "text/javascript; charset=utf-8", ".woff2": "font/woff2", ".svg": "image/svg+xml"}
	return file{kind: cmp.Or(kinds[path.Ext(name)], mime.TypeByExtension(path.Ext(name))), plain: plain, gzip: sync.OnceValue(func() []byte {
		data := plain()
		if packed := gzipped(data, gzip.BestCompression); len(packed) < len(data) {
			return packed
		}
		return nil
	})}
}

func gzipped(data []byte, level int) []byte {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, level) // fails only for an invalid level
	_, _ = z.Write(data)                   // writing to a buffer cannot fail
	_ = z.Close()
	return b.Bytes()
}

type responsesKey struct{}

// WithResponses embeds responses of the API in the page for a request, keyed by
// the path of the method. Caches do not store such a page.
func WithResponses(r *http.Request, answers map[string]json.RawMessage) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), responsesKey{}, answers))
}

// EmbeddedResponses returns the responses from WithResponses, or nil.
func EmbeddedResponses(r *http.Request) map[string]json.RawMessage {
	answers, _ := r.Context().Value(responsesKey{}).(map[string]json.RawMessage)
	return answers
}

// withAnswers returns the page with embedded responses in a script block that browsers do not execute. Marshal escapes
// <, so that the data cannot close the block.
func (f file) withAnswers(answers map[string]json.RawMessage) (file, error) {
	data, err := json.Marshal(answers)
	if err != nil {
		return f, err
	}

	const end = "</body>"
	at := time.Now().UTC().Format("2006-01-02T15:04:05.000Z") // the client synchronizes its clock with it
	block := []byte(`<script type="application/json" id="answers" data-at="` + at + `">` + string(data) + "</script>\n" + end)
	page := bytes.Replace(f.plain(), []byte(end), block, 1)

	return file{kind: f.kind, plain: func() []byte { return page }, gzip: func() []byte { return gzipped(page, gzip.DefaultCompression) }}, nil
}

// page serves the page of a screen. Each screen and language has a page that lists all its files, so that slow
// connections load them in parallel. The client also works with any other page.
func (h *handler) page(w http.ResponseWriter, r *http.Request, screen string, status int) {
	w.Header().Set("Cache-Control", revalidate)
	w.Header().Add("Vary", "Cookie")
	f := h.screenPage(r, screen)
	if answers := EmbeddedResponses(r); answers != nil {
		if own, err := f.withAnswers(answers); err == nil { // otherwise the client requests the data itself
			w.Header().Set("Cache-Control", noStore)
			f = own
		}
	}

	send(w, r, f, status)
}

func (h *handler) screenPage(r *http.Request, screen string) file {
	lang := firstLanguage
	if kept, err := r.Cookie(languageCookie); err == nil {
		lang = kept.Value
	}

	for _, name := range []string{screen + "." + lang + ".html", screen + "." + firstLanguage + ".html"} {
		if f, known := h.files[name]; known {
			return f
		}
	}

	return h.files["index.html"]
}

// notPage serves a file of the client. If there is none, a browser gets the page and a program a plain 404.
func (h *handler) notPage(w http.ResponseWriter, r *http.Request) {
	name, asset := strings.CutPrefix(r.URL.Path, "/assets/")
	f, known := h.files["assets/"+name]
	read := r.Method == http.MethodGet || r.Method == http.MethodHead
	switch {
	case asset && known && read:
		w.Header().Set("Cache-Control", cacheForever)
		send(w, r, f, http.StatusOK)
	case !asset && read && strings.Contains(r.Header.Get("Accept"), "text/html"):
		h.page(w, r, "nowhere", http.StatusNotFound)
	default:
		http.Error(w, "not found", http.StatusNotFound)
	}
}

func send(w http.ResponseWriter, r *http.Request, f file, status int) {
	w.Header().Add("Vary", "Accept-Encoding")
	w.Header().Set("Content-Type", f.kind)
	var data []byte
	accepted := r.Header.Get("Accept-Encoding")

	for _, packed := range []struct {
		encoding string
		data     func() []byte
	}{{"br", f.brotli}, {"gzip", f.gzip}} {
		if packed.data != nil && accepts(accepted, packed.encoding) {
			if data = packed.data(); data != nil {
				w.Header().Set("Content-Encoding", packed.encoding)
				break
			}
		}
	}

	if data == nil {
		data = f.plain()
	}

	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	w.WriteHeader(status)

	if r.Method != http.MethodHead {
		_, _ = w.Write(data) // the client has disconnected
	}
}

// accepts reports whether Accept-Encoding contains the encoding without q=0.
func accepts(header, encoding string) bool {
	for _, item := range strings.Split(header, ",") {
		name, params, _ := strings.Cut(item, ";")
		if strings.EqualFold(strings.TrimSpace(name), encoding) {
			q, err := strconv.ParseFloat(strings.TrimPrefix(strings.TrimSpace(params), "q="), 64)
			return params == "" || err == nil && q > 0
		}
	}

	return false
}
