package minutes

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/forms"
)

func TestRemediesBeginWithOneParagraph(t *testing.T) {
	t.Parallel()

	reader := forms.Viewer{Me: "nadia", Readership: func() *apiv1.ReadersView {
		return &apiv1.ReadersView{Facilitators: []string{"Marta"}, Administrators: []string{"Ivo"}}
	}}
	for want, approvedAt := range map[string]*timestamppb.Timestamp{
		"until the minutes are approved. Your other words stay. You can ask: Marta and Ivo.": nil,
		"erase that paragraph. Your other words stay. You can ask: Ivo.":                     {Seconds: 1},
	} {
		meeting := &apiv1.SessionView{Session: &apiv1.SessionSummary{Approval: &apiv1.MinutesView{ApprovedAt: approvedAt}}}
		rows := newBuilder("en", Input{Reader: reader, Session: meeting}).remedies(nil)

		doctest.WantTexts(t, "the first remedy", strings.Join(rows[0].Lines, " "), want)
		doctest.WantTexts(t, "the second remedy", rows[1].Readers.Rest, "If you say yes later, everything comes back.")
	}
}

func TestOnlyEarlierMinutesTellRefusedFromWithdrawn(t *testing.T) {
	t.Parallel()

	for isEarlier, want := range map[bool]string{
		false: "Words not reported.Words not reported.", true: "Words kept private.Words withdrawn by the speaker.",
	} {
		b := newBuilder("en", Input{Session: &apiv1.SessionView{MinutesFrame: &apiv1.MinutesFrame{Unexplained: isEarlier}}})

		var got string
		for _, reason := range []apiv1.WordsGone{apiv1.WordsGone_WORDS_GONE_WITHHELD, apiv1.WordsGone_WORDS_GONE_WITHDRAWN} {
			got += doc.PlainText(b.wordsOf(&apiv1.ContributionView{WordsGone: reason}))
		}
		if got != want {
			t.Errorf("approved by an earlier version: %v: got %q, want %q", isEarlier, got, want)
		}
	}
}
