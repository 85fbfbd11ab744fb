package main

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
)

func answering(answers string) *terminal.Terminal {
	return &terminal.Terminal{Out: io.Discard, Err: io.Discard, In: bufio.NewReader(strings.NewReader(answers))}
}

func startWithoutAccountsAndFiles(accepted datadir.AcceptedLosses) error {
	switch {
	case !accepted.LostAccounts:
		return decider.Refuse("folder/accounts-missing", "file", "accounts.db")
	case !accepted.LostFiles:
		return decider.Refuse("folder/files-missing", "file", "files")
	}
	return nil
}

func TestStartAtTerminalAsksAboutEachLoss(t *testing.T) {
	for answers, wantStart := range map[string]bool{"yes\nyes\n": true, "yes\nno\n": false, "no\n": false, "": false} {
		err := startAskingAboutLosses(t.Context(), answering(answers), t.TempDir(), startWithoutAccountsAndFiles)
		if (err == nil) != wantStart {
			t.Errorf("start with the answers %q = %v, want a start: %t", answers, err, wantStart)
		}
	}
}

func TestAcceptLoss_HoldsForOneStart(t *testing.T) {
	command, service := &acceptLossCmd{Data: t.TempDir()}, &terminal.Terminal{Out: io.Discard, Err: io.Discard}
	expectStart := func(want string) {
		t.Helper()
		err := startAskingAboutLosses(t.Context(), service, command.Data, startWithoutAccountsAndFiles)
		if decider.CodeOf(err) != want {
			t.Fatalf("start = %v, want %q", err, want)
		}
	}
	expectAnswer := func(operator *terminal.Terminal, wantAccepted bool) {
		t.Helper()
		if err := command.Run(t.Context(), operator); (err == nil) != wantAccepted {
			t.Fatalf("accept-loss = %v, want it accepted: %t", err, wantAccepted)
		}
	}

	expectAnswer(answering("yes\n"), false) // no start was refused yet
	expectStart("folder/accounts-missing")
	expectAnswer(service, false)
	expectAnswer(answering("no\n"), false)
	expectStart("folder/accounts-missing")

	expectAnswer(answering("yes\n"), true)
	expectStart("folder/files-missing")
	expectAnswer(answering("yes\n"), true)
	expectStart("")
	expectStart("folder/accounts-missing")
}

func TestAcceptLoss_KnowsEveryRefusalThatNamesIt(t *testing.T) {
	for _, code := range catalogue.Codes(catalogue.English) {
		isNamed := strings.Contains(catalogue.Sentence(code, catalogue.English, nil), "tavolo accept-loss")
		if field, _ := findLoss(&datadir.AcceptedLosses{}, code); (field != nil) != isNamed {
			t.Errorf("%s: names the command: %t, can be accepted: %t; want both alike", code, isNamed, field != nil)
		}
	}
}
