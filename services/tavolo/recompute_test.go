package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// examples/recompute.py shares no code with Tavolo.
func TestExportedFiguresAreRecomputedByAScript(t *testing.T) {
	t.Parallel()

	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed here (Debian: apt-get install python3)")
	}

	script, err := filepath.Abs("../../examples/recompute.py")
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	runProgram(t, "generate", "--data", data, "--departments", "12", "--decisions", "240", "--seed", "7")

	for _, table := range []string{"roles", "departments", "table3"} {
		runProgram(t, "export", "--data", data, "--format", "csv", "--table", table, "--out",
			filepath.Join(dir, table+".csv"))
	}

	recompute := func() (string, error) {
		cmd := exec.Command(python, script)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	if out, err := recompute(); err != nil || !strings.Contains(out, "10 figures recomputed, 0 differ") {
		t.Fatalf("recompute.py = %v, %s; want 10 figures, of which none differs", err, out)
	}

	// The script must notice a single changed role.
	roles := filepath.Join(dir, "roles.csv")
	changed := strings.Replace(string(readFile(t, roles)), "users:strict,none", "users:strict,decisive", 1)
	writeFile(t, roles, []byte(changed))
	if out, err := recompute(); err == nil {
		t.Errorf("nothing differs after a role was changed:\n%s", out)
	}
}
