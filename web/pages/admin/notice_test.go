package admin

import (
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
)

func TestNoticeFormHasEveryPart(t *testing.T) {
	t.Parallel()

	var parts []eventv1.NoticePart
	for _, field := range noticeFields {
		parts = append(parts, field.part)
	}
	if d := cmp.Diff(workspace.NoticeParts(), parts); d != "" {
		t.Errorf("parts (-want +got):\n%s", d)
	}
}

func TestSuggestionsCoverRequiredEntriesAndKeepConsent(t *testing.T) {
	t.Parallel()

	for _, lang := range catalogue.Languages() {
		for _, kind := range []string{"authority", "association"} {
			values := url.Values{}
			suggest(doc.Locale(lang), values, kind)

			for _, field := range noticeFields {
				text := values.Get(field.name())
				code := decider.CodeOf(rpc.CheckNoticeEntry(field.part, text))
				if text == "" && workspace.NoticeRequires(field.part) || code != "" && code != "workspace/notice-blank" {
					t.Errorf("%s for an %s in %s = %q (%s), want a text that needs only its blanks filled", field.name(), kind, lang, text, code)
				}
			}
			if got := values.Get("minutes_basis"); got != "" {
				t.Errorf("suggested basis for names = %q, want none", got)
			}
		}
	}
}

func TestOnlyTouchedNoticeEntriesAreSent(t *testing.T) {
	t.Parallel()

	values := url.Values{"controller": {"Casa\r\nVerde "}, "officer": {""}, "purposes": {"Incontri"}}
	values.Set("initial", url.Values{"controller": {"Casa Verde"}, "officer": {"Ada"}}.Encode())

	got := map[eventv1.NoticePart]string{}
	for _, entry := range changedEntries(values) {
		got[entry.Part] = entry.Value.GetClear()
	}
	want := map[eventv1.NoticePart]string{
		eventv1.NoticePart_NOTICE_PART_OFFICER: "", eventv1.NoticePart_NOTICE_PART_PURPOSES: "Incontri",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("entries (-want +got):\n%s", d)
	}
}
