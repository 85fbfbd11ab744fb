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
// one follows in doubleballots.go.
//
//	ElectorMerged  removes the second participant; one of two ballots counts, and the person can choose the other
//	ElectorSplit   restores electors and ballots, except for ballots cast since the merge

// Merged is the record of one merge: a voter had two participant ids, and the duplicate was merged into the original.
// It keeps what is needed to undo the merge.
type Merged struct {
	// Participant is the duplicate id that the merge removed. Into is the person's original id, which they keep.
	Participant, Into string
	// Other is the uncounted ballot of a person who voted differently under their duplicate id and their original id.
	// It is nil if there was no such conflict, or if the person has voted again since.
	Other *Ballot

	// duplicate and original are the states of the two participants before the merge.
	duplicate, original voterState
	// proxyGivers lists the members whose proxy the duplicate participant held.
	proxyGivers []string
	// electorsAtOpening is a backup of the electorate with which voting opened, taken before the two ids were merged.
	electorsAtOpening []*eventv1.Elector
	// precedesOpening is true if the decision never had the two ids apart, so that no split can restore them.
	precedesOpening bool
	// followsClose is true if a closed outcome followed the merge without anyone's agreement.
	followsClose bool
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
	hasPresenceSeq bool // whether any arrival or departure of the participant was recorded
	// electorateChanges holds the participant's entries in State.Joined: joining the vote, or declaring a constituency.
	electorateChanges []Joined
	// objectionIndexes and authoredIndexes point into the decision's list of recorded actions (State.Acts). They mark
	// the actions about this participant's objections, and the actions that this participant took.
	objectionIndexes, authoredIndexes []int
}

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

func (s *State) mergeEvents(room Room, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	hasMerges := len(room.Merged) > 0 || len(s.Merged) > 0
	if !room.isAttendanceKnown() || !hasMerges { // a Room without attendance does not list the merges either
		return nil
	}

	isUndone := func(m Merged) bool { return !m.precedesOpening && room.Merged[m.Participant] != m.Into }
	if i := slices.IndexFunc(s.Merged, isUndone); i >= 0 {
		// Merges build on each other, so undo this one and all later ones, newest first.
		for _, m := range slices.Backward(s.Merged[i:]) {
			events = append(events, eventv1.NewEvent(at, &eventv1.ElectorSplit{Participant: m.Participant}))
		}
		afterUndo := s.withEvents(events, room)
		return append(events, afterUndo.mergeEvents(room, at)...) // redo the merges that the group has kept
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
			continue
		}
		seen[participant] = true
		voter := updated.mergedElector(participant, mergedInto, room)
		event := eventv1.NewEvent(at, &eventv1.ElectorMerged{Participant: participant, Into: mergedInto, Elector: voter})
		events = append(events, event)
		updated = updated.withEvents([]*eventv1.Event{event}, room)
	}

	return events
}

// earlierMerges returns the facts that tell an outcome which seats of its meeting are duplicates. They precede the
// opening, whose electors already have each person once.
func (r *Room) earlierMerges() (facts []proto.Message) {
	for _, seat := range r.Seats {
		if into := r.Merged[seat.Participant]; into != "" {
			facts = append(facts, &eventv1.ElectorMerged{Participant: seat.Participant, Into: into})
		}
	}
	return facts
}

// mergedElector returns the single elector record for a person whose duplicate participant id is merged into their
// original id. The person is present if either id was present.
func (s *State) mergedElector(duplicateID, originalID string, room Room) *eventv1.Elector {
	duplicateElector, originalElector := s.electorByID(duplicateID), s.electorByID(originalID)
	if duplicateElector == nil {
		return originalElector
	}

	combinedElector := proto.CloneOf(cmp.Or(originalElector, duplicateElector))
	if originalElector == nil {
		combinedElector.Participant = originalID
		// No count depends on the duplicate's side after the close, and the first seat's browser must not read it.
		affiliation, enrolled := room.LookUpMember(originalID)
		if enrolled && (affiliation.Constituency != "" || s.Phase == Closed) {
			affiliation.copyTo(combinedElector)
		} else if affiliation.Hidden { // the same as with a side that she hides
			combinedElector.SideHidden = true
		}
	}

	combinedElector.Present = combinedElector.Present || duplicateElector.Present
	proxyHolder := combinedElector.Proxy.GetTo()
	isProxyToSelf := proxyHolder == duplicateID || proxyHolder == originalID
	if duplicateElector.Present || isProxyToSelf {
		combinedElector.Proxy = nil
	}

	return combinedElector
}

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
		originalID := room.Merged[elector.Participant]
		if originalID != "" && isListed[originalID] {
			continue
		}

		if originalID != "" {
			elector = proto.CloneOf(elector)
			elector.Participant = originalID
			isListed[originalID] = true
		}
		if newHolderID := room.Merged[elector.Proxy.GetTo()]; newHolderID != "" {
			elector = proto.CloneOf(elector)
			elector.Proxy.To = newHolderID
		}

		mergedElectors = append(mergedElectors, elector)
	}

	return mergedElectors
}

func (s *State) collectVoterState(participant string) (voter voterState) {
	voter.participant, voter.elector = participant, s.electorByID(participant)
	voter.ballot, voter.voted = s.Ballots[participant]
	voter.advice, voter.advised = s.Advice[participant]
	voter.presenceSeq, voter.hasPresenceSeq = s.presenceSeq[participant]

	for _, entry := range s.ElectorateChanges() {
		if entry.Participant == participant {
			voter.electorateChanges = append(voter.electorateChanges, entry)
		}
	}

	for i, act := range s.Acts {
		if act.Objector == participant {
			voter.objectionIndexes = append(voter.objectionIndexes, i)
		}
		if act.By == participant {
			voter.authoredIndexes = append(voter.authoredIndexes, i)
		}
	}

	return voter
}

// foldMerge combines the elector records, proxies, objections, ballots and advice of the two ids. It saves their
// previous state, so that the merge can be undone.
func (s *State) foldMerge(e *eventv1.ElectorMerged) {
	duplicateID, originalID := e.Participant, e.Into
	mergeRecord := Merged{
		Participant: duplicateID, Into: originalID, electorsAtOpening: s.AtOpening, precedesOpening: s.isBeforeVoting(),
		followsClose: s.Phase == Closed, duplicate: s.collectVoterState(duplicateID), original: s.collectVoterState(originalID),
	}

	// The merged elector takes the list position of the original id, or of the duplicate if only that is listed.
	idAtTargetPosition := originalID
	if mergeRecord.original.elector == nil {
		idAtTargetPosition = duplicateID
	}

	var electors []*eventv1.Elector
	for _, elector := range s.Electors {
		switch {
		case elector.Participant == idAtTargetPosition && e.Elector != nil && !slices.Contains(electors, e.Elector):
			electors = append(electors, e.Elector)
		case elector.Participant == originalID, elector.Participant == duplicateID:
		case elector.Proxy.GetTo() == duplicateID:
			mergeRecord.proxyGivers = append(mergeRecord.proxyGivers, elector.Participant)
			elector = proto.CloneOf(elector)
			elector.Proxy.To = originalID
			electors = append(electors, elector)
		default:
			electors = append(electors, elector)
		}
	}

	idMapping := Room{Merged: map[string]string{duplicateID: originalID}} // mergeElectors reads only Merged
	s.setElectors(electors, mergeElectors(s.AtOpening, idMapping))
	s.Joined = slices.DeleteFunc(slices.Clone(s.Joined), func(j Joined) bool { return j.Participant == duplicateID })
	s.renameInActs(mergeRecord.duplicate, originalID)

	countedBallot, setAsideBallot := s.ballotAfterMerge(mergeRecord.original, mergeRecord.duplicate)
	if s.Phase != Closed { // she can choose it only while voting is open
		mergeRecord.Other = setAsideBallot
	}
	s.setOrDeleteBallot(originalID, countedBallot, mergeRecord.original.voted || mergeRecord.duplicate.voted)
	delete(s.Ballots, duplicateID)

	if mergeRecord.duplicate.advised {
		if !mergeRecord.original.advised {
			s.Advice[originalID] = mergeRecord.duplicate.advice
		}
		delete(s.Advice, duplicateID)
	}

	s.Merged = append(slices.Clone(s.Merged), mergeRecord)
}

// ballotAfterMerge selects the ballot that counts after a duplicate participant is merged into the original one. If
// both voted and their ballots differ, it also returns the ballot that loses.
//
// A ballot cast while signed in wins over one entered by another person. Next, under consent or consensus, an objection
// wins, and in a show of hands a raised hand wins over a yes, which the note-taker only assumed. Otherwise the original
// participant's ballot wins. The order is fixed so that the facilitator who merges the participants cannot choose the
// ballot.
func (s *State) ballotAfterMerge(original, duplicate voterState) (counted Ballot, setAside *Ballot) {
	originalIDBallot, duplicateBallot := original.ballot, duplicate.ballot
	duplicateBallot.As = cmp.Or(duplicateBallot.As, duplicate.participant)
	duplicateIsObjection := s.usesConsentRule() && duplicateBallot.Choice == eventv1.Choice_CHOICE_AGAINST
	originalIsAssumed := s.ShowOfHands && originalIDBallot.Choice == eventv1.Choice_CHOICE_FOR

	switch {
	case !duplicate.voted:
		return originalIDBallot, nil
	case !original.voted:
		return duplicateBallot, nil
	case originalIDBallot.Same(duplicateBallot):
		return originalIDBallot, nil
	case duplicateBallot.SignedIn() && !originalIDBallot.SignedIn():
		return duplicateBallot, &originalIDBallot
	case duplicateBallot.SignedIn() == originalIDBallot.SignedIn() && (duplicateIsObjection || originalIsAssumed):
		return duplicateBallot, &originalIDBallot
	}

	return originalIDBallot, &duplicateBallot
}

func (s *State) setOrDeleteBallot(participant string, b Ballot, voted bool) {
	if voted {
		s.setBallot(participant, b)
	} else {
		delete(s.Ballots, participant)
	}
}

func (s *State) setElectors(current, atOpening []*eventv1.Elector) {
	s.Electors, s.AtOpening = current, atOpening
	s.electorIndex = indexElectors(s.Electors)
	s.updateOpeningQuorum()
}

func (s *State) renameInActs(voter voterState, newID string) {
	if len(voter.objectionIndexes)+len(voter.authoredIndexes) == 0 {
		return
	}

	s.Acts = slices.Clone(s.Acts)
	for i := range s.Acts {
		isObjector, isAuthor := slices.Contains(voter.objectionIndexes, i), slices.Contains(voter.authoredIndexes, i)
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

// foldUnmerge undoes the merge of a duplicate participant id into the original id (merge.Into). Both ids get back their
// elector records, objections, ballots and advice. A ballot that was cast since the merge stays.
func (s *State) foldUnmerge(duplicateID string) {
	i := slices.IndexFunc(s.Merged, func(m Merged) bool { return m.Participant == duplicateID })
	if i < 0 {
		return
	}

	merge := s.Merged[i]
	s.Merged = slices.Delete(slices.Clone(s.Merged), i, i+1)

	s.setElectors(merge.splitElectors(s.Electors), merge.electorsAtOpening)
	s.Joined = append(slices.Clone(s.Joined), merge.duplicate.electorateChanges...)
	s.renameInActs(merge.duplicate, duplicateID)

	ballotAtMerge, _ := s.ballotAfterMerge(merge.original, merge.duplicate)
	if s.Ballots[merge.Into].Seq == ballotAtMerge.Seq {
		s.setOrDeleteBallot(merge.Into, merge.original.ballot, merge.original.voted)
	}

	s.setOrDeleteBallot(duplicateID, merge.duplicate.ballot, merge.duplicate.voted)
	if merge.duplicate.advised {
		hasCopiedAdvice := !merge.original.advised && s.Advice[merge.Into].Seq == merge.duplicate.advice.Seq
		if hasCopiedAdvice {
			delete(s.Advice, merge.Into)
		}
		s.Advice[duplicateID] = merge.duplicate.advice
	}

	if merge.duplicate.hasPresenceSeq {
		s.presenceSeq = maps.Clone(s.presenceSeq)
		s.presenceSeq[duplicateID] = merge.duplicate.presenceSeq
	}
}

// splitElectors returns the electorate with the merge of two participants undone. The original participant keeps their
// current presence. The duplicate is added again and gets back the proxies that they held.
func (m Merged) splitElectors(current []*eventv1.Elector) (electors []*eventv1.Elector) {
	duplicateID, originalID := m.Participant, m.Into
	for _, elector := range current {
		switch {
		case elector.Participant == originalID && m.original.elector == nil:
			continue // only the merge had put them in the electorate
		case elector.Participant == originalID:
			preMergeElector := proto.CloneOf(m.original.elector)
			preMergeElector.Present = elector.Present
			preMergeElector.Proxy = cmp.Or(elector.Proxy, preMergeElector.Proxy)
			if preMergeElector.Present {
				preMergeElector.Proxy = nil
			}
			elector = preMergeElector
		case slices.Contains(m.proxyGivers, elector.Participant) && elector.Proxy.GetTo() == originalID:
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
		mergeRecord := &s.Merged[i]
		mergeRecord.Other = nil
		mergeRecord.original.ballot, mergeRecord.original.voted = Ballot{}, false
		mergeRecord.duplicate.ballot, mergeRecord.duplicate.voted = Ballot{}, false
	}
}

// oneBallotPerPerson removes the extra secret ballot of a person who voted under two ids that were later merged. The
// ballot of the original id is kept, regardless of its content. If only the duplicate id voted, its ballot passes to
// the original id.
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
		if originalID := s.mergeTarget(ballot.Participant); originalID != "" {
			if hasVoted[originalID] {
				continue
			}
			ballot.Participant = originalID
			hasVoted[originalID] = true
		}
		countedBallots = append(countedBallots, ballot)
	}

	return countedBallots
}

// OtherBallot returns the participant's second ballot, which is not counted. It exists if the person voted differently
// under two ids and the ids were then merged. ok is false if there is no such ballot.
func (s *State) OtherBallot(participant string) (b Ballot, ok bool) {
	for _, m := range s.Merged {
		if m.Into == participant && m.Other != nil {
			return *m.Other, true
		}
	}
	return Ballot{}, false
}

func (s *State) clearUncountedBallot(participant string) {
	for i := range s.Merged {
		if s.Merged[i].Into == participant && s.Merged[i].Other != nil {
			s.Merged = slices.Clone(s.Merged) // cloned states share the slice
			s.Merged[i].Other = nil
		}
	}
}
