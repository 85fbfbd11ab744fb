package bench

import (
	"context"
	"io"
	"runtime"
	"strconv"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func benchPower(_ context.Context, _ Program, _ string, rounds int, _ io.Writer) ([]ResultRow, error) {
	var electors []*eventv1.Elector
	for i := range 120 { // 80 service users, 9 family members and 31 professionals
		constituency := "professional"
		switch {
		case i < 80:
			constituency = "user"
		case i < 89:
			constituency = "family"
		}

		electors = append(electors, &eventv1.Elector{
			Participant: strconv.Itoa(i), Constituency: constituency, Standing: eventv1.Standing_STANDING_BINDING_VOTE,
			Weight: 1, Present: true,
		})
	}

	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES}
	for _, c := range []string{"user", "family", "professional"} {
		rule.Constituencies = append(rule.Constituencies, &eventv1.ConstituencyRule{Of: []string{c}})
	}

	poll := decision.NewPoll(rule, electors)
	var powerIndexMillis, allocatedMiB, searchMicros []float64
	for range max(rounds, 5) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := time.Now()

		weightedVotingGame, _ := poll.Game()
		if _, err := power.All(weightedVotingGame); err != nil {
			return nil, err
		}

		powerIndexMillis = append(powerIndexMillis, millisecondsSince(start))
		runtime.ReadMemStats(&after)
		allocatedMiB = append(allocatedMiB, float64(after.TotalAlloc-before.TotalAlloc)/(1<<20))

		start = time.Now()
		poll.PivotalEach(alternatingChoice)
		searchMicros = append(searchMicros, float64(time.Since(start).Nanoseconds())/1000)
	}

	return []ResultRow{
		{
			Label: "both power indices of 120 people in 3 constituencies, exact", Unit: "ms", Measured: median(powerIndexMillis),
			Target: "< 5 ms",
		},
		{Label: "the same, memory allocated", Unit: "MiB", Measured: median(allocatedMiB), Target: "< 1 MiB"},
		{Label: "who of 120 could have changed the outcome", Unit: "us", Measured: median(searchMicros), Target: "< 100 us"},
	}, nil
}

func alternatingChoice(i int) eventv1.Choice {
	if i%2 == 0 {
		return eventv1.Choice_CHOICE_FOR
	}
	return eventv1.Choice_CHOICE_AGAINST
}
