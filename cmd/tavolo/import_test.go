package main

import (
	"bufio"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

func TestImport_SaysThatAGroupIsPublic(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	server := NewLauncher(t).Start(data, "--demo")
	namesGroup := func() bool {
		printed := ExpectCommand(t, 0, "", "import", "--data", data, "../../examples/1-apertura-del-sabato.yaml")
		return strings.Contains(printed, Orari)
	}

	if namesGroup() {
		t.Error("the import warns of a private group")
	}
	server.MustPost(apipath.InitiativeServiceSetPublication, `{"workspace":"dsm-esempio","initiative":"csm-orari","public":true}`)
	Until(t, "the import warns of the public group", namesGroup)
}

func TestImport_AsksAnOperatorBeforePublishing(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		groups  []string
		answers string
		goesOn  bool
	}{{[]string{Orari}, "no\n", false}, {[]string{Orari}, "yes\n", true}, {nil, "no\n", true}} {
		operator := &terminal.Terminal{Out: io.Discard, Err: io.Discard, In: bufio.NewReader(strings.NewReader(c.answers))}
		if err := confirmPublication(t.Context(), operator, c.groups); (err == nil) != c.goesOn {
			t.Errorf("public groups %q and the answer %q give %v, want to go on: %t", c.groups, c.answers, err, c.goesOn)
		}
	}
}
