package privacy

import (
	"net/http"
	"slices"
	"testing"

	"tavolo/services/gateway"
	"tavolo/services/gateway/files"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

func TestVisitorCannotTellAPrivateGroupFromNone(t *testing.T) {
	t.Parallel()

	server, _ := StartWithExample(t)
	pathsIn := func(pattern, group string) []string {
		id := []string{group + ":zz"}
		return PathsFor(pattern, map[string][]string{
			"workspace": {DSM}, "initiative": {group}, "session": id, "item": id, "questionnaire": id, "jointdocument": id,
			"decision": {group + ":zz:zz"},
		})
	}
	answerTo := func(path string) string {
		response, _ := MustSend(t, server.Browser().Client, http.MethodGet, server.URL()+path, "")
		return response.Status + " " + response.Header.Get("Tavolo-Code")
	}

	for _, route := range slices.Concat(pages.Routes(true), gateway.FileRoutes(new(files.Files))) {
		private, unknown := pathsIn(route.Path, Orari)[0], pathsIn(route.Path, "nessuno")[0]
		if route.Get == nil || private == unknown {
			continue
		}
		if got, want := answerTo(private), answerTo(unknown); got != want {
			t.Errorf("GET %s = %s, want %s as for a group that does not exist", private, got, want)
		}
	}
}
