package publishing

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/cautiontext"
	"tavolo/pkg/wording/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestTokenisticDepartments(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	RunProgram(t, "generate", "--data", data, "--practice", "tokenistic", "--departments", "18", "--decisions", "216")

	options := node.Options{
		Dir: data, Services: node.QueryServices, Version: monitor.ReadVersion(data).Release,
		Logger: slog.New(slog.DiscardHandler),
	}
	err := node.With(t.Context(), options, func(nc *nats.Conn) error {
		queries := apiclient.OverNATS(nc).Queries
		t.Run("cautions say what is wrong", func(t *testing.T) { testCautions(t, queries) })
		t.Run("counts show the other tricks", func(t *testing.T) { testCounts(t, queries) })
		t.Run("decisions keep the scope of their day", func(t *testing.T) { testRelabelledGroup(t, queries) })
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	t.Run("a script recomputes the files", func(t *testing.T) { testRecompute(t, dir, data) })
}

func departmentHeadline(t *testing.T, queries apiclient.Queries, workspace string) *apiv1.Headline {
	t.Helper()

	period := &apiv1.EvidencePeriod{Who: evidence.Strict, CaughtUp: true}
	list, err := queries.ListHeadlines(t.Context(), &apiv1.ListHeadlinesRequest{Workspace: workspace, Period: period})
	if err != nil {
		t.Fatalf("list the headlines of %s: %v", workspace, err)
	}
	return list.Headlines[0]
}

func testCautions(t *testing.T, queries apiclient.Queries) {
	for workspace, want := range map[string]string{
		"one-user-007":    "In 18 of 18 decisions, there was only one service user",
		"light-votes-008": "In 18 of 18 decisions, a service user's vote weighed less",
		"abstaining-009":  "Service users abstained in 18 of 18 votes.",
		"outvoted-010":    "Service users lost 18 of the 18 votes",
		"director-011":    "In 5 of 18 decisions one person or someone outside the group decided",
		"split-012":       "21 of 36",
		"copied-013":      "7 of 12 meetings have the same time and outcomes as another one",
		"no-rule-014":     "15 of 18 decisions are left out",
		"totals-only-015": "18 of 18 decisions were written up more than 30 days later",
		"relabelled-016":  "A group changed its scope after 15 of the 18 decisions.",
	} {
		var shown []string
		for _, caution := range cautiontext.Shown(departmentHeadline(t, queries, workspace)) {
			shown = append(shown, headlinetext.Writer{Language: "en"}.DescribeWarning(caution))
		}
		ExpectTexts(t, "the cautions of "+workspace, strings.Join(shown, "\n"), want)
	}
}

func testCounts(t *testing.T, queries apiclient.Queries) {
	for workspace, want := range map[string]string{
		"refused-001":       "users' items: raised 10, discussed 0,",
		"vetoed-002":        "users' items: raised 9, discussed 9, decided 9, adopted 0,",
		"deferred-003":      "left out: 14;",
		"not-done-004":      "adopted 9, carried_out 0,",
		"no-due-date-005":   "adopted 9, carried_out 0,",
		"reversed-006":      "users' items: raised 9, discussed 9, decided 9, adopted 0,",
		"staff-routine-017": "plans: none;",
		"no-role-018":       "plans: none;",
	} {
		headline := departmentHeadline(t, queries, workspace)
		counts := fmt.Sprintf("plans: %s; left out: %d; users' items:", headline.FirstPage.Rows[0].Word, headline.Basis.LeftOut)
		for _, step := range headline.Path.Users {
			counts += fmt.Sprintf(" %s %d,", step.Code, step.Reached)
		}
		ExpectTexts(t, "the counts of "+workspace, counts, want)
	}
}

func testRelabelledGroup(t *testing.T, queries apiclient.Queries) {
	const workspace = "relabelled-016"
	for scope, want := range map[eventv1.Scope]int{eventv1.Scope_SCOPE_AREA: 15, eventv1.Scope_SCOPE_STRATEGIC_PLANNING: 3} {
		ledger, ledgerErr := queries.ListRoleLedger(t.Context(), &apiv1.ListRoleLedgerRequest{Workspace: workspace, Scope: scope})
		roles, rolesErr := queries.ListRoles(t.Context(), &apiv1.ListRolesRequest{Workspace: workspace, Scope: scope})
		list, listErr := queries.ListHeadlines(t.Context(), &apiv1.ListHeadlinesRequest{Workspace: workspace, Scope: scope})
		if ledgerErr != nil || rolesErr != nil || listErr != nil {
			t.Fatalf("query %s: %v, %v, %v", scope, ledgerErr, rolesErr, listErr)
		}

		counts := map[string]int{"ledger": int(ledger.Decisions), "roles": len(roles.Decisions), "basis": int(list.Basis.Decisions)}
		for query, got := range counts {
			if got != want {
				t.Errorf("%s has %d decisions of %s, want %d", query, got, scope, want)
			}
		}
	}

	findings, err := queries.ListFindings(t.Context(), &apiv1.ListFindingsRequest{Workspace: workspace})
	if err != nil || len(findings.Findings) != 1 || findings.Findings[0].Code != string(evidence.Relabelled) {
		t.Errorf("findings = %v, %v; want one change of the label", findings, err)
	}
}

func testRecompute(t *testing.T, dir, data string) {
	archive := filepath.Join(dir, "data.zip")
	RunProgram(t, "export", "--data", data, "--format", "zip", "--out", archive)
	files, recompute := RecomputeArchive(t, ReadFile(t, archive))

	departments := strings.Split(string(ReadFile(t, filepath.Join(files, "data", "departments.csv"))), "\n")
	first := strings.Split(departments[1], ",")
	for _, selection := range [][]string{{"--workspace", first[0]}, {"--region", first[2]}} {
		RunProgram(t, append([]string{"export", "--data", data, "--format", "zip", "--out", archive}, selection...)...)
		RecomputeArchive(t, ReadFile(t, archive))
	}

	// The script must notice a single changed cell.
	for table, change := range map[string][2]string{
		"roles": {"users:strict,none", "users:strict,decisive"}, "votes": {"few_users", ""},
		"matters": {",nothing,", ",decisive,"},
	} {
		path := filepath.Join(files, "data", table+".csv")
		original := ReadFile(t, path)
		WriteFile(t, path, []byte(strings.Replace(string(original), change[0], change[1], 1)))
		if out, err := recompute(); err == nil {
			t.Errorf("nothing differs after a change in %s:\n%s", table, out)
		}
		WriteFile(t, path, original)
	}
}
