package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles acts: recorded steps that accompany or follow a vote. Examples are an objection and its settlement,
// a ratification by an outside authority, and the implementation of the decision.

// Short names for the acts that raise and settle an objection. An objection is "integrated" when the proposal is
// changed to address it.
const (
	objectionRaised     = eventv1.ActKind_ACT_KIND_OBJECTION_RAISED
	objectionIntegrated = eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED
	objectionWithdrawn  = eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN
	objectionDismissed  = eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED
)

// recordAct also takes steps, because RecordFollowUp needs a facilitator's right. A minutes file states its own history.
func recordAct(s *State, c *commandv1.RecordAct, actor *eventv1.Actor, room Room, now time.Time) ([]*eventv1.Event, error) {
	act, err := statedAct(s, c, actor, room.Roll)
	if err != nil {
		return nil, err
	}

	step := termsOf(s).Step(act)
	isStep := step != 0 && step != followup.StepPromised // any outcome can get a due date and an owner
	if c.Day == "" && (!isStep || !isLive(actor)) {
		return decider.Events(timestamppb.New(now), act), nil
	}

	at, err := timeOfStep(s, c.Day, actor, room, now)
	if err := cmp.Or(err, checkStepOfAct(s, step, actor)); err != nil {
		return nil, err
	}

	act.WrittenAt, act.WholeDay = timestamppb.New(now), !at.Equal(now)
	return decider.Events(timestamppb.New(at), act), nil
}

func checkStepOfAct(s *State, step followup.Step, actor *eventv1.Actor) error {
	switch h := HistoryOf(s); {
	case !slices.Contains(h.Next(), step), isOrdinaryParticipant(actor) && !h.Stage.IsToBeDone():
		return decider.Refuse("decision/step-does-not-fit")
	case followup.Replies(step) && hasOwnAnswer(h): // RecordAct cannot say that its sender has read that answer
		return decider.Refuse("decision/already-answered")
	}
	return nil
}

func statedAct(s *State, c *commandv1.RecordAct, actor *eventv1.Actor, roster Roll) (*eventv1.ActRecorded, error) {
	act := &eventv1.ActRecorded{}
	proto.Merge(act, c.Act)
	act.Reason = c.Reason.GetSealed()
	act.InSession, act.FromTasks, act.Corrected, act.FirstRecorded = "", false, false, 0
	act.Ratifier, act.WithLink, act.UndoHash = nil, false, nil
	if isLive(actor) {
		act.WrittenAt = nil
	}
	if err := checkEnrolled(roster, act.By, act.Owner, act.Objector); err != nil {
		return nil, err
	}

	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_UNSPECIFIED, eventv1.ActKind_ACT_KIND_DOUBTED:
		return nil, decider.Refuse("decision/act-without-kind")
	case eventv1.ActKind_ACT_KIND_PASSED_ON, eventv1.ActKind_ACT_KIND_BEGUN, eventv1.ActKind_ACT_KIND_CALLED_OFF:
		if act.WrittenAt == nil { // only a minutes file states these without RecordFollowUp
			return nil, decider.Refuse("decision/step-does-not-fit")
		}
	case objectionRaised, objectionIntegrated, objectionWithdrawn, objectionDismissed:
		if act.Objector == "" {
			return nil, decider.Refuse("decision/act-without-objector")
		}
	case eventv1.ActKind_ACT_KIND_REVERSED:
		if act.By == "" && !act.ByElectorate && act.WrittenAt == nil {
			return nil, decider.Refuse("decision/act-without-author")
		}
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN:
		if err := s.checkWitness(act.By, actor); err != nil {
			return nil, err
		}
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
		if err := checkDueDate(act.Due, s.OpenedAt); err != nil {
			return nil, err
		}
	}

	if err := cmp.Or(s.checkActPhase(act.Kind), s.checkRound(c.ConsentRound)); err != nil {
		return nil, err
	}
	if followup.IsReply(act) && s.MustBeSentAgain() {
		return nil, decider.Refuse("decision/send-again")
	}
	if isOrdinaryParticipant(actor) {
		if err := s.checkMayRecordAct(act, actor.Participant); err != nil {
			return nil, err
		}
	}

	if s.overridesOthersObjection(act, actor.GetParticipant()) {
		return nil, decider.Refuse("decision/own-objection", "participant", act.Objector)
	}

	// Only a voter can object, because an objection blocks the decision. Others can speak on the item or give advice.
	if act.Kind == objectionRaised && isParticipantOrFacilitator(actor) && !isEligibleVoter(s.electorByID(act.Objector)) {
		return nil, decider.Refuse("decision/objection-without-vote", "participant", act.Objector)
	}

	return act, nil
}

// checkWitness lets a minutes file list its acts in any order.
func (s *State) checkWitness(witness string, actor *eventv1.Actor) error {
	hasSeenIt := func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN && a.By == witness }
	switch {
	case witness == "":
		return decider.Refuse("decision/seen-without-witness")
	case !isLive(actor):
		return nil
	case !s.IsAdopted() || HistoryOf(s).Stage != followup.Done:
		return decider.Refuse("decision/seen-before-done")
	case slices.ContainsFunc(StandingActs(s), hasSeenIt):
		return decider.Refuse("decision/seen-already")
	}
	return nil
}

func (s *State) foldAct(e *eventv1.ActRecorded, at time.Time, f decider.Fact) {
	encryptedReason := f.SealedText("reason", e.Reason).By(reasonOwner(e))
	act := Act{
		ActRecorded: e, At: at, Words: encryptedReason, Seq: f.Seq, Actor: f.Actor,
		Number: len(s.Acts), Round: s.ConsentRound, Late: s.hasOutcome(),
	}
	if e.Ratifier != nil {
		act.Body = f.SealedText("ratifier", e.Ratifier)
	}
	if e.FirstRecorded != 0 {
		s.restoreOrigin(&act)
	}

	if !e.Corrected {
		s.Acts = append(s.Acts, act)
		return
	}
	isSameMeetings := func(a Act) bool { return a.Corrected && a.InSession == e.InSession }
	s.CorrectedActs = append(slices.DeleteFunc(slices.Clone(s.CorrectedActs), isSameMeetings), act)
}

// overridesOthersObjection reports whether action a would cancel another person's objection during an open vote. Only
// objections that were cast as a ballot while signed in count here. The group can still dismiss such an objection, or
// amend the text and ask everyone again.
func (s *State) overridesOthersObjection(a *eventv1.ActRecorded, actorID string) bool {
	cancelsObjection := a.Kind == objectionWithdrawn || a.Kind == objectionIntegrated
	if s.Phase != Open || !cancelsObjection {
		return false
	}
	return s.Ballots[a.Objector].SignedIn() && !s.mayCastFor(actorID, a.Objector)
}

// checkActPhase returns an error if it is too early for this kind of act. A deferral is always allowed, an objection
// once voting has opened, and every other act only after the close.
func (s *State) checkActPhase(kind eventv1.ActKind) error {
	switch kind {
	case eventv1.ActKind_ACT_KIND_DEFERRED:
		return nil
	case objectionRaised, objectionIntegrated, objectionWithdrawn, objectionDismissed:
		if s.isBeforeVoting() {
			return decider.Refuse("decision/not-open")
		}
	default:
		if !s.hasOutcome() {
			return decider.Refuse("decision/not-closed")
		}
	}

	return nil
}

// checkMayRecordAct returns an error if an ordinary participant may not record the act. Participants may raise and
// withdraw objections for themselves and for members whose proxy they hold. They may also report on an implementation
// for which they are responsible.
func (s *State) checkMayRecordAct(act *eventv1.ActRecorded, actorID string) error {
	mayRecord := false
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
		implementer, _ := s.Implementation()
		mayRecord = implementer == actorID
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN:
		mayRecord = act.By == actorID
	case objectionRaised, objectionWithdrawn:
		mayRecord = s.mayCastFor(actorID, act.Objector)
	}

	if !mayRecord || actorID == "" {
		return decider.Refuse("decision/not-yours-to-record")
	}
	if act.Kind == objectionRaised && act.Reason == nil {
		return decider.Refuse("decision/objection-without-reason")
	}

	return nil
}

// Implementation returns who must carry out the decision, and the due date (see DueEnd). They come from the charter
// (the terms of the vote), unless a later act changed them.
func (s *State) Implementation() (owner, due string) {
	h := HistoryOf(s)
	return h.Owner, h.Due
}

// DueSeq returns the log sequence of the last act that set the due date of the implementation, or 0 if there is none.
func (s *State) DueSeq() uint64 {
	if act := HistoryOf(s).DueAct; act != nil {
		return act.Seq
	}
	return 0
}

// IsObjection reports whether an act of this kind raises or ends an objection.
func IsObjection(k eventv1.ActKind) bool {
	return k == objectionRaised || settlesObjection(k)
}

func settlesObjection(k eventv1.ActKind) bool {
	return k == objectionIntegrated || k == objectionWithdrawn || k == objectionDismissed
}

// Choice returns the choice on the participant's last ballot. Under consent or consensus, a vote against is an
// objection. If that objection was settled before the close, the ballot counts as an abstention.
func (s *State) Choice(participant string) eventv1.Choice {
	choice := s.Ballots[participant].Choice
	if choice != eventv1.Choice_CHOICE_AGAINST || !s.usesConsentRule() {
		return choice
	}

	for _, act := range s.Acts {
		if !settlesObjection(act.Kind) || act.Objector != participant {
			continue
		}
		datedAfterClose := !s.ClosedAt.IsZero() && act.At.After(s.ClosedAt)
		isAfterClose := act.Late || datedAfterClose // a late act can carry an earlier date
		if !isAfterClose && !s.Superseded(act) {
			return eventv1.Choice_CHOICE_ABSTAIN
		}
	}

	return choice
}

// ByObjection reports whether the rule treats a ballot against as an objection and every other ballot as consent.
func ByObjection(r *eventv1.Rule) bool {
	return r.GetMethod() == eventv1.Method_METHOD_CONSENT || r.GetMethod() == eventv1.Method_METHOD_CONSENSUS ||
		r.GetMethod() == eventv1.Method_METHOD_AGREEMENT
}

func (s *State) usesConsentRule() bool { return ByObjection(s.Charter.GetRule()) && !s.IsAgreement() }

// Superseded reports whether the raising or settling of an objection (act) no longer applies, because the objector cast
// a new ballot afterwards. It returns false if act is not about an objection.
func (s *State) Superseded(act Act) bool {
	ballot, hasBallot := s.Ballots[act.Objector]
	if !IsObjection(act.Kind) || !hasBallot || ballot.precedes(act) {
		return false
	}

	switch {
	case act.Round < s.ConsentRound:
		return true
	case act.Kind == objectionRaised: // an objection stays on record for the rest of its round
		return false
	case act.Kind == objectionDismissed:
		// Rating the objector's influence needs the dismissal, so only a new vote against supersedes it.
		return ballot.Choice == eventv1.Choice_CHOICE_AGAINST
	default:
		return true
	}
}

// precedes reports whether the ballot was recorded before action a, such as an objection. b.Acts counts the actions
// that were recorded before the ballot, and a.Number counts those recorded before a.
func (b Ballot) precedes(a Act) bool { return b.Acts <= a.Number }

// Final returns the outcome recorded at the close of the vote. If the question was postponed, it returns
// OUTCOME_NO_DECISION instead.
func (s *State) Final() eventv1.Outcome {
	if s.Phase == Closed && s.isPostponed() {
		return eventv1.Outcome_OUTCOME_NO_DECISION
	}
	return s.Outcome
}

func (s *State) isPostponed() bool {
	return slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_DEFERRED })
}

// checkDueDate rejects a date in the past, which most likely has a mistyped year.
func checkDueDate(due string, at time.Time) error {
	deadline, err := DueEnd(due)
	switch {
	case err != nil:
		return decider.Refuse("decision/due-date-missing")
	case !deadline.After(at):
		return decider.Refuse("decision/due-date-past")
	}

	return nil
}

// DueEnd returns the deadline that a due date stands for. For a date in the form yyyy-mm-dd, this is the end of that
// day in Italy. For an RFC 3339 timestamp, it is the timestamp itself.
func DueEnd(due string) (time.Time, error) {
	if day, err := italy.ParseDay(due); err == nil {
		return italy.EndOfDay(day).UTC(), nil
	}
	return time.Parse(time.RFC3339, due)
}

// reasonOwner returns who must agree before the reason given for action a is published. An objector owns the reason for
// raising or withdrawing their objection. All other reasons belong to the group, so the result is "".
func reasonOwner(a *eventv1.ActRecorded) string {
	if a.Kind == objectionRaised || a.Kind == objectionWithdrawn {
		return a.Objector
	}
	return ""
}
