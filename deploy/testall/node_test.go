package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestNeedNode_RefusesOldVersionInOneSentence(t *testing.T) {
	// Not parallel: a process that another test forks would keep the stand-ins open for writing.
	sort, err := exec.LookPath("sort")
	if err != nil {
		t.Fatal(err)
	}

	for version, want := range map[string]string{
		"": "did not find", "v8.17.0": "found v8.17.0", "v20.19.0": "found v20.19.0", "v25.9.0": "found v25.9.0",
		"v26.0.0": "", "v28.1.0": "", "v100.0.0": "",
	} {
		bin := t.TempDir()
		if err := os.Symlink(sort, filepath.Join(bin, "sort")); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"node", "npm"} {
			if version == "" {
				break
			}
			if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\necho "+version), 0o700); err != nil {
				t.Fatal(err)
			}
		}

		check := exec.Command("../need-node.sh")
		check.Env = []string{"PATH=" + bin}
		output, err := check.CombinedOutput()

		isRefused := err != nil && strings.Count(string(output), "\n") == 1
		if isRefused != (want != "") || !strings.Contains(string(output), want) {
			t.Errorf("with node %q: %v, %q; want %q", version, err, output, want)
		}
	}
}
