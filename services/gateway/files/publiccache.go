package files

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Anyone can request public pages, feeds and calendars at any rate, so the gateway caches them.
//
// No entry is ever invalidated. Instead, its key contains everything that the content depends on: the request, the
// position of the views in the event log, and the current minute. Making a group private, correcting a decision and
// erasing a person are all commits, so the next request has another key. The minute covers what changes without a
// commit, such as a deadline that passes.
//
// Strangers can invent any number of filters, so filtered lists have a cache of their own, and displace nothing else.

const (
	// maxPublicCacheBytes and maxFilteredCacheBytes limit the memory of the two caches. A full cache is emptied.
	maxPublicCacheBytes, maxFilteredCacheBytes = 64 << 20, 8 << 20
	// entryOverheadBytes is the approximate memory that an entry needs besides its key and content.
	entryOverheadBytes = 128
)

// PublicContent returns the content that build produces, from the cache if possible. Callers must not modify it.
//
// The content must be the same for every user. It may depend only on requestKey, the current time, and the workspace's
// event log. If workspace is empty, it may depend on the logs of all workspaces.
func (fl *Files) PublicContent(
	r *http.Request, workspace string, requestKey []string, build func() ([]byte, error),
) ([]byte, error) {
	key, err := fl.publicCacheKey(r.Context(), workspace, requestKey)
	if err != nil {
		return nil, err
	}
	return fl.cacheFor(r).getOrBuild(key, build)
}

func (fl *Files) cacheFor(r *http.Request) *publicCache {
	if r.URL.RawQuery == "" || slices.Contains(catalogue.Languages(), strings.TrimPrefix(r.URL.RawQuery, "lang=")) {
		return &fl.publicCache
	}
	return &fl.filteredCache
}

// publicCacheKey includes how far the read models have processed the event log of the workspace, or of all workspaces
// if workspace is empty. Call it before reading the content, so that the content is never older than its key.
func (fl *Files) publicCacheKey(ctx context.Context, workspace string, requestKey []string) (publicContentKey, error) {
	viewProgress, err := bus.Call(ctx, fl.Conn, query.Progress, &apiv1.StandingRequest{})
	if err != nil {
		return publicContentKey{}, err
	}

	var positions strings.Builder
	for _, position := range viewProgress.Standings {
		if workspace == "" || position.Workspace == workspace {
			fmt.Fprintf(&positions, "%s@%d%s ", position.Workspace, position.Sequence, position.ErrorCode())
		}
	}

	request := fmt.Sprintf("%q", requestKey) // quoted, so that the parts cannot run together
	return newPublicContentKey(request, positions.String(), fl.Now()), nil
}

// publicContentKey is the key of an entry in a publicCache.
type publicContentKey struct {
	request string
	// logPositions lists the last commit of each workspace that the content depends on.
	logPositions string
	// unixMinute is the time of the request, in minutes since 1970.
	unixMinute int64
}

func newPublicContentKey(request, logPositions string, now time.Time) publicContentKey {
	return publicContentKey{request: request, logPositions: logPositions, unixMinute: now.Unix() / 60}
}

// publicCache holds the public content that was built in the current minute.
type publicCache struct {
	maxBytes int

	mu           sync.Mutex // guards the fields below
	contentByKey map[publicContentKey][]byte
	unixMinute   int64 // the minute, counted from 1970, in which all entries were built
	totalBytes   int
}

func (c *publicCache) get(key publicContentKey) (content []byte, isCached bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	content, isCached = c.contentByKey[key]
	return content, isCached
}

// getOrBuild returns the cached content of a key. If there is none, it calls build and caches the result. Errors are
// not cached.
func (c *publicCache) getOrBuild(key publicContentKey, build func() ([]byte, error)) ([]byte, error) {
	if content, isCached := c.get(key); isCached {
		return content, nil
	}

	content, err := build()
	// A key has no log position if the views have not opened the workspace yet. Do not cache under such a key, because
	// a new commit would not invalidate the entry.
	if err == nil && key.logPositions != "" {
		c.put(key, content)
	}

	return content, err
}

// put first empties the cache if a new minute has begun or the cache is full.
func (c *publicCache) put(key publicContentKey, content []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()

	size := len(key.request) + len(key.logPositions) + cap(content) + entryOverheadBytes
	if size > c.maxBytes {
		return
	}

	if c.contentByKey == nil || c.unixMinute != key.unixMinute || c.totalBytes+size > c.maxBytes {
		c.contentByKey, c.unixMinute, c.totalBytes = map[publicContentKey][]byte{}, key.unixMinute, 0
	}

	c.contentByKey[key] = content
	c.totalBytes += size
}
