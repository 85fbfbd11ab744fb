package feeds

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/feed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The order gives each new entry of any workspace the next number. Within a workspace, numbers follow the order of
// release, which never changes. Across workspaces, they follow the order of arrival, which cannot be reconstructed
// and is therefore stored.

const (
	// pageSize is how many entries one request to the views returns, and how many a reader gets at once.
	pageSize = 100
	// cachedEntries is how many entries are cached for the many readers of the newest ones, and fresh for how long. So
	// an erasure takes effect after fresh at the latest.
	cachedEntries, cacheTTL = 4096, time.Minute
	// cachedPages is how many pages of newest entries are cached, as references of at most 100 entries each.
	cachedPages = 1024
)

// scanMax is how many rows of the order one scan reads. A narrow subscription may then get an empty page with a
// cursor to continue from. Tests use a lower value.
var scanMax = 20_000

type order struct {
	store *store
	nc    *nats.Conn
	clock func() time.Time
	// authority returns the host name that is part of public entry ids.
	authority  func(context.Context) (string, error)
	wake       chan struct{}
	entryCache *lru.Cache[uint64, cachedEntry] // by number
	pageCache  *lru.Cache[string, entryPage]   // by scope, number and limit: the entries below a number never change

	mu    sync.Mutex
	dirty map[string]bool // workspaces to poll
	list  bool            // poll every workspace
}

type cachedEntry struct {
	entry *feedv1.Entry
	at    time.Time
}

// entryPage is a page of newest entries, as references.
type entryPage struct {
	places []entryRef
	more   bool
}

func newOrder(st *store, nc *nats.Conn, clock func() time.Time, authority func(context.Context) (string, error)) (*order, error) {
	known, err := lru.New[uint64, cachedEntry](cachedEntries)
	if err != nil {
		return nil, err
	}

	pages, err := lru.New[string, entryPage](cachedPages)
	return &order{
		store: st, nc: nc, clock: clock, authority: authority, wake: make(chan struct{}, 1), entryCache: known,
		pageCache: pages, dirty: map[string]bool{}, list: true,
	}, err
}

// changed handles an announcement on changed.<workspace>.<initiative>.
func (o *order) changed(subject string) {
	if parts := strings.Split(subject, "."); len(parts) == 3 {
		o.mark(parts[1], false)
	}
}

// markAll requests a poll of every workspace.
func (o *order) markAll() { o.mark("", true) }

func (o *order) mark(ws string, all bool) {
	o.mu.Lock()
	if ws != "" {
		o.dirty[ws] = true
	}

	o.list = o.list || all
	o.mu.Unlock()

	select {
	case o.wake <- struct{}{}:
	default:
	}
}

// importEntries requests new entries from the views and numbers them. It reports whether there were any.
func (o *order) importEntries(ctx context.Context) (grown bool, err error) {
	o.mu.Lock()
	dirty, list := o.dirty, o.list
	o.dirty, o.list = map[string]bool{}, false
	o.mu.Unlock()

	if list {
		var all apiv1.ListWorkspacesResponse
		if err := bus.Request(ctx, o.nc, "query.list_workspaces", &apiv1.ListWorkspacesRequest{}, &all); err != nil {
			return false, err // the next regular poll covers all workspaces
		}
		for _, w := range all.Workspaces {
			dirty[w.Id] = true
		}
	}

	for _, ws := range slices.Sorted(maps.Keys(dirty)) {
		more, failed := o.importWorkspace(ctx, ws)
		grown, err = grown || more, errors.Join(err, failed)
	}

	return grown, err
}

func (o *order) importWorkspace(ctx context.Context, ws string) (grown bool, err error) {
	for {
		q := &feedv1.FeedEntriesRequest{Workspace: ws, Limit: pageSize}
		err := o.store.db.Read().QueryRowContext(ctx, `SELECT released, seq FROM entry WHERE workspace = ? ORDER BY released DESC, seq DESC LIMIT 1`, ws).Scan(&q.AfterReleased, &q.AfterSequence)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return grown, err
		}

		var answer feedv1.FeedEntriesResponse
		if err := bus.Request(ctx, o.nc, "query.feed_entries", q, &answer); err != nil {
			return grown, err
		}
		if len(answer.Entries) == 0 {
			return grown, nil
		}
		if err := o.number(ctx, answer.Entries); err != nil {
			return grown, err
		}

		grown = true
		if len(answer.Entries) < pageSize {
			return grown, nil
		}
	}
}

// number assigns numbers to entries. They are on disk when it
// returns, because a published number must never be reused.
func (o *order) number(ctx context.Context, entries []*feedv1.ReleasedEntry) error {
	numbers := make([]uint64, len(entries))
	err := o.store.db.Write(ctx, func(tx *sql.Tx) error {
		var last int64
		if err := tx.QueryRowContext(ctx, `SELECT coalesce(max(n), 0) FROM entry`).Scan(&last); err != nil {
			return err
		}

		for i, r := range entries {
			e := r.Entry
			outcome := int64(e.Outcome)
			if e.About != e.Id {
				about, _ := strconv.ParseInt(strings.TrimPrefix(e.About, e.Workspace+":"), 10, 64) // 0 matches no entry
				err := tx.QueryRowContext(ctx, `SELECT outcome FROM entry WHERE workspace = ? AND seq = ?`, e.Workspace, about).Scan(&outcome)
				if err != nil && !errors.Is(err, sql.ErrNoRows) {
					return err
				}
			}

			last++
			numbers[i] = uint64(last)

			if _, err := tx.ExecContext(ctx, `INSERT INTO entry (n, workspace, seq, released, initiative, area, outcome) VALUES (?, ?, ?, ?, ?, ?, ?)`,
				last, e.Workspace, int64(e.Sequence), int64(r.Released), e.Initiative, int64(e.Area), outcome); err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return err
	}

	for i, r := range entries {
		if !r.Withheld {
			o.entryCache.Add(numbers[i], cachedEntry{r.Entry, o.clock()})
		}
	}

	return nil
}

// entryRef refers to an entry in the order.
type entryRef struct {
	n, seq    uint64
	workspace string
}

// page is the result of a read. The reader continues after completeTo.
type page struct {
	entries    []*feedv1.NumberedEntry
	completeTo uint64
	more       bool
}

// after returns the entries of a scope after a number, in order. completeTo is the last number that the page
// covers, even if no entry matched.
func (o *order) after(ctx context.Context, scope *feedv1.FeedScope, after uint64, limit int) (page, error) {
	places, scanned, more, err := o.scan(ctx, scope, `n > ? ORDER BY n`, after, limit)
	if err != nil {
		return page{}, err
	}

	p := page{completeTo: max(after, scanned), more: more}
	entries, read, err := o.read(ctx, places)
	if err != nil {
		return page{}, err
	}

	// the views are being rebuilt: the cursor waits before the first missing entry
	if p.entries = entries; read < len(places) {
		p.completeTo, p.more = places[read].n-1, true
	}

	return p, nil
}

// before returns the newest entries of a scope below a number, newest first. 0 means the newest of all.
func (o *order) before(ctx context.Context, scope *feedv1.FeedScope, before uint64, limit int) (page, error) {
	var all []*feedv1.NumberedEntry
	for { // withheld entries take no space in the page
		f, err := o.findPage(ctx, scope, before, limit)
		if err != nil {
			return page{}, err
		}

		entries, read, err := o.read(ctx, f.places)
		switch {
		case err != nil:
			return page{}, err
		case read < len(f.places):
			return page{}, decider.Refuse("feeds/not-ready")
		}

		all = append(all, entries...)
		if len(all) >= limit || !f.more || len(f.places) == 0 {
			more := f.more || len(all) > limit
			all = all[:min(limit, len(all))]
			return page{entries: all, more: more}, o.nameStruck(ctx, all)
		}

		before = f.places[len(f.places)-1].n
	}
}

// nameStruck adds the question to entries about struck decisions, which no longer have one. It is that of the first
// entry about the decision.
func (o *order) nameStruck(ctx context.Context, entries []*feedv1.NumberedEntry) error {
	for _, e := range entries {
		x := e.Entry
		if x.Kind != feedv1.EntryKind_ENTRY_KIND_STRUCK || x.Question != "" {
			continue
		}

		seq, _ := strconv.ParseUint(x.About[strings.LastIndex(x.About, ":")+1:], 10, 63) // 0 matches no entry
		first := entryRef{seq: seq, workspace: x.Workspace}
		err := o.store.db.Read().QueryRowContext(
			ctx, `SELECT n FROM entry WHERE workspace = ? AND seq = ?`, first.workspace, first.seq,
		).Scan(&first.n)
		if errors.Is(err, sql.ErrNoRows) {
			continue
		}

		if err != nil {
			return err
		}

		found, _, err := o.read(ctx, []entryRef{first})
		if err != nil {
			return err
		}

		for _, f := range found {
			x.Question = f.Entry.Question
		}
	}

	return nil
}

// findPage finds a page of newest entries. Clients poll often, mostly without new entries, and a narrow scope requires
// a scan of the whole order. So the result is cached until there is a new entry.
func (o *order) findPage(
	ctx context.Context, scope *feedv1.FeedScope, before uint64, limit int,
) (f entryPage, err error) {
	if before == 0 {
		if err := o.store.db.Read().QueryRowContext(ctx, `SELECT coalesce(max(n), 0) + 1 FROM entry`).Scan(&before); err != nil {
			return f, err
		}
	}

	text, err := proto.MarshalOptions{Deterministic: true}.Marshal(scope)
	if err != nil {
		return f, err
	}

	key := strconv.FormatUint(before, 10) + " " + strconv.Itoa(limit) + " " + string(text)
	if f, ok := o.pageCache.Get(key); ok {
		return f, nil
	}

	scanned := before
	// skip scans without a match: an empty page would end the feed for the client
	for f.more = true; f.more && len(f.places) == 0; {
		if f.places, scanned, f.more, err = o.scan(ctx, scope, `n < ? ORDER BY n DESC`, scanned, limit); err != nil {
			return f, err
		}
	}

	o.pageCache.Add(key, f)
	return f, nil
}

// scan returns the entries of a scope, the last number it read, and whether there are more rows.
func (o *order) scan(
	ctx context.Context, scope *feedv1.FeedScope, where string, from uint64, limit int,
) (places []entryRef, scanned uint64, more bool, err error) {
	rows, err := o.store.db.Read().QueryContext(ctx, `SELECT n, workspace, seq, initiative, area, outcome FROM entry WHERE `+where+` LIMIT ?`, int64(min(from, 1<<62)), scanMax+1)
	if err != nil {
		return nil, 0, false, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for looked := 0; rows.Next(); looked++ {
		var p entryRef
		var initiative string

		var area, outcome int32
		if err := rows.Scan(&p.n, &p.workspace, &p.seq, &initiative, &area, &outcome); err != nil {
			return nil, 0, false, err
		}

		matches := feed.Matches(scope, p.workspace, initiative, area, outcome)
		if looked == scanMax || matches && len(places) == limit {
			return places, scanned, true, nil
		}
		if matches {
			places = append(places, p)
		}

		scanned = p.n
	}

	return places, scanned, false, rows.Err()
}

// read returns the content of entries with their public ids, without those whose initiative is not public. It asks
// the views about this each time, also for cached entries. read is how many places the result covers: fewer than
// all while the views are being rebuilt.
func (o *order) read(ctx context.Context, places []entryRef) (entries []*feedv1.NumberedEntry, read int, err error) {
	authority, err := o.authority(ctx)
	if err != nil {
		return nil, 0, err
	}

	found, by := make([]*feedv1.ReleasedEntry, len(places)), map[string][]int{}
	for i, p := range places {
		by[p.workspace] = append(by[p.workspace], i)
	}

	for ws, at := range by {
		for part := range slices.Chunk(at, pageSize) {
			if err := o.readFrom(ctx, ws, places, part, found); err != nil {
				return nil, 0, err
			}
		}
	}

	for i, r := range found {
		switch {
		case r == nil:
			return entries, i, nil
		case !r.Withheld:
			entries = append(entries, withPublicIDs(authority, places[i].n, r.Entry))
		}
	}

	return entries, len(places), nil
}

// readFrom reads the entries of one workspace into found. at has their indexes in places.
func (o *order) readFrom(
	ctx context.Context, ws string, places []entryRef, at []int, found []*feedv1.ReleasedEntry,
) error {
	q := &feedv1.FeedEntriesRequest{Workspace: ws}
	for _, i := range at {
		if k, ok := o.entryCache.Get(places[i].n); ok && o.clock().Sub(k.at) < cacheTTL {
			found[i] = &feedv1.ReleasedEntry{Entry: k.entry}
			q.Cached = append(q.Cached, places[i].seq)
			continue
		}
		q.Sequences = append(q.Sequences, places[i].seq)
	}

	var answer feedv1.FeedEntriesResponse
	if err := bus.Request(ctx, o.nc, "query.feed_entries", q, &answer); err != nil {
		return err
	}

	by := map[uint64]*feedv1.ReleasedEntry{}
	for _, r := range answer.Entries {
		by[r.Entry.Sequence] = r
	}

	for _, i := range at {
		if r := by[places[i].seq]; r != nil {
			if found[i] = r; !r.Withheld {
				o.entryCache.Add(places[i].n, cachedEntry{r.Entry, o.clock()})
			}
		}
	}

	return nil
}

// withPublicIDs returns an entry with its number and globally unique
// ids. Internal ids are unique only within this installation.
func withPublicIDs(authority string, n uint64, e *feedv1.Entry) *feedv1.NumberedEntry {
	x := proto.CloneOf(e)
	x.Id, x.About = feed.Tag(authority, e.Id), feed.Tag(authority, e.About)
	return &feedv1.NumberedEntry{N: n, Entry: x}
}

// checkScope refuses scopes with a missing workspace, or with
// an area or an outcome that the protocol does not define.
func checkScope(s *feedv1.FeedScope) error {
	for _, p := range s.GetPlaces() {
		if p.Workspace == "" {
			return decider.Refuse("feeds/scope-without-workspace")
		}
	}

	for _, a := range s.GetAreas() {
		if eventv1.Area_name[int32(a)] == "" || a == 0 {
			return decider.Refuse("feeds/scope-malformed")
		}
	}

	for _, o := range s.GetOutcomes() {
		if eventv1.Outcome_name[int32(o)] == "" || o == 0 {
			return decider.Refuse("feeds/scope-malformed")
		}
	}

	return nil
}
