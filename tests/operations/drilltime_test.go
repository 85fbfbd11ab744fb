package operations

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/testkit/testpdf"
	. "tavolo/tests/systemtest"
)

var (
	drillYears    = flag.Int("drill-years", 0, "time a drill of this many generated years")
	drillMeetings = flag.Int("drill-meetings", 0, "time a drill of this many meetings with notes and documents")
)

// Generated years have neither notes nor documents, so those are timed apart.
func TestDrill_Time(t *testing.T) {
	if *drillYears+*drillMeetings == 0 {
		t.Skip("needs -drill-years or -drill-meetings")
	}

	if *drillYears > 0 {
		d := newDrilled(t)
		ExpectCommand(t, 0, "", "generate", "--years", strconv.Itoa(*drillYears), "--data", d.DataDir)
		d.Version = monitor.ReadVersion(d.DataDir).Release
		d.timeDrill()
	}

	if *drillMeetings > 0 {
		d := newDrilled(t)
		server, giulia, _ := d.startWithMember()
		for i := range *drillMeetings {
			session := fmt.Sprint(Orari, ":m", i)
			holdMeeting(giulia, session, 100)
			for range 2 {
				giulia.Upload(DSM, session, "Allegato", testpdf.New(strings.Repeat(" ", 1<<20), ""))
			}
		}
		server.Stop()
		d.timeDrill()
	}
}

// timeDrill also times the floor, which copies the backup into a folder and compares its checksums.
func (d drilled) timeDrill() {
	d.Drill = false
	printed, err := d.backUp("")
	if err != nil {
		d.t.Fatal(err)
	}
	d.t.Log(strings.SplitN(printed, "\n", 2)[0])

	copied := d.t.TempDir()
	d.measure("floor", func() (err error) {
		for _, store := range []*backupstore.Store{backupstore.Read(d.DataBackupDir), backupstore.Read(d.KeysDir)} {
			lists, _ := store.Lists()
			err = errors.Join(err, store.Restore(lists[0], copied))
		}
		return err
	})
	d.measure("opening everything", func() error {
		opened, err := inventory.Take(d.t.Context(), copied)
		d.t.Logf("%d texts, %d files", opened.Texts, opened.Files)
		return err
	})
	d.measure("whole drill", func() error {
		newest := backups.Restore{Layout: d.Layout, DataBackupDir: d.DataBackupDir, KeysDir: d.KeysDir}
		return newest.Drill(d.t.Context(), &terminal.Terminal{Out: io.Discard, Err: io.Discard}, d.Version)
	})
}

func (d drilled) measure(step string, run func() error) {
	processorTime := func() time.Duration {
		var usage syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for a wrong argument
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}

	startedAt, used := time.Now(), processorTime()
	if err := run(); err != nil {
		d.t.Fatalf("%s: %v", step, err)
	}
	d.t.Logf("%s: %.2f s of processor time, %.2f s in all", step, (processorTime() - used).Seconds(), time.Since(startedAt).Seconds())
}
