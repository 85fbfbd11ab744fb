// Package client embeds the web client, which the build compiles from src/ into dist/, and serves it.
//
// Every URL pattern in Screens serves an HTML page, and the client then shows the matching screen. The client's files
// are served below /assets/, with content hashes in their names. Any other path gives a 404; browsers then get a page
// that explains the error in the user's language. The API works without the client. If the client was not built, /
// explains how to build it.
//
// Files are served with brotli if the build compressed them, and otherwise with gzip, which is computed once. A page
// can embed API responses (see WithEmbedded), and is then private to one person.
//
// The gateway sets the security headers and authorizes the embedded responses.
package client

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

	"tavolo/services/gateway/reply"
)

//go:embed all:dist
var dist embed.FS

// notBuiltPage is the page at / if the program was built without the client.
const notBuiltPage = `<!doctype html>
<html lang="en"><meta charset="utf-8"><title>Tavolo</title>
<h1>The web client is not built</h1>
<p>The API works. For the pages, run <code>task client</code> and build Tavolo again.</p>
<h2 lang="it">Le pagine web non ci sono ancora</h2>
<p lang="it">L'API funziona. Per le pagine eseguire <code>task client</code> e compilare di nuovo Tavolo.</p>
</html>
`

// languageCookie stores the language that a reader chose, for the client and for the pages without JavaScript.
const languageCookie = "tavolo-language"

// defaultLanguage is used when there is no page in the requested language.
const defaultLanguage = "it"

const (
	// cacheForever is for files whose names change with their content.
	cacheForever = "public, max-age=31536000, immutable"
	// revalidate is the Cache-Control value for HTML pages, which must always refer to the current asset names.
	revalidate = "no-cache"
	// noStore is for a page that contains one person's data.
	noStore = "private, no-store"
)

// staticFile is a file of the browser app, such as a script, in plain and compressed forms.
type staticFile struct {
	contentType string
	// plain, brotli and gzip return the content on demand, because keeping all files in memory would take 3 MiB. If an
	// encoding is unavailable or saves nothing, its function is nil or returns nil.
	plain, brotli, gzip func() []byte
}

type handler struct {
	files map[string]staticFile // by path below dist
}

// Handler serves the embedded client.
func Handler() http.Handler {
	client, err := fs.Sub(dist, "dist")
	if err != nil {
		panic("web: " + err.Error()) // unreachable: the path is valid
	}
	return newHandler(client)
}

// Style returns the URL of the client's style sheet, or "" if the program was built without the client.
func Style() string { return findAsset("app-*.css") }

// FrameStyle returns the URL of the style sheet for the common page layout and its components, or "" if the client was
// not built. The live meeting screen does not load this style sheet.
var FrameStyle = sync.OnceValue(func() string { return findAsset("frame-*.css") })

// MinutesStyle returns the URL of the style sheet for minutes and invitations, or "" if the client was not built.
var MinutesStyle = sync.OnceValue(func() string { return findAsset("minutes-*.css") })

// PeopleStyle returns the URL of the style sheet for the tab People and a person's year, or "".
var PeopleStyle = sync.OnceValue(func() string { return findAsset("people-*.css") })

// DeviceScript returns the URL of the script with which the server's pages send their forms, keep drafts and look after
// the offline copy, or "" if the client was not built.
var DeviceScript = sync.OnceValue(func() string { return findAsset("pagedevice-*.js") })

// findAsset returns the URL path of the embedded asset that matches the glob pattern, or "" unless exactly one matches.
func findAsset(pattern string) string {
	names, err := fs.Glob(dist, "dist/assets/"+pattern)
	if err != nil || len(names) != 1 {
		return ""
	}
	return strings.TrimPrefix(names[0], "dist")
}

// entryScriptPattern captures the URL of the client's main script in index.html.
var entryScriptPattern = regexp.MustCompile(`<script type="module" src="(/assets/[^"]+)">`)

// Script returns the URL of the client's entry script, or "" if the program was built without the client. The URL
// contains a content hash, so an open page can use it to detect an update.
func Script() string {
	page, err := fs.ReadFile(dist, "dist/index.html")
	if err != nil {
		return ""
	}

	if match := entryScriptPattern.FindSubmatch(page); match != nil {
		return string(match[1])
	}

	return ""
}

// Screens maps each URL pattern of the web client to the name of the screen that it shows.
var Screens = map[string]string{
	"/{$}":                                  "home",
	"/admin":                                "home",
	"/w/{workspace}/i/{initiative}":         "home",
	"/enter":                                "enter",
	"/me":                                   "me",
	"/w/{workspace}/i/{id}/settings":        "settings",
	"/w/{workspace}/i/{id}/settings/{part}": "settings",
	"/w/{workspace}/i/{id}/start":           "home",
	"/w/{workspace}/i/{id}/meetings/new":    "settings",
	"/w/{workspace}/i/{id}/past":            "past",
	"/w/{workspace}/s/{id}":                 "session",
	"/w/{workspace}/s/{id}/projector":       "projector",
	"/w/{workspace}/d/{id}/live":            "decision",
	"/following":                            "following",
}

func newHandler(client fs.FS) http.Handler {
	files, err := indexFiles(client)
	_, isBuilt := files["index.html"]
	if err != nil || !isBuilt {
		placeholder := newFile("index.html", func() []byte { return []byte(notBuiltPage) })
		files = map[string]staticFile{"index.html": placeholder}
	}

	h := &handler{files: files}
	mux := http.NewServeMux()
	for pattern, screen := range Screens {
		mux.HandleFunc("GET "+pattern, func(w http.ResponseWriter, r *http.Request) {
			h.servePage(w, r, screen, http.StatusOK)
		})
	}
	mux.HandleFunc("/", h.serveAsset)

	return mux
}

// A file named x.br is not listed itself, but becomes the brotli encoding of the file x.
func indexFiles(client fs.FS) (map[string]staticFile, error) {
	files := map[string]staticFile{}
	err := fs.WalkDir(client, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		read := func() []byte {
			data, _ := fs.ReadFile(client, name) // reading an embedded file cannot fail
			return data
		}

		if plainName, isBrotli := strings.CutSuffix(name, ".br"); isBrotli {
			original := files[plainName] // already indexed, because WalkDir visits x before x.br
			original.brotli = read
			files[plainName] = original
		} else {
			files[name] = newFile(name, read)
		}

		return nil
	})

	return files, err
}

// The gzip encoding is nil if it is not smaller than the original, as with fonts.
func newFile(name string, plain func() []byte) staticFile {
	typeOverrides := map[string]string{
		".js": "text/javascript; charset=utf-8", ".woff2": "font/woff2", ".svg": "image/svg+xml",
	}
	extension := path.Ext(name)
	contentType := cmp.Or(typeOverrides[extension], mime.TypeByExtension(extension))

	gzipOnce := sync.OnceValue(func() []byte {
		data := plain()
		if encoded := gzipped(data, gzip.BestCompression); len(encoded) < len(data) {
			return encoded
		}
		return nil
	})

	return staticFile{contentType: contentType, plain: plain, gzip: gzipOnce}
}

func gzipped(data []byte, level int) []byte {
	var buffer bytes.Buffer
	writer, _ := gzip.NewWriterLevel(&buffer, level) // fails only for an invalid level
	_, _ = writer.Write(data)                        // writing to a buffer cannot fail
	_ = writer.Close()
	return buffer.Bytes()
}

// embeddedKey is the context key for the API responses that are embedded in an HTML page.
type embeddedKey struct{}

// Embedded holds the API responses that a page carries.
type Embedded struct {
	Responses map[string]json.RawMessage // by procedure path
	Now       time.Time                  // the client sets its clock by it
	// IsNotebook selects the page that also names the notebook's files, which members never load.
	IsNotebook bool
}

// WithEmbedded returns a copy of r that tells the handler to embed the content in the HTML page. Such a page is marked
// as not cacheable.
func WithEmbedded(r *http.Request, content Embedded) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), embeddedKey{}, content))
}

// EmbeddedIn returns what WithEmbedded has attached to the request.
func EmbeddedIn(r *http.Request) Embedded {
	content, _ := r.Context().Value(embeddedKey{}).(Embedded)
	return content
}

// withResponses returns a copy of the HTML page with the API responses embedded as a JSON script block, which saves the
// client from requesting them. json.Marshal escapes "<", so the data cannot close the block.
func (f staticFile) withResponses(content Embedded) (staticFile, error) {
	data, err := json.Marshal(content.Responses)
	if err != nil {
		return f, err
	}

	const bodyEndTag = "</body>"
	now := content.Now.UTC().Format("2006-01-02T15:04:05.000Z")
	scriptBlock := `<script type="application/json" id="answers" data-at="` + now + `">` + string(data) + "</script>\n"
	page := bytes.Replace(f.plain(), []byte(bodyEndTag), []byte(scriptBlock+bodyEndTag), 1)

	return staticFile{
		contentType: f.contentType,
		plain:       func() []byte { return page },
		gzip:        func() []byte { return gzipped(page, gzip.DefaultCompression) },
	}, nil
}

// Any page could show any screen, but each screen and language has its own page as an optimization: the page lists the
// assets that the screen needs, so that a slow connection can load them in parallel.
func (h *handler) servePage(w http.ResponseWriter, r *http.Request, screen string, status int) {
	w.Header().Set("Cache-Control", revalidate)
	w.Header().Add("Vary", "Cookie") // the middleware in package edge adds Accept-Language

	content := EmbeddedIn(r)
	if content.IsNotebook {
		screen = "notebook"
	}

	page := h.screenPage(r, screen)
	if content.Responses != nil {
		// A failure is harmless, because the client then requests the data itself.
		if privatePage, err := page.withResponses(content); err == nil {
			w.Header().Set("Cache-Control", noStore)
			page = privatePage
		}
	}

	send(w, r, page, status)
}

func (h *handler) screenPage(r *http.Request, screen string) staticFile {
	lang := reply.Language(r.Header)
	if cookie, err := r.Cookie(languageCookie); err == nil {
		lang = cookie.Value
	}

	for _, name := range []string{screen + "." + lang + ".html", screen + "." + defaultLanguage + ".html"} {
		if page, found := h.files[name]; found {
			return page
		}
	}

	return h.files["index.html"]
}

// For an unknown path outside /assets/, browsers get the client's "not found" screen. Everything else gets a plain 404.
func (h *handler) serveAsset(w http.ResponseWriter, r *http.Request) {
	name, isAsset := strings.CutPrefix(r.URL.Path, "/assets/")
	asset, found := h.files["assets/"+name]
	isRead := r.Method == http.MethodGet || r.Method == http.MethodHead
	switch {
	case isAsset && found && isRead:
		w.Header().Set("Cache-Control", cacheForever)
		send(w, r, asset, http.StatusOK)
	case !isAsset && isRead && strings.Contains(r.Header.Get("Accept"), "text/html"):
		const notFoundScreen = "nowhere"
		h.servePage(w, r, notFoundScreen, http.StatusNotFound)
	default:
		http.Error(w, "not found", http.StatusNotFound)
	}
}

func send(w http.ResponseWriter, r *http.Request, content staticFile, status int) {
	w.Header().Add("Vary", "Accept-Encoding")
	w.Header().Set("Content-Type", content.contentType)

	data, encoding := content.bestEncoding(r.Header.Get("Accept-Encoding"))
	if encoding != "" {
		w.Header().Set("Content-Encoding", encoding)
	}

	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	w.WriteHeader(status)

	if r.Method != http.MethodHead {
		_, _ = w.Write(data) // fails only if the client has disconnected
	}
}

func (f staticFile) bestEncoding(acceptEncoding string) (data []byte, encoding string) {
	if f.brotli != nil && accepts(acceptEncoding, "br") {
		if data := f.brotli(); data != nil {
			return data, "br"
		}
	}
	if f.gzip != nil && accepts(acceptEncoding, "gzip") {
		if data := f.gzip(); data != nil {
			return data, "gzip"
		}
	}
	return f.plain(), ""
}

// A quality of zero ("gzip;q=0") forbids it.
func accepts(header, encoding string) bool {
	for item := range strings.SplitSeq(header, ",") {
		name, params, _ := strings.Cut(item, ";")
		if !strings.EqualFold(strings.TrimSpace(name), encoding) {
			continue
		}
		if params == "" {
			return true
		}
		quality, err := strconv.ParseFloat(strings.TrimPrefix(strings.TrimSpace(params), "q="), 64)
		return err == nil && quality > 0
	}

	return false
}
