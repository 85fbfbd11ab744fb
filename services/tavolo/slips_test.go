package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"tavolo/pkg/datadir"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// These tests make an operator's slips. Afterwards nothing is lost and every erasure holds, or Tavolo refuses.

// The keys and accounts are older than an erasure in the log, as on a standby that was away and takes over by force.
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
		group.cmd, group.base = serve(t, "--data", group.data, "--listen", "127.0.0.1:0", "--accept-lost-keys")
	}

	keys, olderKeys := filepath.Join(group.data, datadir.KeysFolder), filepath.Join(t.TempDir(), "keys")
	restart(func() error { return exec.Command("cp", "-a", keys, olderKeys).Run() })
	group.mustCall(group.operator, &apiv1.ForgetPersonRequest{
		Workspace: dsm, Initiative: orari, Participant: group.pseudonym, Reason: "Chiesto per iscritto", AtOnce: true,
	}, &apiv1.ForgetPersonResponse{})
	group.waitUntilForgotten()
	restart(func() error { return errors.Join(os.RemoveAll(keys), os.Rename(olderKeys, keys)) })

	me := &apiv1.MeView{}
	if group.mustCall(group.client, &apiv1.GetMeRequest{}, me); me.Account != "" {
		t.Errorf("the erased person is signed in as %q, want her signed out", me.Name)
	}
}
