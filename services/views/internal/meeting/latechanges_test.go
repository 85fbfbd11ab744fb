package meeting

import (
	"testing"
	"time"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/session"
)

func TestOriginalEditionGainsNoMarks(t *testing.T) {
	t.Parallel()

	first := time.Date(2026, time.March, 5, 12, 0, 0, 0, time.UTC)
	last := first.Add(time.Hour)
	for name, c := range map[string]struct {
		adoption session.Adoption
		want     time.Time
	}{
		"draft":    {session.Adoption{}, first},
		"original": {session.Adoption{At: last, Edition: edition.Original}, last},
		"formal":   {session.Adoption{At: last, Edition: edition.Formal}, first},
	} {
		if got := markedSince(&session.State{FirstClosedAt: first, ClosedAt: last, Adoption: c.adoption}); !got.Equal(c.want) {
			t.Errorf("%s: changes are marked since %v, want %v", name, got, c.want)
		}
	}
}
