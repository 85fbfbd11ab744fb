package history

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

// A Signer makes it detectable that a record was changed, cut or rolled back. Every start reads the whole log
// (datadir.Survey) and builds a hash tree for each department, which must contain the last checkpoint. While Tavolo
// runs, new checkpoints are signed in the background, so that no command waits for one.
//
// The last checkpoints lie in a folder of their own. Backups leave it out and a restore does not touch it, so an
// older copy of the record does not bring older checkpoints. An attacker who can write there too can deceive this
// machine, but no client that kept a checkpoint elsewhere.

// signTimeout is the timeout of one round. After a large import the next round continues where this one ended.
const signTimeout = 10 * time.Second

// RecordTree has the hash tree of a department's record, and its restores.
type RecordTree struct {
	mu       sync.Mutex // guards what follows
	tree     Tree
	restores []Restored
	// Incomplete: the record lacks commits, or may lack them, and does not say so yet. Nothing is signed until it does.
	Incomplete bool
}

// Add adds a commit as it is stored.
func (a *RecordTree) Add(commit []byte) {
	a.tree.Add(Leaf(commit))
	if r, ok := RestoredIn(a.tree.Size(), commit); ok {
		a.restores = addRestored(a.restores, r)
	}
}

// Size returns the number of commits in the tree.
func (a *RecordTree) Size() uint64 { return a.tree.Size() }

// Root returns the hash over all commits.
func (a *RecordTree) Root() (Hash, error) { return a.tree.Root() }

// Signer signs checkpoints of the record of an installation.
type Signer struct {
	log    *eventlog.Log
	key    *Key
	dir    string // folder of the last checkpoints
	clock  func() time.Time
	logger *slog.Logger

	mu    sync.Mutex // guards what follows, and is held while last is written
	trees map[string]*RecordTree
	last  *Last

	warned bool // used by signAll only
}

// SignerOptions are the files of a Signer, and what a start found in them.
type SignerOptions struct {
	Log *eventlog.Log
	// Dir is the folder of the last checkpoints, KeyFile the file with the key that signs them.
	Dir, KeyFile string
	// Trees are the hash trees of the log by workspace, Last the last checkpoints. Nil: there were none.
	Trees map[string]*RecordTree
	Last  *Last
	// NewGateway: this gateway got the key of another one and has never run. It has no checkpoints to lose.
	NewGateway bool
	// Clock returns the time. Nil: the system clock.
	Clock  func() time.Time
	Logger *slog.Logger
}

// NewSigner reads the key, or creates it for a new installation. It signs nothing yet.
func NewSigner(o SignerOptions) (*Signer, error) {
	n := &Signer{log: o.Log, dir: o.Dir, clock: o.Clock, logger: o.Logger, trees: o.Trees, last: o.Last}
	if n.clock == nil {
		n.clock = time.Now
	}

	var err error
	if n.key, err = readKeyFile(o.KeyFile); err != nil {
		return nil, err
	}

	if n.last == nil || n.last.Public == "" && n.key != nil { // an empty file counts as missing
		for _, a := range n.trees {
			a.Incomplete = n.key != nil && !o.NewGateway // the checkpoints are lost, so the record may lack commits
		}
		n.last = &Last{Of: map[string]Signed{}}
	}

	if n.key == nil {
		// Write the folder of checkpoints before the key: a key without that folder means that the checkpoints were
		// lost.
		if n.last.Public == "" {
			if err := n.last.Write(n.dir); err != nil {
				return nil, err
			}
		}
		if n.key, err = createKeyFile(o.KeyFile); err != nil {
			return nil, err
		}
	}

	return n, nil
}

// readKeyFile returns the key of the installation, or nil if it has none yet.
func readKeyFile(path string) (*Key, error) {
	secret, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	if err != nil {
		return nil, err
	}

	key, err := ReadKey(string(secret))
	if err != nil {
		return nil, decider.Refuse("folder/signing-key-damaged", "file", path)
	}

	return key, nil
}

// createKeyFile creates the key, and writes it to the disk before anything is signed with it.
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

// ReportLosses calls report for each record that lacks commits, with its current size and its last checkpoint. report
// appends a permanent entry to the record that says so. Nothing else may be appended before.
func (n *Signer) ReportLosses(report func(workspace string, size uint64, last Signed) error) error {
	for _, ws := range n.workspaces() {
		a := n.treeFor(ws)
		if !a.Incomplete {
			continue
		}
		if err := report(ws, a.Size(), n.last.Of[ws]); err != nil {
			return err
		}
		delete(n.last.Of, ws)
		a.Incomplete = false
	}

	return nil
}

func (n *Signer) workspaces() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Sorted(maps.Keys(n.trees))
}

// treeFor returns the hash tree of a department, and creates it for a new department.
func (n *Signer) treeFor(ws string) *RecordTree {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.trees[ws] == nil {
		n.trees[ws] = &RecordTree{}
	}
	return n.trees[ws]
}

// updateTree extends the tree to the end of the log, and returns the number of commits and the root.
func (n *Signer) updateTree(ctx context.Context, ws string) (size uint64, root Hash, err error) {
	a := n.treeFor(ws)
	a.mu.Lock()
	defer a.mu.Unlock()

	last, err := n.log.Last(ctx, ws)
	if err != nil || a.Incomplete {
		return 0, root, err
	}

	if last != a.tree.Size() {
		for r, err := range n.log.Read(ctx, ws, a.tree.Size()+1, last) {
			if err != nil {
				return 0, root, err
			}
			a.Add(r.Data)
		}
	}

	root, err = a.tree.Root()
	return a.tree.Size(), root, err
}

// sign makes checkpoints for the departments that have new commits. It writes them to the disk before any client can
// get one, because a client can hold this machine to a checkpoint.
func (n *Signer) sign(ctx context.Context, workspaces ...string) error {
	made := map[string]Signed{}
	for _, ws := range workspaces {
		size, root, err := n.updateTree(ctx, ws)
		if err != nil {
			return err
		}
		if size > 0 {
			made[ws] = Signed{Checkpoint: Checkpoint{Workspace: ws, Size: size, Root: root}}
		}
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	now := &Last{Public: n.key.Public(), Of: maps.Clone(n.last.Of)}
	anew := n.last.Public != now.Public
	if anew { // the keys were lost: the new key signs the old checkpoints again, because they match the log
		for ws, c := range now.Of {
			if _, newer := made[ws]; !newer {
				made[ws] = c
			}
		}
	}

	changed := anew
	maps.DeleteFunc(now.Of, func(ws string, _ Signed) bool { // the operator accepted that its record is lost
		gone := n.trees[ws] == nil
		changed = changed || gone
		return gone
	})

	for ws, c := range made {
		was := now.Of[ws]
		if c.Size < was.Size || c.Size == was.Size && !anew { // nothing is new, or a concurrent call was faster
			continue
		}
		if c.At = n.clock().UTC().Truncate(time.Second); c.At.Before(was.At) { // the clock was set back
			c.At = was.At
		}

		signed, err := n.key.Sign(c.Checkpoint)
		if err != nil {
			return err
		}

		now.Of[ws], changed = signed, true
	}

	if !changed {
		return nil
	}
	if err := now.Write(n.dir); err != nil {
		return err
	}

	n.last = now
	return nil
}

// SignAll signs what is new in all departments. An error, usually a full disk, is only logged: people can continue to
// work.
func (n *Signer) SignAll() {
	ctx, cancel := context.WithTimeout(context.Background(), signTimeout)
	defer cancel()

	all, err := n.log.Workspaces(ctx)
	if err == nil {
		err = n.sign(ctx, all...)
	}

	if err != nil && !n.warned {
		n.logger.Warn(
			"serve: no checkpoint of the record could be signed; a change before the next one may go unnoticed", "error", err,
		)
	}

	n.warned = err != nil
}

// ProveCurrent signs the current record of a department, and proves that it begins with the record of the size since.
// With since 0 there is no proof.
func (n *Signer) ProveCurrent(ctx context.Context, ws string, since uint64) (*Standing, error) {
	if err := n.sign(ctx, ws); err != nil {
		return nil, err
	}

	n.mu.Lock()
	signed, public := n.last.Of[ws], n.last.Public
	n.mu.Unlock()

	if signed.Size == 0 {
		return nil, decider.Refuse(CodeNoCheckpoint)
	}

	a := n.treeFor(ws)
	a.mu.Lock()
	defer a.mu.Unlock()

	s := &Standing{
		Size: signed.Size, Root: signed.Root, Checkpoint: signed.Text, Key: public, Restores: slices.Clone(a.restores),
	}
	if since == 0 || since >= signed.Size {
		return s, nil
	}

	var err error
	s.Proof, err = a.tree.Prove(signed.Size, since, func(after, count uint64) ([]Hash, error) {
		return n.leaves(ctx, ws, after, count)
	})

	return s, err
}

func (n *Signer) leaves(ctx context.Context, ws string, after, count uint64) (all []Hash, err error) {
	for r, err := range n.log.Read(ctx, ws, after+1, after+count) {
		if err != nil {
			return nil, err
		}
		all = append(all, Leaf(r.Data))
	}
	return all, nil
}

// WriteHistory writes the hashes of a department's commits, to be compared with a checkpoint that a client has kept.
func (n *Signer) WriteHistory(ctx context.Context, ws string, w io.Writer) error {
	s, err := n.ProveCurrent(ctx, ws, 0)
	if err != nil {
		return err
	}

	leaves, err := n.leaves(ctx, ws, 0, s.Size)
	if err != nil {
		return err
	}

	return WriteFile(w, s, leaves)
}
