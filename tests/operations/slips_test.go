package operations

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// These tests make an operator's slips. Afterwards nothing is lost and every erasure holds, or Tavolo refuses.

// The keys and accounts are older than an erasure in the log, as after an older copy of them was put back.
func TestStart_RepeatsErasuresOfTheLog(t *testing.T) {
	t.Parallel()

	group := startCanary(t)
	group.client, group.pseudonym = group.enter("Dina")
	restart := func(whileStopped func() error) {
		t.Helper()
		_ = group.cmd.Process.Signal(os.Interrupt)
		_ = group.cmd.Wait()
		if err := whileStopped(); err != nil {
			t.Fatal(err)
		}
		group.cmd, group.base = Serve(t, "--data", group.data, "--listen", "127.0.0.1:0", "--accept-lost-keys")
	}

	keys, olderKeys := filepath.Join(group.data, datadir.KeysFolder), filepath.Join(t.TempDir(), "keys")
	restart(func() error { return exec.Command("cp", "-a", keys, olderKeys).Run() })
	group.mustCall(group.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: group.pseudonym, Reason: "Chiesto per iscritto", AtOnce: true,
	}, &apiv1.ForgetPersonResponse{})
	group.waitUntilForgotten()
	restart(func() error { return errors.Join(os.RemoveAll(keys), os.Rename(olderKeys, keys)) })

	me := &apiv1.MeView{}
	if group.mustCall(group.client, &apiv1.GetMeRequest{}, me); me.Account != "" {
		t.Errorf("the erased person is signed in as %q, want her signed out", me.Name)
	}
}

// The keys were restored, but the outside server has no record: a cluster has deleted the restored streams.
func TestStart_RefusesKeysWithoutOutsideRecord(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	ExpectCommand(t, 0, "", "import", "--data", data, "../../examples/1-apertura-del-sabato.yaml")
	if err := os.RemoveAll(filepath.Join(data, datadir.LogFolder)); err != nil {
		t.Fatal(err)
	}

	server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: "127.0.0.1:0", Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Shutdown()

	secrets, _ := WriteSecrets(t, server)
	started, err := StartNode(t.Context(), node.Options{
		Dir: data, Services: []string{bus.People}, NATS: server.URL(), Secrets: secrets,
		Logger: terminal.ErrorLogger(t.Output()),
	})
	if err == nil {
		_ = started.Close()
	}
	if decider.CodeOf(err) != "folder/outside-log-empty" {
		t.Errorf("start = %v, want folder/outside-log-empty", err)
	}
}

// The machine was off for a month, and no time service confirms its clock. Later it is off for a year.
func TestStart_WaitsUntilDateIsConfirmed(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	only, today := o.hosts[0], time.Now().AddDate(0, 0, 31)
	only.front.stop()

	only.front.start(clockAhead(31)).await(asksDateText)
	only.expect(terminal.ExitFailed, "clock/unconfirmed", "healthy")
	ExpectTexts(t, "a stranger's answer", o.giveDate(NewPhone(), today), "used Tavolo before")
	memberPage := o.giveDate(o.electors[0].phone, today)
	ExpectTexts(t, "a member's answer", memberPage, "Tavolo is starting")
	if strings.Contains(memberPage, `href="/enter`) {
		t.Error("the page offers signing in to a member who is signed in")
	}
	only.front.await(readyText).stop()

	only.front.start(clockAhead(365)).await("clock/far-ahead").stop()
	confirmation := regexp.MustCompile(`--confirm-date [0-9-]+`).FindString(only.front.output.String())
	only.front.start(append(strings.Fields(confirmation), clockAhead(365))...).await(readyText).stop()
	only.front.start(clockAhead(366)).await(readyText).stop()
}

func TestServe_ReportsMistypedConfirmDate(t *testing.T) {
	t.Parallel()

	data := t.TempDir()
	if err := monitor.LastServerRun.WriteTime(data, time.Now().AddDate(-1, 0, 0)); err != nil {
		t.Fatal(err)
	}

	serve := []string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--confirm-date"}
	ExpectCommand(t, terminal.ExitRefused, `not "19/03/2026"`, append(serve, "19/03/2026")...)
	ExpectCommand(t, terminal.ExitFailed, "--confirm-date 2001-03-19 is ignored", append(serve, "2001-03-19")...)
}

func TestCommands_OnlyReadWhileDateIsInDoubt(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	ExpectCommand(t, 0, "", "import", "--data", data, "../../examples/1-apertura-del-sabato.yaml")
	if err := monitor.LastServerRun.WriteTime(data, time.Now().AddDate(-1, 0, 0)); err != nil {
		t.Fatal(err)
	}

	ExpectCommand(t, 0, "Decisive", "roles", "--data", data)
	ExpectCommand(t, terminal.ExitFailed, "--confirm-date", "import", "--data", data, "../../examples/2-trasporto.yaml")
}
