package durability

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/testkit/diskfaults"
	"tavolo/pkg/testkit/longrun"
)

// The kinds of disk faults, how often the fault laboratory causes each of them, and the results. The usual tests make
// a small selection, the same each time. `task faults` continues with new lives (life_test.go) for as long as
// requested, and writes its figures to docs/reliability.md.

var (
	faultsDuration = flag.Duration("faults", 0,
		"how long the fault laboratory goes on with new lives; 0: a small fixed choice")
	faultsSeed   = flag.Uint64("faults-seed", 1, "the first life of the fault laboratory; the next ones follow")
	faultsReport = flag.String("faults-report", "", "file whose table is written anew")
)

// trial is one fault of a disk and its check.
type trial struct {
	description string // describes the fault well enough to repeat it
	run         func() (violations []string)
}

// faultKind makes trials from a recorded life.
type faultKind struct {
	name string
	// fixedTrials is the number of trials with EVERY_CHECK, of which the usual tests make a third. trialsPerLife is the
	// number in `task faults`.
	fixedTrials, trialsPerLife int
	trials                     func(l *laboratory, seed uint64, n int) ([]trial, error)
}

var faultKinds = []faultKind{
	{"power cut", 40, 60, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		life, err := l.sharedOrNewLife(seed, 5)
		if err != nil {
			return nil, err
		}

		random, moments := rand.New(rand.NewPCG(seed, 1)), life.acknowledgements()
		var trials []trial
		for i := range n {
			cut := diskfaults.Cut{At: moments[random.IntN(len(moments))], Keep: diskfaults.Keep(i % 2), Seed: uint64(i)}
			if i%4 == 3 { // also at moments that do not follow an acknowledgement
				cut.At = random.IntN(life.disk.Now() + 1)
			}
			trials = append(trials, l.cutTrial(life, cut))
		}

		return trials, nil
	}},
	{"kill", 20, 60, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		life, err := l.sharedOrNewLife(seed+1, 5)
		if err != nil {
			return nil, err
		}
		random := rand.New(rand.NewPCG(seed, 2))
		var trials []trial
		for range n {
			trials = append(trials, l.cutTrial(life, diskfaults.Cut{At: random.IntN(life.disk.Now() + 1), Keep: diskfaults.All}))
		}
		return trials, nil
	}},
	{"power cut while starting after a power cut", 20, 40, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		first, err := l.sharedOrNewLife(seed+2, 3)
		if err != nil {
			return nil, err
		}

		random, moments := rand.New(rand.NewPCG(seed, 3)), first.acknowledgements()
		var trials []trial
		for len(trials) < n {
			cut := diskfaults.Cut{At: moments[random.IntN(len(moments))], Keep: diskfaults.Some, Seed: random.Uint64()}
			second, err := l.recordRestart(first, cut)
			if err != nil {
				return nil, fmt.Errorf("%v: %w", cut, err)
			}
			for range min(n, 10) {
				trials = append(trials, l.cutTrial(second, diskfaults.Cut{
					At: random.IntN(second.disk.Now() + 1), Keep: diskfaults.Keep(random.IntN(3)), Seed: random.Uint64(),
				}))
			}
		}

		return trials, nil
	}},
	{"refused write or sync", 8, 20, func(l *laboratory, seed uint64, n int) (trials []trial, _ error) {
		for i := range n {
			trials = append(trials, l.refusedWriteTrial(seed<<20+uint64(i)))
		}
		return trials, nil
	}},
	{"flipped bit", 30, 60, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		killed, err := l.sharedOrNewLife(seed+3, 4)
		if err != nil {
			return nil, err
		}

		stopped, err := l.recordLife(seed+3, 4, true)
		if err != nil {
			return nil, err
		}

		var trials []trial
		for i := range n {
			trials = append(trials, l.bitFlipTrial([]*life{killed, stopped}[i%2], seed<<20+uint64(i)))
		}

		return trials, nil
	}},
}

func (l *laboratory) cutTrial(life *life, c diskfaults.Cut) trial {
	return trial{c.String(), func() []string { return l.checkAfterCut(life, c) }}
}

// bitFlipTrial flips one bit in the files that a kill leaves. The start must be refused with an error code, or nothing
// may be missing.
func (l *laboratory) bitFlipTrial(life *life, seed uint64) trial {
	return trial{fmt.Sprint("bit ", seed), func() (violations []string) {
		dir := filepath.Join(l.dir, fmt.Sprint("bit-", l.folders.Add(1)))
		defer os.RemoveAll(dir)

		cut := diskfaults.Cut{At: life.disk.Now(), Keep: diskfaults.All, Seed: seed}
		if err := errors.Join(os.Mkdir(dir, 0o700), life.disk.Leave(cut, dir, isReserve)); err != nil {
			return []string{err.Error()}
		}

		position, err := flipBit(dir, seed)
		if err != nil {
			return []string{err.Error()}
		}

		data := filepath.Join(dir, "data")
		server, _, err := l.serve(data, false)
		if err != nil {
			if !namesDamage(err.Error()) {
				violations = append(violations, position+": "+err.Error())
			}
			return violations
		}

		found := l.findViolations(life, cut, server, data)
		server.kill()
		if len(found) == 1 && reportsDamagedKey(position, server.stderr.String()) {
			return nil
		}

		for _, violation := range found {
			violations = append(violations, position+": "+violation)
		}

		return violations
	}}
}

// reportsDamagedKey reports whether the bit was in the key store, and the program's log names the key that it hit.
// Only the one text of that key may then be unreadable (docs/reliability.md).
func reportsDamagedKey(position, log string) bool {
	return strings.Contains(position, "keys.db") && strings.Contains(log, "failed to decrypt texts")
}

// namesDamage reports whether the program named the damage with a documented error code.
func namesDamage(message string) bool {
	_, words, ok := strings.Cut(message, "tavolo: ")
	for _, code := range []string{"folder/", "sqlite/", "people/", "feeds/"} {
		ok = ok && !strings.Contains(words, "panic")
		if ok && strings.Contains(words, "("+code) {
			return true
		}
	}

	return false
}

// flipBit changes one bit in one file below a folder, selected by the seed, and returns its position.
func flipBit(dir string, seed uint64) (position string, err error) {
	var files []string
	err = filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		// A damaged token is simply refused.
		if err == nil && info.Size() > 0 && !strings.HasSuffix(path, "-shm") && e.Name() != datadir.OperatorTokenFile {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		return "", err
	}

	random := rand.New(rand.NewPCG(seed, 4))
	path := files[random.IntN(len(files))]
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}

	offset, bit := random.IntN(len(data)), random.IntN(8)
	data[offset] ^= 1 << bit
	relative, _ := filepath.Rel(dir, path)

	return fmt.Sprintf("%s, byte %d of %d, bit %d", relative, offset, len(data), bit), os.WriteFile(path, data, 0o600)
}

func (r *trialResults) runTrials(trials []trial) {
	const sideBySide = 6 // a start mostly waits
	var mu sync.Mutex
	var workers sync.WaitGroup
	next := atomic.Int64{}

	for range sideBySide {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(trials); i = int(next.Add(1)) - 1 {
				violations := trials[i].run()
				mu.Lock()
				r.add(trials[i].description, violations)
				mu.Unlock()
			}
		})
	}

	workers.Wait()
}

func TestAcknowledgedWritesSurviveDiskFaults(t *testing.T) {
	t.Parallel()

	lab := openLaboratory(t)
	var results []trialResults
	for _, kind := range faultKinds {
		t.Run(strings.ReplaceAll(kind.name, " ", "-"), func(t *testing.T) {
			began, r := time.Now(), trialResults{kind: kind.name}
			for seed := *faultsSeed; ; seed += uint64(len(faultKinds)) {
				n := longrun.Choose((kind.fixedTrials+2)/3, kind.fixedTrials)
				if *faultsDuration > 0 {
					n = kind.trialsPerLife
				}

				trials, err := kind.trials(lab, seed, n)
				if err != nil {
					t.Fatalf("life %d: %v", seed, err)
				}

				r.lives++
				before := len(r.violations)
				r.runTrials(trials)

				for _, w := range r.violations[before:] {
					t.Errorf("life %d, %s", seed, w)
				}

				if time.Since(began) > *faultsDuration/time.Duration(len(faultKinds)) {
					break
				}
			}

			results = append(results, r)
			t.Logf("%d lives, %d trials, %d losses, %d time-outs, %v", r.lives, r.trials, r.losses, r.timeouts,
				time.Since(began).Round(time.Second))
		})
	}

	var used syscall.Rusage
	// In the usual tests the time would include other tests.
	if err := syscall.Getrusage(syscall.RUSAGE_CHILDREN, &used); err == nil && *faultsDuration > 0 {
		t.Logf("processor time: %v", time.Duration(used.Utime.Nano()+used.Stime.Nano()).Round(time.Second))
	}

	if *faultsReport != "" {
		if err := writeFigures(*faultsReport, results, time.Now()); err != nil {
			t.Error(err)
		}
	}
}

// A laboratory that finds nothing proves nothing unless it finds planted faults. Here each store in turn never
// reaches the disk, as if the program forgot to sync it.
func TestFaultLaboratoryFindsUnsyncedStores(t *testing.T) {
	t.Parallel() // mostly waits for data that the server has lost
	lab := openLaboratory(t)
	life, err := lab.sharedOrNewLife(*faultsSeed, 3)
	if err != nil {
		t.Fatal(err)
	}

	var trials sync.WaitGroup
	for store, fact := range map[string]string{
		"/LOG/streams/": "parole", "/keys.db": "parole", "/.kek": "parole", "/keys/.signing": "parole",
		"/accounts.db":  " is in",
		"/BOX/streams/": "secret ballot", "/votes.db": "secret ballot", "/checkpoints/": "parole",
		"/." + datadir.OperatorTokenFile: "token",
	} {
		trials.Go(func() {
			cut := diskfaults.Cut{
				At: life.firstAcknowledgement(fact), Lies: func(path string) bool { return strings.Contains("/"+path, store) },
			}
			violations := lab.checkAfterCut(life, cut)
			if !slices.ContainsFunc(violations, isLoss) {
				t.Errorf("%s is never synced: got %q, want a loss", store, violations)
				return
			}
			t.Logf("%s: %.150s", store, violations[0])
		})
	}

	trials.Wait()
}
