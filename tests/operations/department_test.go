package operations

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/testkit/diskfaults"
	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// otherDepartment is founded by beginOperation.
const otherDepartment = "dsm-vero"

// flipRecordBit damages a department's first commit. A second call undoes that.
func flipRecordBit(t *testing.T, data, workspace string) {
	flipBitAt(t, recordFile(data, workspace, "msgs/1.blk"), 40)
}

// cutRecord leaves only the beginning of a department's first commit, so that no repair can prove where the log ended.
func cutRecord(t *testing.T, data, workspace string) {
	if err := os.Truncate(recordFile(data, workspace, "msgs/1.blk"), 40); err != nil {
		t.Fatal(err)
	}
}

func (o *operation) departmentRestore(workspace string, more ...string) []string {
	return append([]string{"restore", "--from", o.recordDir, "--keys-from", o.keysDir, "--department", workspace}, more...)
}

// loseDepartment damages a department, follows the advice of the refused start, and starts again.
func (o *operation) loseDepartment(workspace string, flags ...string) {
	o.t.Helper()
	only := o.hosts[0]
	only.front.stop()
	cutRecord(o.t, only.front.data, workspace)
	only.front.start().await("`tavolo restore --department " + workspace + "`").stop()

	only.expect(0, "Restored the department "+workspace, o.departmentRestore(workspace, flags...)...)
	only.front.start().await(readyText)
}

func TestRestoreDepartment_UndoesCorrectionsButNoErasure(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	for _, kind := range kindNames() {
		o.add(kind)
	}
	o.backUp()
	correctAll := func() {
		for _, e := range o.erasables {
			if e.correct != nil {
				e.correct()
			}
		}
	}
	restore := func() {
		o.loseDepartment(DSM, "--backup", o.backups[0].name)
		o.continueFrom(o.compare("the restored department", o.afterRestore(o.backups[0].snapshot, o.snapshot())))
		o.backUp() // its drill opens every text and file
	}

	correctAll()
	restore()

	correctAll()
	o.erase(o.erasables...)
	restore()
}

func TestRestore_EndsSeatsThatTheRecordLacks(t *testing.T) {
	t.Parallel()

	for name, restore := range map[string]func(o *operation) []string{
		"one department": func(o *operation) []string { return o.departmentRestore(DSM) },
		"everything": func(o *operation) []string {
			o.remove(o.hosts[0].front.data)
			return []string{"restore", "--from", o.recordDir, "--keys-from", o.keysDir, "--replacement"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			o := beginOperation(t, 1)
			only := o.hosts[0]
			o.backUp()
			nina := o.enter()
			lead := o.enterWith(&apiv1.InviteRequest{Workspace: DSM, Initiative: Orari, Grant: apiv1.Grant_GRANT_FACILITATE})
			o.backUp()

			only.front.stop()
			only.expect(0, "have therefore ended: 2.", append(restore(o), "--backup", o.backups[0].name)...)
			only.front.start().await(readyText)
			o.operator = OperatorClient(t, only.front.data)

			memberships := func(p person) []*apiv1.Membership {
				return o.send(p.phone, &apiv1.GetMeRequest{}).(*apiv1.MeView).Memberships
			}
			o.send(o.electors[0].phone, getGroup)
			code, _ := Call(nina.phone, o.base, getGroup, &apiv1.InitiativeView{})
			ExpectCode(t, "reading the group without a seat", code, "gateway/not-permitted")
			if got := memberships(lead); len(got) != 1 || got[0].Participant != "" || got[0].Grant != apiv1.Grant_GRANT_FACILITATE {
				t.Errorf("memberships of a facilitator = %v, want her right without a seat", got)
			}

			invitation := o.send(o.operator, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}).(*apiv1.InvitationMade)
			o.send(nina.phone, &apiv1.EnterRequest{Secret: invitation.Secret, Constituency: "user", Id: NewID()})
			o.send(o.operator, &apiv1.ForgetPersonRequest{
				Workspace: DSM, Initiative: Orari, Participant: memberships(nina)[0].Participant, Reason: "Chiesto", AtOnce: true,
			})
			only.front.await("clerk: erased a person")
			o.backUp()
		})
	}
}

func TestRestore_EndsAccessToAGroupThatTheRecordLacks(t *testing.T) {
	t.Parallel()

	const lost = "cucina"
	o := beginOperation(t, 1)
	only := o.hosts[0]
	found := func() {
		o.send(o.operator, &commandv1.OpenInitiative{Workspace: DSM, Initiative: lost, Title: ClearText("Cucina")})
	}
	toLead := &apiv1.InviteRequest{Workspace: DSM, Initiative: lost, Grant: apiv1.Grant_GRANT_FACILITATE}

	o.backUp()
	found()
	lead := o.enterWith(toLead)
	unused := o.send(o.operator, toLead).(*apiv1.InvitationMade)

	only.front.stop()
	only.expect(0, "", o.departmentRestore(DSM)...)
	only.front.start().await(readyText)
	o.operator = OperatorClient(t, only.front.data)
	found()

	code, _ := Call(lead.phone, o.base, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: lost}, &apiv1.InitiativeView{})
	ExpectCode(t, "reading the next group with that id", code, "gateway/not-permitted")
	if code, _ := Call(lead.phone, o.base, &apiv1.EnterRequest{Secret: unused.Secret, Id: NewID()}, &apiv1.MeView{}); code == "" {
		t.Error("an invitation to the lost group opens the next group with that id")
	}
}

func TestRestore_EndsSeatsThatAClusterLacks(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	o.backUp()
	nina := o.enter()
	o.backUp()
	o.restoreBackup(o.backups[0], true)

	o.send(o.electors[0].phone, getGroup)
	code, _ := Call(nina.phone, o.base, getGroup, &apiv1.InitiativeView{})
	ExpectCode(t, "reading the group without a seat", code, "gateway/not-permitted")
}

func TestRestore_ListsNoFormerMemberAgain(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	left, removed, returned := o.enter(), o.enter(), o.enter()
	o.backUp()

	end := func(p person) *commandv1.EndMembership {
		return &commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: p.participant}
	}
	o.send(returned.phone, end(returned))
	o.send(o.operator, &commandv1.ResumeMembership{Workspace: DSM, Initiative: Orari, Participant: returned.participant})
	o.send(left.phone, end(left))
	o.send(o.operator, &apiv1.SetGrantRequest{Workspace: DSM, Initiative: Orari, Account: removed.account})
	o.send(o.operator, end(removed))
	Until(t, "the list of erasures has the last end", func() bool {
		list, _ := erasurelist.Read(monitor.ErasureList(o.hosts[0].front.data))
		return len(list.Latest(erasurelist.Removal)) > 0
	})

	o.loseDepartment(DSM)
	for p, want := range map[person]eventv1.MembershipEnd{
		left:     eventv1.MembershipEnd_MEMBERSHIP_END_LEFT,
		removed:  eventv1.MembershipEnd_MEMBERSHIP_END_ACCESS_WITHDRAWN,
		returned: eventv1.MembershipEnd_MEMBERSHIP_END_UNSPECIFIED,
	} {
		Until(t, fmt.Sprint("a membership has the end ", want), func() bool {
			group := o.send(o.operator, getGroup).(*apiv1.InitiativeView)
			return FindParticipant(group, p.participant).GetMembershipEnd().GetEnd() == want
		})
	}
}

func TestRestore_OfATooOldBackupErasesNoOne(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	only := o.hosts[0]
	names := func() (names []string) {
		for _, person := range o.send(o.operator, getGroup).(*apiv1.InitiativeView).Participants {
			names = append(names, person.Name)
		}
		return names
	}

	o.backUp()
	o.enter()
	o.backUp()
	want, tooOld, newer := names(), o.backups[0].name, o.backups[1].name

	for _, name := range []string{tooOld, newer} {
		only.front.stop()
		only.expect(0, "Restored the department", o.departmentRestore(DSM, "--backup", name)...)
		only.front.start().await(readyText)
		o.backUp()
	}
	if got := names(); !slices.Equal(got, want) {
		t.Errorf("names after the second restore = %q, want %q", got, want)
	}
}

func TestDoctor_LeadsToRestoreOfVanishedDepartment(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	only := o.hosts[0]
	o.backUp()
	later := &apiv1.GetInitiativeRequest{Workspace: otherDepartment, Initiative: "nuovo"}
	o.send(o.operator, &commandv1.OpenInitiative{Workspace: otherDepartment, Initiative: "nuovo", Title: ClearText("Nuovo")})
	o.remove(filepath.Join(only.front.data, "log/jetstream/LOG/streams/LOG_"+DSM))

	Until(t, "the doctor advises a restart", func() bool {
		_, findings := only.run("doctor")
		return strings.Contains(findings, "restart Tavolo") && strings.Contains(findings, "tavolo restore --department")
	})
	only.front.stop()
	only.front.start().await("`tavolo restore --department " + DSM + "`").stop()
	only.expect(0, "Restored the department", o.departmentRestore(DSM)...)
	only.front.start().await(readyText)
	o.check()
	o.send(o.operator, later)
}

func (o *operation) openVote(id string, isSecret bool, lasts time.Duration) {
	opening := &commandv1.OpenVoting{Workspace: DSM, Decision: id}
	for _, voter := range append([]elector{{person: o.enter()}, {person: o.enter()}}, o.electors...) {
		opening.Electors = append(opening.Electors, BindingElector(voter.participant))
	}
	o.record(&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: slipsItem, Question: ClearText("Chi?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: &eventv1.Charter{Rule: majority.Rule, Boxed: isSecret}})

	o.repeat(anew(func() attempt {
		opening.ClosesAt = timestamppb.New(time.Now().Add(lasts))
		return o.request(o.operator, opening)
	}))
}

func TestRestoreDepartment_TouchesOnlyItsVotesAndFeed(t *testing.T) {
	t.Parallel()

	const secretVote, lostVote = slipsSession + ":segreto", Orari + ":persa:voto"
	o := beginOperation(t, 1)
	only := o.hosts[0]
	castSecret := func() string {
		code, _ := Call(o.electors[0].phone, o.base, &commandv1.CastSecretBallot{
			Workspace: DSM, Decision: secretVote, Participant: o.electors[0].participant, Choice: eventv1.Choice_CHOICE_FOR,
		}, &commandv1.Receipt{})
		return code
	}

	o.openVote(secretVote, true, time.Hour)
	o.backUp()

	o.add("photo erased")
	o.watchPhone(o.enter())
	o.castBallot()
	o.decide(lostVote)
	o.subscriber.await(lostVote, 1)
	only.expect(terminal.ExitRefused, "Tavolo is running", o.departmentRestore(DSM)...)

	o.loseDepartment(otherDepartment)
	o.check()
	ExpectCode(t, "a secret ballot after another department's restore", castSecret(), "")

	o.loseDepartment(DSM)
	o.compare("the restored department", o.afterRestore(o.backups[0].snapshot, o.snapshot()))
	if code := castSecret(); code != "ballots/key-lost" && code != "decision/cancelled" {
		t.Errorf("a secret ballot after the restore = %q, want an annulled vote", code)
	}

	o.subscriber.await(restoreSubject, 1)
	o.decide(lostVote)
	o.subscriber.await(lostVote, 2)
	only.expect(0, "begins a new line", o.nightlyJob()...)

	only.front.stop()
	if entries := RestoreEntries(t, only.front.data); len(entries) != 2 || entries[0].Checkpoint == "" {
		t.Errorf("entries about a restore = %v, want one in each department, with its last checkpoint", entries)
	}
}

func TestRestoreDepartment_RepeatsDeadlineThatHasPassed(t *testing.T) {
	t.Parallel()

	const id = slipsSession + ":scade"
	o := beginOperation(t, 1)
	only := o.hosts[0]
	isClosed := func() bool {
		return slices.ContainsFunc(o.send(o.operator, getMeeting).(*apiv1.SessionView).Items[0].Decisions,
			func(d *apiv1.DecisionView) bool { return d.Id == id && d.ClosedAt != nil })
	}

	o.openVote(id, false, 3*time.Second)
	only.expect(0, "", "backup", "--to", o.recordDir, "--keys-to", o.keysDir)
	Until(t, "the vote closes", isClosed)

	o.loseDepartment(DSM)
	Until(t, "the vote closes again", isClosed)
}

func TestRestoreDepartment_ExcusesNoOtherLoss(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	only, data := o.hosts[0], o.hosts[0].front.data
	o.backUp()
	o.castBallot()
	only.front.stop()

	foreign, record, keys, empty := BackupFolders(t)
	backUpExample(t, firstExample, foreign, record, keys)
	for want, args := range map[string][]string{
		"backup/department-missing":           o.departmentRestore("../keys"),
		"It has: " + DSM:                      o.departmentRestore(""),
		"backup/department-of-other":          o.departmentRestore(DSM, "--data", foreign),
		"backup/department-needs-one-machine": o.departmentRestore(DSM, "--data", empty),
		"--replacement":                       o.departmentRestore(DSM, "--replacement=false"),
	} {
		only.expect(terminal.ExitRefused, want, args...)
	}

	flipRecordBit(t, data, otherDepartment)
	only.expect(0, "It lacks", o.departmentRestore(DSM)...)
	only.expect(terminal.ExitRefused, "folder/restore-needs-start", "replay")
	only.expect(terminal.ExitRefused, "backup/record-incomplete", o.nightlyJob()...)
	only.front.start().await("--department " + otherDepartment).stop()

	flipRecordBit(t, data, otherDepartment)
	only.expect(0, "can be restored", o.nightlyJob()...)
	log, restoredLog := filepath.Join(data, "log"), filepath.Join(only.dir, "restored-log")
	NewLauncher(t).MustRun("cp", "-a", log, restoredLog)
	only.front.start().await(readyText).stop()

	o.rename(log, filepath.Join(only.dir, "later-log"))
	o.rename(restoredLog, log)
	only.front.start().await("folder/log-shorter")
}

func TestRestoreDepartment_CanBeRepeatedAfterKill(t *testing.T) {
	t.Parallel()

	original, record, keys, _ := BackupFolders(t)
	launcher := NewLauncher(t)
	backUpExample(t, firstExample, original, record, keys)
	server := launcher.Start(original)
	want := server.Roles()
	server.Propose("perso")
	server.Stop()
	cutRecord(t, original, DSM)

	stride := int64(2)
	if longrun.Enabled() {
		stride = 1
	}
	for step := int64(2); ; step += stride { // the first rename stores the note
		data := fmt.Sprint(original, step)
		launcher.MustRun("cp", "-a", original, data)
		restore := []string{"restore", "--from", record, "--keys-from", keys, "--data", data, "--department", DSM}
		if !killAtRename(t, step, data, restore) {
			if step < 6 {
				t.Errorf("the restore ended before rename %d, want more steps", step)
			}
			return
		}

		launcher.ExpectRefusal(data, "folder/restore-unfinished", "--department "+DSM)
		ExpectCommand(t, 0, "", restore...)
		server := launcher.Start(data)
		if got := server.Roles(); got != want {
			t.Errorf("roles after a kill at rename %d = %s, want %s", step, got, want)
		}
		server.Stop()

		if aside, _ := filepath.Glob(data + "/replaced-*/log/jetstream/LOG/streams/LOG_" + DSM); len(aside) == 0 {
			t.Errorf("after a kill at rename %d the damaged record is gone, want it set aside", step)
		}
	}
}

// killAtRename does not count the renames within the staging folder.
func killAtRename(t *testing.T, step int64, data string, args []string) (wasKilled bool) {
	cmd := HelperProgram(t, "watched", append([]string{ProgramPath(t)}, args...)...)
	disk, err := diskfaults.Run(cmd, data)
	if errors.Is(err, diskfaults.ErrNowhere) {
		t.Skipf("a kill at each rename needs a system on which the test can intercept file operations: %v", err)
	} else if err != nil {
		t.Fatal(err)
	}

	var renames atomic.Int64
	disk.Refuse(func(op diskfaults.Op) syscall.Errno {
		if op.Kind == diskfaults.Rename && !strings.HasPrefix(op.To, monitor.RestoringPrefix) && renames.Add(1) >= step {
			_ = cmd.Process.Kill()
			return syscall.EIO
		}
		return 0
	})
	_ = cmd.Wait()
	return renames.Load() >= step
}
