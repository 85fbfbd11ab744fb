package session

import (
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/latechange"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// noteLateChange reads the state before f.
func (s *State) noteLateChange(f decider.Fact) {
	if f.Event.AfterClose == nil {
		return
	}

	note := func(kind latechange.Kind, item string) { s.LateChanges = s.LateChanges.With(f, kind, item) }
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ParagraphWritten:
		note(latechange.Notes, e.ParagraphWritten.Item)
	case *eventv1.Event_ParagraphRemoved:
		if i := s.paragraphIndex(e.ParagraphRemoved.Paragraph); i >= 0 {
			note(latechange.Notes, s.Notes[i].Item)
		}
	case *eventv1.Event_NotesMoved:
		note(latechange.Notes, e.NotesMoved.FromItem)
		note(latechange.Notes, e.NotesMoved.Item)
	case *eventv1.Event_AttendanceCorrected:
		note(latechange.Attendance, "")
	case *eventv1.Event_ItemPostponed:
		note(latechange.ItemChanged, e.ItemPostponed.Item)
	case *eventv1.Event_ApprovalEnded:
		note(latechange.Steps, "")
	case *eventv1.Event_AgendaSet:
		added, removed := missingFrom(s.Items, e.AgendaSet.Items), missingFrom(e.AgendaSet.Items, s.Items)
		for _, item := range added {
			note(latechange.ItemAdded, item)
		}
		for _, item := range removed {
			note(latechange.ItemRemoved, item)
		}
		if len(added)+len(removed) == 0 && !slices.Equal(s.Items, e.AgendaSet.Items) {
			note(latechange.ItemChanged, "")
		}
	}
}

func missingFrom(list, items []string) []string {
	return slices.DeleteFunc(slices.Clone(items), func(item string) bool { return slices.Contains(list, item) })
}

// requireOpenNotebook refuses a change to a meeting that was called off, or whose minutes are approved.
func (s *State) requireOpenNotebook() error {
	switch {
	case s.Phase == CalledOff:
		return decider.Refuse("session/called-off")
	case s.MinutesApproved():
		return decider.Refuse("session/notes-approved")
	}
	return nil
}
