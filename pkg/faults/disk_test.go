package faults_test

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/faults"
	"tavolo/pkg/sqlite"
)

// The tests run their own binary as the recorded program, with the name of one of these functions.
var programs = map[string]func(dir string) error{"files": files, "database": database}

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 4 && os.Args[1] == "launch":
		fmt.Println(faults.Launch([]string{os.Args[0], os.Args[2], os.Args[3]}))
		os.Exit(1)
	case len(os.Args) == 3 && programs[os.Args[1]] != nil:
		if err := programs[os.Args[1]](os.Args[2]); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		os.Exit(0)
	}

	os.Exit(m.Run())
}

// watched runs a program to its end and calls said with each output line.
func watched(t *testing.T, name string, refuse func(faults.Op) syscall.Errno, said func(d *faults.Disk, line string)) *faults.Disk {
	t.Helper()

	dir := t.TempDir()
	cmd := exec.Command(os.Args[0], "launch", name, dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	d, err := faults.Run(cmd, dir)
	if errors.Is(err, faults.ErrNowhere) {
		t.Skipf("no disk can be watched here: it takes Linux 5.19 or newer on amd64, and a container that allows seccomp (%v)", err)
	}

	if err != nil {
		t.Fatal(err)
	}

	d.Refuse(refuse)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		said(d, lines.Text())
	}

	_ = cmd.Wait() // the output already contains the error
	return d
}

// left returns the files that remain after a cut, with their content. Names of folders end with a slash.
func left(t *testing.T, d *faults.Disk, c faults.Cut) map[string]string {
	t.Helper()

	dir, all := t.TempDir(), map[string]string{}
	if err := d.Leave(c, dir, nil); err != nil {
		t.Fatal(err)
	}

	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		name, _ := filepath.Rel(dir, path)
		if e.IsDir() {
			all[name+"/"] = ""
			return err
		}
		data, err := os.ReadFile(path)
		all[name] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	return all
}

func failed(t *testing.T) func(*faults.Disk, string) {
	return func(_ *faults.Disk, line string) { t.Errorf("the program says %q", line) }
}

// After a cut, the disk contains at least what was synced and at most what was written.
func TestLeave_KeepsSyncedData(t *testing.T) {
	d := watched(t, "files", nil, failed(t))
	if err := d.Same(func(string) bool { return false }); err != nil {
		t.Fatalf("not everything was seen: %v", err)
	}

	end := d.Now()
	got := left(t, d, faults.Cut{At: end})

	want := map[string]string{"./": "", "a/": "", "a/b/": "", "a/lost": "", "a/b/safe": "synced", "a/old": "whole", "empty": "", "direct": strings.Repeat("x", 10_000)}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("with nothing kept:\n%s", diff)
	}

	got = left(t, d, faults.Cut{At: end, Keep: faults.All})
	want = map[string]string{"./": "", "a/": "", "a/c/": "", "a/lost": "never synced", "a/c/safe": "synced and more", "a/old": "whole", "empty": "not synced before it got its name",
		"second": strings.Repeat("x", 5_000), "last": "never synced"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("with all kept:\n%s", diff)
	}

	// A cut with the same seed always gives the same result; other seeds differ.
	seen := map[string]bool{}
	for seed := range uint64(40) {
		c := faults.Cut{At: end, Keep: faults.Some, Seed: seed}
		one, other := left(t, d, c), left(t, d, c)
		if diff := cmp.Diff(one, other); diff != "" {
			t.Fatalf("%v differs from itself:\n%s", c, diff)
		}
		seen[fmt.Sprint(one)] = true
	}

	if len(seen) < 10 {
		t.Errorf("40 seeds leave %d different disks", len(seen))
	}
}

// SQLite guarantees that commits with synchronous=FULL survive every cut. On a disk that only pretends to sync
// they do not.
func TestLeave_KeepsCommittedSQLiteRows(t *testing.T) {
	var at []int // position of the commit, by row
	d := watched(t, "database", nil, func(d *faults.Disk, _ string) { at = append(at, d.Now()) })

	// SQLite writes it through a memory map and recreates it after a cut
	shm := func(path string) bool { return strings.HasSuffix(path, "-shm") }
	if err := d.Same(shm); err != nil {
		t.Fatalf("not everything was seen: %v", err)
	}

	rows := func(c faults.Cut) int {
		dir := t.TempDir()
		if err := d.Leave(c, dir, shm); err != nil {
			t.Fatal(err)
		}

		db, err := sqlite.Open(filepath.Join(dir, "x.db"), sqlite.Options{Durable: true})
		if err != nil {
			return -1
		}
		defer db.Close()

		n := -1
		_ = db.Read().QueryRow("SELECT count(*) FROM t").Scan(&n)
		return n
	}

	lost := 0
	for n, cut := range at {
		for _, keep := range []faults.Keep{faults.Nothing, faults.Some, faults.All} {
			if got := rows(faults.Cut{At: cut, Keep: keep, Seed: uint64(n)}); got < n+1 {
				t.Errorf("row %d was committed, and after a cut with %v kept there are %d", n+1, keep, got)
			}
		}
		if rows(faults.Cut{At: cut, Lies: func(string) bool { return true }}) < n+1 {
			lost++
		}
	}

	if len(at) != 30 || lost < len(at) {
		t.Errorf("of %d cuts of a disk that lies %d lost something", len(at), lost)
	}
}

// A refused operation returns its error to the program.
func TestRefuse_ReturnsErrorToProgram(t *testing.T) {
	for _, c := range []struct {
		kind faults.Kind
		no   syscall.Errno
		says string
	}{{faults.Write, syscall.ENOSPC, "no space left on device"}, {faults.Sync, syscall.EIO, "input/output error"}, {faults.Make, syscall.EROFS, "read-only file system"}} {
		said := ""
		d := watched(t, "files", func(o faults.Op) syscall.Errno {
			if o.Kind == c.kind {
				return c.no
			}
			return 0
		}, func(_ *faults.Disk, line string) { said += line })

		if !strings.Contains(said, c.says) {
			t.Errorf("%v refused: the program says %q", c.kind, said)
		}
		if got := left(t, d, faults.Cut{At: d.Now()}); c.kind == faults.Sync && got["a/old"] == "whole" {
			t.Errorf("what was refused a sync outlasts a cut: %q", got)
		}
	}
}

func files(dir string) error {
	in := func(name string) string { return filepath.Join(dir, name) }
	write := func(name, text string, flags int, sync bool) error {
		f, err := os.OpenFile(in(name), os.O_CREATE|os.O_WRONLY|flags, 0o600)
		if err != nil {
			return err
		}
		_, err = f.WriteString(text)
		if sync {
			err = errors.Join(err, f.Sync())
		}
		return errors.Join(err, f.Close())
	}

	folder := func(name string) error {
		f, err := os.Open(in(name))
		if err != nil {
			return err
		}
		return errors.Join(f.Sync(), f.Close())
	}

	return errors.Join(
		os.MkdirAll(in("a/b"), 0o700),
		write("a/lost", "never synced", 0, false),
		write("a/b/safe", "synced", 0, true),
		write("a/b/safe", " and more", os.O_APPEND, false),
		write("a/old.new", "whole", 0, true),
		os.Rename(in("a/old.new"), in("a/old")),
		folder("a"),
		write("empty.new", "not synced before it got its name", 0, false),
		os.Rename(in("empty.new"), in("empty")),
		folder("."),
		write("direct", strings.Repeat("x", 10_000), syscall.O_SYNC, false),
		os.Truncate(in("direct"), 5_000), // never synced
		os.Link(in("direct"), in("second")),
		os.Remove(in("direct")),
		os.Rename(in("a/b"), in("a/c")),
		write("last", "never synced", 0, false),
	)
}

func database(dir string) error {
	db, err := sqlite.Open(filepath.Join(dir, "x.db"), sqlite.Options{Durable: true, Schema: "CREATE TABLE t (n INTEGER PRIMARY KEY, text TEXT)"})
	if err != nil {
		return err
	}

	for n := range 30 {
		err := db.Write(context.Background(), func(tx *sql.Tx) error {
			_, err := tx.Exec("INSERT INTO t VALUES (?, ?)", n, strings.Repeat("text ", 100*n))
			return err
		})
		if err != nil {
			return err
		}
		fmt.Println(n)
	}

	return db.Close()
}
