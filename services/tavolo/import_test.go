package main

import (
	"path/filepath"
	"strings"
	"testing"

	"tavolo/internal/transport/call/apipath"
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
