package durability

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/testkit/diskfaults"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// takeoverLimit is the time from the start of the program to its first ballot, as docs/machines.md promises it.
const takeoverLimit = 5 * time.Second

// Replicated storage has everything that was synced when a machine fails, and the platform starts another on it.
func TestSecretVoteContinuesOnAnotherHost(t *testing.T) {
	lab := openLaboratory(t)
	elsewhere := &laboratory{t: t, program: underOtherHostName(t, lab.program)}

	data := filepath.Join(t.TempDir(), "data")
	first, disk, err := lab.serve(data, true, "--demo")
	if err != nil {
		t.Fatal(err)
	}
	defer first.kill()

	const voters, earlyVoters = 10, 6
	meeting := beginLife(disk, first.base, MustReadToken(t, data), 1)
	meeting.arrive(voters)
	decision := meeting.session + ":segreto"
	meeting.openVote(decision, meeting.people, true)
	for _, p := range meeting.people[:earlyVoters] {
		meeting.castBallot(p, decision, eventv1.Choice_CHOICE_FOR, true)
	}
	cutAt := disk.Now()
	first.kill()

	for _, keep := range []diskfaults.Keep{diskfaults.Nothing, diskfaults.Some} {
		dir := t.TempDir()
		if err := errors.Join(meeting.unexpectedRefusals(), disk.Leave(diskfaults.Cut{At: cutAt, Keep: keep}, dir, isReserve)); err != nil {
			t.Fatal(err)
		}

		begun := time.Now()
		second, _, err := elsewhere.serve(filepath.Join(dir, "data"), false)
		if err != nil {
			t.Fatal(err)
		}
		defer second.kill()

		for i, p := range meeting.people[earlyVoters:] {
			MustCall(t, p.client, second.base, &commandv1.CastSecretBallot{
				Workspace: DSM, Decision: decision, Participant: p.pseudonym, Choice: eventv1.Choice_CHOICE_AGAINST,
			}, &commandv1.Receipt{})

			if wait := time.Since(begun); i == 0 && wait > takeoverLimit {
				t.Errorf("the first ballot was confirmed after %v, want at most %v", wait, takeoverLimit)
			} else if i == 0 {
				t.Logf("unsynced data kept: %v; the first ballot was confirmed after %v", keep, wait)
			}
		}

		closed, view := &commandv1.Receipt{}, &apiv1.DecisionView{}
		MustCall(t, meeting.operator, second.base, &commandv1.CloseVoting{Workspace: DSM, Decision: decision}, closed)
		MustCall(t, meeting.operator, second.base, &apiv1.GetDecisionRequest{
			Workspace: DSM, Decision: decision, AtLeastSequence: closed.Sequence,
		}, view)
		if view.Tally.GetFor() != earlyVoters || view.Tally.GetAgainst() != voters-earlyVoters {
			t.Errorf("tally = %v, want %d for and %d against", view.Tally, earlyVoters, voters-earlyVoters)
		}
	}
}

// underOtherHostName returns a script that runs a program with a host name of its own.
func underOtherHostName(t *testing.T, program string) string {
	const prefix = `unshare --map-root-user --uts sh -c 'hostname other-machine && exec "$0" "$@"'`
	if printed, err := exec.Command("sh", "-c", prefix+" hostname").CombinedOutput(); string(printed) != "other-machine\n" {
		t.Skipf("no other host name can be set here: %v: %s", err, printed)
	}

	script := filepath.Join(t.TempDir(), "elsewhere")
	if err := os.WriteFile(script, fmt.Appendf(nil, "#!/bin/sh\nexec %s %q \"$@\"\n", prefix, program), 0o700); err != nil {
		t.Fatal(err)
	}
	return script
}
