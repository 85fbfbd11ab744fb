package projector

import (
	"fmt"
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/entrycontent"
)

// This file says which commits of a decision are news for those who follow its group (docs/rules/requests.md).

// noEntry is the entry kind of a commit that is no news by itself.
const noEntry = feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED

// textErased is the least of all news, because an entry of any other kind also lacks the erased text.
const textErased = feedv1.EntryKind_ENTRY_KIND_TEXT_ERASED

// hasFeedRules reports whether the version that wrote a commit announced denials and absences, and kept entries back
// in a reopened meeting. Applied to earlier commits, these rules would move entries that subscribers have.
func hasFeedRules(commit *eventv1.Commit) bool { return commit.FeedRules >= 1 }

// followsFromSides reports whether a commit says only something about sides, which followers must not learn. An earlier
// version gave entries for such commits, and a rebuild keeps those.
func followsFromSides(commit *eventv1.Commit) bool {
	isNews := func(e *eventv1.Event) bool {
		isOnlyOfRoles := e.GetOutcomeCompared() != nil && e.GetOutcomeCompared().Change == nil
		return !e.CopiesSides() && !isOnlyOfRoles
	}
	return commit.FeedRules >= 2 && !slices.ContainsFunc(commit.Events, isNews)
}

// isNewsOnlyIfVisible reports whether a commit of this kind gives no entry while the public reads the same as before.
func isNewsOnlyIfVisible(commit *eventv1.Commit, kind feedv1.EntryKind) bool {
	return commit.FeedRules >= 3 && (kind == feedv1.EntryKind_ENTRY_KIND_CORRECTED ||
		kind == feedv1.EntryKind_ENTRY_KIND_CONTESTED || kind == feedv1.EntryKind_ENTRY_KIND_SETTLED)
}

// AnnouncesDenial reports whether a commit gives an entry because it counts the answers about an agreement, and one is
// a no. A single answer never does, because the time of the entry would tell whose it was.
func AnnouncesDenial(commit *eventv1.Commit) bool {
	return hasFeedRules(commit) && slices.ContainsFunc(commit.Events, func(e *eventv1.Event) bool {
		return e.GetAgreementAnswersCounted().GetAnswers().GetAnyDenied()
	})
}

// announcesAbsence reports whether a corrected attendance takes people out of a decision without a vote, which can
// change its roles. vote includes the commit.
func announcesAbsence(commit *eventv1.Commit, vote *decision.State) bool {
	return hasFeedRules(commit) && vote.Phase == decision.Closed &&
		slices.ContainsFunc(commit.Events, func(e *eventv1.Event) bool { return e.GetPresenceNoted() != nil })
}

// announcesRecount reports whether a merge or its undoing changes the totals of a closed vote.
func announcesRecount(commit *eventv1.Commit, vote *decision.State) bool {
	changesVoters := func(e *eventv1.Event) bool { return e.GetElectorMerged() != nil || e.GetElectorSplit() != nil }
	return vote.HasCountedBallots() && slices.ContainsFunc(commit.Events, changesVoters)
}

func entryKind(commit *eventv1.Commit) (kind feedv1.EntryKind) {
	if AnnouncesDenial(commit) {
		return feedv1.EntryKind_ENTRY_KIND_CORRECTED
	}

	for _, event := range commit.Events {
		switch fact := event.Fact.(type) {
		case *eventv1.Event_DecisionCorrected, *eventv1.Event_BallotCorrected:
			return feedv1.EntryKind_ENTRY_KIND_CORRECTED // the rest of the commit is the correction
		case *eventv1.Event_DecisionStruck:
			if len(commit.Events) > 1 && commit.Events[1].GetOutcomeCompared() == nil { // the rest of the commit replaces an outcome
				return feedv1.EntryKind_ENTRY_KIND_CORRECTED
			}
			return feedv1.EntryKind_ENTRY_KIND_STRUCK
		case *eventv1.Event_VotingClosed, *eventv1.Event_LotDrawn, *eventv1.Event_MemberAsked:
			return feedv1.EntryKind_ENTRY_KIND_RECORDED
		// Applying the group's default voting rule to a closed vote changes the published count. The same event occurs
		// when a vote opens, but writeDecisionEntry then drops the entry.
		case *eventv1.Event_StandingRuleApplied:
			kind = feedv1.EntryKind_ENTRY_KIND_CORRECTED
		case *eventv1.Event_SidesAdded:
			if !fact.SidesAdded.MoreAwaited { // only in a commit of an earlier version; see followsFromSides
				kind = feedv1.EntryKind_ENTRY_KIND_CORRECTED
			}
		case *eventv1.Event_OutcomeTextErased:
			kind = textErased
		case *eventv1.Event_MinutesContested:
			kind = feedv1.EntryKind_ENTRY_KIND_CONTESTED
		case *eventv1.Event_DisputeSettled:
			kind = feedv1.EntryKind_ENTRY_KIND_SETTLED
		case *eventv1.Event_ActRecorded:
			kind = max(kind, entrycontent.ActKind(fact.ActRecorded)) // max keeps noEntry (0) from replacing an earlier kind
		case *eventv1.Event_DeadlineMissed:
			kind = feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
			if fact.DeadlineMissed.LongWait {
				kind = feedv1.EntryKind_ENTRY_KIND_WAITED_LONG
			}
		}
	}

	return kind
}

// IsStep reports whether a commit only writes down or takes back steps, or follows from tasks. Another commit can
// undo it, so it is news only by comparison with the last entry. No commit from earlier versions is a step, and their
// entries so stay the same in a rebuild.
func IsStep(commit *eventv1.Commit) bool {
	isOtherFact := func(e *eventv1.Event) bool {
		return e.GetActRecorded() == nil && e.GetActTakenBack() == nil && e.GetOutcomeCompared() == nil
	}
	return !slices.ContainsFunc(commit.Events, isOtherFact) && slices.ContainsFunc(commit.Events, func(e *eventv1.Event) bool {
		act := e.GetActRecorded()
		return act == nil || act.WrittenAt != nil || act.InSession != "" || act.FromTasks ||
			act.Kind == eventv1.ActKind_ACT_KIND_SENT || act.Kind == eventv1.ActKind_ACT_KIND_NOT_YET ||
			act.Kind == eventv1.ActKind_ACT_KIND_STOPPED_WAITING
	})
}

// publishedActs names the acts of a decision that entries tell of, with a word for each. A word ends with the act's
// entry kind.
type publishedActs string

func newPublishedActs(vote *decision.State) publishedActs {
	request := vote.Request()
	var words []string
	for _, act := range decision.StandingActs(vote) {
		stopsDormant := act.Kind == eventv1.ActKind_ACT_KIND_STOPPED_WAITING && request != nil && request.Dormant
		if kind := entrycontent.ActKind(act.ActRecorded); kind != noEntry && !stopsDormant {
			words = append(words, fmt.Sprintf("%d/%d/%d", act.Seq, act.Kind, kind))
		}
	}
	return publishedActs(strings.Join(words, " "))
}

// newsSince returns the kind of entry that brings a reader of earlier up to date, or noEntry.
func (p publishedActs) newsSince(earlier publishedActs) feedv1.EntryKind {
	now, before := strings.Fields(string(p)), strings.Fields(string(earlier))
	if slices.ContainsFunc(before, func(word string) bool { return !slices.Contains(now, word) }) {
		return feedv1.EntryKind_ENTRY_KIND_CORRECTED
	}

	added := slices.DeleteFunc(now, func(word string) bool { return slices.Contains(before, word) })
	reverses := func(word string) bool {
		return strings.HasSuffix(word, fmt.Sprintf("/%d", feedv1.EntryKind_ENTRY_KIND_REVERSED))
	}
	switch {
	case slices.ContainsFunc(added, reverses):
		return feedv1.EntryKind_ENTRY_KIND_REVERSED
	case len(added) > 0:
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	}
	return noEntry
}
