package jointdocument

import (
	"maps"
	"math"
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// StatusOf converts the result of the vote d into the status of the passage (a section of a joint document) that was
// voted on, such as agreed or refused. The status is open if d is nil, is disputed or has no result.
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

// allInFavour returns false for a secret vote, because showing unanimity would reveal how each person voted.
func allInFavour(d *decision.State) bool {
	isSecret := d.Charter.GetSecret() || d.Box != nil
	anyAgainstOrAbstaining := d.Tally.GetAgainst() != 0 || d.Tally.GetAbstain() != 0
	return !isSecret && d.Tally.GetFor() > 0 && !anyAgainstOrAbstaining && !mayHideAbstentions(d)
}

// mayHideAbstentions reports whether the totals omit the abstentions, and do not account for every voter present.
func mayHideAbstentions(d *decision.State) bool {
	if !d.Tally.GetAbstainUnknown() {
		return false
	}

	var present uint64
	for _, voter := range d.Poll().Voters {
		if voter.Here {
			present += voter.Weight
		}
	}
	return d.Tally.For+d.Tally.Against != present
}

// An objection ends if it is withdrawn, if it is integrated into the text, or if the objector votes again in a later
// round. A dismissed objection still counts.
func objectionStands(d *decision.State) bool {
	hasOpenObjection := map[string]bool{}
	for _, act := range d.Acts {
		switch act.Kind {
		case eventv1.ActKind_ACT_KIND_OBJECTION_RAISED:
			hasOpenObjection[act.Objector] = act.Reason != nil && !d.Superseded(act)
		case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN:
			hasOpenObjection[act.Objector] = false
		}
	}

	return slices.Contains(slices.Collect(maps.Values(hasOpenObjection)), true)
}

// Items returns the ids of the agenda items under which the group discusses and decides a passage of the document.
func (s *State) Items(p Passage) (items []string) {
	for _, revision := range p.CurrentRevisions() {
		if item := s.Revision(revision).Item; item != "" {
			items = append(items, item)
		}
	}

	for _, request := range p.DiscussionRequests() {
		items = append(items, request.Item)
	}

	return items
}

// DecidedBy looks up the vote that determines a passage's status, and returns the vote's key in decisions (its full
// id). That is the latest finished vote on the passage's current revision. It returns "" if there is no such vote, or
// if the passage has conflicting revisions.
func (s *State) DecidedBy(p Passage, decisions map[string]*decision.State) (voteID string) {
	if len(p.CurrentRevisions()) != 1 {
		return ""
	}

	currentText := s.Revision(p.CurrentRevisions()[0])
	agendaItems := s.Items(p)
	var latestSeq uint64
	for id, d := range decisions {
		if !hasEnded(d) || !slices.Contains(agendaItems, d.Item) {
			continue
		}
		startSeq := voteStartSeq(d)
		// A vote concerns the passage's current text if it opened after the last edit. It also does if the text was
		// imported with the vote's agenda item.
		concernsCurrentText := startSeq > currentText.Seq || d.Item == currentText.Item
		if d.Passages != nil {
			concernsCurrentText = s.isChosen(p.CurrentRevisions()[0], d) && d.Progress() != decision.LabelReplaced
		}
		winsTie := startSeq == latestSeq && id > voteID // keeps the result independent of map order
		if concernsCurrentText && (startSeq > latestSeq || winsTie) {
			voteID, latestSeq = id, startSeq
		}
	}

	return voteID
}

// Rejected reports whether the group voted a passage down, so that it is left out of published versions. It is always
// false for a document that the group agreed on before it used Tavolo.
func (s *State) Rejected(p Passage, decisions map[string]*decision.State) bool {
	if s.IsImported() {
		return false
	}
	return StatusOf(decisions[s.DecidedBy(p, decisions)]) == eventv1.PassageStatus_PASSAGE_STATUS_REFUSED
}

// Disputed reports whether a passage has an objection that no vote has settled yet. An objection is attached to a
// request to put the passage on the agenda. The objection also ends if that agenda item is withdrawn.
func (s *State) Disputed(p Passage, decisions map[string]*decision.State, isWithdrawn func(item string) bool) bool {
	agendaItems := s.Items(p)
	var lastEditSeq uint64
	for _, revision := range p.CurrentRevisions() {
		lastEditSeq = max(lastEditSeq, s.Revision(revision).Seq)
	}

	isOpenObjection := func(request DiscussionRequest) bool {
		if !request.Disputes || isWithdrawn(request.Item) {
			return false
		}
		for _, d := range decisions {
			isFinishedVoteOnPassage := hasEnded(d) && slices.Contains(agendaItems, d.Item) && !s.leavesAside(p, d)
			// The vote settles the objection if it began after the objection or after the last edit, whichever was
			// first.
			if isFinishedVoteOnPassage && voteStartSeq(d) > min(request.Seq, lastEditSeq) {
				return false
			}
		}
		return true
	}
	return slices.ContainsFunc(p.DiscussionRequests(), isOpenObjection)
}

// HasOutcome reports whether a vote or an agreement has ended on an agenda item, also without a decision.
func HasOutcome(item string, decisions map[string]*decision.State) bool {
	for _, d := range decisions {
		if d.Item == item && hasEnded(d) {
			return true
		}
	}
	return false
}

// VotedOn returns the numbers of the passage revisions that the decision d is about, in document order. These are the
// revisions that were current when voting began, for each passage on d's agenda item, or those that d chose.
func (s *State) VotedOn(d *decision.State) (revisions []uint32) {
	startSeq := voteStartSeq(d)
	if d.Phase == decision.Posed {
		startSeq = math.MaxUint64
	}

	for _, passage := range s.Passages {
		isDiscussed := slices.ContainsFunc(passage.DiscussionRequests(), func(r DiscussionRequest) bool {
			return r.Item == d.Item
		})
		if !isDiscussed {
			continue
		}
		for i, revision := range s.Revisions() {
			existedBeforeVote := revision.Seq < startSeq
			wasReplacedOrRemoved := revision.Until != 0 && revision.Until <= startSeq
			isVotedOn := existedBeforeVote && !wasReplacedOrRemoved
			if d.Passages != nil {
				isVotedOn = s.isChosen(uint32(i+1), d)
			}
			if revision.Passage == passage.Number && isVotedOn {
				revisions = append(revisions, uint32(i+1))
			}
		}
	}

	return revisions
}

func (s *State) isChosen(revision uint32, d *decision.State) bool {
	return slices.ContainsFunc(d.Passages.GetTexts(), func(text *eventv1.ChosenPassage) bool {
		return text.Jointdocument == s.ID && text.Number == revision
	})
}

// leavesAside reports whether an outcome chose its passages, and no text of this one.
func (s *State) leavesAside(p Passage, d *decision.State) bool {
	isOfPassage := func(revision uint32) bool { return s.Revision(revision).Passage == p.Number }
	return d.Passages != nil && !slices.ContainsFunc(s.VotedOn(d), isOfPassage)
}

func hasEnded(d *decision.State) bool {
	switch d.Phase {
	case decision.Closed:
		return true
	case decision.Struck, decision.Cancelled:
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
