package projector

import (
	"context"
	"fmt"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file says when the sending of a request gives a feed entry. It compares states, because a request leaves in
// many ways: in a letter, by hand, in a minutes file, or because a program names the person who answers.

// feedRulesWithSending is the first value of Commit.FeedRules under which a sending gives an entry.
const feedRulesWithSending = 4

// isSent reports whether a decision is a request that has left the group in its present words.
func isSent(vote *decision.State) bool {
	request := vote.Request()
	return request != nil && !request.Unsent && !vote.MustBeSentAgain()
}

// changesSending reports whether a commit sends a request, or takes its sending back. vote includes the commit.
func (b *batch) changesSending(
	ctx context.Context, decisionRowID int64, commit *eventv1.Commit, vote *decision.State,
) (bool, error) {
	editsRequest := func(e *eventv1.Event) bool { return e.GetConfirmationRequested() != nil }
	canSend := IsStep(commit) || slices.ContainsFunc(commit.Events, editsRequest)
	if commit.FeedRules < feedRulesWithSending || !canSend {
		return false, nil
	}

	var wasSent bool
	query := sqlq.On(ctx, b.tx).Query(`SELECT sent FROM entry WHERE decision = ? ORDER BY seq DESC LIMIT 1`, decisionRowID)
	hasRow, err := query.Find(&wasSent)
	if err != nil {
		return false, fmt.Errorf("read whether the request was sent: %w", err)
	}
	return hasRow && wasSent != isSent(vote), nil
}

// sendingNews returns the kind of entry that tells a reader of the entry chosen how the later rows have changed the
// sending. It returns noEntry if they cancel each other out.
func sendingNews(chosen entryRow, later []entryRow) feedv1.EntryKind {
	if !slices.ContainsFunc(later, func(row entryRow) bool { return row.changesSending }) {
		return noEntry
	}

	switch latest := later[len(later)-1]; {
	case latest.isSent == chosen.isSent:
		return noEntry
	case latest.isSent:
		return feedv1.EntryKind_ENTRY_KIND_SENT
	}
	return feedv1.EntryKind_ENTRY_KIND_SENDING_TAKEN_BACK
}
