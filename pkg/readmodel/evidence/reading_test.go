package evidence_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestWinRateCountsOnlyDisputedVotes(t *testing.T) {
	t.Parallel()

	var items []string
	for n, ballots := range []string{
		"u1:for u2:for u3:for p1:against p2:against",                    // won
		"u1:against u2:against u3:against p1:for p2:for",                // won
		"u1:for u2:for p1:against p2:against p3:against u3",             // lost
		"u1:against u2:against p1:for p2:for p3:for u3",                 // lost
		"u1:abstain u2:abstain u3:for p1:against p2:against p3:against", // lost: one ballot is the users' majority
		"u1:for u2:for u3:for p1:for",                                   // all agreed
		"u1:for u2:against p1:for p2:for",                               // the users were divided
		"u1:for u2:for u3:for p1:for p2:against",                        // the professionals were divided
	} {
		items = append(items, vote(fmt.Sprint("i", n), fmt.Sprint("d", n), majority, ballots, ""))
	}

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 u3 p1 p2 p3", items...))

	got := map[evidence.Measure]evidence.Share{}
	for _, rate := range w.reading().PeriodData(evidence.Strict, anyTime, anyTime, endOfYear).Ballots {
		got[rate.Measure] = rate.Share
	}
	want := map[evidence.Measure]evidence.Share{evidence.VotesWon: {Part: 2, Whole: 5}, evidence.AllAbstained: {Whole: 8}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("rates (-want +got):\n%s", diff)
	}
}

func TestRefusedItemCountsUnderTheNearestMeetingsKind(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", table, adopted("i1", allAgree)))
	w.importMinutes(meeting("2026-09-05", "assembly", table, adopted("i2", allAgree)))
	w.executeAt("2026-03-10", commandv1.NewCommand(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:x", ProposedBy: "u1"}))
	w.executeAt("2026-03-11", commandv1.NewCommand(&commandv1.RefuseItem{Workspace: "dsm", Item: "csm:x", Reason: someWords}))

	for kind, want := range map[eventv1.SessionKind]string{
		eventv1.SessionKind_SESSION_KIND_MEETING: "1 0-1 0 0 0 0", eventv1.SessionKind_SESSION_KIND_ASSEMBLY: "0 0 0 0 0 0",
	} {
		data := w.reading().FilterBySessionKind(kind).PeriodData(evidence.Strict, anyTime, anyTime, endOfYear)
		if got := describeFunnel(data.Path.Users); got != want {
			t.Errorf("users' path in %v = %q, want %q", kind, got, want)
		}
	}
}

func TestAdviceNeedsAnotherPersonsAnswerInTime(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		by, on       string
		isUnanswered bool
	}{
		"a professional answers in time": {"p1", "2026-04-03", false},
		"a professional answers late":    {"p1", "2026-04-06", true},
		"the author answers":             {"u1", "2026-03-15", true},
	} {
		w := newTestWorkspace(t)
		w.importMinutes(meeting("2026-03-05", "meeting", "u1 p1", "id: i1\ncontributions: [{by: u1, kind: advice}]"))
		answer := &commandv1.Contribution{By: test.by, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Answers: 1}
		w.executeAt(test.on, commandv1.NewCommand(&commandv1.RecordContributions{
			Workspace: "dsm", Item: "csm:i1", Session: "csm:s2026-03-05", Contributions: []*commandv1.Contribution{answer},
		}))

		findings := strings.Join(formatFindings(w.findings()), "\n")
		if strings.Contains(findings, string(evidence.AdviceUnanswered)) != test.isUnanswered {
			t.Errorf("%s: findings = %q, want unanswered advice: %t", name, findings, test.isUnanswered)
		}
	}
}
