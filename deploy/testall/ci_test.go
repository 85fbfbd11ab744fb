package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestCIRunsTestsAndChecksAfterAnyFailure(t *testing.T) {
	// Not parallel: a process that another test forks would keep the script open for writing, and so from running.

	// A script stands in for go, which is called as `go tool -modfile=… task NAME`.
	folder := t.TempDir()
	standIn := "#!/bin/sh\n" + `echo "ran $4"; case " $FAILING " in *" $4 "*) exit 1; esac`
	if err := os.WriteFile(filepath.Join(folder, "go"), []byte(standIn), 0o700); err != nil {
		t.Fatal(err)
	}

	for _, failing := range []string{"", "build", "test", "test-system", "race", "check", "test check"} {
		ci := exec.Command("../../.ci/run")
		ci.Env = append(os.Environ(), "PATH="+folder+":"+os.Getenv("PATH"), "FAILING="+failing)
		output, err := ci.CombinedOutput()

		want := "ran build\nran test\nran test-system\nran race\nran check\n"
		if failing != "" {
			want += "failed tasks: " + failing + "\n"
		}
		if string(output) != want || (err != nil) != (failing != "") {
			t.Errorf("with %q failing, .ci/run wrote %q and ended with %v, want %q", failing, output, err, want)
		}
	}
}

// A check is a task whose description begins with "Refuse".
func TestCheckTaskNamesEveryCheck(t *testing.T) {
	t.Parallel()
	taskfile, err := os.ReadFile("../../Taskfile.yml")
	if err != nil {
		t.Fatal(err)
	}

	var named, checks []string
	if list := regexp.MustCompile(`\n  check:\n(?:    .*\n)*?.*TESTALL}} each (.*)"`).FindSubmatch(taskfile); list != nil {
		named = strings.Fields(string(list[1]))
	}
	for _, task := range regexp.MustCompile(`\n  (\S+):\n    desc: Refuse `).FindAllSubmatch(taskfile, -1) {
		checks = append(checks, string(task[1]))
	}

	slices.Sort(named)
	slices.Sort(checks)
	if len(checks) == 0 || !slices.Equal(named, checks) {
		t.Errorf("task check runs %v, want %v", named, checks)
	}
}
