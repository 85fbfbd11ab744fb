package ballots

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// maxWaitForViews is how long the closing of a survey waits for an unavailable views service. After that, the survey
// closes without the statistics from that service, because respondents were promised a result.
const maxWaitForViews = 2 * time.Minute

// fetchRecordedRoles asks the views service how much say (which "role") service users had in each surveyed department.
// The role is derived from the decisions of the year before the survey closed. The result is keyed by workspace id. The
// caller must hold box.closeMu.
func (s *Service) fetchRecordedRoles(
	ctx context.Context, survey *questionnaire.State, box *box,
) (map[string]string, error) {
	now := s.clock()
	end := survey.ClosesAt
	if now.Before(end) {
		end = now
	}
	lastYear := &apiv1.EvidencePeriod{
		From: timestamppb.New(end.AddDate(-1, 0, 0)), To: timestamppb.New(end),
		CaughtUp: true, // wait until the views have read the whole log
	}

	rolesByDepartment := map[string]string{}
	for _, department := range survey.DepartmentsToCompare() {
		// "Table 3" is the report of the views service that contains this role.
		request := &apiv1.GetTable3Request{Workspace: department, Period: lastYear}
		table, err := bus.Call(ctx, s.conn, query.GetTable3, request)
		if decider.CodeOf(err) == "workspace/unknown" { // the listed department does not use this installation
			continue
		}
		if err != nil {
			// Return the error so that the close is retried, but give up after maxWaitForViews.
			box.viewsFailingSince = cmp.Or(box.viewsFailingSince, now)
			if now.Sub(box.viewsFailingSince) < maxWaitForViews {
				return nil, err
			}
			s.logger.Error("ballots: failed to query the views service; closing the survey without role statistics",
				"error", err)
			return nil, nil
		}

		for _, row := range table.Rows {
			isShownByLog := row.GetEvidenced().GetN() > 0
			if row.Item == "role" && isShownByLog {
				rolesByDepartment[department] = row.Option
			}
		}
	}

	return rolesByDepartment, nil
}
