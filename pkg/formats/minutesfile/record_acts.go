package minutesfile

import (
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
)

// This file compares the acts in a file with the recorded ones. A request gets its answer weeks after its minutes were
// written, and the file that lacks it is unchanged all the same.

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

// mergeActs returns the acts that a decision has after a file is imported, and whether the file changes any. An act that was
// recorded in Tavolo stays, unless the file means to omit it.
func (r *Recorded) mergeActs(inFile Decision, recorded []Act) (merged []Act, isChanged bool) {
	origins := r.Acts[inFile.ID]
	stated := origins.withoutOutdated(inFile.Acts, recorded)
	merged = slices.Clone(stated)

	var changeable []Act
	for i, act := range recorded {
		// A file that repeats a later act was written after this one, so it omits it on purpose.
		isKnown := func(later Act) bool { return origins.isLive(later) && containsAct(stated, later) }
		isOmitted := origins.isLive(act) && !containsAct(stated, act)
		isRestated := slices.ContainsFunc(stated, func(a Act) bool { return a.Kind == act.Kind && !containsAct(recorded, a) })
		isMeant := r.IsCurrent || isRestated || slices.ContainsFunc(recorded[i:], isKnown)
		switch {
		case isOmitted && (origins.isFixed(act) || !isMeant):
			merged = append(merged, act)
		case !origins.isFixed(act):
			changeable = append(changeable, act)
		}
	}

	isSame := func(a, b Act) bool {
		if origins.isLive(b) { // the record knows when it was written
			a.WrittenAt = b.WrittenAt
		}
		return equalJSON(a, b)
	}
	return merged, !slices.EqualFunc(slices.DeleteFunc(stated, origins.isFixed), changeable, isSame)
}

// OmittedFixedActs finds the decisions of a current file that lack an act which no correction may remove.
func OmittedFixedActs(f *File, recorded *Recorded) (problems Problems) {
	if !recorded.IsCurrent {
		return nil
	}

	known := (&Recorded{Session: normalize(recorded.Session)}).decisionsByID()
	for i, item := range normalize(f).Items {
		for j, d := range item.Decisions {
			isLost := func(act Act) bool {
				return recorded.Acts[d.ID].isFixed(act) && !slices.ContainsFunc(d.Acts, func(stated Act) bool {
					return stated.key() == act.key() && (stated.Reason == "" || recorded.isSameText(stated.Reason, act.Reason))
				})
			}
			if slices.ContainsFunc(known[d.ID].Acts, isLost) {
				problems = append(problems, f.problemAt(f.DecisionPath(i, j)+".id", "minutes/step-stays"))
			}
		}
	}
	return problems[:min(len(problems), MaxProblems)]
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
