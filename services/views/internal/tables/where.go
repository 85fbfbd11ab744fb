package tables

import (
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Where collects SQL conditions that must all hold.
type Where struct {
	conditions []string
	Args       []any
}

// Add adds a condition with the values of its placeholders.
func (w *Where) Add(condition string, args ...any) { w.AddIf(true, condition, args...) }

// AddIf adds a condition with the values of its placeholders, but only if applies is true.
func (w *Where) AddIf(applies bool, condition string, args ...any) {
	if applies {
		w.conditions = append(w.conditions, condition)
		w.Args = append(w.Args, args...)
	}
}

// String returns the WHERE clause.
func (w *Where) String() string { return " WHERE " + strings.Join(w.conditions, " AND ") }

// ClassificationFilter is implemented by requests that filter initiatives by their purpose (scope), topic (area) and
// stage of work. A getter returns 0 if the request does not filter by that attribute.
type ClassificationFilter interface {
	GetScope() eventv1.Scope
	GetArea() eventv1.Area
	GetStage() eventv1.Stage
}

// JoinClassification returns an SQL join that adds the columns g.scope, g.area and g.stage to a query: an initiative's
// purpose, topic and stage of work. The table "label" holds their history. The join selects the values at the log
// sequence seq. initiative and seq are SQL expressions.
func JoinClassification(initiative, seq string) string {
	return " LEFT JOIN label g ON g.initiative = " + initiative + " AND " + seq + " >= g.since AND " + seq + " < g.until"
}

// AddOrigin adds a filter on whether a vote was held live in Tavolo or entered afterwards. The query must give the
// "decision" table the alias d. An unspecified origin matches all votes.
func (w *Where) AddOrigin(origin apiv1.Origin) {
	w.AddIf(origin != apiv1.Origin_ORIGIN_UNSPECIFIED, "d.held_here = ?", origin == apiv1.Origin_ORIGIN_HELD_HERE)
}

// AddClassification adds the request's filters on an initiative's purpose (scope), topic (area) and stage of work. The
// query must include JoinClassification, which defines the alias g.
func (w *Where) AddClassification(req ClassificationFilter) {
	w.AddIf(req.GetScope() != 0, "g.scope = ?", int32(req.GetScope()))
	w.AddIf(req.GetArea() != 0, "g.area = ?", int32(req.GetArea()))
	w.AddIf(req.GetStage() != 0, "g.stage = ?", int32(req.GetStage()))
}
