package operations

import (
	"bufio"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// The slips with backups and copies, and the rule that judges all slips.

var (
	doctorsProblem = regexp.MustCompile(`(?m)^PROBLEM +(.*)`)
	// laboratoryProblem matches what is red only because the laboratory has one disk, and a new address for each machine.
	laboratoryProblem = regexp.MustCompile(`on the same disk as the data|the address was`)
)

func (o *operation) redChecks() (problems []string) {
	for _, h := range o.serviceHosts() {
		_, printed := h.run("doctor")
		for _, match := range doctorsProblem.FindAllStringSubmatch(printed, -1) {
			if !laboratoryProblem.MatchString(match[1]) {
				problems = append(problems, match[1])
			}
		}
	}
	return problems
}

// judge applies the one rule: if every check is green, a restore on an empty machine brings back everything up to the
// last backup, and every erasure holds.
func (o *operation) judge() {
	if len(o.backups) == 0 {
		return
	}
	if problems := o.redChecks(); len(problems) > 0 {
		o.t.Logf("the checks are red: %q", problems)
		o.tally.add(redChecks)
		return
	}

	o.judgeBackup(o.newestBackup())
	if older := o.backups[:len(o.backups)-1]; len(older) > 0 {
		o.judgeBackup(older[o.random.IntN(len(older))])
	}
}

func (o *operation) judgeBackup(chosen savedBackup) {
	o.t.Helper()
	empty, restored := o.restoreElsewhere(chosen)
	restored.compare("a copy from "+chosen.name, o.afterRestore(chosen.snapshot, o.newestBackup().snapshot))
	o.tally.add(restoresCompared)
	empty.front.signal(syscall.SIGKILL)
	o.remove(empty.front.data)
}

// restoreElsewhere restores a backup on an empty machine, and starts it under an address of its own.
func (o *operation) restoreElsewhere(chosen savedBackup) (*host, *runningMeeting) {
	empty := installOne(o.t, o.program)[0]
	empty.expect(0, "Restored", "restore", "--from", o.recordDir, "--keys-from", o.keysDir, "--backup", chosen.name,
		"--replacement=false")
	empty.settings = append(empty.settings, loopbackWebhooks)
	empty.front.start().await(readyText)

	meeting := *o.runningMeeting
	meeting.base, meeting.operator = empty.url(), OperatorClient(o.t, empty.front.data)
	return empty, &meeting
}

func (o *operation) expectRed(text string) {
	o.t.Helper()

	h := o.hosts[0]
	doctor := h.expect(terminal.ExitFailed, text, "doctor")
	page, _ := Get(o.operator, h.url()+"/status?lang=en")
	ExpectTexts(o.t, "/status", page, text)

	token := strings.TrimSpace(string(ReadFile(o.t, filepath.Join(h.front.data, datadir.MetricsTokenFile))))
	_, metrics := MustSend(o.t, NewPhone(), "GET", h.url()+"/metrics", "", "Authorization", "Bearer "+token)
	count := regexp.MustCompile(`need attention: (\d+)`).FindStringSubmatch(doctor)[1]
	ExpectTexts(o.t, "/metrics", string(metrics), "\ntavolo_todo "+count+"\n")
}

func (o *operation) rename(from, to string) {
	if err := os.Rename(from, to); err != nil {
		o.t.Fatal(err)
	}
}

// emptyLog empties log/ as if it held log files. The machines of a cluster have no such folder.
func (o *operation) emptyLog() {
	o.ensureBackup()
	if len(o.hosts) > 1 {
		return
	}

	only := o.hosts[0]
	only.front.stop()
	streams, aside := filepath.Join(only.front.data, datadir.LogFolder, "jetstream"), filepath.Join(only.dir, "aside")
	o.rename(streams, aside)
	only.expect(terminal.ExitRefused, "backup/record-incomplete", o.nightlyJob("--keep", "1")...)

	o.rename(aside, streams)
	only.front.start().await(readyText)
	o.expectRed("did not succeed")
	o.backUp()
}

// backUpSnapshot lets an older image of a single machine back up into the real folders, also into only one of them.
func (o *operation) backUpSnapshot() {
	o.ensureBackup()
	if len(o.hosts) > 1 {
		return
	}

	only := o.hosts[0]
	snapshot := only.front.clone()
	o.erase(o.add("paragraph erased"))
	o.backUp()

	only.expect(terminal.ExitRefused, "backup/does-not-continue", o.nightlyJob("--data", snapshot.data, "--keep", "1")...)
	only.expect(terminal.ExitRefused, "backup/does-not-continue",
		"backup", "--data", snapshot.data, "--to", o.t.TempDir(), "--keys-to", o.keysDir)
}

func (o *operation) unmountDisks() {
	o.backUp()
	dir := []string{o.recordDir, o.keysDir}[o.random.IntN(2)]

	o.rename(dir, dir+"-unmounted")
	o.expectRed("The last backup is no longer in")
	o.hosts[0].expect(terminal.ExitRefused, "backup/disk-missing", o.nightlyJob()...)
	o.judge()

	o.rename(dir+"-unmounted", dir)
	o.backUp()
}

// damageBackup changes one byte of the newest backup's log. The next backup must write that part again.
func (o *operation) damageBackup() {
	o.backUp()
	lists, err := backupstore.Read(o.recordDir).Lists()
	if err != nil {
		o.t.Fatal(err)
	}

	blocks := slices.DeleteFunc(lists[0].Files, func(file backupstore.File) bool { return filepath.Ext(file.Path) != ".blk" })
	sum := blocks[o.random.IntN(len(blocks))].SHA256
	part := filepath.Join(o.recordDir, "parts", sum[:2], sum)
	content := ReadFile(o.t, part)
	content[o.random.IntN(len(content))] ^= 1
	WriteFile(o.t, part, content)

	o.expectRed("is damaged, and cannot be restored")

	restore := []string{"restore", "--from", o.recordDir, "--keys-from", o.keysDir}
	o.hosts[0].expect(terminal.ExitRefused, "backup/damaged", append(restore, "--drill")...)
	o.hosts[0].expect(0, "FAILED", append(restore, "--list")...)
	o.expectRed("the newest backup may not be whole")

	o.backUp()
	o.hosts[0].expect(0, "can be restored", append(restore, "--drill", "--backup", lists[0].Name)...)
}

// startTestSystem starts a copy under another address, decides something there, and runs the nightly job of the original.
func (o *operation) startTestSystem() {
	o.backUp()
	testSystem, meeting := o.restoreElsewhere(o.newestBackup())
	defer testSystem.front.signal(syscall.SIGKILL)
	ExpectTexts(o.t, "the start of a copy", testSystem.front.output.String(), "are a test copy")

	meeting.decide(o.subscriber.forbiddenDecision())
	tested := meeting.send(meeting.operator, &apiv1.TestWebhookRequest{Webhook: o.subscriber.webhook}).(*feedv1.WebhookTested)
	ExpectCode(o.t, "the test of a webhook", tested.Reason, "outgoing/held")

	testSystem.expect(terminal.ExitRefused, "backup/test-copy", o.nightlyJob()...)
}

// repeatLostVote loses a decision that a subscriber has received, and takes it again.
func (o *operation) repeatLostVote() {
	o.backUp()
	decision := Orari + ":" + NewID() + ":voto"
	o.decide(decision)
	o.subscriber.await(decision, 1)
	restores := o.subscriber.count(restoreSubject)

	o.restoreBackup(o.newestBackup(), len(o.hosts) > 1)
	o.decide(decision)
	o.subscriber.await(decision, 2)
	o.subscriber.await(restoreSubject, restores+1)
}

// restoreInPlace goes back to the newest backup on the same machines, as docs/backup.md says. No start gets a flag.
func (o *operation) restoreInPlace() {
	o.backUp()
	o.goOn()
	first := o.hosts[0]
	o.stopServices()

	layout := backups.Layout{DataDir: first.front.data}
	if len(o.hosts) > 1 {
		for _, h := range o.hosts {
			h.nats.stop()
		}
		for _, u := range []*unit{first.nats, o.hosts[1].nats, o.hosts[2].nats, o.hosts[1].front} {
			o.rename(u.data, filepath.Join(u.host.dir, "old-"+NewID()))
		}
		startNATS(o.t, o.hosts)

		layout.NATS, layout.NATSSecrets = "tls://"+first.address+":4222", filepath.Join(first.dir, "..", "secrets.yaml")
		layout.DirsByService = map[string]string{}
		for _, service := range []string{bus.People, bus.Ballots, bus.Views, bus.Clerk, bus.Feeds} {
			layout.DirsByService[service] = first.single.data
		}
	}

	printed, answers := &LogBuffer{}, bufio.NewReader(strings.NewReader("\nyes\n"))
	restore := backups.Restore{Layout: layout, DataBackupDir: o.recordDir, KeysDir: o.keysDir, Replacement: true}
	if err := restore.Run(o.t.Context(), &terminal.Terminal{Out: printed, Err: printed, In: answers}); err != nil {
		o.t.Fatalf("restore: %v\n%s", err, printed)
	}

	o.startServices()
	o.continueAfterRestore(o.newestBackup())
	o.backUp()
}

// misconfigure starts the real folder with --demo, and then with a misspelt variable.
func (o *operation) misconfigure() {
	h, settings := o.hosts[0], o.hosts[0].settings
	h.front.stop()
	h.front.start("--demo").await("has a real record").stop()

	h.settings = append(slices.Clone(settings), "TAVOLO_ALERTS_TO=tecnico@example.org")
	h.front.start().await(readyText)
	ExpectTexts(o.t, "the start", h.front.output.String(), "Write TAVOLO_ALERT_TO instead")
	o.expectRed("TAVOLO_ALERTS_TO is not a setting")

	h.settings = settings
	h.front.stop()
	h.front.start().await(readyText)
}
