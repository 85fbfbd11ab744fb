package gateway_test

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "tavolo/tests/gatewaytest"
	"tavolo/web/pages"
)

// matchesFiles reports whether a route is one of the files that a documented path stands for.
func matchesFiles(documented, route string) bool {
	matches, _ := filepath.Match(strings.NewReplacer("{table}", "*", "{format}", "*").Replace(documented), route)
	return matches
}

func TestOpenAPI_HasEveryAddressForPrograms(t *testing.T) {
	t.Parallel()

	server := Start(t)
	var document struct{ Paths map[string]map[string]any }
	if err := json.Unmarshal([]byte(server.Get("/openapi.json").WantOK().Body), &document); err != nil {
		t.Fatal(err)
	}

	forPeople := []string{"/", "/v1/", "/docs", "/docs/{service}", "/docs.css", "/me/data.html"}
	for _, route := range pages.Routes(true) {
		if !strings.HasPrefix(route.Path, "/v1/") {
			forPeople = append(forPeople, route.Path)
		}
	}
	describedByAsyncAPI := []string{"/v1/live", "/v1/feeds/live"}
	forCommandLine := []string{"/v1/export/releases"}
	descriptions := []string{"/openapi.json", "/asyncapi.json", "/contract.binpb"}
	exempt := slices.Concat(forPeople, describedByAsyncAPI, forCommandLine, descriptions)

	for _, pattern := range server.Gateway.Patterns() {
		method, path, hasMethod := strings.Cut(pattern, " ")
		if !hasMethod {
			method, path = http.MethodPost, pattern
		}
		isDocumented := slices.Contains(exempt, path)
		for documented, operations := range document.Paths {
			covers := documented == path || strings.HasSuffix(documented, ".{format}") && matchesFiles(documented, path)
			isDocumented = isDocumented || covers && operations[strings.ToLower(method)] != nil
		}
		if !isDocumented {
			t.Errorf("OpenAPI lacks %s; add it to services/gateway/apidoc/addresses.json", pattern)
		}
	}
}
