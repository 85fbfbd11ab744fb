package node

import (
	"context"
	"maps"
	"sync"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// commitsPerBatch is how many commits are read at a time when searching an event log backwards for an encrypted
	// text. The search can be long, because the many commits that only record ballots contain no text.
	commitsPerBatch = 200
	// textSearchLimit is how many commits the start-up check reads, from the end of an event log, to find an encrypted
	// text.
	textSearchLimit = 2000
	// parallelLogReads is how many event logs the start-up check reads concurrently. Most of each read is spent waiting
	// for the NATS server.
	parallelLogReads = 8
)

// newestTextKeys identifies the keys of the most recent encrypted texts in a workspace's event log.
type newestTextKeys struct {
	sequence uint64   // the sequence of the log's last commit
	keyIDs   [][]byte // the key ids in the last commit that contains texts
}

// checkKeys returns an error if the key store is older than the event log or belongs to another log. Keys are created
// in the same order as their texts, so it is enough to check the last text of each workspace.
//
// acceptedUpTo maps a workspace to the sequence up to which the operator has accepted missing keys. checkKeys returns
// an updated copy of that map.
func (n *Node) checkKeys(
	ctx context.Context, log *eventlog.Log, acceptedUpTo map[string]uint64,
) (map[string]uint64, error) {
	workspaces, err := log.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	newestKeys := make([]newestTextKeys, len(workspaces))
	var readers sync.WaitGroup
	semaphore := make(chan struct{}, parallelLogReads)
	for i, workspace := range workspaces {
		semaphore <- struct{}{}
		readers.Go(func() {
			newestKeys[i] = n.findNewestTextKeys(ctx, log, workspace, acceptedUpTo[workspace])
			<-semaphore
		})
	}
	readers.Wait()

	acceptedUpTo = maps.Collect(maps.All(acceptedUpTo)) // a copy that is not nil
	for i, workspace := range workspaces {
		if end := newestKeys[i].sequence; end > 0 && acceptedUpTo[workspace] > end { // an older log was restored
			acceptedUpTo[workspace] = end
		}
		if len(newestKeys[i].keyIDs) == 0 {
			continue
		}

		keysAreMissing, err := n.people.LacksKeys(ctx, newestKeys[i].keyIDs)
		switch {
		case err != nil:
			return nil, err
		case keysAreMissing && !n.options.Accept.LostKeys:
			return nil, decider.Refuse("folder/keys-older", "workspace", workspace)
		case keysAreMissing: // the operator accepts the loss, so later starts skip these commits
			acceptedUpTo[workspace] = newestKeys[i].sequence
		}
	}

	if len(acceptedUpTo) == 0 {
		return nil, nil
	}

	return acceptedUpTo, nil
}

// findNewestTextKeys returns the ids of the keys that encrypted the newest texts in a workspace's event log. The caller
// checks that the key store has them. The search goes backwards and stops at sequence skipUpTo. If the log cannot be
// read, it returns no keys; the views service reports that problem later.
func (n *Node) findNewestTextKeys(
	ctx context.Context, log *eventlog.Log, workspace string, skipUpTo uint64,
) newestTextKeys {
	// Tails holds the last commits of each log, newest first, from the start-up scan. Try them unless some are skipped.
	if ids := firstKeyIDs(n.contents.Tails[workspace]); len(ids) > 0 && skipUpTo == 0 {
		commitCount := n.contents.Trees[workspace].Size()
		return newestTextKeys{sequence: commitCount, keyIDs: ids}
	}

	lastSeq, err := log.Last(ctx, workspace)
	if err != nil {
		return newestTextKeys{}
	}

	result := newestTextKeys{sequence: lastSeq}
	for batchEnd := lastSeq; batchEnd > skipUpTo && lastSeq-batchEnd < textSearchLimit; {
		batchStart := batchEnd - min(commitsPerBatch, batchEnd-skipUpTo) + 1
		for record, err := range log.Read(ctx, workspace, batchStart, batchEnd) {
			if err != nil {
				return newestTextKeys{}
			}
			if ids := keyIDs(record.Commit); len(ids) > 0 {
				result.keyIDs = ids // a batch is read oldest first, so the newest commit wins
			}
		}
		if len(result.keyIDs) > 0 {
			break
		}
		batchEnd = batchStart - 1
	}

	return result
}

func firstKeyIDs(commits [][]byte) [][]byte {
	for _, data := range commits {
		commit := &eventv1.Commit{}
		if proto.Unmarshal(data, commit) != nil {
			return nil // the views report a damaged commit later
		}
		if ids := keyIDs(commit); len(ids) > 0 {
			return ids
		}
	}

	return nil
}

func keyIDs(commit *eventv1.Commit) (ids [][]byte) {
	for _, text := range privacy.SealedTexts(commit) {
		ids = append(ids, text.Sealed.KeyId)
	}
	return ids
}
