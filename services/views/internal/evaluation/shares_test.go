package evaluation

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tavolo/internal/transport/call/query"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestListShares_ByRegionAreaAndQuarter(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)

	training := func(minutes string) string {
		return strings.Replace(minutes, "scope: strategic_planning", "scope: area, area: staff_training", 1)
	}

	server.Import(training(viewstest.Minutes("dsm-a", "Emilia-Romagna", "meeting", "DDC")))
	server.Import(viewstest.Minutes("dsm-b", "Toscana", "focus_group", "CCNX"))
	server.Import(
		training(strings.ReplaceAll(viewstest.Minutes("dsm-c", "Emilia Romagna", "meeting", "NNNN"), "2026-03", "2026-05")),
	)

	listShares := func(req *apiv1.ListSharesRequest) (lines []string) {
		t.Helper()
		req.Period = &apiv1.EvidencePeriod{CaughtUp: true}
		resp := viewstest.Call(server, query.ListShares, req)

		for _, group := range resp.Groups {
			d := group.Shares[0]
			lines = append(lines, fmt.Sprintf("%s %s: %d of %d decisive in %d departments, %s to %s by %s, %d do not count",
				group.By, group.Key, d.Share.N, d.Share.Of, group.Departments, d.Interval.Low, d.Interval.High, group.Method, group.Excluded))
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
	viewstest.Equal(t, "shares", listShares(&apiv1.ListSharesRequest{}), want)

	got := listShares(&apiv1.ListSharesRequest{Workspace: "dsm-a", Area: eventv1.Area_AREA_STAFF_TRAINING})
	if len(got) != 4 || !strings.HasPrefix(got[0], "all : 2 of 3 decisive in 1 departments, 20.8 to 93.9 by wilson") {
		t.Errorf("shares of one department: got %q, want 4 groups, first 2 of 3 with Wilson's interval", got)
	}
}

func TestGetTable3_SaysWhetherTheDifferenceFromTheSurveyCanBeChance(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	table := viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{
		Period: &apiv1.EvidencePeriod{CaughtUp: true},
	})

	found := false
	for _, row := range table.Rows {
		if int(row.GetEvidenced().GetN()) != len(row.Departments) {
			t.Errorf("%s %s: got departments %q, want %d", row.Item, row.Option, row.Departments, row.Evidenced.N)
		}
		if row.Item != "role" || row.Option != "decisive" {
			continue
		}

		found = true
		d := row.Difference
		if row.Evidenced.N != 1 || row.Evidenced.Of != 4 || d.GetPoints() != "18.4" || d.Interval.Low != "-3.9" ||
			!d.CanBeChance || row.Departments[0] != "dsm-a" {
			t.Errorf("got row %v, want dsm-a as 1 of 4, and a difference of 18.4 points (from -3.9) that can be chance", row)
		}
	}

	if !found {
		t.Error("got no row for decisive departments, want one")
	}
}

// Files read only the roles of users; they must be those of every other reader.
func TestListRoles_UsersOnlyAreTheSameRoles(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	list := func(req *apiv1.ListRolesRequest) (lines []string) {
		t.Helper()

		req.CaughtUp = true
		resp := viewstest.Call(server, query.ListRoles, req)

		for _, d := range resp.Decisions {
			for _, j := range d.Roles {
				if evidence.IsUserGroup(j.Who) {
					lines = append(
						lines,
						fmt.Sprint(d.Workspace, d.Id, d.Outcome, d.ClosedAt.AsTime(), j.Who, j.Role, j.Reason, j.Power,
							"prevent="+j.Prevent, "initiate="+j.Initiate, j.Flags),
					)
				}
				if req.UsersOnly && (!evidence.IsUserGroup(j.Who) || d.Question != "") {
					t.Errorf("got %v, want only the roles of users and no question", d)
				}
			}
		}

		return lines
	}

	fromAll, usersOnly := list(&apiv1.ListRolesRequest{}), list(&apiv1.ListRolesRequest{UsersOnly: true})
	if len(usersOnly) == 0 || !slices.Equal(fromAll, usersOnly) {
		t.Errorf("roles of users only: got\n%s\nwant\n%s", strings.Join(usersOnly, "\n"), strings.Join(fromAll, "\n"))
	}

	// Under a double majority nothing passes against the users, and they cannot decide alone.
	if !strings.Contains(usersOnly[0], "binding_vote") || !strings.Contains(usersOnly[0], "prevent=1initiate=1/7") {
		t.Errorf("got %s, want a binding vote with the power 1 to prevent and 1/7 to initiate", usersOnly[0])
	}
}
