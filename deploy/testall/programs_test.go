package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// standIns replace the programs that test-programs.sh calls. They record what it asks of the system.
var standIns = map[string]string{
	"id":        `echo 0`,
	"node":      `test -e "$BIN/chromium-headless-shell"`,
	"systemctl": `test "$1" = stop || echo "$2 $3" >>"$BIN/log"`,
	"apt-get": `test "$1" = install || exit 0
		shift 4
		"$SERVICE_POLICY" 2>/dev/null || test $? != 101 || echo "starts are forbidden" >>"$BIN/log"
		echo "install $*" >>"$BIN/log"
		for name; do : >"$BIN/$name"; chmod 755 "$BIN/$name"; done`,
	"haproxy": "", "python3": "", "curl": "", "jq": "", "dpkg": "",
}

func TestTestPrograms_LeaveNoServiceBehind(t *testing.T) {
	// Not parallel: a process that another test forks would keep the stand-ins open for writing.
	script, err := os.ReadFile("../test-programs.sh")
	if err != nil {
		t.Fatal(err)
	}
	withoutRealProxies := strings.Replace(string(script), "$PATH:/usr/sbin", "$PATH", 1)

	for needs, want := range map[string]string{
		"browser": "install chromium-headless-shell\n",
		"all":     "starts are forbidden\ninstall chromium-headless-shell chromium caddy nginx\ndisable caddy\ndisable nginx\n",
	} {
		bin := createStandIns(t)
		policy := filepath.Join(bin, "policy")
		install := exec.Command("sh", "-c", withoutRealProxies, "test-programs.sh", needs)
		install.Env = []string{"PATH=" + bin, "BIN=" + bin, "SERVICE_POLICY=" + policy}
		if output, err := install.CombinedOutput(); err != nil {
			t.Fatalf("test-programs.sh %s: %v\n%s", needs, err, output)
		}

		if got, _ := os.ReadFile(filepath.Join(bin, "log")); string(got) != want {
			t.Errorf("test-programs.sh %s did %q, want %q", needs, got, want)
		}
		if _, err := os.Stat(policy); err == nil {
			t.Errorf("test-programs.sh %s left its policy, so no later package could start a service", needs)
		}
	}
}

func createStandIns(t *testing.T) string {
	t.Helper()

	bin := t.TempDir()
	for name, script := range standIns {
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	for _, name := range []string{"sh", "env", "chmod", "rm", "dirname"} {
		program, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(program, filepath.Join(bin, name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	return bin
}
