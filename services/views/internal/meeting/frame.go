package meeting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// minutesFrame is what the minutes of a session say about its surroundings.
type minutesFrame struct {
	department, groupTitle decider.Words
	letterhead             initiative.Letterhead
	next                   *aggregate.Aggregate
	groupNow               *initiative.State
	laterTasks             []initiative.Task
	tellsSending           bool
	omitsNext              bool
	rolesAsOnPages         bool
	isUnexplained          bool
	edition                uint32
}

// readMinutesFrame also returns the workspace from which the rest of the minutes must be read.
func readMinutesFrame(
	ctx context.Context, current *store.Workspace, id string,
) (*store.Workspace, *minutesFrame, error) {
	_, groupNow, err := current.GetWithInitiative(ctx, aggregate.Session, id)
	if err != nil {
		return nil, nil, err
	}
	ws, err := current.AsApproved(ctx, id)
	if err != nil {
		return nil, nil, err
	}

	meeting, group, meetingErr := ws.GetWithInitiative(ctx, aggregate.Session, id)
	department, departmentErr := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err := cmp.Or(meetingErr, departmentErr); err != nil {
		return nil, nil, err
	}
	sessions, err := ws.SessionsFrom(ctx, group.ID, cmp.Or(meeting.Session.OpenedAt, meeting.Session.StartsAt))
	if err != nil {
		return nil, nil, err
	}

	frame := &minutesFrame{
		department: department.Workspace.Name, groupTitle: group.Initiative.Title, groupNow: groupNow.Initiative,
		letterhead: group.Initiative.Letterhead, next: nextSession(meeting.Session, sessions, ws.Now()),
		tellsSending: meeting.Session.Adoption.IsOfEarlierVersion, rolesAsOnPages: !meeting.Session.Adoption.HasFormerRoleNames,
		isUnexplained: meeting.Session.Adoption.IsUnexplained, edition: edition.Current,
	}
	if meeting.Session.MinutesApproved() {
		frame.edition = meeting.Session.Adoption.Edition
	}
	frame.omitsNext = frame.rolesAsOnPages && !meeting.Session.HeldLive() // what earlier versions approved keeps its line
	if ws.ApprovalSeq() > 0 {
		frame.laterTasks = changedTasks(id, group.Initiative.Tasks, groupNow.Initiative.Tasks)
	}

	return ws, frame, nil
}

func nextSession(meeting *session.State, sessions []*aggregate.Aggregate, now time.Time) (next *aggregate.Aggregate) {
	start := func(s *session.State) time.Time { return cmp.Or(s.OpenedAt, s.StartsAt) }
	for _, other := range sessions {
		s := other.Session
		isAbandoned := s.Phase == session.CalledOff || s.Phase == session.Prepared && s.Forgotten(now)
		if isAbandoned || s.PartOf != "" || passesOver(meeting, s) || !start(s).After(start(meeting)) {
			continue
		}
		if next == nil || start(s).Before(start(next.Session)) {
			next = other
		}
	}
	return next
}

func changedTasks(sessionID string, approved, current []initiative.Task) []initiative.Task {
	return slices.DeleteFunc(slices.Clone(current), func(task initiative.Task) bool {
		if int(task.Number) > len(approved) {
			return task.Session != sessionID
		}
		before := approved[task.Number-1]
		isUnchanged := before.ChangedSeq == task.ChangedSeq && before.End == task.End &&
			before.Participant == task.Participant && before.ChangedAt.Equal(task.ChangedAt)
		return before.Session != sessionID || isUnchanged
	})
}

// saysOnlyAgreed is false for a session that is not read for its minutes, and for minutes of an earlier version.
func (f *minutesFrame) saysOnlyAgreed() bool { return f != nil && !f.tellsSending }

// wording returns what a decision is called. Earlier editions have the question, or the start of a text that was changed
// in a round.
func (f *minutesFrame) wording(vote *decision.State, decrypt present.Decrypt) string {
	switch {
	case f == nil || f.edition >= edition.AsSaid:
		return decrypt(vote.Wording())
	case vote.AmendedInRound():
		return decision.ShortLine(decrypt(vote.Proposal))
	}
	return decrypt(vote.Question)
}

// printsDueOfTask reports whether the minutes give a decision the day of its tasks, as earlier editions always do.
func (f *minutesFrame) printsDueOfTask(hasDueOfTask bool) bool {
	return f.saysOnlyAgreed() && (hasDueOfTask || f.edition < edition.WithOwnDeadlines)
}

// tasks returns those of the session as they are now, but for its minutes as they were agreed.
func (r *sessionRecord) tasks() []initiative.Task {
	tasks := meetingTasks(r.meeting, r.group.Initiative, r.now)
	for i := range tasks {
		// An erased person's task keeps its line in the minutes of an earlier version too.
		keepsItsLine := r.frame != nil && r.group.Initiative.IsErased(tasks[i].Participant)
		if (r.frame.saysOnlyAgreed() || keepsItsLine) && tasks[i].Session == r.meeting.ID {
			tasks[i] = tasks[i].AsAgreed()
		}
	}
	return tasks
}

// agreedDue returns the latest day of the tasks that the session gave a decision, or "".
func (r *sessionRecord) agreedDue(decisionID string) (due string) {
	for _, task := range r.tasks() {
		if task.Decision == decisionID && task.End != eventv1.TaskEnd_TASK_END_DROPPED {
			due = max(due, task.Due)
		}
	}
	return due
}

func (f *minutesFrame) view(decrypt present.Decrypt, now time.Time) *apiv1.MinutesFrame {
	if f == nil {
		return nil
	}

	view := &apiv1.MinutesFrame{
		Department: decrypt(f.department), Initiative: decrypt(f.groupTitle), TellsSending: f.tellsSending,
		RolesAsOnPages: f.rolesAsOnPages, OmitsNext: f.omitsNext, Unexplained: f.isUnexplained, Edition: f.edition,
		Letterhead: letterheadView(f.letterhead, decrypt), LaterTasks: present.Tasks(f.groupNow, f.laterTasks, decrypt),
	}
	if f.next != nil {
		view.Next = sessionSummary(f.next.ID, f.next.Session, decrypt, now)
	}
	return view
}

// letterheadView leaves out a text that was erased, because a note in its place would stand on all later minutes.
func letterheadView(letterhead initiative.Letterhead, decrypt present.Decrypt) *apiv1.Letterhead {
	show := func(words decider.Words) string {
		if text := decrypt(words); !placeholder.IsErased(text) {
			return text
		}
		return ""
	}

	view := &apiv1.Letterhead{
		Heading: show(letterhead.Heading), Closing: show(letterhead.Closing), Signatures: show(letterhead.Signatures),
	}
	if view.Heading+view.Closing+view.Signatures == "" {
		return nil
	}
	return view
}
