package minutes

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// summary returns the opening sections of the minutes: decisions, tasks, open questions and the next meeting.
func (b builder) summary() []doc.Block {
	return slices.Concat(
		[]doc.Block{b.Section("decided", "page/decided", b.decisions())}, b.tasks(),
		b.OptionalList("open", "page/stays-open", b.openQuestions()),
		[]doc.Block{b.Section("next", "page/next-session", b.nextSession())},
	)
}

func hasResult(decision *apiv1.DecisionView) bool {
	return decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED &&
		decision.Outcome != eventv1.Outcome_OUTCOME_NO_DECISION
}

// decisions returns the list of the session's decisions, each with its result and the role that service users had.
func (b builder) decisions() doc.Block {
	var lines []doc.Line
	approvedPreviousMinutes := b.input.Session.GetPreviousMinutes().GetApproval().GetApprovedIn() != ""
	if approvedPreviousMinutes {
		lines = append(lines, previousMinutesLine(b.Locale, b.input.Session).Add("."))
	}

	for _, item := range b.input.Session.GetItems() {
		for _, decision := range item.Decisions {
			if !hasResult(decision) {
				continue
			}

			result := decisions.Builder{People: b.People, Decision: decision}.Result()
			line := decisionSubject(decision).Add(" – ", result...).Add(".")
			if deadline := decision.Summary.GetUntil(); deadline != "" {
				line = line.Add(" " + b.Say("page/last-day", "day", b.FormatDay(deadline)))
			}
			if decision.Contested { // the role is withheld until the dispute is settled
				line = line.Add(" " + b.Say("page/contested"))
			} else if role := b.usersRole(decision); role != "" {
				line = line.Add(" " + role)
			}

			lines = append(lines, line)
		}
	}

	return b.BulletsOr(lines, "page/nothing-decided")
}

// decisionSubject returns the text by which a decision is listed. This is normally the wording from its summary. For an
// amended decision the summary has only the first line, so decisionSubject returns the full proposal instead.
func decisionSubject(decision *apiv1.DecisionView) doc.Line {
	if summary := decision.Summary; summary.GetWording() != "" && !summary.Amended {
		return doc.OwnWords(summary.Wording)
	}
	return doc.OwnWords(cmp.Or(decision.Proposal, decision.Question))
}

// usersRoleKeys maps a role in a decision to the catalogue key of a sentence such as "Service users were decisive".
var usersRoleKeys = map[string]string{
	"decisive": "page/users-role-decisive", "consultative": "page/users-role-consultative", "none": "page/users-role-none",
	"other": "page/users-role-other",
}

// usersRole returns the sentence about the role of service users in a decision, or "" if no role was determined.
func (b builder) usersRole(decision *apiv1.DecisionView) string {
	for _, judgement := range b.roles(decision) {
		if judgement.Who == evidence.Strict { // service users in the narrow sense, without relatives and peer workers
			return b.Say(usersRoleKeys[judgement.Role])
		}
	}
	return ""
}

// tasks returns the section that lists who does what by when. Until a session ends, its view also contains the open
// tasks from earlier sessions. It returns nil if the session has not begun and there are no tasks.
func (b builder) tasks() []doc.Block {
	var lines []doc.Line
	for _, task := range b.input.Session.GetTasks() {
		if task.End == eventv1.TaskEnd_TASK_END_DROPPED || task.Text == "" {
			continue
		}

		assignee := b.Say("page/task-nobody")
		if task.Participant != "" {
			assignee = b.assigneeName(task.Participant)
		}

		line := doc.Strong(assignee).Add(": ", doc.OwnWords(task.Text)...) // the task's user-written text
		if task.Due != "" {
			line = line.Add(" – " + b.Say("page/task-due", "day", b.FormatDay(task.Due)))
		}
		if task.End == eventv1.TaskEnd_TASK_END_DONE {
			line = line.Add(" – " + b.Label(task.End))
		}

		lines = append(lines, line)
	}

	if len(lines) == 0 && b.input.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		return nil
	}
	return []doc.Block{b.Section("tasks", "page/tasks", b.BulletsOr(lines, "page/no-tasks"))}
}

// assigneeName returns the name to show for the person who has a task. If the person's name is withheld, it returns
// "Someone not named here" instead of the usual alias, because "Participant 3" means nothing to readers.
func (b builder) assigneeName(participantID string) string {
	name, participant := b.Name(participantID), b.ByID[participantID]
	if participant == nil || participant.Forgotten { // unknown or erased, so name is already a placeholder
		return name
	}

	hasAlias := participant.Ref != "" // an alias such as "Participant 3" is built from Ref
	if hasAlias && name == b.Alias(participant) {
		return b.Say("page/unnamed")
	}
	return name
}

// emptyItemText returns the note for an agenda item that has no contributions and no decisions.
func (b builder) emptyItemText(item *apiv1.ItemView) string {
	if item.ReachedAt != nil { // the meeting got as far as this item
		return b.Say("page/reached", "time", doc.FormatClock(item.ReachedAt))
	}

	hasStartTime := func(agendaItem *apiv1.ItemView) bool { return agendaItem.ReachedAt != nil }
	recordsProgress := slices.ContainsFunc(b.input.Session.GetItems(), hasStartTime)
	// Say "not reached" only if the meeting recorded when it started other items. Not every meeting does that.
	if hasEnded := b.input.Session.GetSession().GetClosedAt() != nil; hasEnded && recordsProgress {
		return b.Say("page/not-reached")
	}
	return b.Say("page/nothing-written")
}

// openQuestions lists what a session left open: decisions without a result, and agenda items for which nothing was
// recorded.
func (b builder) openQuestions() (lines []doc.Line) {
	for _, item := range b.input.Session.GetItems() {
		isEmpty := len(item.Decisions) == 0 && len(item.Contributions) == 0 && item.EarlierContributions == 0
		if isEmpty && item.Phase != apiv1.ItemPhase_ITEM_PHASE_WITHDRAWN {
			lines = append(lines, doc.OwnWords(item.Title).Add(" – "+b.emptyItemText(item)))
		}

		for _, decision := range item.Decisions {
			wasVoteRepeated := slices.ContainsFunc(item.Decisions, func(later *apiv1.DecisionView) bool {
				return later.Repeats == decision.Id
			})
			isStruckFromRecord := decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK
			if hasResult(decision) || wasVoteRepeated || isStruckFromRecord {
				continue
			}
			lines = append(lines, b.undecidedLine(decision))
		}
	}

	return lines
}

// undecidedLine returns the line for a decision without a result: its subject, its state, and any tied options.
func (b builder) undecidedLine(decision *apiv1.DecisionView) doc.Line {
	renderer := decisions.Builder{People: b.People, Decision: decision}
	state := renderer.State()
	if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED { // say why the vote gave no result
		state = b.Label(decision.Outcome) + "."
		if reason := renderer.OutcomeReason(); reason != "" {
			state += " " + reason + "."
		}
	}

	line := decisionSubject(decision).Add(" – " + state)
	if tied := renderer.TiedOptions(); tied != nil {
		line = line.Add(" ", tied...).Add(".")
	}
	return line
}

// nextSession returns the paragraph about the group's earliest announced session after this one.
func (b builder) nextSession() doc.Block {
	currentSessionStart := doc.SessionStart(b.input.Session.GetSession())
	var next *apiv1.SessionSummary
	for _, session := range b.input.Initiative.GetSessions() {
		// PREPARED sessions have not begun. Skip those that nobody opened long after their planned time (Forgotten).
		isStillExpected := session.Phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED && !session.Forgotten
		if !isStillExpected || session.StartsAt == nil {
			continue
		}

		start := session.StartsAt.AsTime()
		isAfterCurrentSession := currentSessionStart == nil || start.After(currentSessionStart.AsTime())
		isEarliestSoFar := next == nil || start.Before(next.StartsAt.AsTime())
		if isAfterCurrentSession && isEarliestSoFar {
			next = session
		}
	}

	if next == nil {
		return b.Empty("page/no-next-session")
	}

	line := doc.Strong(b.Moment(next.StartsAt))
	for _, text := range []string{next.Title, next.Place} {
		if text != "" {
			line = line.Add(" – ", doc.OwnWords(text)...)
		}
	}

	return doc.Paragraph(line)
}
