package operations

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/testkit/longrun"
	. "tavolo/tests/systemtest"
)

// knownLosses are the sequences after which a released version lost content, or brought erased content back.
var knownLosses = map[string]func(*operation){
	"texts and a photo erased after the backup": func(o *operation) {
		o.useSecondList()
		o.eraseAfterBackup("paragraph erased", "contribution erased", "photo erased")
	},
	"wishes changed after the backup": func(o *operation) {
		o.useSecondList()
		o.eraseAfterBackup("erasure requested", "request cancelled")
	},
	"stopped during an erasure": func(o *operation) {
		o.useSecondList()
		leaver := o.add("person erased")
		o.backUp()
		o.repeat(leaver.erase)
		o.noteErasure(leaver, outlastsRestore)
		o.hosts[0].front.signal(syscall.SIGKILL)
		o.restoreBackup(o.newestBackup(), false)
	},
	"new machine without the second list": func(o *operation) {
		o.useSecondList()
		o.settings = o.settings[:len(o.settings)-1]
		o.eraseAfterBackup("person erased")
	},
	"backups moved to other disks": (*operation).moveBackups,
	"damaged key in the newest backup": func(o *operation) {
		o.add("paragraph erased")
		o.restoreBackupBefore(o.damageNewestKey)
	},
	"accounts lost before the newest backup": func(o *operation) {
		o.hosts[0].settings = append(o.hosts[0].settings, "TAVOLO_ACCEPT_LOST_ACCOUNTS=true")
		o.restoreBackupBefore(func(data string) { o.remove(filepath.Join(data, datadir.AccountsPart)) })
	},
	"note corrected after the chosen backup": func(o *operation) {
		kept, erased := o.add("paragraph erased"), o.add("paragraph erased")
		o.backUp()
		kept.correct()
		erased.correct()
		o.erase(erased)
		o.backUp()
		o.restoreBackup(o.backups[0], false)
	},
	"photos lost or damaged": func(o *operation) {
		o.damageStore("files")
		o.loseOvernight(func(data string) {
			ForEachFile(o.t, filepath.Join(data, datadir.FilesFolder), func(path string, _ []byte) { o.remove(path) })
		}, "--keep", "1")
	},
	"follower gone after the backup":           func(o *operation) { o.eraseAfterBackup("follower gone") },
	"restore after a snapshot was rolled back": (*operation).rollBackSnapshot,
}

// partsOfEveryErasure are the known losses whose steps TestSlips_EveryErasureOutlastsRestore takes too.
var partsOfEveryErasure = []string{
	"texts and a photo erased after the backup", "wishes changed after the backup", "new machine without the second list",
	"note corrected after the chosen backup", "follower gone after the backup",
}

func TestSlips_KnownLossesStayRepaired(t *testing.T) {
	t.Parallel()

	triesAll := *slipsDuration > 0 || *slipsProgram != "" || longrun.Enabled()
	for name, sequence := range knownLosses {
		if !triesAll && slices.Contains(partsOfEveryErasure, name) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sequence(beginOperation(t, 1))
		})
	}
}

func TestSlips_EveryErasureOutlastsRestore(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	for _, kind := range kindNames() {
		o.add(kind)
	}
	o.backUp()

	for _, e := range o.erasables {
		if e.correct != nil {
			e.correct()
		}
	}
	o.backUp()
	o.judgeBackup(o.backups[0])

	o.erase(o.erasables...)
	o.judgeBackup(o.backups[1])
	o.restoreBackup(o.backups[0], false)

	// The list must not repeat an erasure that was taken back before the backup.
	for _, e := range o.erasables {
		if e.undo != nil {
			e.undo()
		}
	}
	o.backUp()
	o.judgeBackup(o.newestBackup())
}

// useSecondList restarts the only machine with the setting of earlier versions, which new machines then get too.
func (o *operation) useSecondList() {
	o.settings = append(o.settings, "TAVOLO_FORGOTTEN="+filepath.Join(o.t.TempDir(), "forgotten"))
	o.hosts[0].front.stop()
	o.startServices()
}

func (o *operation) eraseAfterBackup(kinds ...string) {
	for _, kind := range kinds {
		o.add(kind)
	}
	o.backUp()
	o.erase(o.erasables...)
	o.restoreBackup(o.newestBackup(), false)
}

func (o *operation) remove(path string) {
	if err := os.RemoveAll(path); err != nil {
		o.t.Fatal(err)
	}
}

// restoreBackupBefore restores the backup from before a harm, although one more backup has run.
func (o *operation) restoreBackupBefore(harm func(data string)) {
	o.backUp()
	only := o.hosts[0]
	only.front.stop()
	harm(only.front.data)
	only.front.start().await(readyText)
	_, _ = only.run(o.nightlyJob()...)

	o.restoreBackup(o.newestBackup(), false)
}

func (o *operation) damageNewestKey(data string) {
	db, err := sqlite.Open(filepath.Join(data, datadir.KeysPart), sqlite.Options{Durable: true})
	if err != nil {
		o.t.Fatal(err)
	}
	var key []byte
	err = db.Read().QueryRow(`SELECT wrapped_dek FROM key WHERE wrapped_dek NOT NULL ORDER BY rowid DESC`).Scan(&key)
	if err = errors.Join(err, db.Close()); err != nil {
		o.t.Fatal(err)
	}

	damaged, path := slices.Clone(key), filepath.Join(data, datadir.KeysPart)
	damaged[len(key)/2] ^= 1
	WriteFile(o.t, path, bytes.ReplaceAll(ReadFile(o.t, path), key, damaged))
}

// moveBackups names two new folders. The old keys can still decrypt what is erased later, so the checks stay red until
// the operator has emptied their folder.
func (o *operation) moveBackups() {
	o.ensureBackup()
	oldRecord, oldKeys := o.recordDir, o.keysDir
	o.recordDir, o.keysDir, o.backups = o.t.TempDir(), o.t.TempDir(), nil
	o.backUp()

	namesOldKeys := func() bool { return strings.Contains(fmt.Sprint(o.redChecks()), oldKeys) }
	if !namesOldKeys() {
		o.t.Errorf("the checks report %q, want the former folder of the keys", o.redChecks())
	}

	o.remove(oldRecord)
	o.remove(oldKeys)
	if err := errors.Join(os.Mkdir(oldRecord, 0o700), os.Mkdir(oldKeys, 0o700)); err != nil {
		o.t.Fatal(err)
	}
	if namesOldKeys() {
		o.t.Errorf("the checks report %q, want nothing about the emptied folder", o.redChecks())
	}
}

// rollBackSnapshot leaves nothing on the machine that shows the lost decision. The subscriber checks the ids.
func (o *operation) rollBackSnapshot() {
	o.backUp()
	only := o.hosts[0]
	snapshot := only.front.clone()
	lost, next := Orari+":"+NewID()+":voto", Orari+":"+NewID()+":voto"
	o.decide(lost)
	o.subscriber.await(lost, 1)

	only.front.stop()
	o.remove(only.front.data)
	if err := os.Mkdir(only.front.data, 0o700); err != nil {
		o.t.Fatal(err)
	}
	o.rename(filepath.Join(snapshot.data, datadir.CheckpointsFolder), filepath.Join(only.front.data, datadir.CheckpointsFolder))
	only.expect(0, "Restored", o.replacement(o.newestBackup())...)
	o.startServices()

	o.decide(next)
	Until(o.t, "the webhook has the next decision", func() bool { return o.subscriber.count(next) > 0 || o.t.Failed() })
}
