package public

import (
	"cmp"
	"strings"
	"time"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

type decisionRow struct {
	Title, Href  string
	DateAndGroup string
	// Chosen names the winners of a vote among several options or, after a tie, the tied options.
	Chosen doc.Line
	Status *doc.Status
	// Story says whose outcome it is, and what has come of it.
	Story string
	// Role is that of the group, and RoleKind its mark. They are empty for a member's request.
	Role, RoleKind string
}

func decisionRows(
	loc doc.Locale, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView, entries []*apiv1.GroupDecision,
	now time.Time,
) (rows []decisionRow) {
	for _, entry := range entries {
		origin := publiclist.Origin(filter, departments, entry.Workspace, entry.Decision.Id)
		rows = append(rows, newDecisionRow(loc, origin, entry, now))
	}
	return rows
}

func newDecisionRow(loc doc.Locale, origin string, entry *apiv1.GroupDecision, now time.Time) decisionRow {
	summary := entry.Decision
	whose := outcometext.InList(string(loc), summary.Summary).Whose
	row := decisionRow{
		Title: cmp.Or(summary.Summary.GetWording(), summary.Id), Href: doc.DecisionAddress(entry.Workspace, summary.Id),
		DateAndGroup: loc.Date(entry.At) + " · " + origin,
		Status:       loc.Outcome(summary.Summary),
		Story:        strings.TrimSpace(whose + " " + outcometext.Progress(string(loc), summary.Summary, now)),
	}
	if len(summary.Winners)+len(summary.Tied) > 0 {
		row.Chosen = loc.ListedOutcome(summary)
	}
	if entry.GroupRole != "" {
		row.RoleKind = doc.ListedMark(entry)
		row.Role = loc.MarkWord(row.RoleKind)
	}

	return row
}
