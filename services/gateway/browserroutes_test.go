package gateway_test

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/services/gateway/site"
	"tavolo/web/client"
	"tavolo/web/pages"
)

var update = flag.Bool("update", false, "write the list of routes anew")

// web/client/e2e/everypage.test.mjs visits the routes in this file.
func TestBrowserTestsKnowEveryRoute(t *testing.T) {
	t.Parallel()

	var patterns []string
	for pattern := range client.Screens {
		patterns = append(patterns, strings.Replace(pattern, "/s/{id}", "/s/{session}", 1))
	}
	for _, route := range pages.Routes(true) {
		if route.Get != nil && route.Kind != site.FileRoute && route.Kind != site.AssetRoute {
			patterns = append(patterns, route.Path)
		}
	}
	slices.Sort(patterns)
	want := strings.Join(slices.Compact(patterns), "\n") + "\n"

	const path = "../../web/client/e2e/routes.txt"
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("%s is outdated; run this test with -update (-want +got):\n%s", path, diff)
	}
}
