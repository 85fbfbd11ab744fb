package aggregate

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
)

// hiding is what an aggregate without sides remembers of its origin.
type hiding struct {
	whole *Aggregate
	// group has the sides of all members.
	group  *initiative.State
	reader string
	// figuresWait is true while the decision can be taken back without a trace.
	figuresWait bool
}

// WithoutSides returns the aggregate as a member reads it: other people's sides are unknown, so that nothing computed
// from it can reveal one. It keeps the side of reader, which may be empty. Lists of members and of attendees also keep
// the sides that people agreed to show. group is the aggregate's initiative, with all sides.
func (a *Aggregate) WithoutSides(reader string, group *initiative.State) *Aggregate {
	isReader := func(participant string) bool { return participant == reader && reader != "" }
	isShown := func(participant string) bool { return isReader(participant) || group.ShowsSide(participant) }

	hidden := *a
	hidden.hiding = &hiding{whole: a, group: group, reader: reader}
	switch a.Kind {
	case Initiative:
		hidden.Initiative = a.Initiative.WithoutSides(isShown)
	case Session:
		hidden.Session = a.Session.WithoutSides(isShown)
	case Decision:
		hidden.Decision = a.Decision.WithoutSides(isReader)
	case Questionnaire:
		hidden.Questionnaire = a.Questionnaire.WithoutSides()
	}

	return &hidden
}

// WithoutFiguresBySide returns an aggregate from WithoutSides whose Release is nil. Two counts of a show of hands that
// differ by one corrected tap would show that person's side.
func (a *Aggregate) WithoutFiguresBySide() *Aggregate {
	hidden, waiting := *a, *a.hiding
	waiting.figuresWait, hidden.hiding = true, &waiting
	return &hidden
}

// HidesSides reports whether the aggregate comes from WithoutSides.
func (a *Aggregate) HidesSides() bool { return a.hiding != nil }

// Release returns the aggregate from which figures by side may be computed, or nil if its reader gets none. A member
// gets them only for a closed vote whose rule counts sides.
func (a *Aggregate) Release() *Aggregate {
	switch {
	case a.hiding == nil:
		return a
	case a.Kind == Decision && a.Decision.ReleasesFiguresBySide() && !a.hiding.figuresWait:
		return a.hiding.whole
	}

	return nil
}

// RolesWaitForMeeting reports whether members get the roles of sides in a decision only once its meeting has closed. An
// agreement closes at once and can be taken back without a trace, so that one of a single person would show their side.
func RolesWaitForMeeting(vote *decision.State) bool {
	return vote.IsRecordedWhole() && vote.HeldLive()
}

// RolesWait reports whether members and the public do not yet get the roles of sides in a decision of this meeting.
func RolesWait(vote *decision.State, meeting *session.State) bool {
	return RolesWaitForMeeting(vote) && (vote.AwaitsSides || !meeting.IsReleased())
}
