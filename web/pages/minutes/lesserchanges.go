package minutes

import (
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file gathers the corrections after the meeting in one line, so that those that matter stand out beside their
// outcomes. Minutes that version 1.4.0 approved have a sentence for each, and keep them.

// correctedPartKeys lacks an outcome that was added, replaced or taken back, which keeps its own sentence.
var correctedPartKeys = map[apiv1.LateChangeKind]string{
	apiv1.LateChangeKind_LATE_CHANGE_KIND_NOTES:           "page/late-part-notes",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ATTENDANCE:      "page/late-part-attendance",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ITEM_ADDED:      "page/late-part-items",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ITEM_CHANGED:    "page/late-part-items",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_ITEM_REMOVED:    "page/late-part-items",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_CHANGED: "page/late-part-outcomes",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_TASK_ADDED:      "page/late-part-tasks",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_TASK_CHANGED:    "page/late-part-tasks",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_TASK_DROPPED:    "page/late-part-tasks",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_STEPS:           "page/late-part-steps",
}

func (b builder) isInSharedLine(change *apiv1.LateChange) bool {
	return correctedPartKeys[change.Kind] != "" && !b.input.Session.GetMinutesFrame().GetUnexplained()
}

func (b builder) sharedLineOfChanges() []doc.Block {
	var days, parts []string
	for _, change := range b.input.Session.GetLateChanges() {
		if !b.isInSharedLine(change) {
			continue
		}

		days = append(days, b.Date(change.At))
		if part := b.Say(correctedPartKeys[change.Kind]); !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}

	if parts == nil {
		return nil
	}
	return []doc.Block{b.Note("page/late-parts", "days", b.List(slices.Compact(days)), "parts", strings.Join(parts, ", "))}
}

// presenceCorrection is for what the shared line lacks. Outsiders do not get that line, and it can omit what preceded
// a reopening.
func (b builder) presenceCorrection() []doc.Block {
	corrections := b.input.Session.GetAttendanceCorrections()
	if len(corrections) == 0 {
		return nil
	}

	day := b.Date(corrections[len(corrections)-1].At)
	saysIt := func(change *apiv1.LateChange) bool {
		isOfAttendance := change.Kind == apiv1.LateChangeKind_LATE_CHANGE_KIND_ATTENDANCE
		return isOfAttendance && b.isInSharedLine(change) && b.Date(change.At) == day
	}
	if slices.ContainsFunc(b.input.Session.GetLateChanges(), saysIt) {
		return nil
	}
	return []doc.Block{b.Note("page/presence-corrected", "day", day)}
}
