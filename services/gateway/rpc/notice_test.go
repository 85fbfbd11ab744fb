package rpc

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestNoticeEntriesAreChecked(t *testing.T) {
	t.Parallel()

	const officer, statement = eventv1.NoticePart_NOTICE_PART_OFFICER, eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_STATEMENT
	const minutes = eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS
	for _, c := range []struct {
		part                     eventv1.NoticePart
		text, wantText, wantCode string
	}{
		{officer, strings.Repeat("è", 150), strings.Repeat("è", 150), ""},
		{officer, strings.Repeat("è", 151), "", "workspace/notice-too-long"},
		{officer, "Scrivi a [e-mail].", "", "workspace/notice-blank"},
		{officer, "Ufficio\nprivacy ", "Ufficio privacy", ""},
		{statement, " \n", "", ""},
		{statement, "https://ente.example/a", "https://ente.example/a", ""},
		{statement, "ente.example", "", "workspace/notice-link"},
		{statement, "https://ente.example/a e altro", "", "workspace/notice-link"},
		{minutes, "GDPR, art. 9.2.g", "GDPR, art. 9.2.g", ""},
		{minutes, "Art. 6, par. 1, lett. e), art. 9, par. 2 art. 2-sexies", "Art. 6, par. 1, lett. e), art. 9, par. 2 art. 2-sexies", ""},
		{minutes, "GDPR, art. 6.1.a", "", "workspace/notice-minutes-basis"},
		{minutes, "Art. 9, par. 2, lett. a) GDPR", "", "workspace/notice-minutes-basis"},
		{minutes, "art. 6 comma 1 lettera a", "", "workspace/notice-minutes-basis"},
		{minutes, "Article 9(2)(a)", "", "workspace/notice-minutes-basis"},
		{minutes, "Nessuna", "", "workspace/notice-minutes-basis"},
		{minutes, "Consenso, art. 9.2.a", "", "workspace/notice-minutes-basis"},
	} {
		entry := &commandv1.NoticeEntry{Part: c.part, Value: ClearText(c.text)}
		err := new(API).checkNotice(t.Context(), nil, &commandv1.WriteNotice{Entries: []*commandv1.NoticeEntry{entry}})
		if got := entry.Value.GetClear(); decider.CodeOf(err) != c.wantCode || err == nil && got != c.wantText {
			t.Errorf("%q gives %q and %v, want %q and the code %q", c.text, got, err, c.wantText, c.wantCode)
		}
	}
}
