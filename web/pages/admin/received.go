package admin

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

const (
	receivedPath = "/received"

	actionAddFile, actionAddAddress, actionRemoveFile = "add-file", "add-address", "remove-file"

	// addTimeout covers an upload on a slow line, and the first fetch from another server.
	addTimeout = 25 * time.Second
)

// receivedPage is the page on which an evaluator adds the departments of other servers.
type receivedPage struct {
	files []*apiv1.ReceivedFile
	// added is the name of the file that the reader has just added.
	added    string
	problem  string
	rejected url.Values
}

func (p receivedPage) build(loc doc.Locale) forms.Page {
	page := forms.Page{
		Title: loc.Say("page/received"), Problem: p.problem, Notes: []string{loc.Say("page/received-what")},
		Forms: []forms.Form{p.fileForm(loc), p.addressForm(loc)},
	}
	if i := slices.IndexFunc(p.files, func(f *apiv1.ReceivedFile) bool { return f.Name == p.added }); i >= 0 {
		page.Blocks = append(page.Blocks, loc.Notice("page/received-added", "name", departmentNames(loc, p.files[i])))
	}

	var lines []doc.Line
	options := []forms.Option{{Text: "–"}}
	for _, file := range p.files {
		lines = append(lines, receivedLine(loc, file))
		options = append(options, forms.Option{
			Value: file.Name, Text: departmentNames(loc, file) + ", " + loc.Date(file.AsOf),
		})
	}
	page.Blocks = append(page.Blocks, loc.BulletsOr(lines, "page/received-none"))

	if len(p.files) > 0 {
		page.Links = doc.Line{loc.Link("page/received-figures", "/territory")}
		page.Forms = append(page.Forms, forms.Form{
			Title: loc.Say("page/received-remove"), Explanation: loc.Say("page/received-remove-what"),
			Choice: &forms.ChoiceField{Label: loc.Say("page/received-which"), Options: options},
			Button: loc.Say("page/received-remove-do"), Command: site.NewFormID(), Act: actionRemoveFile,
		})
	}
	return page
}

func departmentNames(loc doc.Locale, file *apiv1.ReceivedFile) string {
	var names []string
	for _, department := range file.Departments {
		names = append(names, department.Name)
	}
	return loc.List(names)
}

func receivedLine(loc doc.Locale, file *apiv1.ReceivedFile) doc.Line {
	sentences := []string{loc.Say("page/received-signed", "day", loc.Date(file.AsOf))}
	if file.Departments[0].SummaryOnly {
		sentences = append(sentences, loc.Say("page/territory-received-summary"))
	}
	if file.Host != "" {
		sentences = append(sentences, loc.Say("page/received-fetched", "host", file.Host))
	}
	if file.FetchProblem != "" {
		sentences = append(sentences, loc.Say("page/received-fetch-failed"))
		if slices.Contains(explainedFetchProblems, file.FetchProblem) {
			sentences = append(sentences, catalogue.Sentence(file.FetchProblem, string(loc), nil))
		}
		if file.FetchProblem == "figures/too-large" {
			sentences = append(sentences, loc.Say("page/received-fetch-too-large", "most", regioninbox.MaxFileBytes>>20))
		}
	}
	return doc.Strong(departmentNames(loc, file)).Add(": " + strings.Join(sentences, " "))
}

// explainedFetchProblems are the refusals whose sentences need no arguments, which the inbox does not keep.
var explainedFetchProblems = []string{
	"figures/address-ended", "figures/address-internal", "figures/unreachable", "figures/sender-changed",
	"figures/blocked", "figures/newer-format", "outgoing/held",
}

func (p receivedPage) fileForm(loc doc.Locale) forms.Form {
	return forms.Form{
		Title: loc.Say("page/received-add"), Button: loc.Say("page/received-add-do"), Primary: true,
		File:    &forms.Field{Label: loc.Say("page/received-file"), Hint: loc.Say("page/received-file-hint")},
		Accepts: ".txt,text/plain", Action: receivedPath, Command: site.NewFormID(), Act: actionAddFile,
		Details: []forms.ExtraField{p.field(loc, actionAddFile, "words", "page/received-words", "page/received-words-hint")},
	}
}

func (p receivedPage) addressForm(loc doc.Locale) forms.Form {
	address := p.field(loc, actionAddAddress, "address", "page/received-address", "page/received-address-hint")
	address.Required = true
	return forms.Form{
		Title: loc.Say("page/received-fetch"), Button: loc.Say("page/received-fetch-do"),
		Command: site.NewFormID(), Act: actionAddAddress,
		Details: []forms.ExtraField{
			address, p.field(loc, actionAddAddress, "words", "page/received-words", "page/received-words-hint"),
		},
	}
}

func (p receivedPage) field(loc doc.Locale, action, name, labelKey, hintKey string) forms.ExtraField {
	field := forms.ExtraField{Name: name, Type: "text", Label: loc.Say(labelKey), Hint: loc.Say(hintKey)}
	if p.rejected.Get("do") == action {
		field.Value = p.rejected.Get(name)
	}
	return field
}

func requireManagerOfFiles(r *site.Request) error {
	switch {
	case !r.Caller().Authenticated():
		return decider.Refuse("account/signed-out")
	case !r.Caller().ManagesReceivedFiles():
		return access.NotPermitted("ReceivedFiles")
	}
	return nil
}

func showReceived(r *site.Request) error {
	if err := requireManagerOfFiles(r); err != nil {
		return err
	}
	return showReceivedPage(r, http.StatusOK, receivedPage{added: r.URL.Query().Get("added")})
}

func showReceivedPage(r *site.Request, status int, page receivedPage) error {
	list, err := rpc.ReceivedFiles.Unredacted(r.Context(), r.API, &apiv1.ReceivedFilesRequest{})
	if err != nil {
		return err
	}

	page.files = list.Files
	return r.Show(status, page.build(r.Locale()))
}

func changeReceived(r *site.Request) error {
	form, text, err := r.ReadUpload(regioninbox.MaxFileBytes, addTimeout)
	isTooLarge := decider.CodeOf(err) == "gateway/too-large"
	if err != nil && !isTooLarge {
		return err
	}
	if err := requireManagerOfFiles(r); err != nil {
		return err
	}
	if isTooLarge { // the usual advice, to split the file, would break its signature
		problem := r.Say("page/received-fetch-too-large", "most", regioninbox.MaxFileBytes>>20)
		return showReceivedPage(r, http.StatusRequestEntityTooLarge, receivedPage{problem: problem})
	}

	ctx, cancel := context.WithTimeout(r.Context(), addTimeout)
	defer cancel()

	next := receivedPath
	switch form.Get("do") {
	case actionAddFile, actionAddAddress:
		var file *apiv1.ReceivedFile
		file, err = rpc.AddFile.Unredacted(ctx, r.API, &apiv1.AddFileRequest{
			Text: text, Address: strings.ToValidUTF8(form.Get("address"), ""), Words: strings.ToValidUTF8(form.Get("words"), ""),
		})
		next += "?added=" + url.QueryEscape(file.GetName())
	case actionRemoveFile:
		if form.Get("who") == "" {
			page := receivedPage{problem: r.Say("page/received-which-missing")}
			return showReceivedPage(r, http.StatusUnprocessableEntity, page)
		}
		_, err = rpc.RemoveFile.Unredacted(ctx, r.API, &apiv1.RemoveFileRequest{Name: strings.ToValidUTF8(form.Get("who"), "")})
	default:
		return decider.Refuse("gateway/not-found")
	}
	if err != nil {
		return r.ShowFormError(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			return showReceivedPage(r, status, receivedPage{problem: problem, rejected: form})
		})
	}

	return r.Redirect(next)
}
