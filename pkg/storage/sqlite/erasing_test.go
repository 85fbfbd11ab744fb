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

	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/testkit/diskfaults"
)

// The tests start their own binary as a child process, with a program name and a folder as arguments.
var programs = map[string]func(dir string) error{
	"destroy": destroyKeys, "write": writeForever, "empty": emptyForever,
}

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 4 && os.Args[1] == "launch":
		fmt.Println(diskfaults.Launch([]string{os.Args[0], os.Args[2], os.Args[3]}))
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
	totalKeys = 1900
	// rounds is how many times the test destroys keys. One key in eight is never destroyed.
	rounds = 7
)

// destructionRound returns the round in which a key is destroyed; rounds or more means never.
func destructionRound(n int) int { return n % (rounds + 1) }

// keyMark starts every key and is followed by its number, so that the test can find keys anywhere on the disk.
var keyMark = []byte("\x8b\x02wrapped key\x9d\xf1\x00")

func newKey(n int) []byte {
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

	for from := 0; from < totalKeys; from += 50 {
		err := db.Write(ctx, func(tx *sql.Tx) (err error) {
			for n := from; n < from+50; n++ {
				_, insertErr := tx.Exec(`INSERT INTO key VALUES (?, ?)`, n, newKey(n))
				err = errors.Join(err, insertErr)
			}
			return err
		})
		if err != nil {
			return err
		}
	}

	parent := bufio.NewScanner(os.Stdin)
	pause := func(done ...any) {
		fmt.Println(done...)
		parent.Scan() // until the test has noted the moment
	}

	pause("made")
	for round := range rounds {
		statement, cleanUp := `UPDATE key SET wrapped = NULL WHERE n % ? = ?`, db.EmptyLog
		if round%3 == 2 {
			statement, cleanUp = `DELETE FROM key WHERE n % ? <= ?`, db.Rewrite // the file shrinks
		}

		err := db.Write(ctx, func(tx *sql.Tx) error { _, err := tx.Exec(statement, rounds+1, round); return err })
		if err == nil && round == 4 { // this round only closes and reopens the store
			err = db.Close()
			if err == nil {
				db, err = sqlite.Open(path, keyTable)
			}
		} else if err == nil {
			err = cleanUp(ctx)
		}

		if err != nil {
			return err
		}

		pause("round", round)
	}

	return db.Close()
}

func findKeys(data []byte, found map[int]bool) {
	for {
		offset := bytes.Index(data, keyMark)
		if offset < 0 || offset+len(keyMark)+4 > len(data) {
			return
		}
		data = data[offset+len(keyMark):]
		found[int(binary.BigEndian.Uint32(data))] = true
	}
}

func readEachFile(t *testing.T, dir string, visit func(data []byte)) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		visit(data)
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

	disk, err := diskfaults.Run(cmd, dir)
	if errors.Is(err, diskfaults.ErrNowhere) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}

	var moments []int // the first when all keys exist, then one per round
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "failed") {
			t.Fatal(lines.Text())
		}
		moments = append(moments, disk.Now())
		if _, err := fmt.Fprintln(in, "go on"); err != nil {
			t.Fatal(err)
		}
	}

	if err := cmd.Wait(); err != nil || len(moments) != rounds+1 {
		t.Fatalf("child process: got %d pauses and error %v, want one more than the rounds and no error", len(moments), err)
	}

	moments = append(moments, disk.Now())

	for i, moment := range moments {
		found := map[int]bool{}
		for _, data := range disk.Freed(moment) {
			findKeys(data, found)
		}

		for _, keep := range []diskfaults.Keep{diskfaults.Nothing, diskfaults.All} {
			image := t.TempDir()
			if err := disk.Leave(diskfaults.Cut{At: moment, Keep: keep}, image, nil); err != nil {
				t.Fatal(err)
			}
			readEachFile(t, image, func(data []byte) { findKeys(data, found) })
		}

		remaining := 0
		for n := range totalKeys {
			if destroyed := destructionRound(n) < min(i, rounds); destroyed && found[n] {
				remaining++
			} else if !destroyed && !found[n] {
				t.Fatalf("after %d rounds: key %d is not on the disk, want it there", i, n)
			}
		}

		if remaining > 0 {
			t.Errorf("after %d rounds: got %d destroyed keys on the disk, want none", i, remaining)
		}
	}

	random := mathrand.New(mathrand.NewPCG(5, 21))
	// SQLite writes -shm through a memory map and recreates it after a power cut.
	shm := func(path string) bool { return strings.HasSuffix(path, "-shm") }
	for i := range 90 {
		moment := moments[0] + random.IntN(moments[rounds]-moments[0])
		cut := diskfaults.Cut{At: moment, Keep: diskfaults.Keep(i % 3), Seed: uint64(i)}
		finishedRounds := 0
		for finishedRounds < rounds && moments[finishedRounds+1] <= cut.At {
			finishedRounds++
		}

		image := t.TempDir()
		if err := disk.Leave(cut, image, shm); err != nil {
			t.Fatal(err)
		}

		db, err := sqlite.Open(filepath.Join(image, "x.db"), keyTable)
		if err != nil {
			t.Fatalf("%v: %v", cut, err)
		}

		stored := map[int]bool{}
		rows, err := db.Read().Query(`SELECT n FROM key WHERE wrapped IS NOT NULL`)
		for err == nil && rows.Next() {
			var n int
			err = rows.Scan(&n)
			stored[n] = true
		}

		if err = errors.Join(err, rows.Err(), rows.Close(), db.Close()); err != nil {
			t.Fatalf("%v: %v", cut, err)
		}

		for n := range totalKeys {
			if round := destructionRound(n); round < finishedRounds && stored[n] || round > finishedRounds && !stored[n] {
				t.Fatalf("%v, in round %d: key %d of round %d: got stored = %v, want the opposite", cut, finishedRounds, n, round, stored[n])
			}
		}
	}
}

// writeForever and emptyForever run in processes that share a store until the test kills them.
func writeForever(dir string) error {
	return repeatForever(dir, func(db *sqlite.DB) error {
		var n int64
		err := db.Write(context.Background(), func(tx *sql.Tx) error {
			r, err := tx.Exec(`INSERT INTO key (wrapped) VALUES (?)`, newKey(0))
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

func emptyForever(dir string) error {
	return repeatForever(dir, func(db *sqlite.DB) error {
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

// repeatForever opens the store again and again, so that logs are deleted too. On a busy machine a process may time
// out waiting for another one; it then retries.
func repeatForever(dir string, step func(*sqlite.DB) error) error {
	for {
		db, err := sqlite.Open(filepath.Join(dir, "x.db"), keyTable)
		for i := 0; err == nil && i < 4; i++ {
			err = step(db)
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
	lines   map[string]int // lines printed since the last call of waitFor, by program
	rows    []int          // rows that a process reported as written
	failure string
}

// start starts a process. kill returns after all of its output has been recorded.
func (group *processGroup) start(program, dir string) (kill func()) {
	cmd := osexec.Command(os.Args[0], program, dir)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		group.t.Fatal(err)
	}

	drained := make(chan struct{})
	go func() {
		defer close(drained)

		for lines := bufio.NewScanner(out); lines.Scan(); {
			group.mu.Lock()
			group.lines[program]++
			if row, err := strconv.Atoi(lines.Text()); err == nil {
				group.rows = append(group.rows, row)
			} else if lines.Text() != "emptied" {
				group.failure = lines.Text()
			}
			group.changed.Broadcast()
			group.mu.Unlock()
		}
	}()

	kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		<-drained
		_ = cmd.Wait()
	})
	group.t.Cleanup(kill)

	return kill
}

func (group *processGroup) waitFor(rows, emptied int) {
	group.mu.Lock()
	defer group.mu.Unlock()

	clear(group.lines)
	for group.failure == "" && (group.lines["write"] < rows || group.lines["empty"] < emptied) {
		group.changed.Wait()
	}

	if group.failure != "" {
		group.t.Fatal(group.failure)
	}
}

// Processes write to a store while others overwrite its log, and the test kills them at random moments. No row
// that a process reported as written may be lost.
func TestSecureDelete_LosesNothingWhenProcessesAreKilled(t *testing.T) {
	t.Parallel()

	group, dir := &processGroup{t: t, lines: map[string]int{}}, t.TempDir()
	group.changed = sync.NewCond(&group.mu)
	programs := []string{"write", "empty", "write", "empty"}
	kill := make([]func(), len(programs))

	for i, p := range programs {
		kill[i] = group.start(p, dir)
	}

	for i := range 12 {
		group.waitFor(1+i%5, i%2)
		kill[i%len(kill)]()
		kill[i%len(kill)] = group.start(programs[i%len(kill)], dir)
	}

	for _, k := range kill {
		k()
	}

	db := open(t, filepath.Join(dir, "x.db"), keyTable)
	if len(group.rows) < 20 {
		t.Errorf("got %d written rows, want at least 20", len(group.rows))
	}

	for _, row := range group.rows {
		checkNumber(t, db, fmt.Sprint(`SELECT count(*) FROM key WHERE n = `, row), "after the kills", 1)
	}
}
