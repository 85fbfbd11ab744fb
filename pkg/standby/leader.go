package standby

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
)

const (
	// leaseUpdateTimeout limits the time for recording in the lease whether the standby has a complete copy. It is long
	// enough for a JetStream election.
	leaseUpdateTimeout = 10 * time.Second
	// disconnectGrace is how long the leader waits, after losing the connection, before it revokes the standby's right
	// to take over. The leader itself may be losing its network, and then the standby must still be able to take over.
	disconnectGrace = time.Second

	// noMachine is the machine id that is stored in the lease while no standby has a complete copy.
	noMachine = ""

	// The paths of the small files that are replicated in addition to the databases. KEK means key-encryption key.
	kekFile, erasureListFile, feedsKeyFile = "keys/kek", "keys/forgotten", "feeds/key"
	retiredKEKPattern, answersFolder       = "keys/kek-*", "answers"
	acceptedLossFile                       = "keys/unreadable.json"
)

// Leader replicates the services' databases and key files to the standby machine. It implements sqlite.Mirror.
type Leader struct {
	lease         *Lease
	root, address string
	config        *tls.Config
	logger        *slog.Logger

	databases            *sync.Map     // set of the open *sqlite.DB; a pointer, so that Leader is comparable
	changeCount          atomic.Uint64 // writes to non-database files and to databases that are now closed
	hasClosedDatabase    atomic.Bool   // true once a database has been closed; no full copy can be sent then
	versionMu            sync.Mutex    // guards changesAtLastVersion; held while the folder version is increased
	changesAtLastVersion uint64        // the number of changes when the folder version was last increased

	mu                 sync.Mutex // guards the fields below; held while a message is sent
	link               *link      // nil while the standby is unreachable
	standbyMayTakeOver bool       // the stored lease may say that the standby has a complete copy
	disconnectedAt     time.Time
	pingedVersion      uint64 // the highest folder version that was sent to the standby
}

// NewLeader returns a Leader that replicates the data folder root to the standby at address.
func NewLeader(lease *Lease, root, address string, config *tls.Config, logger *slog.Logger) *Leader {
	return &Leader{lease: lease, root: root, address: address, config: config, logger: logger, databases: &sync.Map{}}
}

// Add implements sqlite.Mirror. It starts replicating db.
func (l *Leader) Add(db *sqlite.DB) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.databases.Store(db, nil)
	l.hasClosedDatabase.Store(false)
	l.dropLink(nil) // forces a new full copy, which includes db
}

// Remove implements sqlite.Mirror. It stops replicating db, which is being closed. No full copy is sent to the standby
// until a database is added again, because the copy would lack db.
func (l *Leader) Remove(db *sqlite.DB) {
	l.hasClosedDatabase.Store(true)
	l.changeCount.Add(db.Writes()) // keep counting db's commits, so that the total never decreases
	l.databases.Delete(db)
}

// Append implements sqlite.Mirror. It sends the standby a part of the write-ahead log of the database at path.
func (l *Leader) Append(path string, offset int64, data []byte) error {
	return l.replicate(message{Kind: kindLogPart, File: l.relativePath(path), At: offset, Data: data})
}

// Empty empties the standby's copy of a database's write-ahead log: the standby checkpoints the log into the database
// and removes the log. It implements sqlite.Mirror.
func (l *Leader) Empty(path string) error {
	return l.replicate(message{Kind: kindCheckpointWAL, File: l.relativePath(path)})
}

// File replicates a small file: it sends the current content to the standby, or removes the standby's copy if the file
// no longer exists. The name comes from the interface sqlite.Mirror.
func (l *Leader) File(path string) error {
	defer l.changeCount.Add(1)

	data, err := os.ReadFile(path)
	msg := message{Kind: kindFile, File: l.relativePath(path), Data: data}
	if errors.Is(err, fs.ErrNotExist) {
		msg.Kind = kindRemove
	} else if err != nil {
		return fmt.Errorf("standby: read file to copy: %w", err)
	}

	// Send the modification time only for the key-encryption key, where it determines when the key is rotated. For
	// other files, such as anonymous answers, the time could reveal who wrote them.
	if info, err := os.Stat(path); err == nil && msg.File == kekFile {
		msg.At = info.ModTime().Unix()
	}
	return l.replicate(msg)
}

func (l *Leader) relativePath(path string) string {
	name, _ := filepath.Rel(l.root, path) // the standby refuses an empty name
	return filepath.ToSlash(name)
}

// Check makes it safe for a service to send a response, and must be called before each response. It does three things:
//   - It waits until the commits in progress are replicated.
//   - If data has changed, it increases the data folder's version on both machines and in the lease, so that an
//     outdated copy of the folder cannot become the leader.
//   - It returns an error unless this machine still holds the leader lease.
func (l *Leader) Check() error {
	totalChanges := l.awaitReplicatedChanges()

	l.versionMu.Lock()
	defer l.versionMu.Unlock()
	if err := l.lease.Valid(); err != nil {
		return err
	}
	if totalChanges <= l.changesAtLastVersion {
		return nil
	}

	// Write the new version to both data folders before the lease, so that an up-to-date folder never looks older than
	// the lease.
	totalChanges = l.awaitReplicatedChanges() // include the changes made while waiting for versionMu
	version := l.lease.nextFolderVersion()
	if writeFolderVersion(l.root, version) != nil {
		return l.lease.Valid() // ignore the write error, because a full disk must not stop queries
	}
	l.mu.Lock()
	l.pingedVersion = version
	l.mu.Unlock()
	if err := l.replicate(pingMessage(version)); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(context.Background(), leaseTTL)
	defer cancel()
	if err := l.lease.update(ctx, func(s *leaseState) { s.MinFolderVersion = version }); err != nil {
		return err
	}

	l.changesAtLastVersion = totalChanges
	return l.lease.Valid()
}

// awaitReplicatedChanges waits until the commits in progress have been replicated. It returns the number of changes
// since this process started.
func (l *Leader) awaitReplicatedChanges() uint64 {
	totalChanges := l.changeCount.Load()
	for key := range l.databases.Range {
		db := key.(*sqlite.DB)
		totalChanges += db.Writes()
		db.Settled() // blocks until the transaction in progress, if any, is replicated
	}
	return totalChanges
}

// replicate sends msg to the standby and waits for its acknowledgement. If the standby is unreachable, replicate
// records in the lease that the standby may no longer take over. If the lease cannot be written either, this machine
// stops being the leader.
func (l *Leader) replicate(msg message) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if stored := l.send(msg); stored || !l.standbyMayTakeOver {
		return nil
	}

	// Revoke the standby's right to take over, but only after a grace period. The broken network could be this
	// machine's own, and then the standby must be able to take over.
	time.Sleep(time.Until(l.disconnectedAt.Add(disconnectGrace)))
	if err := l.setStandbyInLease(noMachine); err != nil {
		l.lease.markLost() // the standby could take over without this commit, so stop responding
		refusal := decider.Refuse("bus/timeout", "service", "people")
		return fmt.Errorf("%w: failed to mark the unreachable standby as outdated in the leader lease: %w", refusal, err)
	}

	l.logger.Warn("standby: the standby machine is unreachable; continuing without replication")
	return nil
}

// After a failure it closes the connection. The caller must hold l.mu.
func (l *Leader) send(msg message) bool {
	if l.link != nil {
		if _, err := l.link.send(msg); err != nil {
			l.dropLink(err)
		}
	}
	return l.link != nil
}

// setStandbyInLease records in the lease that the machine with the given id has a complete copy of the data, and so may
// take over. id may be noMachine. The caller must hold l.mu.
func (l *Leader) setStandbyInLease(id string) error {
	ctx, cancel := context.WithTimeout(context.Background(), leaseUpdateTimeout)
	defer cancel()

	err := l.lease.update(ctx, func(s *leaseState) { s.CompleteStandby = id })

	// A write that returned an error may still have been stored. So assume that a grant always takes effect, and that
	// a revocation takes effect only on success.
	if id != noMachine {
		l.standbyMayTakeOver = true
	} else if err == nil {
		l.standbyMayTakeOver = false
	}
	return err
}

// dropLink closes the connection to the standby, if there is one, and logs the cause. The caller must hold l.mu.
func (l *Leader) dropLink(cause error) {
	if l.link != nil {
		_ = l.link.conn.Close()
		l.link, l.disconnectedAt = nil, time.Now()
		l.logger.Warn("standby: the connection to the standby machine ended", "error", cause)
	}
}

// Run pings the standby every second until ctx ends, and sends it a full copy of the data whenever the connection is
// new or was lost. All databases must be open.
func (l *Leader) Run(ctx context.Context) {
	var lastWarning string
	for ; ctx.Err() == nil; sleep(ctx, renewInterval) {
		// Touch the version file, so that other processes can see that a leader is running.
		_ = os.Chtimes(filepath.Join(l.root, versionFile), time.Time{}, time.Now())

		l.mu.Lock()
		isInSyncOrStopping := l.standbyAnswersPing() || l.hasClosedDatabase.Load()
		l.mu.Unlock()

		if isInSyncOrStopping {
			lastWarning = ""
			continue
		}
		err := l.copyAll(ctx)
		if err != nil && ctx.Err() == nil && err.Error() != lastWarning { // do not repeat the same warning
			lastWarning = err.Error()
			l.logger.Warn("standby: failed to copy the data to the standby machine", "error", err)
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.dropLink(ctx.Err())
}

// standbyAnswersPing sends the standby a ping with this data folder's version, and reports whether the standby
// responded. The caller must hold l.mu.
func (l *Leader) standbyAnswersPing() bool {
	// A broken disk reads as version 0, which would make the standby's folder look outdated just when it is needed.
	l.pingedVersion = max(l.pingedVersion, readFolderVersion(l.root))
	return l.send(pingMessage(l.pingedVersion))
}

// copyAll connects to the standby and sends it a full copy of the data. It then records in the lease that the standby's
// copy is complete, after which every commit waits for the standby's acknowledgement.
func (l *Leader) copyAll(ctx context.Context) (err error) {
	newLink, err := dial(l.address, l.config)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = newLink.conn.Close() // the next send then fails and clears l.link
		}
	}()

	start := time.Now()
	helloReply, err := newLink.send(message{Kind: kindHello})
	if err != nil {
		return err
	}
	if helloReply.ID == l.lease.id { // do not overwrite the standby's folder, which may be newer
		return errors.New("standby: both machines have the same data folder id, because one folder is a clone of the other")
	}

	if err := l.copyFiles(ctx, newLink); err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.standbyAnswersPing() || l.hasClosedDatabase.Load() {
		return errors.New("standby: full copy aborted: the standby stopped responding, or the leader is shutting down")
	}
	if err := l.setStandbyInLease(helloReply.ID); err != nil {
		return err
	}

	l.logger.Info("standby: copied all data to the standby machine", "took", time.Since(start).Round(time.Millisecond))
	return nil
}

// copyFiles sends the standby a snapshot of each database over newLink. It then makes newLink the connection for all
// new commits, and finally sends the files that are not databases.
func (l *Leader) copyFiles(ctx context.Context, newLink *link) error {
	l.mu.Lock()
	err := l.setStandbyInLease(noMachine) // the standby must not take over while its copy is being replaced
	l.mu.Unlock()
	if err != nil {
		return err
	}

	var snapshots []*sqlite.Snapshot
	for key := range l.databases.Range {
		db := key.(*sqlite.DB)
		snapshot, err := db.Snapshot(ctx)
		if err != nil {
			return err
		}
		defer snapshot.Close()

		snapshots = append(snapshots, snapshot)
		if err := newLink.copyFile(l.relativePath(db.Path()), snapshot.Read()); err != nil {
			return err
		}
	}
	if _, err := newLink.send(message{Kind: kindInstallCopies}); err != nil { // the standby installs the new copies
		return err
	}

	l.mu.Lock()
	l.link = newLink
	l.mu.Unlock()

	for _, snapshot := range snapshots { // Follow sends the commits made since the snapshot
		err = errors.Join(err, snapshot.Follow(), snapshot.Close())
	}
	return errors.Join(err, l.copySmallFiles())
}

func (l *Leader) copySmallFiles() error {
	root := os.DirFS(l.root)
	names, _ := fs.Glob(root, retiredKEKPattern) // the pattern is valid
	err := fs.WalkDir(root, answersFolder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			names = append(names, name)
		}
		if errors.Is(err, fs.ErrNotExist) { // there are no answers, or a questionnaire has just closed
			return nil
		}
		return err
	})

	for _, name := range append(names, kekFile, erasureListFile, acceptedLossFile, feedsKeyFile) {
		sendErr := l.File(filepath.Join(l.root, name)) // File sends a file to the standby
		err = errors.Join(err, sendErr)
	}
	return err
}

// Complete pings the standby over the network. It reports whether the standby responds and has a complete replica.
func (l *Leader) Complete() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.standbyMayTakeOver && l.standbyAnswersPing()
}
