package architecture

import (
	"regexp"
	"strings"
	"testing"
)

// A second definition would forget organisations, or the employed.
func TestServiceUsersAreDefinedOnce(t *testing.T) {
	t.Parallel()

	const user = `(?:"user"|\b(?:role\.)?User\b)`
	strict := regexp.MustCompile(`== ` + user + ` && !.*Employed`)
	broad := regexp.MustCompile(user + `.*(?:"family"|\bFamily\b).*(?:"psw"|\bPSW\b)[}:\n]`)

	for _, file := range projectFiles(t, ".go") {
		if isTest(file) || file == "pkg/domain/decision/serviceusers.go" {
			continue
		}

		for line := range strings.Lines(readFile(t, file)) {
			if strict.MatchString(line) || broad.MatchString(line) {
				t.Errorf("%s defines service users; use decision.UserView: %s", file, strings.TrimSpace(line))
			}
		}
	}
}
