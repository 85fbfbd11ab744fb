package evidence_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// weakCharters give two users of seven less than the binding vote that they have under a majority: professionals
// alone decide, or the management still has to ratify.
var weakCharters = []string{
	"rule: {method: constituencies, constituencies: [{of: [professional]}]}", "rule: {method: majority}, ratification: merit",
}

func rewrittenRecord(t *testing.T, charter string, recorded, replaced time.Time) (*evidencetest.Record, *evidencetest.Timeline) {
	t.Helper()
	text := func(charter string) string {
		return meeting("2026-03-02", "meeting", "u1 u2 p1 p2 p3 p4 p5",
			vote("hours", "d1", charter, "u1:for u2:for p1:for p2:for p3:for p4:against p5:against", ""))
	}

	w := newTestWorkspace(t)
	w.recordedAt = recorded
	w.importMinutes(text(charter))
	w.recordedAt = replaced
	w.importMinutes(text(majority))

	return w.asOf(replaced.Add(time.Hour))
}

func TestRewrittenRule_RaisesNoRoleAndIsAFinding(t *testing.T) {
	t.Parallel()

	first := time.Date(2026, 4, 1, 9, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		charter string
		after   time.Duration
		want    role.Role
		flag    bool
	}{
		{weakCharters[0], time.Hour, role.Decisive, false},
		{weakCharters[0], decision.SettledAfter + time.Hour, role.Consultative, true},
		{weakCharters[1], time.Hour, role.Decisive, false},
		{weakCharters[1], decision.SettledAfter + time.Hour, role.Consultative, true},
	} {
		r, timeline := rewrittenRecord(t, c.charter, first, first.Add(c.after))
		j, _ := role.JudgeOf(r.Case(r.Decisions[0]), evidence.Strict)
		if j.Role != c.want || strings.Contains(strings.Join(j.Flags, " "), role.RuleRewritten) != c.flag {
			t.Errorf("%s, after %v: %s, flags %v; want %s, flag %v", c.charter, c.after, j.Role, j.Flags, c.want, c.flag)
		}

		var found *evidence.Replacement
		for _, f := range r.Findings(timeline, time.Time{}, time.Time{}) {
			if f.Code == evidence.Rewritten {
				found = f.Rewrite
			}
		}

		if found == nil || !found.Rule || found.Votes || !found.RecordedAt.Equal(first.Add(c.after)) ||
			found.Roles[0] != (evidence.RoleChange{Who: evidence.Strict, Before: role.Consultative, After: c.want}) {
			t.Errorf("%s, after %v: finding = %+v, want a replaced rule that turns consultative into %s",
				c.charter, c.after, found, c.want)
		}
	}
}

func TestSecondCall_IsNoRewrittenRule(t *testing.T) {
	t.Parallel()

	first := vote(
		"hours", "d1", "rule: {method: majority, quorum: {count: 3}, second_call: {quorum: {count: 2}}}", "u1:for p1:for p2",
		"",
	)
	second := vote("again", "d2", "rule: {method: majority, quorum: {count: 2}, call: second}", "u1:for p1:for p2", "")
	w := newTestWorkspace(t)
	w.actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	w.recordedAt = time.Date(2026, 4, 1, 9, 0, 0, 0, time.UTC)
	w.importMinutes(meeting("2026-03-02", "meeting", "u1 p1 p2", first))
	w.recordedAt = w.recordedAt.Add(decision.SettledAfter + time.Hour)
	w.importMinutes(meeting("2026-03-02", "meeting", "u1 p1 p2", first, second))

	r, timeline := w.asOf(endOfYear)
	if len(r.Decisions) != 2 {
		t.Fatalf("%d decisions, want both calls", len(r.Decisions))
	}

	for _, d := range r.Decisions {
		if j, _ := role.JudgeOf(r.Case(d), evidence.Strict); slices.Contains(j.Flags, role.RuleRewritten) {
			t.Errorf("flags of %s = %v, want no rewritten rule", d.ID, j.Flags)
		}
	}

	for _, f := range r.Findings(timeline, time.Time{}, time.Time{}) {
		if f.Code == evidence.Rewritten {
			t.Errorf("the second call gave the replacement %+v, want none", f.Rewrite)
		}
	}
}
