package ledger

import "sync"

// keyedMutex lets one writer at a time work on an aggregate, so that concurrent commands wait here instead of
// causing conflicts in the log.
type keyedMutex struct {
	mu   sync.Mutex
	held map[string]*countedMutex
}

type countedMutex struct {
	sync.Mutex
	waiters int
}

// lock locks the keys in the given order. All callers must sort them to avoid deadlocks.
func (k *keyedMutex) lock(keys []string) (unlock func()) {
	var locked []*countedMutex
	for _, key := range keys {
		k.mu.Lock()
		if k.held == nil {
			k.held = map[string]*countedMutex{}
		}

		mutex := k.held[key]
		if mutex == nil {
			mutex = &countedMutex{}
			k.held[key] = mutex
		}

		mutex.waiters++
		k.mu.Unlock()

		mutex.Lock()
		locked = append(locked, mutex)
	}

	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		for i, mutex := range locked {
			mutex.Unlock()
			mutex.waiters--
			if mutex.waiters == 0 {
				delete(k.held, keys[i])
			}
		}
	}
}
