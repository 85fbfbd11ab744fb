package evaluation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

func (q *Queries) listYears(
	ctx context.Context, reader *store.Reader, req *apiv1.ListYearsRequest,
) (*apiv1.ListYearsResponse, error) {
	always := proto.CloneOf(cmp.Or(req.Period, &apiv1.EvidencePeriod{}))
	always.From, always.To, always.Origin = nil, nil, apiv1.Origin_ORIGIN_UNSPECIFIED
	s, err := q.selectForUsers(ctx, reader, &apiv1.ListRoleLedgerRequest{
		Workspace: req.Workspace, Initiative: req.Initiative, Period: always,
	})
	if err != nil {
		return nil, err
	}
	if _, err := s.addReceived(needs{}); err != nil {
		return nil, err
	}

	byDepartment, err := mapDepartments(ctx, s, s.yearsWithDecisions)
	years := slices.Compact(slices.Sorted(slices.Values(slices.Concat(byDepartment...))))
	slices.Reverse(years)
	return &apiv1.ListYearsResponse{Years: years}, err
}

func (s *selection) yearsWithDecisions(ctx context.Context, d department) (years []uint32, err error) {
	if d.signed != nil {
		for _, count := range d.signed.counts {
			years = append(years, count.year)
		}
		return years, nil
	}

	query := sqlq.On(ctx, d.DB).Query(`SELECT DISTINCT month / 12 FROM tally
		WHERE who = ? AND initiative = ? AND month <= ?`,
		s.stakeholders, s.Initiative, tables.MonthNumber(s.asOf.UnixMilli()))
	return query.Column[uint32]()
}

// yearSpan is some whole Italian years. A zero end is open.
type yearSpan struct{ from, to time.Time }

// skipOtherYears lets departmentFacts return only what evidence.Reading.During keeps for the period. The filters by
// label, kind and origin look at a group's other years, so they need all facts.
func (s *selection) skipOtherYears() {
	if s.filtersByLabel() || s.Kind != 0 || s.Period.GetOrigin() != 0 {
		return
	}

	startOfYear := func(t time.Time) time.Time {
		return time.Date(t.In(italy.Zone).Year(), time.January, 1, 0, 0, 0, 0, italy.Zone)
	}
	if !s.from.IsZero() {
		s.years.from = startOfYear(s.from)
	}
	if !s.to.IsZero() {
		s.years.to = startOfYear(s.to.Add(-time.Nanosecond)).AddDate(1, 0, 0)
	}
}

// longestMeeting is how long before a period the meeting of one of its decisions may have last changed.
const longestMeeting = 31 * 24 * time.Hour

// skipUnchanged lets departmentFacts leave out what has not changed since the period began.
func (s *selection) skipUnchanged() {
	if !s.from.IsZero() {
		s.readsSince = s.from.Add(-longestMeeting)
	}
}
