package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file filters a Reading by the labels of its groups (scope, area and stage) and by the origin of its decisions.
// Each fact keeps the labels that its group had when the fact was first recorded (docs/rules/figures.md, "Labels").

// ScopeChange holds a group's scope before and after a change. The two are equal if only its subject area changed.
type ScopeChange struct{ Before, After eventv1.Scope }

// ApplyLabels takes labels, the history of a group's declared scope and subject area, and updates the facts with it. It
// records each decision's matter with all that depends on it, and when the scope changed afterwards. It also adds
// audit findings. It modifies the facts in place, so call it before they are shared.
func (facts *Reading) ApplyLabels(initiativeID string, labels initiative.ClassificationHistory) {
	facts.applyMatters(initiativeID, labels)

	var firstDecisionSeq uint64
	for i := range facts.decisions {
		d := &facts.decisions[i]
		if initiativeOf(d.id) != initiativeID {
			continue
		}
		if firstDecisionSeq == 0 || d.firstSeq < firstDecisionSeq {
			firstDecisionSeq = d.firstSeq
		}

		groupAtDecision := labels.At(d.firstSeq)
		d.isStrategicPlanning = groupAtDecision.Scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING
		hasNewScope := func(l initiative.Classification) bool {
			return l.Seq > d.firstSeq && l.Scope != groupAtDecision.Scope
		}
		if n := slices.IndexFunc(labels, hasNewScope); n >= 0 {
			d.scopeChangedAt = labels[n].At
		}
	}

	if firstDecisionSeq == 0 {
		return
	}

	// Report to auditors each change of scope or area after the group's first decision.
	labels = slices.CompactFunc(slices.Clone(labels), initiative.Classification.HasLabelsOf)
	for n := 1; n < len(labels); n++ {
		oldLabel, newLabel := labels[n-1], labels[n]
		differs := oldLabel.Scope != newLabel.Scope || oldLabel.Area != newLabel.Area
		if differs && newLabel.Seq > firstDecisionSeq {
			facts.otherFindings = append(facts.otherFindings, Finding{
				Code: Relabelled, Initiative: initiativeID, At: newLabel.At, Evidence: []uint64{oldLabel.Seq, newLabel.Seq},
				Relabelling: &ScopeChange{Before: oldLabel.Scope, After: newLabel.Scope},
			})
		}
	}
}

func (facts *Reading) applyMatters(initiativeID string, labels initiative.ClassificationHistory) {
	const plans = eventv1.Matter_MATTER_PLANS
	var ofGroup []*decisionFacts
	isDecidedOnPlans := map[string]bool{}
	for i := range facts.decisions {
		if d := &facts.decisions[i]; initiativeOf(d.id) == initiativeID {
			d.matter = labels.At(d.firstSeq).MatterOf(d.matterClaim)
			d.applyVisits(facts.visits)
			isDecidedOnPlans[d.item] = isDecidedOnPlans[d.item] || d.matter == plans
			ofGroup = append(ofGroup, d)
		}
	}

	for definition := range userDefinitions {
		collectAnswerSets(ofGroup, definition)
		scheduleAnswers(ofGroup, definition)
	}

	for i := range facts.items {
		if item := &facts.items[i]; initiativeOf(item.id) == initiativeID {
			isOnPlans, isDecided := isDecidedOnPlans[item.id]
			item.isOnPlans = isOnPlans || !isDecided && labels.At(item.proposedSeq).MatterOf(decision.Unstated) == plans
		}
	}
}

func initiativeOf(fullID string) string {
	id, _, _ := strings.Cut(fullID, ":")
	return id
}

// FilterBySequence keeps the decisions, sessions, agenda items, advice and findings whose first log sequence passes
// keep. A finding that a group changed its scope or area concerns the whole group, and is always kept.
func (facts *Reading) FilterBySequence(keep func(seq uint64) bool) *Reading {
	return &Reading{
		decisions: filter(facts.decisions, func(d *decisionFacts) bool { return keep(d.firstSeq) }),
		sessions:  filter(facts.sessions, func(s *sessionFacts) bool { return keep(s.openedSeq) }),
		items:     filter(facts.items, func(i *itemFacts) bool { return keep(i.proposedSeq) }),
		advice:    filter(facts.advice, func(a *adviceFacts) bool { return keep(a.Seq) }),
		visits:    facts.visits,
		otherFindings: filter(facts.otherFindings, func(f *Finding) bool {
			return f.Code == Relabelled || len(f.Evidence) == 0 || keep(f.Evidence[0])
		}),
	}
}

// WithoutDecisions leaves out the decisions that were posed at these log sequences, also from the paths of their items.
// An item without another outcome goes too, because it would count as undecided.
func (facts *Reading) WithoutDecisions(isLeftOut map[uint64]bool) *Reading {
	rest := facts.FilterBySequence(func(seq uint64) bool { return !isLeftOut[seq] })

	items := rest.items
	rest.items = nil
	for _, item := range items {
		all := item.history.outcomes
		item.history.outcomes = filter(all, func(o *itemOutcome) bool { return !isLeftOut[o.firstSeq] })
		if len(all) == 0 || len(item.history.outcomes) > 0 {
			rest.items = append(rest.items, item)
		}
	}
	return rest
}

// FilterByOrigin keeps only the decisions that were held live in Tavolo or, if heldLive is false, only the imported
// ones. It also keeps their sessions, agenda items and advice, and their groups' Relabelled findings (audit findings
// that say that a group changed its scope or area).
func (facts *Reading) FilterByOrigin(heldLive bool) *Reading {
	decisionsByInitiative, itemHasVote := map[string][]*decisionFacts{}, map[string]bool{}
	for i := range facts.decisions {
		d := &facts.decisions[i]
		initiativeID := initiativeOf(d.id)
		decisionsByInitiative[initiativeID] = append(decisionsByInitiative[initiativeID], d)
		itemHasVote[d.item] = true
	}

	decisions := filter(facts.decisions, func(d *decisionFacts) bool { return d.heldInTavolo == heldLive })
	keptInitiatives, keptSessions, keptItems := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i := range decisions {
		d := &decisions[i]
		keptInitiatives[initiativeOf(d.id)] = true
		keptSessions[d.sessionID()] = true
		keptItems[d.item] = true
	}

	itemPassesFilter := func(item *itemFacts) bool {
		initiativeID := initiativeOf(item.id)
		if itemHasVote[item.id] || !keptInitiatives[initiativeID] {
			return keptItems[item.id]
		}
		// An item without a vote counts as live or imported like the group's vote that is closest in time.
		closestVote := nearestVote(decisionsByInitiative[initiativeID], item.proposedAt)
		return closestVote.heldInTavolo == heldLive
	}

	return &Reading{
		decisions: decisions,
		sessions:  filter(facts.sessions, func(s *sessionFacts) bool { return keptSessions[s.id] }),
		items:     filter(facts.items, itemPassesFilter),
		advice:    filter(facts.advice, func(a *adviceFacts) bool { return keptSessions[a.Session] }),
		visits:    filter(facts.visits, func(v *Visit) bool { return keptInitiatives[v.Initiative] }),
		otherFindings: filter(facts.otherFindings, func(f *Finding) bool {
			return f.Code == Relabelled && keptInitiatives[f.Initiative]
		}),
	}
}

// nearestVote requires that votes is not empty.
func nearestVote(votes []*decisionFacts, at time.Time) *decisionFacts {
	return slices.MinFunc(votes, func(a, b *decisionFacts) int {
		return cmp.Compare(a.closedAt.Sub(at).Abs(), b.closedAt.Sub(at).Abs())
	})
}
