package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/disclosure"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles a vote from its opening to its close: the electorate, advice, reported totals and the outcome.

// openVoting handles the OpenVoting command, which starts the vote. Its terms (the charter) and its electorate are
// fixed from then on. box is the ballot box that was prepared for a secret vote, or nil. room holds the meeting's
// attendance and the group's settings.
func openVoting(
	s *State, c *commandv1.OpenVoting, box *eventv1.Box, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if !s.isBeforeVoting() {
		return nil, decider.Refuse("decision/already-opened")
	}
	if due := s.Charter.GetDue(); due != "" { // the date may have passed since the charter was written
		if err := checkDueDate(due, at.AsTime()); err != nil {
			return nil, err
		}
	}

	votingOpened := &eventv1.VotingOpened{
		ClosesAt:   c.ClosesAt,
		LotHash:    s.Lot.Hash,                // commits to the seed of a tie-breaking draw
		SmallCells: room.SmallCells.Numbers(), // privacy thresholds: smaller counts of people are not published
	}
	if isImport(actor) { // only imported minutes can have unnamed voters
		if err := CheckUnnamed(c.Unnamed); err != nil {
			return nil, err
		}
		votingOpened.Unnamed = c.Unnamed
	}
	if isLive(actor) {
		votingOpened.Removed = room.recentlyRemoved(at.AsTime()) // members who were expelled shortly before
		if admitsLatecomers(s.Charter) {
			votingOpened.RoomAsOf = room.AsOf // the log sequence at which the attendance was read
		}
	}

	anonymousVoters := Unnamed(votingOpened.Unnamed) // placeholders for people whom minutes count without names
	electors, defaultRuleEvent, err := s.prepareOpening(c.Electors, anonymousVoters, actor, room, at.AsTime())
	if err != nil {
		return nil, err
	}

	votingOpened.Electors = electors
	rule, payloads := s.Charter.GetRule(), []proto.Message{votingOpened}
	if defaultRuleEvent != nil { // the charter has no rule, so the group's default rule applies
		rule, payloads = defaultRuleEvent.Rule, []proto.Message{defaultRuleEvent, votingOpened}
	}

	if c.Blind { // the ballots will carry anonymous tokens instead of voter ids
		if err := checkBlind(s.Charter, rule); err != nil {
			return nil, err
		}
	}
	if requiresSecretBallotBox(s.Charter) {
		if err := checkVotersStayAnonymous(s.Charter, rule, votingOpened.Electors); err != nil {
			return nil, err
		}
		hasTokenKey := box.GetPaperKey() != nil   // PaperKey signs the anonymous voting tokens ("ballot papers")
		if box == nil || hasTokenKey != c.Blind { // only a blind vote has a key for signing tokens
			return nil, decider.Refuse("decision/box-missing")
		}
		votingOpened.Box = box
	}

	// Sources are the questionnaires and focus groups before the vote. A live vote gets them from its agenda item.
	if c.Sources != nil && !isLive(actor) {
		payloads = append(payloads, c.Sources)
	}

	return decider.Events(at, payloads...), nil
}

// prepareOpening returns the validated electorate with which the vote opens. If the decision has no voting rule of its
// own and the group's default ("standing") rule is usable, it also returns the event that applies the default rule.
// unnamed holds the anonymous voters of imported minutes, and room holds the meeting's attendance.
func (s *State) prepareOpening(
	requested, unnamed []*eventv1.Elector, actor *eventv1.Actor, room Room, at time.Time,
) ([]*eventv1.Elector, *eventv1.StandingRuleApplied, error) {
	electors, err := s.buildElectorate(requested, unnamed, actor, room, at)
	if err != nil {
		return nil, nil, err
	}

	followsAttendance := isLive(actor) && admitsLatecomers(s.Charter) // not an import, and whoever arrives may vote
	defaultRule := room.defaultRuleAt(at)
	defaultRuleEvent, err := s.newDefaultRuleEvent(defaultRule, slices.Concat(electors, unnamed), room.Chair)
	if err != nil && followsAttendance { // imported votes and fixed electorates open without a rule instead
		return nil, nil, err
	}

	hasElectorList := len(requested) > 0 || len(s.Planned) > 0
	if defaultRuleEvent != nil && followsAttendance && !hasElectorList {
		// Default voting rights (Standing) depend on the rule, which was not known when the electorate was built.
		charter := &eventv1.Charter{Rule: defaultRuleEvent.Rule, Electorate: s.Charter.Electorate}
		for _, elector := range electors {
			elector.Standing = defaultVotingRight(charter, elector.Constituency)
		}
	}

	return electors, defaultRuleEvent, nil
}

// PreviewVote returns the rule and the electorate that would apply if voting opened now under the given terms
// (charter), with the meeting's attendance (room). The terms must admit latecomers, that is, let everyone present or
// the whole group vote. The rule is nil if the charter has none and the group has no default rule.
func PreviewVote(charter *eventv1.Charter, room Room, at time.Time) (*eventv1.Rule, []*eventv1.Elector, error) {
	if !admitsLatecomers(charter) {
		return nil, nil, decider.Refuse("command/malformed")
	}

	preview := &State{Phase: Posed, Charter: charter, Stated: charter} // not opened yet; Stated: the terms as written
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	var noListedVoters, noAnonymousVoters []*eventv1.Elector // the voters come from the attendance and membership
	electors, defaultRuleEvent, err := preview.prepareOpening(noListedVoters, noAnonymousVoters, facilitator, room, at)

	return cmp.Or(defaultRuleEvent.GetRule(), charter.Rule), electors, err
}

// buildElectorate returns the validated electorate with which the vote opens. It starts from the requested electors, or
// from the planned ones if none are requested. If the vote takes place now (isLive), rather than being imported, it
// adjusts the list to the meeting's current attendance and membership (room).
func (s *State) buildElectorate(
	requested, unnamed []*eventv1.Elector, actor *eventv1.Actor, room Room, at time.Time,
) ([]*eventv1.Elector, error) {
	if len(requested) == 0 {
		requested = s.Planned
	}

	proposedElectors := s.keepSelfEnteredProxies(s.Charter, requested, actor) // members' own proxies must stay
	proposedElectors = mergeElectors(proposedElectors, room)
	if isLive(actor) && admitsLatecomers(s.Charter) {
		proposedElectors = s.openingElectorate(proposedElectors, room)
	} else if isLive(actor) {
		proposedElectors = withoutUnusableProxies(room.withoutFormer(proposedElectors), &room)
	}
	if len(proposedElectors) == 0 { // imported minutes may have only unnamed voters
		return nil, checkRuleAchievable(s.Charter.GetRule(), unnamed)
	}

	const beforeVote = false // this is the final check at the opening, not the early check of a planned vote
	electors, err := validatedElectors(s.Charter, proposedElectors, unnamed, room.Roll, beforeVote)
	if err != nil {
		return nil, err
	}

	return electors, s.recordWhoEnteredProxies(electors, actor, at)
}

// foldOpening marks the vote as open, stores its electorate, and notes whether the quorum is met at this moment.
func (s *State) foldOpening(e *eventv1.VotingOpened, f decider.Fact) {
	s.Phase, s.OpenedAt, s.OpenedSeq = Open, f.Event.OccurredAt.AsTime(), f.Seq
	s.sessionSeqAtOpening = e.RoomAsOf                   // the log sequence at which the attendance was read
	s.Box = e.Box                                        // the ballot box of a secret vote, or nil
	s.SmallCells = disclosure.ThresholdsOf(e.SmallCells) // privacy thresholds for small counts of people
	s.isImported = isImport(f.Actor)
	s.heldInTavolo = s.heldInTavolo || isLive(f.Actor)
	if len(e.Removed) > 0 { // recently expelled members; a correction omits this list, so keep the old one
		s.RemovedMembers = e.Removed
	}
	if e.ClosesAt != nil {
		s.ClosesAt = e.ClosesAt.AsTime()
	}
	if s.usesConsentRule() {
		s.Round, s.ConsentRound = eventv1.Round_ROUND_CONSENT, 1
	}

	// Clone the slice: presence changes replace its elements, and the logged event must not change.
	s.Electors, s.AtOpening, s.unnamedElectors = slices.Clone(e.Electors), e.Electors, Unnamed(e.Unnamed)
	s.electorIndex = indexElectors(s.Electors)
	s.ShortAtOpening = requiresAttendance(s.Charter.GetRule()) && !s.Poll().hasEnoughPresent() // short of the quorum
}

// isPastDeadline reports whether the vote has a deadline and t is after it.
func (s *State) isPastDeadline(t time.Time) bool { return !s.ClosesAt.IsZero() && t.After(s.ClosesAt) }

// isLive reports whether the actor is a person or service using Tavolo, not an import of minutes or an unknown actor.
func isLive(actor *eventv1.Actor) bool {
	return actor.GetCapacity() != eventv1.Capacity_CAPACITY_UNSPECIFIED && !isImport(actor)
}

// isImport reports whether the actor is an import of minutes.
func isImport(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
}

// isTimerService reports whether the actor is the clerk, the service that sends commands when deadlines expire.
func isTimerService(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK
}

// isParticipantOrFacilitator reports whether the actor is a person in the group, as opposed to an import or a service.
func isParticipantOrFacilitator(actor *eventv1.Actor) bool {
	return isOrdinaryParticipant(actor) || actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR
}

// isOrdinaryParticipant reports whether the actor is a participant without a facilitator's rights.
func isOrdinaryParticipant(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT
}

// notePresence handles the NotePresence command, which manually marks a participant as present or absent in an open
// vote. A newcomer is added to the electorate if the terms of the vote (the charter) admit latecomers.
func notePresence(s *State, c *commandv1.NotePresence, roster Roll) (proto.Message, error) {
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.electorByID(c.Participant) != nil:
		return &eventv1.PresenceNoted{Participant: c.Participant, Present: c.Present}, nil
	case c.Present && admitsLatecomers(s.Charter):
		if elector := s.newElector(c.Participant, c.Present, roster); elector != nil {
			return &eventv1.ElectorJoined{Elector: elector}, nil
		}
	}

	return nil, decider.Refuse("decision/not-in-electorate", "participant", c.Participant)
}

// checkMayVote returns an error if no ballot can be cast for the participant now. inPerson is true if the participant
// casts it personally. See checkElector for the rules on absent voters.
func (s *State) checkMayVote(participant string, inPerson bool) error {
	if e := s.electorByID(participant); e != nil {
		return s.checkElector(e, inPerson)
	}
	return decider.Refuse("decision/not-in-electorate", "participant", participant)
}

// checkElector returns an error if no ballot can be cast for elector e now. Normally the elector or their proxy holder
// must be present. castsOwnBallot is true if the ballot comes from the elector, whether at the meeting or remotely.
func (s *State) checkElector(e *eventv1.Elector, castsOwnBallot bool) error {
	participant := e.Participant
	hasProxy := e.Proxy != nil
	switch {
	case !hasVotingRight(e):
		return decider.Refuse("decision/no-vote", "participant", participant)
	case e.Recused:
		return decider.Refuse("decision/recused", "participant", participant)
	case e.Present:
		return nil
	case castsOwnBallot && hasProxy: // voting in person revokes the proxy
		return nil
	case castsOwnBallot && s.room.isPresentOrMeetingOver(participant): // just arrived, or the meeting is over
		return nil
	case !hasProxy:
		return decider.Refuse("decision/absent", "participant", participant)
	case !s.HolderThere(e): // the proxy holder is absent
		return decider.Refuse("decision/proxy-holder-left", "participant", participant)
	}

	return nil
}

// canVoteInPerson reports whether elector e is eligible to cast a ballot personally now.
func (s *State) canVoteInPerson(e *eventv1.Elector) bool {
	const inPerson = true
	return s.checkElector(e, inPerson) == nil
}

// mayCastFor reports whether participant is the voter or holds the voter's proxy.
func (s *State) mayCastFor(participant, voter string) bool {
	if participant == "" {
		return false
	}
	return participant == voter || participant == s.proxyHolderOf(voter)
}

// MayVote reports whether the vote accepts a ballot of this participant now.
func (s *State) MayVote(participant string, now time.Time) bool {
	const inPerson = true
	return s.acceptsBallots() && !s.isPastDeadline(now) && s.checkMayVote(participant, inPerson) == nil
}

// acceptsBallots reports whether the vote currently accepts ballots, ignoring its deadline.
func (s *State) acceptsBallots() bool {
	countedElsewhere := s.Charter.GetSecret() && !s.hasSecretBallotBox() // secret, but held outside Tavolo
	isPaused := s.Stopped || s.Reworded                                  // meeting ended, or text amended since asking
	return s.Phase == Open && !isPaused && !countedElsewhere
}

// Awaited returns the voters who can cast a ballot but have not yet done so, in the order of the electorate. It ignores
// the deadline. It returns nil for a secret vote, because the event log does not show who has voted.
func (s *State) Awaited() []string {
	if !s.acceptsBallots() || s.hasSecretBallotBox() {
		return nil
	}

	var pendingVoters []string
	for _, e := range s.Electors {
		if _, hasBallot := s.Ballots[e.Participant]; !hasBallot && s.canVoteInPerson(e) {
			pendingVoters = append(pendingVoters, e.Participant)
		}
	}

	return pendingVoters
}

// giveAdvice handles the GiveAdvice command, which records the opinions of electors who are consulted but cannot vote.
func giveAdvice(
	s *State, c *commandv1.GiveAdvice, actor *eventv1.Actor, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	if s.Phase != Open {
		return nil, decider.Refuse("decision/not-open")
	}
	if len(c.Advice) == 0 {
		return nil, decider.Refuse("decision/no-ballot")
	}

	for _, advice := range c.Advice {
		switch e := s.electorByID(advice.Participant); {
		case e == nil:
			return nil, decider.Refuse("decision/not-in-electorate", "participant", advice.Participant)
		case e.Standing != eventv1.Standing_STANDING_CONSULTED:
			return nil, decider.Refuse("decision/not-asked", "participant", advice.Participant)
		case isOrdinaryParticipant(actor) && advice.Participant != actor.Participant:
			return nil, decider.Refuse("decision/not-your-ballot")
		}

		advice := proto.CloneOf(advice)
		if err := s.checkChoice(advice.Participant, advice.Advice, &advice.Selection); err != nil {
			return nil, err
		}
		gaveWhileSignedIn := s.Advice[advice.Participant].Signed
		if gaveWhileSignedIn && actor.GetParticipant() != advice.Participant { // only its author may replace such advice
			return nil, decider.Refuse("decision/own-advice", "participant", advice.Participant)
		}

		events = append(events, eventv1.NewEvent(at, advice))
	}

	return events, nil
}

// foldAdvice stores a consulted elector's non-binding advice in place of their previous advice. Signed records that the
// adviser sent it from their own account.
func (s *State) foldAdvice(e *eventv1.AdviceGiven, f decider.Fact) {
	if s.Advice == nil {
		s.Advice = map[string]Ballot{}
	}
	adviserSignedIn := isParticipantOrFacilitator(f.Actor) && f.Actor.GetParticipant() == e.Participant
	s.Advice[e.Participant] = Ballot{Choice: e.Advice, Selection: e.Selection, Seq: f.Seq, Signed: adviserSignedIn}
}

// hasDeclaredConsensus reports whether someone claimed, without a vote, that the group agrees on an outcome (Claimed).
func (s *State) hasDeclaredConsensus() bool { return s.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED }

// claimConsensus handles the ClaimConsensus command, which declares the outcome of a yes/no question to be the group's
// consensus, without ballots.
func claimConsensus(s *State, c *commandv1.ClaimConsensus) (proto.Message, error) {
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case len(s.Options) > 0:
		return nil, decider.Refuse("decision/options-need-ballots")
	case s.hasSecretBallotBox():
		return nil, decider.Refuse("decision/counted-here")
	case c.Outcome != eventv1.Outcome_OUTCOME_ADOPTED && c.Outcome != eventv1.Outcome_OUTCOME_REJECTED:
		return nil, decider.Refuse("decision/claim-without-outcome")
	}

	return &eventv1.ConsensusClaimed{Outcome: c.Outcome}, nil
}

// reportTally handles the ReportTally command, which records the totals of a vote that was counted outside Tavolo.
func reportTally(s *State, c *commandv1.ReportTally) (proto.Message, error) {
	isSecret := s.Charter.GetSecret()
	isImportWithoutBallots := s.isImported && len(s.Ballots) == 0 // the only non-secret vote that may have just totals
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.hasSecretBallotBox(): // Tavolo counts these ballots itself
		return nil, decider.Refuse("decision/counted-here")
	case len(s.Options) > 0 && !s.isImportedSecretVote():
		return nil, decider.Refuse("decision/options-need-ballots")
	case !isSecret && !isImportWithoutBallots:
		return nil, decider.Refuse("decision/ballots-are-open")
	case !isSecret && needsIndividualVotes(s.Charter.GetRule()):
		return nil, decider.Refuse("decision/totals-need-no-names")
	case s.Secret != nil: // totals were already reported
		return nil, decider.Refuse("decision/already-counted")
	}

	tally := &eventv1.TallyReported{Total: &eventv1.Tally{}}
	proto.Merge(tally, c.Tally)

	return tally, s.checkTally(tally)
}

// isImportedSecretVote reports whether this is a secret vote from imported minutes. Tavolo never had its ballots.
func (s *State) isImportedSecretVote() bool { return s.isImported && s.Charter.GetSecret() }

// checkTally validates vote totals that were counted outside Tavolo. The totals must not exceed the voting weight of
// the people who took part. Each constituency that the rule counts separately needs a subtotal.
func (s *State) checkTally(tally *eventv1.TallyReported) error {
	totalWeight, weightByConstituency := uint64(0), map[string]uint64{}
	seen := map[string]bool{}
	for _, id := range tally.TookPart {
		const inPerson = false
		if err := s.checkMayVote(id, inPerson); err != nil {
			return err
		}
		if seen[id] {
			return decider.Refuse("decision/elector-twice", "participant", id)
		}
		seen[id] = true
		elector := s.electorByID(id)
		totalWeight += elector.Weight
		weightByConstituency[elector.Constituency] += elector.Weight
	}

	if len(tally.TookPart) == 0 && tallyWeight(tally.Total) > 0 { // imported minutes may not list who voted
		totalWeight, weightByConstituency = s.Poll().presentWeight()
	}

	if !fitsWeight(tally.Total, totalWeight) {
		return decider.Refuse("decision/more-ballots-than-voters")
	}
	for code, subtotal := range tally.ByConstituency {
		if !fitsWeight(subtotal, weightByConstituency[code]) {
			return decider.Refuse("decision/more-ballots-than-voters", "constituency", code)
		}
	}

	for _, constituencyRule := range s.Charter.GetRule().GetConstituencies() {
		for _, code := range constituencyRule.Of { // the constituencies that need a subtotal
			if tally.ByConstituency[code] == nil && weightByConstituency[code] > 0 {
				return decider.Refuse("decision/tally-of-constituency-missing", "constituency", code)
			}
		}
	}

	if !subtotalsMatchTotal(tally, weightByConstituency) {
		return decider.Refuse("decision/tally-parts-differ")
	}

	return nil
}

// subtotalsMatchTotal reports whether the subtotals per constituency are consistent with the total. If every
// constituency that voted has a subtotal, they must add up to the total. Otherwise they must not exceed it.
func subtotalsMatchTotal(t *eventv1.TallyReported, weightByConstituency map[string]uint64) bool {
	if len(t.ByConstituency) == 0 {
		return true
	}

	hasAllSubtotals := true
	for code := range weightByConstituency {
		hasAllSubtotals = hasAllSubtotals && t.ByConstituency[code] != nil
	}

	sum := Tally{}
	for _, subtotal := range t.ByConstituency {
		sum.For += subtotal.For
		sum.Against += subtotal.Against
		sum.Abstain += subtotal.Abstain
	}

	total := Tally{For: t.Total.For, Against: t.Total.Against, Abstain: t.Total.Abstain}
	if hasAllSubtotals {
		return sum == total
	}

	return sum.For <= total.For && sum.Against <= total.Against && sum.Abstain <= total.Abstain
}

// fitsWeight reports whether the votes for, against and abstaining add up to at most weight. It avoids overflow.
func fitsWeight(t *eventv1.Tally, weight uint64) bool {
	return t.For <= weight && t.Against <= weight-t.For && t.Abstain <= weight-t.For-t.Against
}

// closeVoting handles the CloseVoting command, which ends a vote and records its result. For a secret vote held in
// Tavolo, secretBallots holds the anonymized ballots. If the proposal is adopted, closeVoting also records the due date
// of the implementation.
func closeVoting(
	s *State, c *commandv1.CloseVoting, secretBallots *commandv1.Drawn, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	switch {
	case s.Phase == Closed:
		return nil, nil // closing twice is valid: the deadline timer and the facilitator may both close the vote
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.Reworded: // the text was amended, so everyone must vote again first
		return nil, decider.Refuse("decision/amended-since-asked")
	}

	// The command lacks the ballots of this secret vote. The error decision/box-closed tells the command bus to send
	// the command again through the ballots service, which attaches them.
	if s.hasSecretBallotBox() && secretBallots.GetBox() != s.Box.Id {
		if err := s.checkBlindClose(actor); err != nil { // anonymous voting tokens may still be being issued
			return nil, err
		}
		return nil, decider.Refuse("decision/box-closed")
	}

	importedOutcome := eventv1.Outcome_OUTCOME_UNSPECIFIED
	if s.isImported { // only imported minutes may supply the outcome themselves
		importedOutcome = c.GetStated() // the outcome stated in the minutes
	}

	var result Result
	var presenceEvents []*eventv1.Event
	var publicResult *eventv1.BoxOpened // what may be published after a secret vote's ballot box is opened
	switch {
	case s.hasSecretBallotBox():
		presenceEvents, result, publicResult = s.countSecretBallots(secretBallots, at)
	case len(s.Options) > 0 && s.isImportedSecretVote():
		var err error
		if result, err = s.importedOptionResult(c); err != nil {
			return nil, err
		}
	default:
		result = s.outcome(importedOutcome)
	}

	votingClosed := result.closedEvent(importedOutcome)
	votingClosed.ByDeadline = isTimerService(actor)
	votingClosed.Box = publicResult

	// Telling is the level of detail that a secret vote discloses. Omit totals that would reveal individual votes.
	if publicResult != nil && publicResult.Telling != eventv1.Telling_TELLING_TOTALS {
		votingClosed.Tally = nil
	}

	events := append(presenceEvents, eventv1.NewEvent(at, votingClosed))
	if result.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
		events = append(events, s.implementationDueEvents(at)...)
	}

	return events, nil
}

// foldClose stores the result of the vote.
func (s *State) foldClose(e *eventv1.VotingClosed, f decider.Fact) {
	if e.Lot != nil { // after a tie, VotingClosed is emitted again with the result of the random draw (Lot)
		s.foldYesNoTieBreak(e, f.Seq)
		return
	}

	s.Phase, s.ClosedAt, s.ClosedSeq, s.Stopped = Closed, f.Event.OccurredAt.AsTime(), f.Seq, false
	s.Outcome, s.OutcomeReason, s.Tally = e.Outcome, e.Reason, s.withUnknownAbstentions(e.Tally)
	s.StatedOutcome, s.Winners, s.Tied = e.Stated, e.Winners, e.Tied // Stated: the outcome in imported minutes
	if e.Box != nil {                                                // Box: result of a secret vote counted by Tavolo
		s.foldSecretResult(e, f)
	} else if len(s.Options) > 0 && s.Charter.GetSecret() { // a secret vote that was counted elsewhere
		reportedTotals := s.Secret // Secret holds the totals that were reported in place of the ballots
		ballotCount := len(reportedTotals.GetTookPart())
		s.secretOptionResult = s.resultFromOptionTotals(reportedTotals.GetOptions(), e, ballotCount)
	}

	s.finishCorrection()
}

// outcome returns the result of the vote. Normally this is the result of counting the ballots. Imported minutes may
// lack the rule or the ballots. The outcome stated in the minutes (importedOutcome) is then used, or else a consensus
// that was declared without ballots (s.Claimed).
func (s *State) outcome(importedOutcome eventv1.Outcome) Result {
	result := s.count()
	if s.isPostponed() {
		return result
	}

	totals := s.Secret // Secret holds the totals of any vote whose individual ballots are unknown
	noRule := s.Charter.GetRule() == nil
	isUnanswered := result.Reason == eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
	noBallots := isUnanswered && len(s.Ballots) == 0 && totals == nil
	// Imported minutes may list who voted (TookPart) without giving any numbers.
	hasVotersButNoTally := s.isImported && len(totals.GetTookPart()) > 0 && tallyWeight(totals.Total) == 0
	cannotComputeOutcome := noRule || noBallots || hasVotersButNoTally
	if cannotComputeOutcome && importedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		result.Outcome, result.Reason = importedOutcome, eventv1.OutcomeReason_OUTCOME_REASON_STATED
		return result
	}

	if s.isImported && noRule { // the minutes give no outcome either, so a consensus or an unopposed vote decides
		switch {
		case s.hasDeclaredConsensus():
			result.Outcome, result.Reason = s.Claimed, eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
		case result.Tally.For > 0 && result.Tally.Against == 0:
			result.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		case result.Tally.Against > 0 && result.Tally.For == 0:
			result.Outcome = eventv1.Outcome_OUTCOME_REJECTED
		}
	}

	return result
}

// count computes the outcome of the votes recorded so far.
func (s *State) count() Result {
	poll := s.Poll()
	var result Result
	switch {
	case len(s.Options) > 0:
		result = s.optionOutcome(poll)
	case s.Secret != nil: // Secret holds totals that were reported in place of ballots
		result = poll.OutcomeOfTotals(s.Secret)
	default:
		choiceOf := func(i int) eventv1.Choice { return s.Choice(poll.Voters[i].Participant) }
		result = poll.Outcome(choiceOf)
		// If the ballots give no decision, fall back on a declared consensus (Claimed). This needs a rule and a quorum.
		useDeclaredConsensus := s.hasDeclaredConsensus() && s.Charter.GetRule() != nil && poll.quorate
		if useDeclaredConsensus && result.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION {
			result.Outcome, result.Reason = s.Claimed, eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
		}
	}

	if s.isPostponed() {
		result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_NO_DECISION, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
		if result.Among != nil { // Among holds the winning and tied options; clear them
			result.Among = &Among{}
		}
	}

	return result
}
