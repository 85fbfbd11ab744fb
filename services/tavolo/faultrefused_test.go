package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"tavolo/pkg/datadir"
	"tavolo/pkg/faults"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// The disk refuses writes during a meeting: one write or sync, or all of them for a while. The server may refuse
// requests, but every acknowledged one must hold, even after a power cut that follows. Once the disk accepts writes
// again, the program continues by itself, or has ended and can be started.

// recoveryTimeout is how long the program may take to recover: it reopens all stores after a pause that grows.
const recoveryTimeout = time.Minute

func (l *laboratory) refusedWriteTrial(seed uint64) trial {
	random := rand.New(rand.NewPCG(seed, 5))
	errno := []syscall.Errno{syscall.EIO, syscall.ENOSPC}[random.IntN(2)]
	kind := []faults.Kind{faults.Write, faults.Sync, faults.Make, faults.Rename}[min(3, random.IntN(6)/2)]
	nth, persistent := int64(1+random.IntN(60)), random.IntN(3) == 0

	if kind == faults.Make || kind == faults.Rename {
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
			return []string{err.Error()}
		}
		defer server.kill()

		life := beginLife(disk, server.base, readTokenOrEmpty(data), seed)
		life.arrive(minSecretVoters + 1)
		life.expectsRefusals = true
		operations := atomic.Int64{}

		disk.Refuse(func(o faults.Op) syscall.Errno {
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
			violations = append(violations, fmt.Sprintf("no recovery within a minute after the disk accepts writes: %.2000s",
				server.stderr))
		}

		server.kill()
		cut := faults.Cut{At: disk.Now(), Keep: faults.Keep(random.IntN(3)), Seed: seed}
		return append(violations, l.checkAfterCut(life, cut)...)
	}}
}

// recovers waits until the server records something again, or the program has ended. It returns false on a timeout.
func (s *labServer) recovers(life *life) bool {
	for end := time.Now().Add(recoveryTimeout); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		propose := &commandv1.ProposeItem{Workspace: dsm, Item: orari + ":" + newID(), Title: clearText("Di nuovo")}
		if _, ok := call(life.operator, life.base, propose, &commandv1.Receipt{}); ok {
			invitation := &apiv1.InvitationMade{}
			if _, ok := call(life.operator, life.base, &apiv1.InviteRequest{Workspace: dsm, Initiative: orari},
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
