package store

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tavolo/internal/audience"
	"tavolo/internal/sqlq"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/projector"
)

// A name without a mark is hidden only as long as it can be searched for. So three things happen in this order when a
// member takes another name or is erased, whichever command, import or timer caused it:
//
//	the commit is projected ──► the name's positions enter the list of erasures ──► its key is destroyed
//
// No text of her group is decrypted for a reader between the first step and the second. Each start searches again for
// the former names whose keys still exist, so a crash between the steps loses nothing.

// nameSearchTimeout is far above the time for a group's ten years, because a search that never ends would stop all reading.
const nameSearchTimeout = 5 * time.Minute

// formerNames says how far a workspace's former names have been searched for. Both counters are log sequences.
type formerNames struct {
	latest, searched atomic.Uint64
	// keys has the ids of the keys of the names that are not searched for yet.
	keys sync.Map
	// turn has room for the one search that may run.
	turn chan struct{}
}

// add must be called before the names' commits become visible, and before their keys are queued for destruction.
func (f *formerNames) add(names []projector.FormerName) {
	for _, former := range names {
		f.keys.Store(string(former.Name.Sealed.KeyId), true)
		f.latest.Store(former.Seq)
	}
}

func (f *formerNames) needsKey(id []byte) bool {
	_, isNeeded := f.keys.Load(string(id))
	return isNeeded
}

// AwaitNameSearch returns once the positions of all former names in the current tables are listed.
func (w *Workspace) AwaitNameSearch(ctx context.Context) error {
	_, err := w.Reader.Store.awaitNameSearch(ctx, w.ID, w.Current().database)
	return err
}

// awaitPositions is AwaitNameSearch, but does not wait for groups that have none of the texts. The result grows with each
// search that has ended.
func (w *Workspace) awaitPositions(ctx context.Context, texts []*peoplev1.SealedWords) (searched uint64, err error) {
	today := w.Current()
	if searched = today.database.formerNames.searched.Load(); searched >= today.database.formerNames.latest.Load() {
		return searched, nil
	}

	concernsAll := func(text *peoplev1.SealedWords) bool {
		return audience.ConcernsAllGroups(aggregate.Workspace, text.Field)
	}
	isConcerned, err := sqlq.On(ctx, today.DB).Query(`SELECT 1 FROM origin
		CROSS JOIN aggregate ON aggregate.id = origin.aggregate CROSS JOIN former_name ON former_name.seq > ?
		WHERE commit_id IN (SELECT value FROM json_each(?))
			AND (key || ':' BETWEEN initiative || ':' AND initiative || ';' OR kind = ? AND ?)`,
		int64(searched), commitList(texts), string(aggregate.Workspace), slices.ContainsFunc(texts, concernsAll)).Exists()
	if err != nil || !isConcerned {
		return searched, err
	}
	return w.Reader.Store.awaitNameSearch(ctx, w.ID, today.database)
}

func (s *Store) awaitNameSearch(ctx context.Context, workspaceID string, d *database) (searched uint64, err error) {
	names := &d.formerNames
	if searched := names.searched.Load(); searched >= names.latest.Load() {
		return searched, nil
	}

	tooLate := decider.Refuse(bus.CodeTimeout, "service", bus.Views)
	select {
	case names.turn <- struct{}{}:
	case <-ctx.Done():
		return 0, tooLate
	}

	result := make(chan error, 1)
	go func() { // the search goes on if its caller stops waiting
		defer func() { <-names.turn }()
		result <- s.searchFormerNames(workspaceID, d)
	}()

	select {
	case err := <-result:
		return names.searched.Load(), err
	case <-ctx.Done():
		return 0, tooLate
	}
}

func (s *Store) searchFormerNames(workspaceID string, d *database) error {
	ctx, cancel := context.WithTimeout(audience.ForProgram(s.ctx), nameSearchTimeout)
	defer cancel()

	names, err := projector.FormerNamesAfter(ctx, d.db.Read(), d.formerNames.searched.Load())
	if err != nil || len(names) == 0 {
		return err
	}
	if err := s.Current().workspace(workspaceID, d).listPositions(ctx, names); err != nil {
		return err
	}

	for _, former := range names {
		d.formerNames.keys.Delete(string(former.Name.Sealed.KeyId))
	}
	s.destroyKeysWithTimeout(ctx, workspaceID, d) // an erased name is listed before a query sees the erasure
	d.formerNames.searched.Store(names[len(names)-1].Seq)
	return nil
}

// startNameSearch waits at most destroyTimeout, after which the search goes on in the background.
func (s *Store) startNameSearch(ctx context.Context, workspaceID string, d *database) {
	searchCtx, cancel := context.WithTimeout(ctx, destroyTimeout)
	defer cancel()

	if _, err := s.awaitNameSearch(searchCtx, workspaceID, d); err != nil && searchCtx.Err() == nil {
		s.Logger.Warn("views: failed to search the texts for a member's former name; will retry",
			"workspace", workspaceID, "error", err)
	}
}
