package jointdocument

import (
	"maps"
	"math"
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// StatusOf returns the status that the decision d gives a passage. It is open if d is nil, disputed or has no result.
func StatusOf(d *decision.State) eventv1.PassageStatus {
	if d == nil || d.Disputed {
		return eventv1.PassageStatus_PASSAGE_STATUS_OPEN
	}

	switch d.Final() {
	case eventv1.Outcome_OUTCOME_REJECTED:
		return eventv1.PassageStatus_PASSAGE_STATUS_REFUSED
	case eventv1.Outcome_OUTCOME_ADOPTED:
		switch {
		case objectionStands(d):
			return eventv1.PassageStatus_PASSAGE_STATUS_MINORITY_VIEW
		case allInFavour(d):
			return eventv1.PassageStatus_PASSAGE_STATUS_UNANIMOUS
		}
		return eventv1.PassageStatus_PASSAGE_STATUS_AGREED
	}

	return eventv1.PassageStatus_PASSAGE_STATUS_OPEN
}

// allInFavour reports whether at least one vote was cast and all votes were in favour. It returns false for a secret
// vote, because showing unanimity would reveal how each person voted.
func allInFavour(d *decision.State) bool {
	isSecret := d.Charter.GetSecret() || d.Box != nil // the vote's rules say so, or it has an encrypted ballot box
	hasOtherVotes := d.Tally.GetAgainst() != 0 || d.Tally.GetAbstain() != 0
	return !isSecret && d.Tally.GetFor() > 0 && !hasOtherVotes
}

// objectionStands reports whether someone's reasoned objection to a decision remains. An objection ends when it is
// withdrawn or integrated into the text, but not when it is dismissed.
func objectionStands(d *decision.State) bool {
	isOpenByObjector := map[string]bool{}
	for _, act := range d.Acts { // the procedural steps, oldest first
		switch act.Kind {
		case eventv1.ActKind_ACT_KIND_OBJECTION_RAISED:
			replacedByLaterBallot := d.Superseded(act)
			isOpenByObjector[act.Objector] = act.Reason != nil && !replacedByLaterBallot
		case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN:
			isOpenByObjector[act.Objector] = false
		}
	}

	return slices.Contains(slices.Collect(maps.Values(isOpenByObjector)), true) // any objection is open
}

// Items returns the ids of the agenda items under which the group discusses and decides a passage.
func (s *State) Items(p Passage) (items []string) {
	for _, revision := range p.Texts { // in an imported document, a revision names the item that decided it
		if item := s.Text(revision).Item; item != "" {
			items = append(items, item)
		}
	}

	for _, referral := range p.Tabled { // each time that someone put the passage on the agenda
		items = append(items, referral.Item)
	}

	return items
}

// DecidedBy returns the full id of the latest finished vote on a passage's current revision. That vote determines the
// passage's status. It returns "" if there is no such vote, or if the passage has conflicting revisions.
func (s *State) DecidedBy(p Passage, decisions map[string]*decision.State) (latestID string) {
	if len(p.Texts) != 1 {
		return ""
	}

	revision := s.Text(p.Texts[0])
	agendaItems := s.Items(p)
	var latestSeq uint64
	for id, d := range decisions {
		if !hasEnded(d) || !slices.Contains(agendaItems, d.Item) {
			continue
		}
		// A vote is about this revision if it began after the revision was written. In an imported document, the
		// revision instead names the agenda item that decided it.
		startSeq := voteStartSeq(d)
		isAboutRevision := startSeq > revision.Seq || d.Item == revision.Item
		winsTie := startSeq == latestSeq && id > latestID // keeps the result independent of map order
		isLatest := startSeq > latestSeq || winsTie
		if isAboutRevision && isLatest {
			latestID, latestSeq = id, startSeq
		}
	}

	return latestID
}

// Rejected reports whether the group voted a passage down, so that it is left out of published versions. It is always
// false for a document that the group agreed on before it used Tavolo.
func (s *State) Rejected(p Passage, decisions map[string]*decision.State) bool {
	if s.PredatesTavolo() {
		return false
	}
	latestVote := decisions[s.DecidedBy(p, decisions)]
	return StatusOf(latestVote) == eventv1.PassageStatus_PASSAGE_STATUS_REFUSED
}

// Disputed reports whether a passage has an objection that no vote has settled yet. A participant objects by putting
// the passage on the agenda. The objection also ends if its agenda item is withdrawn.
func (s *State) Disputed(p Passage, decisions map[string]*decision.State, isWithdrawn func(item string) bool) bool {
	agendaItems := s.Items(p)
	var lastEditSeq uint64
	for _, revision := range p.Texts {
		lastEditSeq = max(lastEditSeq, s.Text(revision).Seq)
	}

	isOpenObjection := func(referral AgendaReferral) bool {
		if !referral.Disputes || isWithdrawn(referral.Item) {
			return false
		}
		for _, d := range decisions {
			// A finished vote settles the objection if it began after the objection, or after the passage's last edit.
			isFinishedVoteOnPassage := hasEnded(d) && slices.Contains(agendaItems, d.Item)
			if isFinishedVoteOnPassage && voteStartSeq(d) > min(referral.Seq, lastEditSeq) {
				return false
			}
		}
		return true
	}
	return slices.ContainsFunc(p.Tabled, isOpenObjection) // Tabled lists who put the passage on the agenda
}

// VotedOn returns the numbers of the passage revisions that the decision d is about, in document order. These are the
// revisions that were current when voting began, for each passage on d's agenda item.
func (s *State) VotedOn(d *decision.State) (revisions []uint32) {
	startSeq := voteStartSeq(d)
	if d.Phase == decision.Posed { // voting has not begun, so use the revisions that are current now
		startSeq = math.MaxUint64
	}

	for _, passage := range s.Passages {
		isOnAgendaItem := slices.ContainsFunc(passage.Tabled, func(r AgendaReferral) bool { return r.Item == d.Item })
		if !isOnAgendaItem {
			continue
		}
		for i, revision := range s.Texts {
			wasWritten := revision.Seq < startSeq
			wasReplacedOrRemoved := revision.Until != 0 && revision.Until <= startSeq
			if revision.Passage == passage.Number && wasWritten && !wasReplacedOrRemoved {
				revisions = append(revisions, uint32(i+1))
			}
		}
	}

	return revisions
}

// hasEnded reports whether the vote has closed or the question was deferred.
func hasEnded(d *decision.State) bool {
	switch d.Phase {
	case decision.Closed:
		return true
	case decision.Struck, decision.Cancelled: // the decision is void
		return false
	}
	isDeferral := func(a decision.Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_DEFERRED }
	return slices.ContainsFunc(d.Acts, isDeferral)
}

// voteStartSeq returns the log sequence at which voting opened. It falls back to the decision's first event if voting
// never opened. It also does so for a corrected decision, because a correction records the opening again, later.
func voteStartSeq(d *decision.State) uint64 {
	if d.OpenedSeq == 0 || d.Corrections > 0 {
		return d.FirstSeq
	}
	return d.OpenedSeq
}
