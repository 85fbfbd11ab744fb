package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

func TestInstalledSettings_ApplyOnlyWithoutDataFolder(t *testing.T) {
	settings := "# TAVOLO_DATA=/old\nTAVOLO_NATS=tls://n1\nTAVOLO_RECORD_BACKUP=\"/mnt/one\"\n"
	t.Setenv("TAVOLO_SETTINGS", WriteFile(t, filepath.Join(t.TempDir(), "tavolo"), []byte(settings)))

	for typed, want := range map[string]map[string]any{
		"restore": {"data": "/var/lib/tavolo", "nats": "tls://n1", "from": "/mnt/one"},
		"restore --data /d --from /r --keys-from /k": {"data": "/d", "nats": ""},
		"generate": {"data": "tavolo-sample"},
		"serve":    {"data": "tavolo-data", "nats": ""},
	} {
		parser, err := newParser(&terminal.Terminal{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := parser.Parse(strings.Fields(typed))
		if err != nil {
			t.Fatalf("parse %q: %v", typed, err)
		}

		here, _ := filepath.Abs(".")
		got := map[string]any{}
		for _, flag := range parsed.Flags() {
			if _, wanted := want[flag.Name]; wanted {
				got[flag.Name] = strings.TrimPrefix(parsed.FlagValue(flag).(string), here+"/")
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("flags of %q (-want +got):\n%s", typed, diff)
		}
	}
}

func TestInstalledSettings_ChooseTheLanguageOfCommands(t *testing.T) {
	t.Setenv("TAVOLO_SETTINGS", WriteFile(t, filepath.Join(t.TempDir(), "tavolo"), []byte("TAVOLO_LANG=it\n")))
	t.Setenv("LC_ALL", "C")

	for exported, want := range map[string]string{"": "Uso:", "en": "Usage:"} {
		t.Setenv("TAVOLO_LANG", exported)
		var help strings.Builder
		run([]string{"restore", "--help"}, &help, io.Discard)
		if !strings.Contains(help.String(), want) {
			t.Errorf("with TAVOLO_LANG=%q, the help lacks %q:\n%s", exported, want, &help)
		}
	}
}
