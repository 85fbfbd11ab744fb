// Package initiative manages the membership of an initiative: a co-design process, called a group on the screens.
//
// A participant is identified by a random id, and their name and short reference are encrypted. Their capacity is
// stored unencrypted, because roles are derived from it. It consists of their constituency (service user, family, peer
// support worker, professional, …) and whether the department employs them. A change of capacity applies only to later
// votes.
//
// Each privacy consent is given separately, and the last answer counts. Taking part requires no consent.
//
// Any member can report a decision that was taken outside Tavolo. Such reports are counted and shown, but do not affect
// any role.
//
// A member can choose another member as their tutor (support person). This relation is private. Its only effect is
// that the tutor can read the member's signals (see package evidence) for as long as it lasts.
//
// Attendance of meetings is in package session.
package initiative

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/person"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

type formerDescription struct {
	Title  decider.Words
	Labels Classification
	Until  time.Time
}

// State is the result of folding an initiative's events. It must be changed only through Evolve.
type State struct {
	// Opened is true if the initiative exists, that is, once its InitiativeOpened event has been folded.
	Opened bool
	// BegunSeq is the log sequence of the commit that created the initiative. It is 0 until that commit is stored.
	BegunSeq uint64
	Title    decider.Words
	Scope    eventv1.Scope
	Area     eventv1.Area
	Stage    eventv1.Stage
	// DescriptionChangedSeq is the log sequence of the last commit that changed the title, scope, area or stage. It is
	// 0 if they never changed.
	DescriptionChangedSeq uint64
	// FormerDescriptions lists what each of those changes replaced, oldest first.
	FormerDescriptions []formerDescription
	// Classifications is the history of the group's Scope, Area and Stage.
	Classifications ClassificationHistory
	// PublicPlaces is true if the locations of the group's meetings may be published. It applies only to a public
	// group.
	PublicPlaces bool
	// Public is true if anyone may read the group's decisions, without names.
	Public bool
	// KeepsPastPrivate is true if the group last became public without its past, in the commit PublicSinceSeq, and has
	// not published that past since.
	KeepsPastPrivate bool
	PublicSinceSeq   uint64
	// MinutesWithoutNames is true if the group's minutes show no names, even of participants who consented.
	MinutesWithoutNames bool
	Letterhead          Letterhead
	// End is set while the group is ended.
	End End
	// Members lists everyone who was ever enrolled, in order of enrolment.
	Members []Member
	// Directory has their sides and consents, and says which of them are one person.
	person.Directory
	// indexByID maps participant ids to indexes in Members.
	indexByID map[string]int
	// Unlogged lists decisions that were taken outside Tavolo, as members reported them afterwards, oldest first.
	Unlogged []Unlogged
	// StandingRules is the history of the group's default voting rule, sorted by the date from which each rule applies.
	StandingRules []StandingRule
	// Tasks lists the tasks that members took on. Task number n is at index n-1.
	Tasks      []Task
	tasksDone  int
	Management Management
	Letters    Letters
	// Visits lists the evaluators' visits, also withdrawn ones. Visit number n is at index n-1.
	Visits []Visit
	// tutors maps each member to the tutor (support person) whom they chose. It is kept outside Members, so that a list
	// of members cannot reveal it.
	tutors map[string]string
	// differentPeople holds the pairs of participants who were confirmed to be two different people.
	differentPeople map[participantPair]bool
	// unmergeSeqByID holds the participants who were merged as duplicates and later separated again. The value is the
	// log sequence of the commit that separated them.
	unmergeSeqByID map[string]uint64
	// sharedSinceSeq holds the log sequence of the first merge into a participant.
	sharedSinceSeq map[string]uint64
	// lastMergeSeq is the log sequence of the last merge or split.
	lastMergeSeq uint64
	// Delegations holds the delegates of each organisation, by the organisation's participant id.
	Delegations map[string]Delegation
	// anyForgotten is true if at least one member was erased. It is cached because every command checks it.
	anyForgotten bool
}

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Members = slices.Clone(s.Members)
	clone.Directory = s.Directory.Clone()
	clone.Tasks, clone.Visits = slices.Clone(s.Tasks), slices.Clone(s.Visits)
	clone.Delegations = maps.Clone(s.Delegations)
	clone.indexByID, clone.Unlogged = maps.Clone(s.indexByID), slices.Clone(s.Unlogged)
	clone.tutors = maps.Clone(s.tutors)

	return &clone
}

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, now time.Time) ([]*eventv1.Event, error) {
	if !s.Opened && cmd.GetOpenInitiative() == nil {
		return nil, decider.Refuse("initiative/unknown")
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	emit := decider.Emitter(at)

	switch c := cmd.Of.(type) {
	case *commandv1.Command_OpenInitiative:
		return emit(s.open(c.OpenInitiative))
	case *commandv1.Command_DescribeInitiative:
		return emit(descriptionChangedEvent(c.DescribeInitiative), nil)
	case *commandv1.Command_EndInitiative:
		return emit(s.end(c.EndInitiative))
	case *commandv1.Command_ReopenInitiative:
		return emit(s.reopen(), nil)
	case *commandv1.Command_SetPublication:
		return emit(s.setPublication(c.SetPublication), nil)
	case *commandv1.Command_PublishPlaces:
		return emit(s.setLocationsPublic(c.PublishPlaces), nil)
	case *commandv1.Command_WriteLetterhead:
		facts, err := s.writeLetterhead(c.WriteLetterhead)
		return decider.Events(at, facts...), err
	case *commandv1.Command_SetStandingRule:
		return emit(s.setStandingRule(c.SetStandingRule, cmd.Actor, at.AsTime()))
	case *commandv1.Command_ReportUnloggedDecision:
		return emit(s.reportUnlogged(c.ReportUnloggedDecision, at.AsTime()))

	case *commandv1.Command_EnrolParticipants:
		return s.enrol(c.EnrolParticipants, cmd.Actor, at)
	case *commandv1.Command_DeclareCapacity:
		return emit(s.declareCapacity(c.DeclareCapacity, cmd.Actor))
	case *commandv1.Command_NameParticipant:
		return emit(s.renameParticipant(c.NameParticipant))
	case *commandv1.Command_StateConsents:
		return s.recordConsents(c.StateConsents, cmd.Actor, at)
	case *commandv1.Command_AskRoom:
		return s.askRoom(c.AskRoom, at)
	case *commandv1.Command_ChooseTutor:
		return emit(s.chooseTutor(c.ChooseTutor))
	case *commandv1.Command_SetDelegation:
		return emit(s.setDelegation(c.SetDelegation))
	case *commandv1.Command_ConfirmPerson: // confirms who uses a new device, so a repetition is recorded too
		participant := c.ConfirmPerson.Participant
		return emit(&eventv1.PersonConfirmed{Participant: participant, Card: c.ConfirmPerson.Card}, s.checkMember(participant))
	case *commandv1.Command_MergeSeats:
		return emit(s.mergeParticipants(c.MergeSeats))
	case *commandv1.Command_SplitSeats:
		return emit(s.splitParticipants(c.SplitSeats))
	case *commandv1.Command_EndMembership:
		return emit(s.endMembership(c.EndMembership, cmd.Actor))
	case *commandv1.Command_ResumeMembership:
		return emit(s.resumeMembership(c.ResumeMembership))
	case *commandv1.Command_ForgetParticipant:
		return emit(s.forget(c.ForgetParticipant))
	case *commandv1.Command_ForgetWording:
		return emit(forgetWording(c.ForgetWording))

	case *commandv1.Command_TakeTask:
		return emit(s.saveTask(c.TakeTask, cmd.Actor))
	case *commandv1.Command_EndTask:
		return emit(s.endTask(c.EndTask, cmd.Actor))
	case *commandv1.Command_ChangeTask:
		return emit(s.changeTask(c.ChangeTask, cmd.Actor))
	case *commandv1.Command_ReviewTask:
		facts, err := s.reviewTask(c.ReviewTask, cmd.Actor)
		return decider.Events(at, facts...), err

	case *commandv1.Command_ExplainRequest:
		return emit(s.Letters.explain(c.ExplainRequest), nil)
	case *commandv1.Command_SendLetter:
		facts, err := s.Letters.send(c.SendLetter)
		return decider.Events(at, facts...), err
	case *commandv1.Command_TakeBackLetter:
		return emit(s.Letters.takeBack(c.TakeBackLetter))
	case *commandv1.Command_RevokeLetterLink:
		return emit(s.Letters.revokeLink(c.RevokeLetterLink))
	case *commandv1.Command_NameManagement:
		return emit(s.nameManagement(c.NameManagement))

	case *commandv1.Command_RecordVisit:
		return emit(s.recordVisit(c.RecordVisit, cmd.Actor, at.AsTime()))
	case *commandv1.Command_WithdrawVisit:
		return emit(s.withdrawVisit(c.WithdrawVisit, cmd.Actor))
	}

	return nil, decider.Refuse("initiative/not-its-command")
}

func (s *State) open(c *commandv1.OpenInitiative) (proto.Message, error) {
	if s.Opened {
		return nil, decider.Refuse("initiative/already-open", "initiative", c.Initiative)
	}
	return &eventv1.InitiativeOpened{Title: c.Title.GetSealed(), Scope: c.Scope, Area: c.Area, Stage: c.Stage}, nil
}

func descriptionChangedEvent(c *commandv1.DescribeInitiative) proto.Message {
	return &eventv1.InitiativeDescribed{Title: c.Title.GetSealed(), Scope: c.Scope, Area: c.Area, Stage: c.Stage}
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_InitiativeOpened:
		opened := e.InitiativeOpened
		s.Opened, s.BegunSeq = true, f.Seq
		s.Title, s.Scope, s.Area, s.Stage = f.SealedText("title", opened.Title), opened.Scope, opened.Area, opened.Stage
		s.recordClassification(f)
	case *eventv1.Event_InitiativeDescribed:
		described := e.InitiativeDescribed
		s.FormerDescriptions = append(slices.Clip(s.FormerDescriptions), formerDescription{
			Title: s.Title, Labels: s.Classifications.At(f.Seq), Until: f.Event.OccurredAt.AsTime(),
		})
		s.Title, s.DescriptionChangedSeq = f.SealedText("title", described.Title), f.Seq
		s.Scope, s.Area, s.Stage = described.Scope, described.Area, described.Stage
		s.recordClassification(f)
	case *eventv1.Event_InitiativeEnded:
		s.evolveEnded(e.InitiativeEnded, f)
	case *eventv1.Event_InitiativeReopened:
		s.End = End{}
	case *eventv1.Event_PlacesPublished:
		s.PublicPlaces = e.PlacesPublished.Public
	case *eventv1.Event_ParticipantEnrolled:
		s.evolveEnrolled(e.ParticipantEnrolled, f)
	case *eventv1.Event_CapacityDeclared:
		s.evolveSide(e.CapacityDeclared, f)
	case *eventv1.Event_ParticipantNamed:
		if i, ok := s.indexByID[e.ParticipantNamed.Participant]; ok {
			s.Members[i].Name = f.SealedText("name", e.ParticipantNamed.Name)
			s.Members[i].RenamedInTavolo = f.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_IMPORT || f.Actor.WithVersion
		}
	case *eventv1.Event_ConsentStated:
		s.evolveConsent(e.ConsentStated, f)
	case *eventv1.Event_RoomAsked:
		s.evolveRoomAsked(e.RoomAsked)
	case *eventv1.Event_UnloggedDecisionReported:
		outsideDecision := e.UnloggedDecisionReported
		at := f.Event.OccurredAt.AsTime()
		text := f.SealedText("text", outsideDecision.Text).By(outsideDecision.By)
		s.Unlogged = append(s.Unlogged, Unlogged{
			By: outsideDecision.By, Text: text, TakenOn: outsideDecision.TakenOn, At: at, Seq: f.Seq,
		})
	case *eventv1.Event_TutorChosen:
		if s.tutors == nil {
			s.tutors = map[string]string{}
		}
		s.tutors[e.TutorChosen.Participant] = e.TutorChosen.Tutor
	case *eventv1.Event_DelegationSet:
		s.applyDelegationSet(e.DelegationSet)
	case *eventv1.Event_LetterheadWritten:
		s.evolveLetterheadWritten(e.LetterheadWritten, f)
	case *eventv1.Event_StandingRuleSet:
		s.evolveStandingRule(e.StandingRuleSet, f)
	case *eventv1.Event_TaskTaken:
		s.evolveTaskTaken(e.TaskTaken, f)
	case *eventv1.Event_TaskEnded:
		s.evolveTaskEnded(e.TaskEnded, f)
	case *eventv1.Event_TaskReviewed:
		s.evolveTaskReviewed(e.TaskReviewed, f.Actor)
	case *eventv1.Event_RequestExplained, *eventv1.Event_LetterSent, *eventv1.Event_LetterLinked,
		*eventv1.Event_LetterLinkRevoked, *eventv1.Event_LetterTakenBack:
		s.evolveLetters(f)
	case *eventv1.Event_ManagementNamed:
		s.evolveManagementNamed(e.ManagementNamed)
	case *eventv1.Event_VisitRecorded:
		s.evolveVisitRecorded(e.VisitRecorded, f)
	case *eventv1.Event_VisitWithdrawn:
		s.evolveVisitWithdrawn(e.VisitWithdrawn)
	case *eventv1.Event_SeatsMerged:
		s.evolveMerged(e.SeatsMerged, f)
	case *eventv1.Event_SeatsSplit:
		s.evolveSplit(e.SeatsSplit, f)
	case *eventv1.Event_MembershipEnded:
		s.evolveMembershipEnded(e.MembershipEnded, f)
	case *eventv1.Event_MembershipResumed:
		s.evolveMembershipResumed(e.MembershipResumed, f.Event.OccurredAt.AsTime())
	case *eventv1.Event_ParticipantForgotten:
		s.evolveForgotten(e.ParticipantForgotten, f)
	case *eventv1.Event_PublicationSet:
		s.evolvePublication(e.PublicationSet, f.Seq)
	}
}
