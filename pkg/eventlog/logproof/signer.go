package logproof

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// A Signer makes it detectable that an event log was changed, truncated or rolled back. At every start, datadir.Scan
// reads all logs and builds a Merkle tree for each, which must match the last checkpoint. While Tavolo runs, new
// checkpoints are signed in the background, so that no command waits for them.
//
// The last checkpoints are stored in their own folder, which backups and restores do not touch. Restoring an older log
// therefore does not restore older checkpoints. An attacker who can also write to that folder can deceive this machine,
// but not a client that has stored a checkpoint elsewhere.

// signTimeout limits one call of SignAll. If that is too short, as after a large import, the next call continues where
// it stopped.
const signTimeout = 10 * time.Second

// RecordTree is the Merkle tree over one workspace's event log, which users know as "the record". It also tracks when
// the log was restored from a backup.
type RecordTree struct {
	mu       sync.Mutex // guards what follows
	tree     Tree
	restores []Restored
	// Incomplete is true if the log may have lost commits and no event records that loss yet. No checkpoint is signed
	// until Signer.ReportLosses has recorded it.
	Incomplete bool
}

// Add adds the stored bytes of the next commit to the tree. If the commit reports a restore from a backup, Add
// remembers that restore.
func (r *RecordTree) Add(commit []byte) {
	r.tree.Add(Leaf(commit))
	if restore, ok := RestoredIn(r.tree.Size(), commit); ok {
		r.restores = addRestored(r.restores, restore)
	}
}

// Size returns the number of commits in the tree.
func (r *RecordTree) Size() uint64 { return r.tree.Size() }

// Root returns the hash over all commits.
func (r *RecordTree) Root() (Hash, error) { return r.tree.Root() }

// Signer signs checkpoints of the event logs of an installation.
type Signer struct {
	log    *eventlog.Log
	key    *Key
	dir    string
	clock  func() time.Time
	logger *slog.Logger

	mu    sync.Mutex             // guards trees and last, and is held while last is written to disk
	trees map[string]*RecordTree // by workspace
	last  *Last

	failureLogged bool // the previous SignAll failed, so another failure is not logged
}

// SignerOptions configure a Signer, and pass on the state that was read at startup.
type SignerOptions struct {
	Log *eventlog.Log
	// Dir is the folder in which the last checkpoints are stored. KeyFile is the path of the private signing key.
	Dir, KeyFile string
	// Trees has the Merkle tree of each workspace's log.
	Trees map[string]*RecordTree
	// Last holds the last signed checkpoint of each workspace, as read from disk. It is nil if there were none.
	Last *Last
	// NewGateway is true if this process is a newly added gateway, which starts for the first time with a copied
	// signing key. It has no checkpoints yet, which must not be mistaken for data loss.
	NewGateway bool
	// Clock returns the current time. If it is nil, the system clock is used.
	Clock  func() time.Time
	Logger *slog.Logger
}

// NewSigner returns a Signer. It reads the signing key, or creates one for a new installation.
//
// If the key exists but the last checkpoints are missing, there is no way to tell whether commits were lost. NewSigner
// then marks the Merkle tree of every event log as incomplete.
func NewSigner(o SignerOptions) (*Signer, error) {
	s := &Signer{log: o.Log, dir: o.Dir, clock: o.Clock, logger: o.Logger, trees: o.Trees, last: o.Last}
	if s.clock == nil {
		s.clock = time.Now
	}

	var err error
	if s.key, err = readKeyFile(o.KeyFile); err != nil {
		return nil, err
	}

	hasKey := s.key != nil
	hasCheckpoints := s.last != nil && s.last.Public != ""
	hasKeyButNoCheckpoints := hasKey && !hasCheckpoints
	if hasKeyButNoCheckpoints && !o.NewGateway { // an additional gateway starts with a copied key and no checkpoints
		for _, tree := range s.trees {
			tree.Incomplete = true
		}
	}
	if s.last == nil || hasKeyButNoCheckpoints {
		s.last = &Last{Of: map[string]Signed{}}
	}

	if !hasKey {
		// Create the checkpoint files first, because a key without them would look like data loss after a crash.
		if !hasCheckpoints {
			if err := s.last.Write(s.dir); err != nil {
				return nil, err
			}
		}
		if s.key, err = createKeyFile(o.KeyFile); err != nil {
			return nil, err
		}
	}

	return s, nil
}

func readKeyFile(path string) (*Key, error) {
	secret, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("history: read signing key: %w", err)
	}

	key, err := ReadKey(string(secret))
	if err != nil {
		return nil, decider.Refuse("folder/signing-key-damaged", "file", path)
	}

	return key, nil
}

// createKeyFile generates a signing key, and returns it once it is safely on disk at path.
func createKeyFile(path string) (*Key, error) {
	secret, err := NewKey()
	if err != nil {
		return nil, err
	}
	if err := WriteWhole(path, secret+"\n"); err != nil {
		return nil, err
	}

	return ReadKey(secret)
}

// ReportLosses calls report for each workspace whose log has lost commits, with the log's current size and its last
// signed checkpoint. report must append an event that records the loss. Call ReportLosses before anything else is
// appended.
func (s *Signer) ReportLosses(report func(workspace string, size uint64, last Signed) error) error {
	for _, workspace := range s.workspaces() {
		tree := s.treeOf(workspace)
		if !tree.Incomplete {
			continue
		}
		if err := report(workspace, tree.Size(), s.last.Of[workspace]); err != nil {
			return err
		}
		delete(s.last.Of, workspace) // that checkpoint may cover lost commits
		tree.Incomplete = false
	}

	return nil
}

func (s *Signer) workspaces() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.trees))
}

func (s *Signer) treeOf(workspace string) *RecordTree {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.trees[workspace] == nil {
		s.trees[workspace] = &RecordTree{}
	}
	return s.trees[workspace]
}

// updateTree returns the size 0 for a log that is marked as incomplete, which must not be signed yet.
func (s *Signer) updateTree(ctx context.Context, workspace string) (size uint64, root Hash, err error) {
	logTree := s.treeOf(workspace)
	logTree.mu.Lock()
	defer logTree.mu.Unlock()

	lastSeq, err := s.log.Last(ctx, workspace)
	if err != nil || logTree.Incomplete {
		return 0, root, err
	}

	if lastSeq != logTree.Size() {
		for commit, err := range s.log.ReadBytes(ctx, workspace, logTree.Size()+1, lastSeq) {
			if err != nil {
				return 0, root, err
			}
			logTree.Add(commit.Data)
		}
	}

	root, err = logTree.Root()
	return logTree.Size(), root, err
}

func (s *Signer) sign(ctx context.Context, workspaces ...string) error {
	toSign := map[string]Signed{}
	for _, workspace := range workspaces {
		size, root, err := s.updateTree(ctx, workspace)
		if err != nil {
			return err
		}
		if size > 0 {
			toSign[workspace] = Signed{Workspace: workspace, Size: size, Root: root}
		}
	}

	return s.signAndStore(toSign)
}

// signAndStore signs the checkpoints that are newer than the stored ones. It writes them to disk before it publishes
// them, so that a client never holds a checkpoint that the server has forgotten.
func (s *Signer) signAndStore(toSign map[string]Signed) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	updated := &Last{Public: s.key.Public(), Of: maps.Clone(s.last.Of)}
	keyChanged := s.last.Public != updated.Public
	// If the signing key was lost and replaced, sign the old checkpoints again. They still match the log.
	if keyChanged {
		for workspace, checkpoint := range updated.Of {
			if _, hasNewer := toSign[workspace]; !hasNewer {
				toSign[workspace] = checkpoint
			}
		}
	}

	// Drop the checkpoints of workspaces that no longer have a log. The operator has accepted their loss.
	maps.DeleteFunc(updated.Of, func(workspace string, _ Signed) bool { return s.trees[workspace] == nil })
	needsWrite := keyChanged || len(updated.Of) < len(s.last.Of)

	for workspace, checkpoint := range toSign {
		storedCheckpoint := updated.Of[workspace]
		alreadySigned := checkpoint.Size == storedCheckpoint.Size && !keyChanged
		if checkpoint.Size < storedCheckpoint.Size || alreadySigned {
			continue // nothing is new, or a concurrent call was faster
		}

		checkpoint.At = s.clock().UTC().Truncate(time.Second)
		if checkpoint.At.Before(storedCheckpoint.At) { // the clock was set back
			checkpoint.At = storedCheckpoint.At
		}

		signed, err := s.key.Sign(checkpoint.Checkpoint)
		if err != nil {
			return err
		}

		updated.Of[workspace], needsWrite = signed, true
	}

	if !needsWrite {
		return nil
	}
	if err := updated.Write(s.dir); err != nil {
		return err
	}

	s.last = updated
	return nil
}

// SignAll signs a checkpoint for each workspace that has new commits. An error, usually a full disk, is only logged, so
// that people can continue to work.
func (s *Signer) SignAll() {
	ctx, cancel := context.WithTimeout(context.Background(), signTimeout)
	defer cancel()

	workspaces, err := s.log.Workspaces(ctx)
	if err == nil {
		err = s.sign(ctx, workspaces...)
	}

	if err != nil && !s.failureLogged {
		s.logger.Warn("history: failed to sign checkpoints, so the newest commits are not tamper-evident yet", "error", err)
	}

	s.failureLogged = err != nil
}

// Key returns the key with which the signer signs.
func (s *Signer) Key() *Key { return s.key }

// ProveCurrent signs a checkpoint of a workspace's event log, and returns it as the log's current state (a Standing).
// earlierSize is the number of commits in a client's earlier checkpoint. If 0 < earlierSize < the log's size, the
// result includes a proof that the log was only appended to since then.
func (s *Signer) ProveCurrent(ctx context.Context, workspace string, earlierSize uint64) (*Standing, error) {
	if err := s.sign(ctx, workspace); err != nil {
		return nil, err
	}

	s.mu.Lock()
	lastCheckpoint, publicKey := s.last.Of[workspace], s.last.Public
	s.mu.Unlock()

	if lastCheckpoint.Size == 0 {
		return nil, decider.Refuse(CodeNoCheckpoint)
	}

	logTree := s.treeOf(workspace)
	logTree.mu.Lock()
	defer logTree.mu.Unlock()

	logState := &Standing{
		Size: lastCheckpoint.Size, Root: lastCheckpoint.Root, Checkpoint: lastCheckpoint.Text, Key: publicKey,
		Restores: slices.Clone(logTree.restores),
	}
	if earlierSize == 0 || earlierSize >= lastCheckpoint.Size {
		return logState, nil
	}

	loadLeaves := func(after, count uint64) ([]Hash, error) { return s.readLeaves(ctx, workspace, after, count) }
	var err error
	logState.Proof, err = logTree.tree.Prove(lastCheckpoint.Size, earlierSize, loadLeaves)
	return logState, err
}

func (s *Signer) readLeaves(ctx context.Context, workspace string, afterSeq, count uint64) (hashes []Hash, err error) {
	for commit, err := range s.log.ReadBytes(ctx, workspace, afterSeq+1, afterSeq+count) {
		if err != nil {
			return nil, err
		}
		hashes = append(hashes, Leaf(commit.Data))
	}
	return hashes, nil
}

// WriteHistory writes the history file of a workspace: a new signed checkpoint and the hashes of all commits. A client
// can verify any earlier checkpoint against it.
func (s *Signer) WriteHistory(ctx context.Context, workspace string, w io.Writer) error {
	newCheckpoint, err := s.ProveCurrent(ctx, workspace, 0)
	if err != nil {
		return err
	}

	commitHashes, err := s.readLeaves(ctx, workspace, 0, newCheckpoint.Size)
	if err != nil {
		return err
	}

	return WriteFile(w, newCheckpoint, commitHashes)
}
