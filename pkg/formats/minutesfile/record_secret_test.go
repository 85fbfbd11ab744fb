package minutesfile_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// secretMinutes has one secret vote, in which six service users and six professionals took part.
func secretMinutes(t *testing.T, rule, result string) *minutesfile.File {
	t.Helper()

	var people, electorate strings.Builder
	for i := range 12 {
		fmt.Fprintf(&people, "  - {id: m%d, constituency: %s}\n", i, []string{"user", "professional"}[i%2])
		fmt.Fprintf(&electorate, "{participant: m%d, standing: binding_vote, cast: true}, ", i)
	}

	f, err := minutesfile.Parse("secret.yaml", fmt.Appendf(nil, `format: tavolo-minutes/1
department: {id: dsm, name: DSM}
initiative: {id: csm, title: Group, scope: strategic_planning}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants:
%sitems:
  - id: i1
    title: Hours
    decisions:
      - {id: d1, question: Open, charter: {secret: true, rule: {%s}}, electorate: [%s], %s}
`, &people, rule, strings.TrimSuffix(electorate.String(), ", "), result))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestExportOfSecretVote_WithholdsNumbersAndKeepsOutcome(t *testing.T) {
	t.Parallel()

	const bySides = "method: constituencies, constituencies: [{of: [user]}, {of: [professional]}]"
	subtotals := func(users, staff int) string {
		return fmt.Sprintf("tally: {for: %d, against: %d}, tally_by_constituency: "+
			"{user: {for: %d, against: %d}, professional: {for: %d, against: %d}}",
			users+staff, 12-users-staff, users, 6-users, staff, 6-staff)
	}

	for name, test := range map[string]struct{ rule, result, withheld string }{
		"all against":      {"method: majority", "tally: {for: 0, against: 12}", `"tally"`},
		"both sides":       {bySides, subtotals(4, 4), "tally_by_constituency"},
		"one side against": {bySides, subtotals(2, 6), "tally_by_constituency"},
		"all but one":      {bySides, subtotals(5, 6), `"tally`},
		"a side's lot":     {bySides + ", tie: lot", subtotals(3, 5) + ", lot: {drawn: [for]}", "tally_by_constituency"},
		"one option": {
			"method: one", "options: [{id: a, title: A, votes: 12, place: 1}, {id: b, title: B}], stated_outcome: adopted", `"votes"`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			original := secretMinutes(t, test.rule, test.result)
			record := importFile(t, original)
			exported, raw := writeAndParse(t, record.snapshot().File(decrypt))
			if strings.Contains(raw, test.withheld) {
				t.Errorf("the export has %s:\n%s", test.withheld, raw)
			}

			elsewhere := importFile(t, exported)
			if got, want := elsewhere.outcome().Outcome, record.outcome().Outcome; got != want {
				t.Errorf("outcome after an import of the export = %v, want %v", got, want)
			}
			if d := cmp.Diff(record.roles(), elsewhere.roles()); d != "" {
				t.Errorf("roles (-original +exported):\n%s", d)
			}

			checkNoSteps(t, "the original", original, record.recorded())
			checkNoSteps(t, "the export", exported, record.recorded())
			checkNoSteps(t, "the export in another Tavolo", exported, elsewhere.recorded())

			counted := record.outcome().ReportedTotals()
			exported.Items[0].Decisions[0].Question = "Open on Saturdays"
			for _, step := range minutesfile.Steps(exported, record.recorded(), idsAsPseudonyms(exported)) {
				step.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
				seal(step.Command.ProtoReflect())
				record.execute(step.Command)
			}
			if d := cmp.Diff(counted, record.outcome().ReportedTotals(), protocmp.Transform()); d != "" {
				t.Errorf("totals after a corrected wording (-before +after):\n%s", d)
			}
		})
	}
}
