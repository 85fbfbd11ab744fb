package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file opens a vote, decides who may take part in it, and records presence, advice and a declared consensus.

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
		LotHash:    s.Lot.Hash, // commits to the seed of a tie-breaking draw
		SmallCells: room.SmallCells.Numbers(), ByShownSides: room.marksHidden,
	}
	if isImport(actor) {
		if err := CheckUnnamed(c.Unnamed); err != nil {
			return nil, err
		}
		votingOpened.Unnamed = c.Unnamed
	}
	if isLive(actor) {
		votingOpened.Removed = room.recentlyRemoved(at.AsTime())
		if admitsLatecomers(s.Charter) {
			votingOpened.RoomAsOf = room.AsOf
		}
	}

	anonymousVoters := Unnamed(votingOpened.Unnamed)
	electors, defaultRuleEvent, err := s.prepareOpening(c.Electors, anonymousVoters, actor, room, at.AsTime())
	if err != nil {
		return nil, err
	}

	votingOpened.Electors = electors
	rule, payloads := s.Charter.GetRule(), []proto.Message{votingOpened}
	if defaultRuleEvent != nil {
		rule, payloads = defaultRuleEvent.Rule, []proto.Message{defaultRuleEvent, votingOpened}
	}

	if c.Blind {
		if err := checkBlind(s.Charter, rule); err != nil {
			return nil, err
		}
	}
	if err := checkVotersStayAnonymous(s.Charter, rule, votingOpened.Electors); err != nil {
		return nil, err
	}
	if s.isOnSlips() && c.ClosesAt != nil { // the clerk could not close it
		return nil, decider.Refuse("decision/slips-with-deadline")
	}
	if requiresSecretBallotBox(s.Charter) {
		hasTokenKey := box.GetPaperKey() != nil
		if box == nil || hasTokenKey != c.Blind {
			return nil, decider.Refuse("decision/box-missing")
		}
		votingOpened.Box = box
	}

	// A live vote gets its sources from its agenda item.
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

	followsAttendance := isLive(actor) && admitsLatecomers(s.Charter)
	defaultRule := room.defaultRuleAt(at).forVotes()
	defaultRuleEvent, err := s.newDefaultRuleEvent(defaultRule, slices.Concat(electors, unnamed), room.Chair)
	if err != nil && followsAttendance { // imported votes and fixed electorates open without a rule instead
		return nil, nil, err
	}

	if defaultRuleEvent.GetLastWord() == eventv1.LastWord_LAST_WORD_ADVICE {
		defaultRuleEvent.AwaitsAnswer = isLive(actor)
	}

	hasElectorList := len(requested) > 0 || len(s.Planned) > 0
	if defaultRuleEvent != nil && followsAttendance && !hasElectorList {
		// Default voting rights depend on the rule, which was not known when the electorate was built.
		charter := &eventv1.Charter{Rule: defaultRuleEvent.Rule, Electorate: s.Charter.Electorate}
		for _, elector := range electors {
			elector.Standing = defaultVotingRight(charter, CountedSide(elector))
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

	preview := &State{Phase: Posed, Charter: charter, Stated: charter}
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	var noListedVoters, noAnonymousVoters []*eventv1.Elector
	electors, defaultRuleEvent, err := preview.prepareOpening(noListedVoters, noAnonymousVoters, facilitator, room.byShownSides(), at)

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

	proposedElectors := s.keepSelfEnteredProxies(s.Charter, requested, actor)
	proposedElectors = mergeElectors(proposedElectors, room)
	if isLive(actor) {
		proposedElectors = s.withSidesShownNow(proposedElectors, room)
	}
	if isLive(actor) && admitsLatecomers(s.Charter) {
		proposedElectors = s.openingElectorate(proposedElectors, room)
	} else if isLive(actor) {
		proposedElectors = withoutUnusableProxies(room.withoutFormer(proposedElectors), &room)
	}
	if len(proposedElectors) == 0 { // imported minutes may have only unnamed voters
		return nil, checkRuleAchievable(s.Charter.GetRule(), unnamed)
	}

	roll := room.withStatedHiding(actor, proposedElectors...)
	const beforeVote = false
	electors, err := validatedElectors(s.Charter, proposedElectors, unnamed, roll, beforeVote)
	if err != nil {
		return nil, err
	}

	return electors, s.recordWhoEnteredProxies(electors, actor, at)
}

func (s *State) foldOpening(e *eventv1.VotingOpened, f decider.Fact) {
	s.Phase, s.OpenedAt, s.OpenedSeq = Open, f.Event.OccurredAt.AsTime(), f.Seq
	s.sessionSeqAtOpening = e.RoomAsOf
	s.Box, s.ByShownSides = e.Box, e.ByShownSides
	s.foldOrigin(e)
	s.SmallCells = disclosure.ThresholdsOf(e.SmallCells)
	s.isImported = isImport(f.Actor)
	s.heldInTavolo = s.heldInTavolo || isLive(f.Actor)
	s.ShowOfHands = s.ShowOfHands || e.ShowOfHands
	if !WithoutVote(s.Charter.GetRule()) { // a correction can turn an agreement into a vote
		s.AddedSides = nil
	}
	if s.IsRecordedWhole() && isLive(f.Actor) {
		s.RecordedBy = cmp.Or(s.RecordedBy, f.Actor.Participant)
	}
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
	s.ShortAtOpening = requiresAttendance(s.Charter.GetRule()) && !s.Poll().hasEnoughPresent()
}

func (s *State) isPastDeadline(t time.Time) bool { return !s.ClosesAt.IsZero() && t.After(s.ClosesAt) }

// notePresence adds a newcomer to the electorate if the charter admits latecomers.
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
	case !s.HolderThere(e):
		return decider.Refuse("decision/proxy-holder-left", "participant", participant)
	}

	return nil
}

func (s *State) canVoteInPerson(e *eventv1.Elector) bool {
	const inPerson = true
	return s.checkElector(e, inPerson) == nil
}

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

func (s *State) acceptsBallots() bool {
	countedElsewhere := s.Charter.GetSecret() && !s.hasSecretBallotBox()
	isPaused := s.Stopped || s.Reworded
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
		gaveWhileSignedIn := s.Advice[advice.Participant].SignedIn()
		if gaveWhileSignedIn && actor.GetParticipant() != advice.Participant { // only its author may replace such advice
			return nil, decider.Refuse("decision/own-advice", "participant", advice.Participant)
		}

		events = append(events, eventv1.NewEvent(at, advice))
	}

	return events, nil
}

func (s *State) foldAdvice(e *eventv1.AdviceGiven, f decider.Fact) {
	if s.Advice == nil {
		s.Advice = map[string]Ballot{}
	}
	if _, isReplacement := s.Advice[e.Participant]; isReplacement {
		s.ReplacedBallots++
	}

	adviserSignedIn := isParticipantOrFacilitator(f.Actor) && f.Actor.GetParticipant() == e.Participant
	s.Advice[e.Participant] = Ballot{
		Choice: e.Advice, Selection: e.Selection, Seq: f.Seq, Signed: adviserSignedIn, chosenAt: chosenAt(f.Event),
	}
}

func (s *State) hasDeclaredConsensus() bool {
	return s.DeclaredConsensus() != eventv1.Outcome_OUTCOME_UNSPECIFIED
}

func claimConsensus(s *State, c *commandv1.ClaimConsensus) (proto.Message, error) {
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case len(s.Options) > 0:
		return nil, decider.Refuse("decision/options-need-ballots")
	case s.hasSecretBallotBox():
		return nil, decider.Refuse("decision/counted-here")
	case s.isOnSlips():
		return nil, decider.Refuse("decision/slips-missing")
	case c.Outcome != eventv1.Outcome_OUTCOME_ADOPTED && c.Outcome != eventv1.Outcome_OUTCOME_REJECTED:
		return nil, decider.Refuse("decision/claim-without-outcome")
	}

	return &eventv1.ConsensusClaimed{Outcome: c.Outcome}, nil
}
