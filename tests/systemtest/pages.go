package systemtest

import (
	"errors"
	"image"
	"image/png"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Page opens a page, or submits a form to it, and follows redirects. It returns the last page and its address.
func (b *Browser) Page(address string, form url.Values) (body, finalPath string, status int) {
	b.Server.T.Helper()

	method, headers := http.MethodGet, []string{"Origin", b.Server.URL(), "Accept-Language", "en"}
	if form != nil {
		method, headers = http.MethodPost, append(headers, "Content-Type", "application/x-www-form-urlencoded")
	}

	response, data := MustSend(b.Server.T, b.Client, method, b.Server.URL()+address, form.Encode(), headers...)
	if form != nil {
		b.awaitViews("")
	}
	return string(data), response.Request.URL.RequestURI(), response.StatusCode
}

// ExpectPage opens a page or submits a form, checks the status and the texts (see ExpectTexts), and returns the page.
func (b *Browser) ExpectPage(address string, form url.Values, wantStatus int, texts ...string) string {
	b.Server.T.Helper()
	body, _, status := b.Page(address, form)
	if status != wantStatus {
		b.Server.T.Errorf("%s %v: status %d, want %d:\n%s", address, form, status, wantStatus, body)
	}
	ExpectTexts(b.Server.T, address, body, texts...)
	return body
}

// UploadPhoto adds a small picture to the documents of a meeting.
func (b *Browser) UploadPhoto(workspace, session, title string) {
	b.Server.T.Helper()

	var photo strings.Builder
	if err := png.Encode(&photo, image.NewGray(image.Rect(0, 0, 8, 8))); err != nil {
		b.Server.T.Fatalf("draw a photo: %v", err)
	}
	b.Upload(workspace, session, title, photo.String())
}

// Upload adds a photo or a PDF to the documents of a meeting.
func (b *Browser) Upload(workspace, session, title, file string) {
	t := b.Server.T
	t.Helper()

	var body strings.Builder
	form := multipart.NewWriter(&body)
	err := errors.Join(form.WriteField("file", file), form.WriteField("command", NewID()), form.WriteField("text", title), form.Close())
	if err != nil {
		t.Fatalf("write the form of a document: %v", err)
	}

	address := b.Server.URL() + "/v1/workspaces/" + workspace + "/sessions/" + session + "/documents"
	response, data := MustSend(t, b.Client, http.MethodPost, address, body.String(),
		"Origin", b.Server.URL(), "Content-Type", form.FormDataContentType())
	if response.StatusCode != http.StatusOK {
		t.Fatalf("upload a document: status %d, want 200: %s", response.StatusCode, data)
	}
	b.awaitViews(workspace)
}

// Evaluator admits a person who may read the department but is a member of no group.
func (b *Browser) Evaluator(name string) *Browser {
	b.Server.T.Helper()
	invitation := MustCallAs[apiv1.InvitationMade](b, &apiv1.InviteRequest{Workspace: DSM, Grant: apiv1.Grant_GRANT_READ})
	evaluator := b.Server.Browser()
	MustCallAs[apiv1.MeView](evaluator, &apiv1.EnterRequest{Secret: invitation.Secret, Name: name, Id: NewID()})
	return evaluator
}

// SearchKinds returns the kinds of the results for some words.
func (b *Browser) SearchKinds(words string) string {
	b.Server.T.Helper()

	var kinds []string
	request := &apiv1.SearchGroupRequest{Workspace: DSM, Initiative: Orari, Words: words}
	for _, result := range MustCallAs[apiv1.SearchGroupResponse](b, request).Results {
		kinds = append(kinds, result.Kind)
	}

	return strings.Join(kinds, " ")
}

// HiddenFields returns the hidden fields of the form on a page.
func HiddenFields(body string) url.Values {
	form := url.Values{}
	for _, m := range regexp.MustCompile(`<input type="hidden" name="([a-z]+)" value="([^"]*)">`).FindAllStringSubmatch(body, -1) {
		form.Set(m[1], m[2])
	}
	return form
}

var commandField = regexp.MustCompile(`name="command" value="([^"]+)"`)

// Submit fills in the form of a page, submits it, and checks the status and the texts of the response.
func (b *Browser) Submit(address, action, who, text string, wantStatus int, wantTexts ...string) {
	b.Server.T.Helper()
	page, _, _ := b.Page(address, nil)
	found := commandField.FindStringSubmatch(page)
	if found == nil {
		b.Server.T.Fatalf("%s has no form:\n%s", address, page)
	}

	form := url.Values{"command": {found[1]}, "do": {action}, "who": {who}, "text": {text}}
	b.ExpectPage(address, form, wantStatus, wantTexts...)
}
