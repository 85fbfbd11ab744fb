package eventlog

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
)

// This file restores a backup by appending its commits to a running server, as the ledger would. JetStream's own
// restore is unsuitable, because it needs permissions that no user has and cannot resume after an interruption.

// CodeDiverged means that a backup cannot be restored because its event log has diverged from the server's log:
// neither log is a prefix of the other.
const CodeDiverged = "eventlog/other-record"

// restoreBatchCommits is how many commits a restore appends at once.
const restoreBatchCommits = 500

// Restore copies into l the commits that it lacks from backup. They keep their bytes and sequences. It is safe to
// repeat Restore after an interruption. Commits that l has beyond the end of the backup stay, and extraCommits is their
// number.
//
// l must use the ledger's connection, and no other writer may be running. If the two logs have diverged, Restore fails
// with CodeDiverged before it appends anything.
func (l *Log) Restore(ctx context.Context, backup *Log) (extraCommits uint64, err error) {
	backupLastSeqs, err := backup.LastSeqsByName(ctx)
	if err != nil {
		return 0, err
	}
	targetLastSeqs, err := l.LastSeqsByName(ctx)
	if err != nil {
		return 0, err
	}

	var sharedCommits uint64
	for workspace, targetLastSeq := range targetLastSeqs {
		lastSharedSeq := min(targetLastSeq, backupLastSeqs[workspace])
		if err := l.checkSameCommit(ctx, backup, workspace, lastSharedSeq); err != nil {
			return 0, err
		}
		sharedCommits += lastSharedSeq
		extraCommits += targetLastSeq - lastSharedSeq
	}
	if sharedCommits == 0 && extraCommits > 0 { // the logs have nothing in common: l belongs to another installation
		return 0, decider.Refuse(CodeDiverged)
	}

	for _, workspace := range slices.Sorted(maps.Keys(backupLastSeqs)) {
		if targetLastSeqs[workspace] >= backupLastSeqs[workspace] {
			continue
		}
		err := l.restoreWorkspace(ctx, backup, workspace, targetLastSeqs[workspace], backupLastSeqs[workspace])
		if err != nil {
			return 0, fmt.Errorf("eventlog: restore workspace %s: %w", workspace, err)
		}
	}

	return extraCommits, nil
}

// checkSameCommit checks that l and source have the same commit at seq. If they differ, the logs have diverged, and it
// returns CodeDiverged. Commit ids are unique, so a match implies that the earlier commits match too.
func (l *Log) checkSameCommit(ctx context.Context, source *Log, workspace string, seq uint64) error {
	if seq == 0 {
		return nil
	}

	var commitBytes [2][]byte
	for i, log := range []*Log{l, source} {
		err := log.readMessages(ctx, workspace, seq, seq, func(_ uint64, msg *nats.Msg) error {
			commitBytes[i] = msg.Data
			return nil
		})
		if err != nil {
			return err
		}
	}

	if !bytes.Equal(commitBytes[0], commitBytes[1]) {
		return decider.Refuse(CodeDiverged)
	}
	return nil
}

// restoreWorkspace copies one workspace's commits from source to l, from the sequence targetLastSeq+1 to sourceLastSeq.
// It reads source from the start, because appending a commit requires the sequence of its aggregate's previous commit.
func (l *Log) restoreWorkspace(
	ctx context.Context, source *Log, workspace string, targetLastSeq, sourceLastSeq uint64,
) error {
	if err := l.Create(ctx, workspace); err != nil {
		return err
	}

	var batch []batchItem
	lastSeqBySubject, seenIDs := map[string]uint64{}, map[string]bool{}

	return source.readMessages(ctx, workspace, 1, sourceLastSeq, func(seq uint64, msg *nats.Msg) error {
		commit := &encodedCommit{
			workspace: workspace, subject: lastHeaderValue(msg.Header, jetstream.SubjectHeader),
			id: msg.Header.Get(jetstream.MsgIDHeader), eventTypes: Types(msg.Header), data: msg.Data,
		}
		commit.expectedLastSeq = lastSeqBySubject[commit.subject]
		lastSeqBySubject[commit.subject] = seq

		// A client can reuse an id after the deduplication window. During a restore both commits would fall within the
		// window, and the server would drop the second, so make its message id unique.
		if seenIDs[commit.id] {
			commit.id += "/" + strconv.FormatUint(seq, 10)
		}
		seenIDs[commit.id] = true

		if seq > targetLastSeq {
			batch = append(batch, batchItem{encodedCommit: commit})
		}
		if len(batch) < restoreBatchCommits && seq < sourceLastSeq {
			return nil
		}

		storedSeq, err := l.appendBatch(ctx, batch, nil)
		if err == nil && storedSeq != seq { // another writer has appended meanwhile, so the logs have diverged
			err = decider.Refuse(CodeDiverged)
		}
		batch = nil
		return err
	})
}
