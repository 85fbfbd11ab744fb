package decision

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Every way to correct an outcome ends in this file, which compares the outcome before and after
// (docs/rules/corrections.md). outlasting.go has what the comparison refuses to lose.

// Comparison is the recorded result of one comparison.
type Comparison struct {
	*eventv1.OutcomeCompared
	// Fact is the event in its commit.
	Fact decider.Fact
	// LateChange is the index of the same correction in State.LateChanges, or -1.
	LateChange int
	// OnlyOfRoles is true if a file corrected the meeting or the item, and left the outcome as it was. Earlier versions
	// recorded that only if a side's role rose, so members must get no mark for it.
	OnlyOfRoles bool
}

// comparing is an outcome before and after a correction.
type comparing struct {
	was, is *State
	// heir has the steps of was. It differs from is if an outcome of another kind takes the place of was.
	heir    *State
	session string
	// isLate is true from the first close that followed the outcome.
	isLate, byFile bool
	rewords        bool
	now            time.Time
}

// Compare refuses the events of a command if they lose what must outlast a correction of the outcome was. Otherwise it
// returns them, followed by OutcomeCompared if there is anything to record. id is the full id of was, and isLate says
// whether its meeting has closed since it was recorded.
func Compare(
	was *State, id string, cmd *commandv1.Command, events []*eventv1.Event, room Room, isLate bool, now time.Time,
) ([]*eventv1.Event, error) {
	if !was.hasOutcome() || len(events) == 0 {
		return events, nil
	}
	if isLate && outcomeOf(cmd) != nil {
		events = was.keepAnswers(events)
	}

	c := comparing{was: was, isLate: isLate, byFile: cmd.GetCorrectDecision() != nil, now: now}
	c.rewords = cmd.GetCorrectDecision().GetRewords()
	_, c.session, _ = Split(id)
	if err := c.apply(cmd, events); err != nil {
		return nil, err
	}
	if cmd.GetStrikeDecision() != nil && isImport(cmd.Actor) && !c.mayFileOmit() {
		return nil, decider.Refuse("decision/missing-from-file", "decision", strings.TrimPrefix(id, c.session+":"))
	}

	found, err := c.find(room)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return events, nil
	}

	mark := cmp.Or(events[0].AfterClose, room.AfterClose)
	found.Item, found.ByAttendance = cmp.Or(c.is.Item, was.Item), cmd.GetCorrectAttendance() != nil
	if found.Change != nil {
		found.Change.At = cmp.Or(mark.GetAt(), timestamppb.New(now))
	}
	compared := eventv1.NewEvent(timestamppb.New(cmp.Or(c.is.ClosedAt, was.ClosedAt)), found)
	compared.AfterClose = mark
	return append(events, compared), nil
}

func (c *comparing) apply(cmd *commandv1.Command, events []*eventv1.Event) error {
	fold := func(s *State, events []*eventv1.Event) *State {
		for _, event := range events {
			// A commit that is not appended yet comes after all others.
			evolve(s, decider.Fact{Event: event, Actor: cmd.Actor, Seq: ^uint64(0), RecordedAt: c.now})
		}
		return s
	}
	if InPlaceOf(cmd) == "" {
		c.is = fold(c.was.Clone(), events)
		c.heir = c.is
		return nil
	}

	replaced, err := c.was.GiveWay(c.session)
	if err != nil {
		return err
	}
	c.is = fold(&State{}, events)
	if c.was.isPastVote() && c.is.IsAgreement() { // the record would say that no one was against
		return decider.Refuse("decision/not-correctable")
	}
	if c.heir = c.is; !CorrectsWording(c.was, c.is) {
		c.heir = fold(c.was.Clone(), decider.Events(timestamppb.New(c.now), replaced))
	}
	return nil
}

func (c comparing) find(room Room) (*eventv1.OutcomeCompared, error) {
	if c.is.Phase == Struck {
		return c.findRemoval(), nil
	}
	if err := c.checkNothingIsLost(); err != nil {
		return nil, err
	}

	found := &eventv1.OutcomeCompared{FirstSendings: c.firstSendings()}
	leavesAnswers := len(c.is.Answers) > 0 && !c.is.WasAgreed()
	mayBeQuestioned := leavesAnswers || (c.was.Phase == Closed && c.is.Phase == Asked && c.was.hasReaders())
	switch {
	case c.isLate:
		found.Change = c.change(room)
	case len(found.FirstSendings) == 0 && !mayBeQuestioned:
		return nil, nil
	}
	return found, nil
}

// mayFileOmit ignores answers that are not counted yet, because a refusal would tell them.
func (c comparing) mayFileOmit() bool {
	c.byFile = true
	return !c.was.isQuestioned() && c.checkNothingIsLost() == nil
}

// findRemoval reports a removal that nothing else reports, or an outcome could be taken back and recorded anew unseen.
func (c comparing) findRemoval() *eventv1.OutcomeCompared {
	if !c.isLate || !c.was.heldInTavolo || len(c.is.Removed) > len(c.was.Removed) {
		return nil
	}
	return &eventv1.OutcomeCompared{Change: &eventv1.OutcomeChange{TakenBack: true, KindBefore: c.was.kindAndAddressee()}}
}

// change returns nil for a lesser change.
func (c comparing) change(room Room) *eventv1.OutcomeChange {
	was, is := c.was, c.is
	change := &eventv1.OutcomeChange{Count: hasOtherCount(was, is, room), Wording: c.rewords && was.isFormalVote()}
	if before := was.kindAndAddressee(); before != is.kindAndAddressee() {
		change.KindBefore = before
	}

	couldHaveMatter := was.Phase == Closed && !was.Charter.GetToOtherBody()
	if before := was.Charter.GetMatter(); couldHaveMatter && before != is.Charter.GetMatter() {
		change.Matter, change.MatterBefore = true, before
	}

	if before := was.result(); before != is.result() {
		change.Result, change.OutcomeBefore = true, before
	}
	change.Result = change.Result || !slices.Equal(was.Winners, is.Winners)

	if before := was.Followed(); is.WasHeard() && before != is.Followed() {
		change.FollowedBefore = before
	}

	if proto.Equal(change, &eventv1.OutcomeChange{}) {
		return nil
	}
	return change
}

func (s *State) result() eventv1.Outcome {
	if s.Phase == Asked {
		return eventv1.Outcome_OUTCOME_ADOPTED
	}
	return s.Final()
}

// hasOtherCount is also true between a vote without totals and an agreement, which says that no one was against.
func hasOtherCount(was, is *State, room Room) bool {
	byPerson := func(s *State) *State { // an outcome in place of another names merged seats by today's id
		counted := &State{Secret: s.Secret, Claimed: s.Claimed, Ballots: map[string]Ballot{}}
		for _, elector := range s.Electors {
			if ballot, hasVoted := s.Ballots[elector.Participant]; hasVoted {
				counted.Ballots[room.canonicalID(elector.Participant)] = ballot
			}
		}
		return counted
	}

	askedTheRoom := func(s *State) bool { return s.Phase == Closed && !s.IsOutside() }
	hasOtherWay := was.heldInTavolo && askedTheRoom(was) && askedTheRoom(is) && was.way() != is.way()
	return hasOtherWay || !byPerson(was).sameVotes(byPerson(is))
}

func (s *State) kindAndAddressee() eventv1.FormerKind {
	either := func(isFirst bool, first, second eventv1.FormerKind) eventv1.FormerKind {
		if isFirst {
			return first
		}
		return second
	}

	switch kind, toOthers := s.Kind(), s.Charter.GetToOtherBody(); {
	case kind == KindDecision:
		return eventv1.FormerKind_FORMER_KIND_DECISION
	case kind == KindMemberRequest:
		return either(toOthers,
			eventv1.FormerKind_FORMER_KIND_MEMBER_REQUEST_TO_OTHERS, eventv1.FormerKind_FORMER_KIND_MEMBER_REQUEST)
	case kind == KindRequest && s.Charter.GetOpenQuestion():
		return either(toOthers, eventv1.FormerKind_FORMER_KIND_QUESTION_TO_OTHERS, eventv1.FormerKind_FORMER_KIND_QUESTION)
	case kind == KindRequest:
		return either(toOthers, eventv1.FormerKind_FORMER_KIND_REQUEST_TO_OTHERS, eventv1.FormerKind_FORMER_KIND_REQUEST)
	case s.Charter.GetRule().GetByManagement():
		return either(s.WasHeard(),
			eventv1.FormerKind_FORMER_KIND_MANAGEMENT_HEARD, eventv1.FormerKind_FORMER_KIND_MANAGEMENT_TOLD)
	}
	return either(s.WasHeard(), eventv1.FormerKind_FORMER_KIND_OTHERS_HEARD, eventv1.FormerKind_FORMER_KIND_OTHERS_TOLD)
}

func (s *State) foldComparison(e *eventv1.OutcomeCompared, f decider.Fact) {
	followsCorrection := s.MinutesSeq == f.Seq
	comparison := Comparison{OutcomeCompared: e, Fact: f, LateChange: -1, OnlyOfRoles: e.Change == nil && !followsCorrection}
	if f.Event.AfterClose != nil && e.Item != "" { // a lost step is a late change of its meeting
		comparison.LateChange = len(s.LateChanges) - 1
	}

	s.Comparisons = append(slices.Clip(s.Comparisons), comparison)
	// Not in foldCorrection, because the files that earlier versions imported must keep their figures.
	s.hasAnswersAsAgreement = s.hasAnswersAsAgreement || len(s.Answers) > 0
	if len(e.FirstSendings) > 0 {
		s.firstSendings = e.FirstSendings
	}
}
