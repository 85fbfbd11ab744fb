package lists

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Tasks and reports of unlogged decisions are stored in the initiative's aggregate and have no rows in the table
// "listed". Their lists are therefore paginated in memory.

func listTasks(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListGroupTasksRequest,
) (*apiv1.ListGroupTasksResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	var tasks []initiative.Task
	for _, task := range group.Initiative.Tasks {
		hasEnded := !task.Open()
		matchesFilter := req.Task == 0 && hasEnded == req.Ended
		if req.Task == task.Number || matchesFilter {
			tasks = append(tasks, task)
		}
	}

	const noDeadline = "9999" // sorts after every date in the form yyyy-mm-dd
	slices.SortStableFunc(tasks, func(a, b initiative.Task) int {
		if req.Ended {
			return b.EndedAt.Compare(a.EndedAt)
		}
		return cmp.Compare(cmp.Or(a.Due, noDeadline), cmp.Or(b.Due, noDeadline))
	})

	resp := &apiv1.ListGroupTasksResponse{}
	tasks, resp.Extent = paginate(tasks, req.Page, func(task initiative.Task) time.Time {
		if task.Open() {
			return task.TakenAt
		}
		return task.EndedAt
	})

	return resp, ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp.Tasks = present.Tasks(group.Initiative, tasks, decrypt)
	})
}

func listOutsideDecisions(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListUnloggedDecisionsRequest,
) (*apiv1.ListUnloggedDecisionsResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	reports := slices.Clone(group.Initiative.Unlogged)
	slices.Reverse(reports)

	resp := &apiv1.ListUnloggedDecisionsResponse{}
	reports, resp.Extent = paginate(reports, req.Page, func(report initiative.Unlogged) time.Time { return report.At })

	return resp, ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp.Reports = nil // Build runs this twice: to collect the encrypted texts, then to fill them in
		for _, report := range reports {
			resp.Reports = append(resp.Reports, &apiv1.UnloggedView{
				By: report.By, Text: decrypt(report.Text), TakenOn: report.TakenOn, At: present.Time(report.At),
			})
		}
	})
}
