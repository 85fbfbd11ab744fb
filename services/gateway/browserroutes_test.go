package gateway_test

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/services/gateway"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/tests/gatewaytest"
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

func TestRefusedDownloadIsAPageOnlyForAPerson(t *testing.T) {
	t.Parallel()

	server, wildcard := gatewaytest.Start(t), regexp.MustCompile(`\{[^}]*\}`)
	asProgram := []string{"Authorization", "Bearer wrong", "Accept", "text/html, */*"}
	asPerson := []string{"Authorization", "Bearer wrong", "Accept", "text/html,application/xhtml+xml,*/*;q=0.8"}

	// A meeting's calendar shares its route with a query, and so is in no table.
	paths := []string{rpc.SessionAlias.Path + ".ics"}
	for _, route := range slices.Concat(pages.Routes(true), gateway.FileRoutes(new(files.Files))) {
		if route.Get != nil && route.Kind == site.FileRoute {
			paths = append(paths, route.Path)
		}
	}

	const code = "account/token-unknown"
	for _, path := range paths {
		path = wildcard.ReplaceAllString(path, "x")
		server.Get(path, asProgram...).WantCode(code).WantHeader("Content-Type", "application/json")
		server.Get(path, asPerson...).WantCode(code).WantHeader("Content-Type", "text/html; charset=utf-8")
	}
}
