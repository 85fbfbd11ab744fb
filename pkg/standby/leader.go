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
)

// Leader replicates the services' databases and key files to the standby machine. It implements sqlite.Mirror.
type Leader struct {
	lease         *Lease
	root, address string
	config        *tls.Config
	logger        *slog.Logger

	databases            sync.Map      // set of the open *sqlite.DB
	changes              atomic.Uint64 // number of writes to non-database files and to databases that are now closed
	stopping             atomic.Bool   // a database has been closed, so no complete copy can be sent any more
	versionMu            sync.Mutex    // guards changesAtLastVersion; held while the folder version is increased
	changesAtLastVersion uint64        // the number of changes when the folder version was last increased

	mu                 sync.Mutex // guards the fields below; held while a message is sent
	link               *link      // nil while the standby is unreachable
	standbyMayTakeOver bool       // the stored lease may say that the standby has a complete copy
	disconnectedAt     time.Time
}

// NewLeader returns a Leader that replicates the data folder root to the standby at address.
func NewLeader(lease *Lease, root, address string, config *tls.Config, logger *slog.Logger) *Leader {
	return &Leader{lease: lease, root: root, address: address, config: config, logger: logger}
}

// Add implements sqlite.Mirror. It starts replicating db.
func (l *Leader) Add(db *sqlite.DB) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.databases.Store(db, nil)
	l.stopping.Store(false)
	l.dropLink(nil) // forces a new full copy, which includes db
}

// Remove implements sqlite.Mirror. It stops replicating db, which is being closed.
func (l *Leader) Remove(db *sqlite.DB) {
	l.stopping.Store(true)
	l.changes.Add(db.Writes()) // keep counting db's commits, so that the total never decreases
	l.databases.Delete(db)
}

// Append implements sqlite.Mirror. It sends the standby a part of the write-ahead log of the database at path.
func (l *Leader) Append(path string, offset int64, data []byte) error {
	return l.replicate(message{Kind: kindLogPart, File: l.relativePath(path), At: offset, Data: data})
}

// Empty implements sqlite.Mirror. It tells the standby to checkpoint and remove its copy of the database's write-ahead
// log.
func (l *Leader) Empty(path string) error {
	return l.replicate(message{Kind: kindEmptyLog, File: l.relativePath(path)})
}

// File implements sqlite.Mirror. It sends the standby the current content of a small file, or removes the standby's
// copy if the file no longer exists.
func (l *Leader) File(path string) error {
	defer l.changes.Add(1)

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

// Check must be called before a service sends a response. It waits until the commits in progress are replicated, and
// returns an error unless this machine still holds the leader lease.
//
// If data has changed, Check also increases the data folder's version on both machines and in the lease, so that an
// outdated copy of the folder cannot become the leader.
func (l *Leader) Check() error {
	changes := l.awaitReplicatedChanges()

	l.versionMu.Lock()
	defer l.versionMu.Unlock()
	if err := l.lease.Valid(); err != nil {
		return err
	}
	if changes <= l.changesAtLastVersion {
		return nil
	}

	// Write the new version to both data folders before the lease, so that an up-to-date folder never looks older than
	// the lease.
	changes = l.awaitReplicatedChanges() // include the changes made while waiting for versionMu
	version := l.lease.nextFolderVersion()
	if writeFolderVersion(l.root, version) != nil {
		return l.lease.Valid() // a full disk must not stop queries
	}
	if err := l.replicate(pingMessage(version)); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(context.Background(), leaseTTL)
	defer cancel()
	if err := l.lease.update(ctx, func(s *leaseState) { s.MinFolderVersion = version }); err != nil {
		return err
	}

	l.changesAtLastVersion = changes
	return l.lease.Valid()
}

// awaitReplicatedChanges waits until the commits in progress have been replicated. It returns the number of changes
// since this process started.
func (l *Leader) awaitReplicatedChanges() uint64 {
	changes := l.changes.Load()
	for key := range l.databases.Range {
		db := key.(*sqlite.DB)
		changes += db.Writes()
		db.Settled() // blocks until the transaction in progress, if any, is replicated
	}
	return changes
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

	// Wait first: if this machine is the one that is losing its network, the standby must be able to take over.
	time.Sleep(time.Until(l.disconnectedAt.Add(disconnectGrace)))
	if err := l.recordCompleteCopy(noMachine); err != nil {
		l.lease.markLost() // the standby could take over without this commit, so stop responding
		refusal := decider.Refuse("bus/timeout", "service", "people")
		return fmt.Errorf("%w: the standby is unreachable, and recording that in the lease failed: %w", refusal, err)
	}

	l.logger.Warn("standby: the standby machine is unreachable; continuing without replication")
	return nil
}

// send sends msg to the standby and reports whether the standby stored it. After a failure it closes the connection.
// The caller must hold l.mu.
func (l *Leader) send(msg message) bool {
	if l.link != nil {
		if _, err := l.link.send(msg); err != nil {
			l.dropLink(err)
		}
	}
	return l.link != nil
}

// recordCompleteCopy records in the lease that the machine with the given id has a complete copy of the data, and so
// may take over. id may be noMachine. The caller must hold l.mu.
func (l *Leader) recordCompleteCopy(id string) error {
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
		skipCopy := l.sendPing() || l.stopping.Load()
		l.mu.Unlock()

		if skipCopy {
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

// sendPing sends the standby the version counter of this data folder, and reports whether the standby responded. The
// caller must hold l.mu.
func (l *Leader) sendPing() bool {
	return l.send(pingMessage(readFolderVersion(l.root)))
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
	if !l.sendPing() || l.stopping.Load() {
		return errors.New("standby: the connection was lost or the services stopped while copying the data")
	}
	if err := l.recordCompleteCopy(helloReply.ID); err != nil {
		return err
	}

	l.logger.Info("standby: copied all data to the standby machine", "took", time.Since(start).Round(time.Millisecond))
	return nil
}

// copyFiles sends the standby a snapshot of each database over newLink. It then makes newLink the connection for all
// new commits, and finally sends the files that are not databases.
func (l *Leader) copyFiles(ctx context.Context, newLink *link) error {
	l.mu.Lock()
	err := l.recordCompleteCopy(noMachine) // the standby must not take over while its copy is being replaced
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
	if _, err := newLink.send(message{Kind: kindSwap}); err != nil { // the standby installs the new copies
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

// copySmallFiles sends the standby every replicated file that is not a database: the key files, the list of erased
// personal data, and the answers to open questionnaires.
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

	for _, name := range append(names, kekFile, erasureListFile, feedsKeyFile) {
		sendErr := l.File(filepath.Join(l.root, name))
		err = errors.Join(err, sendErr)
	}
	return err
}

// Complete reports whether the standby has a complete copy of the data and is responding right now.
func (l *Leader) Complete() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.standbyMayTakeOver && l.sendPing()
}
