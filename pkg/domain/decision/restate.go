package decision

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file corrects an outcome of the notebook (docs/rules/corrections.md). The commands that record an outcome record
// it again, at its own instant and in the room as it was, so that a correction gives what the right entry would have.

// restatement is what an outcome is to say after a correction.
type restatement struct {
	cmd *commandv1.Command
	// people were there for the outcome.
	people       []string
	keepsWording bool
}

// correctOutcome decides a command with the field corrects.
func (s *State) correctOutcome(cmd *commandv1.Command, room Room, now time.Time) ([]*eventv1.Event, error) {
	c := outcomeOf(cmd)
	switch {
	case !isLive(cmd.Actor), c.GetReplace(), c.GetInPlaceOf() != "", namesPeople(cmd):
		return nil, decider.Refuse("command/malformed")
	case !s.exists():
		return nil, decider.Refuse("decision/unknown")
	case !s.isOfNotebook():
		return nil, decider.Refuse("decision/not-correctable")
	}

	wanted := restatement{cmd: s.withKeptTerms(cmd), people: s.peopleThere(), keepsWording: c.GetWording() == nil}
	if wanted.cmd == nil {
		return nil, decider.Refuse("decision/wording-missing")
	}
	if s.Phase == Asked {
		wanted.people = room.peopleAt(s.ClosedAt)
	}
	return s.restate(wanted, room, now)
}

func namesPeople(cmd *commandv1.Command) bool {
	c, takesPeople := outcomeOf(cmd).(outcomeCommand)
	return takesPeople && len(c.GetPresent())+len(c.GetWithoutSay()) > 0 || cmd.GetRecordAgreement().GetSamePeopleAs() != ""
}

// CorrectPresence returns the events that say whether a person was there for an outcome, or none if the outcome says so
// already. An outcome that does not come from the notebook can only lose a person who was not at the meeting.
func (s *State) CorrectPresence(
	participant string, presence *commandv1.PresenceInOutcome, actor *eventv1.Actor, room Room, now time.Time,
) ([]*eventv1.Event, error) {
	if !s.isOfNotebook() || s.Phase != Closed {
		return nil, decider.Refuse("decision/not-correctable")
	}

	isHer := func(id string) bool { return room.canonicalID(id) == room.canonicalID(participant) }
	wanted := restatement{cmd: s.asCommand(actor), people: s.peopleThere(), keepsWording: true}
	hands := wanted.cmd.GetRecordAgreement().GetHands()
	wasThere := slices.ContainsFunc(wanted.people, isHer)

	switch {
	case !presence.Present:
		wanted.people = slices.DeleteFunc(wanted.people, isHer)
	case !wasThere && hands != nil && presence.Choice == eventv1.Choice_CHOICE_UNSPECIFIED:
		return nil, decider.Refuse("decision/ballot-without-choice", "participant", participant)
	case !wasThere:
		wanted.people = append(wanted.people, room.canonicalID(participant))
	case hands != nil && presence.Choice != eventv1.Choice_CHOICE_UNSPECIFIED: // a second seat would count in favour
		kept := wanted.people[slices.IndexFunc(wanted.people, isHer)]
		if first := room.canonicalID(participant); slices.Contains(wanted.people, first) {
			kept = first
		}
		wanted.people = slices.DeleteFunc(wanted.people, func(id string) bool { return isHer(id) && id != kept })
	}
	if hands != nil && (!presence.Present || presence.Choice != eventv1.Choice_CHOICE_UNSPECIFIED) {
		hands.Against, hands.Abstaining = slices.DeleteFunc(hands.Against, isHer), slices.DeleteFunc(hands.Abstaining, isHer)
		if presence.Present {
			raiseHand(hands, participant, presence.Choice)
		}
	}
	if !wasThere && !presence.Present {
		return nil, nil
	}

	events, err := s.restate(wanted, room, now)
	if code := decider.CodeOf(err); slices.Contains(tooFewPeople, code) && !presence.Present {
		return nil, decider.Refuse("decision/agreement-needs-them")
	}
	return events, err
}

var tooFewPeople = []string{
	"decision/nobody-present", "decision/agreement-without-quorum", "decision/agreement-without-side-quorum",
}

func raiseHand(hands *commandv1.ShowOfHands, voter string, choice eventv1.Choice) {
	switch choice {
	case eventv1.Choice_CHOICE_AGAINST:
		hands.Against = append(hands.Against, voter)
	case eventv1.Choice_CHOICE_ABSTAIN:
		hands.Abstaining = append(hands.Abstaining, voter)
	}
}

// restate returns no events if the outcome would stay as it is.
func (s *State) restate(wanted restatement, room Room, now time.Time) ([]*eventv1.Event, error) {
	if err := s.checkStandInCorrects(wanted.cmd.Actor, room); err != nil {
		return nil, err
	}

	mark := s.markAfterClose(room, cmp.Or(wanted.cmd.OccurredAt, timestamppb.New(now)))
	then := s.roomOfCorrection(s.roomThen(room, wanted.people), room)
	s.nameVoters(wanted, room)

	recorded, changed, err := s.recordAgain(wanted.cmd, then, mark != nil, now)
	if err != nil {
		return nil, err
	}

	diff := s.compare(changed, wanted.keepsWording)
	if diff == (difference{}) {
		return nil, nil
	}
	if err := s.checkCorrection(diff, changed, wanted.cmd, room, mark != nil, now); err != nil {
		return nil, err
	}

	how := &eventv1.Restatement{
		KeepsWording: wanted.keepsWording, KeepsSteps: !diff.result && s.sharesStepsWith(changed),
		WithoutTrace:    mark == nil && !room.Over && !s.hasReaders() && !(room.IsInLetter && diff.wording),
		WithholdsTotals: len(s.Ballots) > 0 && diff.people || diff.ballots && (mark != nil || room.Over),
	}
	if !diff.people {
		s.keepElectors(recorded, changed)
	}
	recorded = withoutWhatStays(recorded, how)
	s.askMembersAgain(recorded, room, diff, now)

	if !how.KeepsSteps {
		restored, err := s.stepsToRestore(changed)
		if err != nil {
			return nil, err
		}
		recorded = append(recorded, restored...)
	}

	facts := append(s.stepsToDrop(how), &eventv1.DecisionCorrected{KeepsDisputes: len(s.Disputes) > 0, Restatement: how})
	events := append(decider.Events(timestamppb.New(s.ClosedAt), facts...), recorded...)
	for _, event := range events {
		event.AfterClose = mark
	}
	return events, nil
}

// recordAgain returns the events that record a command at the outcome's instant, and the outcome that they give. After
// the close, one that gives other roles counts as written down later.
func (s *State) recordAgain(
	cmd *commandv1.Command, room Room, isLate bool, now time.Time,
) (recorded []*eventv1.Event, changed *State, err error) {
	if recorded, err = decide(&State{}, cmd, room, timestamppb.New(s.ClosedAt), now); err != nil {
		return nil, nil, err
	}

	changed = &State{}
	for _, event := range recorded {
		evolve(changed, decider.Fact{Event: event})
	}

	isWrittenLater := s.WrittenLater || isLate && !s.givesSameRoles(changed)
	for _, event := range recorded {
		if asked := event.GetMemberAsked(); asked != nil {
			asked.WrittenLater = isWrittenLater
		}
		if opened := event.GetVotingOpened(); opened != nil {
			opened.WrittenLater = isWrittenLater
		}
	}
	return recorded, changed, nil
}

func (s *State) givesSameRoles(other *State) bool {
	return givesSameInfluence(s.Charter, other.Charter) && proto.Equal(s.Charter.Electorate, other.Charter.Electorate)
}

// keepElectors gives an outcome with the same roles its electors as they were, with the sides that they had then.
func (s *State) keepElectors(recorded []*eventv1.Event, changed *State) {
	for _, event := range recorded {
		if opened := event.GetVotingOpened(); opened != nil && s.givesSameRoles(changed) {
			opened.Electors = s.Electors
		}
	}
}

// difference says which parts of an outcome a correction changes. result is whether it was adopted.
type difference struct{ wording, item, matter, kind, answerDays, way, people, ballots, result bool }

func (s *State) compare(changed *State, keepsWording bool) difference {
	sortedPeople := func(s *State) []string { return slices.Sorted(slices.Values(s.peopleThere())) }
	was, is := s.Charter, changed.Charter
	return difference{
		wording: !keepsWording, item: s.Item != changed.Item, matter: was.Matter != is.Matter,
		kind:       !s.hasKindOf(changed),
		answerDays: ExpectsAnswer(was) && ExpectsAnswer(is) && was.ConfirmWithinDays != is.ConfirmWithinDays,
		way:        s.way() != changed.way() || s.StatedOutcome != changed.StatedOutcome,
		people:     !slices.Equal(sortedPeople(s), sortedPeople(changed)),
		ballots:    !maps.EqualFunc(s.Ballots, changed.Ballots, Ballot.Same) || !s.hasSameTotals(changed),
		result:     s.passed() != changed.passed(),
	}
}

// passed is IsAdopted without regard to a later deferral.
func (s *State) passed() bool {
	return s.Phase == Asked || s.Outcome == eventv1.Outcome_OUTCOME_ADOPTED
}

// sharesStepsWith is also true between the group's request and one member's, which reach their addressee alike.
func (s *State) sharesStepsWith(other *State) bool {
	bothAsk := ExpectsAnswer(s.Charter) && ExpectsAnswer(other.Charter)
	return s.asksTheSamePeople(other) || bothAsk && s.Charter.ToOtherBody == other.Charter.ToOtherBody
}

// hasReaders reports whether the record shows that others have dealt with the outcome as it stands.
func (s *State) hasReaders() bool {
	return len(s.Disputes)+len(s.Settled)+len(s.Inquiries)+len(s.Answers)+s.Corrections > 0 || s.AnswersCounted != nil
}

// withoutWhatStays drops from a new record what the outcome has already. A sealed text opens only in its own commit.
func withoutWhatStays(recorded []*eventv1.Event, how *eventv1.Restatement) []*eventv1.Event {
	for _, event := range recorded {
		if posed := event.GetDecisionPosed(); posed != nil && how.KeepsWording {
			posed.Question = nil
		}
		if written := event.GetCharterWritten(); written != nil && how.KeepsWording {
			written.Ratifier = nil
		}
		if opened := event.GetVotingOpened(); opened != nil {
			opened.Removed = nil
		}
	}

	// The only act in a new record is the day of its terms, which would overtake a later one.
	return slices.DeleteFunc(recorded, func(e *eventv1.Event) bool { return e.GetActRecorded() != nil && how.KeepsSteps })
}

// askMembersAgain gives members time to answer about an agreement that says something else now.
func (s *State) askMembersAgain(recorded []*eventv1.Event, room Room, diff difference, now time.Time) {
	until := room.AnswersUntil
	if s.AnswersCounted != nil {
		until = now.AddDate(0, 0, DaysToAnswerLate)
	}

	for _, event := range recorded {
		opened := event.GetVotingOpened()
		if opened != nil && !opened.ShowOfHands && !until.IsZero() && (diff.wording || diff.matter || diff.way) {
			opened.AnswersUntil = timestamppb.New(until)
		}
	}
}

// beginRestating follows the reset of foldCorrection. old is the state before it.
func (s *State) beginRestating(old *State, how *eventv1.Restatement) {
	s.pendingCorrection.InNotebook, s.pendingCorrection.restatement = true, how
	s.Acts, s.ShowOfHands = old.Acts, false
	s.hasAnswersAsAgreement = old.hasAnswersAsAgreement || old.IsAgreement() && len(old.Answers) > 0
	if how.WithoutTrace {
		s.Corrections = old.Corrections
	}
	s.keepWording()
}

// keepWording undoes what the events of a restatement do to the texts that they omit.
func (s *State) keepWording() {
	if pending := s.pendingCorrection; pending != nil && pending.restatement.GetKeepsWording() {
		s.Question, s.Ratifier = pending.Was.Question, pending.Was.Ratifier
	}
}

// finishRestating keeps the outcome's place in the log, and what is known of each ballot that stays.
func (s *State) finishRestating(correction *Rewrite) {
	was, how := correction.Was, correction.restatement
	if !how.WithoutTrace {
		s.Corrected = append(slices.Clip(s.Corrected), *correction)
	}

	s.ClosedSeq = was.ClosedSeq
	if s.Phase == Closed {
		s.OpenedSeq = cmp.Or(was.OpenedSeq, s.OpenedSeq)
	}
	for voter, ballot := range s.Ballots {
		if old, hadVoted := was.Ballots[voter]; hadVoted && old.Same(ballot) {
			s.Ballots[voter] = old
		}
	}

	if diff := was.compare(s, how.KeepsWording); diff.wording || diff.matter || diff.way {
		s.dropConfirmations()
	} else {
		s.PosedSeq = was.PosedSeq
	}
	if !how.KeepsSteps {
		s.confirmationEdits = ConfirmationRequest{}
	}
}

func (s *State) totalsAfter(e *eventv1.DecisionCorrected) eventv1.CorrectedTotals {
	switch {
	case e.Restatement.GetWithholdsTotals(), s.CorrectedTotals == eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD:
		return eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
	case e.Restatement != nil && (s.Corrections == 0 || s.CorrectedTotals == eventv1.CorrectedTotals_CORRECTED_TOTALS_KEPT):
		return eventv1.CorrectedTotals_CORRECTED_TOTALS_KEPT
	}
	return eventv1.CorrectedTotals_CORRECTED_TOTALS_UNSPECIFIED
}
