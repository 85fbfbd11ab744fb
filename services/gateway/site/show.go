package site

import (
	"bytes"
	"fmt"
	"io"
	"net/http"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site/forms"
)

const contentTypeHTML = "text/html; charset=utf-8"

// Show renders page inside the site's common layout, and writes it with the given HTTP status.
func (r *Request) Show(status int, page doc.Page) error {
	content, err := r.render(status, page)
	if err != nil {
		return err
	}

	visit := r.AccessContext()
	if visit.RenewToken(); visit.Cookie != nil {
		http.SetCookie(r.Writer, visit.Cookie)
	}

	r.setPageHeaders()
	reply.WriteBytes(r.Writer, status, contentTypeHTML, content)
	return nil
}

// ShowPublic is like Show, but caches the page for anonymous visitors and gives it an ETag. Other users get a fresh
// page, because its header shows their name.
//
// load must use only public data. If the URL path names a workspace, load must use only that workspace's data.
func (r *Request) ShowPublic(load func() (doc.Page, error)) error {
	r.ReadAs(audience.ForOutsiders)

	isAnonymous := !r.Caller().Authenticated() && r.Caller().Device == ""
	// A page that shows the visitor's own form input again must not be cached either.
	isCacheable := isAnonymous && r.unsavedInput(http.StatusOK) == nil
	if !isCacheable {
		page, err := load()
		if err != nil {
			return err
		}
		return r.Show(http.StatusOK, page)
	}

	visit := r.AccessContext()
	cacheKey := []string{visit.Base, r.URL.Path, r.URL.RawQuery, string(r.Locale()), visit.PageAccount}
	content, err := r.Files.PublicContent(r.Request, r.Workspace(), cacheKey, func() ([]byte, error) {
		page, err := load()
		if err != nil {
			return nil, err
		}
		return r.render(http.StatusOK, page)
	})
	if err != nil {
		return err
	}

	r.setPageHeaders()
	reply.WriteWithETag(r.Writer, r.Request, contentTypeHTML, content)

	return nil
}

// If status means that a form was rejected, the HTML keeps the user's input.
func (r *Request) render(status int, page doc.Page) ([]byte, error) {
	var body bytes.Buffer
	frame := r.frame()
	if err := page.Render(&body, frame); err != nil {
		return nil, fmt.Errorf("render page: %w", err)
	}

	return forms.RewriteForms(body.Bytes(), forms.RewriteOptions{
		Lang: r.Locale(), Voice: frame.Voice, RequestURL: r.URL, PageURL: r.pageAddress(), Unsaved: r.unsavedInput(status),
		Drafts: forms.Drafts{Account: frame.Person, SharedDevice: frame.Reader.Shared},
	}), nil
}

func (r *Request) setPageHeaders() {
	r.setLanguageHeaders()
	// Do not use "no-referrer": browsers would then post forms with "Origin: null", which looks like a cross-site
	// request.
	r.Writer.Header().Set("Referrer-Policy", "same-origin")
}

func (r *Request) setLanguageHeaders() {
	r.Writer.Header().Set("Content-Language", string(r.Locale()))
	r.Writer.Header().Set("Vary", "Accept-Language, Cookie")
}

// Download sends content as a file that the browser saves as name.extension.
func (r *Request) Download(name, extension, contentType string, content []byte) error {
	reply.SetAttachment(r.Writer, name, extension)
	reply.WriteBytes(r.Writer, http.StatusOK, contentType, content)
	return nil
}

// DownloadTranslated is like Download, but calls write to produce the file, and marks the response as being in the
// user's language.
func (r *Request) DownloadTranslated(name, extension, contentType string, write func(io.Writer) error) error {
	var file bytes.Buffer
	if err := write(&file); err != nil {
		return fmt.Errorf("write %s file: %w", extension, err)
	}

	r.setLanguageHeaders()
	return r.Download(name, extension, contentType, file.Bytes())
}

// DownloadDocument sends document as a file download. extension selects the format, and must be a key of doc.Formats.
func (r *Request) DownloadDocument(name, extension string, document doc.Document) error {
	format := doc.Formats[extension]
	return r.DownloadTranslated(name, extension, format.ContentType, func(w io.Writer) error {
		return format.Write(w, r.Locale(), document)
	})
}
