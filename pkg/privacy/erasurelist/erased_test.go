package erasurelist

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decider"
)

// releasedList is a list as the versions before the checksum wrote it.
const releasedList = `{"account":"a1","seats":[["w","g","p1"]]}
{"account":"a2","workspace":"w"}
{"seats":[["w","g","p3"]]}
`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, options Options) *Writer {
	t.Helper()
	options.Logger = slog.New(slog.DiscardHandler)
	w, err := Open(options)
	must(t, err)
	t.Cleanup(w.Close)
	return w
}

func fileHasKey(path, id string) bool {
	list, err := Read(path)
	return err == nil && list.HasKey([]byte(id))
}

func keys(id string) [][]byte { return [][]byte{[]byte(id)} }

func TestReleasedListLoads(t *testing.T) {
	var list List
	must(t, list.Merge("", []byte(releasedList+`{"account":"torn`)))

	got := []bool{
		list.HasAccount("other", "a1"), list.HasAccount("w", "a2"), list.HasAccount("", "a2"), list.HasAccount("", ""),
		list.HasParticipant("w", "p1"), list.HasParticipant("w", "p3"), list.HasParticipant("other", "p3"),
	}
	if d := cmp.Diff([]bool{true, true, false, false, true, true, false}, got); d != "" {
		t.Errorf("answers (-want +got):\n%s", d)
	}
}

func TestEveryDamagedBitIsFound(t *testing.T) {
	for _, entry := range []Entry{{Keys: keys("k")}, {Account: "a"}, Withdrawal(SignIn, "d", "a")} {
		line, err := encode(entry)
		must(t, err)

		for bit := range 8 * len(line) {
			content := []byte(line + "\n")
			content[bit/8] ^= 1 << (bit % 8)
			if err := new(List).Merge("", content); decider.CodeOf(err) != CodeDamaged {
				t.Errorf("Merge(%q) = %v, want %s", content, err, CodeDamaged)
			}
		}
	}
}

func TestLatestEntryOfSubjectCounts(t *testing.T) {
	consent := func(at int64, undone bool) Entry {
		return Entry{Kind: Consent, IDs: []string{"w", "g", "p", "c"}, At: at, Undone: undone}
	}
	signOut := Withdrawal(SignIn, "d", "a")
	signIn := Entry{Kind: SignIn, IDs: signOut.IDs, Undone: true}
	future := Entry{Kind: SignIn, IDs: signOut.IDs, At: time.Now().Add(time.Hour).UnixMicro()}

	for name, test := range map[string]struct {
		entries    []Entry
		lines      int
		wantUndone []bool
	}{
		"never withdrawn":     {[]Entry{consent(1, true), signIn}, 0, nil},
		"given again":         {[]Entry{consent(1, false), consent(2, true), consent(3, true)}, 2, []bool{true}},
		"older withdrawal":    {[]Entry{consent(1, false), consent(3, true), consent(2, false)}, 2, []bool{true}},
		"second withdrawal":   {[]Entry{consent(1, false), consent(1, false), consent(3, false)}, 2, []bool{false}},
		"repeated sign-out":   {[]Entry{signOut, signIn, signOut, signOut}, 3, []bool{false}},
		"clock set back":      {[]Entry{future, signIn}, 2, []bool{true}},
		"request not in list": {[]Entry{{Kind: Request, IDs: []string{"r"}, Undone: true}}, 1, []bool{true}},
	} {
		dir := t.TempDir()
		w := open(t, Options{Dir: dir})
		for _, entry := range test.entries {
			must(t, w.Add(entry))
		}

		list, err := Read(In(dir))
		must(t, err)
		var undone []bool
		for _, entry := range list.Latest(Consent, SignIn, Request) {
			undone = append(undone, entry.Undone)
		}
		if len(list.lines) != test.lines || !cmp.Equal(undone, test.wantUndone) {
			t.Errorf("%s: %d lines, undone %v; want %d, %v", name, len(list.lines), undone, test.lines, test.wantUndone)
		}
	}
}

func TestOpenMergesAndRepairsCopies(t *testing.T) {
	dir, backupDir, named := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "list")
	must(t, open(t, Options{Dir: backupDir}).AddKeys(keys("k")))
	must(t, os.WriteFile(named, []byte(releasedList), 0o600))
	must(t, os.WriteFile(In(dir), []byte(strings.Replace(releasedList, "seats", "seets", 1)), 0o600))

	if _, err := Open(Options{Dir: dir}); decider.CodeOf(err) != CodeDamaged {
		t.Errorf("Open without an intact copy = %v, want %s", err, CodeDamaged)
	}

	open(t, Options{Dir: dir, Copy: named, BackupDir: func() string { return backupDir }})
	for _, path := range []string{In(dir), In(backupDir), named} {
		if list, err := Read(path); err != nil || len(list.lines) != 4 {
			t.Errorf("%s has %d lines and error %v, want 4 intact ones", path, len(list.lines), err)
		}
	}
}

func TestTestSystemOnlyReadsCopies(t *testing.T) {
	backupDir := t.TempDir()
	must(t, open(t, Options{Dir: backupDir}).AddKeys(keys("original")))

	w := open(t, Options{Dir: t.TempDir(), BackupDir: func() string { return backupDir }, OnlyReadCopies: true})
	must(t, w.AddKeys(keys("test")))
	if !w.HasKey([]byte("original")) || fileHasKey(In(backupDir), "test") {
		t.Error("want the original's erasure in the test system, and not the reverse")
	}
}

func TestCopyCatchesUpAfterItsDiskReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		backupDir := filepath.Join(t.TempDir(), "disk")
		w := open(t, Options{Dir: t.TempDir(), BackupDir: func() string { return backupDir }})
		must(t, w.AddKeys(keys("while away")))

		must(t, os.Mkdir(backupDir, 0o700))
		time.Sleep(catchUpInterval)
		synctest.Wait()
		if !fileHasKey(In(backupDir), "while away") {
			t.Error("the copy has not caught up")
		}

		must(t, w.AddKeys(keys("later")))
		if !fileHasKey(In(backupDir), "later") {
			t.Error("Add returned before the copy had the entry")
		}
	})
}

func TestHangingDiskDelaysOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hang := make(chan struct{})
		defer close(hang)
		w := open(t, Options{Dir: t.TempDir(), BackupDir: func() string { <-hang; return "" }})

		start := time.Now()
		must(t, w.AddKeys(keys("k")))
		if waited := time.Since(start); waited > 0 {
			t.Errorf("Add waited %v for a disk that is known to hang", waited)
		}
	})
}
