package durability

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/testkit/diskfaults"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// The disk refuses writes during a meeting: one write or sync, or all of them for a while. The server may refuse
// requests, but every acknowledged one must hold, even after a power cut that follows. Once the disk accepts writes
// again, the program continues by itself, or has ended and can be started.

// recoveryTimeout is how long the program may take to recover: it reopens all stores after a pause that grows.
const recoveryTimeout = time.Minute

func (l *laboratory) refusedWriteTrial(seed uint64) trial {
	random := rand.New(rand.NewPCG(seed, 5))
	errno := []syscall.Errno{syscall.EIO, syscall.ENOSPC}[random.IntN(2)]
	kind := []diskfaults.Kind{diskfaults.Write, diskfaults.Sync, diskfaults.Make, diskfaults.Rename}[min(3, random.IntN(6)/2)]
	nth, persistent := int64(1+random.IntN(60)), random.IntN(3) == 0

	if kind == diskfaults.Make || kind == diskfaults.Rename {
		nth = 1 + nth%6
	}

	description := fmt.Sprintf("life %d, %v number %d refused: %v, from then on %v", seed, kind, nth, errno, persistent)
	return trial{description, func() (violations []string) {
		dir := filepath.Join(l.dir, fmt.Sprint("refusing-", l.folders.Add(1)))
		data := filepath.Join(dir, "data")
		defer os.RemoveAll(dir)

		if err := os.Mkdir(dir, 0o700); err != nil {
			return []string{err.Error()}
		}

		server, disk, err := l.serve(data, true, "--demo")
		if err != nil {
			return []string{beforeFault + " " + err.Error()}
		}
		defer server.kill()

		life := beginLife(disk, server.base, ReadTokenOrEmpty(data), seed)
		life.arrive(MinSecretVoters + 1)
		life.expectsRefusals = true
		operations := atomic.Int64{}

		disk.Refuse(func(o diskfaults.Op) syscall.Errno {
			if o.Kind != kind || strings.HasPrefix(filepath.Base(o.Path), datadir.ReserveFile) {
				return 0
			}
			if n := operations.Add(1); n == nth || persistent && n > nth {
				return errno
			}
			return 0
		})

		for range 3 {
			life.round()
		}

		life.holdVote(0, seed%2 == 0)
		disk.Refuse(nil)

		if !server.recovers(life) {
			violations = append(violations, fmt.Sprintf("%s no recovery after the disk accepts writes: %.2000s",
				timedOut, server.stderr))
		}

		server.kill()
		cut := diskfaults.Cut{At: disk.Now(), Keep: diskfaults.Keep(random.IntN(3)), Seed: seed}
		return append(violations, l.checkAfterCut(life, cut)...)
	}}
}

// The simulated disk saves a file's name with its content, as ext4 does, so no power cut would show a missing sync.
func TestNamesOfNewLogFilesAreSynced(t *testing.T) {
	t.Parallel()

	life, err := openLaboratory(t).sharedOrNewLife(*faultsSeed, 5)
	if err != nil {
		t.Fatal(err)
	}

	isSynced := map[string]bool{}
	for _, op := range life.disk.Ops() {
		switch {
		case op.Kind == diskfaults.Make && strings.Contains(op.Path, "/LOG_"+DSM+"/msgs/") && strings.HasSuffix(op.Path, ".blk"):
			isSynced[filepath.Dir(op.Path)] = false
		case op.Kind == diskfaults.Sync && filepath.Base(op.Path) == "msgs":
			isSynced[op.Path] = true
		}
	}
	if len(isSynced) == 0 || slices.Contains(slices.Collect(maps.Values(isSynced)), false) {
		t.Errorf("folders synced after their last new file = %v, want all", isSynced)
	}
}

// After a failed sync, the commit is only in the system's cache. Later commits must not be stored behind that hole.
func TestCommitsAfterFailedSyncSurvivePowerCut(t *testing.T) {
	t.Parallel()

	lab := openLaboratory(t)
	data := filepath.Join(lab.dir, "running", "data")
	if err := os.Mkdir(filepath.Dir(data), 0o700); err != nil {
		t.Fatal(err)
	}

	server, disk, err := lab.serve(data, true, "--demo")
	if err != nil {
		t.Fatal(err)
	}
	defer server.kill()

	life := beginLife(disk, server.base, ReadTokenOrEmpty(data), 1)
	life.expectsRefusals = true

	var refused atomic.Bool
	disk.Refuse(func(o diskfaults.Op) syscall.Errno {
		if o.Kind == diskfaults.Sync && strings.Contains(o.Path, "LOG_"+DSM+"/msgs/") && refused.CompareAndSwap(false, true) {
			return syscall.ENOSPC
		}
		return 0
	})

	severalPages := ClearText(strings.Repeat("parole ", 2000))
	life.send(life.operator, &commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":lungo", Title: severalPages})
	if !refused.Load() || !server.recovers(life) {
		t.Fatalf("sync refused: %v; want a refused sync and then a recovery: %.2000s", refused.Load(), server.stderr)
	}

	life.arrive(2)
	server.kill()

	for _, violation := range lab.checkAfterCut(life, diskfaults.Cut{At: disk.Now()}) {
		t.Errorf("after the power cut: %s; want every acknowledged request to hold", violation)
	}
}

// recovers waits until the server records something again, or the program has ended. It returns false on a timeout.
func (s *labServer) recovers(life *life) bool {
	for end := time.Now().Add(recoveryTimeout); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		propose := &commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":" + NewID(), Title: ClearText("Di nuovo")}
		if _, ok := Call(life.operator, life.base, propose, &commandv1.Receipt{}); ok {
			invitation := &apiv1.InvitationMade{}
			if _, ok := Call(life.operator, life.base, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari},
				invitation); ok {
				return true
			}
		}
		if stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.cmd.Process.Pid)); err != nil ||
			strings.Contains(string(stat), ") Z ") {
			return true
		}
	}

	return false
}
