package node

import (
	"context"
	"maps"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// textSearchStep is how many commits are read at a time, from the end, to find a text. Commits of votes have none.
	textSearchStep = 200
	// textSearchLimit is how many commits are read in all.
	textSearchLimit = 2000
	// parallelLogReads is how many logs a start reads at once, because most of the time it waits for the server.
	parallelLogReads = 8
)

// lastTexts describes the end of a department's log.
type lastTexts struct {
	sequence uint64   // of the last commit
	keyIDs   [][]byte // of the last commit that has texts
}

// checkKeys refuses keys that do not belong to the log or are older than it. Keys are made in the order of the texts,
// so the last text of each department shows whether any key is missing.
//
// accepted has, by workspace, the sequence up to which the operator has accepted missing keys. checkKeys returns it
// with the losses that the operator accepts now.
func (n *Node) checkKeys(
	ctx context.Context, log *eventlog.Log, accepted map[string]uint64,
) (map[string]uint64, error) {
	workspaces, err := log.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	texts := make([]lastTexts, len(workspaces))
	var readers sync.WaitGroup
	slots := make(chan struct{}, parallelLogReads)
	for i, workspace := range workspaces {
		slots <- struct{}{}
		readers.Go(func() {
			texts[i] = n.findLastTexts(ctx, log, workspace, accepted[workspace])
			<-slots
		})
	}
	readers.Wait()

	accepted = maps.Collect(maps.All(accepted)) // a copy that is not nil
	for i, workspace := range workspaces {
		if len(texts[i].keyIDs) == 0 {
			continue
		}

		missing, err := n.people.Lacks(ctx, texts[i].keyIDs)
		switch {
		case err != nil:
			return nil, err
		case missing && !n.options.Accept.LostKeys:
			return nil, decider.Refuse("folder/keys-older", "workspace", workspace)
		case missing:
			accepted[workspace] = texts[i].sequence
		}
	}

	if len(accepted) == 0 {
		return nil, nil
	}

	return accepted, nil
}

// findLastTexts finds the last texts after a sequence. It finds none in an unreadable log, which shows up later as a
// stopped view.
func (n *Node) findLastTexts(ctx context.Context, log *eventlog.Log, workspace string, after uint64) lastTexts {
	if ids := firstKeyIDs(n.contents.Tails[workspace]); len(ids) > 0 && after == 0 {
		return lastTexts{n.contents.Trees[workspace].Size(), ids}
	}

	last, err := log.Last(ctx, workspace)
	if err != nil {
		return lastTexts{}
	}

	texts := lastTexts{sequence: last}
	for to := last; to > after && last-to < textSearchLimit && len(texts.keyIDs) == 0; {
		from := max(after+1, to-min(to, textSearchStep)+1)
		for record, err := range log.Read(ctx, workspace, from, to) {
			if err != nil {
				return lastTexts{}
			}
			if ids := appendKeyIDs(nil, record.Commit.ProtoReflect()); len(ids) > 0 {
				texts.keyIDs = ids
			}
		}
		to = from - 1
	}

	return texts
}

// firstKeyIDs returns the key ids of the first of the encoded commits that has texts.
func firstKeyIDs(commits [][]byte) [][]byte {
	for _, data := range commits {
		commit := &eventv1.Commit{}
		if proto.Unmarshal(data, commit) != nil {
			return nil // reading the log reports it
		}
		if ids := appendKeyIDs(nil, commit.ProtoReflect()); len(ids) > 0 {
			return ids
		}
	}

	return nil
}

// appendKeyIDs appends the ids of the keys that seal the texts of a message.
func appendKeyIDs(ids [][]byte, message protoreflect.Message) [][]byte {
	if sealed, ok := message.Interface().(*eventv1.Sealed); ok {
		if len(sealed.KeyId) > 0 {
			ids = append(ids, sealed.KeyId)
		}
		return ids
	}

	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				ids = appendKeyIDs(ids, value.List().Get(i).Message())
			}
		default:
			ids = appendKeyIDs(ids, value.Message())
		}
		return true
	})

	return ids
}
