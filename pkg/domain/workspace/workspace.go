// Package workspace decides the life of a workspace, which is a department's own log. It is founded once, and its
// name and region can be corrected. The log also records when it was restored from a backup, how long personal data is
// kept (retention.go), and which counts are too small to publish (smallcells.go). The people in a workspace are in package initiative.
package workspace

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// State is the fold of a workspace's events.
type State struct {
	Founded bool
	Name    decider.Words
	Region  string
	// Places are the regions to which the department belonged, and when it closed, oldest first.
	Places []Place
	// Retention is indexed by the kind of data.
	Retention [int(eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS) + 1]Retention
	// InfluencePeriods are the periods with questions on perceived influence, oldest first.
	InfluencePeriods []InfluencePeriod
	// SmallCells are the thresholds for small counts that administrators set, oldest first.
	SmallCells []SmallCells
	// Restores are the entries which say that the log continues from a backup, oldest first.
	Restores []Restore
}

// Place is where a department belongs from a moment on.
type Place struct {
	From   time.Time
	Region string
	// Closed: the department no longer exists. It became part of MergedInto, if that is not empty.
	Closed     bool
	MergedInto string
}

// At returns where the department belonged at a moment. Before its founding that is the region of its founding,
// because minutes of older meetings are recorded later.
func (s *State) At(at time.Time) Place {
	var p Place
	for i, x := range s.Places {
		if i == 0 || !x.From.After(at) {
			p = x
		}
	}
	return p
}

// FoundedAt returns when the department was founded here, or the zero time.
func (s *State) FoundedAt() time.Time {
	if len(s.Places) == 0 {
		return time.Time{}
	}
	return s.Places[0].From
}

// move adds a place that holds from its moment until the next place. Old minutes are recorded later, and do not move
// a department back.
func (s *State) move(p Place) {
	s.Places = slices.DeleteFunc(slices.Clone(s.Places), func(x Place) bool { return x.From.Equal(p.From) })
	s.Places = append(s.Places, p)
	slices.SortFunc(s.Places, func(a, b Place) int { return a.From.Compare(b.From) })
	s.Region = s.Places[len(s.Places)-1].Region
}

// Clone returns a copy.
func (s *State) Clone() *State { c := *s; return &c }

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, now time.Time) ([]*eventv1.Event, error) {
	at := cmd.OccurredAt
	if at == nil {
		at = timestamppb.New(now)
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_FoundWorkspace:
		if s.Founded {
			return nil, decider.Refuse("workspace/already-founded", "workspace", c.FoundWorkspace.Workspace)
		}
		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.WorkspaceFounded{Name: c.FoundWorkspace.Name.GetSealed(), Region: c.FoundWorkspace.Region})}, nil
	case *commandv1.Command_DescribeWorkspace:
		if !s.Founded {
			return nil, decider.Refuse("workspace/unknown", "workspace", c.DescribeWorkspace.Workspace)
		}

		d := c.DescribeWorkspace
		if d.MergedInto != "" && (!d.Closed || d.MergedInto == d.Workspace || !isID(d.MergedInto)) {
			return nil, decider.Refuse("command/malformed")
		}

		if d.Since != nil {
			if d.Since.AsTime().After(now) {
				return nil, decider.Refuse("workspace/since-later")
			}
			at = d.Since
		}

		described := &eventv1.WorkspaceDescribed{
			Name: d.Name.GetSealed(), Region: d.Region, Closed: d.Closed, MergedInto: d.MergedInto,
		}

		return []*eventv1.Event{eventv1.NewEvent(at, described)}, nil
	case *commandv1.Command_ReportRestore:
		if !s.Founded {
			return nil, decider.Refuse("workspace/unknown", "workspace", c.ReportRestore.Workspace)
		}
		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.RestoreReported{Kept: c.ReportRestore.Kept, Checkpoint: c.ReportRestore.Checkpoint})}, nil
	case *commandv1.Command_ExplainRestore:
		return decideExplanation(s, c.ExplainRestore, now)
	case *commandv1.Command_OpenInfluencePeriod, *commandv1.Command_CloseInfluencePeriod:
		return s.decideInfluence(cmd, now)
	case *commandv1.Command_StateRetention:
		return decideRetention(s, c.StateRetention, now)
	case *commandv1.Command_SetSmallCells:
		return decideSmallCells(s, c.SetSmallCells, now)
	case *commandv1.Command_ReportRetention:
		if !s.Founded {
			return nil, decider.Refuse("workspace/unknown", "workspace", c.ReportRetention.Workspace)
		}
		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.RetentionReported{Data: c.ReportRetention.Data, Count: c.ReportRetention.Count})}, nil
	}

	return nil, decider.Refuse("workspace/not-its-command")
}

// isID reports whether a text can be the id of a department: it stands in the log in clear, so no words may.
func isID(text string) bool {
	return len(text) <= 64 && strings.Trim(text, "abcdefghijklmnopqrstuvwxyz0123456789-_") == "" &&
		!strings.Contains(text, " ")
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	if s.evolveRetention(f) || s.evolveInfluence(f) {
		return
	}

	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_WorkspaceFounded:
		s.Founded, s.Name = true, f.Words("name", e.WorkspaceFounded.Name)
		s.move(Place{From: f.Event.OccurredAt.AsTime(), Region: e.WorkspaceFounded.Region})
	case *eventv1.Event_WorkspaceDescribed:
		x := e.WorkspaceDescribed
		s.Name = f.Words("name", x.Name)
		s.move(Place{f.Event.OccurredAt.AsTime(), x.Region, x.Closed, x.MergedInto})
	case *eventv1.Event_RestoreReported:
		s.foldRestore(e.RestoreReported, f.Seq)
	case *eventv1.Event_SmallCellsSet:
		s.foldSmallCells(e.SmallCellsSet, f)
	}
}
