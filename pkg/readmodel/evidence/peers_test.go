package evidence_test

import (
	"testing"
	"time"

	"tavolo/pkg/readmodel/evidence"
)

func TestPeersCountWhereServiceUsersDidNotDecide(t *testing.T) {
	t.Parallel()

	const four = "s1:for s2:for s3:for s4:for p1:for"
	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "s1 s2 s3 s4 s5 p1 u1",
		vote("i1", "d1", majority, four, ""), vote("i2", "d2", majority, four+" u1:for", ""),
		vote("i3", "d3", majority, "p1:for s1:informed", "")))
	w.importMinutes(meeting("2026-04-02", "meeting", "s1 s2 s3 s4 p1", vote("i4", "d1", majority, four, "")))

	record, _ := w.asOf(endOfYear)
	for who, want := range map[string]evidence.PeersDecided{evidence.Strict: {All: 2, Public: 1}, evidence.Broad: {}} {
		data := record.Reading(nil).PeriodData(who, time.Time{}, time.Time{}, endOfYear)
		if got := data.FirstPage(endOfYear).Plans().Peers; got != want {
			t.Errorf("%s: peers decided %+v, want %+v", who, got, want)
		}
	}
}
