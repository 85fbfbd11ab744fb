package backups

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/standby"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/tavolo/natsconfig"
)

// A restore uses the newest backup, and pruning eventually deletes the older ones. A new backup must therefore come
// from the same, up-to-date installation. It must not come from a fresh installation on a replaced disk, or from a
// machine whose standby has taken over.

const (
	// leaderHeartbeatWait is how long a backup waits for this machine's heartbeat, which shows that it is still the
	// leader of a leader-standby pair. The heartbeat can take that long while the leader updates its standby.
	leaderHeartbeatWait = 20 * time.Second
	// leaderTimeout limits the request that checks whether any machine is currently the leader.
	leaderTimeout = 3 * time.Second
)

// installationID identifies the installation that made a key backup, by the SHA-256 of its signing key. It returns ""
// if the backup has no signing key.
func installationID(keys backup.List) string { return (&archive{info: keys}).checksum(signingKeyPath) }

func (b Backup) checkSameInstallation(dataBackups, keyBackups []backup.List) error {
	hasData := slices.ContainsFunc(dataBackups, func(list backup.List) bool { return list.Commits() > 0 })
	if !hasData || len(keyBackups) == 0 || installationID(keyBackups[0]) == "" {
		return nil
	}

	signingKey, err := os.ReadFile(filepath.Join(b.dirForFile(signingKeyPath), signingKeyPath))
	if err != nil { // either the gateway runs separately, or copying the key will report the error
		return nil
	}

	hash := sha256.Sum256(signingKey)
	if hex.EncodeToString(hash[:]) != installationID(keyBackups[0]) {
		return decider.Refuse("backup/other-installation", "folder", b.DataBackupDir, "keys", b.KeysDir)
	}
	return nil
}

// keysOfInstallation returns the key backups that come from the same installation as dataBackup. Key backups of unknown
// origin are included. Earlier versions let two installations back up to the same folders.
func keysOfInstallation(keyBackups []backup.List, dataBackup backup.List) []backup.List {
	pairedIndex := indexByName(keyBackups, dataBackup.Name)
	if pairedIndex < 0 || installationID(keyBackups[pairedIndex]) == "" {
		return keyBackups
	}

	ownInstallationID := installationID(keyBackups[pairedIndex])
	return slices.DeleteFunc(slices.Clone(keyBackups), func(keys backup.List) bool {
		return installationID(keys) != ownInstallationID && installationID(keys) != ""
	})
}

// isFormerLeader reports whether the other machine of a leader-standby pair has taken over from this one. The keys in
// this machine's folder are then outdated.
func (b Backup) isFormerLeader(ctx context.Context) bool {
	const noWait = 0 // the first check only looks at the age of this machine's last heartbeat
	dir := b.DirOf(bus.People)
	if b.NATS == "" || !standby.HasStoppedLeading(ctx, dir, noWait) { // a pair needs an external NATS server
		return false
	}

	// If a leader responds, it may still be this machine, only busy. Wait for its heartbeat before deciding.
	return b.leaderResponds(ctx) && standby.HasStoppedLeading(ctx, dir, leaderHeartbeatWait)
}

// leaderResponds reports whether either machine of a leader-standby pair is running the services. It returns false if
// NATS cannot be reached.
func (b Backup) leaderResponds(ctx context.Context) bool {
	secrets, err := natsconfig.ReadSecrets(b.NATSSecrets)
	if err != nil {
		return false
	}

	nc, err := b.dial(bus.Operator, secrets)
	if err != nil {
		return false
	}
	defer nc.Close()

	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	_, err = bus.Call(ctx, nc, peoplecall.StandbyState, &peoplev1.StandbyRequest{})
	return err == nil
}
