package minutes

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// The summary on the first page of the minutes: decisions, tasks with their
// due dates, open questions, and the next session.

func (m builder) summary() []doc.Block {
	blocks := []doc.Block{m.Section("decided", "page/decided", m.decisions()...)}
	blocks = append(blocks, m.tasks()...)
	if open := m.openQuestions(); len(open) > 0 {
		blocks = append(blocks, m.Section("open", "page/stays-open", doc.Bullets(open)))
	}
	return append(blocks, m.Section("next", "page/next-session", m.next()))
}

// hasResult reports whether a decision is closed with a result.
func hasResult(d *apiv1.DecisionView) bool {
	return d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && d.Outcome != eventv1.Outcome_OUTCOME_NO_DECISION
}

// decisions lists each decision with its result and the role of users.
func (m builder) decisions() []doc.Block {
	var lines []doc.Line
	for _, i := range m.input.Session.GetItems() {
		for _, d := range i.Decisions {
			if !hasResult(d) {
				continue
			}

			l := decisionSubject(d).Add(" – ", decisions.Builder{People: m.People, Decision: d}.Result()...).Add(".")
			if d.Contested { // the role is withheld until the dispute is settled
				l = l.Add(" " + m.Say("page/contested"))
			} else if role := m.usersRole(d); role != "" {
				l = l.Add(" " + role)
			}

			lines = append(lines, l)
		}
	}

	if len(lines) == 0 {
		return []doc.Block{m.Empty("page/nothing-decided")}
	}

	return []doc.Block{doc.Bullets(lines)}
}

// decisionSubject returns the subject of a decision: the proposal that was voted on, or the question.
func decisionSubject(d *apiv1.DecisionView) doc.Line {
	if d.Proposal != "" {
		return doc.OwnWords(d.Proposal)
	}
	return doc.OwnWords(d.Question)
}

// usersRoles maps the role of users to a sentence.
var usersRoles = map[string]string{
	"decisive": "page/users-role-decisive", "consultative": "page/users-role-consultative", "none": "page/users-role-none",
	"other": "page/users-role-other",
}

func (m builder) usersRole(d *apiv1.DecisionView) string {
	for _, r := range m.input.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id != d.Id {
			continue
		}
		for _, j := range r.Roles {
			if j.Who == evidence.Strict {
				return m.Say(usersRoles[j.Role])
			}
		}
	}

	return ""
}

// tasks lists who does what by when. Before a session, these are the open tasks of earlier sessions.
func (m builder) tasks() []doc.Block {
	var lines []doc.Line
	for _, t := range m.input.Session.GetTasks() {
		if t.End == eventv1.TaskEnd_TASK_END_DROPPED || t.Text == "" {
			continue
		}

		who := m.Say("page/task-nobody")
		if t.Participant != "" {
			who = m.taskOwner(t.Participant)
		}

		l := append(doc.Strong(who), doc.Piece{Text: ": "}, doc.Piece{Text: t.Text, Verbatim: true})
		if t.Due != "" {
			l = l.Add(" – " + m.Say("page/task-due", "day", m.FormatDay(t.Due)))
		}
		if t.End == eventv1.TaskEnd_TASK_END_DONE {
			l = l.Add(" – " + m.Label(t.End))
		}

		lines = append(lines, l)
	}

	switch {
	case len(lines) > 0:
		return []doc.Block{m.Section("tasks", "page/tasks", doc.Bullets(lines))}
	case m.input.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		return nil
	}

	return []doc.Block{m.Section("tasks", "page/tasks", m.Empty("page/no-tasks"))}
}

// taskOwner returns the name of a task's owner, or a few words if the minutes do not name the person. A short id would
// not look like a person.
func (m builder) taskOwner(id string) string {
	if v := m.ByID[id]; v != nil && !v.Forgotten && v.Ref != "" && m.Name(id) == typed.Own(v.Ref) {
		return m.Say("page/unnamed")
	}
	return m.Name(id)
}

// emptyItemText describes an agenda item without contributions and decisions. The minutes
// call it "not reached" only if the session is closed and recorded its progress
// through the agenda. Otherwise people may have discussed the item without notes.
func (m builder) emptyItemText(i *apiv1.ItemView) string {
	reached := func(x *apiv1.ItemView) bool { return x.ReachedAt != nil }
	switch s := m.input.Session; {
	case reached(i):
		return m.Say("page/reached", "time", doc.FormatClock(i.ReachedAt))
	case s.GetSession().GetClosedAt() != nil && slices.ContainsFunc(s.GetItems(), reached):
		return m.Say("page/not-reached")
	}

	return m.Say("page/nothing-written")
}

// openQuestions lists questions without a result, and items without contributions and decisions.
func (m builder) openQuestions() (lines []doc.Line) {
	for _, i := range m.input.Session.GetItems() {
		empty := len(i.Decisions) == 0 && len(i.Contributions) == 0 && i.EarlierContributions == 0
		if empty && i.Phase != apiv1.ItemPhase_ITEM_PHASE_WITHDRAWN {
			lines = append(lines, doc.OwnWords(i.Title).Add(" – "+m.emptyItemText(i)))
		}

		for _, d := range i.Decisions {
			repeated := slices.ContainsFunc(i.Decisions, func(other *apiv1.DecisionView) bool { return other.Repeats == d.Id })
			if hasResult(d) || repeated || d.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK {
				continue
			}

			c := decisions.Builder{People: m.People, Decision: d}
			why := c.State()
			if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
				why = m.Label(d.Outcome) + "."
				if reason := decisions.OutcomeReason(m.Locale, d); reason != "" {
					why += " " + reason + "."
				}
			}

			l := decisionSubject(d).Add(" – " + why)
			if level := c.TiedOptions(); level != nil {
				l = l.Add(" ", level...).Add(".")
			}

			lines = append(lines, l)
		}
	}

	return lines
}

// next returns the next planned session after this one.
func (m builder) next() doc.Block {
	here := doc.SessionStart(m.input.Session.GetSession())
	var next *apiv1.SessionSummary
	for _, s := range m.input.Initiative.GetSessions() {
		later := s.StartsAt != nil && (here == nil || s.StartsAt.AsTime().After(here.AsTime()))
		if !later || s.Forgotten || s.Phase != apiv1.SessionPhase_SESSION_PHASE_PREPARED {
			continue
		}
		if next == nil || s.StartsAt.AsTime().Before(next.StartsAt.AsTime()) {
			next = s
		}
	}

	if next == nil {
		return m.Empty("page/no-next-session")
	}

	l := doc.Strong(m.Moment(next.StartsAt))
	for _, text := range []string{next.Title, next.Place} {
		if text != "" {
			l = append(l, doc.Piece{Text: " – "}, doc.Piece{Text: text, Verbatim: true})
		}
	}

	return doc.Paragraph(l)
}
