package admin

import (
	"io"
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// noticeField has the catalogue keys of one entry of the privacy notice. The suggestions may be empty.
type noticeField struct {
	part                         eventv1.NoticePart
	hint                         string
	forAuthority, forAssociation string
}

// The basis for names in the minutes has no suggestion, because any text there replaces consent.
var noticeFields = []noticeField{
	{
		eventv1.NoticePart_NOTICE_PART_CONTROLLER, "page/notice-controller-hint",
		"page/notice-controller-authority", "page/notice-controller-association",
	},
	{
		eventv1.NoticePart_NOTICE_PART_OFFICER, "page/notice-officer-hint",
		"page/notice-officer-authority", "",
	},
	{
		eventv1.NoticePart_NOTICE_PART_PURPOSES, "page/notice-purposes-hint",
		"page/notice-purposes-authority", "page/notice-purposes-association",
	},
	{
		eventv1.NoticePart_NOTICE_PART_BASIS, "page/notice-basis-hint",
		"page/notice-basis-authority", "page/notice-basis-association",
	},
	{eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS, "page/notice-minutes-hint", "", ""},
	{
		eventv1.NoticePart_NOTICE_PART_HOSTING, "page/notice-hosting-hint",
		"page/notice-hosting-any", "page/notice-hosting-any",
	},
	{eventv1.NoticePart_NOTICE_PART_RECIPIENTS, "page/notice-recipients-hint", "", ""},
	{
		eventv1.NoticePart_NOTICE_PART_AUTHORITY, "page/notice-authority-hint",
		"page/notice-authority-any", "page/notice-authority-any",
	},
	{
		eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_STATEMENT, "page/notice-statement-hint",
		"page/notice-statement-authority", "",
	},
	{
		eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_CONTACT, "page/notice-contact-hint",
		"page/notice-contact-any", "page/notice-contact-any",
	},
}

func (f noticeField) name() string {
	_, code := catalogue.EnumCode(f.part)
	return code
}

func (f noticeField) suggestions(loc doc.Locale) map[string]string {
	byKind := map[string]string{}
	for kind, key := range map[string]string{"authority": f.forAuthority, "association": f.forAssociation} {
		if key != "" {
			byKind[kind] = loc.Say(key)
		}
	}
	return byKind
}

// suggest fills the fields that are empty or hold an untouched suggestion, and so never replaces what a person typed.
func suggest(loc doc.Locale, values url.Values, kind string) {
	for _, field := range noticeFields {
		suggestions, text := field.suggestions(loc), usertext.Line(values.Get(field.name()))
		if slices.Contains([]string{"", suggestions["authority"], suggestions["association"]}, text) {
			values.Set(field.name(), suggestions[kind])
		}
	}
}

// changedEntries leaves out the entries that the writer did not touch, which a colleague may have changed meanwhile.
func changedEntries(values url.Values) (entries []*commandv1.NoticeEntry) {
	initial, _ := url.ParseQuery(values.Get("initial")) // if it is unreadable, every text counts as changed
	for _, field := range noticeFields {
		if text := usertext.Line(values.Get(field.name())); text != initial.Get(field.name()) {
			entries = append(entries, &commandv1.NoticeEntry{Part: field.part, Value: rpc.ClearText(text)})
		}
	}
	return entries
}

var noticeFormTemplate = doc.NewTemplate(templates, "notice.html")

type noticeForm struct {
	Command, Initial string
	// Problem says why nothing was saved.
	Problem        string
	HasSuggestions bool
	Fields         []noticeInput
}

type noticeInput struct {
	Name, Label, Hint, Value, Problem string
	Limit                             int
	IsOptional                        bool
}

func (p noticeForm) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, noticeFormTemplate, doc.Head{Title: frame.Lang.Say("page/notice-form")}, p)
}

func newNoticeForm(r *site.Request, values url.Values) noticeForm {
	page := noticeForm{Command: values.Get("command"), Initial: values.Get("initial")}
	for _, field := range noticeFields {
		page.Fields = append(page.Fields, noticeInput{
			Name: field.name(), Label: r.Locale().Label(field.part), Hint: r.Say(field.hint),
			Value: values.Get(field.name()), Limit: rpc.NoticeLimit(field.part),
			IsOptional: !workspace.NoticeRequires(field.part),
		})
	}
	return page
}

func showNoticeForm(r *site.Request) error {
	if err := requireAdministrator(r, apipath.WorkspaceServiceWriteNotice); err != nil {
		return err
	}

	settings, err := site.LoadNotice(r, r.Workspace())
	if err != nil {
		return err
	}

	values, entries := url.Values{}, site.NoticeEntries(settings)
	for _, field := range noticeFields {
		values.Set(field.name(), entries[field.part])
	}
	values.Set("initial", values.Encode())
	values.Set("command", site.NewFormID())

	return r.Show(http.StatusOK, newNoticeForm(r, values))
}

func submitNoticeForm(r *site.Request) error {
	if err := requireAdministrator(r, apipath.WorkspaceServiceWriteNotice); err != nil {
		return err
	}

	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	if kind := values.Get("suggest"); kind != "" {
		suggest(r.Locale(), values, kind)
		page := newNoticeForm(r, values)
		page.HasSuggestions = true
		return r.Show(http.StatusOK, page)
	}

	return saveNotice(r, values)
}

func saveNotice(r *site.Request, values url.Values) error {
	page := newNoticeForm(r, values)
	for i, field := range noticeFields {
		if err := rpc.CheckNoticeEntry(field.part, usertext.Line(values.Get(field.name()))); err != nil {
			page.Problem, page.Fields[i].Problem = r.Say("page/notice-unsaved"), r.ReportRefusal(r.Refusal(err))
		}
	}
	if page.Problem != "" {
		return r.Show(http.StatusUnprocessableEntity, page)
	}

	pageWith := func(problem string) noticeForm {
		page := newNoticeForm(r, values)
		page.Problem = problem
		return page
	}
	return r.Submit(values, site.FormCommand{
		Command: &commandv1.WriteNotice{Workspace: r.Workspace(), Entries: changedEntries(values)}, Input: values.Encode(),
		Next: doc.NoticeAddress(r.Workspace()), RetryPage: pageWith(r.Say("page/unsent-what")),
		ShowProblem: func(status int, problem string) error { return r.Show(status, pageWith(problem)) },
	})
}
