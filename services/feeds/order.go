package feeds

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file puts the entries of all workspaces into one global order, by giving each new entry the next number. Within
// a workspace, the numbers follow the order in which entries became public, which never changes. Across workspaces,
// they follow the order of arrival, which cannot be reconstructed and is therefore stored.

const (
	// pageSize is the number of entries in one request to the views, and in one batch for a reader on NATS.
	pageSize = 100
	// entryCacheSize is the number of cached entries, and cacheTTL is how long each is used. The cache helps because
	// many readers request the same newest entries. The views say at each use whether an entry has changed.
	entryCacheSize, cacheTTL = 4096, time.Minute
	// pageCacheSize is the number of cached pages of newest entries. A cached page holds only references to its
	// entries.
	pageCacheSize = 1024
	// maxEntryNumber limits a reader's cursor, so that it fits SQLite's signed integers.
	maxEntryNumber = 1 << 62
)

// maxScanRows is the maximum number of database rows that one search for feed entries reads. A subscription with a
// narrow scope may therefore get an empty page, with a cursor to continue from. Tests lower the value.
var maxScanRows = 20_000

// entryIndex assigns consecutive numbers to the feed entries of all workspaces, and reads pages of entries by those
// numbers.
type entryIndex struct {
	store *store
	nc    *nats.Conn
	clock func() time.Time
	// entryIDHost returns the host name that is part of the public ids of feed entries.
	entryIDHost func(context.Context) (string, error)
	// wake is signalled when a workspace has to be polled.
	wake       chan struct{}
	entryCache lrucache.Cache[uint64, cachedEntry] // by number
	// pageCache is keyed by scope, cursor and limit. It never gets stale, because numbered entries keep their numbers.
	pageCache lrucache.Cache[string, refPage]

	mu                sync.Mutex
	changedWorkspaces map[string]bool
	allChanged        bool
}

type cachedEntry struct {
	entry    *feedv1.ReleasedEntry
	cachedAt time.Time
	// validAt is the last log sequence at which the views have confirmed the entry's texts.
	validAt uint64
}

// refPage is a page of entry references. hasMore reports whether older entries may follow.
type refPage struct {
	refs    []entryRef
	hasMore bool
}

func newEntryIndex(
	store *store, nc *nats.Conn, clock func() time.Time, entryIDHost func(context.Context) (string, error),
) *entryIndex {
	entryCache := lrucache.New[uint64, cachedEntry](entryCacheSize)
	pageCache := lrucache.New[string, refPage](pageCacheSize)
	return &entryIndex{
		store: store, nc: nc, clock: clock, entryIDHost: entryIDHost, wake: make(chan struct{}, 1), entryCache: entryCache,
		pageCache: pageCache, changedWorkspaces: map[string]bool{}, allChanged: true,
	}
}

func (idx *entryIndex) markChanged(ws string) {
	idx.mu.Lock()
	defer idx.mu.Unlock()
	idx.changedWorkspaces[ws] = true
	signal(idx.wake)
}

func (idx *entryIndex) markAllChanged() {
	idx.mu.Lock()
	defer idx.mu.Unlock()
	idx.allChanged = true
}

func (idx *entryIndex) importEntries(ctx context.Context) (imported bool, err error) {
	idx.mu.Lock()
	changed, allChanged := idx.changedWorkspaces, idx.allChanged
	idx.changedWorkspaces, idx.allChanged = map[string]bool{}, false
	idx.mu.Unlock()

	if allChanged {
		response, err := bus.Call(ctx, idx.nc, query.ListWorkspaces, &apiv1.ListWorkspacesRequest{})
		if err != nil {
			return false, wrap("list workspaces", err) // the next regular poll covers all workspaces
		}
		for _, workspace := range response.Workspaces {
			changed[workspace.Id] = true
		}
	}

	for _, ws := range slices.Sorted(maps.Keys(changed)) {
		importedFromWorkspace, importErr := idx.importWorkspace(ctx, ws)
		imported = imported || importedFromWorkspace
		err = errors.Join(err, importErr)
	}

	return imported, err
}

func (idx *entryIndex) importWorkspace(ctx context.Context, ws string) (imported bool, err error) {
	for {
		request := &feedv1.FeedEntriesRequest{Workspace: ws, Limit: pageSize}
		// Continue after the last imported entry. The column "released" has the log sequence at which an entry became
		// public.
		const lastEntry = `SELECT released, seq FROM entry WHERE workspace = ? ORDER BY released DESC, seq DESC LIMIT 1`
		if _, err := idx.store.query(ctx, lastEntry, ws).Find(&request.AfterReleased, &request.AfterSequence); err != nil {
			return imported, wrap("read last entry", err)
		}

		response, err := bus.Call(ctx, idx.nc, query.FeedEntries, request)
		if err != nil {
			return imported, err
		}

		cursorMoved, err := idx.dropLostEntries(ctx, ws, response.Lines)
		if cursorMoved && err == nil {
			continue
		}
		if err != nil || len(response.Entries) == 0 {
			return imported, err
		}
		if err := idx.assignNumbers(ctx, response); err != nil {
			return imported, err
		}

		imported = true
		if len(response.Entries) < pageSize {
			return imported, nil
		}
	}
}

// assignNumbers returns only when the numbers are on disk, because a published number must never be reused.
func (idx *entryIndex) assignNumbers(ctx context.Context, response *feedv1.FeedEntriesResponse) error {
	entries := response.Entries
	numbers := make([]uint64, len(entries))
	fetchedAt := idx.clock() // before the write, so that an entry's age in the cache includes the wait for the disk
	err := sqlq.Write(ctx, idx.store.db, func(tx sqlq.Conn) error {
		var lastNumber int64
		if err := tx.Query(lastNumberQuery).Scan(&lastNumber); err != nil {
			return err
		}

		for i, published := range entries {
			entry := published.Entry
			// An earlier version released votes before the close of their meeting. Such an entry keeps its number.
			const move = `UPDATE entry SET released = ? WHERE workspace = ? AND seq = ? RETURNING n`
			isNumbered, err := tx.Query(move, int64(published.Released), entry.Workspace, int64(entry.Sequence)).
				Find(&numbers[i])
			if err != nil {
				return err
			}
			if isNumbered {
				continue
			}

			outcome := int64(published.Outcome)
			// A later entry about a decision inherits the first entry's outcome, so that outcome filters select both.
			if entry.About != entry.Id {
				const firstOutcome = `SELECT outcome FROM entry WHERE workspace = ? AND seq = ?`
				if _, err := tx.Query(firstOutcome, entry.Workspace, firstEntrySequence(entry)).Find(&outcome); err != nil {
					return err
				}
			}

			lastNumber = nextNumber(lastNumber, entry)
			numbers[i] = uint64(lastNumber)
			err = tx.Exec(`INSERT INTO entry (n, workspace, seq, released, initiative, area, outcome)
				VALUES (?, ?, ?, ?, ?, ?, ?)`, lastNumber, entry.Workspace, int64(entry.Sequence), int64(published.Released),
				entry.Initiative, int64(entry.Area), outcome)
			if err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return wrap("assign numbers to entries", err)
	}

	for i, published := range entries {
		if !published.Withheld {
			idx.entryCache.Add(numbers[i], cachedEntry{published, fetchedAt, response.Sequence})
		}
	}

	return nil
}

// For a malformed id firstEntrySequence returns 0, which matches no entry.
func firstEntrySequence(entry *feedv1.Entry) uint64 {
	firstEntryID := entry.About
	seq, _ := strconv.ParseUint(firstEntryID[strings.LastIndex(firstEntryID, ":")+1:], 10, 63)
	return seq
}

// entryRef identifies a feed entry.
type entryRef struct {
	number, logSequence uint64 // position in the global feed; position in the workspace's event log
	workspace           string
}

// readRefs runs a statement that selects the number, the workspace and the sequence of entries.
func (s *store) readRefs(ctx context.Context, statement string, args ...any) ([]entryRef, error) {
	var ref entryRef
	refs, err := s.query(ctx, statement, args...).Select(&ref, &ref.number, &ref.workspace, &ref.logSequence)
	return refs, wrap("read numbers of entries", err)
}

// page is a list of entries for a reader. The reader continues after the entry number resumeAfter. hasMore reports
// whether further entries may exist.
type page struct {
	entries     []*feedv1.NumberedEntry
	releasedAt  map[uint64]*timestamppb.Timestamp // see PullResponse
	withheld    []uint64                          // numbers of the entries that were omitted, because they are not public now
	resumeAfter uint64
	hasMore     bool
}

func (p *page) add(entry *feedv1.NumberedEntry, releasedAt *timestamppb.Timestamp) {
	p.entries = append(p.entries, entry)
	if releasedAt == nil {
		return
	}

	if p.releasedAt == nil {
		p.releasedAt = map[uint64]*timestamppb.Timestamp{}
	}
	p.releasedAt[entry.N] = releasedAt
}

// The page's resumeAfter is the last number that was examined, even if no entry matched.
func (idx *entryIndex) pageAfter(ctx context.Context, scope *feedv1.FeedScope, after uint64, limit int) (page, error) {
	refs, lastScanned, hasMore, err := idx.scan(ctx, scope, `n > ? ORDER BY n`, after, limit)
	if err != nil {
		return page{}, err
	}

	result := page{resumeAfter: max(after, lastScanned), hasMore: hasMore}
	resolvedCount, err := idx.loadEntries(ctx, refs, &result)
	if err != nil {
		return page{}, err
	}
	if resolvedCount < len(refs) { // the views are being rebuilt: stop before the first missing entry
		result.resumeAfter, result.hasMore = refs[resolvedCount].number-1, true
	}

	return result, nil
}

// pageBefore returns up to limit feed entries that match scope, newest first. All of them have a number below before.
// If before is 0, the page starts with the newest entry.
func (idx *entryIndex) pageBefore(
	ctx context.Context, scope *feedv1.FeedScope, before uint64, limit int,
) (page, error) {
	var result page
	for { // loadEntries drops entries that are no longer public, so one round may not fill the page
		candidates, err := idx.findPage(ctx, scope, before, limit)
		if err != nil {
			return page{}, err
		}

		resolvedCount, err := idx.loadEntries(ctx, candidates.refs, &result)
		if err != nil {
			return page{}, err
		}
		if resolvedCount < len(candidates.refs) { // the views are being rebuilt
			return page{}, decider.Refuse("feeds/not-ready")
		}

		isExhausted := !candidates.hasMore || len(candidates.refs) == 0
		if len(result.entries) >= limit || isExhausted {
			result.hasMore = candidates.hasMore || len(result.entries) > limit
			result.entries = result.entries[:min(limit, len(result.entries))]
			return result, nil
		}

		before = candidates.refs[len(candidates.refs)-1].number
	}
}

// findPage returns references to the newest entries of a scope whose numbers are less than before (0 means no upper
// bound). It caches the result, because clients poll often, and a narrow scope requires a scan of all entries.
func (idx *entryIndex) findPage(
	ctx context.Context, scope *feedv1.FeedScope, before uint64, limit int,
) (result refPage, err error) {
	if before == 0 {
		if err := idx.store.query(ctx, `SELECT coalesce(max(n), 0) + 1 FROM entry`).Scan(&before); err != nil {
			return result, wrap("read the last entry number", err)
		}
	}

	encodedScope, err := proto.MarshalOptions{Deterministic: true}.Marshal(scope)
	if err != nil {
		return result, err
	}

	cacheKey := strconv.FormatUint(before, 10) + " " + strconv.Itoa(limit) + " " + string(encodedScope)
	if cached, ok := idx.pageCache.Get(cacheKey); ok {
		return cached, nil
	}

	// One scan reads a limited number of rows. Repeat until a row matches, because a client would take an empty page
	// for the end of the feed.
	result.hasMore = true
	scanCursor := before
	for result.hasMore && len(result.refs) == 0 {
		result.refs, scanCursor, result.hasMore, err = idx.scan(ctx, scope, `n < ? ORDER BY n DESC`, scanCursor, limit)
		if err != nil {
			return result, err
		}
	}

	idx.pageCache.Add(cacheKey, result)
	return result, nil
}

// scan returns references to up to limit entries that match a scope. It examines at most maxScanRows rows. clause is an
// SQL condition and ordering, with one placeholder for from. scan also returns the last entry number that it examined,
// and whether rows remain.
func (idx *entryIndex) scan(
	ctx context.Context, scope *feedv1.FeedScope, clause string, from uint64, limit int,
) (refs []entryRef, lastScanned uint64, hasMore bool, err error) {
	query := sqlq.Read(ctx, idx.store.db).Query(
		`SELECT n, workspace, seq, initiative, area, outcome FROM entry WHERE `+clause+` LIMIT ?`,
		int64(min(from, maxEntryNumber)), maxScanRows+1) // one extra row shows whether more remain

	var ref entryRef
	var initiative string
	var area, outcome int32
	rowsRead := 0
	err = query.EachInto([]any{&ref.number, &ref.workspace, &ref.logSequence, &initiative, &area, &outcome}, func() error {
		matches := feed.Matches(scope, ref.workspace, initiative, area, outcome)
		if rowsRead == maxScanRows || matches && len(refs) == limit {
			return errMoreRows
		}
		if matches {
			refs = append(refs, ref)
		}
		lastScanned = ref.number
		rowsRead++
		return nil
	})
	if errors.Is(err, errMoreRows) {
		return refs, lastScanned, true, nil
	}

	return refs, lastScanned, false, err
}

var errMoreRows = errors.New("more rows than one scan reads")

// loadEntries adds the referenced feed entries to a page, but omits entries that are no longer public. Because
// an entry can become private at any time, every call checks with the views service, even for cached entries. While the
// views are rebuilt, an entry may be missing there, and loadEntries stops at that entry. resolvedCount is the number of
// refs before the missing entry, or len(refs).
func (idx *entryIndex) loadEntries(ctx context.Context, refs []entryRef, into *page) (resolvedCount int, err error) {
	idHost, err := idx.entryIDHost(ctx)
	if err != nil {
		return 0, err
	}

	indexesByWorkspace := map[string][]int{}
	for i, ref := range refs {
		indexesByWorkspace[ref.workspace] = append(indexesByWorkspace[ref.workspace], i)
	}

	entriesByIndex := make([]*feedv1.ReleasedEntry, len(refs))
	for ws, indexes := range indexesByWorkspace {
		for chunk := range slices.Chunk(indexes, pageSize) {
			if err := idx.loadWorkspaceEntries(ctx, ws, refs, chunk, entriesByIndex); err != nil {
				return 0, err
			}
		}
	}

	for i, published := range entriesByIndex {
		switch {
		case published == nil: // the views do not have it yet
			return i, nil
		case published.Withheld:
			into.withheld = append(into.withheld, refs[i].number)
		default:
			into.add(withPublicIDs(idHost, refs[i].number, published.Entry), published.ReleasedAt)
		}
	}

	return len(refs), nil
}

func (idx *entryIndex) loadWorkspaceEntries(
	ctx context.Context, ws string, refs []entryRef, indexes []int, entriesByIndex []*feedv1.ReleasedEntry,
) error {
	request := &feedv1.FeedEntriesRequest{Workspace: ws, CachedAsOf: math.MaxUint64}
	cachedByIndex := map[int]cachedEntry{}
	for _, i := range indexes {
		cached, ok := idx.entryCache.Get(refs[i].number)
		if ok && idx.clock().Sub(cached.cachedAt) < cacheTTL {
			cachedByIndex[i] = cached
			request.Cached = append(request.Cached, refs[i].logSequence)
			request.CachedAsOf = min(request.CachedAsOf, cached.validAt)
			continue
		}
		request.Sequences = append(request.Sequences, refs[i].logSequence)
	}

	response, err := bus.Call(ctx, idx.nc, query.FeedEntries, request)
	if err != nil {
		return err
	}

	bySequence := map[uint64]*feedv1.ReleasedEntry{}
	for _, fetchedEntry := range response.Entries {
		bySequence[fetchedEntry.Entry.Sequence] = fetchedEntry
	}

	// The response has the requested entries, and each cached entry that is no longer public or may have other texts.
	for _, i := range indexes {
		cached, isCached := cachedByIndex[i]
		if fetched := bySequence[refs[i].logSequence]; fetched != nil {
			entriesByIndex[i] = fetched
			cached, isCached = cachedEntry{entry: fetched, cachedAt: idx.clock()}, !fetched.Withheld
		} else if isCached {
			entriesByIndex[i] = cached.entry
		}

		if isCached {
			cached.validAt = response.Sequence
			idx.entryCache.Add(refs[i].number, cached)
		}
	}

	return nil
}

// withPublicIDs returns a copy of an entry with its number. It adds the host name idHost to the entry's ids, which
// are otherwise unique only within this installation.
func withPublicIDs(idHost string, number uint64, entry *feedv1.Entry) *feedv1.NumberedEntry {
	public := proto.CloneOf(entry)
	public.Id = feed.Tag(idHost, entry.Id)
	public.About = feed.Tag(idHost, entry.About)
	return &feedv1.NumberedEntry{N: number, Entry: public}
}

// checkScope validates the filter (scope) of a subscription. It refuses a missing workspace, and an area or outcome
// that is unspecified (0) or not defined in the protocol.
func checkScope(scope *feedv1.FeedScope) error {
	for _, place := range scope.GetPlaces() {
		if place.Workspace == "" {
			return decider.Refuse("feeds/scope-without-workspace")
		}
	}

	for _, area := range scope.GetAreas() {
		if eventv1.Area_name[int32(area)] == "" || area == 0 {
			return decider.Refuse("feeds/scope-malformed")
		}
	}

	for _, outcome := range scope.GetOutcomes() {
		if eventv1.Outcome_name[int32(outcome)] == "" || outcome == 0 {
			return decider.Refuse("feeds/scope-malformed")
		}
	}

	return nil
}
