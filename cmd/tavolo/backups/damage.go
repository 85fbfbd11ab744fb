package backups

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/services/people"
)

// excuses holds the reasons for which a text or a file may be gone although the record still names it.
type excuses struct {
	list *erasurelist.List
	// keysLostUpTo has, by workspace, the last commit whose keys a start was allowed to lack.
	keysLostUpTo map[string]uint64
	givenUp      monitor.GivenUp
	// copyBegan and copyEnded enclose the time in which one run copied the log and then the keys. They are zero if the
	// keys come from another run.
	copyBegan, copyEnded time.Time
}

// readExcuses reads the extracted backup in dir, and the installation beside which the drill runs.
func (r Restore) readExcuses(dir string, data, keys *archive) (excuses, error) {
	manifest := datadir.ReadManifest(filepath.Join(dir, datadir.LogFolder, datadir.ManifestFile))
	found := excuses{givenUp: monitor.ReadGivenUp(dir, r.statusDir()), keysLostUpTo: datadir.ReadUnreadable(dir, manifest)}
	if data.info.Name == keys.info.Name {
		found.copyBegan, found.copyEnded = data.info.TakenAt.Truncate(time.Second), time.Now()
	}

	// The intact lines of a damaged list still count. The drill's start and the checks report the damage.
	list, err := erasurelist.Read(erasurelist.In(filepath.Join(dir, datadir.KeysFolder)), erasurelist.In(r.KeysDir))
	if err != nil && decider.CodeOf(err) != erasurelist.CodeDamaged {
		return found, err
	}
	found.list = list
	return found, nil
}

func (e excuses) covers(gap inventory.Gap) bool {
	switch {
	case gap.IsErased(e.list), e.givenUp.Has(gap.KeyID):
		return true
	case gap.Cause == inventory.KeyMissing:
		return gap.Seq <= e.keysLostUpTo[gap.Workspace]
	case gap.Cause == inventory.KeyDestroyed:
		// Damage never leaves the row of a destroyed key, so that row is the proof of an erasure that a version without
		// the list made. A correction during the backup leaves one too, but its new wording is not in the copied log.
		return gap.DestroyedAt.Before(e.copyBegan) || gap.DestroyedAt.After(e.copyEnded)
	}
	return false
}

// damageError is the failure of a drill in which texts or files did not open.
type damageError struct {
	error
	gaps []inventory.Gap
}

func (e damageError) Unwrap() error { return e.error }

// check fails unless every gap has an excuse.
func (e excuses) check(backupName string, gaps []inventory.Gap) error {
	gaps = slices.DeleteFunc(slices.Clone(gaps), e.covers)
	if len(gaps) == 0 {
		return nil
	}

	gaps = slices.DeleteFunc(gaps, func(gap inventory.Gap) bool { return gap.Cause == inventory.KeyDestroyed })
	if len(gaps) == 0 {
		return decider.Refuse("backup/corrected-meanwhile", "name", backupName)
	}

	fileCount := 0
	for _, gap := range gaps {
		if gap.File != "" {
			fileCount++
		}
	}
	refusal := decider.Refuse("backup/content-lost", "name", backupName,
		"texts", strconv.Itoa(len(gaps)-fileCount), "files", strconv.Itoa(fileCount), "first", locate(gaps[0]))
	return damageError{refusal, gaps}
}

// findAccountGaps returns the damaged values of the accounts in a data folder, as gaps without a workspace.
func findAccountGaps(ctx context.Context, dir string) (gaps []inventory.Gap, err error) {
	ids, err := people.DamagedAccountValues(ctx, filepath.Join(dir, datadir.KeysFolder))
	for _, id := range ids {
		gaps = append(gaps, inventory.Gap{KeyID: id, Cause: inventory.KeyDamaged})
	}
	return gaps, err
}

func locate(gap inventory.Gap) string {
	switch {
	case gap.File != "":
		return gap.File
	case gap.Workspace == "":
		return datadir.AccountsPart
	}
	return fmt.Sprintf("%s #%d", gap.Workspace, gap.Seq)
}

// offerToGiveUp asks the operator whether what did not open is lost for good. Without that way out, such a loss would
// fail every later drill, and old backups of the keys would never be removed.
func (b Backup) offerToGiveUp(ctx context.Context, t *terminal.Terminal, damage damageError) (agrees bool, err error) {
	message, _ := terminal.DescribeError(damage)
	_, _ = fmt.Fprintln(t.Out, message)
	if agrees, err = t.Confirm(ctx, "cli/drill-ask-give-up"); !agrees {
		return false, err
	}

	givenUp := monitor.ReadGivenUp(b.statusDir())
	for _, gap := range damage.gaps {
		givenUp.Add(gap.KeyID)
	}
	return true, givenUp.Write(b.statusDir())
}
