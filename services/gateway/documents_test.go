package gateway_test

import (
	"bytes"
	"image"
	"image/jpeg"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/documents"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway"
)

func photo(t *testing.T) string {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, 9, 9)), nil); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// form builds a multipart form like a browser.
func form(t *testing.T, command, title, name, content string) (body, contentType string) {
	t.Helper()

	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	if err := w.WriteField("command", command); err != nil {
		t.Fatal(err)
	}
	if err := w.WriteField("text", title); err != nil {
		t.Fatal(err)
	}

	f, err := w.CreateFormFile("file", name)
	if err == nil {
		_, err = f.Write([]byte(content))
	}

	if err != nil || w.Close() != nil {
		t.Fatal(err)
	}

	return b.String(), w.FormDataContentType()
}

var formFields = regexp.MustCompile(`(?s)name="command" value="([^"]*)".*?name="do" value="([^"]*)".*?name="who" value="([^"]*)"`)

const aCommand = "01980000-0000-7000-8000-00000000000a"

// documentsRecord simulates the documents in a session's record.
type documentsRecord struct {
	*testServer
	dir string
	all []*commandv1.AddDocument
	off map[uint32]bool
}

func openAlbum(t *testing.T) *documentsRecord {
	a := &documentsRecord{dir: filepath.Join(t.TempDir(), "files"), off: map[uint32]bool{}}
	a.testServer = openWith(t, gateway.Options{Documents: documents.Open(a.dir, nil)})
	seen := map[string]uint64{}

	a.ledger = func(b *commandv1.CommandBatch) (*commandv1.Receipt, error) {
		for _, c := range b.Commands {
			if at := seen[c.Id]; at > 0 {
				return &commandv1.Receipt{Sequence: at, Commits: 1}, nil
			}
			if add := c.GetAddDocument(); add != nil {
				a.all = append(a.all, add)
			}

			if w := c.GetWithdrawDocument(); w != nil {
				if a.all[w.Number-1].By != c.Actor.Participant {
					return nil, decider.Refuse("session/document-of-another")
				}
				a.off[w.Number] = true
			}

			a.sequence++
			seen[c.Id] = a.sequence
		}

		return &commandv1.Receipt{Sequence: a.sequence, Commits: 1}, nil
	}

	a.respond("document", func(m proto.Message) (proto.Message, error) {
		q, d := m.(*apiv1.DocumentRequest), &apiv1.DocumentResponse{}
		for i, add := range a.all {
			number := uint32(i + 1)
			if a.off[number] {
				d.Withdrawn = append(d.Withdrawn, add.File)
				continue
			}
			if d.Files = append(d.Files, add.File); number == q.Number {
				d.Kind, d.File, d.Key = add.Kind, add.File, strings.TrimPrefix(string(add.Key.GetSealed().Ciphertext), "sealed:")
			}
		}

		return d, nil
	})

	return a
}

func (a *documentsRecord) files() int {
	found, err := filepath.Glob(filepath.Join(a.dir, "*", "*", "*"))
	if err != nil {
		a.t.Fatal(err)
	}
	return len(found)
}

func (a *documentsRecord) add(t *testing.T, command, title, content string, who ...string) reply {
	t.Helper()
	body, kind := form(t, command, title, "IMG_2026 Mario Rossi.jpg", content)
	return a.do(http.MethodPost, "/v1/workspaces/dsm/sessions/orari:s/documents", body, append([]string{"Content-Type", kind}, who...)...)
}

func TestPhotosAreEncryptedAndServedToReaders(t *testing.T) {
	t.Parallel()

	a := openAlbum(t)
	anna, elio, stranger := a.signIn("anna", in(takePart, "me")), a.signIn("elio", in(read, "elio")), a.signIn("stranger", in(facilitate, "x", "altro"))
	picture := photo(t)
	for range 2 { // the phone repeats the upload after a broken connection
		if r := a.add(t, aCommand, "La lavagna", picture, anna...); r.status != http.StatusOK || r.json(t)["sequence"] != "1" {
			t.Fatalf("%d %s", r.status, r.body)
		}
	}

	if len(a.all) != 1 || a.all[0].By != "me" || a.all[0].Kind != eventv1.DocumentKind_DOCUMENT_KIND_JPEG || a.all[0].Title.GetSealed() == nil || a.all[0].Key.GetSealed() == nil {
		t.Fatalf("recorded is %v", a.all)
	}
	if n := a.files(); n != 1 {
		t.Errorf("%d files lie there for one photo", n)
	}

	const page = "/w/dsm/s/orari:s/documents/1"
	for name, who := range map[string][]string{"who added it": anna, "who reads": elio} {
		r := a.do(http.MethodGet, page, "", who...)
		if r.status != http.StatusOK || r.body != picture {
			t.Fatalf("%s: %d %.80s", name, r.status, r.body)
		}
		for header, want := range map[string]string{"Content-Type": "image/jpeg", "X-Content-Type-Options": "nosniff", "Cache-Control": "no-store", "Content-Disposition": `attachment; filename="tavolo-1.jpg"`,
			"Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'; sandbox; frame-ancestors 'none'", "Cross-Origin-Resource-Policy": "same-origin"} {
			if got := r.header.Get(header); got != want {
				t.Errorf("%s: %s is %q", name, header, got)
			}
		}
	}

	for name, c := range map[string]struct {
		who    []string
		status int
	}{"somebody of another group": {stranger, http.StatusForbidden}, "nobody": {anonymous, http.StatusUnauthorized}} {
		if r := a.do(http.MethodGet, page, "", c.who...); r.status != c.status || strings.Contains(r.body, picture[:20]) {
			t.Errorf("%s: %d", name, r.status)
		}
		if r := a.add(t, aCommand, "X", picture, c.who...); r.status != c.status || len(a.all) != 1 {
			t.Errorf("%s adds: %d", name, r.status)
		}
	}

	if r := a.add(t, aCommand, "X", picture, elio...); code(t, r) != "gateway/not-permitted" {
		t.Errorf("who only reads adds: %d", r.status)
	}
	if a.do(http.MethodGet, "/w/dsm/s/orari:s/documents/2", "", anna...).status != http.StatusNotFound {
		t.Error("there is a second one")
	}
}

func TestWithdrawnDocumentsAreDeletedFromDisk(t *testing.T) {
	t.Parallel()

	a := openAlbum(t)
	anna, giulia := a.signIn("anna", in(takePart, "me")), a.signIn("giulia", in(facilitate, "giulia"))
	a.add(t, aCommand, "La lavagna", photo(t), anna...)

	const withdraw = `{"workspace":"dsm","session":"orari:s","number":1}`
	if r := a.post("SessionService/WithdrawDocument", withdraw, giulia...); code(t, r) != "session/document-of-another" || a.files() != 1 {
		t.Errorf("who leads takes it away: %s", r.body)
	}
	if r := a.post("SessionService/WithdrawDocument", withdraw, anna...); r.status != http.StatusOK {
		t.Fatal(r.body)
	}
	if n := a.files(); n != 0 {
		t.Errorf("%d files are left", n)
	}
	if r := a.do(http.MethodGet, "/w/dsm/s/orari:s/documents/1", "", anna...); r.status != http.StatusNotFound || r.header.Get("Tavolo-Code") != "session/document-gone" {
		t.Errorf("%d %s", r.status, r.header.Get("Tavolo-Code"))
	}
}

func TestRefusedUploadsLeaveNoFile(t *testing.T) {
	t.Parallel()

	a := openAlbum(t)
	anna := a.signIn("anna", in(takePart, "me"))
	for name, c := range map[string]struct {
		command, content, code string
		status                 int
	}{
		"a page with a script": {aCommand, "<script>alert(1)</script>", "session/document-kind", http.StatusUnsupportedMediaType},
		"nothing":              {aCommand, "", "session/document-missing", http.StatusBadRequest},
		"half a photo":         {aCommand, photo(t)[:99], "session/document-damaged", http.StatusBadRequest},
		"a little too large":   {aCommand, photo(t) + strings.Repeat("x", 8<<20), "session/document-too-large", http.StatusRequestEntityTooLarge},
		"far too large":        {aCommand, strings.Repeat("x", 9<<20), "session/document-too-large", http.StatusRequestEntityTooLarge},
		"without an id":        {"mine", photo(t), "gateway/command-id", http.StatusBadRequest},
	} {
		r := a.add(t, c.command, "La lavagna", c.content, anna...)
		if r.status != c.status || code(t, r) != c.code || len(a.commands) != 0 || a.files() != 0 {
			t.Errorf("%s: %d %s, %d commands, %d files", name, r.status, r.body, len(a.commands), a.files())
		}
	}

	if r := a.do(http.MethodPost, "/v1/workspaces/dsm/sessions/orari:s/documents", "text=x", append([]string{"Content-Type", "application/x-www-form-urlencoded"}, anna...)...); code(t, r) != "gateway/content-type" {
		t.Errorf("another form: %s", r.body)
	}

	a.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("session/documents-too-many", "most", "30")
	}

	if r := a.add(t, aCommand, "La lavagna", photo(t), anna...); code(t, r) != "session/documents-too-many" || a.files() != 0 {
		t.Errorf("refused it stays: %s, %d files", r.body, a.files())
	}

	a.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("eventlog/unavailable")
	}

	if r := a.add(t, aCommand, "La lavagna", photo(t), anna...); code(t, r) != "eventlog/unavailable" || a.files() != 1 {
		t.Errorf("perhaps it is recorded, and %d files are there: %s", a.files(), r.body)
	}
	if r := a.do(http.MethodGet, "/w/dsm/s/orari:s/documents/..%2f..%2fkek", "", anna...); r.status != http.StatusNotFound {
		t.Errorf("another file: %d", r.status)
	}
}

// The page has an upload form, which keeps its text if the file is refused.
func TestAPhotoWithoutJavaScript(t *testing.T) {
	t.Parallel()

	a := openAlbum(t)
	anna := a.signIn("anna", in(takePart, "me"))

	a.respond("get_session", func(proto.Message) (proto.Message, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Lunedì"}, Documents: []*apiv1.DocumentView{{Number: 1, Title: "La lavagna", By: "me", Kind: eventv1.DocumentKind_DOCUMENT_KIND_JPEG}}}, nil
	})

	const page = "/w/dsm/s/orari:s/documents"
	shown := a.do(http.MethodGet, page+"?lang=it", "", anna...)
	for _, want := range []string{`action="/w/dsm/s/orari:s/documents/add"`, `enctype="multipart/form-data"`, `type="file"`, "al massimo di 8 MB", "Togli il documento 1"} {
		if !strings.Contains(shown.body, want) {
			t.Errorf("the page lacks %q", want)
		}
	}

	command := formFields.FindStringSubmatch(shown.body)[1]
	body, kind := form(t, command, "Il cartellone", "a.html", "<p>")
	if r := a.do(http.MethodPost, page+"/add", body, append([]string{"Content-Type", kind}, anna...)...); r.status != http.StatusUnsupportedMediaType || !strings.Contains(r.body, "Il cartellone") || !strings.Contains(r.body, "session/document-kind") {
		t.Errorf("%d %s", r.status, r.body)
	}

	body, kind = form(t, command, "Il cartellone", "a.jpg", photo(t))
	if r := a.do(http.MethodPost, page+"/add", body, append([]string{"Content-Type", kind}, anna...)...); r.status != http.StatusOK || len(a.all) != 1 {
		t.Errorf("%d, recorded are %v", r.status, a.all)
	}

	for _, f := range formFields.FindAllStringSubmatch(shown.body, -1) {
		if f[2] == "document-withdraw" {
			r := a.do(http.MethodPost, page, "command="+f[1]+"&do="+f[2]+"&who="+f[3], append([]string{"Content-Type", "application/x-www-form-urlencoded"}, anna...)...)
			if r.status != http.StatusOK || !a.off[1] || a.files() != 0 {
				t.Errorf("taken back: %d, %v, %d files", r.status, a.off, a.files())
			}
			return
		}
	}

	t.Error("it cannot be taken back")
}

// A crash between recording and deleting leaves an unreadable file, which the next start removes.
func TestStartDeletesFilesOfWithdrawnDocuments(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "files")
	store := documents.Open(dir, nil)
	gone, _, err := store.Put("dsm", "orari:s", []byte("x"))
	if err != nil {
		t.Fatal(err)
	}

	kept, _, err := store.Put("dsm", "orari:s", []byte("y"))
	if err != nil {
		t.Fatal(err)
	}

	h := open(t)
	h.respond("document", func(proto.Message) (proto.Message, error) {
		return &apiv1.DocumentResponse{Withdrawn: []string{gone}}, nil
	})

	second, err := gateway.Start(gateway.Options{Conn: h.connect("gateway"), Listen: "127.0.0.1:0", Sentence: sentence, Documents: store})
	if err != nil {
		t.Fatal(err)
	}

	path := func(name string) string { return filepath.Join(dir, "dsm", "orari.s", name) }
	eventually(t, "the file goes", func() bool { _, err := os.Stat(path(gone)); return os.IsNotExist(err) })

	if _, err := os.Stat(path(kept)); err != nil {
		t.Errorf("what the record does not call withdrawn went too: %v", err)
	}
	if err := second.Stop(t.Context()); err != nil {
		t.Error(err)
	}
}
