// Package session implements the lifecycle of a session: a meeting of a group.
//
//	prepared ──OpenSession──► open ──CloseSession──► closed
//
// People may come and go until the close, and the notebook may change until the minutes are approved. An open meeting
// discusses one item of its agenda after another, and may pause. After the close, participants may approve the
// minutes; a later change of the minutes needs a new approval. SessionCorrected replaces wrong records.
//
// Decide dispatches each command to its handler. The contributions to the discussion are in package item, and the votes
// in package decision.
package session

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/latechange"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Phase is the stage of a session's lifecycle. Unknown means that the session was never announced.
type Phase int

const (
	Unknown  Phase = iota // the meeting does not exist, because no one has announced it
	Prepared              // announced, but not begun
	Open
	Closed
	CalledOff
)

// State is the result of folding a session's events. It must be changed only through Evolve.
type State struct {
	Phase Phase
	Title decider.Words
	// ReplacedTexts are the earlier titles and places, oldest first.
	ReplacedTexts []decider.Words
	Kind          eventv1.SessionKind
	// PreparedAt is when the meeting was created and announced, which puts it in the phase Prepared.
	PreparedAt time.Time
	StartsAt   time.Time
	OpenedAt   time.Time
	ClosedAt   time.Time
	End        End
	// FirstClosedAt is the first confirmed end that a reopening has undone, or zero.
	FirstClosedAt time.Time
	// LastEntryAt is the time of the last entry in the open session itself, or zero if only an import wrote it.
	LastEntryAt time.Time
	// earlierEnd is EarlierEnd by the session's own entries. reopenedAt is zero unless it was reopened.
	earlierEnd, reopenedAt time.Time
	// WholeDay is true if only the date of the meeting is known. Its start and end times are then noon, Italian time.
	WholeDay bool
	// WrittenLater is true if the meeting was written up in the notebook after it took place. All its entries are dated at
	// OpenedAt, and lastWrittenAt is when the latest was really made.
	WrittenLater  bool
	lastWrittenAt time.Time
	// closeWrittenAt is when the close of such a meeting was recorded, or zero.
	closeWrittenAt time.Time
	// Unnamed counts the attendees whom imported minutes mention without a name. Its keys are codes of stakeholder
	// groups.
	Unnamed map[string]uint32
	// MovedFrom lists the start times from which the meeting was rescheduled, oldest first.
	MovedFrom []time.Time
	// CalledOffAt is when the meeting was called off, or zero. CalledOffBecause is the reason.
	CalledOffAt      time.Time
	CalledOffBecause decider.Words
	// Votes lists the full ids of the decisions whose voting was opened in this session, in order. It lacks votes from
	// earlier versions of Tavolo, which did not record this, and agreements from before a start that was undone.
	Votes []string
	// Minutes is the planned duration of the meeting in minutes, or 0 if none was given.
	Minutes uint32
	// Place is where the meeting takes place: a room, an address or a link.
	Place decider.Words
	// Seats is the attendance list, in the order in which people were added. People who left stay on it.
	Seats []Seat
	// Guests lists the visitors who came. They are not in Seats, so nothing counts them.
	Guests []Seat
	// merges has the merges in Seats that are not undone.
	merges []merge
	// beforeOpening is what the attendance becomes again if the start is undone.
	beforeOpening attendanceLists
	// AttendanceCorrections lists the changes of Seats after the close, oldest first.
	AttendanceCorrections []AttendanceCorrection
	// LateChanges has the changes of the notes, the attendance and the agenda after the close.
	LateChanges latechange.Changes
	// Items is the agenda, as full item ids.
	Items []string
	// OpenedSeq is the log sequence of the commit that opened the session.
	OpenedSeq uint64
	// ClosedSeq is that of the commit that first closed it, or 0. Only a reopening before the end is confirmed resets it.
	ClosedSeq uint64
	// Corrections is the number of times that the whole record of the session was replaced by a correction.
	Corrections int
	// CurrentItem is the agenda item under discussion, or empty. It is set only while the session is open.
	CurrentItem string
	Paused      bool
	// Reached lists the agenda items that the meeting has reached so far, each with the time when its discussion began.
	Reached []Reached
	// MinutesSeq is the log sequence of the last commit of the session itself that changed the minutes. It does not
	// reflect commits of agenda items and decisions, although they can change the minutes too.
	MinutesSeq uint64
	// MinutesSent is true once a facilitator has passed the minutes on to the group.
	MinutesSent bool
	// Approvals holds each participant's latest approval of the minutes, in the order in which they first approved.
	Approvals []Approval
	// Adoption is the group's approval of the minutes. Reopening or correcting the session voids it.
	Adoption Adoption
	// UnreadAnswers lists the agreements whose count lets the last approval lapse if it shows a denial.
	UnreadAnswers []string
	// Lapse is the last approval that did not count. It is nil if there was none, or another has followed.
	Lapse *eventv1.ApprovalLapsed
	// Lead is the id of the participant who is the meeting's leader. It is empty if the group's facilitators lead it.
	Lead string
	// Asks has one entry for each participant who has asked to lead the meeting and awaits election, oldest first.
	Asks []Ask
	// Leads lists the meeting's leaders over time, with one entry for each change of leader.
	Leads []LeadChange
	// Documents lists the uploaded files in the order in which they were added. Withdrawn ones stay, without content.
	Documents []Document
	// Notes holds the paragraphs of all items, each item's in order.
	Notes []Paragraph
	// Postponed lists the items that the group will talk about again.
	Postponed []string
	// Themes holds the themes that were identified in a focus group's contributions, or nil.
	Themes *questionnaire.Themes
	// Unclear is the number of "this is unclear" signals that participants have sent since the current agenda item was
	// last explained.
	Unclear uint32
	// Circle is the round of speaking turns that is in progress, or nil. In a round, each person gets one turn.
	Circle *Circle
	// Circles counts how often this session has begun to go around the circle, giving each person one turn to speak.
	Circles int
	// RoundSpeakers lists who spoke in a round, except in those that open and close the meeting.
	RoundSpeakers []string
	// Forms is the list of activities (forms of group work) that took place, in order. Examples are rounds of speaking
	// turns, silent writing and breaks.
	Forms []Activity
	// Calls holds the open calls for help, as the ids of the participants who are calling their tutor (support person).
	Calls []string
	// ResumedAt is when the last break ended, or zero.
	ResumedAt time.Time
	// PartOf is the id of the plenary session if this session is one of its working groups, and empty otherwise.
	PartOf string
	// Groups maps each participant of this plenary session to the session id of their working group (breakout session).
	Groups map[string]string
	// Dates is the poll in which people say on which dates they can come to the meeting, or nil if there was no such
	// poll.
	Dates      *Dates
	isImported bool
	// isLeftOpenByImport is true if an import opened the meeting, and no one has reopened it. It outlasts a correction.
	isLeftOpenByImport bool
}

// Approval records that a participant approved the minutes.
type Approval struct {
	Participant string
	// Seq is the log sequence that identifies the version of the minutes that was approved.
	Seq uint64
}

// Clone returns a copy into which events can be folded without modifying the original. It copies the lists that events
// modify, such as the activities (Forms), the candidates for leader (Asks) and the discussed items (Reached).
func (s *State) Clone() *State {
	clone := *s
	clone.Seats, clone.Items, clone.Approvals = slices.Clone(s.Seats), slices.Clone(s.Items), slices.Clone(s.Approvals)
	clone.Votes, clone.Documents, clone.Forms = slices.Clone(s.Votes), slices.Clone(s.Documents), slices.Clone(s.Forms)
	clone.Asks, clone.Leads, clone.Reached = cloneLeadRequests(s.Asks), slices.Clone(s.Leads), slices.Clone(s.Reached)
	clone.Notes = slices.Clone(s.Notes)
	return &clone
}

// Decide returns the events that a command causes in a session, or refuses the command. roll looks up group members.
func Decide(s *State, cmd *commandv1.Command, roll decision.Roll, now time.Time) ([]*eventv1.Event, error) {
	if s.Phase == Unknown && cmd.GetPrepareSession() == nil {
		return nil, decider.Refuse("session/unknown")
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	emit := decider.Emitter(at)

	switch c := cmd.Of.(type) {
	case *commandv1.Command_PrepareSession:
		if cmd.WrittenIn != "" && s.Phase != Unknown { // another device has prepared it meanwhile
			return nil, nil
		}
		return emit(s.prepare(c.PrepareSession))
	case *commandv1.Command_DescribeSession:
		return s.rescheduling(at)(s.describe(c.DescribeSession, now))
	case *commandv1.Command_SetAgenda:
		return emit(s.setAgenda(c.SetAgenda))
	case *commandv1.Command_OpenSession:
		if cmd.WrittenIn != "" {
			return s.openAsWritten(c.OpenSession, roll, at)
		}
		return s.open(c.OpenSession, roll, at)
	case *commandv1.Command_CloseSession:
		return s.close(c.CloseSession, at, now)
	case *commandv1.Command_CorrectSession:
		return emit(s.correct(c.CorrectSession, roll))

	case *commandv1.Command_CallOffSession:
		return emit(s.callOff(c.CallOffSession))
	case *commandv1.Command_ReopenSession:
		return emit(s.reopen(now))
	case *commandv1.Command_TakeBackOpening:
		return emit(s.takeBackOpening(now))

	case *commandv1.Command_SeatParticipants:
		if err := s.checkMayArrive(c.SeatParticipants, cmd.Actor, at.AsTime()); err != nil {
			return nil, err
		}
		return s.addAttendees(c.SeatParticipants, cmd.Actor, roll, at)
	case *commandv1.Command_UnseatParticipant:
		return s.unseatParticipant(c.UnseatParticipant, at)
	case *commandv1.Command_AssignWorkingGroups:
		return emit(s.assignGroups(c.AssignWorkingGroups))
	case *commandv1.Command_ChooseWorkingGroup:
		return emit(s.chooseGroup(c.ChooseWorkingGroup, roll))

	case *commandv1.Command_AskToLead:
		return emit(s.askToLead(c.AskToLead, now))
	case *commandv1.Command_AgreeToLead:
		return s.agreeToLead(c.AgreeToLead, at)
	case *commandv1.Command_HandOverLead:
		return emit(s.handOverLead(c.HandOverLead.Participant, roll))

	case *commandv1.Command_SetCurrentItem:
		return emit(s.setCurrentItem(c.SetCurrentItem.Item))
	case *commandv1.Command_PauseSession:
		return emit(s.pause())
	case *commandv1.Command_ResumeSession:
		return emit(s.resume())
	case *commandv1.Command_ApproveMinutes:
		return emit(s.approveMinutes(c.ApproveMinutes))
	case *commandv1.Command_MarkMinutesSent:
		return emit(s.markMinutesSent())
	case *commandv1.Command_RecordGroupThemes:
		return emit(s.recordThemes(c.RecordGroupThemes))

	case *commandv1.Command_TakeNotes:
		if c.TakeNotes.MoveFrom != "" {
			return emit(s.moveNotes(c.TakeNotes))
		}
		return s.takeNotes(cmd, roll, at)
	case *commandv1.Command_ForgetNotes:
		return emit(s.forgetNotes(c.ForgetNotes))
	case *commandv1.Command_PostponeItem:
		return s.postponeItem(c.PostponeItem, cmd.Actor, at)

	case *commandv1.Command_AskClarity:
		return emit(s.signalUnclear())
	case *commandv1.Command_GiveClarity:
		return emit(s.clearUnclearSignals())
	case *commandv1.Command_BeginCircle:
		return emit(s.beginCircle(c.BeginCircle))
	case *commandv1.Command_AnswerCircle:
		return emit(s.answerCircle(c.AnswerCircle))
	case *commandv1.Command_BeginWriting:
		return emit(s.beginWriting())
	case *commandv1.Command_WriteNote:
		return emit(s.countSilentNote())
	case *commandv1.Command_EndWriting:
		return emit(s.endWriting())
	case *commandv1.Command_CallTutor:
		return emit(s.setHelpRequest(c.CallTutor))
	case *commandv1.Command_TakeTemperature:
		return emit(s.recordThumbs(c.TakeTemperature))

	case *commandv1.Command_AddDocument:
		return emit(s.addDocument(c.AddDocument, roll))
	case *commandv1.Command_WithdrawDocument:
		return emit(s.withdrawDocument(c.WithdrawDocument, cmd.Actor))
	case *commandv1.Command_HideDocument:
		return emit(s.hideDocument(c.HideDocument))
	case *commandv1.Command_ForgetDocument:
		return emit(s.forgetDocument(c.ForgetDocument))

	case *commandv1.Command_AskDates:
		return emit(s.askDates(c.AskDates, now))
	case *commandv1.Command_AnswerDates:
		return emit(s.answerDates(c.AnswerDates))
	case *commandv1.Command_TakeBackDatesAnswer:
		return emit(s.withdrawPollAnswer(c.TakeBackDatesAnswer))
	case *commandv1.Command_MergeDatesAnswers:
		return emit(s.mergeDatesAnswers(c.MergeDatesAnswers))
	case *commandv1.Command_ChooseDate:
		return s.rescheduling(at)(s.chooseDate(c.ChooseDate, now))
	case *commandv1.Command_EndDates:
		return emit(s.endDates())
	}

	return nil, decider.Refuse("session/not-its-command")
}

func (s *State) prepare(c *commandv1.PrepareSession) (proto.Message, error) {
	if s.Phase != Unknown {
		return nil, decider.Refuse("session/already-prepared", "session", c.Session)
	}
	if err := checkDuration(c.Minutes); err != nil {
		return nil, err
	}

	return &eventv1.SessionPrepared{
		Title: c.Title.GetSealed(), Kind: c.Kind, StartsAt: c.StartsAt, Minutes: c.Minutes, Place: c.Place.GetSealed(),
		PartOf: c.PartOf,
	}, nil
}

func (s *State) describe(c *commandv1.DescribeSession, now time.Time) (proto.Message, error) {
	if err := cmp.Or(s.requireNotOver(), checkDuration(c.Minutes), s.checkTookPlace(c, now)); err != nil {
		return nil, err
	}
	return &eventv1.SessionDescribed{
		Title: c.Title.GetSealed(), Kind: c.Kind, StartsAt: c.StartsAt, Minutes: c.Minutes, Place: c.Place.GetSealed(),
	}, nil
}

func (s *State) setAgenda(c *commandv1.SetAgenda) (proto.Message, error) {
	if err := cmp.Or(s.requireOpenNotebook(), checkAgenda(c.Items)); err != nil {
		return nil, err
	}
	if !c.Append {
		return &eventv1.AgendaSet{Items: c.Items}, nil
	}

	missing := slices.DeleteFunc(slices.Clone(c.Items), func(id string) bool { return slices.Contains(s.Items, id) })
	if len(missing) == 0 {
		return nil, nil
	}
	return &eventv1.AgendaSet{Items: slices.Concat(s.Items, missing)}, nil
}

func (s *State) open(c *commandv1.OpenSession, roll decision.Roll, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if s.Phase == Open {
		return nil, nil
	}
	if err := cmp.Or(s.requireNotOver(), decision.CheckUnnamed(c.Unnamed)); err != nil {
		return nil, err
	}

	if c.OnPlannedDay {
		if s.StartsAt.IsZero() || s.StartsAt.After(at.AsTime()) {
			return nil, decider.Refuse("session/planned-day-ahead")
		}
		at = timestamppb.New(s.StartsAt)
	}

	events := decider.Events(at, &eventv1.SessionOpened{WholeDay: c.WholeDay, Unnamed: c.Unnamed, WrittenLater: c.OnPlannedDay})
	if correction := s.staleMarks(at.AsTime(), roll); correction != nil {
		events = append(events, eventv1.NewEvent(at, correction))
	}

	return events, nil
}

// close dates its event at c.EndedAt, or else at commandTime. It returns no event if the meeting is already closed.
func (s *State) close(
	c *commandv1.CloseSession, commandTime *timestamppb.Timestamp, now time.Time,
) ([]*eventv1.Event, error) {
	closed := &eventv1.SessionClosed{}
	if s.WrittenLater { // an unknown end is recorded as equal to the start
		commandTime, closed.WrittenUpAt = timestamppb.New(s.OpenedAt), timestamppb.New(now)
	}

	endedAt := cmp.Or(c.EndedAt, commandTime)
	switch {
	case s.Phase == Closed:
		return nil, nil
	case s.Phase != Open:
		return nil, decider.Refuse("session/not-open")
	case c.EndedAt != nil && c.EndedAt.AsTime().After(now):
		return nil, decider.Refuse("session/ends-later")
	case endedAt.AsTime().Before(s.OpenedAt):
		return nil, decider.Refuse("session/closed-before-opened")
	}

	return decider.Events(endedAt, closed), nil
}

func (s *State) correct(c *commandv1.CorrectSession, lookUpMember decision.Roll) (proto.Message, error) {
	attendance, err := checkAttendanceEntries(c.Seats, lookUpMember)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(checkAgenda(c.Items), decision.CheckUnnamed(c.Unnamed)); err != nil {
		return nil, err
	}

	switch {
	case c.OpenedAt == nil && c.ClosedAt != nil:
		return nil, decider.Refuse("session/not-open")
	case c.ClosedAt != nil && c.ClosedAt.AsTime().Before(c.OpenedAt.AsTime()):
		return nil, decider.Refuse("session/closed-before-opened")
	}

	return &eventv1.SessionCorrected{
		Title: c.Title.GetSealed(), Kind: c.Kind, OpenedAt: c.OpenedAt, ClosedAt: c.ClosedAt, Seats: attendance,
		Items: c.Items, WholeDay: c.WholeDay, Unnamed: c.Unnamed, Place: c.Place.GetSealed(),
		WrittenLater: s.WrittenLater && c.OpenedAt != nil,
	}, nil
}

// maxDurationMinutes is the longest planned duration of a meeting: one day, in minutes.
const maxDurationMinutes = 24 * 60

func checkDuration(minutes uint32) error {
	if minutes > maxDurationMinutes {
		return decider.Refuse("session/too-long",
			"found", strconv.Itoa(int(minutes)), "most", strconv.Itoa(maxDurationMinutes))
	}
	return nil
}

// RequireOpen returns an error if the meeting has not begun, was closed or was called off. The error's code says which.
func (s *State) RequireOpen() error {
	if s.Phase == Prepared {
		return decider.Refuse("session/not-open")
	}
	return s.requireNotOver()
}

func checkAgenda(items []string) error {
	seen := map[string]bool{}
	for _, item := range items {
		if seen[item] {
			return decider.Refuse("session/item-twice", "item", item)
		}
		seen[item] = true
	}

	return nil
}

// Evolve folds one event into the state. Each of the helpers ignores the events that do not concern it.
func Evolve(s *State, f decider.Fact) {
	s.noteLateChange(f)
	s.evolveLead(f)
	s.evolveFacilitation(f)
	s.evolveDates(f)
	s.evolveProgress(f)

	title, place := s.Title, s.Place
	changedMinutes := s.evolveSessionRecord(f) || s.evolveDocuments(f) || s.evolveNotes(f)
	if changedMinutes && !f.Event.CopiesSides() {
		s.MinutesSeq = f.Seq
	}
	s.evolveLastEntry(f)
	s.noteReplaced(title, s.Title)
	s.noteReplaced(place, s.Place)
}

func (s *State) noteReplaced(was, is decider.Words) {
	if was.Sealed != nil && was.Sealed != is.Sealed {
		s.ReplacedTexts = append(slices.Clip(s.ReplacedTexts), was)
	}
}

func (s *State) evolveSessionRecord(f decider.Fact) bool {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_SessionPrepared:
		prepared := e.SessionPrepared
		s.Phase, s.PreparedAt, s.PartOf = Prepared, at, prepared.PartOf
		s.Title, s.Place = f.SealedText("title", prepared.Title), f.SealedText("place", prepared.Place)
		s.Kind, s.StartsAt, s.Minutes = prepared.Kind, timeOrZero(prepared.StartsAt), prepared.Minutes
	case *eventv1.Event_SessionDescribed:
		described := e.SessionDescribed
		s.reschedule(timeOrZero(described.StartsAt))
		s.Title, s.Place = f.SealedText("title", described.Title), f.SealedText("place", described.Place)
		s.Kind, s.Minutes = described.Kind, described.Minutes
	case *eventv1.Event_ThemesRecorded:
		s.Themes = questionnaire.FoldThemes(f)
	case *eventv1.Event_WorkingGroupsAssigned:
		s.evolveGroups(e.WorkingGroupsAssigned)
	case *eventv1.Event_SessionOpened:
		if s.Phase == Open || s.Phase == Closed {
			s.OpenedAt = at
			break
		}
		s.Phase, s.OpenedAt, s.OpenedSeq = Open, at, f.Seq
		s.WholeDay, s.Unnamed, s.WrittenLater = e.SessionOpened.WholeDay, e.SessionOpened.Unnamed, e.SessionOpened.WrittenLater
		s.isImported, s.isLeftOpenByImport = isImport(f.Actor), isImport(f.Actor)
		s.beforeOpening = attendanceLists{seats: slices.Clone(s.Seats), guests: s.Guests}
	case *eventv1.Event_ParticipantSeated:
		s.evolveSeated(e.ParticipantSeated, f.Seq, at)
	case *eventv1.Event_CapacityNoted:
		s.applyDeclaredProfile(e.CapacityNoted)
	case *eventv1.Event_ParticipantLeft:
		s.applyDeparture(e.ParticipantLeft, f.Seq, at)
	case *eventv1.Event_AttendeeMerged:
		s.evolveMerged(e.AttendeeMerged, f.Seq, at)
		return s.Phase == Open // the minutes name her once anyway, so the members' approvals stay
	case *eventv1.Event_AttendanceCorrected:
		s.evolveAttendanceCorrected(e.AttendanceCorrected, f)
	case *eventv1.Event_AgendaSet:
		s.Items = e.AgendaSet.Items
		s.setItemAndPauseIfValid(s.CurrentItem, s.Paused)
	case *eventv1.Event_NotesMoved:
		s.evolveNotesMoved(e.NotesMoved)
	case *eventv1.Event_ApprovalEnded:
		s.Adoption, s.Lapse = Adoption{}, nil
	case *eventv1.Event_SessionReopened:
		s.isLeftOpenByImport = false
		s.evolveReopened()
	case *eventv1.Event_OpeningTakenBack:
		s.Phase, s.WrittenLater, s.lastWrittenAt = Prepared, false, time.Time{}
		s.OpenedAt, s.ClosedAt, s.FirstClosedAt, s.OpenedSeq = time.Time{}, time.Time{}, time.Time{}, 0
		s.Reached, s.Adoption, s.Lapse, s.End, s.LastEntryAt = nil, Adoption{}, nil, End{}, time.Time{}
		s.ClosedSeq, s.earlierEnd, s.reopenedAt, s.Votes = 0, time.Time{}, time.Time{}, nil
		s.stopProceedings(at)
		if e.OpeningTakenBack.RestoresAttendance {
			s.Seats, s.Guests = slices.Clone(s.beforeOpening.seats), s.beforeOpening.guests
			s.merges, s.AttendanceCorrections = nil, nil
		}
	case *eventv1.Event_SessionClosed:
		s.ClosedSeq = cmp.Or(s.ClosedSeq, f.Seq)
		s.Phase, s.ClosedAt, s.closeWrittenAt = Closed, at, timeOrZero(e.SessionClosed.WrittenUpAt)
		s.End = End{AtLastEntry: e.SessionClosed.AtLastEntry, Unconfirmed: e.SessionClosed.Unconfirmed}
		s.Lead, s.Asks = "", nil
		s.stopProceedings(at)
	case *eventv1.Event_SessionCorrected:
		s.evolveCorrected(e.SessionCorrected, f)
	default:
		return false
	}

	return true
}

// evolveCorrected replaces the state with the contents of the correction. It keeps the fields that a correction does
// not cover, such as the documents and the votes.
func (s *State) evolveCorrected(e *eventv1.SessionCorrected, f decider.Fact) {
	old := *s
	*s = State{
		Phase: Prepared, Corrections: old.Corrections + 1,
		Title: f.SealedText("title", e.Title), Kind: e.Kind, Items: e.Items, WholeDay: e.WholeDay, Unnamed: e.Unnamed,
		// Kept from the old state:
		ReplacedTexts: old.ReplacedTexts,
		PreparedAt:    old.PreparedAt, StartsAt: old.StartsAt, MovedFrom: old.MovedFrom, Dates: old.Dates,
		Minutes: old.Minutes, Place: old.Place, Votes: old.Votes, Documents: old.Documents, Themes: old.Themes,
		Forms: old.Forms, Reached: old.Reached, Leads: old.Leads, PartOf: old.PartOf, Groups: old.Groups,
		Notes: old.Notes, Postponed: old.Postponed, RoundSpeakers: old.RoundSpeakers, FirstClosedAt: old.FirstClosedAt,
		AttendanceCorrections: old.AttendanceCorrections, LateChanges: old.LateChanges, MinutesSent: old.MinutesSent,
	}

	if e.WrittenLater {
		s.WrittenLater, s.lastWrittenAt, s.closeWrittenAt = true, old.lastWrittenAt, old.closeWrittenAt
	}
	if e.OpenedAt != nil && old.StartsAt.Equal(old.OpenedAt) { // past minutes have no plan of their own
		s.StartsAt = e.OpenedAt.AsTime()
	}
	if e.Place != nil {
		s.Place = f.SealedText("place", e.Place)
	}
	if e.OpenedAt != nil {
		s.Phase, s.OpenedAt, s.OpenedSeq = Open, e.OpenedAt.AsTime(), f.Seq
		s.isLeftOpenByImport = old.isLeftOpenByImport || old.OpenedAt.IsZero() && isImport(f.Actor)
	}
	if e.ClosedAt != nil {
		s.Phase, s.ClosedAt, s.End.Unconfirmed = Closed, e.ClosedAt.AsTime(), old.End.Unconfirmed
		s.ClosedSeq = cmp.Or(old.ClosedSeq, f.Seq)
	} else {
		s.Lead, s.Asks = old.Lead, old.Asks
	}

	for _, entry := range e.Seats {
		s.applyAttendance(entry, f.Seq, f.Event.OccurredAt.AsTime())
		oldIndex := old.attendeeIndex(entry.Participant)
		// Unchanged presence must not count as a new arrival or departure.
		isPresenceUnchanged := !entry.Guest && oldIndex >= 0 && old.Seats[oldIndex].Left == entry.Absent
		if isPresenceUnchanged {
			s.Seats[len(s.Seats)-1].keepMoves(old.Seats[oldIndex])
		}
	}

	s.setItemAndPauseIfValid(old.CurrentItem, old.Paused)
}

func timeOrZero(at *timestamppb.Timestamp) time.Time {
	if at == nil {
		return time.Time{}
	}
	return at.AsTime()
}
