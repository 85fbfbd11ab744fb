package main

import (
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/terminal"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func TestUserSeats_FindsAMemberWithoutAccountToErase(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	expect := func(status int, words string, args ...string) string {
		t.Helper()
		return ExpectCommand(t, status, words, append(args, "--server", base, "--data", data)...)
	}

	// A member who is added by name has not yet allowed it in the minutes.
	MustCall(t, OperatorClient(t, data), base, &commandv1.EnrolParticipants{
		Workspace: DSM, Initiative: Orari, ByName: true,
		Enrolments: []*commandv1.Enrolment{
			{Name: importer.ClearText("Nadia Verdi")},
			{Ref: importer.ClearText("elder"), Name: importer.ClearText("Ilda Moro")},
			{Ref: importer.ClearText("middle"), Name: importer.ClearText("Ilda Moro")},
			{Ref: importer.ClearText("younger"), Name: importer.ClearText("Ilda Moro")},
		},
	}, &commandv1.Receipt{})
	Until(t, "Nadia is listed", func() bool { return strings.Contains(expect(0, "", "user", DSM, "--seats"), "Nadia") })

	if got := expect(0, "", "user", DSM, "--initiative", Orari); got != "" {
		t.Errorf("a script's list of accounts = %q, want it empty", got)
	}
	expect(terminal.ExitRefused, "--seats", "user", DSM, "Nadia Verdi", "--initiative", Orari)
	expect(terminal.ExitRefused, "no department", "user", "dsm-mistyped", "--seats")

	expect(0, "younger  Ilda Moro (3), on the list since 20", "user", DSM, "moro", "--seats")
	expect(0, "They are forgotten", "forget", DSM, Orari, "elder", "--reason", "Her letter", "--at-once")
	Until(t, "the namesakes are numbered again", func() bool {
		return strings.Contains(expect(0, "", "user", DSM, "moro", "--seats"), "younger  Ilda Moro (2)")
	})

	line := strings.Fields(expect(0, "Nadia Verdi", "user", DSM, "verdi", "--seats"))
	expect(0, "They are forgotten", "forget", DSM, line[0], line[1], "--reason", "Her letter", "--at-once")
	expect(terminal.ExitRefused, "no name there", "user", DSM, "verdi", "--seats")
	expect(0, "Bruno", "user", DSM, "--seats", "--initiative", Orari)
}
