package evaluation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/locale/italy"
	"tavolo/internal/transport/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestMonthsAndQuartersBeginAtItalianMidnight(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	afterMidnight := strings.NewReplacer(
		"2026-03-05T16:00:00Z", "2026-04-01T00:30:00+02:00", "2026-03-05T18:00:00Z", "2026-04-01T01:30:00+02:00")
	server.Import(afterMidnight.Replace(viewstest.Minutes("dsm", "Umbria", "meeting", "D")))
	server.CatchUp("dsm")

	for name, c := range map[string]struct {
		zone             *time.Location
		firstMonth       time.Month
		months, quarters string
	}{
		"Italian first quarter":  {italy.Zone, time.January, "[2026-01:0 2026-02:0 2026-03:0]", "[]"},
		"Italian second quarter": {italy.Zone, time.April, "[2026-04:1 2026-05:0 2026-06:0]", "[2026-Q2:1]"},
		"first quarter of UTC":   {time.UTC, time.January, "[2026-01:0 2026-02:0 2026-03:0 2026-04:1]", "[2026-Q2:1]"},
		"second quarter of UTC":  {time.UTC, time.April, "[2026-04:0 2026-05:0 2026-06:0]", "[]"},
	} {
		from := time.Date(2026, c.firstMonth, 1, 0, 0, 0, 0, c.zone)
		period := &apiv1.EvidencePeriod{From: timestamppb.New(from), To: timestamppb.New(from.AddDate(0, 3, 0))}

		var months, quarters []string
		headlines := viewstest.Call(server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{Workspace: "dsm", Period: period})
		for _, month := range headlines.Path.Months {
			months = append(months, fmt.Sprint(month.Month, ":", month.Meetings))
		}
		viewstest.Equal(t, name+": meetings", fmt.Sprint(months), c.months)

		request := &apiv1.ListTrendsRequest{Workspace: "dsm", Period: period, Step: apiv1.TrendStep_TREND_STEP_QUARTER}
		for _, point := range viewstest.Call(server, query.ListTrends, request).Series[0].Points {
			quarters = append(quarters, fmt.Sprint(point.Key, ":", point.Included))
		}
		viewstest.Equal(t, name+": decisions", fmt.Sprint(quarters), c.quarters)
	}
}
