package keys_test

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/testkit/diskfaults"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

// childDir is the environment variable with the folder of the service in a child process.
const childDir = "TAVOLO_TEST_PEOPLE_DIR"

// The test starts the service in a child process, kills it right after a response, and decrypts what it had sealed.
func TestKeySurvivesAKillRightAfterTheResponse(t *testing.T) {
	t.Parallel()
	const text = "Detto un attimo prima."
	if dir := os.Getenv(childDir); dir != "" {
		s, ref := StartIn(t, dir), fmt.Sprint("u", os.Getpid())
		fmt.Println("sealed", hex.EncodeToString(OK(proto.Marshal(seal(s, annaSays(text))[0]))(t)))
		fmt.Println("enrolled", ref, s.Enrol("orari", ref)[0])
		select {} // until the parent kills it
	}

	dir := filepath.Join(t.TempDir(), "people")
	var sealed []*peoplev1.SealedWords
	pseudonyms := map[string]string{}
	for _, killAfter := range []string{"sealed", "enrolled", "sealed", "enrolled", "sealed"} {
		child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$", "-test.v")
		child.Env = append(os.Environ(), childDir+"="+dir)
		output := bufio.NewScanner(OK(child.StdoutPipe())(t))
		NoError(t, child.Start())

		for step := ""; step != killAfter && output.Scan(); {
			var result string
			switch step, result, _ = strings.Cut(output.Text(), " "); step {
			case "sealed":
				sealed = append(sealed, &peoplev1.SealedWords{})
				NoError(t, proto.Unmarshal(OK(hex.DecodeString(result))(t), sealed[len(sealed)-1]))
			case "enrolled":
				ref, pseudonym, _ := strings.Cut(result, " ")
				pseudonyms[ref] = pseudonym
			}
		}

		NoError(t, child.Process.Kill())
		_ = child.Wait()
	}

	s := StartIn(t, dir)
	wantOpened(s, "texts after five kills", sealed, slices.Repeat([]*peoplev1.OpenedWords{readable(text)}, 5)...)
	WantEqual(t, "pseudonyms before the kills", len(pseudonyms), 2)
	for ref, pseudonym := range pseudonyms {
		WantEqual(t, "pseudonym of "+ref, s.Enrol("orari", ref)[0], pseudonym)
	}
}

// Each case damages part of a good store. The service must refuse to start, and start again after the repair.
func TestStartRefusesADamagedStore(t *testing.T) {
	t.Parallel()
	otherKEK := Start(t).Files()["kek"]

	chmod := func(name string, mode os.FileMode) func(*Server) {
		return func(s *Server) { NoError(s.T, os.Chmod(filepath.Join(s.Dir, name), mode)) }
	}
	remove := func(name string) func(*Server) {
		return func(s *Server) { NoError(s.T, os.RemoveAll(filepath.Join(s.Dir, name))) }
	}
	setEpoch := func(epoch string) func(*Server) {
		return func(s *Server) { s.WriteFile("kek", strings.Replace(s.Files()["kek"], " 1 ", " "+epoch+" ", 1)) }
	}

	for name, c := range map[string]struct {
		damage func(*Server)
		code   string
	}{
		"KEK open to the group":  {chmod("kek", 0o640), "people/key-file-open"},
		"KEK open to all":        {chmod("kek", 0o604), "people/key-file-open"},
		"keys open to the group": {chmod("keys.db", 0o640), "sqlite/open-to-others"},
		"no KEK":                 {remove("kek"), "people/kek-missing"},
		"no keys":                {remove("keys.db"), "people/keys-missing"},
		"another store's KEK":    {func(s *Server) { s.WriteFile("kek", otherKEK) }, "people/kek-wrong"},
		"an empty KEK":           {func(s *Server) { s.WriteFile("kek", "") }, "people/kek-damaged"},
		"half a KEK":             {func(s *Server) { s.WriteFile("kek", s.Files()["kek"][:45]) }, "people/kek-damaged"},
		"a KEK of no epoch":      {setEpoch("0"), "people/kek-damaged"},
		"a KEK of a later epoch": {setEpoch("2"), "people/kek-expired"},
		"keys without the key of the register": {func(s *Server) {
			changeRow(s, `DELETE FROM index_key`)
			remove("kek")(s)
		}, "people/kek-missing"},
		"keys without the index key, KEK intact": {func(s *Server) {
			changeRow(s, `DELETE FROM index_key`)
		}, "people/kek-wrong"},
	} {
		t.Run(name, func(t *testing.T) {
			s := Start(t)
			sealed := seal(s, annaSays("Sì"))
			s.Stop()
			intact := s.Files()

			c.damage(s)
			WantCode(t, s.Serve(people.Options{}), c.code)

			for _, name := range []string{"kek", "keys.db"} {
				remove(name)(s)
				s.WriteFile(name, intact[name])
			}
			s.Restart()
			wantOpened(s, "text after the repair", sealed, readable("Sì"))
		})
	}
}

func changeRow(s *Server, statement string, args ...any) {
	s.T.Helper()
	WantEqual(s.T, "a row changed by "+statement, s.Exec("keys.db", statement, args...), true)
}

func TestFirstStartCreatesPrivateFiles(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "people")
	NoError(t, os.Mkdir(dir, 0o700))
	NoError(t, os.WriteFile(filepath.Join(dir, "kek.new"), []byte("left by a crash"), 0o600))
	NoError(t, os.Chmod(filepath.Join(dir, "kek.new"), 0o644))

	seal(StartIn(t, dir), annaSays("Sì"))

	var names []string
	for _, file := range OK(os.ReadDir(dir))(t) {
		names = append(names, file.Name())
		WantEqual(t, "mode of "+file.Name(), OK(file.Info())(t).Mode().Perm(), 0o600)
	}
	WantEqual(t, "files", strings.Join(names, " "),
		"accounts.db accounts.db-shm accounts.db-wal kek keys.db keys.db-shm keys.db-wal")
}

// The service does not cache keys, so a destroyed key is gone with the next request.
func TestDestroyedKeyIsGoneAtOnce(t *testing.T) {
	t.Parallel()
	s, text := Start(t), annaSays("Vorrei che restasse tra noi.")
	sealed := seal(s, text, text, text)
	OK(tryOpen(s, "dsm", sealed...))(t)

	changeRow(s, `UPDATE key SET wrapped_dek = NULL, destroyed_at = 1700000000 WHERE key_id = ?`, sealed[0].Sealed.KeyId)
	changeRow(s, `DELETE FROM key WHERE key_id = ?`, sealed[1].Sealed.KeyId)

	wantOpened(s, "texts with a destroyed, a deleted and an intact key", sealed, gone, undecryptable, readable(text.Text))
	WantEqual(t, "log", s.Log.String(), "")
}

// A key row with a changed owner decrypts nothing, and its text does not count as erased.
func TestChangedKeyRowDecryptsNothing(t *testing.T) {
	t.Parallel()
	s := Start(t)

	for _, change := range []string{
		`workspace = workspace || 'x'`, `subject = subject || 'x'`, `record = record || 'x'`, `wrapped_dek = randomblob(60)`,
	} {
		sealed := seal(s, annaSays("Sì"))
		changeRow(s, `UPDATE key SET `+change+` WHERE key_id = ?`, sealed[0].Sealed.KeyId)
		wantOpened(s, change, sealed, undecryptable)
	}
}

// No file, log line or error may contain a name, text or short id from any request.
func TestNoTextReachesFilesLogsOrErrors(t *testing.T) {
	const name, text, ref, badRef = "Fulgenzia Passerotti", "non prendo più le gocce", "u-canarino-17", "ignoto-canarino"
	s := Start(t)
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(s.Log, nil)))

	sealed := seal(s, newText(anna, "name", name), annaSays(text), newText(anna, "ref", ref))
	s.Enrol("orari", ref, ref, "u2")
	sealed[2].Field = "name" // so that the service logs an error
	OK(tryOpen(s, "dsm", sealed...))(t)

	undecodable := OK(s.Gateway.Request(peoplecall.Seal.Subject, []byte(text), bus.RequestTimeout))(t)
	for _, err := range []error{
		ErrorOf(trySeal(s, "dsm", newText(ref, "text", text))),
		ErrorOf(trySeal(s, "dsm", annaSays(strings.Repeat(text, 1_000)))),
		ErrorOf(trySeal(s, "dsm", &peoplev1.Words{Commit: name, Field: "text", Text: "Sì"})),
		ErrorOf(tryEnrol(s, "dsm", "orari", strings.Repeat(badRef, 20))),
		fmt.Errorf("%v %s", undecodable.Header, undecodable.Data),
	} {
		WantDifferent(t, "error of an invalid request", err, nil)
		WantLacks(t, "error", fmt.Sprint(err), name, text, ref, badRef)
	}

	s.WantNowhere(name, text, ref, badRef)
	s.Stop()
	s.WantNowhere(name, text, ref, badRef)

	// The searches do find what is there: a log line, and ids, which are stored in plain text.
	WantContains(t, "log", s.Log.String(), "failed to decrypt texts")
	WantEqual(t, "ids found in keys.db", countFound(s.Files()["keys.db"], anna, commit), 2)
}

// A destroyed key must not remain in the database, whose pages move as it grows, nor in its write-ahead log. The
// texts themselves must never be there.
func TestDestroyedKeyIsInNoFile(t *testing.T) {
	t.Parallel()
	s := Start(t)
	testDestroy(s, func() string { return strings.Join(slices.Collect(maps.Values(s.Files())), "") })
}

// The same for a raw image of the disk, including free blocks.
func TestDestroyedKeyIsErasedFromDisk(t *testing.T) {
	t.Parallel()
	disk := diskfaults.Mounted(t, 32)
	testDestroy(StartIn(t, disk.Dir), func() string { return string(withoutEmptyBlocks(disk.Raw(t))) })
}

// testDestroy destroys some of many keys, and searches for them in the bytes that readStorage returns.
func testDestroy(s *Server, readStorage func() string) {
	t, text := s.T, annaSays("Il mio vicino beve.")
	var sealed []*peoplev1.SealedWords
	for range 40 { // many small requests, so that keys land between others and pages split
		sealed = append(sealed, seal(s, slices.Repeat([]*peoplev1.Words{text}, 50)...)...)
	}

	db, req := s.OpenDB("keys.db"), &peoplev1.DestroyRequest{}
	var wrappedKeys []string
	for i := 0; i < len(sealed); i += 7 {
		id := sealed[i].Sealed.KeyId
		wrapped := OK(sqlq.Read(t.Context(), db).Query(`SELECT wrapped_dek FROM key WHERE key_id = ?`, id).Strings())(t)
		req.Keys, wrappedKeys = append(req.Keys, id), append(wrappedKeys, wrapped...)
	}
	NoError(t, db.Close())
	WantEqual(t, "keys found before they are destroyed", countFound(readStorage(), wrappedKeys...), len(req.Keys))

	for range 2 { // repeating the request changes nothing
		OK(bus.Call(t.Context(), s.Views, peoplecall.Destroy, req))(t)
	}

	WantEqual(t, "destroyed keys and texts found", countFound(readStorage(), append(wrappedKeys, text.Text)...), 0)
	wantOpened(s, "texts of a destroyed key and of the next one", sealed[:2], gone, readable(text.Text))
	s.Stop()
	WantEqual(t, "destroyed keys found after the stop", countFound(readStorage(), wrappedKeys...), 0)
}

func countFound(content string, needles ...string) (count int) {
	for _, needle := range needles {
		if strings.Contains(content, needle) {
			count++
		}
	}
	return count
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
