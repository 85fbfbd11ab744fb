package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/latechange"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file adds, changes and takes back outcomes between the close of their meeting and the approval of its minutes
// (docs/rules/corrections.md). Members and followers may have read them by then, so nothing goes without a trace.

// DaysToAnswerLate is how long members can say whether an agreement was so, if the next meeting gives them no time.
const DaysToAnswerLate = 14

// LateChange is a change to an outcome after the close of its meeting.
type LateChange struct {
	latechange.Change
	// Was is the outcome before it was changed or taken back, and otherwise nil.
	Was *State
	// restatement is nil unless the change is a correction.
	restatement *eventv1.Restatement
}

// TakenInTavolo reports whether figures count the decision as taken in Tavolo, and not as written down later.
func (s *State) TakenInTavolo() bool { return s.heldInTavolo && !s.WrittenLater }

func (r *Room) stateOrigin(opened *eventv1.VotingOpened) {
	opened.WrittenLater = r.WrittenLater
	if !r.AnswersUntil.IsZero() {
		opened.AnswersUntil = timestamppb.New(r.AnswersUntil)
	}
}

// foldOrigin keeps WrittenLater through a correction from a file, which does not state it.
func (s *State) foldOrigin(opened *eventv1.VotingOpened) {
	s.WrittenLater = s.WrittenLater || opened.WrittenLater
	if opened.AnswersUntil != nil {
		s.AnswersUntil = opened.AnswersUntil.AsTime()
	}
}

// IsWordingFixed reports whether ballots or an answer refer to the wording, or a minutes file states it. After the
// close, only a new outcome can take the place of such a one.
func (s *State) IsWordingFixed() bool {
	wasVotedOn := s.Phase != Asked && !WithoutVote(s.Charter.GetRule())
	return wasVotedOn || s.isAnsweredOrImported()
}

func (s *State) isAnsweredOrImported() bool {
	return !s.heldInTavolo || slices.ContainsFunc(s.Acts, followup.IsReply) ||
		s.firstAct(eventv1.ActKind_ACT_KIND_REVERSED) != nil
}

// WasAgreed reports whether the outcome is an agreement, or was one before a correction. Another kind must not make
// a denial disappear.
func (s *State) WasAgreed() bool {
	wasAgreement := func(c LateChange) bool { return c.Kind == latechange.OutcomeChanged && c.Was.IsAgreement() }
	return s.IsAgreement() || s.hasOutcome() && (s.hasAnswersAsAgreement || slices.ContainsFunc(s.LateChanges, wasAgreement))
}

func outcomeOf(cmd *commandv1.Command) wordingCommand {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_RecordAgreement:
		return c.RecordAgreement
	case *commandv1.Command_RecordOutsideDecision:
		return c.RecordOutsideDecision
	case *commandv1.Command_RecordMemberRequest:
		return c.RecordMemberRequest
	}
	return nil
}

// InPlaceOf returns the id of the outcome whose place a command's outcome takes, or "".
func InPlaceOf(cmd *commandv1.Command) string {
	if c := outcomeOf(cmd); c != nil {
		return c.GetInPlaceOf()
	}
	return ""
}

// lateMark returns nil unless a command changes an outcome late.
func (s *State) lateMark(cmd *commandv1.Command, room Room, at *timestamppb.Timestamp) *eventv1.AfterClose {
	if outcomeOf(cmd) == nil && cmd.GetTakeBackOutcome() == nil || !isLive(cmd.Actor) {
		return nil
	}
	return s.markAfterClose(room, at)
}

// An outcome that was changed late goes on leaving traces, also if its meeting is reopened or an older entry arrives.
func (s *State) markAfterClose(room Room, at *timestamppb.Timestamp) *eventv1.AfterClose {
	if room.AfterClose == nil && s.exists() && len(s.LateChanges) > 0 {
		return &eventv1.AfterClose{Session: s.LateChanges[0].Session, At: at}
	}
	return room.AfterClose
}

func decideLate(
	s *State, cmd *commandv1.Command, room Room, mark *eventv1.AfterClose, now time.Time,
) (events []*eventv1.Event, err error) {
	switch c := outcomeOf(cmd); {
	case c == nil:
		events, err = decider.Emitter(mark.At)(s.takeBackLate())
	case !s.exists():
		events, err = addLate(cmd, room, now)
	case !c.GetReplace():
		return nil, decider.Refuse("decision/outcome-exists")
	default:
		return nil, decider.Refuse("decision/replace-after-close")
	}

	for _, event := range events {
		event.AfterClose = mark
	}
	return events, err
}

// addLate records a new outcome as of the close.
func addLate(cmd *commandv1.Command, room Room, now time.Time) ([]*eventv1.Event, error) {
	room.WrittenLater = true
	events, err := decide(&State{}, withPeopleOf(room.SamePeopleAs, cmd, room), room, timestamppb.New(room.ClosedAt), now)
	for _, event := range events {
		if posed := event.GetDecisionPosed(); posed != nil {
			posed.InPlaceOf = InPlaceOf(cmd)
		}
	}
	return events, err
}

// withPeopleOf takes those who were asked from the record and never from the sender, so that only a corrected
// attendance, which evaluators see, can change who was there.
func withPeopleOf(old *State, cmd *commandv1.Command, room Room) *commandv1.Command {
	present, withoutSay := old.askedPeople(room)
	cmd = proto.CloneOf(cmd)
	if c := cmd.GetRecordAgreement(); c != nil {
		c.Present, c.WithoutSay = present, withoutSay
	}
	if c := cmd.GetRecordOutsideDecision(); c != nil {
		c.Present, c.WithoutSay = present, withoutSay
	}
	return cmd
}

// askedPeople returns no one for a nil state and for a member's request. The attendance then says who was there.
func (s *State) askedPeople(room Room) (present, withoutSay []string) {
	if s == nil {
		return nil, nil
	}

	for _, elector := range s.Electors {
		attended := func(seat Attendance) bool {
			return room.canonicalID(seat.Participant) == room.canonicalID(elector.Participant)
		}
		if !elector.Present || !slices.ContainsFunc(room.Seats, attended) {
			continue
		}

		present = append(present, elector.Participant)
		if elector.Standing != defaultVotingRight(s.Charter, CountedSide(elector)) {
			withoutSay = append(withoutSay, elector.Participant)
		}
	}
	return present, withoutSay
}

// asksTheSamePeople reports whether the steps of one outcome, such as its sending, also hold for the other.
func (s *State) asksTheSamePeople(other *State) bool {
	return s.Kind() == other.Kind() && s.Charter.GetToOtherBody() == other.Charter.GetToOtherBody()
}

// takeBackLate keeps the wording for the members. A denial must not disappear with its agreement.
func (s *State) takeBackLate() (proto.Message, error) {
	own := without(s, func(a Act) bool { return IsCarriedOver(s, a) })
	isReliedOn := func(a Act) bool { return reliesOnOutcome(a) && !a.FromTasks }
	isFixed := !s.hasOutcome() || own.IsWordingFixed() && !own.mayLoseHandsLate() ||
		s.AnswersCounted.GetAnswers().GetAnyDenied() || slices.ContainsFunc(own.Acts, isReliedOn)
	return s.strikeOutcome(&eventv1.DecisionStruck{}, isFixed)
}

// GiveWay returns the fact that marks the outcome as replaced by a new one of its session.
func (s *State) GiveWay(sessionID string) (proto.Message, error) {
	if !s.mayGiveWay() {
		return nil, decider.Refuse("decision/nothing-to-replace")
	}
	return &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true, InSession: sessionID}, nil
}

func (s *State) mayGiveWay() bool {
	return s.IsAdopted() && s.IsWordingFixed() && s.Progress() != LabelReplaced
}

// StandAgain returns the facts that undo GiveWay.
func (s *State) StandAgain(sessionID string) []proto.Message {
	_, facts := s.takeBack(func(a Act) bool { return followup.HasSuccessor(a) && a.InSession == sessionID }, sessionID)
	return facts
}

// evolveLate folds an event that carries the mark of a late change.
func (s *State) evolveLate(f decider.Fact) {
	old := *s
	note := func(kind latechange.Kind, item string, was *State) {
		change, _ := latechange.Of(f, kind, item)
		s.LateChanges = append(slices.Clip(old.LateChanges), LateChange{change, was, f.Event.GetDecisionCorrected().GetRestatement()})
	}

	evolveFact(s, f)
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_DecisionPosed:
		switch {
		case old.pendingCorrection != nil:
		case e.DecisionPosed.InPlaceOf != "":
			s.InPlaceOf = e.DecisionPosed.InPlaceOf
			if e.DecisionPosed.WithholdsTotals {
				s.CorrectedTotals = eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
			}
			note(latechange.OutcomeReplaced, s.Item, nil)
		default:
			note(latechange.OutcomeAdded, s.Item, nil)
		}
	case *eventv1.Event_DecisionCorrected:
		s.Acts = old.Acts
		note(latechange.OutcomeChanged, old.Item, old.onlyItsWording())
	case *eventv1.Event_DecisionStruck:
		note(latechange.OutcomeTakenBack, old.Item, old.onlyItsWording())
	}
}

// onlyItsWording returns what a summary needs. It has no electors, and so no sides.
func (s *State) onlyItsWording() *State {
	return &State{
		Phase: s.Phase, Item: s.Item, Question: s.Question, Ratifier: s.Ratifier, Charter: s.Charter, Stated: s.Stated,
		Outcome: s.Outcome, ClosedAt: s.ClosedAt,
	}
}

func (s *State) finishLateChange(was *State) {
	s.dropConfirmations()
	if !was.asksTheSamePeople(s) {
		s.confirmationEdits = ConfirmationRequest{}
	}
}

// dropConfirmations lets members answer again, because the ledger cannot compare wordings. A denial that was counted
// stays, and no answer could change it.
func (s *State) dropConfirmations() {
	s.outdatedAnswers = len(s.Answers)
	if s.AnswersCounted.GetAnswers().GetAnyDenied() {
		s.AnswersCounted = &eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{AnyDenied: true}}
	} else {
		s.AnswersCounted, s.AnswersCountedAt = nil, time.Time{}
	}
}

// askedSince returns when a request could first be read. The time for its answer must not run before it was added.
func (s *State) askedSince() time.Time {
	for _, change := range slices.Backward(s.LateChanges) {
		if change.restatement.GetKeepsSteps() {
			continue
		}
		if change.restatement != nil || change.Was == nil || !change.Was.asksTheSamePeople(s) {
			return change.At
		}
	}
	return s.ClosedAt
}

// wasChangedLateBy reports whether a person wrote the present wording, which she then cannot confirm.
func (s *State) wasChangedLateBy(person string, canonicalID func(string) string) bool {
	for _, change := range slices.Backward(s.LateChanges) {
		if !change.restatement.GetKeepsWording() {
			return canonicalID(change.By) == person
		}
	}
	return false
}
