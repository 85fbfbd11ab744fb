package decision

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An agreement and an outside decision have no ballots (docs/rules/agreements.md). One command records either with the
// events of a vote, so that everything after the close is the same for all decisions.

// The values of Summary.Way. A vote has none.
const (
	WayAgreement = "agreement"
	WayElsewhere = "elsewhere"
)

// IsAgreement reports whether those present were asked for objections, and had none.
func (s *State) IsAgreement() bool {
	return s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_AGREEMENT
}

// IsOutside reports whether someone outside the group decided.
func (s *State) IsOutside() bool {
	return s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_ELSEWHERE
}

// WithoutVote reports whether a rule is that of an agreement or of an outside decision.
func WithoutVote(r *eventv1.Rule) bool {
	return r.GetMethod() == eventv1.Method_METHOD_AGREEMENT || r.GetMethod() == eventv1.Method_METHOD_ELSEWHERE
}

func (s *State) way() string {
	switch {
	case s.IsAgreement():
		return WayAgreement
	case s.IsOutside():
		return WayElsewhere
	}
	return ""
}

// wordingCommand is a command that records a whole outcome.
type wordingCommand interface {
	GetDecision() string
	GetItem() string
	GetWording() *commandv1.Text
	GetReplace() bool
	GetInPlaceOf() string
	GetCorrects() bool
	GetPassages() *eventv1.ChosenPassages
}

// outcomeCommand is what RecordAgreement and RecordOutsideDecision have in common.
type outcomeCommand interface {
	wordingCommand
	GetPresent() []string
	GetWithoutSay() []string
}

func recordAgreement(
	s *State, c *commandv1.RecordAgreement, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	usual := cmp.Or(room.defaultRuleAt(at.AsTime()), &StandingRule{})
	lastWord := cmp.Or(c.LastWord, usual.LastWord)
	if (hasText(c.OtherBody) || c.OpenQuestion) && c.LastWord != eventv1.LastWord_LAST_WORD_GROUP {
		lastWord = eventv1.LastWord_LAST_WORD_ADVICE
	}
	if lastWord == eventv1.LastWord_LAST_WORD_UNSPECIFIED || lastWord == eventv1.LastWord_LAST_WORD_DEPENDS {
		return nil, decider.Refuse("decision/last-word-missing")
	}

	charter := &eventv1.Charter{
		Rule:        &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: usual.Rule.GetQuorum()},
		Electorate:  usualElectorate(usual.Rule),
		Implementer: c.Implementer, Due: c.Due, Confirmer: c.Confirmer, ConfirmWithinDays: c.ConfirmWithinDays,
		ToOtherBody: hasText(c.OtherBody), OpenQuestion: c.OpenQuestion, Matter: c.Matter,
	}
	setLastWord(charter, lastWord)
	CompleteLastWord(charter)
	dropMatterOfOtherBody(charter)
	room.addressToManagement(charter)

	if c.Hands != nil || c.VoteWithoutTotals {
		return s.recordShowOfHands(c, charter, actor, room, at)
	}

	electors, err := electorsPresent(charter, c, room, at.AsTime())
	if err != nil {
		return nil, err
	}
	if err := checkAgreementQuorum(NewPoll(usual.Rule, electors)); err != nil {
		return nil, err
	}

	return s.recordOutcome(c, charter, c.OtherBody, electors, actor, room, at)
}

func recordOutsideDecision(
	s *State, c *commandv1.RecordOutsideDecision, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	electorate := &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	switch c.Hearing {
	case commandv1.Hearing_HEARING_HEARD_FIRST:
		electorate.Standing = eventv1.Standing_STANDING_CONSULTED
	case commandv1.Hearing_HEARING_ONLY_TOLD:
		electorate.Standing = eventv1.Standing_STANDING_INFORMED
	default:
		return nil, decider.Refuse("decision/hearing-missing")
	}

	charter := &eventv1.Charter{
		Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_ELSEWHERE, ByManagement: c.ByManagement},
		Electorate: electorate, Followed: c.Followed, Matter: c.Matter,
	}
	electors, err := electorsPresent(charter, c, room, at.AsTime())
	if err != nil {
		return nil, err
	}

	return s.recordOutcome(c, charter, nil, electors, actor, room, at)
}

// setLastWord leaves the charter as it is for a last word that is not definite.
func setLastWord(charter *eventv1.Charter, lastWord eventv1.LastWord) {
	switch lastWord {
	case eventv1.LastWord_LAST_WORD_GROUP:
		charter.Ratification = eventv1.Ratification_RATIFICATION_NONE
	case eventv1.LastWord_LAST_WORD_MANAGEMENT:
		charter.Ratification = eventv1.Ratification_RATIFICATION_MERIT
	case eventv1.LastWord_LAST_WORD_ADVICE:
		charter.OnlyAdvises = true
	}
}

// statesLastWord does not trust RATIFICATION_NONE in minutes files, where it is also the default of an omitted key.
func (s *State) statesLastWord() bool {
	if s.WrittenCharter().GetRatification() == eventv1.Ratification_RATIFICATION_NONE && !s.statedByImport {
		return true
	}
	return NeedsConfirmation(s.WrittenCharter()) || s.WrittenCharter().GetOnlyAdvises() ||
		s.WrittenCharter().GetPrecommittedBy() != ""
}

func electorsPresent(charter *eventv1.Charter, c outcomeCommand, room Room, at time.Time) ([]*eventv1.Elector, error) {
	if err := checkEnrolled(room.Roll, c.GetWithoutSay()...); err != nil {
		return nil, err
	}
	room, err := room.withPresent(c.GetPresent(), at)
	if err != nil {
		return nil, err
	}

	electors := (&State{Charter: charter}).openingElectorate(nil, room)
	for _, guest := range c.GetWithoutSay() {
		if elector := findElector(electors, room.canonicalID(guest)); elector != nil {
			elector.Standing = eventv1.Standing_STANDING_INFORMED
		}
	}

	isPresentMember := func(e *eventv1.Elector) bool {
		return e.Present && e.Standing == defaultVotingRight(charter, CountedSide(e))
	}
	if !slices.ContainsFunc(electors, isPresentMember) {
		return nil, decider.Refuse("decision/nobody-present")
	}

	return electors, nil
}

// withPresent returns the room with exactly these people in it or, if there are none, as it was at the given time.
func (r Room) withPresent(present []string, at time.Time) (Room, error) {
	named := map[string]bool{}
	for _, participant := range present {
		named[r.canonicalID(participant)] = true
	}

	attended := map[string]bool{}
	r.Seats = slices.Clone(r.Seats)
	for i, seat := range r.Seats {
		participant := r.canonicalID(seat.Participant)
		attended[participant] = true
		if len(present) > 0 {
			r.Seats[i].Here = named[participant]
		} else {
			r.Seats[i].Here = seat.wasHereAt(at)
		}
	}

	for _, participant := range present {
		if !attended[r.canonicalID(participant)] {
			return r, decider.Refuse("decision/not-in-the-room", "participant", participant)
		}
	}

	return r, nil
}

// PeopleNeeded returns how many people must be present for an outcome under the group's usual rule at the given time. It
// returns 0 if the rule has no quorum, or one that a single number of people cannot express.
func (r *Room) PeopleNeeded(at time.Time) int {
	rule := cmp.Or(r.defaultRuleAt(at), &StandingRule{}).Rule
	quorum := rule.GetQuorum()
	isBySide := len(quorum.GetConstituencies()) > 0 || slices.ContainsFunc(rule.GetConstituencies(), hasMinimum)
	if quorum == nil || quorum.ByWeight || isBySide {
		return 0
	}

	outcome := &State{Charter: &eventv1.Charter{Rule: rule, Electorate: usualElectorate(rule)}}
	return NewPoll(rule, outcome.openingElectorate(nil, *r)).quorumNeeded()
}

func checkAgreementQuorum(poll *Poll) error {
	if needed, present := poll.quorumNeeded(), poll.attendance(); present < needed {
		return decider.Refuse("decision/agreement-without-quorum",
			"needs", strconv.Itoa(needed), "there_are", strconv.Itoa(present))
	}
	if !poll.quorate {
		return decider.Refuse("decision/agreement-without-side-quorum")
	}
	return nil
}

// beginOutcome returns the facts that pose an outcome's question with its terms, after taking back what it replaces.
func (s *State) beginOutcome(
	c wordingCommand, charter *eventv1.Charter, otherBody *commandv1.Text, room Room, at time.Time,
) ([]proto.Message, error) {
	if !hasText(c.GetWording()) {
		return nil, decider.Refuse("decision/wording-missing")
	}
	if err := checkCharterTerms(charter, room.Roll, at); err != nil {
		return nil, err
	}

	var facts []proto.Message
	if s.exists() {
		if !c.GetReplace() {
			return nil, decider.Refuse("decision/outcome-exists")
		}
		takenBack, err := takeBackOutcome(s, c.GetDecision())
		if err != nil {
			return nil, err
		}
		facts = append(facts, takenBack)
	}

	return append(facts,
		&eventv1.DecisionPosed{Item: c.GetItem(), Question: c.GetWording().GetSealed(), Passages: c.GetPassages()},
		&eventv1.CharterWritten{Charter: charter, Ratifier: otherBody.GetSealed()},
	), nil
}

// openOutcome returns the facts of beginOutcome, and the opening that follows them.
func (s *State) openOutcome(
	c outcomeCommand, charter *eventv1.Charter, otherBody *commandv1.Text, electors []*eventv1.Elector,
	actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]proto.Message, *eventv1.VotingOpened, error) {
	facts, err := s.beginOutcome(c, charter, otherBody, room, at.AsTime())
	if err != nil {
		return nil, nil, err
	}

	opened := &eventv1.VotingOpened{Electors: electors, SmallCells: room.SmallCells.Numbers(), ByShownSides: room.marksHidden}
	if isLive(actor) {
		opened.RoomAsOf, opened.Removed = room.AsOf, room.recentlyRemoved(at.AsTime())
	}
	room.stateOrigin(opened)
	return append(facts, room.earlierMerges()...), opened, nil
}

func (s *State) recordOutcome(
	c outcomeCommand, charter *eventv1.Charter, otherBody *commandv1.Text, electors []*eventv1.Elector,
	actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	facts, opened, err := s.openOutcome(c, charter, otherBody, electors, actor, room, at)
	if err != nil {
		return nil, err
	}
	facts = append(facts, opened, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED})

	return append(decider.Events(at, facts...), (&State{Charter: charter}).implementationDueEvents(at)...), nil
}

// RemoveAbsent returns the facts that take people who were not at the meeting out of a decision without a vote. It
// refuses if the others could not have agreed alone.
func (s *State) RemoveAbsent(
	wasAbsent func(participant string) bool, actor *eventv1.Actor, room Room,
) (facts []proto.Message, err error) {
	if s.Phase != Closed || !WithoutVote(s.Charter.GetRule()) {
		return nil, nil
	}

	corrected := *s
	corrected.Electors = slices.Clone(s.Electors)
	for i, elector := range s.Electors {
		if elector.Present && wasAbsent(elector.Participant) {
			corrected.Electors[i] = proto.CloneOf(elector)
			corrected.Electors[i].Present = false
			facts = append(facts, &eventv1.PresenceNoted{Participant: elector.Participant})
		}
	}

	if len(facts) > 0 && room.isLedBy(actor) && s.countsAllSides() { // the next refusal would tell her a side
		return nil, decider.Refuse("decision/hands-count-sides")
	}
	if s.IsAgreement() && corrected.resultWithoutVote(corrected.Poll()).Outcome != s.resultWithoutVote(s.Poll()).Outcome {
		return nil, decider.Refuse("decision/agreement-needs-them")
	}
	return facts, nil
}

// takeBackOutcome refuses to undo what others have already relied on. A facilitator can still strike it with a reason.
// What the meeting itself wrote down about the outcome, such as an answer on the spot, goes with it.
func takeBackOutcome(s *State, id string) (proto.Message, error) {
	_, sessionID, _ := Split(id)
	isReliedOn := func(a Act) bool {
		isMeetingsOwn := a.FromTasks || a.InSession != "" && a.InSession == sessionID
		return reliesOnOutcome(a) && !isMeetingsOwn
	}

	isFixed := !s.IsRecordedWhole() && s.Phase != Asked || s.isImported || s.Corrections > 0 || s.AnswersCounted != nil ||
		len(s.CorrectedBallots) > 0 || slices.ContainsFunc(s.Acts, isReliedOn)
	return s.strikeOutcome(&eventv1.DecisionStruck{TakenBack: true}, isFixed)
}

// strikeOutcome completes the fact that takes an outcome back, in its meeting or after it.
func (s *State) strikeOutcome(struck *eventv1.DecisionStruck, isFixed bool) (proto.Message, error) {
	switch {
	case s.Phase == Struck:
		return nil, nil
	case s.Phase == Unknown:
		return nil, decider.Refuse("decision/unknown")
	case len(s.Disputes) > 0:
		return nil, decider.Refuse("decision/contested")
	case isFixed || len(s.Inquiries) > 0:
		return nil, decider.Refuse("decision/outcome-fixed")
	}

	struck.DestroyedKeys = s.answerKeys()
	return struck, nil
}

func checkRuleWithoutVote(r *eventv1.Rule) error {
	allowed := &eventv1.Rule{Method: r.Method, ByManagement: r.ByManagement}
	if r.Method == eventv1.Method_METHOD_AGREEMENT {
		allowed = &eventv1.Rule{Method: r.Method, Quorum: r.Quorum, SecondCall: r.SecondCall}
	}
	if !WithoutVote(r) || !proto.Equal(r, allowed) {
		return decider.Refuse("decision/not-a-vote")
	}
	return nil
}

// resultWithoutVote gives imported minutes their outcome. They can record an agreement that missed its quorum, and one
// to reject a proposal.
func (s *State) resultWithoutVote(poll *Poll) Result {
	result := Result{Outcome: eventv1.Outcome_OUTCOME_NO_DECISION}
	switch {
	case !poll.quorate:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM
	case s.IsAgreement() && !slices.ContainsFunc(poll.Voters, func(v Voter) bool { return v.Here }):
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
	default:
		result.Outcome = cmp.Or(s.DeclaredConsensus(), eventv1.Outcome_OUTCOME_ADOPTED)
	}
	return result
}
