package meeting

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file lists what a meeting begins with: the earlier outcomes and tasks that are open (docs/rules/requests.md).

// yearsOfSilence is how long an outcome stays open without any step. It keeps the list from growing with a group's age.
const yearsOfSilence = 2

type openPoint struct {
	kind    apiv1.OpenPointKind
	outcome *aggregate.Aggregate // nil for a task that stands alone
	task    *initiative.Task
	// due is the last day for the answer or the work, or empty.
	due   string
	since time.Time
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

	hasTaskRow := map[string]bool{}
	for _, task := range r.group.Initiative.Tasks {
		isOpen := task.Open() && meeting.Phase != session.Closed && task.Session != r.meeting.ID
		if !isOpen && task.ReviewIn(r.meeting.ID).Step == 0 {
			continue
		}

		point := openPoint{kind: apiv1.OpenPointKind_OPEN_POINT_KIND_TASK, task: &task, due: task.Due, since: task.TakenAt}
		if point.outcome, err = r.outcomeOfTask(ctx, ws, task); err != nil {
			return err
		}
		r.openPoints, hasTaskRow[task.Decision] = append(r.openPoints, point), true
	}

	for _, outcome := range outcomes {
		vote := outcome.Decision
		isDoneByTasks := hasTaskRow[outcome.ID] && vote.Kind() == decision.KindDecision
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

// earlierOutcomes returns what this meeting reported, the answers since the last meeting and, until the close, all that
// is unfinished.
func (r *sessionRecord) earlierOutcomes(ctx context.Context, ws *store.Workspace) ([]*aggregate.Aggregate, error) {
	meeting := r.meeting.Session
	start := cmp.Or(meeting.OpenedAt, r.now)

	var unfinished, answered []*aggregate.Aggregate
	var errs [4]error
	reported, err := ws.Linked(ctx, tables.OutcomeToReportingSession, r.meeting.ID)
	if errs[0] = err; meeting.Phase != session.Closed {
		from := start.AddDate(-yearsOfSilence, 0, 0)
		unfinished, errs[1] = ws.LinkedDuring(ctx, tables.UnfinishedOutcomeToGroup, r.group.ID, from, r.now.AddDate(1, 0, 0))
	}

	last, err := ws.LastLinked(ctx, tables.ClosedSessionToGroup, r.group.ID, start)
	if errs[2] = err; len(last) > 0 && (meeting.Phase != session.Closed || meeting.HeldLive()) {
		from, until := last[0].Session.ClosedAt.Add(time.Millisecond), cmp.Or(meeting.ClosedAt, r.now)
		answered, errs[3] = ws.LinkedDuring(ctx, tables.AnsweredRequestToGroup, r.group.ID, from, until)
	}

	// A meeting that was left open does not ask about later ones.
	isLater := func(outcome *aggregate.Aggregate) bool { return outcome.Decision.ClosedAt.After(start) }
	return store.Union(reported, slices.DeleteFunc(slices.Concat(answered, unfinished), isLater)), cmp.Or(errs[:]...)
}

func (r *sessionRecord) outcomeOfTask(
	ctx context.Context, ws *store.Workspace, task initiative.Task,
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
	before := outcome.Decision.Before(r.meeting.ID)
	point := openPoint{kind: openPointKinds[before.Pending()], outcome: outcome, since: before.ClosedAt}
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

// urgency is 0 for the most urgent points. Work that still has time comes last.
func (p openPoint) urgency(start time.Time) int {
	const dueSoon = 7 * 24 * time.Hour
	isWork := p.kind == apiv1.OpenPointKind_OPEN_POINT_KIND_TASK || p.kind == apiv1.OpenPointKind_OPEN_POINT_KIND_TO_DO
	switch {
	case p.isLate(start):
		return 0
	case !isWork, p.isLate(start.Add(dueSoon)):
		return 1
	case p.due == "":
		return 2
	}
	return 3
}

func (r *sessionRecord) openPointViews(decrypt present.Decrypt) (views []*apiv1.OpenPoint) {
	for _, point := range r.openPoints {
		view := &apiv1.OpenPoint{Kind: point.kind, Late: point.isLate(cmp.Or(r.meeting.Session.OpenedAt, r.now))}
		if point.outcome != nil {
			view.Decision, view.Summary = point.outcome.ID, present.Summary(point.outcome.Decision, r.now, decrypt)
		}

		if point.task == nil {
			view.Steps = reportedSteps(point.outcome.Decision, r.meeting.ID, decrypt)
		} else {
			view.Task = present.Tasks(r.group.Initiative, []initiative.Task{*point.task}, decrypt)[0]
			if step := point.task.ReviewIn(r.meeting.ID).Step; step != 0 {
				view.Steps = []*apiv1.ReportedStep{{Step: step}}
			}
		}
		views = append(views, view)
	}
	return views
}

func reportedSteps(vote *decision.State, sessionID string, decrypt present.Decrypt) (steps []*apiv1.ReportedStep) {
	for i, act := range slices.Concat(vote.CorrectedActs, vote.Acts) {
		if step := vote.Step(act); step != 0 && act.InSession == sessionID {
			steps = append(steps, &apiv1.ReportedStep{
				Step: step, Reason: decrypt(act.Words), Due: vote.DueOf(act), Corrected: i < len(vote.CorrectedActs),
			})
		}
	}
	return steps
}
