package aggregate

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
)

// WithoutSides returns the aggregate as a member reads it: the sides that people hide are unknown, so that nothing
// computed from it can reveal one. It keeps the side of reader, which may be empty. group is the aggregate's initiative,
// with all sides and today's consents.
func (a *Aggregate) WithoutSides(reader string, group *initiative.State) *Aggregate {
	known := decision.KnownSides{Group: group, Reader: reader}

	hidden := *a
	hidden.hidesSides = true
	switch a.Kind {
	case Initiative:
		hidden.Initiative = a.Initiative.WithoutSides(known)
	case Session:
		hidden.Session = a.Session.WithoutSides(known)
	case Decision:
		hidden.Decision = a.Decision.WithoutSides(known)
	case Questionnaire:
		hidden.Questionnaire = a.Questionnaire.WithoutSides(group)
	}

	return &hidden
}

// HidesSides reports whether the aggregate comes from WithoutSides.
func (a *Aggregate) HidesSides() bool { return a.hidesSides }
