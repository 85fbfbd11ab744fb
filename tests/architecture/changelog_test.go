package architecture

import (
	"strings"
	"testing"
	"time"
)

func TestChangelogDatesEveryVersion(t *testing.T) {
	t.Parallel()

	for line := range strings.Lines(readFile(t, "CHANGELOG.md")) {
		if !releaseHeading.MatchString(line) {
			continue
		}

		_, day, _ := strings.Cut(strings.TrimSpace(line), " - ")
		if _, err := time.Parse(time.DateOnly, day); err != nil {
			t.Errorf(`CHANGELOG.md has the heading %q, want "## VERSION - YYYY-MM-DD"`, line)
		}
	}
}
