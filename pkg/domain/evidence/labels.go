package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file filters a Reading by the labels of its groups (scope, area and stage) and by the origin of its decisions.
// Each fact keeps the labels that its group had when the fact was first recorded (docs/rules/figures.md, "Labels").

// Relabelling holds a group's scope before and after its scope or area was changed.
type Relabelling struct{ Before, After eventv1.Scope }

// ApplyLabels adds what follows from a group's labels, the history of its declared scope and subject area. It records
// for each decision whether it was about strategic planning, and when the scope changed afterwards. It also adds audit
// findings. It modifies r, so call it before r is shared.
func (r *Reading) ApplyLabels(initiativeID string, labels initiative.Labels) {
	var firstDecisionSeq uint64
	for i := range r.decisions {
		d := &r.decisions[i]
		if initiativeOf(d.id) != initiativeID {
			continue
		}
		if firstDecisionSeq == 0 || d.firstSeq < firstDecisionSeq {
			firstDecisionSeq = d.firstSeq
		}

		labelAtDecision := labels.At(d.firstSeq)
		d.isPlanning = labelAtDecision.Scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING
		changesScope := func(l initiative.Label) bool { return l.Seq > d.firstSeq && l.Scope != labelAtDecision.Scope }
		if n := slices.IndexFunc(labels, changesScope); n >= 0 {
			d.relabelledAt = labels[n].At
		}
	}

	if firstDecisionSeq == 0 { // the group has no decisions
		return
	}

	// Report to auditors each change of scope or area after the group's first decision.
	for n := 1; n < len(labels); n++ {
		oldLabel, newLabel := labels[n-1], labels[n]
		differs := oldLabel.Scope != newLabel.Scope || oldLabel.Area != newLabel.Area
		if differs && newLabel.Seq > firstDecisionSeq {
			r.otherFindings = append(r.otherFindings, Finding{
				Code: Relabelled, Initiative: initiativeID, At: newLabel.At, Evidence: []uint64{oldLabel.Seq, newLabel.Seq},
				Relabelling: &Relabelling{Before: oldLabel.Scope, After: newLabel.Scope},
			})
		}
	}
}

// initiativeOf returns the initiative id at the start of the full id of a session, agenda item or decision.
func initiativeOf(fullID string) string {
	id, _, _ := strings.Cut(fullID, ":")
	return id
}

// FilterBySequence returns the facts whose position in the event log passes keep. The position is the log sequence at
// which the fact was first recorded. Findings about a group's change of scope or area (Relabelled) are always kept.
func (r *Reading) FilterBySequence(keep func(seq uint64) bool) *Reading {
	return &Reading{
		decisions: filter(r.decisions, func(d *decisionFacts) bool { return keep(d.firstSeq) }),
		sessions:  filter(r.sessions, func(s *sessionFacts) bool { return keep(s.openedSeq) }),
		items:     filter(r.items, func(i *itemFacts) bool { return keep(i.proposedSeq) }),
		advice:    filter(r.advice, func(a *adviceFacts) bool { return keep(a.Seq) }),
		otherFindings: filter(r.otherFindings, func(f *Finding) bool {
			return f.Code == Relabelled || len(f.Evidence) == 0 || keep(f.Evidence[0])
		}),
	}
}

// FilterByOrigin keeps only the decisions that were held live in Tavolo or, if heldLive is false, only the imported
// ones. It also keeps their sessions, agenda items and advice, and the findings about their groups' changes of scope or
// area.
func (r *Reading) FilterByOrigin(heldLive bool) *Reading {
	decisionsByInitiative, itemHasVote := map[string][]*decisionFacts{}, map[string]bool{}
	for i := range r.decisions {
		d := &r.decisions[i]
		initiativeID := initiativeOf(d.id)
		decisionsByInitiative[initiativeID] = append(decisionsByInitiative[initiativeID], d)
		itemHasVote[d.item] = true
	}

	decisions := filter(r.decisions, func(d *decisionFacts) bool { return d.heldInTavolo == heldLive })
	keptInitiatives, keptSessions, keptItems := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i := range decisions {
		d := &decisions[i]
		keptInitiatives[initiativeOf(d.id)] = true
		keptSessions[d.sessionID()] = true
		keptItems[d.item] = true
	}

	keepsItem := func(item *itemFacts) bool {
		initiativeID := initiativeOf(item.id)
		if itemHasVote[item.id] || !keptInitiatives[initiativeID] {
			return keptItems[item.id]
		}
		// An item without a vote, such as a refused one, takes the origin of the group's vote that is nearest in time.
		nearest := nearestVote(decisionsByInitiative[initiativeID], item.proposedAt)
		return nearest.heldInTavolo == heldLive
	}

	return &Reading{
		decisions: decisions,
		sessions:  filter(r.sessions, func(s *sessionFacts) bool { return keptSessions[s.id] }),
		items:     filter(r.items, keepsItem),
		advice:    filter(r.advice, func(a *adviceFacts) bool { return keptSessions[a.Session] }),
		otherFindings: filter(r.otherFindings, func(f *Finding) bool {
			return f.Code == Relabelled && keptInitiatives[f.Initiative]
		}),
	}
}

// nearestVote returns the vote whose closing time is nearest to at. votes must not be empty.
func nearestVote(votes []*decisionFacts, at time.Time) *decisionFacts {
	return slices.MinFunc(votes, func(a, b *decisionFacts) int {
		return cmp.Compare(a.closedAt.Sub(at).Abs(), b.closedAt.Sub(at).Abs())
	})
}
