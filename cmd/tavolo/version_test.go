package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

// The package manager replaces an installed program only if the version of the new package is higher.
func TestPackageVersion_RisesWithEachCommit(t *testing.T) {
	t.Parallel()

	if _, err := exec.LookPath("dpkg"); err != nil {
		t.Skip("only dpkg can compare the versions of Debian packages; CI installs it")
	}

	script, err := filepath.Abs("../../deploy/package/version.sh")
	if err != nil {
		t.Fatal(err)
	}

	source := ReadFile(t, "version.go")
	dir := t.TempDir()
	runTool := func(name string, args ...string) string {
		t.Helper()
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %v: %v %s", name, args, err, out)
		}
		return strings.TrimSpace(string(out))
	}

	write := func(name string, text []byte) { WriteFile(t, filepath.Join(dir, name), text) }

	runTool("git", "init", "--quiet")
	runTool("git", "config", "user.name", "test")
	runTool("git", "config", "user.email", "test@localhost")
	write("cmd/tavolo/version.go", source)
	versions := []string{"0.1.0~dev", "0.1.0~dev.2301", "0.1.0~dev.99999+changed"} // of the packages before 1.0.0

	for _, text := range []string{"one", "two"} {
		write("file", []byte(text))
		runTool("git", "add", ".")
		runTool("git", "commit", "--quiet", "--message", text)
		versions = append(versions, runTool(script))
	}

	if got, want := runTool(script), version+"-2"; got != want {
		t.Errorf("version of the second commit = %s, want %s", got, want)
	}

	write("file", []byte("three"))
	versions = append(versions, runTool(script))
	for i := 1; i < len(versions); i++ {
		runTool("dpkg", "--compare-versions", versions[i], "gt", versions[i-1])
	}
}

func TestVersion_IsTheSameInProgramAndDocuments(t *testing.T) {
	t.Parallel()

	ExpectCommand(t, 0, " "+version, "version")
	ExpectTexts(t, "the changelog", string(ReadFile(t, "../../CHANGELOG.md")), "\n## "+version)
	ExpectTexts(t, "publiccode.yml", string(ReadFile(t, "../../publiccode.yml")), "\nsoftwareVersion: "+version+"\n")
}
