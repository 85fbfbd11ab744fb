package main

import (
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// A list of areas is accepted as Notepad saves it. A faulty one stops the start, with the name of the file and the
// cause.
func TestReadPartitions_AcceptsWindowsEncodings(t *testing.T) {
	shipped := ReadFile(t, "../../pkg/domain/territory/lists/macro3.json")

	list := strings.NewReplacer("macro3", "bacini", "Sud e Isole", "Più a sud", `"01"`, `"Piemonte"`, "\n",
		"\r\n").Replace(string(shipped))
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(list)
	if err != nil {
		t.Fatal(err)
	}

	name := filepath.Join(t.TempDir(), "bacini.json")
	for encoding, text := range map[string]string{
		"UTF-8": list, "with a mark": "\ufeff" + list, "UTF-16": utf16, "Windows": strings.ReplaceAll(list, "ù", "\xf9"),
	} {
		WriteFile(t, name, []byte(text))
		partitions, err := readPartitions([]string{name})
		if err != nil {
			t.Errorf("read %s: %v", encoding, err)
			continue
		}
		p, _ := partitions.Named("bacini")
		if area, ok := p.Of("Sicilia"); !ok || area.It != "Più a sud" {
			t.Errorf("%s: Sicily lies in %q, want Più a sud", encoding, area.It)
		}
	}

	t.Setenv("TAVOLO_LANG", "it")
	WriteFile(t, name, []byte(strings.Replace(list, `"version": 1,`, `"version": 1`, 1)))
	ExpectCommand(t, terminal.ExitRefused, "bacini.json: L'elenco delle aree non è un JSON: si interrompe alla riga 4",
		"serve", "--data", t.TempDir(), "--partition", name)
}
