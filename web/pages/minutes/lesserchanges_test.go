package minutes

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestOnlyNewMinutesGatherLesserChanges(t *testing.T) {
	t.Parallel()

	at := timestamppb.New(time.Date(2026, time.March, 5, 12, 0, 0, 0, time.UTC))
	for wasApprovedEarlier, want := range map[bool][]string{
		false: {"Corrected after the meeting (5 March 2026): attendance, notes."},
		true:  {"Attendance was corrected on 5 March 2026.", "Notes corrected on 5 March 2026, after the meeting."},
	} {
		b := newBuilder("en", Input{Session: &apiv1.SessionView{
			MinutesFrame:          &apiv1.MinutesFrame{Unexplained: wasApprovedEarlier},
			AttendanceCorrections: []*apiv1.AttendanceCorrection{{At: at}},
			LateChanges: []*apiv1.LateChange{
				{Kind: apiv1.LateChangeKind_LATE_CHANGE_KIND_ATTENDANCE, At: at},
				{Kind: apiv1.LateChangeKind_LATE_CHANGE_KIND_NOTES, At: at, Item: "g:trip"},
				{Kind: apiv1.LateChangeKind_LATE_CHANGE_KIND_NOTES, At: at, Item: "g:garden"},
			},
		}})

		blocks := slices.Concat(b.presenceCorrection(), b.sharedLineOfChanges(), b.lateChangesUnder(func(string) bool { return true }))
		doctest.Want(t, "lines", len(blocks), len(want))
		doctest.WantTexts(t, "minutes", doctest.Markdown(t, doc.Document{Blocks: blocks}), want...)
	}
}
