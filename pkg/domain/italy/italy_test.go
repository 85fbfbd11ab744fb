package italy

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestDay_EndsAtMidnightInItaly(t *testing.T) {
	t.Parallel()

	for day, want := range map[string][2]string{
		"2026-01-15": {"2026-01-14T23:00:00Z", "2026-01-15T23:00:00Z"},
		"2026-03-29": {"2026-03-28T23:00:00Z", "2026-03-29T22:00:00Z"},
		"2026-10-25": {"2026-10-24T22:00:00Z", "2026-10-25T23:00:00Z"},
	} {
		start, err := ParseDay(day)
		got := [2]string{start.UTC().Format(time.RFC3339), EndOfDay(start).UTC().Format(time.RFC3339)}
		if err != nil || got != want || Day(start.UTC()) != day {
			t.Errorf("%s lasts %v and is called %s (%v), want %v", day, got, Day(start.UTC()), err, want)
		}
	}
}

func TestNoOtherPackageLoadsATimeZone(t *testing.T) {
	t.Parallel()

	for _, folder := range []string{"../..", "../../../services", "../../../web/pages", "../../../cmd"} {
		err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || path == "../../domain/italy/italy.go" {
				return err
			}
			source, err := os.ReadFile(path)
			if strings.Contains(string(source), "time.LoadLocation(") {
				t.Errorf("%s loads a time zone, want it to use package italy", path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
