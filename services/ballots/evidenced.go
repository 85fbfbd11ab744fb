package ballots

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// viewsPatience is how long a close waits for the views. Then it goes on without evidenced roles, because respondents
// were promised a result.
const viewsPatience = 2 * time.Minute

// evidencedRoles returns the role of service users that the record of each department on the list proves for the year
// before the close. The caller must hold b.finishing.
func (s *Service) evidencedRoles(ctx context.Context, q *questionnaire.State, b *box) (map[string]string, error) {
	roles, now := map[string]string{}, s.clock()
	to := q.ClosesAt
	if now.Before(to) {
		to = now
	}

	for _, department := range q.DepartmentsToCompare() {
		table := &apiv1.GetTable3Response{}
		err := bus.Request(ctx, s.conn, "query.get_table3", &apiv1.GetTable3Request{
			Workspace: department, Period: &apiv1.EvidencePeriod{
				From: timestamppb.New(to.AddDate(-1, 0, 0)), To: timestamppb.New(to), CaughtUp: true,
			},
		}, table)
		if decider.CodeOf(err) == "workspace/unknown" { // the list names a department that is not in this Tavolo
			continue
		}

		if err != nil {
			if b.waitsSince.IsZero() {
				b.waitsSince = now
			}
			if now.Sub(b.waitsSince) < viewsPatience {
				return nil, err
			}
			s.logger.Error("ballots: a survey closes without evidenced roles, because the views do not respond", "error", err)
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
