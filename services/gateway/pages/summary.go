package pages

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The summary on the first page of the minutes: decisions, tasks with their
// due dates, open questions, and the next session.

func (m sessionPage) summary() []Block {
	blocks := []Block{section("decided", plain(m.say("page/decided")), m.decisions()...)}
	blocks = append(blocks, m.tasks()...)
	if open := m.open(); len(open) > 0 {
		blocks = append(blocks, section("open", plain(m.say("page/stays-open")), bullets(open)))
	}
	return append(blocks, section("next", plain(m.say("page/next-session")), m.next()))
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

			l := append(append(subjectOf(d), Piece{Text: " – "}), decisionPage{people: m.people, d: d}.result()...)
			l = append(l, Piece{Text: "."})
			if d.Contested { // the role is withheld until the dispute is settled
				l = append(l, Piece{Text: " " + m.say("page/contested")})
			} else if role := m.usersRole(d); role != "" {
				l = append(l, Piece{Text: " " + role})
			}

			lines = append(lines, l)
		}
	}

	if len(lines) == 0 {
		return []Block{emptyNote(m.say("page/nothing-decided"))}
	}

	return []Block{bullets(lines)}
}

// whyOutcome returns whether the second call decided, and why there is no decision or how a tie was resolved; "" if
// none of these applies.
func (l locale) whyOutcome(d *apiv1.DecisionView) string {
	why := l.label(d.OutcomeReason)
	if d.Undecided != "" {
		why = l.say("outcome_reason/" + d.Undecided)
	}
	if d.Charter.GetRule().GetCall() != decision.SecondCall || d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return why
	}
	if why != "" {
		why = ". " + why
	}

	return l.say("outcome_reason/second_call") + why
}

// subjectOf returns the subject of a decision: the proposal that was voted on, or the question.
func subjectOf(d *apiv1.DecisionView) Line {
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
			if j.Who == usersStrict {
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
			l = append(l, Piece{Text: " – " + m.say("page/task-due", "day", m.due(t.Due))})
		}
		if t.End == eventv1.TaskEnd_TASK_END_DONE {
			l = append(l, Piece{Text: " – " + m.label(t.End)})
		}

		lines = append(lines, l)
	}

	switch {
	case len(lines) > 0:
		return []Block{section("tasks", plain(m.say("page/tasks")), bullets(lines))}
	case m.in.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		return nil
	}

	return []Block{section("tasks", plain(m.say("page/tasks")), emptyNote(m.say("page/no-tasks")))}
}

// taskOwner returns the name of a task's owner, or a few words if the minutes do not name the person. A short id would
// not look like a person.
func (m sessionPage) taskOwner(id string) string {
	if v := m.byID[id]; v != nil && !v.Forgotten && v.Ref != "" && m.name(id) == typed.Own(v.Ref) {
		return m.say("page/unnamed")
	}
	return m.name(id)
}

// withoutNotes describes an agenda item without contributions and decisions. The minutes
// call it "not reached" only if the session is closed and recorded its progress
// through the agenda. Otherwise people may have discussed the item without notes.
func (m sessionPage) withoutNotes(i *apiv1.ItemView) string {
	reached := func(x *apiv1.ItemView) bool { return x.ReachedAt != nil }
	switch s := m.in.Session; {
	case reached(i):
		return m.say("page/reached", "time", formatClock(i.ReachedAt))
	case s.GetSession().GetClosedAt() != nil && slices.ContainsFunc(s.GetItems(), reached):
		return m.say("page/not-reached")
	}

	return m.say("page/nothing-written")
}

// open lists questions without a result, and items without contributions and decisions.
func (m sessionPage) open() (lines []Line) {
	for _, i := range m.in.Session.GetItems() {
		if len(i.Decisions) == 0 && len(i.Contributions) == 0 && i.EarlierContributions == 0 && i.Phase != apiv1.ItemPhase_ITEM_PHASE_WITHDRAWN {
			lines = append(lines, append(ownWords(i.Title), Piece{Text: " – " + m.withoutNotes(i)}))
		}

		for _, d := range i.Decisions {
			if hasResult(d) || d.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK || slices.ContainsFunc(i.Decisions,
				func(x *apiv1.DecisionView) bool {
					return x.Repeats == d.Id
				}) {
				continue
			}

			c := decisionPage{people: m.people, d: d}
			why := c.state()
			if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
				why = m.label(d.Outcome) + "."
				if reason := m.whyOutcome(d); reason != "" {
					why += " " + reason + "."
				}
			}

			l := append(subjectOf(d), Piece{Text: " – " + why})
			if level := c.tiedOptions(); level != nil {
				l = append(append(append(l, Piece{Text: " "}), level...), Piece{Text: "."})
			}

			lines = append(lines, l)
		}
	}

	return lines
}

// next returns the next planned session after this one.
func (m sessionPage) next() Block {
	here := startOf(m.in.Session.GetSession())
	var next *apiv1.SessionSummary
	for _, s := range m.in.Initiative.GetSessions() {
		if s.Phase != apiv1.SessionPhase_SESSION_PHASE_PREPARED || s.Forgotten || s.StartsAt == nil || here != nil && !s.StartsAt.AsTime().After(here.AsTime()) {
			continue
		}
		if next == nil || s.StartsAt.AsTime().Before(next.StartsAt.AsTime()) {
			next = s
		}
	}

	if next == nil {
		return emptyNote(m.say("page/no-next-session"))
	}

	l := strong(m.moment(next.StartsAt))
	for _, text := range []string{next.Title, next.Place} {
		if text != "" {
			l = append(l, Piece{Text: " – "}, Piece{Text: text, Said: true})
		}
	}

	return para(l)
}

// startOf returns when a session began or is planned to begin; nil if neither is known.
func startOf(s *apiv1.SessionSummary) *timestamppb.Timestamp {
	if s.OpenedAt != nil {
		return s.OpenedAt
	}
	return s.StartsAt
}

func (c decisionPage) state() string {
	d := c.d
	switch {
	case d.Stopped:
		return c.say("page/stopped")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		if c.anonymous {
			return c.say("page/cancelled")
		}
		return cancelled(c.locale, d)
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && d.ClosesAt != nil:
		return c.say("page/open-until", "when", c.moment(d.ClosesAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return c.say("page/open")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && d.ClosedAt != nil:
		return c.say("page/closed-at", "when", c.moment(d.ClosedAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED:
		return c.say("page/closed")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK:
		return c.say("page/struck")
	}

	return c.say("page/not-open")
}
