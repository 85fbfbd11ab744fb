package people_test

import (
	"bufio"
	"bytes"
	"database/sql"
	"encoding/base64"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/faults"
	"tavolo/pkg/sqlite"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// childDir is the environment variable with the key store that the child process serves.
const childDir = "TAVOLO_TEST_PEOPLE_DIR"

// The test starts the service in a child process, kills it right after a response, and decrypts what it had sealed.
func TestKeySurvivesAKillRightAfterTheResponse(t *testing.T) {
	t.Parallel()

	asked := words(anna, "text", "Detto un attimo prima.")
	if dir := os.Getenv(childDir); dir != "" {
		h := start(t, dir)
		sealed, err := proto.Marshal(h.seal(t, asked)[0])
		if err != nil {
			t.Fatal(err)
		}
		fmt.Println("sealed", base64.StdEncoding.EncodeToString(sealed))
		fmt.Println("enrolled", h.enrol(t, "csm-orari", fmt.Sprint("u", os.Getpid()))[0], fmt.Sprint("u", os.Getpid()))
		select {} // until the parent kills it
	}

	dir := filepath.Join(t.TempDir(), "people")
	var sealed []*eventv1.Sealed
	pseudonym := map[string]string{}
	for range 5 {
		child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$", "-test.v")
		child.Env = append(os.Environ(), childDir+"="+dir)
		out, err := child.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}

		if err := child.Start(); err != nil {
			t.Fatal(err)
		}

		lines := bufio.NewScanner(out)
		for lines.Scan() {
			if text, ok := strings.CutPrefix(lines.Text(), "sealed "); ok {
				data, err := base64.StdEncoding.DecodeString(text)
				s := &eventv1.Sealed{}
				if err != nil || proto.Unmarshal(data, s) != nil {
					t.Fatalf("the child said %q", lines.Text())
				}
				sealed = append(sealed, s)
				if len(sealed)%2 == 1 {
					break // every other time, kill before it returns a pseudonym
				}
			}

			if text, ok := strings.CutPrefix(lines.Text(), "enrolled "); ok {
				p, ref, _ := strings.Cut(text, " ")
				pseudonym[ref] = p
				break
			}
		}

		if err := child.Process.Kill(); err != nil {
			t.Fatal(err)
		}

		child.Wait()
	}

	if len(sealed) != 5 || len(pseudonym) != 2 {
		t.Fatalf("%d texts sealed and %d pseudonyms given before the kills", len(sealed), len(pseudonym))
	}

	h := start(t, dir)
	for i, s := range sealed {
		if o := h.open(t, sealedAt(asked, s))[0]; o.Text != asked.Text {
			t.Errorf("after kill %d: %v", i+1, o)
		}
	}

	for ref, p := range pseudonym {
		if got := h.enrol(t, "csm-orari", ref)[0]; got != p {
			t.Errorf("%s was %s and is %s", ref, p, got)
		}
	}
}

// Each case damages part of a good store. The service must refuse to start, and start again after the repair.
func TestStartRefusesADamagedStore(t *testing.T) {
	t.Parallel()

	other := filepath.Join(t.TempDir(), "people")
	start(t, other).stop()

	for name, c := range map[string]struct {
		harm func(t *testing.T, dir string)
		code string
	}{
		"KEK open to the group":  {func(t *testing.T, dir string) { chmod(t, dir, "kek", 0o640) }, "people/key-file-open"},
		"KEK open to all":        {func(t *testing.T, dir string) { chmod(t, dir, "kek", 0o604) }, "people/key-file-open"},
		"keys open to the group": {func(t *testing.T, dir string) { chmod(t, dir, "keys.db", 0o640) }, "sqlite/open-to-others"},
		"no KEK":                 {func(t *testing.T, dir string) { remove(t, dir, "kek") }, "people/kek-missing"},
		"no keys":                {func(t *testing.T, dir string) { remove(t, dir, "keys.db") }, "people/keys-missing"},
		"another store's KEK":    {func(t *testing.T, dir string) { write(t, dir, "kek", read(t, other, "kek")) }, "people/kek-wrong"},
		"an empty KEK":           {func(t *testing.T, dir string) { write(t, dir, "kek", "") }, "people/kek-damaged"},
		"half a KEK":             {func(t *testing.T, dir string) { write(t, dir, "kek", read(t, dir, "kek")[:45]) }, "people/kek-damaged"},
		"a KEK of no epoch": {func(t *testing.T, dir string) {
			write(t, dir, "kek", strings.Replace(read(t, dir, "kek"), " 1 ", " 0 ", 1))
		}, "people/kek-damaged"},
		"a KEK of a later epoch": {func(t *testing.T, dir string) {
			write(t, dir, "kek", strings.Replace(read(t, dir, "kek"), " 1 ", " 2 ", 1))
		}, "people/kek-expired"},
		"keys without the key of the register": {func(t *testing.T, dir string) {
			change(t, dir, `DELETE FROM index_key`)
			remove(t, dir, "kek")
		}, "people/kek-missing"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "people")
			h := start(t, dir)
			asked := words(anna, "text", "Sì")
			sealed := h.seal(t, asked)[0]
			h.stop()
			kek, keys := read(t, dir, "kek"), read(t, dir, "keys.db")
			c.harm(t, dir)

			_, err := tryStart(t, dir)
			if decider.CodeOf(err) != c.code {
				t.Fatalf("got %v, want the refusal %s", err, c.code)
			}

			remove(t, dir, "kek")
			remove(t, dir, "keys.db")
			write(t, dir, "kek", kek)
			write(t, dir, "keys.db", keys)

			if o := start(t, dir).open(t, sealedAt(asked, sealed))[0]; o.Text != "Sì" {
				t.Errorf("undone, it opens %v", o)
			}
		})
	}
}

func TestFirstStartCreatesPrivateFiles(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "people")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}

	write(t, dir, "kek.new", "left by a crash")
	chmod(t, dir, "kek.new", 0o644)
	h := start(t, dir)
	h.seal(t, words(anna, "text", "Sì"))

	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, f := range files {
		names = append(names, f.Name())
		if info, err := f.Info(); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s has mode %o (%v)", f.Name(), info.Mode().Perm(), err)
		}
	}

	if got := strings.Join(names, " "); got != "accounts.db accounts.db-shm accounts.db-wal kek keys.db keys.db-shm keys.db-wal" {
		t.Errorf("files: %s", got)
	}
}

// The service does not cache keys, so a destroyed key is gone with the next request.
func TestDestroyedKeyIsGoneAtOnce(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	h := start(t, dir)
	asked := words(anna, "text", "Vorrei che restasse tra noi.")
	sealed := h.seal(t, asked, asked, asked)
	h.open(t, sealedAt(asked, sealed[0]), sealedAt(asked, sealed[1]), sealedAt(asked, sealed[2]))
	change(t, dir, `UPDATE key SET wrapped_dek = NULL, destroyed_at = 1700000000 WHERE key_id = ?`, sealed[0].KeyId)
	change(t, dir, `DELETE FROM key WHERE key_id = ?`, sealed[1].KeyId)
	got := h.open(t, sealedAt(asked, sealed[0]), sealedAt(asked, sealed[1]), sealedAt(asked, sealed[2]))

	for i, want := range []*peoplev1.OpenedWords{{Gone: true}, {Gone: true}, {Text: asked.Text}} {
		if !proto.Equal(got[i], want) {
			t.Errorf("text %d: got %v, want %v", i, got[i], want)
		}
	}

	if h.log.Len() > 0 {
		t.Errorf("logged %s", h.log)
	}
}

// A key row with a changed owner decrypts nothing, and its text does not count as erased.
func TestChangedKeyRowDecryptsNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	h := start(t, dir)
	asked := words(anna, "text", "Sì")

	for _, column := range []string{"workspace", "subject", "record", "wrapped_dek"} {
		sealed := h.seal(t, asked)[0]
		change(t, dir, `UPDATE key SET `+column+` = CASE typeof(`+column+`) WHEN 'blob' THEN randomblob(60) ELSE `+column+` || 'x' END WHERE key_id = ?`, sealed.KeyId)
		if o := h.open(t, sealedAt(asked, sealed))[0]; o.Text != "" || o.Gone {
			t.Errorf("%s changed: %v", column, o)
		}
	}
}

// No file, log line or error may contain a name, text or short id from any request.
func TestNoTextReachesFilesLogsOrErrors(t *testing.T) {
	canaries := []string{"Fulgenzia Passerotti", "non prendo più le gocce", "u-canarino-17", "sconosciuto-canarino"}
	root := t.TempDir()
	var log bytes.Buffer
	before := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(&lockedWriter{w: &log}, nil)))
	t.Cleanup(func() { slog.SetDefault(before) })

	h := start(t, filepath.Join(root, "people"))

	var errs []error
	fails := func(err error) {
		if err == nil {
			t.Error("accepted what must be refused")
		}
		errs = append(errs, err)
	}

	name, text, ref := words(anna, "name", canaries[0]), words(anna, "text", canaries[1]), words(anna, "ref", canaries[2])
	sealed := h.seal(t, name, text, ref)
	h.enrol(t, "csm-orari", canaries[2], canaries[2], "u2")
	h.open(t, sealedAt(name, sealed[0]), sealedAt(text, sealed[1]), sealedAt(name, sealed[2]))
	_, err := h.trySeal(t.Context(), workspace, words(canaries[2], "text", canaries[1]))
	fails(err)
	_, err = h.trySeal(t.Context(), workspace, words(anna, "text", strings.Repeat(canaries[1], 1_000)))
	fails(err)
	_, err = h.trySeal(t.Context(), workspace, &peoplev1.Words{Commit: canaries[0], Field: "text", Text: "Sì"})
	fails(err)
	_, err = h.tryEnrol(t.Context(), workspace, "csm-orari", strings.Repeat(canaries[3], 20))
	fails(err)

	m, err := h.nc.Request("people.seal", []byte(canaries[1]), bus.RequestTimeout)
	if err != nil {
		t.Fatal(err)
	}

	errs = append(errs, fmt.Errorf("%v %s", m.Header, m.Data))

	look := func(when string) {
		for path, content := range files(t, root) {
			for _, c := range canaries {
				if bytes.Contains(content, []byte(c)) {
					t.Errorf("%s: %q is in %s", when, c, path)
				}
			}
		}
	}

	look("while it runs")
	h.stop()
	look("after it stopped")

	for _, c := range canaries {
		for _, e := range errs {
			if strings.Contains(e.Error(), c) {
				t.Errorf("%q is in the error %v", c, e)
			}
		}
		if strings.Contains(h.log.String()+log.String(), c) {
			t.Errorf("%q is in the log", c)
		}
	}

	if !strings.Contains(h.log.String(), "do not open") {
		t.Error("the log that was searched is empty")
	}

	// The search does find ids, which are stored in plain text.
	found := false
	for _, content := range files(t, root) {
		found = found || bytes.Contains(content, []byte(anna)) && bytes.Contains(content, []byte(commit))
	}

	if !found {
		t.Error("the search does not even find the pseudonym")
	}
}

// files returns the content of every file below root.
func files(t *testing.T, root string) map[string][]byte {
	t.Helper()
	all := map[string][]byte{}

	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		all[path], err = os.ReadFile(path)
		return err
	})
	if err != nil || len(all) < 2 {
		t.Fatalf("%d files, %v", len(all), err)
	}

	return all
}

func change(t *testing.T, dir, query string, args ...any) {
	t.Helper()

	db, err := sqlite.Open(filepath.Join(dir, "keys.db"), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	err = db.Write(t.Context(), func(tx *sql.Tx) error {
		r, err := tx.Exec(query, args...)
		if err != nil {
			return err
		}
		if n, err := r.RowsAffected(); n != 1 {
			t.Fatalf("%s: %d rows, %v", query, n, err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func chmod(t *testing.T, dir, name string, mode os.FileMode) {
	t.Helper()
	if err := os.Chmod(filepath.Join(dir, name), mode); err != nil {
		t.Fatal(err)
	}
}

func remove(t *testing.T, dir, name string) {
	t.Helper()
	if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func write(t *testing.T, dir, name, content string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// A destroyed key must not remain in the database, whose pages move as it grows, nor in its write-ahead log. The
// texts themselves must never be there.
func TestDestroyedKeyIsInNoFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	destroyKeys(t, dir, func(needles [][]byte) int { return dateFound(t, dir, needles) })
}

// The same for a raw image of the disk, including free blocks.
func TestDestroyedKeyIsErasedFromDisk(t *testing.T) {
	t.Parallel()
	disk := faults.Mounted(t, 32)

	destroyKeys(t, disk.Dir, func(needles [][]byte) (n int) {
		raw := withoutEmptyBlocks(disk.Raw(t))
		for _, needle := range needles {
			if bytes.Contains(raw, needle) {
				n++
			}
		}
		return n
	})
}

// destroyKeys destroys some of many keys and checks with left how many of them can still be found.
func destroyKeys(t *testing.T, dir string, left func(needles [][]byte) int) {
	t.Helper()

	h := start(t, dir)
	said := words(anna, "text", "Il mio vicino beve.")
	var sealed []*eventv1.Sealed
	for range 40 { // many small requests, so that keys land between others and pages split
		var some []*peoplev1.Words
		for range 50 {
			some = append(some, said)
		}
		sealed = append(sealed, h.seal(t, some...)...)
	}

	db, err := sqlite.Open(filepath.Join(dir, "keys.db"), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		t.Fatal(err)
	}

	destroy, wrapped := &peoplev1.DestroyRequest{}, [][]byte{}
	for i := 0; i < len(sealed); i += 7 {
		var w []byte
		if err := db.Read().QueryRow(`SELECT wrapped_dek FROM key WHERE key_id = ?`, sealed[i].KeyId).Scan(&w); err != nil {
			t.Fatal(err)
		}
		destroy.Keys, wrapped = append(destroy.Keys, sealed[i].KeyId), append(wrapped, w)
	}

	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if left(wrapped) != len(wrapped) {
		t.Fatal("the search does not find the keys that are there")
	}

	for range 2 { // repeating the request changes nothing
		if err := bus.Request(t.Context(), h.nv, "people.destroy", destroy, &peoplev1.DestroyResponse{}); err != nil {
			t.Fatal(err)
		}
	}

	if n := left(wrapped); n > 0 {
		t.Errorf("%d of %d destroyed keys can still be read", n, len(wrapped))
	}
	if n := left([][]byte{[]byte(said.Text)}); n > 0 {
		t.Error("the words can be read")
	}
	if got := h.open(t, sealedAt(said, sealed[0]), sealedAt(said, sealed[1])); !got[0].Gone || got[1].Text != said.Text {
		t.Errorf("the destroyed one opens as %v, its neighbour as %v", got[0], got[1])
	}

	h.stop()
	if n := left(wrapped); n > 0 {
		t.Errorf("after the end %d of %d destroyed keys can still be read", n, len(wrapped))
	}
}

// dateFound returns how many of the needles appear in files below a folder.
func dateFound(t *testing.T, dir string, needles [][]byte) (n int) {
	t.Helper()
	all := files(t, dir)
	for _, needle := range needles {
		for _, content := range all {
			if bytes.Contains(content, needle) {
				n++
				break
			}
		}
	}

	return n
}

// withoutEmptyBlocks shortens each run of empty blocks to one block. Most of a disk is empty, and a search finds the
// same keys in what remains.
func withoutEmptyBlocks(raw []byte) (rest []byte) {
	empty, afterEmpty := make([]byte, 4096), false
	for block := range slices.Chunk(raw, len(empty)) {
		isEmpty := bytes.Equal(block, empty)
		if !isEmpty || !afterEmpty {
			rest = append(rest, block...)
		}
		afterEmpty = isEmpty
	}

	return rest
}
