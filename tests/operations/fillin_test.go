package operations

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func startFilledCanary(t *testing.T) (group *canary, mailServer net.Listener) {
	mailServer, err := net.Listen("tcp", "127.0.0.1:0") // it never responds
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = mailServer.Close() })

	group = startCanary(t, "--smtp", "smtp://"+mailServer.Addr().String(), "--smtp-from", "tavolo@example.org")
	group.fillEveryField()
	return group, mailServer
}

// hangUp ends each connection at once, until the listener closes.
func hangUp(listener net.Listener) {
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		_ = connection.Close()
	}
}

func (c *canary) backUpInto(record, keys string) (name string) {
	c.t.Helper()

	ExpectCommand(c.t, 0, "", "backup", "--data", c.data, "--to", record, "--keys-to", keys)

	names, _ := backupstore.Read(record).Names()
	return names[len(names)-1]
}

// dropLists leaves backups as released versions made them, whose lists had no texts.
func dropLists(t *testing.T, keys string) {
	t.Helper()

	lists, err := backupstore.Read(keys).Lists()
	for _, list := range lists {
		list.Files = slices.DeleteFunc(list.Files, func(f backupstore.File) bool { return filepath.Base(f.Path) == erasurelist.FileName })
		err = errors.Join(err, os.Remove(filepath.Join(keys, list.Name+".json")), backupstore.Read(keys).Finish(list))
	}
	if err = errors.Join(err, os.RemoveAll(erasurelist.In(keys))); err != nil {
		t.Fatal(err)
	}
}

func TestRestore_FillsInButRevivesNoErasure(t *testing.T) {
	t.Parallel()

	_, record, keys, older := BackupFolders(t)
	group, _ := startFilledCanary(t)
	group.awaitViews()
	first := group.backUpInto(record, keys)

	for number := range uint32(2) {
		for _, text := range []string{"seconda stesura", "terza stesura"} {
			group.sendCommand(group.operator, &commandv1.WordContribution{
				Workspace: DSM, Item: canaryItem, Session: canarySession, Number: number + 1, By: group.pseudonym,
				Text: ClearText(text),
			})
		}
	}
	for _, number := range []uint32{2, 3} {
		group.sendCommand(group.operator, &commandv1.ForgetContribution{
			Workspace: DSM, Item: canaryItem, Session: canarySession, Number: number, Reason: ClearText("Offende"),
		})
	}
	group.awaitViews()
	_ = group.cmd.Process.Kill()
	_ = group.cmd.Wait()

	db, err := sqlite.Open(filepath.Join(group.data, datadir.KeysPart), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		t.Fatal(err)
	}
	photos, _ := filepath.Glob(filepath.Join(group.data, datadir.FilesFolder, "*", "*", "*"))
	err = sqlq.Write(t.Context(), db, func(tx sqlq.Conn) error {
		return tx.Exec(`UPDATE key SET wrapped_dek = zeroblob(60) WHERE subject = ? AND wrapped_dek IS NOT NULL
			AND record IN (SELECT record FROM key WHERE subject = ?1 ORDER BY rowid LIMIT 4)`, group.pseudonym)
	})
	err = errors.Join(err, db.Close(), os.WriteFile(photos[0], []byte("damaged"), 0o600),
		os.WriteFile(filepath.Join(group.data, datadir.KEKFile), []byte("damaged"), 0o600),
		os.Remove(filepath.Join(group.data, datadir.AccountsPart)))
	if err != nil {
		t.Fatal(err)
	}
	second := group.backUpInto(record, keys)
	dropLists(t, keys)

	restore := []string{"restore", "--from", record, "--keys-from", keys, "--replacement=false", "--data"}
	newest := filepath.Join(t.TempDir(), "newest")
	ExpectCommand(t, 0, "files 1, accounts 3", append(restore, newest)...)
	if found, err := inventory.Take(t.Context(), newest); err != nil || len(found.Gaps) > 0 {
		t.Errorf("gaps in the newest backup = %+v, %v; want none", found.Gaps, err)
	}

	expectOlder := func(dir string, texts ...string) {
		t.Helper()
		printed := ExpectCommand(t, 0, "cannot know what was erased", append(restore, dir, "--backup", first)...)
		ExpectTexts(t, "restore", printed, append(texts, "!no backup has intact")...)

		restored := &canary{t: t, data: dir, pseudonym: group.pseudonym, client: group.client}
		_, restored.base = Serve(t, "--data", dir, "--listen", "127.0.0.1:0")
		restored.operator = OperatorClient(t, dir)
		ExpectTexts(t, "the older record", restored.allResponses(),
			"zzcanarino-parole", "zzcanarino-altronome", "!zzcanarino-consiglio", "!zzcanarino-correzione")

		me := &apiv1.MeView{}
		restored.mustCall(group.client, &apiv1.GetMeRequest{}, me)
		ExpectTexts(t, "the lost account", me.String(), "zzcanarino-altronome")
	}
	expectOlder(older)

	// The newest keys are unreadable, so only the later record knows the erasures.
	lists, _ := backupstore.Read(keys).Lists()
	for _, file := range lists[0].Files {
		if file.Path == datadir.KeysPart {
			WriteFile(t, filepath.Join(keys, "parts", file.SHA256[:2], file.SHA256), []byte("damaged"))
		}
	}
	expectOlder(filepath.Join(t.TempDir(), "older"), "keys of the backup "+second+" are damaged")
}

func TestRestore_FromFormerFolderKnowsLaterErasures(t *testing.T) {
	t.Parallel()

	_, oldRecord, oldKeys, restored := BackupFolders(t)
	_, record, keys, blind := BackupFolders(t)
	group, mailServer := startFilledCanary(t)
	group.backUpInto(oldRecord, oldKeys)
	group.sendCommand(group.operator, &commandv1.ForgetContribution{
		Workspace: DSM, Item: canaryItem, Session: canarySession, Number: 1, Reason: ClearText("Offende"),
	})
	group.awaitViews()
	group.backUpInto(record, keys)
	dropLists(t, oldKeys)
	go hangUp(mailServer) // each doctor would wait 30 seconds for its greeting

	restore := []string{"restore", "--from", oldRecord, "--keys-from", oldKeys, "--replacement", "--data"}
	ExpectCommand(t, 0, "The keys and the erasures come from "+keys, append(restore, restored)...)
	_, findings := RunCommand(t, "doctor", "--data", restored)
	ExpectTexts(t, "doctor of the replacement", findings, oldKeys+" still has backups of the keys", "!"+keys+" still has")

	replacement := &canary{t: t, data: restored, pseudonym: group.pseudonym}
	_, replacement.base = Serve(t, "--data", restored, "--listen", "127.0.0.1:0")
	replacement.operator = OperatorClient(t, restored)
	ExpectTexts(t, "the replacement", replacement.allResponses(), "zzcanarino-consiglio", "!zzcanarino-parole")

	if err := os.Rename(keys, keys+"-unmounted"); err != nil {
		t.Fatal(err)
	}
	ExpectCommand(t, 0, "are out of reach", append(restore, blind)...)
	ExpectCommand(t, terminal.ExitFailed, keys+" still has backups of the keys", "doctor", "--data", blind)
}
