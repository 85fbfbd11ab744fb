package files

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/documents"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// Pictures and PDFs of a session. The client and the page without JavaScript upload a file as a multipart form.
// The gateway checks the file, stores it encrypted and then records it. Readers of the session download it with
// headers that keep browsers from running it as a page.

const (
	// documentFormBytes limits the form fields beside the file.
	documentFormBytes = 64 << 10
	// documentTimeout limits the upload: 8 MiB at 400 kbit/s.
	documentTimeout = 3 * time.Minute
	// documentCleanupInterval is the interval of the search for withdrawn files that a crash left on disk.
	documentCleanupInterval = 24 * time.Hour
	// documentPolicy is the Content-Security-Policy of a document: no script, no form, no frame, no origin.
	documentPolicy = "default-src 'none'; style-src 'unsafe-inline'; sandbox; frame-ancestors 'none'"
)

// documentTypes maps a kind to its content type and file extension.
var documentTypes = map[eventv1.DocumentKind][2]string{
	eventv1.DocumentKind_DOCUMENT_KIND_JPEG: {"image/jpeg", "jpg"},
	eventv1.DocumentKind_DOCUMENT_KIND_PNG:  {"image/png", "png"},
	eventv1.DocumentKind_DOCUMENT_KIND_PDF:  {"application/pdf", "pdf"},
}

// ServeDocument serves the content of a document, with the content type that was detected at the upload.
func (fl *Files) ServeDocument(w http.ResponseWriter, r *http.Request) error {
	ws, id := r.PathValue("workspace"), r.PathValue("session")
	number, err := strconv.ParseUint(r.PathValue("number"), 10, 32)
	if err != nil || number == 0 {
		return decider.Refuse("gateway/not-found")
	}

	if err := fl.API.Permit(r.Context(), &apiv1.GetSessionRequest{Workspace: ws, Session: id}); err != nil {
		return err
	}

	// Pictures of a session show people.
	if initiative, _, _ := strings.Cut(id, ":"); access.CallerFrom(r.Context()).Evaluates(
		access.InitiativeRef{Workspace: ws, Initiative: initiative},
	) {
		return decider.Refuse("evidence/minutes-of-the-group")
	}

	d, err := rpc.Document.Unredacted(r.Context(), fl.API, &apiv1.DocumentRequest{
		Workspace: ws, Session: id, Number: uint32(number),
	})
	if err != nil {
		return err
	}

	if d.File == "" {
		return decider.Refuse("session/document-gone")
	}

	content, err := fl.Documents.Get(ws, id, d.File, d.Key)
	if err != nil {
		return err
	}

	if c, h := access.CallerFrom(r.Context()), access.Target(&apiv1.GetSessionRequest{
		Workspace: ws, Session: id,
	}); c.ReadsAsAdministrator(h) {
		fl.Guard.LogAccess(r.Context(), c, &peoplev1.Opened{
			Workspace: ws, Initiative: h.Initiative, Kind: access.LogDocument, About: id, Administers: true,
		})
	}

	form := documentTypes[d.Kind]
	h := w.Header()
	h.Set("Content-Security-Policy", documentPolicy)
	h.Set("Content-Disposition", `attachment; filename="tavolo-`+strconv.FormatUint(number, 10)+"."+form[1]+`"`)
	reply.WriteBytes(w, http.StatusOK, cmp.Or(form[0], "application/octet-stream"), content)

	return nil
}

// sentDocument is an uploaded form.
type sentDocument struct {
	Command, Title string
	content        []byte
}

// AddDocument stores and records the document of an uploaded form. It returns the form even on error, so that the
// page can show its fields.
//
// Refusals: session/document-too-large, session/document-missing, those of documents.Look and of the session.
func (fl *Files) AddDocument(w http.ResponseWriter, r *http.Request) (*commandv1.Receipt, sentDocument, error) {
	ctx, c, ws, id := r.Context(), access.CallerFrom(r.Context()), r.PathValue("workspace"), r.PathValue("session")
	add := &commandv1.AddDocument{Workspace: ws, Session: id}
	h := access.Target(add)

	if !c.Authenticated() {
		return nil, sentDocument{}, decider.Refuse("account/signed-out")
	}
	if c.GrantIn(h) < apiv1.Grant_GRANT_TAKE_PART { // before the file is read
		return nil, sentDocument{}, decider.Refuse("gateway/not-permitted", "method", "AddDocument")
	}

	sent, err := fl.readDocumentForm(w, r)
	if err != nil {
		return nil, sent, err
	}

	if len(sent.content) == 0 {
		return nil, sent, decider.Refuse("session/document-missing")
	}

	kind, content, err := documents.Look(sent.content)
	if err != nil {
		return nil, sent, err
	}

	sum := sha256.Sum256(sent.content)
	command, whole := forms.CommandID(sent.Command, "document", sent.Title+"\n"+string(sum[:]))
	if !whole {
		return nil, sent, decider.Refuse("gateway/command-id")
	}

	add.By, add.Title, add.Kind, add.Bytes = c.ParticipantIn(h), rpc.ClearText(sent.Title), kind, uint32(len(content))
	cmd := &commandv1.Command{
		Id: command, Actor: c.Actor(h), Correlation: bus.Correlation(ctx),
		Of: &commandv1.Command_AddDocument{AddDocument: add},
	}
	if _, _, err := aggregate.Of(cmd); err != nil { // refuses ids that would change the path
		return nil, sent, err
	}

	file, key, err := fl.Documents.Put(ws, id, content)
	if err != nil {
		return nil, sent, err
	}

	add.File, add.Key = file, rpc.ClearText(key)
	receipt, err := fl.API.Send(ctx, ws, cmd)
	if err != nil && !reply.IsTemporary(fl.Replies.RefusalFor(ctx, err).Code) {
		return nil, sent, errors.Join(err, fl.Documents.Remove(ws, id, file))
	}

	if err != nil { // the command may have been recorded, so the file stays
		return nil, sent, err
	}

	// A form sent twice is one command, and the record names the file of the first upload.
	needed, err := rpc.Document.Unredacted(ctx, fl.API, &apiv1.DocumentRequest{Workspace: ws, Session: id})
	if err == nil && !slices.Contains(needed.Files, file) {
		err = fl.Documents.Remove(ws, id, file)
		if err != nil {
			fl.Logger.Warn("gateway: a file that nobody needs could not be removed", "workspace", ws, "error", err)
		}
	}

	return receipt, sent, nil
}

// readDocumentForm parses a multipart form.
func (fl *Files) readDocumentForm(w http.ResponseWriter, r *http.Request) (sent sentDocument, err error) {
	kind, params, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || kind != "multipart/form-data" {
		return sent, decider.Refuse("gateway/content-type")
	}

	data, err := fl.Edge.Read(w, r, session.DocumentBytesMost+documentFormBytes, documentTimeout)
	if err != nil {
		w.Header().Set("Connection", "close") // do not wait for the rest of the body
		if decider.CodeOf(err) == "gateway/too-large" {
			err = tooLargeDocument(max(r.ContentLength, session.DocumentBytesMost+1))
		}
		return sent, err
	}

	for parts := multipart.NewReader(bytes.NewReader(data), params["boundary"]); ; {
		part, err := parts.NextPart()
		if err == io.EOF {
			break
		}

		var value []byte
		if err == nil {
			value, err = io.ReadAll(part)
		}

		if err != nil {
			return sent, decider.Refuse("gateway/unreadable", "encoding", "form")
		}

		switch part.FormName() {
		case access.FieldPerson:
			if err := access.FromContext(r.Context()).ForPerson(string(value)); err != nil {
				return sent, err
			}
		case "command":
			sent.Command = typed.Line(string(value))
		case "text":
			sent.Title = typed.Line(string(value))
		case "file":
			sent.content = value
		}
	}

	if len(sent.content) > session.DocumentBytesMost {
		return sent, tooLargeDocument(int64(len(sent.content)))
	}

	return sent, nil
}

func tooLargeDocument(size int64) error {
	const mega = 1 << 20
	return decider.Refuse(
		"session/document-too-large", "most", strconv.Itoa(session.DocumentBytesMost/mega),
		"size", strconv.FormatInt((size+mega-1)/mega, 10),
	)
}

// RemoveWithdrawnDocuments deletes the withdrawn files of a session to free disk space. Their keys are already deleted,
// so a failure leaks nothing and RemoveAllWithdrawnDocuments tries again.
func (fl *Files) RemoveWithdrawnDocuments(ctx context.Context, workspace, session string) {
	if fl.Documents == nil {
		return
	}

	d, err := rpc.Document.Unredacted(ctx, fl.API, &apiv1.DocumentRequest{Workspace: workspace, Session: session})
	for _, file := range d.Withdrawn {
		err = errors.Join(err, fl.Documents.Remove(workspace, session, file))
	}

	if err != nil && ctx.Err() == nil {
		fl.Logger.Warn(
			"gateway: documents that were withdrawn are still on the disk, without their keys; they are removed later",
			"workspace", workspace, "error", err,
		)
	}
}

// RemoveAllWithdrawnDocuments runs RemoveWithdrawnDocuments for all sessions, every documentCleanupInterval.
func (fl *Files) RemoveAllWithdrawnDocuments() {
	if fl.Documents == nil {
		return
	}

	for tick := time.NewTicker(documentCleanupInterval); ; {
		all, err := fl.Documents.Sessions()
		if err != nil {
			fl.Logger.Warn("gateway: the documents of meetings could not be listed", "error", err)
		}

		for workspace, sessions := range all {
			for _, s := range sessions {
				if fl.Ctx.Err() == nil {
					fl.RemoveWithdrawnDocuments(bus.WithCorrelation(fl.Ctx, uuid.Must(uuid.NewV7()).String()), workspace, s)
				}
			}
		}

		select {
		case <-fl.Ctx.Done():
			tick.Stop()
			return
		case <-tick.C:
		}
	}
}
