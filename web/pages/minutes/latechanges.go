package minutes

import (
	"cmp"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file says what was changed after the meeting, and when (docs/rules/notes.md). The minutes have only the wording
// that stands, because they are passed on.

var lateChangeKeys = map[apiv1.LateChangeKind]string{
	apiv1.LateChangeKind_LATE_CHANGE_KIND_NOTES:              "page/late-notes",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ATTENDANCE:         "page/presence-corrected",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ITEM_ADDED:         "page/late-item-added",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ITEM_CHANGED:       "page/late-item-changed",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ITEM_REMOVED:       "page/late-item-removed",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_ADDED:      "page/late-outcome-added",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_CHANGED:    "page/late-outcome-changed",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_REPLACED:   "page/late-outcome-replaced",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_TAKEN_BACK: "page/late-outcome-taken-back",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_TASK_ADDED:         "page/late-task-added",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_TASK_CHANGED:       "page/late-task-changed",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_TASK_DROPPED:       "page/late-task-dropped",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_STEPS:              "page/late-steps",

	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_AFTER_REOPENING: "page/late-outcome-reopened",
}

func lateSentence(loc doc.Locale, change *apiv1.LateChange) string {
	return joinSentences(loc.Say(lateChangeKeys[change.Kind], "day", loc.Date(change.At)),
		outcometext.Former(string(loc), change.Change))
}

// sentenceInMinutes is "" for a lesser change. A corrected count needs no day, which the shared line has.
func (b builder) sentenceInMinutes(change *apiv1.LateChange) string {
	former := outcometext.Former(string(b.Locale), change.Change)
	switch shown := change.Change; {
	case !b.isInSharedLine(change):
		return lateSentence(b.Locale, change)
	case !b.isOwnOutcome(change.Decision):
		return ""
	case shown.GetKindBefore() != 0, shown.GetMatter(), shown.GetResult(), shown.GetFollowedBefore() != 0:
		return joinSentences(b.Say("page/late-corrected", "day", b.Date(change.At)), former)
	}
	return former
}

func (b builder) lateSentences(matches func(*apiv1.LateChange) bool) string {
	var sentences []string
	for _, change := range b.input.Session.GetLateChanges() {
		if sentence := b.sentenceInMinutes(change); matches(change) && !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return joinSentences(sentences...)
}

func (b builder) lateChangesOfOutcome(view *apiv1.DecisionView) string {
	return b.lateSentences(func(change *apiv1.LateChange) bool { return change.Decision == view.Id && view.Id != "" })
}

// correctedWordings returns the other wordings that an outcome had since the close. The notes may still have one, and
// would contradict the outcome with it.
func (b builder) correctedWordings(view *apiv1.DecisionView) (wordings []string) {
	for _, change := range b.input.Session.GetLateChanges() {
		before := change.Before.GetWording()
		if change.Decision == view.Id && before != decisionWording(view) && !slices.Contains(wordings, before) {
			wordings = append(wordings, before)
		}
	}
	return wordings
}

// lateChangesUnder has the changes of the items that isHere accepts, except those that stand beside their outcome.
func (b builder) lateChangesUnder(isHere func(item string) bool) []doc.Block {
	text := b.lateSentences(func(change *apiv1.LateChange) bool {
		return isHere(change.Item) && !b.isOwnOutcome(change.Decision) && !b.isBesidePresence(change)
	})
	if text == "" {
		return nil
	}
	return []doc.Block{doc.Note(text)}
}

// isBesidePresence is false for a guest or an apology, which correct no member's presence.
func (b builder) isBesidePresence(change *apiv1.LateChange) bool {
	return change.Kind == apiv1.LateChangeKind_LATE_CHANGE_KIND_ATTENDANCE &&
		slices.ContainsFunc(b.input.Session.GetAttendanceCorrections(), func(c *apiv1.AttendanceCorrection) bool {
			return b.Date(c.At) == b.Date(change.At)
		})
}

// lateChangeList announces the changes of one meeting to those who are about to approve its minutes.
func lateChangeList(loc doc.Locale, changes []*apiv1.LateChange, session *apiv1.SessionSummary) []doc.Block {
	var lines []doc.Line
	for _, change := range changes {
		if change.Session != session.GetId() {
			continue
		}

		line := doc.Plain(lateSentence(loc, change))
		if subject := cmp.Or(change.Wording, change.ItemTitle); subject != "" {
			line = doc.UserText(asSentence(subject)).Add(" ", line...)
		}
		if before := change.Before.GetWording(); before != "" && before != change.Wording {
			line = line.Add(" "+loc.Say("page/late-before")+" ", doc.UserText(before)...)
		}
		lines = append(lines, line)
	}

	if lines == nil {
		return nil
	}
	return []doc.Block{loc.Notice("page/late-changes", "day", loc.Date(session.OpenedAt)), doc.Numbered(lines)}
}
