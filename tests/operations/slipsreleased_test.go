package operations

import (
	"fmt"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	. "tavolo/tests/systemtest"
)

// Each archive has two backups and a list of --forgotten that a released version wrote; never regenerate one. Two people
// wrote a text and added a photo. Ospite0005 was erased between the backups, and Ospite0008 after both.
func TestSlips_ReleasedBackupsAndListsRestore(t *testing.T) {
	t.Parallel()

	for age, version := range []string{"c8db4010", "c6e25ef3"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()

			o, dir := newOperation(t, 1), t.TempDir()
			Unpack(t, "testdata/backups-"+version+".tar.gz", dir)
			o.recordDir, o.keysDir = filepath.Join(dir, "record"), filepath.Join(dir, "keys")
			o.settings = append(o.settings, "TAVOLO_FORGOTTEN="+filepath.Join(dir, "forgotten"))
			names, err := backupstore.Read(o.recordDir).Names()
			if err != nil {
				t.Fatal(err)
			}

			o.hosts[0].expect(0, "Restored", o.replacement(savedBackup{name: names[age]})...)
			o.startServices()
			o.expectReleasedContent()
			o.backUp()
			o.judgeBackup(o.newestBackup())
		})
	}
}

func (o *operation) expectReleasedContent() {
	for _, kept := range []string{"Ospite0001", "parole0011", "foto0012"} {
		o.watchText(kept, getMeeting)
	}
	for _, erased := range []string{"parole0006", "foto0007", "parole0009", "foto0010"} {
		o.set(o.watchText(erased, getMeeting), "", outlastsRestore)
	}
	for _, erased := range []string{"Ospite0005", "Ospite0008"} {
		o.set(o.watchText(erased, getGroup), "", outlastsRestore)
	}

	for i, sum := range []string{"", "", "a4687099440d3a2a"} {
		o.watch(fmt.Sprint("photo ", i+1), sum, photoReader(uint32(i+1)))
	}
	o.check()
}
