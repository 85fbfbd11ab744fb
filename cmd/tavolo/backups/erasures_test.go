package backups

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"tavolo/pkg/privacy/erasurelist"
)

func TestLastProvenMoment_IgnoresTheTimeOfTheFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, erasedAt := t.TempDir(), time.Now()
		path, before, after, now := erasurelist.In(dir), erasedAt.Add(-time.Hour), erasedAt.Add(time.Hour), erasedAt.AddDate(0, 0, 1)
		expect := func(when string, backedUpAt, now, want time.Time) {
			t.Helper()
			if got := lastProvenMoment(path, backedUpAt, now); !got.Equal(want) {
				t.Errorf("lastProvenMoment %s = %v, want %v", when, got, want)
			}
		}
		expect("without a list", before, now, time.Time{})

		writer, err := erasurelist.Open(erasurelist.Options{Dir: dir})
		if err := errors.Join(err, writer.AddKeys([][]byte{[]byte("note")}), os.Chtimes(path, now, now)); err != nil {
			t.Fatal(err)
		}
		expect("with an erasure after the backup", before, now, erasedAt)
		expect("with an erasure before the backup", after, now, after)
		expect("with an erasure under a fast clock", before, before, before)

		content, err := os.ReadFile(path)
		if err := errors.Join(err, os.WriteFile(path, append([]byte("damaged\n"), content...), 0o600)); err != nil {
			t.Fatal(err)
		}
		expect("with a damaged line", before, now, before)
	})
}
