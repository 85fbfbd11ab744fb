package site

import (
	"bytes"
	"context"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/site/forms"
)

// This file reads submitted forms. It remembers the input, so that forms.RewriteForms can fill the fields again when
// the page is shown after a refusal or after a change of language.

const (
	// maxPageInputBytes is the maximum combined size of the fields of all forms on a page.
	maxPageInputBytes = 1 << 20
	// maxUploadTextBytes limits the fields of an upload other than its file.
	maxUploadTextBytes = 2 << 20
	// formGrowth is the memory for each byte of a form, which a refusal escapes and shows again.
	formGrowth = 32

	urlEncodedType, multipartType = "application/x-www-form-urlencoded", "multipart/form-data"
)

// languageChangeKey is the context key that marks a request sent by a language button.
type languageChangeKey struct{}

// KeepInputAcrossLanguages is middleware for the language buttons. Such a button posts the unsent input of the page's
// forms, so that the input is not lost. The middleware turns that POST into a GET of the same page.
func KeepInputAcrossLanguages(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && r.URL.Query().Get(forms.FormNumberParam) == forms.LanguageSwitch {
			r = r.WithContext(context.WithValue(r.Context(), languageChangeKey{}, true))
			r.Method = http.MethodGet
		}
		next.ServeHTTP(w, r)
	})
}

// ReadBody reads the request body, and fails if it is longer than limit bytes or takes longer than timeout.
func (r *Request) ReadBody(limit int64, timeout time.Duration) ([]byte, error) {
	r.bodyRead = true
	return r.Edge.Read(r.Writer, r.Request, edge.BodyLimit{Bytes: limit, Timeout: timeout, Growth: formGrowth})
}

// ReadForm parses a URL-encoded form of at most limit bytes. It fails if the signed-in account has changed since the
// form was rendered.
func (r *Request) ReadForm(limit int64) (url.Values, error) {
	if mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); mediaType != urlEncodedType {
		return nil, decider.Refuse("gateway/content-type")
	}
	// A page with several forms may submit all of them together, so that no typed text is lost.
	includesOtherForms := r.URL.Query().Has(forms.FormNumberParam)
	if includesOtherForms {
		limit = max(limit, maxPageInputBytes)
	}

	body, err := r.ReadBody(limit, r.Limits.BodyTimeout)
	if err != nil {
		return nil, err
	}
	input := forms.NewInput(r.URL)
	if input.AddEncoded(string(body)) != nil {
		return nil, decider.Refuse("gateway/unreadable", "encoding", "form")
	}

	r.input = input
	return input.Values, r.CheckSameAccount(input.Values)
}

// ReadUpload parses a form of at most limit bytes that may contain a file. If the form has no file, file is nil.
// Visitors who are not signed in may send at most maxPageInputBytes.
func (r *Request) ReadUpload(limit int64, timeout time.Duration) (form url.Values, file []byte, err error) {
	mediaType, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if mediaType != multipartType {
		form, err = r.ReadForm(maxPageInputBytes)
		return form, nil, err
	}
	isSmall := r.ContentLength >= 0 && r.ContentLength <= maxPageInputBytes
	if !isSmall && !access.CallerFrom(r.Context()).Authenticated() {
		return nil, nil, decider.Refuse("account/signed-out")
	}

	body, err := r.ReadBody(limit, timeout)
	if err != nil {
		return nil, nil, err
	}

	input := forms.NewInput(r.URL)
	parts := multipart.NewReader(bytes.NewReader(body), params["boundary"])
	for textBytes := int64(0); ; {
		part, err := parts.NextPart()
		if err == io.EOF {
			r.input = input
			return input.Values, file, r.CheckSameAccount(input.Values)
		}

		var content []byte
		if err == nil {
			content, err = io.ReadAll(part)
		}
		if err != nil {
			return nil, nil, decider.Refuse("gateway/unreadable", "encoding", "form")
		}

		if part.FileName() == "" && part.FormName() != "file" {
			if textBytes += int64(len(content)); textBytes > maxUploadTextBytes {
				return nil, nil, edge.TooLarge(textBytes, maxUploadTextBytes)
			}
			input.Add(part.FormName(), string(content))
		} else if len(content) > 0 {
			file = content
		}
	}
}

// CheckSameAccount returns an error if the signed-in account has changed since the form was rendered. This happens on
// shared devices. It also remembers the form's account, so that a page that shows the form again stays tied to it.
func (r *Request) CheckSameAccount(form url.Values) error {
	// A GET carries a form only when the user switches language. That saves nothing, so any account may do it.
	if r.Method == http.MethodGet {
		return nil
	}

	reqCtx := access.FromContext(r.Context())
	reqCtx.PageAccount = form.Get(access.FieldPerson)
	return reqCtx.CheckPageAccount(reqCtx.PageAccount) // fails if another account is signed in now
}

// SetInput stores form input that a handler parsed itself, without ReadForm or ReadUpload, so that the page can show
// the input again after a refusal.
func (r *Request) SetInput(input *forms.Input) { r.input, r.bodyRead = input, true }

// MarkSaved says that some fields of the form from ReadForm were recorded, although the page may report a failure.
func (r *Request) MarkSaved(names ...string) { r.input.Remove(names...) }

// unsavedInput returns the submitted input if the page must show it again, which is the case after a failed POST and
// after a change of language. Otherwise it returns nil. status is the HTTP status of the response.
func (r *Request) unsavedInput(status int) *forms.Input {
	isFailedPost := r.Method == http.MethodPost && status >= http.StatusBadRequest
	isLanguageChange := r.Context().Value(languageChangeKey{}) != nil
	if !isFailedPost && !isLanguageChange {
		return nil
	}

	if !r.bodyRead && r.ContentLength > 0 && r.ContentLength <= maxPageInputBytes {
		// ReadUpload sets r.input. Its error is ignored, because an unreadable form has no input to show.
		_, _, _ = r.ReadUpload(maxPageInputBytes, r.Limits.BodyTimeout)
	}

	return r.input
}

// pageAddress returns the URL of the page that contains the submitted form. For a POST this is the referer, because a
// form can be posted to a different URL than that of its page.
func (r *Request) pageAddress() *url.URL {
	referer, err := url.Parse(r.Referer())
	// In a link, a path that starts with "//" would name another host.
	isOnThisSite := err == nil && referer.Host == r.Host && !strings.HasPrefix(referer.Path, "//")
	if r.Method == http.MethodPost && isOnThisSite {
		return referer
	}
	return r.URL
}
