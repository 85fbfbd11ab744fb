package evidence_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// pathPage is what a first page says of 2026. A step is "reached", or "reached+waiting-lost".
type pathPage struct {
	Users, Others string
	Cautions      []string
}

func (w *testWorkspace) pathPage(asOf time.Time) (page pathPage) {
	record, timeline := w.asOf(asOf)
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	data := record.Reading(timeline).PeriodData(evidence.Strict, start, start.AddDate(1, 0, 0), asOf)

	page.Users, page.Others = describeFunnel(data.Path.Users), describeFunnel(data.Path.Others)
	for _, c := range evidence.Cautions(data) {
		page.Cautions = append(page.Cautions, fmt.Sprintf("%s %d/%d", c.Code, c.Share.Part, c.Share.Whole))
	}
	return page
}

func describeFunnel(funnel evidence.Funnel) string {
	var steps []string
	for _, count := range funnel {
		step := fmt.Sprint(count.Reached)
		if count.Waiting > 0 {
			step += fmt.Sprint("+", count.Waiting)
		}
		if count.Lost > 0 {
			step += fmt.Sprint("-", count.Lost)
		}
		steps = append(steps, step)
	}
	return strings.Join(steps, " ")
}

// raisedInTurn lets a service user raise the first two items of each meeting, and a professional the third.
func raisedInTurn(n int, item string) string {
	return withKeys(item, "proposed_by: "+[]string{"u1", "u2", "p1"}[n%3])
}

func withActs(acts string) func(id string, n int) string {
	return func(id string, n int) string {
		return raisedInTurn(n, vote(id, id, majority, allAgree, "acts: ["+acts+"]"))
	}
}

var doneAndSeen = withActs("{kind: implemented, by: dir}, {kind: implementation_seen, by: u3}")

func TestPathShowsWhatIsAbsentOrStaysOpen(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		build func(w *testWorkspace)
		want  pathPage
	}{
		"everything is done and seen": {
			func(w *testWorkspace) { w.monthly(11, doneAndSeen) },
			pathPage{Users: "22 22 22 22 22 22", Others: "11 11 11 11 11 11"},
		},

		"a professional casts the proxies of users who never attend": {
			func(w *testWorkspace) {
				for m := 1; m <= 11; m++ {
					id := fmt.Sprint("i", m)
					item := strings.ReplaceAll(vote(id, id, majority, "u1 u2 u3 p1:for p2:for", carriedOut),
						"present: false", "present: false, ballot: for, proxy: {to: p1, instructed: true}")
					text := meeting(fmt.Sprintf("2026-%02d-05", m), "meeting", "u1 u2 u3 p1 p2", withKeys(item, "proposed_by: u1"))
					w.importMinutes(strings.ReplaceAll(text, "constituency: user,", "constituency: user, present: false,"))
				}
			},
			pathPage{
				Users: "11 0-11 0 0 0 0", Others: "0 0 0 0 0 0",
				Cautions: []string{"users_absent 11/11"},
			},
		},

		"the items of users are discussed and never decided": {
			func(w *testWorkspace) {
				w.monthly(11, func(id string, n int) string {
					if n%3 == 2 {
						return doneAndSeen(id, n)
					}
					return raisedInTurn(n, "id: "+id)
				})
			},
			pathPage{Users: "22 22 0+4-18 0 0 0", Others: "11 11 11 11 11 11"},
		},

		"everything is due in 2035": {
			func(w *testWorkspace) { w.monthly(11, withActs("{kind: implementation_due, due: 2035-01-01}")) },
			pathPage{Users: "22 22 22 22 0+22 0", Others: "11 11 11 11 0+11 0"},
		},

		"the director marks everything done on one day": {
			func(w *testWorkspace) {
				w.monthly(11, withActs("{kind: implemented, by: dir, at: 2026-11-20T10:00:00Z}"))
			},
			pathPage{Users: "22 22 22 22 22 0+22", Others: "11 11 11 11 11 0+11"},
		},

		"users choose only among options that staff wrote": {
			func(w *testWorkspace) {
				w.monthly(11, func(id string, n int) string {
					item := strings.Replace(doneAndSeen(id, n), "charter: {"+majority+"}",
						"options: [{id: a}, {id: b}]\n  charter: {rule: {method: one}}", 1)
					return strings.ReplaceAll(item, "ballot: for", "choices: [a]")
				})
			},
			pathPage{Users: "22 22 22 22 22 22", Others: "11 11 11 11 11 11"},
		},

		"no proposer is recorded, and only staff have seen anything": {
			func(w *testWorkspace) {
				w.monthly(11, func(id string, _ int) string {
					return vote(id, id, majority, allAgree, "acts: [{kind: implemented}, {kind: implementation_seen, by: p2}]")
				})
			},
			pathPage{Users: "0 0 0 0 0 0", Others: "0 0 0 0 0 0"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newTestWorkspace(t)
			c.build(w)
			if diff := cmp.Diff(c.want, w.pathPage(endOfYear)); diff != "" {
				t.Errorf("first page (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPathCountsTimeFromTheFirstDueDate(t *testing.T) {
	t.Parallel()

	const due, postponed = "{kind: implementation_due, due: 2026-02-01}", "{kind: implementation_due, due: 2026-11-01}"
	for _, c := range []struct{ acts, asOf, want string }{
		{due, "2026-03-03", "2 2 2 2 0+2 0"},
		{due, "2026-03-04", "2 2 2 2 0-2 0"},
		{due + ", {kind: implemented, at: 2026-03-03T10:00:00Z}", "2026-04-01", "2 2 2 2 2 0+2"},
		{due + ", {kind: implemented, at: 2026-03-03T10:00:00Z}", "2026-07-01", "2 2 2 2 2 0-2"},
		{due + ", {kind: implemented, by: u1, at: 2026-03-03T10:00:00Z}", "2026-04-01", "2 2 2 2 2 2"},
		{due + ", " + postponed + ", {kind: implemented, at: 2026-10-01T10:00:00Z}", "2026-11-01", "2 2 2 2 0-2 0"},
		{due + ", {kind: implementation_refused}", "2026-01-06", "2 2 2 2 0-2 0"},
		{"{kind: reversed, by: dir}", "2026-01-06", "2 2 2 0-2 0 0"},
	} {
		w := newTestWorkspace(t)
		w.monthly(1, withActs(c.acts))
		if got := w.pathPage(day(c.asOf)).Users; got != c.want {
			t.Errorf("path of %s on %s = %q, want %q", c.acts, c.asOf, got, c.want)
		}
	}
}

func TestRefusedAndIgnoredItemsStopBeforeTheDiscussion(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.monthly(1, doneAndSeen)
	for item, on := range map[string]string{"csm:old": "2026-02-01", "csm:new": "2026-11-01", "csm:refused": "2026-11-01"} {
		w.executeAt(on, commandv1.NewCommand(&commandv1.ProposeItem{Workspace: "dsm", Item: item, ProposedBy: "u1"}))
	}
	reason := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte("k")}}}
	w.executeAt("2026-11-02", commandv1.NewCommand(&commandv1.RefuseItem{Workspace: "dsm", Item: "csm:refused", Reason: reason}))

	if got, want := w.pathPage(endOfYear).Users, "5 2+1-2 2 2 2 2"; got != want {
		t.Errorf("path = %q, want %q", got, want)
	}
}

func TestNoDecisionOnPlanningIsMissingAndNoSample(t *testing.T) {
	t.Parallel()

	decisive := evidence.Department{Met: true, Planning: []role.Tally{{Role: role.Decisive, N: 3}}}
	withoutPlanning := evidence.Department{Met: true}
	type result struct {
		Other      evidence.Share
		Missing    int
		IsCompared bool
	}

	for name, c := range map[string]struct {
		departments []evidence.Department
		want        result
	}{
		"alone":        {[]evidence.Department{withoutPlanning}, result{Missing: 1}},
		"beside one":   {[]evidence.Department{withoutPlanning, decisive}, result{evidence.Share{Whole: 1}, 1, false}},
		"beside three": {[]evidence.Department{withoutPlanning, decisive, decisive, decisive}, result{evidence.Share{Whole: 3}, 1, true}},
	} {
		table, err := evidence.Table3(c.departments, 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		row := evidencetest.RoleRow(table, role.Other)
		if diff := cmp.Diff(c.want, result{*row.Evidenced, row.Missing, row.FromSurvey != nil}); diff != "" {
			t.Errorf("%s: the answer Other (-want +got):\n%s", name, diff)
		}
	}
}
