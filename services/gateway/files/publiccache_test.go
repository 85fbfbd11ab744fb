package files

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"tavolo/pkg/testkit/testclock"
)

func TestPublicCache_FiltersDisplaceNoOtherPage(t *testing.T) {
	fl := &Files{
		publicCache: publicCache{maxBytes: maxPublicCacheBytes}, filteredCache: publicCache{maxBytes: maxFilteredCacheBytes},
	}
	now, megabyte := testclock.Now(), make([]byte, 1<<20)
	visit := func(address string) (wasCached bool) {
		cache, key := fl.cacheFor(httptest.NewRequest(http.MethodGet, address, nil)), newPublicContentKey(address, "dsm@1", now)
		_, wasCached = cache.get(key)
		cache.put(key, megabyte)
		return wasCached
	}

	visit("/public/dsm?lang=en")
	for i := range 200 {
		visit(fmt.Sprint("/public/dsm?q=", i))
	}

	if !visit("/public/dsm?lang=en") || fl.filteredCache.totalBytes > maxFilteredCacheBytes {
		t.Errorf("200 searches take %d bytes, want them limited and the plain page still cached", fl.filteredCache.totalBytes)
	}
}

func TestPublicCache_BuildsAgainWhenTheKeyChanges(t *testing.T) {
	noon := time.Date(2026, time.March, 5, 12, 0, 0, 0, time.UTC)
	errUnavailable := errors.New("unavailable")

	cache := publicCache{maxBytes: maxPublicCacheBytes}
	for _, step := range []struct {
		name      string
		key       publicContentKey
		buildErr  error
		wantBuild bool
	}{
		{"first request", newPublicContentKey("page", "dsm@1", noon), nil, true},
		{"same minute", newPublicContentKey("page", "dsm@1", noon.Add(59*time.Second)), nil, false},
		{"other request", newPublicContentKey("feed", "dsm@1", noon), nil, true},
		{"next commit", newPublicContentKey("page", "dsm@2", noon), errUnavailable, true},
		{"after an error", newPublicContentKey("page", "dsm@2", noon), nil, true},
		{"next minute", newPublicContentKey("page", "dsm@2", noon.Add(time.Minute)), nil, true},
		{"no log position", newPublicContentKey("page", "", noon), nil, true},
		{"no log position again", newPublicContentKey("page", "", noon), nil, true},
	} {
		wasBuilt := false
		_, err := cache.getOrBuild(step.key, func() ([]byte, error) {
			wasBuilt = true
			return []byte("content"), step.buildErr
		})
		if wasBuilt != step.wantBuild || !errors.Is(err, step.buildErr) {
			t.Errorf("%s: built = %t, error %v; want %t, %v", step.name, wasBuilt, err, step.wantBuild, step.buildErr)
		}
	}
}

func TestPublicCache_IsBounded(t *testing.T) {
	const searches, pageBytes = 200, 1 << 20
	page := make([]byte, pageBytes)

	cache := publicCache{maxBytes: maxPublicCacheBytes}
	for i := range searches {
		cache.put(newPublicContentKey(fmt.Sprint("search ", i), "dsm@1", time.Time{}), page)
		if got := len(cache.contentByKey) * pageBytes; got > maxPublicCacheBytes {
			t.Fatalf("after %d searches the cache holds %d bytes, want at most %d", i+1, got, maxPublicCacheBytes)
		}
	}
}
