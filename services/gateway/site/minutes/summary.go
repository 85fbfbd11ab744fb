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

func (b builder) summary() []doc.Block {
	blocks := []doc.Block{b.Section("decided", "page/decided", b.decisions()...)}
	blocks = append(blocks, b.tasks()...)
	if open := b.openQuestions(); len(open) > 0 {
		blocks = append(blocks, b.Section("open", "page/stays-open", doc.Bullets(open)))
	}
	return append(blocks, b.Section("next", "page/next-session", b.next()))
}

// hasResult reports whether a decision is closed with a result.
func hasResult(d *apiv1.DecisionView) bool {
	return d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && d.Outcome != eventv1.Outcome_OUTCOME_NO_DECISION
}

// decisions lists each decision with its result and the role of users.
func (b builder) decisions() []doc.Block {
	var lines []doc.Line
	for _, i := range b.input.Session.GetItems() {
		for _, decision := range i.Decisions {
			if !hasResult(decision) {
				continue
			}

			l := decisionSubject(decision).Add(
				" – ", decisions.Builder{People: b.People, Decision: decision}.Result()...,
			).Add(".")
			if decision.Contested { // the role is withheld until the dispute is settled
				l = l.Add(" " + b.Say("page/contested"))
			} else if role := b.usersRole(decision); role != "" {
				l = l.Add(" " + role)
			}

			lines = append(lines, l)
		}
	}

	if len(lines) == 0 {
		return []doc.Block{b.Empty("page/nothing-decided")}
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

func (b builder) usersRole(d *apiv1.DecisionView) string {
	for _, r := range b.input.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id != d.Id {
			continue
		}
		for _, j := range r.Roles {
			if j.Who == evidence.Strict {
				return b.Say(usersRoles[j.Role])
			}
		}
	}

	return ""
}

// tasks lists who does what by when. Before a session, these are the open tasks of earlier sessions.
func (b builder) tasks() []doc.Block {
	var lines []doc.Line
	for _, task := range b.input.Session.GetTasks() {
		if task.End == eventv1.TaskEnd_TASK_END_DROPPED || task.Text == "" {
			continue
		}

		who := b.Say("page/task-nobody")
		if task.Participant != "" {
			who = b.taskOwner(task.Participant)
		}

		line := append(doc.Strong(who), doc.Piece{Text: ": "}, doc.Piece{Text: task.Text, Verbatim: true})
		if task.Due != "" {
			line = line.Add(" – " + b.Say("page/task-due", "day", b.FormatDay(task.Due)))
		}
		if task.End == eventv1.TaskEnd_TASK_END_DONE {
			line = line.Add(" – " + b.Label(task.End))
		}

		lines = append(lines, line)
	}

	switch {
	case len(lines) > 0:
		return []doc.Block{b.Section("tasks", "page/tasks", doc.Bullets(lines))}
	case b.input.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		return nil
	}

	return []doc.Block{b.Section("tasks", "page/tasks", b.Empty("page/no-tasks"))}
}

// taskOwner returns the name of a task's owner, or a few words if the minutes do not name the person. A short id would
// not look like a person.
func (b builder) taskOwner(id string) string {
	if v := b.ByID[id]; v != nil && !v.Forgotten && v.Ref != "" && b.Name(id) == typed.Own(v.Ref) {
		return b.Say("page/unnamed")
	}
	return b.Name(id)
}

// emptyItemText describes an agenda item without contributions and decisions. The minutes
// call it "not reached" only if the session is closed and recorded its progress
// through the agenda. Otherwise people may have discussed the item without notes.
func (b builder) emptyItemText(i *apiv1.ItemView) string {
	reached := func(item *apiv1.ItemView) bool { return item.ReachedAt != nil }
	switch s := b.input.Session; {
	case reached(i):
		return b.Say("page/reached", "time", doc.FormatClock(i.ReachedAt))
	case s.GetSession().GetClosedAt() != nil && slices.ContainsFunc(s.GetItems(), reached):
		return b.Say("page/not-reached")
	}

	return b.Say("page/nothing-written")
}

// openQuestions lists questions without a result, and items without contributions and decisions.
func (b builder) openQuestions() (lines []doc.Line) {
	for _, i := range b.input.Session.GetItems() {
		empty := len(i.Decisions) == 0 && len(i.Contributions) == 0 && i.EarlierContributions == 0
		if empty && i.Phase != apiv1.ItemPhase_ITEM_PHASE_WITHDRAWN {
			lines = append(lines, doc.OwnWords(i.Title).Add(" – "+b.emptyItemText(i)))
		}

		for _, decision := range i.Decisions {
			repeated := slices.ContainsFunc(i.Decisions, func(other *apiv1.DecisionView) bool {
				return other.Repeats == decision.Id
			})
			if hasResult(decision) || repeated || decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK {
				continue
			}

			text := decisions.Builder{People: b.People, Decision: decision}
			why := text.State()
			if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
				why = b.Label(decision.Outcome) + "."
				if reason := decisions.OutcomeReason(b.Locale, decision); reason != "" {
					why += " " + reason + "."
				}
			}

			l := decisionSubject(decision).Add(" – " + why)
			if level := text.TiedOptions(); level != nil {
				l = l.Add(" ", level...).Add(".")
			}

			lines = append(lines, l)
		}
	}

	return lines
}

// next returns the next planned session after this one.
func (b builder) next() doc.Block {
	here := doc.SessionStart(b.input.Session.GetSession())
	var next *apiv1.SessionSummary
	for _, s := range b.input.Initiative.GetSessions() {
		later := s.StartsAt != nil && (here == nil || s.StartsAt.AsTime().After(here.AsTime()))
		if !later || s.Forgotten || s.Phase != apiv1.SessionPhase_SESSION_PHASE_PREPARED {
			continue
		}
		if next == nil || s.StartsAt.AsTime().Before(next.StartsAt.AsTime()) {
			next = s
		}
	}

	if next == nil {
		return b.Empty("page/no-next-session")
	}

	l := doc.Strong(b.Moment(next.StartsAt))
	for _, text := range []string{next.Title, next.Place} {
		if text != "" {
			l = append(l, doc.Piece{Text: " – "}, doc.Piece{Text: text, Verbatim: true})
		}
	}

	return doc.Paragraph(l)
}
