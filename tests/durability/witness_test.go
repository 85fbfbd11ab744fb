package durability

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// Two departments, each with its own Tavolo, exchange a file. The administrator of the first one restores an older
// copy, so that an item disappears.
func TestWitness_DetectsRolledBackRecord(t *testing.T) {
	t.Parallel()

	launch, dir := NewLauncher(t), t.TempDir()
	theirDir, witnessDir, older, file := filepath.Join(dir, "theirs"), filepath.Join(dir, "ours"), filepath.Join(dir,
		"older"), filepath.Join(dir, "stick.zip")

	writeWitnessFile := func(r *ServerProcess) {
		t.Helper()
		ExpectCommand(t, 0, "what your record is now", "witness", "write", file, "--server", r.URL, "--data", r.Data)
	}

	keep := []string{"witness", "keep", file, "--data", witnessDir}

	launch.Start(theirDir, "--demo").Stop()
	launch.MustRun("cp", "-a", theirDir, older)
	ExpectCommand(t, terminal.ExitRefused, "there is nothing in", keep...)

	if err := os.Mkdir(witnessDir, 0o700); err != nil {
		t.Fatal(err)
	}

	ExpectCommand(t, terminal.ExitRefused, "cannot be read", keep...)
	server := launch.Start(theirDir)
	writeWitnessFile(server)
	ExpectCommand(t, 0, "dsm-esempio: continues what you had", keep...)
	ExpectCommand(t, 0, "dsm-esempio: nothing new since", keep...)
	server.Propose("orto")
	writeWitnessFile(server)
	ExpectCommand(t, 0, "dsm-esempio: continues what you had", keep...)
	server.Stop()

	launch.MustRun("rm", "-r", filepath.Join(older, datadir.CheckpointsFolder))
	server = launch.Start(older)
	server.Propose("parcheggio")
	writeWitnessFile(server)
	server.Stop()
	ExpectCommand(t, terminal.ExitRefused, "ATTENTION: the record of dsm-esempio is not what it was", keep...)
	ExpectCommand(t, 0, "a later record does not continue it", "witness", "list", "--data", witnessDir)

	files, err := filepath.Glob(filepath.Join(witnessDir, datadir.WitnessFolder, "*", "dsm-esempio*"))
	if err != nil || len(files) != 2 { // .other.txt and .txt: together they prove the change
		t.Fatalf("files of the witness = %v, %v; want 2", files, err)
	}

	ExpectCommand(t, terminal.ExitRefused, "history/restored", "verify", files[0], "--earlier", files[1])
	witness := launch.Start(witnessDir)
	witness.ExpectPage("/status", "The record of another department is not what it was")

	ExpectCommand(t, 0, "dsm-esempio: continues", append(keep, "--after-restore")...)
	witness.ExpectPage("/status", "are intact")

	witness.Stop()
}
