// Package latechange describes the changes to a meeting's notebook between its close and the approval of its minutes
// (docs/rules/notes.md). Each aggregate keeps its own, and package aggregate decides which commands make one.
package latechange

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
)

// Kind says what a change did. Its values are those of the API's LateChangeKind.
type Kind int

// The values of Kind.
const (
	Notes Kind = iota + 1
	Attendance
	ItemAdded
	ItemChanged
	ItemRemoved
	OutcomeAdded
	OutcomeChanged
	OutcomeReplaced
	OutcomeTakenBack
	TaskAdded
	TaskChanged
	TaskDropped
	Steps
)

// Change is one late change.
type Change struct {
	Kind Kind
	// Session is the closed meeting. Item is empty if the change concerns none.
	Session, Item string
	At            time.Time
	// By is empty if the author is not a participant.
	By string
}

// Of returns the change that a fact makes, or false if the fact is not late.
func Of(f decider.Fact, kind Kind, item string) (Change, bool) {
	mark := f.Event.GetAfterClose()
	change := Change{Kind: kind, Session: mark.GetSession(), Item: item, At: mark.GetAt().AsTime()}
	change.By = f.Actor.GetParticipant()
	return change, mark != nil
}

// Changes holds the last change of each kind to each item, oldest first. Typing makes one for every paragraph.
type Changes []Change

// With returns the changes after a fact. It does not modify c.
func (c Changes) With(f decider.Fact, kind Kind, item string) Changes {
	change, isLate := Of(f, kind, item)
	if !isLate {
		return c
	}

	isOutdated := func(old Change) bool { return old.Kind == kind && old.Session == change.Session && old.Item == item }
	return append(slices.DeleteFunc(slices.Clone(c), isOutdated), change)
}
