package store

import (
	"context"
	"sync"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// textFacts reads what decides how outsiders get a text, and keeps it until the workspace's next commit. A report needs
// that for more decisions than the cache of aggregates holds. The facts are the same for every reader, and include no
// plain text.
type textFacts struct {
	today *Workspace
	known *sync.Map // by ownedText
}

type ownedText struct {
	owner aggregate.Key
	text  textKey
}

type factsOfText struct {
	source     audience.Source
	isOutdated bool
	successor  decider.Words // of an outdated text; empty if it has none
}

func (w *Workspace) textFacts() textFacts {
	today := w.Current()
	known, _ := cachedLookup(today, &today.database.textFacts, "", func() (*sync.Map, bool, error) {
		return &sync.Map{}, true, nil
	})
	return textFacts{today: today, known: known}
}

func (t textFacts) of(ctx context.Context, owner aggregate.Key, sealed *peoplev1.SealedWords) (factsOfText, error) {
	text := decider.Words{Commit: sealed.Commit, Field: sealed.Field, Sealed: sealed.Sealed}
	key := ownedText{owner: owner, text: newTextKey(text)}
	if facts, isKnown := t.known.Load(key); isKnown {
		return facts.(factsOfText), nil
	}

	ctx = bus.WithAllSides(ctx) // no side is read, and removing them would copy each aggregate
	loaded, err := t.today.Loader(ctx)(owner)
	if err != nil {
		return factsOfText{}, err
	}

	var facts factsOfText
	if successor, isOutdated := loaded.StandingText(text); isOutdated {
		facts.successor, facts.isOutdated = successor, true
	}
	if facts.source, err = t.today.sourceOf(ctx, owner, sealed); err == nil {
		t.known.Store(key, facts)
	}
	return facts, err
}
