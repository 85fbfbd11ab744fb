package evidence_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
)

func rowOf(t *testing.T, table *evidence.Table, item, option string) evidence.Row {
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

	no, yes, decisive := rowOf(t, table, "engages", "no"), rowOf(t, table, "engages", "yes"), table.Role(role.Decisive)
	if *no.Evidenced != (evidence.Share{Part: 0, Whole: 1}) || no.Missing != 16 || no.Possible.High.Percent() != "94.1" {
		t.Errorf("no: %+v", no)
	}
	if *yes.Evidenced != (evidence.Share{Part: 1, Whole: 1}) || yes.Possible.Low.Percent() != "5.9" || yes.Worst.High != (evidence.Share{Part: 135, Whole: 135}) {
		t.Errorf("yes: %+v", yes)
	}
	if *decisive.Evidenced != (evidence.Share{Part: 1, Whole: 1}) || table.Role(role.Other).Evidenced.Part != 0 || table.Silent != 16 || table.TooFew != 0 {
		t.Errorf("%+v, %d silent, %d too few", decisive, table.Silent, table.TooFew)
	}
}

func TestPeopleWithoutConstituencyMayBeUsers(t *testing.T) {
	t.Parallel()
	table, err := evidence.Table3([]evidence.Department{{Met: true}, {Met: true, Unsaid: true}, {Met: true, Unsaid: true, Engages: true}}, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	if no := rowOf(t, table, "engages", "no"); *no.Evidenced != (evidence.Share{Part: 1, Whole: 2}) || no.Missing != 1 {
		t.Errorf("%+v", no)
	}
	if no := rowOf(t, table, "tools", "no"); *no.Evidenced != (evidence.Share{Part: 3, Whole: 3}) || no.Missing != 0 {
		t.Errorf("%+v", no)
	}
}

func TestMostFrequentRoleCanDifferFromMedian(t *testing.T) {
	t.Parallel()
	a := evidence.OverTallies("", []evidence.Tally{{Role: role.Decisive, N: 2}, {Role: role.Consultative, N: 1}, {Role: role.None, N: 3}, {Role: role.Other, Reason: role.CapacityUndeclared, N: 2}, {Role: role.Other, Reason: role.NoDecision, N: 5}}, 0)
	lowest, highest := a.Span()
	if a.Role != role.Consultative || !slices.Equal(a.Frequent(), []role.Role{role.None}) || a.Missing() != 2 || lowest != role.None || highest != role.Decisive {
		t.Errorf("%+v, most often %v, from %s to %s", a, a.Frequent(), lowest, highest)
	}
	if p := a.Possible(role.Decisive); p.Low.Percent() != "25.0" || p.High.Percent() != "50.0" {
		t.Errorf("%+v", p)
	}
}

// Whatever the missing decisions were, the role and each share lie within the bounds.
func TestBoundsCoverEveryMissingDecision(t *testing.T) {
	t.Parallel()

	rank := map[role.Role]int{role.None: 0, role.Consultative: 1, role.Decisive: 2}
	rapid.Check(t, func(t *rapid.T) {
		three := []role.Role{role.None, role.Consultative, role.Decisive}
		known := rapid.SliceOfN(rapid.SampledFrom(three), 1, 9).Draw(t, "known")
		missing := rapid.SliceOfN(rapid.SampledFrom(three), 0, 9).Draw(t, "missing")
		var told, whole []evidence.Tally

		for _, r := range known {
			told, whole = append(told, evidence.Tally{Role: r, N: 1}), append(whole, evidence.Tally{Role: r, N: 1})
		}

		for _, r := range missing {
			told, whole = append(told, evidence.Tally{Role: role.Other, Reason: role.CapacityUndeclared, N: 1}), append(whole, evidence.Tally{Role: r, N: 1})
		}

		a, b := evidence.OverTallies("", told, 1), evidence.OverTallies("", whole, 1)
		lowest, highest := a.Span()
		if rank[b.Role] < rank[lowest] || rank[b.Role] > rank[highest] {
			t.Fatalf("%s is not between %s and %s", b.Role, lowest, highest)
		}

		for _, r := range three {
			if p, is := a.Possible(r), b.Share(r); is.Part < p.Low.Part || is.Part > p.High.Part || is.Whole != p.High.Whole {
				t.Fatalf("%s: %v is not within %v", r, is, p)
			}
		}
	})
}

func TestPlanningWithoutKnownParticipantsIsMissing(t *testing.T) {
	t.Parallel()
	unknown := []evidence.Tally{{Role: role.Other, Reason: role.CapacityUndeclared, N: 3}}
	table, err := evidence.Table3([]evidence.Department{{Met: true, Planning: unknown}, {Met: true}, {}}, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	if other := table.Role(role.Other); *other.Evidenced != (evidence.Share{Part: 1, Whole: 1}) || other.Missing != 2 || table.TooFew != 1 || table.Silent != 1 {
		t.Errorf("%+v, %d too few, %d silent", other, table.TooFew, table.Silent)
	}
}
