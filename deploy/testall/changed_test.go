package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPlanQuickRun_TestsTheChangeAndNamesTheRest(t *testing.T) {
	plan := planQuickRun([]string{"pkg/domain/role/testdata/role-cases.json", "README.md", "tests/privacy/a_test.go"}, []goPackage{
		{path: "pkg/domain"}, {path: "pkg/domain/role"}, {path: "pkg/bus"}, {path: "tests/privacy"},
		{path: "services/views/internal/roles", dependencies: []string{"fmt", "pkg/domain/role"}},
	})

	if d := cmp.Diff([]string{"go", "test", "./pkg/domain/role"}, plan.suites[0].command); d != "" || len(plan.suites) != 2 {
		t.Errorf("got %d suites, want the Go tests and the formatting (-want +got):\n%s", len(plan.suites), d)
	}
	if left := strings.Join(plan.left, "\n"); !strings.Contains(left, "in services/views, tests/privacy\n") || !strings.Contains(left, "browser") {
		t.Errorf("left = %q, want the views and the browser tests", left)
	}
}

func TestPlanQuickRun_IncludesTestsOverHTTP(t *testing.T) {
	plan := planQuickRun([]string{"services/gateway/rpc/body.go"}, []goPackage{
		{path: "services/gateway/rpc"}, {path: "services/gateway/rpc/overhttp"}, {path: "services/gateway/edge/overhttp"},
	})

	want := []string{"go", "test", "./services/gateway/rpc", "./services/gateway/rpc/overhttp"}
	if d := cmp.Diff(want, plan.suites[0].command); d != "" {
		t.Errorf("command (-want +got):\n%s", d)
	}
}
