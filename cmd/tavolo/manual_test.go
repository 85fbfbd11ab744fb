package main

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"

	. "tavolo/tests/systemtest"
)

// These tests compare the documents with the program's commands, flags and routes. tests/architecture does the same for
// identifiers and files.

var (
	// codeSpan matches a block of code, or code within a line.
	codeSpan = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
	// invocation matches a call of the program: its command, and the rest up to a comment or the next program.
	invocation = regexp.MustCompile("(?m)(?:^|`|\\./|sudo |-u tavolo |[;&] )tavolo ([a-z][a-z-]*)([^`#|;&\n]*)")
	// quotedAddress matches an address of the server in backquotes.
	quotedAddress = regexp.MustCompile("`(?:GET |POST )?(/[^` ?#]*[^` ?#/])(?:[?#][^` ]*)?`")
	systemFolder  = regexp.MustCompile(`^/(dev|etc|home|mnt|opt|root|run|srv|tmp|usr|var)(/|$)`)
)

// readManual returns the code in the documents that describe today's program, by document.
func readManual(t *testing.T) map[string][]string {
	t.Helper()

	code := map[string][]string{}
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "*/*/DESIGN.md", "*/*/*/DESIGN.md"} {
		paths, _ := filepath.Glob(filepath.Join("../..", pattern)) // the patterns are valid
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			code[path] = codeSpan.FindAllString(strings.ReplaceAll(string(text), "\\\n", " "), -1)
		}
	}

	delete(code, "../../CHANGELOG.md") // also names what is gone
	return code
}

// flagsByCommand returns the flags of each command with those of its subcommands, and under "" those of all.
func flagsByCommand() map[string][]string {
	flags := map[string][]string{"": {"--version", "--man"}, "help": {}} // read before the command line is parsed
	for _, leaf := range kong.Must(&commands{}).Model.Leaves(false) {
		command := strings.Fields(leaf.Path())[0]
		for _, flag := range slices.Concat(leaf.AllFlags(false)...) {
			flags[command] = append(flags[command], "--"+flag.Name)
			flags[""] = append(flags[""], "--"+flag.Name)
		}
	}

	return flags
}

// unknownInCode returns the commands and flags in a piece of code that the program does not have.
func unknownInCode(code string, flags map[string][]string) (unknown []string) {
	check := func(command, arguments string) {
		for _, flag := range flagName.FindAllString(arguments, -1) {
			if !slices.Contains(flags[command], flag) {
				unknown = append(unknown, strings.TrimSpace(command+" "+flag))
			}
		}
	}

	if strings.HasPrefix(code, "`--") {
		check("", code)
	}
	for _, call := range invocation.FindAllStringSubmatch(code, -1) {
		if flags[call[1]] == nil {
			unknown = append(unknown, call[1])
		} else {
			check(call[1], call[2])
		}
	}

	return unknown
}

func TestDocumentsNameExistingCommandsAndFlags(t *testing.T) {
	t.Parallel()

	flags := flagsByCommand()
	for path, spans := range readManual(t) {
		for _, code := range spans {
			for _, name := range unknownInCode(code, flags) {
				t.Errorf("%s names %q, want a command or flag that exists", path, name)
			}
		}
	}

	planted := "`--nowhere`\n./tavolo nothing\ntavolo backup --to x --demo"
	want := []string{"--nowhere", "nothing", "backup --demo"}
	if diff := cmp.Diff(want, unknownInCode(planted, flags)); diff != "" {
		t.Errorf("unknown in the planted text (-want +got):\n%s", diff)
	}
}

func TestDocumentsNameExistingRoutes(t *testing.T) {
	t.Parallel()

	data := t.TempDir()
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	operator := OperatorClient(t, data)
	exists := func(address string) bool {
		return slices.ContainsFunc([]string{http.MethodGet, http.MethodPost}, func(method string) bool {
			response, _ := MustSend(t, operator, method, base+address, "", "Origin", base)
			return response.StatusCode != http.StatusNotFound && response.StatusCode != http.StatusMethodNotAllowed
		})
	}

	const session = Orari + ":2026-05-07"
	withExampleIDs := strings.NewReplacer(
		"{workspace}", DSM, "{department}", DSM, "DEPARTMENT", DSM, "{initiative}", Orari, "{group}", Orari, "GROUP", Orari,
		"{session}", session, "{meeting}", session, "{decision}", session+":navetta", "{who}", "users:strict",
		"/ID/", "/"+DSM+"/",
	)

	for path, spans := range readManual(t) {
		for _, match := range quotedAddress.FindAllStringSubmatch(strings.Join(spans, "\n"), -1) {
			if address := match[1]; !systemFolder.MatchString(address) && !exists(withExampleIDs.Replace(address)) {
				t.Errorf("%s names %s, want an address that the server knows", path, address)
			}
		}
	}

	if exists("/w/" + DSM + "/nowhere") {
		t.Error("a planted address exists, want it to be unknown")
	}
}
