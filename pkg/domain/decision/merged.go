package decision

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file ensures that a person who joined twice, and so has two participant ids, gets only one vote
// (docs/rules/ownership.md, section 8). The initiative records that the second (duplicate) id was merged into the
// first. An open vote copies the merge into its own events with its next command, as it does with attendance. A closed
// vote keeps its count.
//
//	ElectorMerged  removes the second participant; one of two ballots counts, and the person can choose the other
//	ElectorSplit   restores electors and ballots, except for ballots cast since the merge

// Merged records that two participant ids in a vote are one person, with the state that is needed to undo the merge.
type Merged struct {
	// Participant is the duplicate id, and Into is the id that remains.
	Participant, Into string
	// Other is the ballot that was set aside because the person had voted differently under the two ids. It is nil if
	// there was no such conflict, or if the person has voted again since.
	Other *Ballot

	// duplicate and remaining are the states of the two participants before the merge.
	duplicate, remaining voterState
	// proxyGivers lists the members whose proxy the duplicate participant held.
	proxyGivers []string
	// electorsAtOpening is the value of State.AtOpening before the merge.
	electorsAtOpening []*eventv1.Elector
}

// voterState is a snapshot of everything that a vote stores about one participant. It is used to merge duplicate
// participants and to undo the merge.
type voterState struct {
	participant    string
	elector        *eventv1.Elector
	ballot, advice Ballot
	// voted and advised are true if the participant has cast a ballot and given advice, respectively.
	voted, advised bool
	// presenceSeq is the log sequence of the participant's last arrival or departure, if hasPresenceSeq is true.
	presenceSeq    uint64
	hasPresenceSeq bool
	// joined holds the participant's entries in State.Joined, which lists changes to the electorate during the vote.
	joined []Joined
	// objectorActs and authoredActs hold indexes into State.Acts: the acts about this participant's objections, and the
	// acts that this participant performed.
	objectorActs, authoredActs []int
}

// mergeTarget returns the id into which a duplicate participant id was merged during this vote, or "" if there is none.
func (s *State) mergeTarget(participant string) string {
	for _, m := range s.Merged {
		if m.Participant == participant {
			return m.Into
		}
	}
	return ""
}

// CanonicalID returns the id under which a participant's vote is counted. This is their own id, unless they were merged
// into another participant during the vote.
func (s *State) CanonicalID(participant string) string {
	return cmp.Or(s.mergeTarget(participant), participant)
}

// mergeEvents returns the events that bring this vote up to date with the group's merges of duplicate participants.
// room.Merged maps each duplicate id to the id that remains.
func (s *State) mergeEvents(room Room, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	hasMerges := len(room.Merged) > 0 || len(s.Merged) > 0
	if !room.isAttendanceKnown() || !hasMerges { // without attendance data, the group's merges are unknown too
		return nil
	}

	isUndone := func(m Merged) bool { return room.Merged[m.Participant] != m.Into }
	if i := slices.IndexFunc(s.Merged, isUndone); i >= 0 {
		// Merges build on each other, so undo this one and all later ones, newest first.
		for _, m := range slices.Backward(s.Merged[i:]) {
			events = append(events, eventv1.NewEvent(at, &eventv1.ElectorSplit{Participant: m.Participant}))
		}
		// Then apply the merges that are still valid again.
		afterUndo := s.withEvents(events, room)
		return append(events, afterUndo.mergeEvents(room, at)...)
	}

	var participantIDs []string
	for _, elector := range s.Electors {
		participantIDs = append(participantIDs, elector.Participant)
	}
	for _, attendee := range room.Seats {
		participantIDs = append(participantIDs, attendee.Participant)
	}

	updated := s
	seen := map[string]bool{}
	for _, participant := range participantIDs {
		mergedInto := room.Merged[participant]
		if mergedInto == "" || seen[participant] || updated.mergeTarget(participant) != "" {
			continue // not a duplicate, or already merged in this vote
		}
		seen[participant] = true
		entry := updated.mergedElector(participant, mergedInto, room)
		event := eventv1.NewEvent(at, &eventv1.ElectorMerged{Participant: participant, Into: mergedInto, Elector: entry})
		events = append(events, event)
		updated = updated.withEvents([]*eventv1.Event{event}, room)
	}

	return events
}

// mergedElector returns the single electorate entry for a person who had two participant ids, after the duplicate id is
// merged into the remaining id. The person is present if either id was present.
func (s *State) mergedElector(duplicate, remaining string, room Room) *eventv1.Elector {
	duplicateEntry, remainingEntry := s.electorByID(duplicate), s.electorByID(remaining)
	if duplicateEntry == nil {
		return remainingEntry
	}

	combinedEntry := proto.CloneOf(cmp.Or(remainingEntry, duplicateEntry))
	if remainingEntry == nil { // only the duplicate was an elector, so its entry passes to the remaining id
		combinedEntry.Participant = remaining
		if capacity, enrolled := room.Roll(remaining); enrolled && capacity.Constituency != "" {
			capacity.copyTo(combinedEntry)
		}
	}

	combinedEntry.Present = combinedEntry.Present || duplicateEntry.Present
	proxyHolder := combinedEntry.Proxy.GetTo()
	holdsOwnProxy := proxyHolder == duplicate || proxyHolder == remaining
	if duplicateEntry.Present || holdsOwnProxy {
		combinedEntry.Proxy = nil
	}

	return combinedEntry
}

// mergeElectors returns the electors with each duplicate participant id replaced by the person's remaining id.
// room.Merged maps duplicate ids to remaining ids. A person who is listed under both ids keeps only the entry of the
// remaining id.
func mergeElectors(electors []*eventv1.Elector, room Room) []*eventv1.Elector {
	if len(room.Merged) == 0 {
		return electors
	}

	isListed := map[string]bool{}
	for _, elector := range electors {
		isListed[elector.Participant] = true
	}

	var mergedElectors []*eventv1.Elector
	for _, elector := range electors {
		remainingID := room.Merged[elector.Participant]
		if remainingID != "" && isListed[remainingID] {
			continue
		}

		if remainingID != "" {
			elector = proto.CloneOf(elector)
			elector.Participant = remainingID
			isListed[remainingID] = true
		}
		if newHolderID := room.Merged[elector.Proxy.GetTo()]; newHolderID != "" { // a duplicate holds the proxy
			elector = proto.CloneOf(elector)
			elector.Proxy.To = newHolderID
		}

		mergedElectors = append(mergedElectors, elector)
	}

	return mergedElectors
}

// collectVoterState returns a snapshot of everything that the vote stores about the participant.
func (s *State) collectVoterState(participant string) (voter voterState) {
	voter.participant, voter.elector = participant, s.electorByID(participant)
	voter.ballot, voter.voted = s.Ballots[participant]
	voter.advice, voter.advised = s.Advice[participant]
	voter.presenceSeq, voter.hasPresenceSeq = s.presenceSeq[participant]

	for _, entry := range s.Joined {
		if entry.Participant == participant {
			voter.joined = append(voter.joined, entry)
		}
	}

	for i, act := range s.Acts {
		if act.Objector == participant {
			voter.objectorActs = append(voter.objectorActs, i)
		}
		if act.By == participant {
			voter.authoredActs = append(voter.authoredActs, i)
		}
	}

	return voter
}

// foldMerge merges a duplicate participant id into the person's remaining id. It combines the electorate entries,
// proxies, acts, ballots and advice of the two ids. It saves their previous state, so that the merge can be undone.
func (s *State) foldMerge(e *eventv1.ElectorMerged) {
	duplicateID, remainingID := e.Participant, e.Into
	merge := Merged{
		Participant: duplicateID, Into: remainingID, electorsAtOpening: s.AtOpening,
		duplicate: s.collectVoterState(duplicateID), remaining: s.collectVoterState(remainingID),
	}

	// The merged elector takes the position of the remaining id, or of the duplicate if only the duplicate is listed.
	replacedID := remainingID
	if merge.remaining.elector == nil {
		replacedID = duplicateID
	}

	var electors []*eventv1.Elector
	for _, elector := range s.Electors {
		switch {
		case elector.Participant == replacedID && e.Elector != nil && !slices.Contains(electors, e.Elector):
			electors = append(electors, e.Elector)
		case elector.Participant == remainingID, elector.Participant == duplicateID: // drop the old entry
		case elector.Proxy.GetTo() == duplicateID:
			merge.proxyGivers = append(merge.proxyGivers, elector.Participant)
			elector = proto.CloneOf(elector)
			elector.Proxy.To = remainingID
			electors = append(electors, elector)
		default:
			electors = append(electors, elector)
		}
	}

	onlyThisMerge := Room{Merged: map[string]string{duplicateID: remainingID}}
	s.setElectors(electors, mergeElectors(s.AtOpening, onlyThisMerge))
	s.Joined = slices.DeleteFunc(slices.Clone(s.Joined), func(j Joined) bool { return j.Participant == duplicateID })
	s.renameInActs(merge.duplicate, remainingID)

	countedBallot, setAsideBallot := s.ballotAfterMerge(merge.remaining, merge.duplicate)
	merge.Other = setAsideBallot
	s.setOrDeleteBallot(remainingID, countedBallot, merge.remaining.voted || merge.duplicate.voted)
	delete(s.Ballots, duplicateID)

	if merge.duplicate.advised {
		if !merge.remaining.advised {
			s.Advice[remainingID] = merge.duplicate.advice
		}
		delete(s.Advice, duplicateID)
	}

	s.Merged = append(slices.Clone(s.Merged), merge)
}

// ballotAfterMerge selects the ballot that counts after a duplicate participant is merged into the remaining one. If
// both voted and their ballots differ, it also returns the ballot that loses.
//
// A ballot cast while signed in wins over one entered by another person. Next, under consent or consensus, an objection
// wins. Otherwise the remaining participant's ballot wins. The order is fixed so that the facilitator who merges the
// participants cannot choose the ballot.
func (s *State) ballotAfterMerge(remaining, duplicate voterState) (counted Ballot, setAside *Ballot) {
	remainingBallot, duplicateBallot := remaining.ballot, duplicate.ballot
	duplicateBallot.As = cmp.Or(duplicateBallot.As, duplicate.participant) // remember the id under which it was cast
	duplicateObjects := s.usesConsentRule() && duplicateBallot.Choice == eventv1.Choice_CHOICE_AGAINST

	switch {
	case !duplicate.voted:
		return remainingBallot, nil
	case !remaining.voted:
		return duplicateBallot, nil
	case remainingBallot.Same(duplicateBallot):
		return remainingBallot, nil
	case duplicateBallot.Signed && !remainingBallot.Signed:
		return duplicateBallot, &remainingBallot
	case duplicateBallot.Signed == remainingBallot.Signed && duplicateObjects:
		return duplicateBallot, &remainingBallot
	}

	return remainingBallot, &duplicateBallot
}

// setOrDeleteBallot sets the participant's ballot to b if voted is true, and removes their ballot otherwise.
func (s *State) setOrDeleteBallot(participant string, b Ballot, voted bool) {
	if voted {
		s.setBallot(participant, b)
	} else {
		delete(s.Ballots, participant)
	}
}

// setElectors replaces the current and the opening electorate, and recomputes whether the opening quorum was met.
func (s *State) setElectors(current, atOpening []*eventv1.Elector) {
	s.Electors, s.AtOpening = current, atOpening
	s.electorIndex = indexElectors(s.Electors)
	s.updateOpeningQuorum()
}

// renameInActs replaces the voter's participant id with newID in the decision's recorded acts (such as objections),
// wherever the voter is the objector or the author.
func (s *State) renameInActs(voter voterState, newID string) {
	if len(voter.objectorActs)+len(voter.authoredActs) == 0 {
		return
	}

	s.Acts = slices.Clone(s.Acts)
	for i := range s.Acts {
		isObjector, isAuthor := slices.Contains(voter.objectorActs, i), slices.Contains(voter.authoredActs, i)
		if !isObjector && !isAuthor {
			continue
		}

		s.Acts[i].ActRecorded = proto.CloneOf(s.Acts[i].ActRecorded)
		if isObjector {
			s.Acts[i].Objector = newID
		}
		if isAuthor {
			s.Acts[i].By = newID
		}
	}
}

// foldSplit undoes the merge of a duplicate participant id into another id (merge.Into). Both ids get back their
// electorate entries, ballots and advice. A ballot that was cast since the merge stays.
func (s *State) foldSplit(duplicateID string) {
	i := slices.IndexFunc(s.Merged, func(m Merged) bool { return m.Participant == duplicateID })
	if i < 0 {
		return
	}

	merge := s.Merged[i]
	s.Merged = slices.Delete(slices.Clone(s.Merged), i, i+1)

	s.setElectors(merge.splitElectors(s.Electors), merge.electorsAtOpening)
	s.Joined = append(slices.Clone(s.Joined), merge.duplicate.joined...)
	s.renameInActs(merge.duplicate, duplicateID)

	ballotAtMerge, _ := s.ballotAfterMerge(merge.remaining, merge.duplicate)
	if s.Ballots[merge.Into].Seq == ballotAtMerge.Seq { // no ballot was cast since the merge
		s.setOrDeleteBallot(merge.Into, merge.remaining.ballot, merge.remaining.voted)
	}

	s.setOrDeleteBallot(duplicateID, merge.duplicate.ballot, merge.duplicate.voted)
	if merge.duplicate.advised {
		hasInheritedAdvice := !merge.remaining.advised && s.Advice[merge.Into].Seq == merge.duplicate.advice.Seq
		if hasInheritedAdvice {
			delete(s.Advice, merge.Into)
		}
		s.Advice[duplicateID] = merge.duplicate.advice
	}

	if merge.duplicate.hasPresenceSeq {
		s.presenceSeq = maps.Clone(s.presenceSeq)
		s.presenceSeq[duplicateID] = merge.duplicate.presenceSeq
	}
}

// splitElectors returns the electorate with the merge of two participants undone. The participant who remained after
// the merge keeps their current presence. The duplicate is added again and gets back the proxies that they held.
func (m Merged) splitElectors(current []*eventv1.Elector) (electors []*eventv1.Elector) {
	duplicateID, remainingID := m.Participant, m.Into
	for _, elector := range current {
		switch {
		case elector.Participant == remainingID && m.remaining.elector == nil:
			continue // only the merge had put them in the electorate
		case elector.Participant == remainingID:
			restored := proto.CloneOf(m.remaining.elector)
			restored.Present = elector.Present
			restored.Proxy = cmp.Or(elector.Proxy, restored.Proxy)
			if restored.Present {
				restored.Proxy = nil
			}
			elector = restored
		case slices.Contains(m.proxyGivers, elector.Participant) && elector.Proxy.GetTo() == remainingID:
			elector = proto.CloneOf(elector)
			elector.Proxy.To = duplicateID
		}
		electors = append(electors, elector)
	}

	if m.duplicate.elector != nil {
		electors = append(electors, m.duplicate.elector)
	}

	return electors
}

// clearMergedBallots discards the ballots that were saved for undoing merges of duplicate participants. It is called
// when everyone must vote again, which voids all earlier ballots.
func (s *State) clearMergedBallots() {
	s.Merged = slices.Clone(s.Merged)
	for i := range s.Merged {
		m := &s.Merged[i]
		m.Other = nil // the ballot that the merge set aside
		m.remaining.ballot, m.remaining.voted = Ballot{}, false
		m.duplicate.ballot, m.duplicate.voted = Ballot{}, false
	}
}

// oneBallotPerPerson removes the extra secret ballot of a person who voted under two ids that were later merged. The
// ballot of the remaining id is kept, regardless of its content. If only the duplicate id voted, its ballot passes to
// the remaining id.
func (s *State) oneBallotPerPerson(ballots []SecretBallot) []SecretBallot {
	if len(s.Merged) == 0 {
		return ballots
	}

	hasVoted := map[string]bool{}
	for _, ballot := range ballots {
		hasVoted[ballot.Participant] = true
	}

	var countedBallots []SecretBallot
	for _, ballot := range ballots {
		if remainingID := s.mergeTarget(ballot.Participant); remainingID != "" {
			if hasVoted[remainingID] {
				continue
			}
			ballot.Participant = remainingID
			hasVoted[remainingID] = true
		}
		countedBallots = append(countedBallots, ballot)
	}

	return countedBallots
}

// OtherBallot returns the participant's uncounted ballot. A ballot goes uncounted when a person voted differently under
// two ids and the ids were then merged. ok is false if there is no such ballot.
func (s *State) OtherBallot(participant string) (b Ballot, ok bool) {
	for _, m := range s.Merged {
		if m.Into == participant && m.Other != nil {
			return *m.Other, true
		}
	}
	return Ballot{}, false
}

// clearSetAsideBallot discards the participant's uncounted second ballot, which is left over from merging their two
// ids. It is called when the participant casts a new ballot.
func (s *State) clearSetAsideBallot(participant string) {
	for i := range s.Merged {
		if s.Merged[i].Into == participant && s.Merged[i].Other != nil { // Other is the set-aside ballot
			s.Merged = slices.Clone(s.Merged) // cloned states share the slice
			s.Merged[i].Other = nil
		}
	}
}
