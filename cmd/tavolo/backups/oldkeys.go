package backups

import (
	"context"
	"slices"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/terminal"
)

// keysRetention is the age at which a backup of the keys is deleted, because it opens what was erased since. A retired
// master key is destroyed after the same time.
const keysRetention = 35 * 24 * time.Hour

// drillAndExpireKeys deletes the expired backups of the keys that are older than one that has passed a drill. canDrill
// is false where the record is backed up on another machine, whose `tavolo restore --drill` must then test the keys.
func (b Backup) drillAndExpireKeys(ctx context.Context, t *terminal.Terminal, keys *archive, canDrill bool) error {
	all, err := keys.store.Lists()
	if err != nil {
		return err
	}

	// Earlier versions accepted swapped folders, and another installation's keys, for which ours cannot stand in.
	own := keysOfInstallation(all, keys.info)
	own = slices.DeleteFunc(own, func(list backupstore.List) bool { return kindOf(list) == kindData })
	expired := expiredKeys(own, keys.info.TakenAt)

	newestPassed := slices.IndexFunc(own, func(list backupstore.List) bool { return keys.store.LastDrill(list.Name).Passed })
	if b.Drill || canDrill && len(expired) > 0 {
		if err := b.drill(ctx, t); err != nil {
			return err
		}
		newestPassed = 0
	}

	replaced := slices.DeleteFunc(slices.Clone(expired), func(list backupstore.List) bool {
		return newestPassed < 0 || indexByName(own, list.Name) <= newestPassed
	})
	if waiting := len(expired) - len(replaced); waiting > 0 && keys.hasDecryptionKeys() {
		t.Warn("cli/backup-keys-overdue", "n", waiting)
	}
	if len(replaced) == 0 {
		return nil
	}

	if err := keys.store.Remove(replaced); err != nil {
		return err
	}
	_ = t.Say("cli/backup-keys-expired", "n", len(replaced))
	return nil
}

// expiredKeys returns the backups that are older than keysRetention. A backup that a wrong clock has dated in the future
// counts as being as old as the one after it.
func expiredKeys(newestFirst []backupstore.List, now time.Time) (expired []backupstore.List) {
	takenAt := now
	for _, list := range newestFirst {
		if !list.TakenAt.After(now) {
			takenAt = list.TakenAt
		}
		if now.Sub(takenAt) > keysRetention {
			expired = append(expired, list)
		}
	}
	return expired
}
