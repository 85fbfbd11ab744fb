package store

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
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

const (
	// nameSearchTimeout is far above the time for a group's ten years. A search that never ends would stop all reading.
	nameSearchTimeout = 5 * time.Minute
	// maxPatientQueries may wait for a workspace's search as long as their callers do. Further ones give up after
	// crowdedWait, because they occupy the handlers that all workspaces share.
	maxPatientQueries, crowdedWait = bus.Concurrency / 2, time.Second
)

// formerNames says how far a workspace's former names have been searched for.
type formerNames struct {
	latest, searched atomic.Uint64 // log sequences
	// listings counts the ended searches that have listed a position.
	listings atomic.Uint64
	waiting  atomic.Int64
	// keys has the ids of the keys of the names that are not searched for yet.
	keys sync.Map
	// turn has room for the one search that may run, and guards isListing.
	turn chan struct{}
	// isListing outlasts a failed search, whose positions the people service may have stored.
	isListing bool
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
	return w.Reader.Store.awaitNameSearch(ctx, w.ID, w.Current().database)
}

// awaitPositions is AwaitNameSearch, but does not wait for groups that have none of the texts. The result grows with each
// search that has listed a position.
func (w *Workspace) awaitPositions(ctx context.Context, texts []*peoplev1.SealedWords) (listings uint64, err error) {
	today := w.Current()
	names := &today.database.formerNames
	searched := names.searched.Load()
	if searched >= names.latest.Load() {
		return names.listings.Load(), nil
	}

	concernsAll := func(text *peoplev1.SealedWords) bool {
		return audience.ConcernsAllGroups(aggregate.Workspace, text.Field)
	}
	isConcerned, err := sqlq.On(ctx, today.DB).Query(`SELECT 1 FROM origin
		CROSS JOIN aggregate ON aggregate.id = origin.aggregate CROSS JOIN former_name ON former_name.seq > ?
		WHERE commit_id IN (SELECT value FROM json_each(?))
			AND (key || ':' BETWEEN initiative || ':' AND initiative || ';' OR kind = ? AND ?)`,
		int64(searched), commitList(texts), string(aggregate.Workspace), slices.ContainsFunc(texts, concernsAll)).Exists()
	if err == nil && isConcerned {
		err = w.AwaitNameSearch(ctx)
	}
	return names.listings.Load(), err
}

// awaitNameSearch waits for the names that have ended by now, and so for two searches at most.
func (s *Store) awaitNameSearch(ctx context.Context, workspaceID string, d *database) error {
	names := &d.formerNames
	latest := names.latest.Load()
	if names.searched.Load() >= latest {
		return nil
	}

	defer names.waiting.Add(-1)
	if names.waiting.Add(1) > maxPatientQueries {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, crowdedWait)
		defer cancel()
	}

	tooLate := decider.Refuse(bus.CodeTimeout, "service", bus.Views)
	select {
	case names.turn <- struct{}{}:
	case <-ctx.Done():
		return tooLate
	}
	if names.searched.Load() >= latest {
		<-names.turn
		return nil
	}

	result := make(chan error, 1)
	s.nameSearches.Go(func() { // the search goes on if its caller stops waiting
		defer func() { <-names.turn }()
		result <- s.searchFormerNames(workspaceID, d)
	})

	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return tooLate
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

	if d.formerNames.isListing {
		d.formerNames.isListing = false
		d.formerNames.listings.Add(1)
	}

	for _, former := range names {
		d.formerNames.keys.Delete(string(former.Name.Sealed.KeyId))
	}
	s.destroyKeysWithTimeout(ctx, workspaceID, d) // an erased name is listed before a query sees the erasure
	d.formerNames.searched.Store(names[len(names)-1].Seq)
	return nil
}

// startNameSearch returns at once, because other groups and workspaces must not wait for a search.
func (s *Store) startNameSearch(workspaceID string, d *database) {
	s.nameSearches.Go(func() {
		ctx, cancel := context.WithTimeout(s.ctx, discoveryInterval) // maintain then starts the next attempt
		defer cancel()

		if err := s.awaitNameSearch(ctx, workspaceID, d); err != nil && ctx.Err() == nil {
			s.Logger.Warn("views: failed to search the texts for a member's former name; will retry",
				"workspace", workspaceID, "error", err)
		}
	})
}
