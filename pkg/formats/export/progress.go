package export

import (
	"context"
	"errors"
	"runtime"
	"sync"
)

type progressKey struct{}

// WithProgress returns a context that carries a progress callback. GatherFor calls report each time it has finished a
// request about one department. The calls come from several goroutines, but never concurrently.
func WithProgress(ctx context.Context, report func(done, total int)) context.Context {
	return context.WithValue(ctx, progressKey{}, report)
}

// progress counts the completed requests of one call of GatherFor.
type progress struct {
	mu          sync.Mutex
	done, total int
	report      func(done, total int)
}

func startProgress(ctx context.Context, total int) *progress {
	report, _ := ctx.Value(progressKey{}).(func(done, total int))
	p := &progress{total: total, report: report}
	p.add(0)
	return p
}

func (p *progress) add(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.done += n
	if p.report != nil {
		p.report(p.done, p.total)
	}
}

func inParallel(n int, work func(i int) error) error {
	errs := make([]error, n)
	semaphore := make(chan struct{}, runtime.GOMAXPROCS(0))
	var wg sync.WaitGroup
	for i := range n {
		semaphore <- struct{}{}
		wg.Go(func() {
			defer func() { <-semaphore }()
			errs[i] = work(i)
		})
	}

	wg.Wait()
	return errors.Join(errs...)
}
