package store

import (
	"testing"
	"time"

	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
)

func TestLag_OutdatesStoppedViewAtOnce(t *testing.T) {
	t.Parallel()

	behind := &lag{noticedAt: time.Date(2026, time.May, 4, 10, 0, 0, 0, time.UTC)}
	for _, test := range []struct {
		errorCode string
		after     time.Duration
		want      bool
	}{
		{"", maxLag, false},
		{"", maxLag + time.Second, true},
		{projection.CodeNotStored, 0, false},
		{projection.CodeNotStored, maxLag + time.Second, true},
		{eventlog.CodeUnknownEvent, 0, true},
		{codeDamaged, 0, true},
	} {
		if got := behind.isOutdated(test.errorCode, behind.noticedAt.Add(test.after)); got != test.want {
			t.Errorf("isOutdated(%q) after %v = %t, want %t", test.errorCode, test.after, got, test.want)
		}
	}
}
