package minutesfile

import (
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
)

// This file compares the acts in a file with the recorded ones. A file is often older than the record, because a
// request gets its answer weeks after its minutes were written (docs/minutes.md, "Later steps").

// ActOrigins is what a minutes file cannot say about the acts of a recorded decision. The lists hold keys of acts.
type ActOrigins struct {
	// Live lists the acts that were recorded in Tavolo after the close, and Fixed those of them that no file changes.
	Live, Fixed []string `json:",omitempty"`
	// Replaced lists the acts that have been corrected or taken back in Tavolo.
	Replaced []string `json:",omitempty"`
	HasTasks bool     `json:",omitempty"`
}

// key identifies a normalized act within its decision. It has no reason, whose names an export may hide.
func (a Act) key() string {
	return fmt.Sprintf("%s %d by=%s same=%t part=%t owner=%s due=%s objector=%s", a.Kind, a.At.Unix(), a.By,
		a.SameAsOutcome != nil && *a.SameAsOutcome, a.InPart, a.Owner, a.Due.stringOrEmpty(), a.Objector)
}

func (r *Record) actOrigins(shortIDs map[string]string, sessionEnd time.Time) map[string]ActOrigins {
	withoutText := func(decider.Words) string { return "" }
	byDecision := map[string]ActOrigins{}
	for _, d := range r.Decisions {
		origins := ActOrigins{
			HasTasks: slices.ContainsFunc(r.Initiative.Tasks, func(task initiative.Task) bool { return task.Decision == d.ID }),
		}

		for i, act := range slices.Concat(d.Acts, d.CorrectedActs) {
			key := normalizeActs([]Act{exportAct(act, shortIDs, withoutText, sessionEnd)}, sessionEnd)[0].key()
			switch {
			case i >= len(d.Acts):
				origins.Replaced = append(origins.Replaced, key)
			case d.IsFixed(act):
				origins.Live, origins.Fixed = append(origins.Live, key), append(origins.Fixed, key)
			case act.IsLive():
				origins.Live = append(origins.Live, key)
			}
		}
		byDecision[localIDOf(d.ID)] = origins
	}

	return byDecision
}

// mergedActs are the acts that a decision has after a file is imported.
type mergedActs struct {
	origins ActOrigins
	// stated come from the file, and later are the recorded acts that the file does not know.
	stated, later []Act
	// changed is true if the file adds, removes or alters an act.
	changed bool
}

func mergeActs(inFile, recorded []Act, origins ActOrigins) *mergedActs {
	merged := &mergedActs{origins: origins, stated: origins.withoutOutdated(inFile, recorded)}
	isNew := func(a Act) bool { return !containsAct(recorded, a) }

	// A file that repeats an act was written after it, so it omits the earlier ones on purpose.
	lastKnown := -1
	for i, act := range recorded {
		if origins.isLive(act) && containsAct(merged.stated, act) {
			lastKnown = i
		}
	}

	var changeable []Act
	for i, act := range recorded {
		isOmitted := origins.isLive(act) && !containsAct(merged.stated, act)
		isRewritten := slices.ContainsFunc(merged.stated, func(a Act) bool { return a.Kind == act.Kind && isNew(a) })
		switch {
		case isOmitted && (origins.isFixed(act) || i > lastKnown && !isRewritten):
			merged.later = append(merged.later, act)
		case !origins.isFixed(act):
			changeable = append(changeable, act)
		}
	}

	merged.changed = !slices.EqualFunc(slices.DeleteFunc(slices.Clone(merged.stated), origins.isFixed), changeable,
		func(a, b Act) bool {
			if origins.isLive(b) { // the record knows when it was written
				a.WrittenAt = b.WrittenAt
			}
			return equalJSON(a, b)
		})
	return merged
}

// dropOldestOmitted takes the omission of an act as deliberate, and reports whether there is one that a file can
// remove. The oldest is the one that the file's author has most likely seen.
func (m *mergedActs) dropOldestOmitted() bool {
	i := slices.IndexFunc(m.later, func(a Act) bool { return !m.origins.isFixed(a) })
	if i >= 0 {
		m.later = slices.Delete(m.later, i, i+1)
	}
	return i >= 0
}

// withoutOutdated removes the acts of a file that the record no longer has, because they were replaced or their tasks
// have changed. A replaced answer takes its due date with it.
func (o ActOrigins) withoutOutdated(inFile, recorded []Act) (current []Act) {
	isReplaced := func(a Act) bool { return slices.Contains(o.Replaced, a.key()) }
	for _, act := range inFile {
		isItsAnswer := func(a Act) bool { return a.Kind == ActFinalAct && a.At.Equal(act.At) && isReplaced(a) }
		isOutdated := isReplaced(act) || act.FromTasks && o.HasTasks ||
			act.Kind == ActImplementationDue && slices.ContainsFunc(inFile, isItsAnswer)
		if !isOutdated || containsAct(recorded, act) {
			act.FromTasks = false
			current = append(current, act)
		}
	}
	return current
}

func (o ActOrigins) isLive(a Act) bool  { return slices.Contains(o.Live, a.key()) }
func (o ActOrigins) isFixed(a Act) bool { return slices.Contains(o.Fixed, a.key()) }

func containsAct(acts []Act, act Act) bool {
	key := act.key()
	return slices.ContainsFunc(acts, func(a Act) bool { return a.key() == key })
}
