package operations

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const repairedText = "Repaired the record of " + DSM

func recordFile(data, workspace, name string) string {
	return filepath.Join(data, "log/jetstream/LOG/streams/LOG_"+workspace, name)
}

func flipBitAt(t *testing.T, path string, offset int) {
	content := ReadFile(t, path)
	content[offset] ^= 1
	WriteFile(t, path, content)
}

// continuedRecord is a stopped installation that has recorded more since its backup.
type continuedRecord struct {
	t                  *testing.T
	data, record, keys string
	// backedUpBytes is how much of the log's only message file the backup has.
	backedUpBytes int
}

func newContinuedRecord(t *testing.T) continuedRecord {
	c := continuedRecord{t: t}
	c.data, c.record, c.keys, _ = BackupFolders(t)
	backUpExample(t, firstExample, c.data, c.record, c.keys)
	c.backedUpBytes = len(ReadFile(t, c.messages()))
	c.propose("dopo", "ancora")
	return c
}

func (c continuedRecord) propose(items ...string) {
	server := NewLauncher(c.t).Start(c.data)
	for _, item := range items {
		server.Propose(item)
	}
	server.Stop()
}

func (c continuedRecord) messages() string { return recordFile(c.data, DSM, "msgs/1.blk") }

func (c continuedRecord) restore(more ...string) []string {
	return append([]string{"restore", "--from", c.record, "--keys-from", c.keys, "--data", c.data, "--department", DSM}, more...)
}

func (c continuedRecord) clone(t *testing.T) continuedRecord {
	data := filepath.Join(t.TempDir(), "data")
	NewLauncher(t).MustRun("cp", "-a", c.data, data)
	c.t, c.data = t, data
	return c
}

// contents has a hash of each file, except for the replaced ones and the server's index.
func (c continuedRecord) contents() map[string]string {
	sums := map[string]string{}
	ForEachFile(c.t, c.data, func(file string, content []byte) {
		sums[strings.TrimPrefix(file, c.data)] = fmt.Sprintf("%x", sha256.Sum256(content))
	})
	maps.DeleteFunc(sums, func(file, _ string) bool {
		return strings.HasPrefix(file, "/"+monitor.ReplacedPrefix) || filepath.Base(file) == "index.db"
	})
	return sums
}

func (c continuedRecord) expectContents(want map[string]string) {
	c.t.Helper()
	if d := cmp.Diff(want, c.contents()); d != "" {
		c.t.Errorf("data folder (-want +got):\n%s", d)
	}
}

func TestRepair_KeepsAllThatFollowedTheBackup(t *testing.T) {
	t.Parallel()

	const secretVote = slipsSession + ":segreto"
	o := beginOperation(t, 1)
	only := o.hosts[0]
	castSecret := func(voter elector) {
		o.send(voter.phone, &commandv1.CastSecretBallot{
			Workspace: DSM, Decision: secretVote, Participant: voter.participant, Choice: eventv1.Choice_CHOICE_FOR,
		})
	}

	erased := o.add("paragraph erased")
	o.backUp()
	o.erase(erased)
	o.add("photo erased")
	o.castBallot()
	o.openVote(secretVote, true, time.Hour)
	castSecret(o.electors[0])

	only.front.stop()
	flipRecordBit(t, only.front.data, DSM)
	only.front.start().await("`tavolo restore --department " + DSM + "`").stop()
	ExpectTexts(t, "the restore", only.expect(0, repairedText, o.departmentRestore(DSM)...), "Nothing is lost", "!annulled")
	only.front.start().await(readyText)

	o.check()
	castSecret(o.electors[1])
	ExpectTexts(t, "the next backup", only.expect(0, "can be restored", o.nightlyJob()...), "!new line")
	only.front.stop()
	if entries := RestoreEntries(t, only.front.data); len(entries) > 0 {
		t.Errorf("entries about a restore = %v, want none", entries)
	}
}

func TestRepair_UndoesAnyBitWithinTheBackup(t *testing.T) {
	t.Parallel()

	c := newContinuedRecord(t)
	want := c.contents()

	// The server's checksum covers neither the length of a record, at 0, nor that of its headers.
	headersLength := bytes.Index(ReadFile(t, c.messages()), []byte("NATS/1.0")) - 4
	offsets := []int{0, headersLength, c.backedUpBytes - 1}
	random := rand.New(rand.NewPCG(1, 1))
	for longrun.Enabled() && len(offsets) < 200 {
		offsets = append(offsets, random.IntN(c.backedUpBytes))
	}

	for _, offset := range offsets {
		flipBitAt(t, c.messages(), offset)
		ExpectCommand(t, 0, repairedText, c.restore()...)
		c.expectContents(want)
	}

	flipBitAt(t, recordFile(c.data, DSM, "meta.inf"), 5)
	ExpectCommand(t, 0, repairedText, c.restore()...)
	ExpectCommand(t, 0, "already been repaired", c.restore()...)
	if got := c.contents(); got[strings.TrimPrefix(c.messages(), c.data)] != want[strings.TrimPrefix(c.messages(), c.data)] {
		t.Error("the commits have changed, want those from before the damage")
	}
	NewLauncher(t).Start(c.data).Stop()
}

func TestRepair_LeavesLaterDamageToARestore(t *testing.T) {
	t.Parallel()

	original := newContinuedRecord(t)
	first, last := original.backedUpBytes+40, len(ReadFile(t, original.messages()))-1
	for name, offsets := range map[string][]int{"new": {first}, "old and last": {40, last}} {
		t.Run(name, func(t *testing.T) {
			c := original.clone(t)
			for _, offset := range offsets {
				flipBitAt(t, c.messages(), offset)
			}

			ExpectCommand(t, 0, "their work since the backup is gone", c.restore()...)
			if got := len(ReadFile(t, c.messages())); got != c.backedUpBytes {
				t.Errorf("the log has %d bytes, want the backup's %d", got, c.backedUpBytes)
			}
		})
	}
}

func TestRepair_PassesOverABackupOfAnotherLine(t *testing.T) {
	t.Parallel()

	c := newContinuedRecord(t)
	lists, _, err := backupstore.Read(c.record).ReadableLists()
	if err != nil {
		t.Fatal(err)
	}
	RunProgram(t, "backup", "--data", c.data, "--to", c.record, "--keys-to", c.keys)
	ExpectCommand(t, 0, "Restored the department", c.restore("--backup", lists[0].Name)...)
	c.propose("altro")
	want := c.contents()

	flipRecordBit(t, c.data, DSM)
	ExpectCommand(t, 0, repairedText, c.restore()...)
	c.expectContents(want)
}

func TestRepair_AsksAnOperatorFirst(t *testing.T) {
	t.Parallel()

	c := newContinuedRecord(t)
	whole := ReadFile(t, c.messages())
	flipRecordBit(t, c.data, DSM)

	for _, answer := range []string{"no", "yes"} {
		var output strings.Builder
		operator := &terminal.Terminal{Out: &output, Err: &output, In: bufio.NewReader(strings.NewReader(answer + "\n"))}
		restore := backups.Restore{DataDir: c.data, DataBackupDir: c.record, KeysDir: c.keys}
		err := restore.Department(t.Context(), operator, DSM, "99.0.0")

		isWhole := bytes.Equal(ReadFile(t, c.messages()), whole)
		if want := answer == "yes"; isWhole != want || (err == nil) != want {
			t.Errorf("after %q: whole = %t, error %v; want a repair only after yes:\n%s", answer, isWhole, err, &output)
		}
	}
}

func TestRepair_CanBeRepeatedAfterKill(t *testing.T) {
	t.Parallel()

	original := newContinuedRecord(t)
	whole := ReadFile(t, original.messages())
	flipRecordBit(t, original.data, DSM)
	flipBitAt(t, recordFile(original.data, DSM, "meta.sum"), 0)

	for step := int64(1); ; step++ {
		c := original.clone(t)
		if !killAtRename(t, step, c.data, c.restore()) {
			if step < 5 {
				t.Errorf("the repair ended before rename %d, want two for each file", step)
			}
			return
		}

		NewLauncher(t).ExpectRefusal(c.data, "folder/log-damaged", "--department "+DSM)
		ExpectCommand(t, 0, repairedText, c.restore()...)
		if got, err := os.ReadFile(c.messages()); !bytes.Equal(got, whole) {
			t.Errorf("after a kill at rename %d the log has %d bytes (%v), want the same %d", step, len(got), err, len(whole))
		}
		NewLauncher(t).Start(c.data).Stop()
	}
}
