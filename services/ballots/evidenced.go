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

// maxWaitForViews is how long a close waits for the views. Then it goes on without evidenced roles, because
// respondents were promised a result.
const maxWaitForViews = 2 * time.Minute

// evidencedRoles returns, for each department that a survey lists, the role of service users that its record proves
// for the year before the close. The caller must hold box.finishing.
func (s *Service) evidencedRoles(
	ctx context.Context, survey *questionnaire.State, box *box,
) (map[string]string, error) {
	now := s.clock()
	end := survey.ClosesAt
	if now.Before(end) {
		end = now
	}
	year := &apiv1.EvidencePeriod{From: timestamppb.New(end.AddDate(-1, 0, 0)), To: timestamppb.New(end), CaughtUp: true}

	roles := map[string]string{}
	for _, department := range survey.DepartmentsToCompare() {
		table, err := bus.Call(ctx, s.conn, query.GetTable3, &apiv1.GetTable3Request{Workspace: department, Period: year})
		if decider.CodeOf(err) == "workspace/unknown" { // the list names a department that is not in this Tavolo
			continue
		}
		if err != nil {
			box.waitingSince = cmp.Or(box.waitingSince, now)
			if now.Sub(box.waitingSince) < maxWaitForViews {
				return nil, err
			}
			s.logger.Error("ballots: failed to read evidenced roles; the survey closes without them", "error", err)
			return nil, nil
		}

		for _, row := range table.Rows {
			if row.Item == "role" && row.GetEvidenced().GetN() > 0 {
				roles[department] = row.Option
			}
		}
	}

	return roles, nil
}
