package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestGroupPackages_FindsTestsAndGoroutines(t *testing.T) {
	t.Chdir(t.TempDir())
	err := os.CopyFS(".", fstest.MapFS{
		"pure/a_test.go":      {Data: []byte("\t// Ballots go through Count(), and go no further.\n")},
		"statement/a.go":      {Data: []byte("\tgo s.run(ctx)\n")},
		"statement/a_test.go": {},
		"group/a_test.go":     {Data: []byte("\twg.Go(work)\n")},
		"untested/a.go":       {Data: []byte("\tgo func() {}()\n")},
		"tests/new/a_test.go": {Data: []byte("\tgo func() {}()\n")},

		"tests/architecture/a_test.go":   {},
		"services/gateway/rpc/a_test.go": {Data: []byte(`import . "tavolo/tests/gatewaytest"`)},
	})
	if err != nil {
		t.Fatal(err)
	}

	got, err := groupPackages([]goPackage{
		{path: "pure"}, {path: "statement"}, {path: "group"}, {path: "untested"}, {path: "tests/new"},
		{path: "tests/architecture"}, {path: "services/gateway/rpc"},
	})
	want := packageGroups{
		system:     []string{"./tests/new"},
		besideCode: []string{"./pure", "./statement", "./group", "./tests/architecture", "./services/gateway/rpc"},
		concurrent: []string{"./statement", "./group", "./services/gateway/rpc"},
	}
	if d := cmp.Diff(want, got, cmp.AllowUnexported(got)); d != "" || err != nil {
		t.Errorf("groupPackages: error %v (-want +got):\n%s", err, d)
	}
}

func TestPlans_LeaveOutNoSuite(t *testing.T) {
	t.Parallel()

	plans := packageGroups{system: []string{"S"}, besideCode: []string{"B"}, concurrent: []string{"C"}}.plans()
	files := strings.Join(journeyAndTour, " ")
	for plan, wanted := range map[string][]string{
		"test":   {"client-tests", "PROGRAMS=browser -- " + files, "go-tests GO_PACKAGES=B"},
		"system": {"-- --except " + files, "go-tests GO_PACKAGES=S"},
		"race":   {"race-tests GO_PACKAGES=C"},
		"long":   {"EVERY_CHECK=1", "go-tests GO_PACKAGES=B", "go-tests GO_PACKAGES=S", "race-tests GO_PACKAGES=S"},
	} {
		var commands string
		for _, suite := range slices.Concat(plans[plan]...) {
			commands += strings.Join(suite.command, " ") + "\n"
		}

		for _, want := range wanted {
			if !strings.Contains(commands, want) {
				t.Errorf("testall %s runs\n%swant %q among them", plan, commands, want)
			}
		}
	}
}
