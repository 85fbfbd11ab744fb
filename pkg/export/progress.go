package export

import (
	"context"
	"errors"
	"runtime"
	"sync"
)

// progressKey is the context key of WithProgress.
type progressKey struct{}

// WithProgress returns a context in which GatherFor reports how many of its requests to departments are answered.
// report is called by several goroutines, one at a time.
func WithProgress(ctx context.Context, report func(done, all int)) context.Context {
	return context.WithValue(ctx, progressKey{}, report)
}

// progress counts the answered requests of one call of GatherFor.
type progress struct {
	mu        sync.Mutex
	done, all int
	report    func(done, all int)
}

func progressIn(ctx context.Context, all int) *progress {
	report, _ := ctx.Value(progressKey{}).(func(done, all int))
	p := &progress{all: all, report: report}
	p.add(0)
	return p
}

func (p *progress) add(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.done += n; p.report != nil {
		p.report(p.done, p.all)
	}
}

// each calls ask for every department, as many at a time as there are processors, and returns the answers in order.
func each[T any](p *progress, departments []string, ask func(department string) (T, error)) ([]T, error) {
	all, failed := make([]T, len(departments)), make([]error, len(departments))
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	var wg sync.WaitGroup
	for n, d := range departments {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			all[n], failed[n] = ask(d)
			p.add(1)
		})
	}

	wg.Wait()
	return all, errors.Join(failed...)
}
