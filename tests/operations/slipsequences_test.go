package operations

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// An operator's acts and slips during a meeting, on one machine and on three. After each, everything that was confirmed
// is there and every erasure holds, or Tavolo has refused with the remedy. One rule judges all of them: if
// every check is green, a restore on an empty machine brings back everything up to the last backup (see judge).

var (
	slipsDuration = flag.Duration("slips", 0, "try seeded sequences of an operator's slips for this long")
	slipsSeed     = flag.Uint64("slips-seed", 1, "seed of the first sequence")
	slipsActs     = flag.String("slips-acts", "", "try only these acts, separated by commas")
	slipsProgram  = flag.String("slips-program", "", "try this program, such as a released version, instead of the present source")
)

// actsPerSequence is the length of a seeded sequence in the long run.
const actsPerSequence = 10

var operatorActs = map[string]func(*operation){
	"backup":                        (*operation).backUp,
	"swapped folders":               (*operation).swapFolders,
	"restore into one machine":      func(o *operation) { o.restore(false) },
	"restore into three machines":   func(o *operation) { o.restore(true) },
	"corrected side":                (*operation).correctSide,
	"merge after the close":         (*operation).mergeAfterClose,
	"clone":                         (*operation).startClone,
	"kill":                          (*operation).kill,
	"wrong clock":                   (*operation).startWithWrongClock,
	"upgrade":                       (*operation).upgrade,
	"emptied log":                   (*operation).emptyLog,
	"backup of a snapshot":          (*operation).backUpSnapshot,
	"unmounted backup disks":        (*operation).unmountDisks,
	"damaged backup":                (*operation).damageBackup,
	"test system":                   (*operation).startTestSystem,
	"vote repeated after a restore": (*operation).repeatLostVote,
	"restore in place":              (*operation).restoreInPlace,
	"demo and a misspelt setting":   (*operation).misconfigure,
	"moved backups":                 (*operation).moveBackups,
	"damaged byte":                  func(o *operation) { o.damageStore(storeNames()[o.random.IntN(len(stores))]) },
	"kill during an erasure":        func(o *operation) { o.killDuringErasure(o.drawKind(), 1+o.random.IntN(4)) },
}

// operation is one sequence of acts.
type operation struct {
	*runningMeeting
	program            string
	hosts              []*host
	recordDir, keysDir string
	backups            []savedBackup
	// settings are given to every machine that runs the original.
	settings []string
}

type savedBackup struct {
	name string
	snapshot
}

func TestOperatorSlipsLoseNothing(t *testing.T) {
	t.Parallel()

	if *slipsActs != "" {
		beginOperation(t, *slipsSeed).run(strings.Split(*slipsActs, ",")...)
		return
	}
	if *slipsDuration == 0 {
		t.Run("one machine", func(t *testing.T) {
			t.Parallel()
			beginOperation(t, 1).run("wrong clock", "backup", "swapped folders", "clone",
				"vote repeated after a restore")
		})
		t.Run("backups", func(t *testing.T) {
			t.Parallel()
			o := beginOperation(t, 4)
			o.run("corrected side", "merge after the close")
			o.run("emptied log", "backup of a snapshot", "unmounted backup disks", "damaged backup",
				"test system", "demo and a misspelt setting")
			if o.judge(); o.tally.count(restoresCompared) == 0 {
				t.Errorf("the checks were never green, so no restore was tried: %v", o.redChecks())
			}
		})
		t.Run("three machines", func(t *testing.T) {
			t.Parallel()
			beginOperation(t, 2).run(
				"backup", "restore into three machines", "kill", "backup", "restore into one machine")
		})
		return
	}

	var sequences, failed atomic.Uint64
	var workers sync.WaitGroup
	total, end := &tally{}, time.Now().Add(*slipsDuration)
	for range 2 * runtime.NumCPU() { // a sequence mostly waits for starts and elections
		workers.Go(func() {
			for time.Now().Before(end) {
				seed := *slipsSeed + sequences.Add(1) - 1
				if !t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { beginOperation(t, seed).runSeeded(total) }) {
					failed.Add(1)
				}
			}
		})
	}
	workers.Wait()

	t.Log(total.summary(sequences.Load(), failed.Load()))
}

func newOperation(t *testing.T, seed uint64) *operation {
	o := &operation{
		runningMeeting: &runningMeeting{t: t, random: rand.New(rand.NewPCG(seed, 0)), tally: &tally{}},
		program:        *slipsProgram, recordDir: t.TempDir(), keysDir: t.TempDir(),
	}
	if o.program == "" {
		o.program = ProgramPath(t)
	}
	o.values, o.hosts = map[*thing]string{}, installOne(t, o.program)
	o.openMailbox()
	return o
}

// beginOperation opens the meeting on one machine. Every third seed begins with an upgrade from a released version.
func beginOperation(t *testing.T, seed uint64) *operation {
	o := newOperation(t, seed)
	if only := o.hosts[0]; seed%3 == 0 {
		Unpack(t, filepath.Join(ReleasedFolders, "phones", "data.tar.gz"), only.dir)
		if err := os.Rename(filepath.Join(only.dir, "data"), only.front.data); err != nil {
			t.Fatal(err)
		}
	} else {
		only.expect(0, "", "import", "../../examples/1-apertura-del-sabato.yaml")
	}

	o.startServices()
	o.open()
	o.send(o.operator, &commandv1.FoundWorkspace{Workspace: "dsm-vero", Name: ClearText("Vero")})
	o.subscribe()
	return o
}

func (o *operation) openMailbox() {
	inbox, mail := OpenInbox(o.t)
	o.mail, o.settings = &LogBuffer{}, []string{loopbackWebhooks, "TAVOLO_SMTP=" + mail.Server, "TAVOLO_SMTP_FROM=" + mail.From}
	go func() {
		for {
			select {
			case text := <-inbox:
				_, _ = fmt.Fprintln(o.mail, text)
			case <-o.t.Context().Done():
				return
			}
		}
	}()
}

func (o *operation) runSeeded(total *tally) {
	o.tally = total
	names := slices.Sorted(maps.Keys(operatorActs))
	for range actsPerSequence {
		o.run(names[o.random.IntN(len(names))])
	}
}

func (o *operation) run(acts ...string) {
	for _, name := range acts {
		o.tally.add(fmt.Sprint(name, " on ", len(o.hosts)))
		o.t.Logf("%s, with %d machines", name, len(o.hosts))

		o.goOn()
		operatorActs[name](o)
		o.check()
		if *slipsDuration > 0 || *slipsActs != "" {
			o.judge()
		}
	}
}

// startServices starts the machines one after the other. New machines have another address, which the operator
// confirms.
func (o *operation) startServices() {
	for i, h := range o.serviceHosts() {
		h.settings = slices.Concat(h.settings, o.settings, []string{"TAVOLO_CONFIRM_ADDRESS=" + o.hosts[0].url()})
		if i > 0 {
			copySigningKey(o.t, o.hosts[0].front.data, h.front.data)
			o.shareFiles()
		}

		if h.single != nil {
			h.single.start()
		}
		h.front.start().await(readyText) // at once, as under systemd, because the other services may need its ledger
		if h.single != nil {
			h.single.await(readyText)
		}
	}

	o.base, o.operator = o.hosts[0].url(), OperatorClient(o.t, o.hosts[0].front.data)
}

// shareFiles stands in for the folder that both gateways mount.
func (o *operation) shareFiles() {
	common := filepath.Join(o.hosts[0].front.data, datadir.FilesFolder)
	second := filepath.Join(o.hosts[1].front.data, datadir.FilesFolder)
	if err := errors.Join(os.MkdirAll(common, 0o700), os.RemoveAll(second), os.Symlink(common, second)); err != nil {
		o.t.Fatal(err)
	}
}

func (o *operation) serviceHosts() []*host { return o.hosts[:min(2, len(o.hosts))] }

// keyHolder returns the process that uses the keys.
func (o *operation) keyHolder() *unit { return cmp.Or(o.hosts[0].single, o.hosts[0].front) }

// nightlyJob returns the command of the nightly backup, once a backup would get a name of its own. Programs before
// 1.6.0, which -slips-program can name, do not wait for that.
func (o *operation) nightlyJob(more ...string) []string {
	names, _ := backupstore.Read(o.recordDir).Names() // an unmounted disk has none
	Until(o.t, "the backup has a name of its own", func() bool { return !slices.Contains(names, backupstore.Name(time.Now())) })
	return append([]string{"backup", "--to", o.recordDir, "--keys-to", o.keysDir, "--drill"}, more...)
}

func (o *operation) ensureBackup() {
	if len(o.backups) == 0 {
		o.backUp()
	}
}

func (o *operation) backUp() {
	printed := o.hosts[0].expect(0, "can be restored", o.nightlyJob()...)
	ExpectTexts(o.t, "backup", printed, "!lacks")
	o.noteBackup(printed)
}

// noteBackup adds the backup that has passed, and drops those that it has pruned.
func (o *operation) noteBackup(printed string) {
	names, err := backupstore.Read(o.recordDir).Names()
	if err != nil {
		o.t.Fatal(err)
	}

	o.backups = slices.DeleteFunc(o.backups, func(b savedBackup) bool { return !slices.Contains(names, b.name) })
	o.backups = append(o.backups, savedBackup{regexp.MustCompile(`\d{8}T\d{6}Z`).FindString(printed), o.snapshot()})
}

func (o *operation) newestBackup() savedBackup { return o.backups[len(o.backups)-1] }

func (o *operation) swapFolders() {
	o.ensureBackup()

	o.hosts[0].expect(terminal.ExitRefused, "are swapped", "backup", "--to", o.keysDir, "--keys-to", o.recordDir)
	o.hosts[0].expect(terminal.ExitRefused, "are swapped", "restore", "--from", o.keysDir, "--keys-from", o.recordDir)
	o.backUp() // otherwise the checks stay red, and the rule judges none of the following acts
}

// restore loses all machines, and restores one of the backups on new ones. The keys are those of the newest.
func (o *operation) restore(intoThree bool) {
	if len(o.backups) == 0 || len(o.hosts) > 1 && (o.random.IntN(2) == 0 || len(o.redChecks()) > 0) {
		o.backUp()
	}

	o.restoreBackup(o.backups[o.random.IntN(len(o.backups))], intoThree)
}

// replacement returns the command that restores a backup in place of the original. Earlier versions have no flag for it.
func (o *operation) replacement(chosen savedBackup) []string {
	restore := []string{"restore", "--from", o.recordDir, "--keys-from", o.keysDir, "--backup", chosen.name}
	if _, help := o.hosts[0].run("restore", "--help"); strings.Contains(help, "--replacement") {
		restore = append(restore, "--replacement")
	}
	return restore
}

func (o *operation) continueAfterRestore(chosen savedBackup) {
	o.t.Helper()
	o.continueFrom(o.compare("the replacement from "+chosen.name, o.afterRestore(chosen.snapshot, o.newestBackup().snapshot)))

	// A wording that only the abandoned backups have is unknown to the record, so no later erasure can list its key.
	for _, abandoned := range o.backups {
		if abandoned.name > chosen.name {
			maps.DeleteFunc(abandoned.values, func(t *thing, value string) bool {
				earlier, isRestored := chosen.values[t]
				return isRestored && !t.inAccounts && value != earlier && value != t.gone
			})
		}
	}
}

func (o *operation) restoreBackup(chosen savedBackup, intoThree bool) {
	o.t.Helper()
	restore := o.replacement(chosen)
	o.hosts[0].expect(terminal.ExitRefused, "never overwrites anything", restore...)

	for _, h := range o.hosts {
		for _, u := range []*unit{h.front, h.single, h.nats} {
			u.signal(syscall.SIGKILL)
		}
	}

	if intoThree {
		o.hosts = installThree(o.t, o.program, newSubnet())
	} else {
		o.hosts = installOne(o.t, o.program)
	}
	o.hosts[0].expect(0, "Restored", restore...)
	if intoThree { // started by hand, without the settings
		o.hosts[0].expect(terminal.ExitRefused, "folder/log-outside", "serve", "--data", o.hosts[0].front.data)
	}
	o.startServices()
	o.continueAfterRestore(chosen)
}

// startClone starts an older image of a single machine, which replaces all but the checkpoints.
func (o *operation) startClone() {
	o.moveToOneMachine()
	only := o.hosts[0].front
	twin := only.clone()
	o.goOn()

	only.stop()
	checkpoints := filepath.Join(twin.data, "checkpoints")
	if err := os.RemoveAll(checkpoints); err != nil {
		o.t.Fatal(err)
	}
	if err := os.CopyFS(checkpoints, os.DirFS(filepath.Join(only.data, "checkpoints"))); err != nil {
		o.t.Fatal(err)
	}
	twin.start().await("folder/log-shorter").stop()
	only.start().await(readyText)
}

func (o *operation) kill() {
	o.keyHolder().signal(syscall.SIGKILL)
	o.keyHolder().start().await(readyText)
}

// startWithWrongClock starts the deadlines and accounts a year ahead, then three weeks ahead, and then on the right day.
func (o *operation) startWithWrongClock() {
	holder := o.keyHolder()
	holder.stop()

	holder.start(clockAhead(365)).await("clock/far-ahead").stop()
	holder.start(clockAhead(21)).await("If the date is wrong, correct it now")
	if len(o.hosts) == 1 {
		holder.await(asksDateText)
		ExpectTexts(o.t, "the true date", o.giveDate(o.electors[0].phone, time.Now()), "shows another day")
	}
	holder.stop()

	holder.start().await(readyText)
}

func clockAhead(days int) string { return fmt.Sprintf("--clock-behind=-%dh", 24*days) }

// upgrade restarts the services, and lets them rebuild their views.
func (o *operation) upgrade() {
	o.stopServices()
	o.remove(filepath.Join(o.keyHolder().data, "views"))
	o.startServices()
}

func (o *operation) stopServices() {
	for _, h := range o.serviceHosts() {
		h.front.stop()
		h.single.stop()
	}
}
