package projector

import (
	"context"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// writeOrigin notes the aggregate of a commit that may have texts, because a sealed text names only its commit.
func (b *batch) writeOrigin(ctx context.Context, rowID int64, seq uint64, commit *eventv1.Commit) error {
	mayHaveText := func(event *eventv1.Event) bool { return eventsWithText[event.Name()] }
	if !slices.ContainsFunc(commit.Events, mayHaveText) {
		return nil
	}

	return sqlq.On(ctx, b.tx).Exec(`INSERT INTO origin (commit_id, aggregate, seq) VALUES (?, ?, ?)`,
		commit.Id, rowID, int64(seq))
}

// eventsWithText comes from the contract, so that a new event needs no entry.
var eventsWithText = func() map[string]bool {
	names := map[string]bool{}
	facts := (*eventv1.Event)(nil).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range facts.Len() {
		names[string(facts.Get(i).Name())] = hasSealedField(facts.Get(i).Message(), map[protoreflect.FullName]bool{})
	}
	return names
}()

func hasSealedField(message protoreflect.MessageDescriptor, visited map[protoreflect.FullName]bool) bool {
	if message == nil || visited[message.FullName()] {
		return false
	}
	visited[message.FullName()] = true

	for i := range message.Fields().Len() {
		if hasSealedField(message.Fields().Get(i).Message(), visited) {
			return true
		}
	}
	return message == (*eventv1.Sealed)(nil).ProtoReflect().Descriptor()
}
