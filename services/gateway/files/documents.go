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
	"uuid"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/attachments"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// Pictures and PDFs of a session. The client and the page without JavaScript upload a file as a multipart form.
// The gateway checks the file, stores it encrypted and then records it. Readers of the session download it with
// headers that keep browsers from running it as a page.

const (
	// maxFormFieldBytes limits the size of an upload's form fields other than the file.
	maxFormFieldBytes = 64 << 10
	// uploadTimeout limits the duration of an upload. It suffices for 8 MiB at 400 kbit/s.
	uploadTimeout = 3 * time.Minute
	// documentCleanupInterval is how often the gateway looks for withdrawn files that a crash left on disk.
	documentCleanupInterval = 24 * time.Hour
	// documentPolicy is the Content-Security-Policy of a document: no script, no form, no frame, no origin.
	documentPolicy = "default-src 'none'; style-src 'unsafe-inline'; sandbox; frame-ancestors 'none'"
)

// documentTypes maps a kind to its content type and file extension.
var documentTypes = map[eventv1.DocumentKind]struct{ contentType, extension string }{
	eventv1.DocumentKind_DOCUMENT_KIND_JPEG: {"image/jpeg", "jpg"},
	eventv1.DocumentKind_DOCUMENT_KIND_PNG:  {"image/png", "png"},
	eventv1.DocumentKind_DOCUMENT_KIND_PDF:  {"application/pdf", "pdf"},
}

// ServeDocument serves the content of a document, with the content type that was detected at the upload.
func (fl *Files) ServeDocument(w http.ResponseWriter, r *http.Request) error {
	number, err := strconv.ParseUint(r.PathValue("number"), 10, 32)
	if err != nil || number == 0 {
		return decider.Refuse("gateway/not-found")
	}

	ctx, workspace, sessionID := r.Context(), r.PathValue("workspace"), r.PathValue("session")
	if err := fl.API.Permit(ctx, &apiv1.GetSessionRequest{Workspace: workspace, Session: sessionID}); err != nil {
		return err
	}

	initiative, _, _ := strings.Cut(sessionID, ":")
	caller, groupRef := access.CallerFrom(ctx), access.InitiativeRef{Workspace: workspace, Initiative: initiative}
	// An evaluator (an outsider with read-only access) gets no documents, because photos of a session show people.
	if caller.Evaluates(groupRef) {
		return decider.Refuse("evidence/minutes-of-the-group")
	}

	document, err := fl.queryStoredFiles(ctx, workspace, sessionID, uint32(number))
	if err != nil {
		return err
	}
	if document.File == "" {
		return decider.Refuse("session/document-gone")
	}

	content, err := fl.Documents.Get(workspace, sessionID, document.File, document.Key)
	if err != nil {
		return err
	}

	if caller.ReadsAsAdministrator(groupRef) {
		fl.Guard.LogAccess(ctx, caller, &peoplev1.Opened{
			Workspace: workspace, Initiative: initiative, Kind: access.ReadOfDocument, About: sessionID, Administers: true,
		})
	}

	format := documentTypes[document.Kind]
	w.Header().Set("Content-Security-Policy", documentPolicy)
	reply.SetAttachment(w, "tavolo-"+strconv.FormatUint(number, 10), format.extension)
	reply.WriteBytes(w, http.StatusOK, cmp.Or(format.contentType, "application/octet-stream"), content)

	return nil
}

// noDocumentNumber selects no document, so that queryStoredFiles only lists a session's files. Real numbers start at 1.
const noDocumentNumber = 0

// queryStoredFiles lists the names of a session's stored files. If number identifies a document, the response also has
// that document's file name and decryption key.
func (fl *Files) queryStoredFiles(
	ctx context.Context, workspace, sessionID string, number uint32,
) (*apiv1.DocumentResponse, error) {
	return rpc.Document.Unredacted(access.AsCaller(ctx), fl.API, &apiv1.DocumentRequest{
		Workspace: workspace, Session: sessionID, Number: number,
	})
}

// documentForm is a parsed upload of a document.
type documentForm struct {
	// FormID is the form's hidden UUID, from which the command id is derived.
	FormID string
	Title  string
	// Input has everything typed into the page, so that it can be shown again after a refusal. It is nil if the body
	// could not be read.
	Input   *forms.Input
	content []byte
}

// AddDocument stores the photo or PDF in an uploaded form, and records it in the session. It returns the form even with
// an error, so that the page can show the typed fields again.
//
// Refusals: session/document-too-large, session/document-missing, and those of attachments.Sanitize and of the ledger.
func (fl *Files) AddDocument(w http.ResponseWriter, r *http.Request) (*commandv1.Receipt, documentForm, error) {
	ctx, caller := r.Context(), access.CallerFrom(r.Context())
	addCmd := &commandv1.AddDocument{Workspace: r.PathValue("workspace"), Session: r.PathValue("session")}
	sessionGroup := access.Target(addCmd)
	if !caller.Authenticated() {
		return nil, documentForm{}, decider.Refuse("account/signed-out")
	}
	if caller.GrantIn(sessionGroup) < apiv1.Grant_GRANT_TAKE_PART { // refuse early, without reading the upload
		return nil, documentForm{}, decider.Refuse("gateway/not-permitted",
			"method", string(proto.MessageName(addCmd).Name()))
	}

	form, err := fl.readDocumentForm(w, r)
	if err != nil {
		return nil, form, err
	}

	fileType, strippedContent, err := attachments.Sanitize(form.content)
	if fileType == eventv1.DocumentKind_DOCUMENT_KIND_PDF {
		strippedContent, err = fl.CleanPDF(ctx, strippedContent)
	}
	if err != nil {
		return nil, form, err
	}
	if len(strippedContent) > session.DocumentBytesMost { // a PDF can grow a little when it is written anew
		return nil, form, tooLargeDocument(int64(len(strippedContent)))
	}

	// The same form with the same title and file gets the same command id, so that it is recorded only once.
	fileHash := sha256.Sum256(form.content)
	commandID, ok := forms.CommandID(form.FormID, "document", form.Title+"\n"+string(fileHash[:]))
	if !ok {
		return nil, form, decider.Refuse("gateway/command-id")
	}

	addCmd.By, addCmd.Title = caller.ParticipantIn(sessionGroup), rpc.ClearText(form.Title)
	addCmd.Kind, addCmd.Bytes = fileType, uint32(len(strippedContent))
	receipt, err := fl.storeAndRecord(ctx, strippedContent, &commandv1.Command{
		Id: commandID, Actor: caller.Actor(sessionGroup), Correlation: bus.Correlation(ctx),
		Of: &commandv1.Command_AddDocument{AddDocument: addCmd},
	})

	return receipt, form, err
}

// If the file was certainly not recorded, storeAndRecord deletes it again.
func (fl *Files) storeAndRecord(
	ctx context.Context, content []byte, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	if _, _, err := aggregate.TargetOf(cmd); err != nil { // refuses ids that are unsafe in a file path
		return nil, err
	}

	addCmd := cmd.GetAddDocument()
	fileName, decryptionKey, err := fl.Documents.Put(addCmd.Workspace, addCmd.Session, content)
	if err != nil {
		return nil, err
	}

	addCmd.File, addCmd.Key = fileName, rpc.ClearText(decryptionKey)
	receipt, err := fl.API.Send(ctx, addCmd.Workspace, cmd)
	if err != nil && reply.IsTemporary(fl.Replies.RefusalFor(ctx, err).Code) {
		return nil, err // keep the file, because the command may have been recorded
	}
	if err != nil {
		return nil, errors.Join(err, fl.Documents.Remove(addCmd.Workspace, addCmd.Session, fileName))
	}

	// If the same form was sent twice, the ledger ignored the repeated command. The file written above is then unused.
	recordedFiles, err := fl.queryStoredFiles(ctx, addCmd.Workspace, addCmd.Session, noDocumentNumber)
	if err == nil && !slices.Contains(recordedFiles.Files, fileName) {
		if err := fl.Documents.Remove(addCmd.Workspace, addCmd.Session, fileName); err != nil {
			fl.Logger.Warn("gateway: a document was uploaded twice, and deleting the second copy failed",
				"workspace", addCmd.Workspace, "error", err)
		}
	}

	return receipt, nil
}

func (fl *Files) readDocumentForm(w http.ResponseWriter, r *http.Request) (form documentForm, err error) {
	mediaType, params, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || mediaType != "multipart/form-data" {
		return form, decider.Refuse("gateway/content-type")
	}

	const maxFileBytes = session.DocumentBytesMost
	data, err := fl.Edge.Read(w, r, edge.BodyLimit{
		Bytes: maxFileBytes + maxFormFieldBytes, Timeout: uploadTimeout, Patient: true,
	})
	if err != nil {
		if decider.CodeOf(err) == "gateway/too-large" {
			err = tooLargeDocument(max(r.ContentLength, maxFileBytes+1)) // ContentLength may be unknown (-1)
		}
		return form, err
	}

	form.Input = forms.NewInput(r.URL)
	parts := multipart.NewReader(bytes.NewReader(data), params["boundary"])
	for textBytes := int64(0); ; {
		part, err := parts.NextPart()
		if err == io.EOF {
			break
		}

		var value []byte
		if err == nil {
			value, err = io.ReadAll(part)
		}
		if err != nil {
			return form, decider.Refuse("gateway/unreadable", "encoding", "form")
		}

		if part.FormName() != "file" {
			if textBytes += int64(len(value)); textBytes > maxFormFieldBytes {
				return form, edge.TooLarge(textBytes, maxFormFieldBytes)
			}
			isUploadFormField := form.Input.Add(part.FormName(), string(value))
			if !isUploadFormField {
				continue
			}
		}

		switch part.FormName() {
		case access.FieldPerson: // the account that the form was rendered for; it must still be signed in
			if err := access.FromContext(r.Context()).CheckPageAccount(string(value)); err != nil {
				return form, err
			}
		case "command":
			form.FormID = usertext.Line(string(value))
		case "text":
			form.Title = usertext.Line(string(value))
		case "file":
			form.content = value
		}
	}

	if len(form.content) == 0 {
		return form, decider.Refuse("session/document-missing")
	}
	if len(form.content) > maxFileBytes {
		return form, tooLargeDocument(int64(len(form.content)))
	}

	return form, nil
}

func tooLargeDocument(size int64) error {
	const megabyte = 1 << 20
	const maxMegabytes = session.DocumentBytesMost / megabyte
	megabytes := (size + megabyte - 1) / megabyte
	return decider.Refuse(
		"session/document-too-large", "most", strconv.Itoa(maxMegabytes), "size", strconv.FormatInt(megabytes, 10),
	)
}

// RemoveWithdrawnDocuments deletes the files of a session's withdrawn documents, to free disk space. Their encryption
// keys are already destroyed, so a failure leaks nothing and is only logged. RemoveAllWithdrawnDocuments tries again
// later.
func (fl *Files) RemoveWithdrawnDocuments(ctx context.Context, workspace, sessionID string) {
	if fl.Documents == nil {
		return
	}

	files, err := fl.queryStoredFiles(ctx, workspace, sessionID, noDocumentNumber) // files is never nil
	for _, file := range files.Withdrawn {
		err = errors.Join(err, fl.Documents.Remove(workspace, sessionID, file))
	}

	if err != nil && ctx.Err() == nil {
		fl.Logger.Warn("gateway: failed to delete the files of withdrawn documents (they can no longer be decrypted)",
			"workspace", workspace, "error", err)
	}
}

// RemoveAllWithdrawnDocuments calls RemoveWithdrawnDocuments for all sessions, at once and then every
// documentCleanupInterval. It returns when the gateway stops.
func (fl *Files) RemoveAllWithdrawnDocuments() {
	if fl.Documents == nil {
		return
	}

	ticks := time.Tick(documentCleanupInterval)
	for {
		sessionsByWorkspace, err := fl.Documents.Sessions()
		if err != nil {
			fl.Logger.Warn("gateway: failed to list the documents of meetings", "error", err)
		}

		for workspace, sessions := range sessionsByWorkspace {
			for _, sessionID := range sessions {
				if fl.Ctx.Err() == nil {
					ctx := bus.WithCorrelation(fl.Ctx, uuid.NewV7().String())
					fl.RemoveWithdrawnDocuments(ctx, workspace, sessionID)
				}
			}
		}

		select {
		case <-fl.Ctx.Done():
			return
		case <-ticks:
		}
	}
}
