package views

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestListShares_ByRegionAreaAndQuarter(t *testing.T) {
	t.Parallel()

	h := newHouse(t)

	training := func(minutes string) string {
		return strings.Replace(minutes, "scope: strategic_planning", "scope: area, area: staff_training", 1)
	}

	h.hold("dsm-a", training(year("dsm-a", "Emilia-Romagna", "meeting", "DDC")))
	h.hold("dsm-b", year("dsm-b", "Toscana", "focus_group", "CCNX"))
	h.hold("dsm-c", training(strings.ReplaceAll(year("dsm-c", "Emilia Romagna", "meeting", "NNNN"), "2026-03", "2026-05")))

	tell := func(q *apiv1.ListSharesRequest) (lines []string) {
		t.Helper()
		q.Period = &apiv1.EvidencePeriod{CaughtUp: true}
		out, err := h.views.listShares(context.Background(), q)
		if err != nil {
			t.Fatal(err)
		}

		for _, g := range out.Groups {
			d := g.Shares[0]
			lines = append(lines, fmt.Sprintf("%s %s: %d of %d decisive in %d departments, %s to %s by %s, %d do not count",
				g.By, g.Key, d.Share.N, d.Share.Of, g.Departments, d.Interval.Low, d.Interval.High, g.Method, g.Excluded))
		}

		return lines
	}

	// A separate program computed the intervals: 2 of 3 and 0 of 4 decisions leave 1.9 cases.
	want := []string{
		"all : 2 of 10 decisive in 3 departments, 2.8 to 68.1 by departments, 1 do not count",
		"region 08: 2 of 7 decisive in 2 departments, 3.3 to 82.5 by departments, 0 do not count",
		"region 09: 0 of 3 decisive in 1 departments, 0.0 to 56.1 by wilson, 1 do not count",
		"area AREA_STAFF_TRAINING: 2 of 7 decisive in 2 departments, 3.3 to 82.5 by departments, 0 do not count",
		"area SCOPE_STRATEGIC_PLANNING: 0 of 3 decisive in 1 departments, 0.0 to 56.1 by wilson, 1 do not count",
		"quarter 2026-Q1: 2 of 6 decisive in 2 departments, 4.5 to 84.1 by departments, 1 do not count",
		"quarter 2026-Q2: 0 of 4 decisive in 1 departments, 0.0 to 49.0 by wilson, 0 do not count",
	}
	if got := tell(&apiv1.ListSharesRequest{}); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	got := tell(&apiv1.ListSharesRequest{Workspace: "dsm-a", Area: eventv1.Area_AREA_STAFF_TRAINING})
	if len(got) != 4 || !strings.HasPrefix(got[0], "all : 2 of 3 decisive in 1 departments, 20.8 to 93.9 by wilson") {
		t.Errorf("of one department: %q", got)
	}
}

func TestGetTable3_SaysWhetherTheDifferenceFromTheSurveyCanBeChance(t *testing.T) {
	t.Parallel()

	h := departments(t)
	table, err := h.views.getTable3(context.Background(), &apiv1.GetTable3Request{
		Period: &apiv1.EvidencePeriod{CaughtUp: true},
	})
	if err != nil {
		t.Fatal(err)
	}

	found := false
	for _, r := range table.Rows {
		if int(r.GetEvidenced().GetN()) != len(r.Departments) {
			t.Errorf("%s %s: %d departments, named are %q", r.Item, r.Option, r.Evidenced.N, r.Departments)
		}
		if r.Item != "role" || r.Option != "decisive" {
			continue
		}

		found = true
		d := r.Difference
		if r.Evidenced.N != 1 || r.Evidenced.Of != 4 || d.GetPoints() != "18.4" || d.Interval.Low != "-3.9" ||
			!d.CanBeChance || r.Departments[0] != "dsm-a" {
			t.Errorf("%v", r)
		}
	}

	if !found {
		t.Error("no row for decisive departments")
	}
}

// Files read only the roles of users; they must be those of every other reader.
func TestListRoles_UsersOnlyAreTheSameRoles(t *testing.T) {
	t.Parallel()

	h := departments(t)
	list := func(q *apiv1.ListRolesRequest) (lines []string) {
		t.Helper()

		q.CaughtUp = true
		out, err := h.views.listRoles(context.Background(), q)
		if err != nil {
			t.Fatal(err)
		}

		for _, d := range out.Decisions {
			for _, j := range d.Roles {
				if evidence.UserView(j.Who) {
					lines = append(lines, fmt.Sprint(d.Workspace, d.Id, d.Outcome, d.ClosedAt.AsTime(), j.Who, j.Role, j.Reason, j.Power, "prevent="+j.Prevent, "initiate="+j.Initiate, j.Flags))
				}
				if q.UsersOnly && (!evidence.UserView(j.Who) || d.Question != "") {
					t.Errorf("more than the roles of users: %v", d)
				}
			}
		}

		return lines
	}

	all, few := list(&apiv1.ListRolesRequest{}), list(&apiv1.ListRolesRequest{UsersOnly: true})
	if len(few) == 0 || !slices.Equal(all, few) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(few, "\n"), strings.Join(all, "\n"))
	}

	// Under a double majority nothing passes against the users, and they cannot decide alone.
	if !strings.Contains(few[0], "binding_vote") || !strings.Contains(few[0], "prevent=1initiate=1/7") {
		t.Errorf("no power to prevent: %s", few[0])
	}
}
