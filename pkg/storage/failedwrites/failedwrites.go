// Package failedwrites remembers the stores to which a service has failed to write, until each is found writable again.
// A test write alone cannot tell, because it may fit where a real one does not, or go to another store.
//
// The packages that write report their failures here, whichever service uses them. A successful write costs nothing.
package failedwrites

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/domain/decider"
)

// Code is the error code of Check. Its arguments are "service" and "store".
const Code = "upkeep/write-failed"

// CodeDamagedRecord is the error code of Check if only records fail, each of which stops one workspace. Its argument
// "workspace" lists them.
const CodeDamagedRecord = "upkeep/record-damaged"

// CodeLostBallots is the error code of Check if only ballot boxes fail. Its argument "workspace" lists their workspaces.
const CodeLostBallots = "folder/ballots-missing"

// IsFailure reports whether code is one that Check returns.
func IsFailure(code string) bool {
	return code == Code || code == CodeDamagedRecord || code == CodeLostBallots
}

const (
	// retestInterval is the least time between two retests of a store, because anyone may request /readyz.
	retestInterval = time.Second
	// retestPatience is how long Check waits for retests. A store whose retest hangs still counts as failing.
	retestPatience = time.Second
	// retestTimeout limits a retest that heeds its context.
	retestTimeout = 10 * time.Second
)

// Retest returns nil if a store is writable again.
type Retest func(context.Context) error

type service struct {
	name     string
	paths    []string
	failures map[string]*failure                  // by database, folder or stream
	retests  map[chan struct{}]context.CancelFunc // the running ones, by the channel that their end closes
}

type failure struct {
	code     string
	store    string // the store or workspace that the operator reads; a file's own name could identify a person
	retest   Retest
	testedAt time.Time
	testing  chan struct{} // nil unless a retest is running
}

var (
	mu       sync.Mutex // guards services and everything in it
	services = map[any]*service{}
)

// Watch begins to remember the failures of a service, which owns the given files and folders. conn is the connection on
// which it answers, and tells it from a service of the same name in this process.
func Watch(conn any, name string, paths ...string) (stop func()) {
	watched := &service{name: name, failures: map[string]*failure{}, retests: map[chan struct{}]context.CancelFunc{}}
	for _, path := range paths {
		watched.paths = append(watched.paths, absolute(path))
	}

	mu.Lock()
	defer mu.Unlock()
	services[conn] = watched

	return func() {
		mu.Lock()
		defer mu.Unlock()
		delete(services, conn)
	}
}

// NoteStream records that the service on conn has failed to write to a stream.
func NoteStream(conn any, stream string, retest Retest) {
	note(conn, stream, &failure{code: Code, store: "NATS (" + stream + ")", retest: retest})
}

// NoteDamagedRecord records that the service on conn cannot write to a workspace, because its record has a gap.
func NoteDamagedRecord(conn any, workspace string, retest Retest) {
	note(conn, "record of "+workspace, &failure{code: CodeDamagedRecord, store: workspace, retest: retest})
}

// NoteLostBallots records that the service on conn cannot count a box, because it lacks confirmed ballots.
func NoteLostBallots(conn any, workspace, box string, retest Retest) {
	note(conn, "box "+box, &failure{code: CodeLostBallots, store: workspace, retest: retest})
}

func note(conn any, key string, failed *failure) {
	mu.Lock()
	defer mu.Unlock()

	if owner := services[conn]; owner != nil {
		owner.failures[key] = failed
	}
}

// NotePath records a failed write to a file or folder, if a watched service owns it.
func NotePath(path string, retest Retest) {
	path = absolute(path)

	mu.Lock()
	defer mu.Unlock()

	for _, owner := range services {
		for _, owned := range owner.paths {
			if path == owned || strings.HasPrefix(path, owned+string(filepath.Separator)) {
				owner.failures[path] = &failure{code: Code, store: owned, retest: retest}
			}
		}
	}
}

func absolute(path string) string {
	if resolved, err := filepath.Abs(path); err == nil {
		return resolved
	}
	return path
}

// Check retests the failing stores of the service on conn, and returns a refusal that names those that still fail.
func Check(ctx context.Context, conn any) error {
	mu.Lock()
	watched := services[conn]
	mu.Unlock()
	if watched == nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, retestPatience)
	defer cancel()
	for _, done := range watched.startRetests() {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}

	if stores := watched.listFailing(Code); stores != "" {
		return decider.Refuse(Code, "service", watched.name, "store", stores)
	}
	if workspaces := watched.listFailing(CodeDamagedRecord); workspaces != "" {
		return decider.Refuse(CodeDamagedRecord, "workspace", workspaces)
	}
	if workspaces := watched.listFailing(CodeLostBallots); workspaces != "" {
		return decider.Refuse(CodeLostBallots, "workspace", workspaces)
	}
	return nil
}

func (s *service) startRetests() (running []chan struct{}) {
	mu.Lock()
	defer mu.Unlock()

	for key, failed := range s.failures {
		if failed.testing == nil && time.Since(failed.testedAt) >= retestInterval {
			failed.testing = make(chan struct{})
			ctx, cancel := context.WithTimeout(context.Background(), retestTimeout)
			s.retests[failed.testing] = cancel
			go s.retest(ctx, key, failed)
		}
		if failed.testing != nil {
			running = append(running, failed.testing)
		}
	}
	return running
}

// AwaitRetests cancels the retests of the service on conn, and waits for them unless a disk hangs. It must follow the
// last Check.
func AwaitRetests(conn any) {
	var running map[chan struct{}]context.CancelFunc
	mu.Lock()
	if watched := services[conn]; watched != nil {
		running = maps.Clone(watched.retests)
	}
	mu.Unlock()

	for done, cancel := range running {
		cancel()
		select {
		case <-done:
		case <-time.After(retestPatience):
		}
	}
}

func (s *service) retest(ctx context.Context, key string, failed *failure) {
	err := failed.retest(ctx)

	mu.Lock()
	defer mu.Unlock()

	if hasFailedAgain := s.failures[key] != failed; err == nil && !hasFailedAgain {
		delete(s.failures, key)
	}
	cancel := s.retests[failed.testing]
	cancel()
	delete(s.retests, failed.testing)
	close(failed.testing)
	failed.testing, failed.testedAt = nil, time.Now()
}

func (s *service) listFailing(code string) string {
	mu.Lock()
	defer mu.Unlock()

	var stores []string
	for _, failed := range s.failures {
		if failed.code == code {
			stores = append(stores, failed.store)
		}
	}

	slices.Sort(stores)
	return strings.Join(slices.Compact(stores), ", ")
}

type inquiryKey struct{}

// Inquire returns a context with which any request to a service gets the result of Check, in place of its own. A subject
// of its own would need new permissions on every outside NATS server.
func Inquire(ctx context.Context) context.Context { return context.WithValue(ctx, inquiryKey{}, true) }

// IsInquiry reports whether ctx comes from Inquire.
func IsInquiry(ctx context.Context) bool { return ctx.Value(inquiryKey{}) != nil }
