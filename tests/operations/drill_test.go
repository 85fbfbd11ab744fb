package operations

import (
	"bufio"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// drilled is an installation that backs up in this process, and keeps one backup.
type drilled struct {
	t *testing.T
	backups.Backup
}

func newDrilled(t *testing.T) drilled {
	data, record, keys, _ := BackupFolders(t)
	return drilled{t, backups.Backup{
		DataDir: data, DataBackupDir: record, KeysDir: keys, Keep: 1, Drill: true, Version: Version,
	}}
}

// startWithMember records the example, and returns its administrator and a member called Gelsomina.
func (d drilled) startWithMember() (server *NodeServer, administrator *Browser, member string) {
	server = StartServer(d.t, node.Options{Dir: d.DataDir, AllowRAMDisk: true, Limits: WithoutRateLimits()})
	RecordExamples(d.t, server.Node)

	administrator = server.Browser()
	MustCallAs[apiv1.MeView](administrator, &apiv1.EnterRequest{
		Secret: administrator.Server.InviteFirst(), Name: "Giulia", Id: NewID(),
	})
	return server, administrator, administrator.AddByName("Gelsomina", "user")
}

func holdMeeting(b *Browser, session string, paragraphs int) {
	item := session + "-punto"
	notes := &commandv1.TakeNotes{Workspace: DSM, Session: session, Item: item}
	for i := range paragraphs {
		notes.Edits = append(notes.Edits, &commandv1.ParagraphEdit{
			Paragraph: fmt.Sprint("p", i), After: "the-last", Text: ClearText("Gelsomina propone di aprire anche il sabato."),
		})
	}
	b.SendAll(&commandv1.PrepareSession{Workspace: DSM, Session: session, Title: ClearText("Incontro")},
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Orari")},
		&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{item}},
		&commandv1.OpenSession{Workspace: DSM, Session: session}, notes)
}

// backUp has a terminal only if there are answers.
func (d drilled) backUp(answers string) (printed string, err error) {
	var out strings.Builder
	t := &terminal.Terminal{Out: &out, Err: &out}
	if answers != "" {
		t.In = bufio.NewReader(strings.NewReader(answers))
	}

	err = d.Run(d.t.Context(), t)
	return out.String(), err
}

func (d drilled) expectState(what string, wantBackups int, wantFailedDrill bool) {
	d.t.Helper()
	names, _ := backupstore.Read(d.KeysDir).Names()
	if hasFailed := !monitor.LastFailedDrill.ReadTime(d.DataDir).IsZero(); len(names) != wantBackups || hasFailed != wantFailedDrill {
		d.t.Errorf("%s: backups = %v, failed drill = %t; want %d, %t", what, names, hasFailed, wantBackups, wantFailedDrill)
	}
}

func (d drilled) changeKeys(statement string, args ...any) {
	d.change(datadir.KeysPart, statement, args...)
}

func (d drilled) change(database, statement string, args ...any) {
	db, err := sqlite.Open(filepath.Join(d.DataDir, database), sqlite.Options{Durable: true, SecureDelete: true})
	if err == nil {
		err = errors.Join(db.Write(d.t.Context(), func(tx *sql.Tx) error {
			_, err := tx.Exec(statement, args...)
			return err
		}), db.Close())
	}
	if err != nil {
		d.t.Fatal(err)
	}
}

func TestDrill_FindsLostTextsAndFiles(t *testing.T) {
	t.Parallel()

	const session = Orari + ":foto"
	d := newDrilled(t)
	server, giulia, member := d.startWithMember()
	holdMeeting(giulia, session, 2)
	for range 4 {
		giulia.UploadPhoto(DSM, session, "Lavagna")
	}
	giulia.SendAll(&commandv1.ForgetDocument{Workspace: DSM, Session: session, Number: 4, Reason: ClearText("Un volto")})
	server.Stop()

	printed, err := d.backUp("")
	if err != nil || !strings.Contains(printed, "Files: 3.") {
		t.Fatalf("backup of whole data = %v, %s; want three opened files", err, printed)
	}

	// The member's newest key is that of her name in a paragraph, and her oldest that of her short id.
	d.changeKeys(`UPDATE key SET wrapped_dek = zeroblob(length(wrapped_dek))
		WHERE rowid = (SELECT max(rowid) FROM key WHERE subject = ?)`, member)
	d.changeKeys(`DELETE FROM key WHERE rowid = (SELECT min(rowid) FROM key WHERE subject = ?)`, member)
	photos, _ := filepath.Glob(filepath.Join(d.DataDir, datadir.FilesFolder, DSM, "*", "*"))
	for i, photo := range photos {
		content := ReadFile(t, photo)
		content[len(content)/2] ^= 1
		if WriteFile(t, photo, content); i == 0 {
			_ = os.Remove(photo)
		}
	}

	_, err = d.backUp("")
	message, _ := terminal.DescribeError(err)
	ExpectTexts(t, "backup of damaged data", message, "backup/content-lost", "Texts: 2.", "documents: 3.")
	d.expectState("after damage", 2, true)

	// A released version's list has only people.
	entry := fmt.Sprintf(`{"seats":[[%q,%q,%q]]}`+"\n", DSM, Orari, member)
	listPath := erasurelist.In(d.KeysDir)
	list, _ := os.ReadFile(listPath)
	WriteFile(t, listPath, append(list, entry...))
	printed, _ = d.backUp("no\n")
	ExpectTexts(t, "backup after the member's erasure", printed, "Texts: 0.", "documents: 3.", "lost for good?")
	d.expectState("after a no", 3, true)

	if printed, err = d.backUp("yes\n"); err != nil {
		t.Errorf("backup after giving up = %v, %s; want success", err, printed)
	}
	d.expectState("after giving up", 1, false)
}

func TestDrill_FindsDamagedAccounts(t *testing.T) {
	t.Parallel()

	d := newDrilled(t)
	server, _, _ := d.startWithMember()
	server.Stop()
	if printed, err := d.backUp(""); err != nil {
		t.Fatalf("backup of whole data = %v, %s; want success", err, printed)
	}

	d.change(datadir.AccountsPart, `UPDATE account SET name = substr(name, 1, length(name) - 1)
		WHERE id = (SELECT min(id) FROM account)`)
	printed, _ := d.backUp("no\n")
	ExpectTexts(t, "backup of a damaged name", printed, "Texts: 1.", datadir.AccountsPart)
	d.expectState("after damage", 2, true)

	if printed, err := d.backUp("yes\n"); err != nil {
		t.Errorf("backup after giving up = %v, %s; want success", err, printed)
	}
}

// A text that minutes bring in after its owner's erasure never had a stored key.
func TestInventory_KnowsOwnersOfMissingKeys(t *testing.T) {
	t.Parallel()

	d := newDrilled(t)
	server, giulia, member := d.startWithMember()
	holdMeeting(giulia, Orari+":note", 1)
	giulia.SendAll(&commandv1.DescribeSession{Workspace: DSM, Session: Orari + ":note", Title: ClearText("Con Gelsomina")})
	server.Stop()
	d.changeKeys(`DELETE FROM key WHERE subject = ?`, member)

	taken, err := inventory.Take(t.Context(), d.DataDir)
	if want := []string{"short id", "name", "name in a paragraph", "name in a title"}; err != nil || len(taken.Gaps) != len(want) {
		t.Fatalf("gaps = %+v, %v; want one for each of %q", taken.Gaps, err, want)
	}
	for _, gap := range taken.Gaps {
		if gap.Cause != inventory.KeyMissing || len(gap.Owners) != 1 || gap.Owners[0] != member {
			t.Errorf("gap = %+v, want a missing key of %s", gap, member)
		}
	}
}

func TestDrill_NotesEveryFailure(t *testing.T) {
	t.Parallel()

	data, record, keys, empty := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	lists, _ := filepath.Glob(filepath.Join(keys, "*.json"))
	WriteFile(t, lists[0], []byte(strings.Replace(string(ReadFile(t, lists[0])), datadir.KeysPart, "keys/other", 1)))

	for code, keysDir := range map[string]string{"backup/without-keys": keys, "backup/none": empty} {
		ExpectCommand(t, terminal.ExitRefused, code, "restore", "--from", record, "--keys-from", keysDir, "--data", data, "--drill")
		ExpectCommand(t, terminal.ExitFailed, "drill of", "doctor", "--data", data)
		if err := monitor.LastFailedDrill.Remove(data); err != nil {
			t.Fatal(err)
		}
	}
}

// The backup stops right after it has finished its second half, as a killed one can.
func TestDoctor_KnowsBackupThatWasNotNoted(t *testing.T) {
	t.Parallel()

	d := newDrilled(t)
	d.Keep, d.Drill = 0, false
	backUpExample(t, firstExample, d.DataDir, d.DataBackupDir, d.KeysDir)

	var findings string
	afterFinish := writerFunc(func() {
		if findings == "" {
			for _, dir := range []string{d.DataBackupDir, d.KeysDir} {
				_ = os.Remove(filepath.Join(dir, "lock")) // a killed process holds no lock
			}
			_, findings = RunCommand(t, "doctor", "--data", d.DataDir)
		}
	})
	if err := d.Run(t.Context(), &terminal.Terminal{Out: afterFinish, Err: os.Stderr}); err != nil {
		t.Fatal(err)
	}
	ExpectTexts(t, "doctor", findings, "same disk", "!did not make the backup")
}

type writerFunc func()

func (f writerFunc) Write(p []byte) (int, error) { f(); return len(p), nil }
