// Package workspace implements the lifecycle and the settings of a workspace, which holds the event log of one
// department. A workspace is created (founded) once, and its name and region can be changed. It also records restores
// from backups, how long personal data are kept (retention.go), and which counts are too small to publish
// (smallcells.go). Package initiative manages the people.
package workspace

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

// State is the result of folding a workspace's events.
type State struct {
	// Founded is true once the workspace has been created.
	Founded bool
	Name    decider.Words
	Region  string
	// FormerNames lists the names that later descriptions replaced or repeated, oldest first.
	FormerNames []formerName
	// Contact is whom the public page names as the department's contact.
	Contact decider.Words
	// Notice is the controller's part of the privacy notice.
	Notice          Notice
	NoticeChangedAt time.Time
	// Places is the history of the department's region and of whether it is closed, oldest first.
	Places []Place
	// Retention is indexed by eventv1.PersonalData.
	Retention [int(eventv1.PersonalData_PERSONAL_DATA_NOTES) + 1]Retention
	// InfluencePeriods lists the periods of the survey on perceived influence, oldest first.
	InfluencePeriods []InfluencePeriod
	// SmallCells lists each setting of the threshold below which counts ("small cells") are hidden, oldest first.
	SmallCells []SmallCells
	// Restores lists the times that the event log was restored from a backup, oldest first.
	Restores []Restore
	// Answers lists the department's written responses to the warnings in its evaluation, oldest first.
	Answers []Answer
}

type formerName struct {
	Name  decider.Words
	Until time.Time
}

// Place is an entry in a department's history. It says which region the department is in, and whether it has closed.
type Place struct {
	// From is the time from which this entry in the department's history applies.
	From   time.Time
	Region string
	// Closed is true if, as of this history entry, the department no longer exists.
	Closed bool
	// MergedInto is set if this history entry records a merger. It is the workspace id of the absorbing department.
	MergedInto string
}

// At returns the history entry (a Place) that gives the department's region and closure at the given time. Minutes can
// be imported for meetings that are older than the workspace, so an earlier time gets the first entry.
func (s *State) At(at time.Time) Place {
	var place Place
	for i, candidate := range s.Places {
		if i == 0 || !candidate.From.After(at) {
			place = candidate
		}
	}
	return place
}

// FoundedAt returns when the department's history begins, normally the creation of its workspace, or the zero time.
func (s *State) FoundedAt() time.Time {
	if len(s.Places) == 0 {
		return time.Time{}
	}
	return s.Places[0].From
}

// addToRegionHistory replaces any entry with the same time. The current region comes from the latest entry, so old
// minutes do not bring back an old region.
func (s *State) addToRegionHistory(entry Place) {
	s.Places = slices.DeleteFunc(slices.Clone(s.Places), func(other Place) bool { return other.From.Equal(entry.From) })
	s.Places = append(s.Places, entry)
	slices.SortFunc(s.Places, func(a, b Place) int { return a.From.Compare(b.From) })
	s.Region = s.Places[len(s.Places)-1].Region
}

// Clone returns a shallow copy. Evolve never changes a slice in place.
func (s *State) Clone() *State { c := *s; return &c }

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, now time.Time) ([]*eventv1.Event, error) {
	// Only some commands may be backdated. An emitter turns a handler's (payload, error) into events with its time.
	commandTime := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	emitAtCommandTime := decider.Emitter(commandTime)
	emitAtNow := decider.Emitter(timestamppb.New(now))

	switch c := cmd.Of.(type) {
	case *commandv1.Command_FoundWorkspace:
		return emitAtCommandTime(s.create(c.FoundWorkspace))
	case *commandv1.Command_DescribeWorkspace:
		return s.describe(c.DescribeWorkspace, commandTime, now)
	case *commandv1.Command_ReportRestore:
		return emitAtCommandTime(s.reportRestore(c.ReportRestore))
	case *commandv1.Command_ExplainRestore:
		return emitAtNow(s.explainRestore(c.ExplainRestore))
	case *commandv1.Command_OpenInfluencePeriod:
		return emitAtNow(s.openInfluencePeriod(c.OpenInfluencePeriod, cmd, now))
	case *commandv1.Command_SwitchInfluence:
		return emitAtNow(s.switchInfluence(c.SwitchInfluence))
	case *commandv1.Command_CloseInfluencePeriod:
		return s.closeInfluencePeriod(c.CloseInfluencePeriod, cmd, now)
	case *commandv1.Command_AnswerCaution:
		return emitAtNow(s.answerCaution(c.AnswerCaution, now))
	case *commandv1.Command_StateRetention:
		return emitAtNow(s.setRetention(c.StateRetention, now))
	case *commandv1.Command_SetSmallCells:
		return emitAtNow(s.setSmallCells(c.SetSmallCells))
	case *commandv1.Command_WriteNotice:
		facts, err := s.writeNotice(c.WriteNotice)
		return decider.Events(timestamppb.New(now), facts...), err
	case *commandv1.Command_PublishContact:
		published := &eventv1.ContactPublished{Contact: c.PublishContact.Contact.GetSealed()}
		return emitAtNow(published, s.requireFounded(c.PublishContact.Workspace))
	case *commandv1.Command_ReportRetention:
		report := &eventv1.RetentionReported{
			Data: c.ReportRetention.Data, Count: c.ReportRetention.Count, DestroyedKeys: c.ReportRetention.Keys,
		}
		return emitAtCommandTime(report, s.requireFounded(c.ReportRetention.Workspace))
	}

	return nil, decider.Refuse("workspace/not-its-command")
}

func (s *State) requireFounded(id string) error {
	if !s.Founded {
		return decider.Refuse("workspace/unknown", "workspace", id)
	}
	return nil
}

func (s *State) create(c *commandv1.FoundWorkspace) (proto.Message, error) {
	if s.Founded {
		return nil, decider.Refuse("workspace/already-founded", "workspace", c.Workspace)
	}
	return &eventv1.WorkspaceFounded{Name: c.Name.GetSealed(), Region: c.Region}, nil
}

func (s *State) describe(
	c *commandv1.DescribeWorkspace, commandTime *timestamppb.Timestamp, now time.Time,
) ([]*eventv1.Event, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	// A department can be merged only when it closes, and only into another department.
	isValidMerger := c.Closed && c.MergedInto != c.Workspace && isWorkspaceID(c.MergedInto)
	switch {
	case c.MergedInto != "" && !isValidMerger:
		return nil, decider.Refuse("command/malformed")
	case c.Since != nil && c.Since.AsTime().After(now):
		return nil, decider.Refuse("workspace/since-later")
	}

	return decider.Events(cmp.Or(c.Since, commandTime), &eventv1.WorkspaceDescribed{
		Name: c.Name.GetSealed(), Region: c.Region, Closed: c.Closed, MergedInto: c.MergedInto,
	}), nil
}

// isWorkspaceID reports whether text has the form of a workspace id. It keeps free text out of an unencrypted field.
func isWorkspaceID(text string) bool {
	const maxLength, allowedCharacters = 64, "abcdefghijklmnopqrstuvwxyz0123456789-_"
	return len(text) <= maxLength && strings.Trim(text, allowedCharacters) == ""
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	s.evolveRetention(f)
	s.evolveInfluence(f)

	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_WorkspaceFounded:
		s.Founded, s.Name = true, f.SealedText("name", e.WorkspaceFounded.Name)
		s.addToRegionHistory(Place{From: f.Event.OccurredAt.AsTime(), Region: e.WorkspaceFounded.Region})
	case *eventv1.Event_WorkspaceDescribed:
		updateEvent := e.WorkspaceDescribed
		s.FormerNames = append(slices.Clip(s.FormerNames), formerName{s.Name, f.Event.OccurredAt.AsTime()})
		s.Name = f.SealedText("name", updateEvent.Name)
		s.addToRegionHistory(Place{
			From: f.Event.OccurredAt.AsTime(), Region: updateEvent.Region,
			Closed: updateEvent.Closed, MergedInto: updateEvent.MergedInto,
		})
	case *eventv1.Event_NoticeEntryWritten:
		s.evolveNotice(e.NoticeEntryWritten, f)
	case *eventv1.Event_ContactPublished:
		s.Contact = f.SealedText("contact", e.ContactPublished.Contact)
	case *eventv1.Event_RestoreReported:
		s.evolveRestore(e.RestoreReported, f.Seq, f.RecordedAt)
	case *eventv1.Event_CautionAnswered:
		s.evolveCautionAnswer(e.CautionAnswered, f)
	case *eventv1.Event_SmallCellsSet:
		s.evolveSmallCells(e.SmallCellsSet, f)
	}
}
