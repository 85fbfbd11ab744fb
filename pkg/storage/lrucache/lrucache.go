// Package lrucache keeps a limited number of values in memory, and evicts the one that was used least recently.
package lrucache

import lru "github.com/hashicorp/golang-lru/v2"

// Cache is safe for concurrent use. Its methods are those of the library's lru.Cache.
//
// It is an interface to save compile time. Go compiles the methods of a generic struct again in every package that can
// reach it through an import, also through a private field.
type Cache[Key comparable, Value any] interface {
	Get(key Key) (value Value, ok bool)
	Contains(key Key) bool
	Add(key Key, value Value) (evicted bool)
	ContainsOrAdd(key Key, value Value) (ok, evicted bool)
	PeekOrAdd(key Key, value Value) (previous Value, ok, evicted bool)
	Remove(key Key) (wasPresent bool)
	RemoveOldest() (key Key, value Value, ok bool)
	Purge()
	Resize(size int) (evicted int)
	Keys() []Key
	Len() int
}

// New returns a cache for size values. It panics unless size is positive.
func New[Key comparable, Value any](size int) Cache[Key, Value] {
	return NewWithEviction[Key, Value](size, nil)
}

// NewWithEviction is New with a function that is called for each value that is evicted or removed.
func NewWithEviction[Key comparable, Value any](size int, onRemoval func(Key, Value)) Cache[Key, Value] {
	cache, err := lru.NewWithEvict(size, onRemoval)
	if err != nil {
		panic("lrucache: " + err.Error())
	}
	return cache
}
