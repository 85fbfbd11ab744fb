package evidence_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
)

func findRow(t *testing.T, table *evidence.Table, item, option string) evidence.Row {
	t.Helper()
	i := slices.IndexFunc(table.Rows, func(r evidence.Row) bool { return r.Item == item && r.Option == option })
	if i < 0 {
		t.Fatalf("no row %s %s", item, option)
	}
	return table.Rows[i]
}

func TestDepartmentWithoutRecordsIsMissing(t *testing.T) {
	t.Parallel()

	departments := []evidence.Department{department(t, "a", role.Decisive)}
	for range 16 {
		departments = append(departments, evidence.Department{Workspace: "b"})
	}

	table, err := evidence.Table3(departments, 135, 0)
	if err != nil {
		t.Fatal(err)
	}

	no, yes, decisive := findRow(t, table, "engages", "no"), findRow(t, table, "engages", "yes"), evidencetest.RoleRow(table, role.Decisive)
	if *no.Evidenced != (evidence.Share{Part: 0, Whole: 1}) || no.Missing != 16 || no.Possible.High.Percent() != "94.1" {
		t.Errorf("engages/no = %+v, want 0 of 1, 16 missing and at most 94.1 %%", no)
	}
	if *yes.Evidenced != (evidence.Share{Part: 1, Whole: 1}) || yes.Possible.Low.Percent() != "5.9" || yes.Worst.High != (evidence.Share{Part: 135, Whole: 135}) {
		t.Errorf("engages/yes = %+v, want 1 of 1, at least 5.9 %% and at most 135 of 135", yes)
	}
	if *decisive.Evidenced != (evidence.Share{Part: 1, Whole: 1}) || evidencetest.RoleRow(table, role.Other).Evidenced.Part != 0 || table.Silent != 16 || table.TooFew != 0 {
		t.Errorf("decisive = %+v, %d silent, %d too few; want 1 of 1, 16 and 0", decisive, table.Silent, table.TooFew)
	}
}

func TestPeopleWithoutConstituencyMayBeUsers(t *testing.T) {
	t.Parallel()
	table, err := evidence.Table3([]evidence.Department{{Met: true}, {Met: true, Unsaid: true}, {Met: true, Unsaid: true, Engages: true}}, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	if no := findRow(t, table, "engages", "no"); *no.Evidenced != (evidence.Share{Part: 1, Whole: 2}) || no.Missing != 1 {
		t.Errorf("engages/no = %+v, want 1 of 2 and 1 missing", no)
	}
	if no := findRow(t, table, "tools", "no"); no.Evidenced != nil {
		t.Errorf("tools/no = %+v, want no figure, because a tool may be used outside Tavolo", no)
	}
}

func TestOnlyUnknownParticipantsWidenTheBounds(t *testing.T) {
	t.Parallel()
	a := evidence.OverTallies("", []role.Tally{{Role: role.Decisive, N: 2}, {Role: role.Consultative, N: 1}, {Role: role.None, N: 3}, {Role: role.Other, Reason: role.CapacityUndeclared, N: 2}, {Role: role.Other, Reason: role.NoDecision, N: 5}}, 0)
	if a.Role != role.Consultative || a.Missing() != 2 {
		t.Errorf("got %+v, want consultative, with 2 missing", a)
	}
	if p := a.Possible(role.Decisive); p.Low.Percent() != "25.0" || p.High.Percent() != "50.0" {
		t.Errorf("Possible(decisive) = %+v, want 25 to 50 %%", p)
	}
}

// Whatever the missing decisions were, each share lies within the bounds.
func TestBoundsCoverEveryMissingDecision(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		allRoles := []role.Role{role.None, role.Consultative, role.Decisive}
		roles := rapid.SliceOfN(rapid.SampledFrom(allRoles), 1, 9).Draw(t, "known")
		missing := rapid.SliceOfN(rapid.SampledFrom(allRoles), 0, 9).Draw(t, "missing")
		var recorded, actual []role.Tally

		for _, r := range roles {
			recorded, actual = append(recorded, role.Tally{Role: r, N: 1}), append(actual, role.Tally{Role: r, N: 1})
		}

		for _, r := range missing {
			recorded, actual = append(recorded, role.Tally{Role: role.Other, Reason: role.CapacityUndeclared, N: 1}), append(actual, role.Tally{Role: r, N: 1})
		}

		a, b := evidence.OverTallies("", recorded, 1), evidence.OverTallies("", actual, 1)
		for _, r := range allRoles {
			if p, share := a.Possible(r), b.Share(r); share.Part < p.Low.Part || share.Part > p.High.Part || share.Whole != p.High.Whole {
				t.Fatalf("actual share of %s = %v, want within %v", r, share, p)
			}
		}
	})
}

func TestPlanningWithoutKnownParticipantsIsMissing(t *testing.T) {
	t.Parallel()
	unknown := []role.Tally{{Role: role.Other, Reason: role.CapacityUndeclared, N: 3}}
	table, err := evidence.Table3([]evidence.Department{{Met: true, Planning: unknown}, {Met: true}, {}}, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	if other := evidencetest.RoleRow(table, role.Other); *other.Evidenced != (evidence.Share{}) || other.Missing != 3 || table.TooFew != 0 || table.Silent != 1 {
		t.Errorf("other = %+v, %d too few, %d silent; want 0 of 0 with 3 missing, 0 and 1", other, table.TooFew, table.Silent)
	}
}
