package pages

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The summary on the first page of the minutes: decisions, tasks with their
// due dates, open questions, and the next session.

func (m sessionPage) summary() []Block {
	blocks := []Block{m.Section("decided", "page/decided", m.decisions()...)}
	blocks = append(blocks, m.tasks()...)
	if open := m.openQuestions(); len(open) > 0 {
		blocks = append(blocks, m.Section("open", "page/stays-open", bullets(open)))
	}
	return append(blocks, m.Section("next", "page/next-session", m.next()))
}

// hasResult reports whether a decision is closed with a result.
func hasResult(d *apiv1.DecisionView) bool {
	return d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && d.Outcome != eventv1.Outcome_OUTCOME_NO_DECISION
}

// decisions lists each decision with its result and the role of users.
func (m sessionPage) decisions() []Block {
	var lines []Line
	for _, i := range m.in.Session.GetItems() {
		for _, d := range i.Decisions {
			if !hasResult(d) {
				continue
			}

			l := decisionSubject(d).Add(" – ", decisionPage{people: m.people, d: d}.result()...).Add(".")
			if d.Contested { // the role is withheld until the dispute is settled
				l = l.Add(" " + m.say("page/contested"))
			} else if role := m.usersRole(d); role != "" {
				l = l.Add(" " + role)
			}

			lines = append(lines, l)
		}
	}

	if len(lines) == 0 {
		return []Block{m.Empty("page/nothing-decided")}
	}

	return []Block{bullets(lines)}
}

// decisionSubject returns the subject of a decision: the proposal that was voted on, or the question.
func decisionSubject(d *apiv1.DecisionView) Line {
	if d.Proposal != "" {
		return ownWords(d.Proposal)
	}
	return ownWords(d.Question)
}

// usersRoles maps the role of users to a sentence.
var usersRoles = map[string]string{"decisive": "page/users-role-decisive", "consultative": "page/users-role-consultative", "none": "page/users-role-none", "other": "page/users-role-other"}

func (m sessionPage) usersRole(d *apiv1.DecisionView) string {
	for _, r := range m.in.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id != d.Id {
			continue
		}
		for _, j := range r.Roles {
			if j.Who == evidence.Strict {
				return m.say(usersRoles[j.Role])
			}
		}
	}

	return ""
}

// tasks lists who does what by when. Before a session, these are the open tasks of earlier sessions.
func (m sessionPage) tasks() []Block {
	var lines []Line
	for _, t := range m.in.Session.GetTasks() {
		if t.End == eventv1.TaskEnd_TASK_END_DROPPED || t.Text == "" {
			continue
		}

		who := m.say("page/task-nobody")
		if t.Participant != "" {
			who = m.taskOwner(t.Participant)
		}

		l := append(strong(who), Piece{Text: ": "}, Piece{Text: t.Text, Said: true})
		if t.Due != "" {
			l = l.Add(" – " + m.say("page/task-due", "day", m.formatDay(t.Due)))
		}
		if t.End == eventv1.TaskEnd_TASK_END_DONE {
			l = l.Add(" – " + m.label(t.End))
		}

		lines = append(lines, l)
	}

	switch {
	case len(lines) > 0:
		return []Block{m.Section("tasks", "page/tasks", bullets(lines))}
	case m.in.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		return nil
	}

	return []Block{m.Section("tasks", "page/tasks", m.Empty("page/no-tasks"))}
}

// taskOwner returns the name of a task's owner, or a few words if the minutes do not name the person. A short id would
// not look like a person.
func (m sessionPage) taskOwner(id string) string {
	if v := m.byID[id]; v != nil && !v.Forgotten && v.Ref != "" && m.name(id) == typed.Own(v.Ref) {
		return m.say("page/unnamed")
	}
	return m.name(id)
}

// emptyItemText describes an agenda item without contributions and decisions. The minutes
// call it "not reached" only if the session is closed and recorded its progress
// through the agenda. Otherwise people may have discussed the item without notes.
func (m sessionPage) emptyItemText(i *apiv1.ItemView) string {
	reached := func(x *apiv1.ItemView) bool { return x.ReachedAt != nil }
	switch s := m.in.Session; {
	case reached(i):
		return m.say("page/reached", "time", formatClock(i.ReachedAt))
	case s.GetSession().GetClosedAt() != nil && slices.ContainsFunc(s.GetItems(), reached):
		return m.say("page/not-reached")
	}

	return m.say("page/nothing-written")
}

// openQuestions lists questions without a result, and items without contributions and decisions.
func (m sessionPage) openQuestions() (lines []Line) {
	for _, i := range m.in.Session.GetItems() {
		empty := len(i.Decisions) == 0 && len(i.Contributions) == 0 && i.EarlierContributions == 0
		if empty && i.Phase != apiv1.ItemPhase_ITEM_PHASE_WITHDRAWN {
			lines = append(lines, ownWords(i.Title).Add(" – "+m.emptyItemText(i)))
		}

		for _, d := range i.Decisions {
			repeated := slices.ContainsFunc(i.Decisions, func(other *apiv1.DecisionView) bool { return other.Repeats == d.Id })
			if hasResult(d) || repeated || d.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK {
				continue
			}

			c := decisionPage{people: m.people, d: d}
			why := c.state()
			if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
				why = m.label(d.Outcome) + "."
				if reason := m.outcomeReason(d); reason != "" {
					why += " " + reason + "."
				}
			}

			l := decisionSubject(d).Add(" – " + why)
			if level := c.tiedOptions(); level != nil {
				l = l.Add(" ", level...).Add(".")
			}

			lines = append(lines, l)
		}
	}

	return lines
}

// next returns the next planned session after this one.
func (m sessionPage) next() Block {
	here := sessionStart(m.in.Session.GetSession())
	var next *apiv1.SessionSummary
	for _, s := range m.in.Initiative.GetSessions() {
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

	l := strong(m.moment(next.StartsAt))
	for _, text := range []string{next.Title, next.Place} {
		if text != "" {
			l = append(l, Piece{Text: " – "}, Piece{Text: text, Said: true})
		}
	}

	return para(l)
}
