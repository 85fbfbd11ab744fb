package diskfaults_test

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

	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/testkit/diskfaults"
)

// The tests run their own binary as the recorded program, with the name of one of these functions.
var programs = map[string]func(dir string) error{"files": writeFiles, "database": writeDatabase}

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 4 && os.Args[1] == "launch":
		fmt.Println(diskfaults.Launch([]string{os.Args[0], os.Args[2], os.Args[3]}))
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

func recordProgram(
	t *testing.T, name string, refuse func(diskfaults.Op) syscall.Errno, onLine func(disk *diskfaults.Disk, line string),
) *diskfaults.Disk {
	t.Helper()

	dir := t.TempDir()
	cmd := exec.Command(os.Args[0], "launch", name, dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	disk, err := diskfaults.Run(cmd, dir)
	if errors.Is(err, diskfaults.ErrNowhere) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}

	disk.Refuse(refuse)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		onLine(disk, lines.Text())
	}

	_ = cmd.Wait() // the output already contains the error
	return disk
}

// filesAfterCut returns the files that remain after a cut, with their content. Names of folders end with a slash.
func filesAfterCut(t *testing.T, disk *diskfaults.Disk, c diskfaults.Cut) map[string]string {
	t.Helper()

	dir, files := t.TempDir(), map[string]string{}
	if err := disk.Leave(c, dir, nil); err != nil {
		t.Fatal(err)
	}

	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		name, _ := filepath.Rel(dir, path)
		if e.IsDir() {
			files[name+"/"] = ""
			return err
		}
		data, err := os.ReadFile(path)
		files[name] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	return files
}

func failOnOutput(t *testing.T) func(*diskfaults.Disk, string) {
	return func(_ *diskfaults.Disk, line string) { t.Errorf("program output = %q, want none", line) }
}

// After a cut, the disk contains at least what was synced and at most what was written.
func TestLeave_KeepsSyncedData(t *testing.T) {
	disk := recordProgram(t, "files", nil, failOnOutput(t))
	if err := disk.Same(func(string) bool { return false }); err != nil {
		t.Fatalf("recording is incomplete: %v", err)
	}

	end := disk.Now()
	got := filesAfterCut(t, disk, diskfaults.Cut{At: end})

	want := map[string]string{"./": "", "a/": "", "a/b/": "", "a/lost": "", "a/b/safe": "synced", "a/old": "whole",
		"empty": "", "direct": strings.Repeat("x", 10_000)}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files with nothing kept (-want +got):\n%s", diff)
	}

	got = filesAfterCut(t, disk, diskfaults.Cut{At: end, Keep: diskfaults.All})
	want = map[string]string{
		"./": "", "a/": "", "a/c/": "", "a/lost": "never synced", "a/c/safe": "synced and more", "a/old": "whole",
		"empty": "not synced before it got its name", "second": strings.Repeat("x", 5_000), "last": "never synced",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files with all kept (-want +got):\n%s", diff)
	}

	// A cut with the same seed always gives the same result; other seeds differ.
	seen := map[string]bool{}
	for seed := range uint64(40) {
		c := diskfaults.Cut{At: end, Keep: diskfaults.Some, Seed: seed}
		first, second := filesAfterCut(t, disk, c), filesAfterCut(t, disk, c)
		if diff := cmp.Diff(first, second); diff != "" {
			t.Fatalf("%v is not reproducible (-first +second):\n%s", c, diff)
		}
		seen[fmt.Sprint(first)] = true
	}

	if len(seen) < 10 {
		t.Errorf("40 seeds leave %d different disks, want at least 10", len(seen))
	}
}

// SQLite guarantees that commits with synchronous=FULL survive every cut. On a disk that only pretends to sync
// they do not.
func TestLeave_KeepsCommittedSQLiteRows(t *testing.T) {
	var commitPositions []int // position of the commit, by row
	disk := recordProgram(t, "database", nil, func(disk *diskfaults.Disk, _ string) {
		commitPositions = append(commitPositions, disk.Now())
	})

	// SQLite writes it through a memory map and recreates it after a cut
	shm := func(path string) bool { return strings.HasSuffix(path, "-shm") }
	if err := disk.Same(shm); err != nil {
		t.Fatalf("recording is incomplete: %v", err)
	}

	rows := func(c diskfaults.Cut) int {
		dir := t.TempDir()
		if err := disk.Leave(c, dir, shm); err != nil {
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
	for n, cut := range commitPositions {
		for _, keep := range []diskfaults.Keep{diskfaults.Nothing, diskfaults.Some, diskfaults.All} {
			if got := rows(diskfaults.Cut{At: cut, Keep: keep, Seed: uint64(n)}); got < n+1 {
				t.Errorf("rows after a cut with %v kept = %d, want at least the %d committed", keep, got, n+1)
			}
		}
		if rows(diskfaults.Cut{At: cut, Lies: func(string) bool { return true }}) < n+1 {
			lost++
		}
	}

	if len(commitPositions) != 30 || lost < len(commitPositions) {
		t.Errorf("a lying disk lost rows in %d of %d cuts, want 30 of 30", lost, len(commitPositions))
	}
}

// A refused operation returns its error to the program.
func TestRefuse_ReturnsErrorToProgram(t *testing.T) {
	for _, tc := range []struct {
		kind    diskfaults.Kind
		errno   syscall.Errno
		message string
	}{
		{diskfaults.Write, syscall.ENOSPC, "no space left on device"},
		{diskfaults.Sync, syscall.EIO, "input/output error"},
		{diskfaults.Make, syscall.EROFS, "read-only file system"},
	} {
		output := ""
		disk := recordProgram(t, "files", func(o diskfaults.Op) syscall.Errno {
			if o.Kind == tc.kind {
				return tc.errno
			}
			return 0
		}, func(_ *diskfaults.Disk, line string) { output += line })

		if !strings.Contains(output, tc.message) {
			t.Errorf("%v refused: program output = %q, want %q", tc.kind, output, tc.message)
		}
		if got := filesAfterCut(t, disk, diskfaults.Cut{At: disk.Now()}); tc.kind == diskfaults.Sync && got["a/old"] == "whole" {
			t.Errorf("files after a refused sync and a cut = %q, want the content of a/old lost", got)
		}
	}
}

func writeFiles(dir string) error {
	path := func(name string) string { return filepath.Join(dir, name) }
	write := func(name, text string, flags int, sync bool) error {
		f, err := os.OpenFile(path(name), os.O_CREATE|os.O_WRONLY|flags, 0o600)
		if err != nil {
			return err
		}
		_, err = f.WriteString(text)
		if sync {
			err = errors.Join(err, f.Sync())
		}
		return errors.Join(err, f.Close())
	}

	syncFolder := func(name string) error {
		f, err := os.Open(path(name))
		if err != nil {
			return err
		}
		return errors.Join(f.Sync(), f.Close())
	}

	return errors.Join(
		os.MkdirAll(path("a/b"), 0o700),
		write("a/lost", "never synced", 0, false),
		write("a/b/safe", "synced", 0, true),
		write("a/b/safe", " and more", os.O_APPEND, false),
		write("a/old.new", "whole", 0, true),
		os.Rename(path("a/old.new"), path("a/old")),
		syncFolder("a"),
		write("empty.new", "not synced before it got its name", 0, false),
		os.Rename(path("empty.new"), path("empty")),
		syncFolder("."),
		write("direct", strings.Repeat("x", 10_000), syscall.O_SYNC, false),
		os.Truncate(path("direct"), 5_000), // never synced
		os.Link(path("direct"), path("second")),
		os.Remove(path("direct")),
		os.Rename(path("a/b"), path("a/c")),
		write("last", "never synced", 0, false),
	)
}

func writeDatabase(dir string) error {
	const schema = "CREATE TABLE t (n INTEGER PRIMARY KEY, text TEXT)"
	db, err := sqlite.Open(filepath.Join(dir, "x.db"), sqlite.Options{Durable: true, Schema: schema})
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
