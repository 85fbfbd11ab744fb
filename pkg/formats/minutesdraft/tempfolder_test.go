package minutesdraft_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
)

// A reader that is killed cannot clean up, so it must create no file at all. Even one that it removes again would change
// the time of the folder.
func TestRead_UnpacksNothingIntoTheTemporaryFolder(t *testing.T) {
	folder, untouched := t.TempDir(), time.Unix(1e9, 0)
	t.Setenv("TMPDIR", folder)

	huge := "<a>" + strings.Repeat(" ", 65<<20)
	for _, parts := range []map[string]string{
		{"xl/workbook.xml": "<a/>", "xl/worksheets/sheet1.xml": huge},
		{"xl/workbook.xml": "<a/>", "xl/sharedStrings.xml": huge},
		{"word/document.xml": huge},
		{"content.xml": huge},
	} {
		if err := os.Chtimes(folder, untouched, untouched); err != nil {
			t.Fatal(err)
		}
		_, readErr := minutesdraft.Read("x", zipped(t, parts))

		info, err := os.Stat(folder)
		if err != nil {
			t.Fatal(err)
		}
		if isUsed := !info.ModTime().Equal(untouched); isUsed || decider.CodeOf(readErr) != "draft/too-large" {
			t.Errorf("%.30q: got %v, temporary folder used: %t; want draft/too-large without it", parts, readErr, isUsed)
		}
	}
}
