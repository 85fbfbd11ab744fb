package sqlite_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	mathrand "math/rand/v2"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"tavolo/pkg/faults"
	"tavolo/pkg/sqlite"
)

// The tests start their own binary as a child process, with a program name and a folder as arguments.
var programs = map[string]func(dir string) error{
	"destroy": destroyKeys, "write": writeWithoutEnd, "empty": emptyWithoutEnd,
}

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 4 && os.Args[1] == "launch":
		fmt.Println(faults.Launch([]string{os.Args[0], os.Args[2], os.Args[3]}))
		os.Exit(1)
	case len(os.Args) == 3 && programs[os.Args[1]] != nil:
		if err := programs[os.Args[1]](os.Args[2]); err != nil {
			fmt.Println("failed:", err)
			os.Exit(1)
		}
		os.Exit(0)
	}

	os.Exit(m.Run())
}

const (
	keysMade = 1900
	// rounds is how many times the test destroys keys. One key in eight is never destroyed.
	rounds = 7
)

// roundOf returns the round in which a key is destroyed; rounds or more means never.
func roundOf(n int) int { return n % (rounds + 1) }

// keyMark starts every key and is followed by its number, so that the test can find keys anywhere on the disk.
var keyMark = []byte("\x8b\x02wrapped key\x9d\xf1\x00")

func keyOf(n int) []byte {
	key := binary.BigEndian.AppendUint32(bytes.Clone(keyMark), uint32(n))
	return append(key, rand.Text()...)
}

var keyTable = sqlite.Options{
	Durable: true, SecureDelete: true, Schema: `CREATE TABLE key (n INTEGER PRIMARY KEY, wrapped BLOB);`,
}

// destroyKeys creates keys and destroys them the way the key stores do. It prints a line after each round, and goes on
// after a line from its parent.
func destroyKeys(dir string) error {
	path, ctx := filepath.Join(dir, "x.db"), context.Background()
	db, err := sqlite.Open(path, keyTable)
	if err != nil {
		return err
	}

	for from := 0; from < keysMade; from += 50 {
		err := db.Write(ctx, func(tx *sql.Tx) (err error) {
			for n := from; n < from+50; n++ {
				_, insertErr := tx.Exec(`INSERT INTO key VALUES (?, ?)`, n, keyOf(n))
				err = errors.Join(err, insertErr)
			}
			return err
		})
		if err != nil {
			return err
		}
	}

	paused := bufio.NewScanner(os.Stdin)
	pause := func(done ...any) {
		fmt.Println(done...)
		paused.Scan() // until the test has noted the moment
	}

	pause("made")
	for round := range rounds {
		do, after := `UPDATE key SET wrapped = NULL WHERE n % ? = ?`, db.EmptyLog
		if round%3 == 2 {
			do, after = `DELETE FROM key WHERE n % ? <= ?`, db.Rewrite // the file shrinks
		}

		err := db.Write(ctx, func(tx *sql.Tx) error { _, err := tx.Exec(do, rounds+1, round); return err })
		if err == nil && round == 4 { // this round only closes and reopens the store
			err = db.Close()
			if err == nil {
				db, err = sqlite.Open(path, keyTable)
			}
		} else if err == nil {
			err = after(ctx)
		}

		if err != nil {
			return err
		}

		pause("round", round)
	}

	return db.Close()
}

// keysIn adds the numbers of all keys in data to found.
func keysIn(data []byte, found map[int]bool) {
	for {
		at := bytes.Index(data, keyMark)
		if at < 0 || at+len(keyMark)+4 > len(data) {
			return
		}
		data = data[at+len(keyMark):]
		found[int(binary.BigEndian.Uint32(data))] = true
	}
}

func filesIn(t *testing.T, dir string, each func(data []byte)) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		each(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A raw image of the disk contains no destroyed key, neither in a file nor in a freed block, and a power cut
// during the overwriting loses nothing else.
func TestSecureDelete_LeavesNoKeyOnTheDisk(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	cmd := osexec.Command(os.Args[0], "launch", "destroy", dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}

	d, err := faults.Run(cmd, dir)
	if errors.Is(err, faults.ErrNowhere) {
		t.Skipf("no disk can be watched here, which takes Linux 5.19 on amd64 and seccomp: %v", err)
	}

	if err != nil {
		t.Fatal(err)
	}

	var moments []int // the first when all keys exist, then one per round
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "failed") {
			t.Fatal(lines.Text())
		}
		moments = append(moments, d.Now())
		if _, err := fmt.Fprintln(in, "go on"); err != nil {
			t.Fatal(err)
		}
	}

	if err := cmd.Wait(); err != nil || len(moments) != rounds+1 {
		t.Fatalf("%d moments, %v", len(moments), err)
	}

	moments = append(moments, d.Now())

	for i, at := range moments {
		found := map[int]bool{}
		for _, data := range d.Freed(at) {
			keysIn(data, found)
		}

		for _, keep := range []faults.Keep{faults.Nothing, faults.All} {
			left := t.TempDir()
			if err := d.Leave(faults.Cut{At: at, Keep: keep}, left, nil); err != nil {
				t.Fatal(err)
			}
			filesIn(t, left, func(data []byte) { keysIn(data, found) })
		}

		there := 0
		for n := range keysMade {
			if destroyed := roundOf(n) < min(i, rounds); destroyed && found[n] {
				there++
			} else if !destroyed && !found[n] {
				t.Fatalf("after %d rounds key %d is not found: the test sees too little", i, n)
			}
		}

		if there > 0 {
			t.Errorf("after %d rounds %d destroyed keys are still on the disk", i, there)
		}
	}

	draw := mathrand.New(mathrand.NewPCG(5, 21))
	// SQLite writes -shm through a memory map and recreates it after a power cut.
	shm := func(path string) bool { return strings.HasSuffix(path, "-shm") }
	for i := range 90 {
		at := moments[0] + draw.IntN(moments[rounds]-moments[0])
		cut := faults.Cut{At: at, Keep: faults.Keep(i % 3), Seed: uint64(i)}
		over := 0 // finished rounds
		for over < rounds && moments[over+1] <= cut.At {
			over++
		}

		left := t.TempDir()
		if err := d.Leave(cut, left, shm); err != nil {
			t.Fatal(err)
		}

		db, err := sqlite.Open(filepath.Join(left, "x.db"), keyTable)
		if err != nil {
			t.Fatalf("%v: %v", cut, err)
		}

		here := map[int]bool{}
		rows, err := db.Read().Query(`SELECT n FROM key WHERE wrapped IS NOT NULL`)
		for err == nil && rows.Next() {
			var n int
			err = rows.Scan(&n)
			here[n] = true
		}

		if err = errors.Join(err, rows.Err(), rows.Close(), db.Close()); err != nil {
			t.Fatalf("%v: %v", cut, err)
		}

		for n := range keysMade {
			if round := roundOf(n); round < over && here[n] || round > over && !here[n] {
				t.Fatalf("%v, in round %d: key %d of round %d is there: %v", cut, over, n, round, here[n])
			}
		}
	}
}

// writeWithoutEnd and emptyWithoutEnd run in processes that share a store until the test kills them.
func writeWithoutEnd(dir string) error {
	return withoutEnd(dir, func(db *sqlite.DB) error {
		var n int64
		err := db.Write(context.Background(), func(tx *sql.Tx) error {
			r, err := tx.Exec(`INSERT INTO key (wrapped) VALUES (?)`, keyOf(0))
			if err == nil {
				n, err = r.LastInsertId()
			}
			return err
		})
		if err == nil {
			fmt.Println(n)
		}

		return err
	})
}

func emptyWithoutEnd(dir string) error {
	return withoutEnd(dir, func(db *sqlite.DB) error {
		err := db.EmptyLog(context.Background())
		if err == nil {
			err = db.Rewrite(context.Background())
		}
		if err == nil {
			fmt.Println("emptied")
		}
		return err
	})
}

// withoutEnd opens the store again and again, so that logs are deleted too. On a busy machine a process may time
// out waiting for another one; it then retries.
func withoutEnd(dir string, do func(*sqlite.DB) error) error {
	for {
		db, err := sqlite.Open(filepath.Join(dir, "x.db"), keyTable)
		for i := 0; err == nil && i < 4; i++ {
			err = do(db)
		}
		if db != nil {
			err = errors.Join(err, db.Close())
		}
		if err != nil && !sqlite.DiskRefused(err) {
			return err
		}
	}
}

// processGroup is a group of processes that share a store.
type processGroup struct {
	t       *testing.T
	mu      sync.Mutex // guards the fields below
	changed *sync.Cond
	lines   map[string]int // lines printed since the last call of until, by program
	rows    []int          // rows that a process reported as written
	failed  string
}

// start starts a process. kill returns after all of its output has been recorded.
func (c *processGroup) start(program, dir string) (kill func()) {
	cmd := osexec.Command(os.Args[0], program, dir)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}

	if err != nil {
		c.t.Fatal(err)
	}

	noted := make(chan struct{})
	go func() {
		defer close(noted)

		for lines := bufio.NewScanner(out); lines.Scan(); {
			c.mu.Lock()
			c.lines[program]++
			if row, err := strconv.Atoi(lines.Text()); err == nil {
				c.rows = append(c.rows, row)
			} else if lines.Text() != "emptied" {
				c.failed = lines.Text()
			}
			c.changed.Broadcast()
			c.mu.Unlock()
		}
	}()

	kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		<-noted
		_ = cmd.Wait()
	})
	c.t.Cleanup(kill)

	return kill
}

// until waits until the processes have reported the given numbers of written rows and emptied logs.
func (c *processGroup) until(rows, emptied int) {
	c.mu.Lock()
	defer c.mu.Unlock()

	clear(c.lines)
	for c.failed == "" && (c.lines["write"] < rows || c.lines["empty"] < emptied) {
		c.changed.Wait()
	}

	if c.failed != "" {
		c.t.Fatal(c.failed)
	}
}

// Processes write to a store while others overwrite its log, and the test kills them at random moments. No row
// that a process reported as written may be lost.
func TestSecureDelete_LosesNothingWhenProcessesAreKilled(t *testing.T) {
	t.Parallel()

	c, dir := &processGroup{t: t, lines: map[string]int{}}, t.TempDir()
	c.changed = sync.NewCond(&c.mu)
	programs := []string{"write", "empty", "write", "empty"}
	kill := make([]func(), len(programs))

	for i, p := range programs {
		kill[i] = c.start(p, dir)
	}

	for i := range 12 {
		c.until(1+i%5, i%2)
		kill[i%len(kill)]()
		kill[i%len(kill)] = c.start(programs[i%len(kill)], dir)
	}

	for _, k := range kill {
		k()
	}

	db := open(t, filepath.Join(dir, "x.db"), keyTable)
	if len(c.rows) < 20 {
		t.Errorf("only %d rows were written", len(c.rows))
	}

	for _, row := range c.rows {
		if count(t, db, fmt.Sprint(`SELECT count(*) FROM key WHERE n = `, row)) != 1 {
			t.Errorf("row %d was written and is lost", row)
		}
	}
}
