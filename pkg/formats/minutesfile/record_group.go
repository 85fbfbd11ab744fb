package minutesfile

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Every file describes its group and its department. When it corrects a meeting, it leaves what has changed since.

// formerGroup is an earlier description of the group.
type formerGroup struct {
	Title string
	Scope eventv1.Scope
	Area  eventv1.Area
	Stage eventv1.Stage
	// Until is the time of the change. An import dates it at the opening of the file's meeting.
	Until time.Time
}

func (in Initiative) description() formerGroup {
	return formerGroup{
		Title: in.Title, Scope: toProto[eventv1.Scope](in.Scope), Area: toProto[eventv1.Area](in.Area),
		Stage: toProto[eventv1.Stage](in.Stage),
	}
}

// completedFrom takes what the file does not state from the record, because an import would otherwise erase it.
func (in Initiative) completedFrom(recorded Initiative) Initiative {
	in.Title = cmp.Or(in.Title, recorded.Title)
	in.Stage = cmp.Or(in.Stage, recorded.Stage)
	if in.Area == "" {
		in.Scope = cmp.Or(in.Scope, recorded.Scope)
	}
	if in.Scope == recorded.Scope {
		in.Area = cmp.Or(in.Area, recorded.Area)
	}
	return in
}

func (r *Record) formerGroups(decrypt Open) (former []formerGroup) {
	for _, d := range r.Initiative.FormerDescriptions {
		former = append(former, formerGroup{decrypt(d.Title), d.Labels.Scope, d.Labels.Area, d.Labels.Stage, d.Until})
	}
	return former
}

// isOutdated reports whether the group once had this description, and lost it to another meeting or to an edit in
// Tavolo. A file can still undo its own correction.
func (r *Recorded) isOutdated(inFile formerGroup) bool {
	if r.Session == nil {
		return false
	}

	for _, former := range slices.Backward(r.FormerGroups) {
		described := inFile
		if r.isSameText(inFile.Title, former.Title) {
			described.Title = former.Title
		}
		if described.Until = former.Until; described == former {
			return !former.Until.Equal(r.Session.Session.OpenedAt)
		}
	}
	return false
}

func (r *Recorded) hasFormerTitle(group Initiative) bool {
	isRenamed := group.Title != "" && !r.isSameText(group.Title, r.Initiative.Title)
	return isRenamed && (r.isOutdated(group.description()) || r.isOutdated(group.completedFrom(*r.Initiative).description()))
}

// outdatedNames leaves out a name that this meeting's file replaced, so that the file can undo its own correction.
func (r *Record) outdatedNames(decrypt Open) (names []string) {
	for _, former := range r.Workspace.FormerNames {
		if !former.Until.Equal(r.Session.OpenedAt) {
			names = append(names, decrypt(former.Name))
		}
	}
	return names
}

// exportedRegion returns the region of a meeting's day, or today's if the department had none then.
func exportedRegion(department *workspace.State, openedAt time.Time) string {
	return cmp.Or(department.At(openedAt).Region, department.Region)
}
