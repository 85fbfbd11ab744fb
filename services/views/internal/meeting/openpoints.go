package meeting

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file lists what a meeting begins with: the earlier outcomes and tasks that are open (docs/rules/requests.md).

// yearsOfSilence is how long an outcome stays open without any step. It keeps the list from growing with a group's age.
const yearsOfSilence = 2

// endOfTime is a constant upper bound, so that the store can cache a lookup.
var endOfTime = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

type openPoint struct {
	kind    apiv1.OpenPointKind
	outcome *aggregate.Aggregate // nil for a task that stands alone
	task    *initiative.Task
	// due is the last day for the answer or the work, or empty.
	due       string
	since     time.Time
	isDoubted bool
}

var openPointKinds = map[decision.Pending]apiv1.OpenPointKind{
	decision.NothingPending:        apiv1.OpenPointKind_OPEN_POINT_KIND_ANSWERED,
	decision.SendingPending:        apiv1.OpenPointKind_OPEN_POINT_KIND_UNSENT,
	decision.AnswerPending:         apiv1.OpenPointKind_OPEN_POINT_KIND_WAITING,
	decision.ImplementationPending: apiv1.OpenPointKind_OPEN_POINT_KIND_TO_DO,
}

func (r *sessionRecord) loadOpenPoints(ctx context.Context, ws *store.Workspace) error {
	meeting := r.meeting.Session
	if !meeting.ReviewsPreviousMinutes() {
		return nil
	}

	outcomes, err := r.earlierOutcomes(ctx, ws)
	if err != nil {
		return err
	}

	hasTask, tasks := map[string]bool{}, r.group.Initiative.Tasks
	for i := range tasks {
		task := &tasks[i]
		isOpen, isReviewed := task.Open() && !r.isOver() && r.reviewsLastMeeting(), task.ReviewIn(r.meeting.ID).Step != 0
		if isOpen || isReviewed {
			hasTask[task.Decision] = true
		}
		if !isReviewed && (!isOpen || task.Session == r.meeting.ID) {
			continue
		}

		point := openPoint{kind: apiv1.OpenPointKind_OPEN_POINT_KIND_TASK, task: task, since: task.TakenAt}
		point.due = r.knownTask(task).Due
		if point.outcome, err = r.outcomeOfTask(ctx, ws, task); err != nil {
			return err
		}
		r.openPoints = append(r.openPoints, point)
	}

	for _, outcome := range outcomes {
		vote := outcome.Decision
		isReported := slices.ContainsFunc(vote.Acts, r.hasWrittenDown)
		h := decision.HistoryOf(r.knownState(outcome))
		isDoneByTasks := hasTask[outcome.ID] && vote.Kind() == decision.KindDecision && !isReported &&
			!h.IsDoubted && h.Stage != followup.CalledOff
		if !strings.HasPrefix(outcome.ID, r.meeting.ID+":") && !isDoneByTasks {
			r.openPoints = append(r.openPoints, r.outcomePoint(outcome))
		}
	}

	start := cmp.Or(meeting.OpenedAt, r.now)
	slices.SortStableFunc(r.openPoints, func(a, b openPoint) int {
		return cmp.Or(cmp.Compare(a.urgency(start), b.urgency(start)), a.since.Compare(b.since))
	})
	return nil
}

// earlierOutcomes returns what this meeting reported, what was answered or called off since the last one and, until the
// close, all that is unfinished.
func (r *sessionRecord) earlierOutcomes(ctx context.Context, ws *store.Workspace) ([]*aggregate.Aggregate, error) {
	meeting := r.meeting.Session
	start := cmp.Or(meeting.OpenedAt, r.now)

	var reported, changed, unfinished, answered []*aggregate.Aggregate
	var errs [4]error
	reported, errs[0] = ws.Linked(ctx, tables.OutcomeToReportingSession, r.meeting.ID)
	changed, errs[3] = ws.ChangedSinceApproval(ctx, aggregate.Decision, r.group.ID)
	for _, outcome := range changed {
		if slices.ContainsFunc(slices.Concat(outcome.Decision.Acts, outcome.Decision.CorrectedActs), r.hasWrittenDown) {
			reported = append(reported, outcome)
		}
	}

	if r.reviewsLastMeeting() && !r.isOver() {
		from := start.AddDate(-yearsOfSilence, 0, 0)
		unfinished, errs[1] = ws.LinkedDuring(ctx, tables.UnfinishedOutcomeToGroup, r.group.ID, from, endOfTime)
	}
	if r.reviewsLastMeeting() && (!r.isOver() || meeting.HeldLive()) {
		answered, errs[2] = r.newsSinceLastMeeting(ctx, ws, changed)
	}

	// A meeting that was left open does not ask about later ones.
	isLater := func(outcome *aggregate.Aggregate) bool { return outcome.Decision.ClosedAt.After(start) }
	outcomes := store.Union(reported, slices.DeleteFunc(slices.Concat(answered, unfinished), isLater))
	slices.SortStableFunc(outcomes, func(a, b *aggregate.Aggregate) int {
		return cmp.Compare(a.Decision.FirstSeq, b.Decision.FirstSeq)
	})
	return outcomes, cmp.Or(errs[:]...)
}

func (r *sessionRecord) hasWrittenDown(act decision.Act) bool { return act.InSession == r.meeting.ID }

// newsSinceLastMeeting also considers the outcomes in changed, which may have lost their link.
func (r *sessionRecord) newsSinceLastMeeting(
	ctx context.Context, ws *store.Workspace, changed []*aggregate.Aggregate,
) ([]*aggregate.Aggregate, error) {
	start := cmp.Or(r.meeting.Session.OpenedAt, r.now)
	earlier, err := r.lastMeeting(ctx, ws, start)
	if err == nil && len(earlier) == 0 && ws.ApprovalSeq() > 0 {
		// Approved minutes do not see a meeting that was entered afterwards.
		from, until := start.AddDate(-yearsOfSilence, 0, 0), start.Add(-time.Millisecond)
		earlier, err = ws.LinkedDuring(ctx, tables.ClosedSessionToGroup, r.group.ID, from, until)
	}
	if err != nil || len(earlier) == 0 {
		return nil, err
	}

	last := slices.MaxFunc(earlier, func(a, b *aggregate.Aggregate) int {
		return a.Session.OpenedAt.Compare(b.Session.OpenedAt)
	})
	from, until := last.Session.ClosedAt, endOfTime
	if r.meeting.Session.Phase == session.Closed {
		until = r.meeting.Session.ClosedAt
	}
	answered, answeredErr := ws.LinkedDuring(ctx, tables.AnsweredRequestToGroup, r.group.ID, from, until)
	calledOff, calledOffErr := ws.LinkedDuring(ctx, tables.CalledOffOutcomeToGroup, r.group.ID, from, until)

	isNews := func(act *followup.Act) bool {
		return act != nil && act.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_IMPORT && act.Written().After(from)
	}
	return slices.DeleteFunc(store.Union(answered, calledOff, changed), func(outcome *aggregate.Aggregate) bool {
		vote := r.knownState(outcome)
		h := decision.HistoryOf(vote)
		return !(vote.Request() != nil && isNews(h.Answer) || h.Stage == followup.CalledOff && isNews(h.Ending))
	}), cmp.Or(answeredErr, calledOffErr)
}

// knownState returns an outcome as the meeting knows it, which does not change after the close.
func (r *sessionRecord) knownState(outcome *aggregate.Aggregate) *decision.State {
	if r.meeting.Session.Phase != session.Closed {
		return outcome.Decision
	}
	return outcome.Decision.AtClose(r.meeting.ID, r.meeting.Session.ClosedAt)
}

// knownTask returns an earlier task as the minutes of this meeting have it.
func (r *sessionRecord) knownTask(task *initiative.Task) initiative.Task {
	if meeting := r.meeting.Session; r.frame.saysOnlyAgreed() && meeting.Phase == session.Closed {
		return task.AsReviewedIn(r.meeting.ID)
	}
	return *task
}

func (r *sessionRecord) outcomeOfTask(
	ctx context.Context, ws *store.Workspace, task *initiative.Task,
) (*aggregate.Aggregate, error) {
	if task.Decision == "" {
		return nil, nil
	}

	outcome, err := ws.Find(ctx, aggregate.Decision, task.Decision)
	if outcome == nil || !outcome.Decision.IsAdopted() {
		return nil, err
	}
	return outcome, err
}

func (r *sessionRecord) outcomePoint(outcome *aggregate.Aggregate) openPoint {
	before := r.knownState(outcome).Before(r.meeting.ID)
	point := openPoint{kind: openPointKinds[before.Pending()], outcome: outcome, since: before.ClosedAt}
	switch before.Progress() {
	case decision.LabelCalledOff:
		point.kind = apiv1.OpenPointKind_OPEN_POINT_KIND_CALLED_OFF
	case decision.LabelDone: // if a member doubts it, it is not late for that
		point.isDoubted = decision.HistoryOf(before).IsDoubted
		return point
	}

	switch before.Pending() {
	case decision.AnswerPending:
		point.due = before.Request().Due
	case decision.ImplementationPending:
		_, point.due = before.Implementation()
	}
	return point
}

func (p openPoint) isLate(start time.Time) bool {
	deadline, err := decision.DueEnd(p.due)
	return err == nil && !start.Before(deadline)
}

// urgency is 0 for the most urgent points. The fold must not hide a doubt, or what was called off, because
// the meeting is the only check on both. Work that still has time comes last.
func (p openPoint) urgency(start time.Time) int {
	const dueSoon = 7 * 24 * time.Hour
	isWork := p.kind == apiv1.OpenPointKind_OPEN_POINT_KIND_TASK || p.kind == apiv1.OpenPointKind_OPEN_POINT_KIND_TO_DO
	switch {
	case p.isDoubted, p.kind == apiv1.OpenPointKind_OPEN_POINT_KIND_CALLED_OFF:
		return 0
	case p.isLate(start):
		return 1
	case !isWork, p.isLate(start.Add(dueSoon)):
		return 2
	case p.due == "":
		return 3
	}
	return 4
}

func (r *sessionRecord) openPointViews(decrypt present.Decrypt) (views []*apiv1.OpenPoint) {
	group := r.group.Initiative
	for _, point := range r.openPoints {
		view := &apiv1.OpenPoint{}
		if point.outcome != nil {
			view = r.outcomeView(point.outcome, decrypt)
		}
		view.Kind, view.Late = point.kind, point.isLate(cmp.Or(r.meeting.Session.OpenedAt, r.now))

		if point.task != nil {
			view.Task, view.Steps = present.Tasks(group, []initiative.Task{r.knownTask(point.task)}, decrypt)[0], nil
			if review := point.task.ReviewIn(r.meeting.ID); review.Step != 0 {
				view.Steps = []*apiv1.ReportedStep{{
					Step: review.Step, RecordedBy: group.CanonicalID(review.By),
					DecisionDone: review.Step == followup.StepDone && view.Summary.GetKind() == string(decision.KindDecision) &&
						group.TaskProgress(point.task.Decision).AllDone,
				}}
			}
		}
		views = append(views, view)
	}
	return views
}

func (r *sessionRecord) outcomesAtClose(decrypt present.Decrypt) (views []*apiv1.OpenPoint) {
	for _, outcome := range r.decisions {
		if outcome.Decision.IsAdopted() && r.meeting.Session.Phase == session.Closed {
			view := r.outcomeView(outcome, decrypt)
			isOwn := outcome.Decision.Kind() == decision.KindDecision
			if due := r.agreedDue(outcome.ID); due != "" && isOwn && r.frame.printsDueOfTask(view.Summary.DueOfTask) {
				view.Summary.Due, view.Summary.DueOfTask = due, true
			}
			views = append(views, view)
		}
	}
	return views
}

func (r *sessionRecord) outcomeView(outcome *aggregate.Aggregate, decrypt present.Decrypt) *apiv1.OpenPoint {
	vote, now := r.knownState(outcome), r.now
	if r.meeting.Session.Phase == session.Closed {
		now = r.meeting.Session.ClosedAt
	}

	view := &apiv1.OpenPoint{Decision: outcome.ID, Summary: present.Summary(vote, now, decrypt)}
	view.Summary.Wording = r.frame.wording(vote, decrypt)
	for i, act := range slices.Concat(vote.CorrectedActs, vote.Acts) {
		if step := vote.Step(act); step != 0 && act.InSession == r.meeting.ID {
			view.Steps = append(view.Steps, &apiv1.ReportedStep{
				Step: step, Reason: decrypt(act.Words), Due: vote.DueOf(act), Corrected: i < len(vote.CorrectedActs),
				RecordedBy: r.group.Initiative.CanonicalID(act.Actor.GetParticipant()),
			})
		}
	}
	return view
}
