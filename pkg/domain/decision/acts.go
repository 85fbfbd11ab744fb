package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Acts that follow a decision: objections and how they were settled, what an authority did, and whether the decision
// was carried out.

const (
	raised     = eventv1.ActKind_ACT_KIND_OBJECTION_RAISED
	integrated = eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED
	withdrawn  = eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN
	dismissed  = eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED
)

// Act is a recorded step that follows from the decision, such as an objection or its implementation.
type Act struct {
	*eventv1.ActRecorded
	At time.Time
	// Words are the reason as stored in the log.
	Words decider.Words
	Seq   uint64
	// Number counts the earlier acts, Round is the consent round, and Late marks an act recorded after voting
	// closed.
	Number int
	Round  int
	Late   bool
}

func recordAct(s *State, c *commandv1.RecordAct, actor *eventv1.Actor, roll Roll, event func(proto.Message) []*eventv1.Event) ([]*eventv1.Event, error) {
	act := &eventv1.ActRecorded{}
	proto.Merge(act, c.Act)
	act.Reason = c.Reason.GetSealed()
	for _, id := range []string{act.By, act.Owner, act.Objector} {
		if err := enrolled(roll, id); err != nil {
			return nil, err
		}
	}

	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_UNSPECIFIED:
		return nil, decider.Refuse("decision/act-without-kind")
	case raised, integrated, withdrawn, dismissed:
		if act.Objector == "" {
			return nil, decider.Refuse("decision/act-without-objector")
		}
	case eventv1.ActKind_ACT_KIND_REVERSED:
		if act.By == "" && !act.ByElectorate {
			return nil, decider.Refuse("decision/act-without-author")
		}
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
		if err := checkDue(act.Due, s.OpenedAt); err != nil {
			return nil, err
		}
	}

	if err := s.checkActPhase(act.Kind); err != nil {
		return nil, err
	}
	if err := s.checkRound(c.ConsentRound); err != nil {
		return nil, err
	}

	if who, seated := actorParticipant(actor); seated {
		if err := s.checkActOwner(act, who); err != nil {
			return nil, err
		}
	}

	if s.settlesOwnBallot(act, actor.GetParticipant()) {
		return nil, decider.Refuse("decision/own-objection", "participant", act.Objector)
	}
	if act.Kind == raised && inLiveMeeting(actor) && !s.mayObject(act.Objector) {
		return nil, decider.Refuse("decision/objection-without-vote", "participant", act.Objector)
	}

	return event(act), nil
}

// settlesOwnBallot reports whether another participant tries to settle an objection that its owner cast as a ballot.
// That would replace the ballot. Instead, the text can be amended and everyone asked again, or the group can dismiss
// the objection, which the role rules examine.
func (s *State) settlesOwnBallot(a *eventv1.ActRecorded, who string) bool {
	return s.Phase == Open && (a.Kind == withdrawn || a.Kind == integrated) && s.Ballots[a.Objector].Signed &&
		!s.mayCastFor(who, a.Objector)
}

// mayObject reports whether the participant has a vote, and so an objection that can block the decision. Others can
// speak on the item or give advice.
func (s *State) mayObject(participant string) bool {
	e := s.Standing(participant)
	return e != nil && Binding(e.Standing) && !e.Recused
}

// inLiveMeeting reports whether the actor takes part in a running meeting. Imported minutes describe the past, so fewer
// rules apply to them.
func inLiveMeeting(actor *eventv1.Actor) bool {
	c := actor.GetCapacity()
	return c == eventv1.Capacity_CAPACITY_PARTICIPANT || c == eventv1.Capacity_CAPACITY_FACILITATOR
}

// checkActPhase refuses an act that the decision's phase does not allow yet.
func (s *State) checkActPhase(kind eventv1.ActKind) error {
	switch kind {
	case eventv1.ActKind_ACT_KIND_DEFERRED:
		return nil
	case raised, integrated, withdrawn, dismissed:
		if s.Phase == Posed {
			return decider.Refuse("decision/not-open")
		}
	default:
		if s.Phase != Closed {
			return decider.Refuse("decision/not-closed")
		}
	}

	return nil
}

// checkActOwner refuses an act that this participant may not record. Participants record their own objections, those of
// members whose proxy they hold, and the implementation that they are responsible for.
func (s *State) checkActOwner(a *eventv1.ActRecorded, who string) error {
	mine := false
	switch a.Kind {
	case eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
		owner, _ := s.Implementation()
		mine = owner == who
	case raised, withdrawn:
		mine = s.mayCastFor(who, a.Objector)
	}

	if !mine || who == "" {
		return decider.Refuse("decision/not-yours-to-record")
	}
	if a.Kind == raised && a.Reason == nil {
		return decider.Refuse("decision/objection-without-reason")
	}

	return nil
}

// Implementation returns who carries the decision out and by when (see DueEnd). The last recorded due date overrides
// the charter.
func (s *State) Implementation() (owner, due string) {
	owner, due = s.Charter.GetImplementer(), s.Charter.GetDue()
	for _, a := range s.Acts {
		if a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE {
			due = a.Due
			if a.Owner != "" {
				owner = a.Owner
			}
		}
	}

	return owner, due
}

// IsObjection reports whether an act is about an objection.
func IsObjection(k eventv1.ActKind) bool {
	return k == raised || endsObjection(k)
}

// endsObjection reports whether an act of this kind ends an objection.
func endsObjection(k eventv1.ActKind) bool {
	return k == integrated || k == withdrawn || k == dismissed
}

// Choice returns the participant's last ballot. An objection that was integrated, withdrawn or dismissed after that
// ballot and before the close counts as an abstention.
func (s *State) Choice(participant string) eventv1.Choice {
	c := s.Ballots[participant].Choice
	if c != eventv1.Choice_CHOICE_AGAINST || !ByObjection(s.Charter.GetRule()) {
		return c
	}

	for _, a := range s.Acts {
		inTime := !a.Late && (s.ClosedAt.IsZero() || !a.At.After(s.ClosedAt))
		if endsObjection(a.Kind) && a.Objector == participant && inTime && !s.Superseded(a) {
			return eventv1.Choice_CHOICE_ABSTAIN
		}
	}

	return c
}

// ByObjection reports whether the rule treats a ballot against as an objection and every other ballot as consent.
func ByObjection(r *eventv1.Rule) bool {
	return r.GetMethod() == eventv1.Method_METHOD_CONSENT || r.GetMethod() == eventv1.Method_METHOD_CONSENSUS
}

// Superseded reports whether a later ballot of the objector makes an act about their objection obsolete. A ballot in
// a later consent round always does. In the same round, a raised objection stays. A dismissal also stays unless the
// objector objects again, because the role rules examine it.
func (s *State) Superseded(a Act) bool {
	b, cast := s.Ballots[a.Objector]
	if !IsObjection(a.Kind) || !cast || a.Number >= b.Acts {
		return false
	}

	switch {
	case a.Round < s.ConsentRound:
		return true
	case a.Kind == raised:
		return false
	case a.Kind == dismissed:
		return b.Choice == eventv1.Choice_CHOICE_AGAINST
	default:
		return true
	}
}

// Final returns the outcome of the close, or no decision if the question was deferred.
func (s *State) Final() eventv1.Outcome {
	if s.Phase == Closed && slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_DEFERRED }) {
		return eventv1.Outcome_OUTCOME_NO_DECISION
	}
	return s.Outcome
}

// checkDue refuses an invalid date (decision/due-date-missing) and a date already past at the given time
// (decision/due-date-past), which is most likely a wrong year.
func checkDue(due string, at time.Time) error {
	end, err := DueEnd(due)
	switch {
	case err != nil:
		return decider.Refuse("decision/due-date-missing")
	case !end.After(at):
		return decider.Refuse("decision/due-date-past")
	}

	return nil
}

// DueEnd returns the moment after which a due date is late: the end of the day (UTC) for yyyy-mm-dd, or the moment
// itself for RFC 3339.
func DueEnd(due string) (time.Time, error) {
	if day, err := time.Parse(time.DateOnly, due); err == nil {
		return day.AddDate(0, 0, 1), nil
	}
	return time.Parse(time.RFC3339, due)
}

// reasonAuthor returns the participant whose consent covers the reason of an act: the objector for an objection. It
// returns "" for other acts, because consent does not cover what people do by office.
func reasonAuthor(a *eventv1.ActRecorded) string {
	switch a.Kind {
	case eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN:
		return a.Objector
	}
	return ""
}
