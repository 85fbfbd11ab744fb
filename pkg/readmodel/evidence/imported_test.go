package evidence_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMergedPersonCountsOnceOverMeetings(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 p1", vote("i1", "d1", majority, "u1:for p1:for", "")))
	w.importMinutes(meeting("2026-05-07", "meeting", "u2 p1", vote("i2", "d1", majority, "u2:for p1:for", "")))
	w.execute(decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR},
		&commandv1.MergeSeats{Workspace: "dsm", Initiative: "csm", Participant: "u1", With: "u2"}))

	record, timeline := w.asOf(endOfYear)
	basis := record.Reading(timeline).PeriodData(evidence.Strict, anyTime, anyTime, endOfYear).Basis()
	if basis.Users != 1 || basis.People != 2 {
		t.Errorf("%d service users among %d people, want 1 among 2", basis.Users, basis.People)
	}
}

// Old minutes can be imported in any order: it affects neither figures nor reruns.
func TestImportOrderDoesNotAffectRerunsOrFigures(t *testing.T) {
	t.Parallel()

	march := meeting("2026-03-05", "meeting", "u1 p1 p2", vote("i1", "d1", majority, "u1:for p1:against p2:against", ""))
	may := meeting("2026-05-07", "meeting", "u1 p1 p2", vote("i1", "d2", majority, "u1:for p1:for p2:against", ""))
	var results []string
	for _, order := range [][]string{{march, may}, {may, march}} {
		w := newTestWorkspace(t)
		for _, text := range order {
			w.importMinutes(text)
		}

		record, timeline := w.asOf(endOfYear)
		data := record.Reading(timeline).PeriodData(evidence.Strict, anyTime, anyTime, endOfYear)
		line := fmt.Sprintf("%+v %+v %+v", data.Roles(), data.Basis(), data.Path)
		for _, v := range data.Votes {
			line += fmt.Sprintln(v.Decision, v.Role, v.Reason, v.Power, v.Effect, v.Traits.Codes(), v.Findings)
		}
		for _, f := range record.Findings(timeline, anyTime, anyTime) {
			if f.Code == evidence.Rerun {
				line += fmt.Sprint(f.Code, f.Decisions, f.At)
				if !slices.Equal(f.Decisions, []string{decisionID("2026-03-05", "d1"), decisionID("2026-05-07", "d2")}) {
					t.Errorf("decisions of the rerun = %v, want March's and then May's", f.Decisions)
				}
			}
		}

		results = append(results, line)
	}

	if results[0] != results[1] || !strings.Contains(results[0], string(evidence.Rerun)) {
		t.Errorf("imported in order:\n%s\nin reverse:\n%s\nwant both equal, with a rerun", results[0], results[1])
	}
}

// A person who came to a meeting recorded late was not added to the next one. A person who was really new at that
// one was, in any order of import.
func TestImportOrderDoesNotAffectAddedPeople(t *testing.T) {
	t.Parallel()

	files := []string{meeting("2026-03-05", "meeting", "u1 p1 p2", vote("i1", "d1", majority, "u1:for p1:for p2:for", "")),
		meeting("2026-04-09", "meeting", "u1 p1 p3", vote("i2", "d1", majority, "u1:for p1:for p3:for", "")),
		meeting("2026-05-07", "meeting", "u1 p1 p2 p3", vote("i3", "d1", majority, "u1:for p1:for p2:for p3:for", ""))}
	for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		w := newTestWorkspace(t)
		for _, n := range order {
			w.importMinutes(files[n])
		}
		want := []string{"people_added [" + decisionID("2026-04-09", "d1") + "] constituency:professional 1"}
		if got := formatFindings(w.findings()); !slices.Equal(got, want) {
			t.Errorf("recorded in the order %v: got %q, want %q", order, got, want)
		}
	}
}
