package operations

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/testkit/diskfaults"
	. "tavolo/tests/systemtest"
)

// Damaged bytes, and kills during an erasure. Both happen on one machine.

// stores has the file or the folder of each store below the data folder.
var stores = map[string]string{
	"keys":        datadir.KeysPart,
	"master key":  datadir.KEKFile,
	"accounts":    datadir.AccountsPart,
	"erasures":    datadir.KeysFolder + "/forgotten",
	"feeds":       datadir.FeedsPart,
	"releases":    datadir.ReleasesPart,
	"files":       datadir.FilesFolder,
	"log":         datadir.LogFolder,
	"checkpoints": datadir.CheckpointsFolder,
}

func TestSlips_DamagedByteInEachStore(t *testing.T) {
	inLongRun(t, storeNames(), func(t *testing.T, store string) { beginOperation(t, *slipsSeed).damageStore(store) })
}

func TestSlips_KillAtEachStepOfErasure(t *testing.T) {
	inLongRun(t, kindNames(), func(t *testing.T, kind string) {
		for step, wasKilled := 1, true; wasKilled; step++ {
			wasKilled = false
			t.Run(fmt.Sprint("step ", step), func(t *testing.T) { wasKilled = beginOperation(t, 1).killDuringErasure(kind, step) })
		}
	})
}

func inLongRun(t *testing.T, variants []string, test func(t *testing.T, variant string)) {
	if *slipsDuration == 0 || *slipsActs != "" {
		t.Skip("task slips runs it")
	}

	for _, variant := range variants {
		t.Run(variant, func(t *testing.T) {
			t.Parallel()
			test(t, variant)
		})
	}
}

func storeNames() []string { return slices.Sorted(maps.Keys(stores)) }

// flipBit changes one of the bytes below path that are not zero, because most of the others are free space.
func (o *operation) flipBit(path string) {
	type position struct {
		file   string
		offset int
	}
	var chosen position
	var candidates int
	ForEachFile(o.t, path, func(file string, content []byte) {
		for offset, b := range content {
			if b == 0 {
				continue
			}
			if candidates++; o.random.IntN(candidates) == 0 {
				chosen = position{file, offset}
			}
		}
	})
	if candidates == 0 {
		o.t.Fatalf("%s has nothing to damage", path)
	}

	content := ReadFile(o.t, chosen.file)
	content[chosen.offset] ^= 1 << o.random.IntN(8)
	WriteFile(o.t, chosen.file, content)
	o.t.Logf("flipped a bit of byte %d in %s", chosen.offset, chosen.file)
}

func (o *operation) moveToOneMachine() {
	if len(o.hosts) > 1 {
		o.backUp()
		o.restoreBackup(o.newestBackup(), false)
	}
}

func (o *operation) damageStore(store string) {
	o.moveToOneMachine()
	o.add("photo erased")
	erased := o.add("paragraph erased")
	o.backUp()
	o.erase(erased)

	o.loseOvernight(func(data string) { o.flipBit(filepath.Join(data, stores[store])) }, "--keep", "1")
}

// loseOvernight harms the data folder between two backups, and then restores the newest backup that passed. The start
// and the second backup may refuse. If they do not, that backup must be whole.
func (o *operation) loseOvernight(harm func(data string), backupFlags ...string) {
	o.backUp()
	only := o.hosts[0]
	only.front.stop()
	harm(only.front.data)

	only.front.start()
	Until(o.t, "Tavolo starts or refuses", func() bool { return only.front.output.Has(readyText) || only.front.hasEnded() })
	status, printed := only.run(o.nightlyJob(backupFlags...)...)
	o.t.Logf("the start was refused: %t; the backup ended with %d: %s", only.front.hasEnded(), status, printed)
	if status == 0 {
		o.noteBackup(printed)
	}

	o.restoreBackup(o.newestBackup(), false)
	o.backUp()
}

// killDuringErasure kills Tavolo before the given step of an erasure, counted from 1. A step is a sync, a renaming or a
// removal in the data folder. If the erasure has fewer steps, the kill follows its end, and the result is false.
//
// The machine may then be lost, or start again. Either way the erasure is whole or has not happened, and it has happened
// if its request was confirmed.
func (o *operation) killDuringErasure(kind string, step int) (wasKilled bool) {
	o.moveToOneMachine()
	e, only := o.add(kind), o.hosts[0].front
	o.backUp()
	only.stop()

	disk := only.startWatched()
	var steps atomic.Int64
	disk.Refuse(func(op diskfaults.Op) syscall.Errno {
		isStep := op.Kind == diskfaults.Sync || op.Kind == diskfaults.Rename || op.Kind == diskfaults.Remove
		if isStep && !strings.HasPrefix(op.Path, "views") && steps.Add(1) == int64(step) {
			o.t.Logf("killed before %s", op)
			_ = only.cmd.Process.Kill()
		}
		if steps.Load() >= int64(step) {
			return syscall.EIO
		}
		return 0
	})

	_, unconfirmed := e.erase()
	Until(o.t, "the erasure ends", func() bool { return steps.Load() >= int64(step) || only.output.Has(e.loggedAtEnd) })
	only.signal(syscall.SIGKILL)
	wasKilled = steps.Load() >= int64(step)
	if unconfirmed != nil && !wasKilled {
		o.t.Fatal(unconfirmed)
	}

	before := o.snapshot()
	if unconfirmed == nil {
		o.noteErasure(e, outlastsRestore)
	} else {
		o.noteErasure(e, mayOutlastRestore)
	}
	o.judgeBackup(o.newestBackup())

	only.start().await(readyText)
	o.compare("after the kill", o.afterRestore(before, before))
	_, _ = e.erase() // refused if the erasure has gone on by itself
	o.noteErasure(e, outlastsRestore)
	o.check()
	o.judgeBackup(o.newestBackup())

	return wasKilled
}

// startWatched starts the unit on a disk that can refuse its operations, and waits until it is ready.
func (u *unit) startWatched() (disk *diskfaults.Disk) {
	t := u.host.t
	cmd := HelperProgram(t, "watched", append([]string{u.host.program}, u.args...)...)
	u.launch(cmd, func() (err error) {
		if disk, err = diskfaults.Run(cmd, u.data); errors.Is(err, diskfaults.ErrNowhere) {
			t.Skip(err)
		}
		return err
	}).await(readyText)
	return disk
}
