package feed

import (
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestContentText_EndsEachLineAsASentence(t *testing.T) {
	t.Parallel()

	oneStop := regexp.MustCompile(`[^.?!][.?!]\p{Cf}*$`)
	for _, lang := range catalogue.Languages() {
		for _, entry := range []*feedv1.Entry{
			{Group: "Orari", Department: "DSM Nord"}, {Group: "Orari", Department: "Sanità S.p.A."}, {Department: "الصحة"}, {},
		} {
			entry.Kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
			entry.Summary = &feedv1.Summary{Wording: "Apriamo il sabato?", Kind: "decision", Label: "decided"}
			for line := range strings.SplitSeq(contentText(lang, entry), "\n") {
				if !oneStop.MatchString(line) {
					t.Errorf("%s: the line %q does not end as one sentence", lang, line)
				}
			}
		}
	}
}
