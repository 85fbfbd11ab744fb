package audience_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestALaterNoteWithoutWordsLeavesNoTrace(t *testing.T) {
	gap, space, words := &apiv1.NotePart{}, &apiv1.NotePart{Text: " "}, &apiv1.NotePart{Text: " era assente."}
	notes := &apiv1.NotesView{Paragraphs: []*apiv1.NoteParagraph{
		{Id: "of an item", Item: "i1", Parts: []*apiv1.NotePart{words}},
		{Id: "whole", Item: "later", Parts: []*apiv1.NotePart{words}},
		{Id: "withheld", Item: "later", Parts: []*apiv1.NotePart{gap, space}},
		{Id: "deleted", Item: "later"},
		{Id: "without a name", Item: "later", Parts: []*apiv1.NotePart{gap, words}},
	}}

	var got []string
	for _, paragraph := range audience.ReadableLaterNotes(notes) {
		got = append(got, paragraph.Id)
	}
	if d := cmp.Diff([]string{"whole", "without a name"}, got); d != "" {
		t.Errorf("ReadableLaterNotes (-want +got):\n%s", d)
	}
}
