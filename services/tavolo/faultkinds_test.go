package main

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tavolo/pkg/datadir"
	"tavolo/pkg/faults"
)

// The kinds of disk faults, how often the fault laboratory causes each of them, and the results. The usual tests make
// a small selection, the same each time. `task faults` continues with new lives (life_test.go) for as long as
// requested, and writes its figures to docs/reliability.md.

var (
	faultsFor  = flag.Duration("faults", 0, "how long the fault laboratory goes on with new lives; 0: a small fixed choice")
	faultsSeed = flag.Uint64("faults-seed", 1, "the first life of the fault laboratory; the next ones follow")
	faultsTo   = flag.String("faults-report", "", "file whose table is written anew")
)

// trial is one fault of a disk and its check.
type trial struct {
	what string // describes the fault well enough to repeat it
	do   func() (wrong []string)
}

// faultKind makes trials from a recorded life.
type faultKind struct {
	name string
	// usual is the number of trials in the usual tests, more the number per life in `task faults`.
	usual, more int
	trials      func(l *laboratory, seed uint64, n int) ([]trial, error)
}

var faultKinds = []faultKind{
	{"power cut", 40, 60, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		life, err := l.recorded(seed, 5)
		if err != nil {
			return nil, err
		}

		draw, moments := rand.New(rand.NewPCG(seed, 1)), life.acknowledgements()
		var all []trial
		for i := range n {
			c := faults.Cut{At: moments[draw.IntN(len(moments))], Keep: faults.Keep(i % 2), Seed: uint64(i)}
			if i%4 == 3 { // also at moments that do not follow an acknowledgement
				c.At = draw.IntN(life.disk.Now() + 1)
			}
			all = append(all, l.cut(life, c))
		}

		return all, nil
	}},
	{"kill", 20, 60, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		life, err := l.recorded(seed+1, 5)
		if err != nil {
			return nil, err
		}
		draw := rand.New(rand.NewPCG(seed, 2))
		var all []trial
		for range n {
			all = append(all, l.cut(life, faults.Cut{At: draw.IntN(life.disk.Now() + 1), Keep: faults.All}))
		}
		return all, nil
	}},
	{"power cut while starting after a power cut", 20, 40, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		first, err := l.recorded(seed+2, 3)
		if err != nil {
			return nil, err
		}

		draw, moments := rand.New(rand.NewPCG(seed, 3)), first.acknowledgements()
		var all []trial
		for len(all) < n {
			c := faults.Cut{At: moments[draw.IntN(len(moments))], Keep: faults.Some, Seed: draw.Uint64()}
			second, err := l.again(first, c)
			if err != nil {
				return nil, fmt.Errorf("%v: %w", c, err)
			}
			for range min(n, 10) {
				all = append(all, l.cut(second, faults.Cut{At: draw.IntN(second.disk.Now() + 1), Keep: faults.Keep(draw.IntN(3)), Seed: draw.Uint64()}))
			}
		}

		return all, nil
	}},
	{"refused write or sync", 8, 20, func(l *laboratory, seed uint64, n int) (all []trial, _ error) {
		for i := range n {
			all = append(all, l.refusing(seed<<20+uint64(i)))
		}
		return all, nil
	}},
	{"flipped bit", 30, 60, func(l *laboratory, seed uint64, n int) ([]trial, error) {
		killed, err := l.recorded(seed+3, 4)
		if err != nil {
			return nil, err
		}

		stopped, err := l.record(seed+3, 4, true)
		if err != nil {
			return nil, err
		}

		var all []trial
		for i := range n {
			all = append(all, l.bit([]*life{killed, stopped}[i%2], seed<<20+uint64(i)))
		}

		return all, nil
	}},
}

func (l *laboratory) cut(life *life, c faults.Cut) trial {
	return trial{c.String(), func() []string { return l.after(life, c) }}
}

// bit flips one bit in the files that a kill leaves. The start must be refused with an error code, or nothing may be
// missing.
func (l *laboratory) bit(life *life, seed uint64) trial {
	return trial{fmt.Sprint("bit ", seed), func() (wrong []string) {
		dir := filepath.Join(l.dir, fmt.Sprint("bit-", l.n.Add(1)))
		defer os.RemoveAll(dir)

		c := faults.Cut{At: life.disk.Now(), Keep: faults.All, Seed: seed}
		if err := errors.Join(os.Mkdir(dir, 0o700), life.disk.Leave(c, dir, reserved)); err != nil {
			return []string{err.Error()}
		}

		where, err := flip(dir, seed)
		if err != nil {
			return []string{err.Error()}
		}

		data := filepath.Join(dir, "data")
		s, _, err := l.serveOn(data, false)
		if err != nil {
			if !namesDamage(err.Error()) {
				wrong = append(wrong, where+": "+err.Error())
			}
			return wrong
		}

		defer s.kill()

		for _, w := range l.wrongWith(life, c, s, data) {
			wrong = append(wrong, where+": "+w)
		}

		return wrong
	}}
}

// namesDamage reports whether the program named the damage with a documented error code.
func namesDamage(said string) bool {
	_, words, ok := strings.Cut(said, "tavolo: ")
	for _, code := range []string{"folder/", "sqlite/", "people/", "feeds/"} {
		ok = ok && !strings.Contains(words, "panic")
		if ok && strings.Contains(words, "("+code) {
			return true
		}
	}

	return false
}

// flip changes one bit in one file below a folder, selected by the seed, and returns its position.
func flip(dir string, seed uint64) (where string, err error) {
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

	draw := rand.New(rand.NewPCG(seed, 4))
	path := files[draw.IntN(len(files))]
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}

	at, bit := draw.IntN(len(data)), draw.IntN(8)
	data[at] ^= 1 << bit
	below, _ := filepath.Rel(dir, path)

	return fmt.Sprintf("%s, byte %d of %d, bit %d", below, at, len(data), bit), os.WriteFile(path, data, 0o600)
}

// result has the outcome of all trials of one kind.
type result struct {
	kind   string
	lives  int
	trials int
	wrong  []string
}

// try runs trials in parallel.
func (r *result) try(all []trial) {
	const sideBySide = 6 // a start mostly waits
	var mu sync.Mutex
	var workers sync.WaitGroup
	next := atomic.Int64{}

	for range sideBySide {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(all); i = int(next.Add(1)) - 1 {
				wrong := all[i].do()
				mu.Lock()
				if r.trials++; len(wrong) > 0 {
					r.wrong = append(r.wrong, all[i].what+":\n\t"+strings.Join(wrong, "\n\t"))
				}
				mu.Unlock()
			}
		})
	}

	workers.Wait()
}

func TestAcknowledgedWritesSurviveDiskFaults(t *testing.T) {
	t.Parallel()

	l := openLaboratory(t)
	var results []result
	for _, kind := range faultKinds {
		t.Run(strings.ReplaceAll(kind.name, " ", "-"), func(t *testing.T) {
			began, r := time.Now(), result{kind: kind.name}
			for seed := *faultsSeed; ; seed += uint64(len(faultKinds)) {
				n := kind.usual
				if *faultsFor > 0 {
					n = kind.more
				}

				all, err := kind.trials(l, seed, n)
				if err != nil {
					t.Fatalf("life %d: %v", seed, err)
				}

				r.lives++
				before := len(r.wrong)
				r.try(all)

				for _, w := range r.wrong[before:] {
					t.Errorf("life %d, %s", seed, w)
				}

				if time.Since(began) > *faultsFor/time.Duration(len(faultKinds)) {
					break
				}
			}

			results = append(results, r)
			t.Logf("%d lives, %d trials, %d violations, %v", r.lives, r.trials, len(r.wrong), time.Since(began).Round(time.Second))
		})
	}

	var used syscall.Rusage
	// In the usual tests the time would include other tests.
	if err := syscall.Getrusage(syscall.RUSAGE_CHILDREN, &used); err == nil && *faultsFor > 0 {
		t.Logf("processor time: %v", time.Duration(used.Utime.Nano()+used.Stime.Nano()).Round(time.Second))
	}

	if *faultsTo != "" {
		if err := writeFigures(*faultsTo, results, time.Now()); err != nil {
			t.Error(err)
		}
	}
}

// A laboratory that finds nothing proves nothing unless it finds planted faults. Here each store in turn never
// reaches the disk, as if the program forgot to sync it.
func TestFaultLaboratoryFindsUnsyncedStores(t *testing.T) {
	t.Parallel() // mostly waits for data that the server has lost
	l := openLaboratory(t)
	life, err := l.recorded(*faultsSeed, 3)
	if err != nil {
		t.Fatal(err)
	}

	var all sync.WaitGroup
	for store, told := range map[string]string{
		"/LOG/streams/": "parole", "/keys.db": "parole", "/.kek": "parole", "/keys/.signing": "parole", "/accounts.db": " is in",
		"/BOX/streams/": "secret ballot", "/votes.db": "secret ballot", "/checkpoints/": "parole",
		"/." + datadir.OperatorTokenFile: "token",
	} {
		all.Go(func() {
			c := faults.Cut{At: life.after(told), Lies: func(path string) bool { return strings.Contains("/"+path, store) }}
			wrong := l.after(life, c)
			if len(wrong) == 0 {
				t.Errorf("no violation is found although %s is never synced", store)
				return
			}
			t.Logf("%s: %.150s", store, wrong[0])
		})
	}

	all.Wait()
}

const figuresBegin, figuresEnd = "<!-- figures: task faults writes them -->\n", "<!-- end of figures -->\n"

// writeFigures replaces the table in a document. If none of n trials failed, at most 3 in n fail, with 95 %
// certainty.
func writeFigures(path string, results []result, day time.Time) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	before, rest, found := strings.Cut(string(text), figuresBegin)
	_, after, ends := strings.Cut(rest, figuresEnd)
	if !found || !ends {
		return fmt.Errorf("%s has no place for figures", path)
	}

	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s/%s, %d processors, lives from seed %d on:\n\n", day.Format(time.DateOnly), runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), *faultsSeed)
	b.WriteString("| fault | lives | trials | something was lost | so it happens at most |\n|---|---|---|---|---|\n")

	for _, r := range results {
		bound := "see above"
		if len(r.wrong) == 0 {
			bound = fmt.Sprintf("in %.2g of 100 cases", 300/float64(r.trials))
		}
		fmt.Fprintf(&b, "| %s | %d | %d | %d | %s |\n", r.kind, r.lives, r.trials, len(r.wrong), bound)
	}

	return os.WriteFile(path, []byte(before+figuresBegin+b.String()+figuresEnd+after), 0o644)
}
