package backups

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/atomicfile"
)

// pingTimeout is how long a restore waits for a reply when it checks whether any service is still running.
const pingTimeout = 500 * time.Millisecond

// A NATS cluster that has just started needs some seconds to find all its servers. A restore therefore retries for
// clusterStartTimeout, with clusterRetryPause between attempts.
const clusterStartTimeout, clusterRetryPause = 20 * time.Second, 500 * time.Millisecond

func isTooFewServers(err error) bool {
	refusal, ok := errors.AsType[*decider.Refusal](err)
	return ok && refusal.Args["reason"] == "nats-10005" // JetStream's error code for "no suitable peers"
}

// restoreToExternalNATS appends the event log to the server first and fills the services' data folders last, so that an
// interrupted restore can simply be run again.
func (r Restore) restoreToExternalNATS(ctx context.Context, t *terminal.Terminal, staged *filler) error {
	secrets, err := natsconfig.ReadSecrets(r.NATSSecrets)
	if err != nil {
		return err
	}

	if len(staged.data.info.Logs) > 0 {
		if err := r.restoreRecord(ctx, t, staged, secrets); err != nil {
			return err
		}
	}

	if err := r.makeRoom(t); err != nil {
		return err
	}

	manifest := datadir.ReadManifest(filepath.Join(staged.dir, datadir.LogFolder, datadir.ManifestFile))
	for _, dir := range r.Dirs() {
		if err := r.fillFolder(dir, staged.dir, manifest); err != nil {
			return err
		}
	}

	return nil
}

// restoreRecord also ends the seats that neither the backup nor the server has.
func (r Restore) restoreRecord(ctx context.Context, t *terminal.Terminal, staged *filler, secrets map[string]string) error {
	if err := r.checkServicesStopped(secrets); err != nil {
		return err
	}
	seats, err := staged.readSeats()
	if err != nil {
		return err
	}

	conn, err := r.dial(bus.Ledger, secrets)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := bus.CheckServer(conn); err != nil {
		return err
	}
	replicas, _ := strconv.Atoi(secrets[bus.Replicas]) // not set for a single server
	server, err := eventlog.New(conn, eventlog.Replicated(max(1, replicas)))
	if err != nil {
		return err
	}

	commitsBeyondBackup, err := appendLogs(ctx, filepath.Join(staged.dir, datadir.LogFolder), server)
	if err != nil {
		return err
	}
	if commitsBeyondBackup > 0 {
		_ = t.Say("cli/restore-server-newer", "commits", terminal.Count("cli/n-commits", int(commitsBeyondBackup)))
	}

	if !staged.base.hasDecryptionKeys() {
		return nil
	}
	if err := seats.addLater(ctx, server, staged.data.info.Logs); err != nil {
		return err
	}
	return r.endLostSeats(ctx, staged, staged.keysFolder(), seats)
}

// appendLogs copies the event logs from an extracted JetStream folder to target. It returns the number of commits that
// target already had beyond the end of the backup.
func appendLogs(ctx context.Context, storeDir string, target *eventlog.Log) (commitsBeyondBackup uint64, err error) {
	// Only a NATS server can read the extracted files, so start a temporary one on them.
	localServer, err := natsserver.Start(natsserver.Options{StoreDir: storeDir, Temporary: true})
	if err != nil {
		return 0, err
	}
	defer localServer.Shutdown()

	localConn, err := localServer.Connect(bus.Ledger)
	if err != nil {
		return 0, err
	}

	source, err := eventlog.New(localConn)
	if err != nil {
		return 0, err
	}

	deadline := time.Now().Add(clusterStartTimeout)
	for {
		commitsBeyondBackup, err = target.Restore(ctx, source)
		if !isTooFewServers(err) {
			return commitsBeyondBackup, err
		}
		if time.Now().After(deadline) {
			return 0, decider.Refuse("backup/servers-missing")
		}
		time.Sleep(clusterRetryPause) // a cluster that has just started may still be finding its servers
	}
}

// checkServicesStopped returns the error backup/services-running if any service answers on the NATS server. A running
// service would use the restored event log with its own, different keys.
func (r Restore) checkServicesStopped(secrets map[string]string) error {
	nc, err := r.dial(bus.Operator, secrets)
	if err != nil {
		return err
	}
	defer nc.Close()

	if _, err := nc.Request("$SRV.PING", nil, pingTimeout); err == nil {
		return decider.Refuse("backup/services-running")
	}
	return nil
}

func (l Layout) dial(user string, secrets map[string]string) (*nats.Conn, error) {
	if secrets[user] == "" {
		return nil, terminal.Refuse("cli/secrets-lack-line", "file", l.NATSSecrets, "line", user)
	}
	return bus.DialCluster(l.NATS, user, secrets[user], secrets[bus.CA])
}

// fillFolder copies the extracted files that belong in the data folder dir, except the event log. manifest is nil if the
// backup contains no event log.
func (r Restore) fillFolder(dir, extractedDir string, manifest *datadir.Manifest) error {
	stagingDir, err := os.MkdirTemp(dir, monitor.RestoringPrefix)
	if err != nil {
		return err
	}
	defer removeRestored(stagingDir)

	err = fs.WalkDir(os.DirFS(extractedDir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || r.dirForFile(path) != dir || strings.HasPrefix(path, datadir.LogFolder+"/") {
			return err
		}
		return copyDurably(filepath.Join(extractedDir, path), filepath.Join(stagingDir, path))
	})
	if err != nil {
		return err
	}

	if manifest != nil {
		// Write two copies of the manifest. The next start uses the copy in OutsideFile to check that the NATS server
		// has the event log. The copy in the log folder tells the gateway that its data folder was restored.
		logDir := filepath.Join(stagingDir, datadir.LogFolder)
		err := errors.Join(
			manifest.Write(filepath.Join(stagingDir, datadir.OutsideFile)),
			os.Mkdir(logDir, 0o700),
			manifest.Write(filepath.Join(logDir, datadir.ManifestFile)),
		)
		if err != nil {
			return err
		}
	}

	return r.moveIntoPlace(stagingDir, dir)
}

func copyDurably(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()

	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteFunc(to, func(target *os.File) error {
		_, err := io.Copy(target, source)
		return err
	})
}
