package ballots

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// maxWaitForViews is how long the closing of a survey waits for an unavailable views service. After that, the survey
// closes without the statistics from that service, because respondents were promised a result.
const maxWaitForViews = 2 * time.Minute

// fetchRecordedRoles returns the role of service users in each surveyed department, by workspace id. A role, such as
// "consultative", says how much say they had in decisions. The views service derives it from the decisions of the year
// before the survey closed. The caller must hold box.closeMu.
func (s *Service) fetchRecordedRoles(
	ctx context.Context, survey *questionnaire.State, box *ballotBox,
) (map[string]string, error) {
	now := s.clock()
	end := survey.ClosesAt
	if now.Before(end) {
		end = now
	}
	lastYear := &apiv1.EvidencePeriod{
		From: timestamppb.New(end.AddDate(-1, 0, 0)), To: timestamppb.New(end),
		CaughtUp: true,
	}

	rolesByDepartment := map[string]string{}
	for _, department := range survey.DepartmentsToCompare() {
		// "Table 3" is a statistics report. One of its items is the role of service users in decisions.
		request := &apiv1.GetTable3Request{Workspace: department, Period: lastYear}
		statistics, err := bus.Call(ctx, s.conn, query.GetTable3, request)
		if decider.CodeOf(err) == "workspace/unknown" { // the listed department does not use this installation
			continue
		}
		if err != nil {
			// Return the error so that the close is retried, but give up after maxWaitForViews.
			box.statsFailingSince = cmp.Or(box.statsFailingSince, now)
			if now.Sub(box.statsFailingSince) < maxWaitForViews {
				return nil, err
			}
			s.logger.Error("ballots: failed to query decision statistics; the survey's result will omit them",
				"error", err)
			return nil, nil
		}

		for _, row := range statistics.Rows {
			if row.Item == "role" && row.GetEvidenced().GetN() > 0 {
				rolesByDepartment[department] = row.Option
			}
		}
	}

	return rolesByDepartment, nil
}
