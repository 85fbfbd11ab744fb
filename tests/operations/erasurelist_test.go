package operations

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"tavolo/pkg/privacy/erasurelist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The data folder is put back without `tavolo restore`, so only the second copy of the list can tell what was erased.
func TestSecondListKeepsErasuresAfterARollback(t *testing.T) {
	t.Parallel()
	c := startCanary(t, "--smtp", "smtp://127.0.0.1:1", "--smtp-from", "tavolo@example.org")
	c.fillEveryField()
	stop := func(signal os.Signal) {
		_ = c.cmd.Process.Signal(signal)
		_ = c.cmd.Wait()
	}
	consent := func(code string, given bool) {
		c.sendCommand(c.client, &commandv1.StateConsents{
			Workspace: DSM, Initiative: Orari, Participant: c.pseudonym,
			Consents: []*eventv1.ConsentStated{{Participant: c.pseudonym, Consent: code, Given: given, Version: 3}},
		})
	}
	reword := func(number uint32, text string) {
		c.sendCommand(c.client, &commandv1.WordContribution{
			Workspace: DSM, Item: canaryItem, Session: canarySession, Number: number, By: c.pseudonym, Text: ClearText(text),
		})
	}

	consent("research", true)
	consent("words_in_minutes", true)
	c.sendCommand(c.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	record, keys, snapshot := t.TempDir(), filepath.Join(t.TempDir(), "keys"), t.TempDir()
	RunProgram(t, "backup", "--data", c.data, "--to", record, "--keys-to", keys)
	stop(syscall.SIGTERM)
	copyFolder := func(from, to string) {
		ForEachFile(t, from, func(path string, content []byte) {
			name, _ := filepath.Rel(from, path)
			_ = os.MkdirAll(filepath.Dir(filepath.Join(to, name)), 0o700)
			WriteFile(t, filepath.Join(to, name), content)
		})
	}
	copyFolder(c.data, snapshot)
	c.cmd, c.base = Serve(t, c.args...)

	rename := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	doctor := func() string {
		_, printed := RunCommand(t, "doctor", "--data", c.data)
		return printed
	}
	rename(keys, keys+"-away")
	c.sendCommand(c.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari})
	ExpectTexts(t, "doctor while the folder is away", doctor(), "latest erasures")
	rename(keys+"-away", keys)

	reword(1, "only corrected")
	reword(2, "second wording")
	reword(2, "third wording")
	consent("words_in_minutes", false)
	consent("words_in_minutes", true)
	consent("research", false)
	c.sendCommand(c.operator, &commandv1.ForgetDocument{
		Workspace: DSM, Session: canarySession, Number: 1, Reason: ClearText("Si vede una persona"),
	})
	ExpectTexts(t, "doctor after the folder has returned", doctor(), "!latest erasures")
	c.sendCommand(c.operator, &commandv1.ForgetContribution{
		Workspace: DSM, Item: canaryItem, Session: canarySession, Number: 2, Reason: ClearText("Nomina una persona"),
	})
	stop(syscall.SIGKILL)

	rename(c.data, c.data+"-lost")
	copyFolder(snapshot, c.data)
	c.lastSequence = 0
	var sequences []uint64
	for range 2 {
		c.cmd, c.base = Serve(t, c.args...)
		group := &apiv1.InitiativeView{}
		c.mustCall(c.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, group)
		if sequences = append(sequences, group.Sequence); group.Public {
			t.Error("the group is public again")
		}

		c.mustCall(c.client, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, group)
		given := map[string]bool{}
		for _, answer := range FindParticipant(group, c.pseudonym).Consents {
			given[answer.Consent] = answer.Given
		}
		if given["research"] || !given["words_in_minutes"] {
			t.Errorf("consents = %v, want words_in_minutes without research", given)
		}

		ExpectTexts(t, "responses", c.allResponses(), "zzcanarino-parole", "!zzcanarino-consiglio", "!zzcanarino-foto")
		Until(t, "the photo's file is deleted", func() bool { return c.countSealedFiles() == 0 })
		stop(syscall.SIGTERM)
	}

	if sequences[0] != sequences[1] {
		t.Errorf("sequences after two starts = %v, want the second to record nothing", sequences)
	}
	ExpectTexts(t, "the list", string(ReadFile(t, erasurelist.In(keys))), "!zzcanarino", "!persona")
}
