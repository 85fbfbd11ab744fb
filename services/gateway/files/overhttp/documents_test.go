package overhttp

import (
	"errors"
	"image"
	"image/jpeg"
	"io"
	"io/fs"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/attachments"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

const (
	uploadPath    = "/v1/workspaces/dsm/sessions/orari:s/documents"
	documentsPage = "/w/dsm/s/orari:s/documents"
	commandID     = "01980000-0000-7000-8000-00000000000a"
)

func photo(t *testing.T) string {
	t.Helper()
	var content strings.Builder
	if err := jpeg.Encode(&content, image.NewGray(image.Rect(0, 0, 9, 9)), nil); err != nil {
		t.Fatal(err)
	}
	return content.String()
}

// documentServer is a server whose fakes keep the documents of a session.
type documentServer struct {
	*Server
	dir       string
	added     []*commandv1.AddDocument // the number of a document is its index plus 1
	withdrawn map[uint32]bool
}

func startWithDocuments(t *testing.T) *documentServer {
	server := &documentServer{dir: filepath.Join(t.TempDir(), "files"), withdrawn: map[uint32]bool{}}
	server.Server = StartWith(t, gateway.Options{Documents: attachments.Open(server.dir, nil)})

	sequences := map[string]uint64{}
	server.LedgerResponse = func(batch *commandv1.CommandBatch) (*commandv1.Receipt, error) {
		cmd := batch.Commands[0]
		if sequences[cmd.Id] == 0 {
			if err := server.apply(cmd); err != nil {
				return nil, err
			}
			sequences[cmd.Id] = uint64(len(sequences) + 1)
		}
		return &commandv1.Receipt{Sequence: sequences[cmd.Id], Commits: 1}, nil
	}
	Respond(server.Server, query.Document, server.queryDocument)

	return server
}

func (s *documentServer) apply(cmd *commandv1.Command) error {
	if add := cmd.GetAddDocument(); add != nil {
		s.added = append(s.added, add)
	}
	if withdraw := cmd.GetWithdrawDocument(); withdraw != nil {
		if s.added[withdraw.Number-1].By != cmd.Actor.Participant {
			return decider.Refuse("session/document-of-another")
		}
		s.withdrawn[withdraw.Number] = true
	}

	return nil
}

func (s *documentServer) queryDocument(req *apiv1.DocumentRequest) (*apiv1.DocumentResponse, error) {
	response := &apiv1.DocumentResponse{}
	for i, add := range s.added {
		number := uint32(i + 1)
		if s.withdrawn[number] {
			response.Withdrawn = append(response.Withdrawn, add.File)
			continue
		}

		response.Files = append(response.Files, add.File)
		if number == req.Number {
			response.Kind, response.File = add.Kind, add.File
			response.Key = strings.TrimPrefix(string(add.Key.GetSealed().Ciphertext), "sealed:")
		}
	}

	return response, nil
}

func (s *documentServer) wantFiles(want int) {
	s.T.Helper()
	if got, err := filepath.Glob(filepath.Join(s.dir, "*", "*", "*")); err != nil || len(got) != want {
		s.T.Errorf("files on the disk = %v, %v; want %d", got, err, want)
	}
}

func (s *documentServer) upload(path, command, content string, browser []string) Response {
	s.T.Helper()

	var body strings.Builder
	form := multipart.NewWriter(&body)
	err := errors.Join(form.WriteField("command", command), form.WriteField("text", "La lavagna"))
	file, fileErr := form.CreateFormFile("file", "IMG_2026 Mario Rossi.jpg")
	_, writeErr := io.WriteString(file, content)
	if err := errors.Join(err, fileErr, writeErr, form.Close()); err != nil {
		s.T.Fatal(err)
	}

	return s.postForm(path, form.FormDataContentType(), body.String(), browser)
}

func (s *documentServer) postForm(path, contentType, body string, browser []string) Response {
	s.T.Helper()
	return s.Do(http.MethodPost, path, body, append([]string{"Content-Type", contentType}, browser...)...)
}

func TestPhotosAreEncryptedAndServedToReaders(t *testing.T) {
	t.Parallel()

	server, picture := startWithDocuments(t), photo(t)
	anna, reader := server.SignIn("anna", Member(TakePart, "me")), server.SignIn("elio", Member(Read, "elio"))
	stranger := server.SignIn("stranger", Member(Facilitate, "x", "altro"))

	for range 2 { // the phone repeats the upload after a broken connection
		server.upload(uploadPath, commandID, picture, anna).WantOK().WantBody(`"sequence":"1"`)
	}
	server.wantFiles(1)

	for _, browser := range [][]string{anna, reader} {
		response := server.Get(documentsPage+"/1", browser...).WantOK().
			WantHeader("Content-Type", "image/jpeg").
			WantHeader("X-Content-Type-Options", "nosniff").
			WantHeader("Cache-Control", "no-store").
			WantHeader("Content-Disposition", `attachment; filename="tavolo-1.jpg"`).
			WantHeader("Content-Security-Policy",
				"default-src 'none'; style-src 'unsafe-inline'; sandbox; frame-ancestors 'none'").
			WantHeader("Cross-Origin-Resource-Policy", "same-origin")
		if response.Body != picture {
			t.Errorf("document = %.80q, want the photo", response.Body)
		}
	}
	server.Get(documentsPage+"/2", anna...).WantStatus(http.StatusNotFound)

	for status, browser := range map[int][]string{http.StatusForbidden: stranger, http.StatusUnauthorized: Anonymous} {
		server.Get(documentsPage+"/1", browser...).WantStatus(status).WantBodyWithout(picture[:20])
		server.upload(uploadPath, commandID, picture, browser).WantStatus(status)
	}
	server.upload(uploadPath, commandID, picture, reader).WantCode("gateway/not-permitted")

	server.WantCommands(2)
	if got := server.added; len(got) != 1 || got[0].By != "me" || got[0].Kind != eventv1.DocumentKind_DOCUMENT_KIND_JPEG ||
		got[0].Title.GetSealed() == nil || got[0].Key.GetSealed() == nil {
		t.Errorf("recorded documents = %v, want one JPEG by me with a sealed title and key", got)
	}
}

func TestWithdrawnDocumentsAreDeletedFromDisk(t *testing.T) {
	t.Parallel()

	server := startWithDocuments(t)
	anna, giulia := server.SignIn("anna", Member(TakePart, "me")), server.SignIn("giulia", Member(Facilitate, "giulia"))
	server.upload(uploadPath, commandID, photo(t), anna).WantOK()

	const withdraw = apipath.SessionServiceWithdrawDocument
	const body = `{"workspace":"dsm","session":"orari:s","number":1}`
	server.Post(withdraw, body, giulia...).WantCode("session/document-of-another")
	server.wantFiles(1)

	server.Post(withdraw, body, anna...).WantOK()
	server.wantFiles(0)
	server.Get(documentsPage+"/1", anna...).WantRefusal(http.StatusNotFound, "session/document-gone")
}

func TestRefusedUploadsLeaveNoFile(t *testing.T) {
	t.Parallel()

	server, picture := startWithDocuments(t), photo(t)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	for _, test := range []struct {
		command, content, code string
		status                 int
	}{
		{commandID, "<script>alert(1)</script>", "session/document-kind", http.StatusUnsupportedMediaType},
		{commandID, "", "session/document-missing", http.StatusBadRequest},
		{commandID, picture[:99], "session/document-damaged", http.StatusBadRequest},
		{commandID, picture + strings.Repeat("x", 8<<20), "session/document-too-large", http.StatusRequestEntityTooLarge},
		{commandID, strings.Repeat("x", 9<<20), "session/document-too-large", http.StatusRequestEntityTooLarge},
		{"mine", picture, "gateway/command-id", http.StatusBadRequest},
	} {
		server.upload(uploadPath, test.command, test.content, anna).WantRefusal(test.status, test.code)
	}
	server.postForm(uploadPath, "application/x-www-form-urlencoded", "text=x", anna).WantCode("gateway/content-type")
	server.WantCommands(0)
	server.wantFiles(0)

	server.RefuseCommands("session/documents-too-many", "most", "30")
	server.upload(uploadPath, commandID, picture, anna).WantCode("session/documents-too-many")
	server.wantFiles(0)

	server.RefuseCommands("eventlog/unavailable") // the command may have been recorded
	server.upload(uploadPath, commandID, picture, anna).WantCode("eventlog/unavailable")
	server.wantFiles(1)

	server.Get(documentsPage+"/..%2f..%2fkek", anna...).WantStatus(http.StatusNotFound)
}

// The page has an upload form, which keeps its text if the file is refused.
func TestAPhotoWithoutJavaScript(t *testing.T) {
	t.Parallel()

	server := startWithDocuments(t)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	Return(server.Server, query.GetSession, &apiv1.SessionView{
		Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Lunedì"},
		Documents: []*apiv1.DocumentView{
			{Number: 1, Title: "Il cartellone", By: "me", Kind: eventv1.DocumentKind_DOCUMENT_KIND_JPEG},
		},
	})

	page := server.Get(documentsPage+"?lang=it", anna...).WantBody(
		`action="/w/dsm/s/orari:s/documents/add"`, `enctype="multipart/form-data"`, `type="file"`, "al massimo di 8 MB",
		"Togli il documento 1",
	)
	formFields := regexp.MustCompile(
		`(?s)name="command" value="([^"]*)".*?name="do" value="([^"]*)".*?name="who" value="([^"]*)"`)
	forms := formFields.FindAllStringSubmatch(page.Body, -1)
	i := slices.IndexFunc(forms, func(fields []string) bool { return fields[2] == "document-withdraw" })
	if i < 0 {
		t.Fatalf("page = %s, want a form to withdraw the document", page.Body)
	}

	server.upload(documentsPage+"/add", forms[0][1], "<p>", anna).
		WantStatus(http.StatusUnsupportedMediaType).WantBody("La lavagna", "session/document-kind")
	server.upload(documentsPage+"/add", forms[0][1], photo(t), anna).WantOK()
	server.WantCommands(1)
	server.wantFiles(1)

	withdrawal := url.Values{"command": {forms[i][1]}, "do": {forms[i][2]}, "who": {forms[i][3]}}
	server.postForm(documentsPage, "application/x-www-form-urlencoded", withdrawal.Encode(), anna).WantOK()
	server.wantFiles(0) // only files that the record calls withdrawn are removed
}

// A crash between recording and deleting leaves an unreadable file, which the next start removes.
func TestStartDeletesFilesOfWithdrawnDocuments(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "files")
	store := attachments.Open(dir, nil)
	withdrawn, _, firstErr := store.Put("dsm", "orari:s", []byte("x"))
	unknown, _, secondErr := store.Put("dsm", "orari:s", []byte("y"))
	if err := errors.Join(firstErr, secondErr); err != nil {
		t.Fatal(err)
	}

	server := Start(t)
	Return(server, query.Document, &apiv1.DocumentResponse{Withdrawn: []string{withdrawn}})
	if _, err := server.StartGateway(gateway.Options{Listen: "127.0.0.1:0", Documents: store}); err != nil {
		t.Fatal(err)
	}

	stat := func(file string) error {
		_, err := os.Stat(filepath.Join(dir, "dsm", "orari.s", file))
		return err
	}
	Eventually(t, "the withdrawn file is deleted", func() bool { return errors.Is(stat(withdrawn), fs.ErrNotExist) })
	if err := stat(unknown); err != nil {
		t.Errorf("file that the record does not call withdrawn: %v, want it to stay", err)
	}
}
