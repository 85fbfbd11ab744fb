package evidence_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// minutesWithRole returns the minutes of a department whose median role is the given one (figures.md, the survey's Table 3).
func minutesWithRole(want role.Role) []string {
	informed := func(i string) string { return vote(i, "d"+i, majority, "p1:for p2:for u1:informed", "") }

	advised := func(i string) string {
		return vote(i, "d"+i, majority, "p1:for p2:for u1:consulted", "contributions:\n  - {by: u1, kind: advice}")
	}

	double := func(i string) string {
		return vote(i, "d"+i, "rule: {method: constituencies, constituencies: [{of: [user]}, {of: [professional]}]}", "u1:for u2:for p1:for p2:for", "")
	}

	deferred := func(i string) string {
		return vote(i, "d"+i, majority, "u1:for p1:for", "acts:\n  - {kind: deferred}")
	}

	people := "u1 u2 p1 p2"
	switch want {
	case role.None:
		return []string{meeting("2026-03-05", "meeting", people, informed("i1"), informed("i2"), informed("i3"))}
	case role.Consultative:
		return []string{meeting("2026-03-05", "focus_group", people, advised("i1"), advised("i2"), advised("i3"))}
	case role.Decisive:
		return []string{meeting("2026-03-05", "meeting", people, double("i1"), double("i2"), advised("i3"))}
	default:
		return []string{meeting("2026-03-05", "meeting", people, advised("i1"), deferred("i2"), deferred("i3"))}
	}
}

func department(t *testing.T, name string, want role.Role) evidence.Department {
	t.Helper()
	w := newTestWorkspace(t)
	for _, text := range minutesWithRole(want) {
		w.importMinutes(text)
	}

	record, _ := w.asOf(endOfYear)
	record.Workspace = name
	return record.Department(evidence.Strict, day("2026-01-01"), day("2026-12-31"))
}

func TestTable3_MatchesThePublishedTable(t *testing.T) {
	t.Parallel()

	var departments []evidence.Department
	for _, want := range []struct {
		role role.Role
		n    int
	}{{role.None, 21}, {role.Consultative, 35}, {role.Decisive, 4}, {role.Other, 1}} {
		template := department(t, "", want.role)
		for range want.n { // as many departments with the same minutes
			template.Workspace = fmt.Sprintf("dsm-%02d", len(departments))
			departments = append(departments, template)
		}
	}

	table, err := evidence.Table3(departments, evidence.Departments, 0)
	if err != nil {
		t.Fatal(err)
	}

	for _, r := range readReference(t, "table3_intervals.csv") {
		row := evidencetest.RoleRow(table, role.Role(strings.ToLower(r["role"])))
		low, high := row.Sampled.Percent()
		finiteLow, finiteHigh := row.Finite.Percent()
		got := []string{fmt.Sprint(row.Evidenced.Part), row.Evidenced.Percent(), low, high, finiteLow, finiteHigh, row.Worst.Low.Percent(), row.Worst.High.Percent()}

		want := []string{r["n"], r["pct"], r["wilson_lo"], r["wilson_hi"], r["wilson_fpc135_lo"], r["wilson_fpc135_hi"], r["bounds_all135_lo"], r["bounds_all135_hi"]}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", r["role"], got, want)
		}
		if *row.Evidenced != row.Published.Share || row.Declared != nil {
			t.Errorf("%s: evidenced %v, published %v, declared %v; want the first two equal and none declared", r["role"], row.Evidenced, row.Published, row.Declared)
		}
	}

	if table.TooFew != 1 || len(table.Roles) != 61 || table.Roles[60].Included != 1 {
		t.Errorf("%d too few, %d departments, the last %+v; want 1, 61 and one decision", table.TooFew, len(table.Roles), table.Roles[60])
	}

	for _, row := range table.Rows {
		if row.Published == nil {
			t.Errorf("%s %s has no published row", row.Item, row.Option)
		}
		if (row.Evidenced == nil) != (row.Item == "extent" || row.Item == "tools" && row.Option != "yes") {
			t.Errorf("%s %s: evidenced %v, want nil exactly for the extent, and for tools without a yes", row.Item, row.Option, row.Evidenced)
		}
		// Departments that held focus groups.
		if row.Item == "tools" && row.Option == "yes" && row.Evidenced.Part != 35 {
			t.Errorf("tools/yes = %v, want 35 departments", row.Evidenced)
		}
	}
}

func TestDepartment_EngagesOnlyUsersWhoCame(t *testing.T) {
	t.Parallel()

	const absentUser, professional = "{id: u1, constituency: user, present: false}", "{id: p1, constituency: professional}"
	for name, c := range map[string]struct {
		people, headCount string
		engages, unknown  bool
	}{
		"the only user is absent":   {people: absentUser + ", " + professional},
		"only an absence is listed": {people: absentUser, unknown: true},
		"other users are counted":   {people: absentUser, headCount: ", present_count: {user: 2}", engages: true},
	} {
		w := newTestWorkspace(t)
		w.importMinutes(fmt.Sprintf(`format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z%s}
participants: [%s]
items: [{id: i1}]
`, c.headCount, c.people))

		if got := w.record().Department(evidence.Strict, anyTime, anyTime); got.Engages != c.engages || got.Unsaid != c.unknown {
			t.Errorf("%s: Department = %+v, want Engages %t and Unsaid %t", name, got, c.engages, c.unknown)
		}
	}
}

func TestDepartment_UsesPeriodAndView(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "focus_group", "s1 u1* p1 p2", vote("i1", "d1", majority, "s1:for u1:for p1:for p2:for", "")))
	record, _ := w.asOf(endOfYear)

	strict, broad := record.Department(evidence.Strict, time.Time{}, time.Time{}), record.Department(evidence.Broad, time.Time{}, time.Time{})
	if strict.Engages || !broad.Engages || !strict.Tools {
		t.Errorf("strict %+v, broad %+v; want tools in both, and users in the broad view only", strict, broad)
	}
	if strict.Planning[0].Role != role.None || broad.Planning[0].Role != role.Decisive {
		t.Errorf("planning: strict %+v, broad %+v; want none and decisive", strict.Planning, broad.Planning)
	}
	if later := record.Department(evidence.Broad, day("2026-03-06"), time.Time{}); later.Engages || later.Tools || len(later.Planning) != 0 {
		t.Errorf("Department outside the period = %+v, want no users, tools or planning", later)
	}
}

func TestTable3_AreasCountOnlyEngagingDepartments(t *testing.T) {
	t.Parallel()

	areas := []eventv1.Area{eventv1.Area_AREA_REHABILITATION, eventv1.Area_AREA_STAFF_TRAINING}
	table, err := evidence.Table3([]evidence.Department{{Workspace: "a", Engages: true, Areas: areas}, {Workspace: "b", Engages: true, Areas: areas[:1]}, {Workspace: "c", Areas: areas}}, 135, 0)
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]evidence.Share{}
	for _, r := range table.Rows {
		if r.Item == "areas" {
			got[r.Option] = *r.Evidenced
			if r.Finite != nil || r.Worst != nil {
				t.Errorf("%s has bounds for the population, want none because its base is unknown", r.Option)
			}
		}
	}

	if got["rehabilitation"] != (evidence.Share{Part: 2, Whole: 2}) || got["staff_training"] != (evidence.Share{Part: 1, Whole: 2}) || got["care_pathways"] != (evidence.Share{Part: 0, Whole: 2}) {
		t.Errorf("areas = %v, want 2 of 2 rehabilitation, 1 staff training and 0 care pathways", got)
	}
}

func TestOver_ListsDecisionsAndReasons(t *testing.T) {
	t.Parallel()

	lines := []evidence.Line{
		{Workspace: "b", Session: "i:s", Initiative: "i", Decision: "i:s:1", Role: role.Decisive, Reason: role.BindingVote},
		{Workspace: "a", Session: "i:s", Initiative: "i", Decision: "i:s:1", Role: role.None, Reason: role.Absent},
		{Workspace: "a", Session: "i:s", Initiative: "i", Decision: "i:s:2", Role: role.Other, Reason: role.NoRule},
		{Workspace: "a", Session: "i:t", Initiative: "i", Decision: "i:t:1", Role: role.Decisive, Reason: role.ByVeto},
	}

	total := evidence.Summarize("all", lines)
	if total.Total() != 4 || total.Included != 3 || total.Role != role.Decisive || total.Excluded[role.NoRule] != 1 || total.Share(role.Decisive).Percent() != "66.7" {
		t.Errorf("Over = %+v, want decisive in 2 of 3 included decisions, and 1 excluded", total)
	}
}

func TestTable3_CountsUnconfirmedAndQuestionedRowsApart(t *testing.T) {
	t.Parallel()

	department := func(id string, r role.Role, word evidence.RowWord) evidence.Department {
		return evidence.Department{Workspace: id, Planning: []role.Tally{{Role: r, Reason: role.Agreed, N: 3}}, PlansWord: word}
	}
	table, err := evidence.Table3([]evidence.Department{
		department("confirmed", role.Decisive, evidence.WordDecisive),
		department("unconfirmed", role.Decisive, evidence.WordNotConfirmed),
		department("denied", role.Decisive, evidence.WordQuestioned),
		department("cited-before-words", role.Decisive, ""),
		department("contradicted", role.Consultative, evidence.WordQuestioned),
		department("file-without-a-word", role.Consultative, evidence.WordNotConfirmed),
	}, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	for r, want := range map[role.Role][3]int{role.Decisive: {4, 1, 1}, role.Consultative: {2, 0, 1}} {
		row := evidencetest.RoleRow(table, r)
		if got := [3]int{row.Evidenced.Part, row.NotConfirmed, row.Questioned}; got != want {
			t.Errorf("%s: all, not confirmed and questioned = %v, want %v", r, got, want)
		}
	}
}

func TestUnknownAreaIsMissing(t *testing.T) {
	t.Parallel()

	rehabilitation := []eventv1.Area{eventv1.Area_AREA_REHABILITATION}
	departments := []evidence.Department{
		{Workspace: "stated", Met: true, Engages: true, Areas: rehabilitation},
		{Workspace: "partly", Met: true, Engages: true, Areas: rehabilitation, AreaUnknown: true},
		{Workspace: "unstated", Met: true, Engages: true, AreaUnknown: true},
		{Workspace: "without-users", Met: true},
		{Workspace: "first-file-format", Answers: &evidence.Answers{Engages: "yes"}},
	}
	describe := func(table *evidence.Table, err error) (text string) {
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range table.Rows {
			if row.Answerable() && slices.Contains([]string{"rehabilitation", "staff_training", "do_not_know"}, row.Option) {
				text += fmt.Sprintf("%d of %d, %d missing; ", row.Evidenced.Part, row.Evidenced.Whole, row.Missing)
			}
		}
		return text
	}

	for want, got := range map[string]string{
		"2 of 2, 2 missing; 0 of 1, 3 missing; ": describe(evidence.Table3(departments, 0, 0)),
		"":                                       describe(evidence.Table3(departments[2:], 0, 0)),
	} {
		if got != want {
			t.Errorf("answerable rows = %q, want %q", got, want)
		}
	}
}

func TestAnswerBelongsToItsQuestion(t *testing.T) {
	t.Parallel()

	if !evidence.IsAnswer("role", "decisive") || evidence.IsAnswer("role", "yes") {
		t.Error("want decisive, and not yes, as an answer about the role")
	}
}

func TestDepartment_HasItsGroupsAreaAndPeriodsTools(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	minutes := meeting("2026-03-05", "meeting", "u1 p1", vote("i1", "d1", majority, "u1:for p1:for", ""))
	w.importMinutes(strings.Replace(minutes, "scope: strategic_planning", "scope: area, area: rehabilitation", 1))
	record := w.record()
	record.Decisions[0].Decision.Sources = []*eventv1.ConsultedSource{{FromMinutes: true, Session: "focus"}}

	got := record.Department(evidence.Strict, anyTime, anyTime)
	if !got.Tools || !slices.Equal(got.Areas, []eventv1.Area{eventv1.Area_AREA_REHABILITATION}) {
		t.Errorf("tools: %t, areas %v; want true and rehabilitation", got.Tools, got.Areas)
	}
	if record.Department(evidence.Strict, day("2026-04-01"), anyTime).Tools {
		t.Error("a focus group of March counts for a later period, want no tools")
	}
}
