package bench

import (
	"context"
	"fmt"
)

// fewInFlight is so few ballots at a time that no batch fills up, and every wait for more of them shows.
const fewInFlight = 8

func measureSmallRoom(ctx context.Context, meeting *VotingMeeting, tavolo, floor *childServer, rounds int) ([]ResultRow, error) {
	var open, secret, appended ballotSamples
	err := measureInTurn(ctx, meeting, []ballotScenario{
		{name: "few-open", server: tavolo, inFlight: fewInFlight, samples: &open},
		{name: "few-secret", server: tavolo, inFlight: fewInFlight, secret: true, samples: &secret},
		{name: "few-floor", server: floor, inFlight: fewInFlight, samples: &appended},
	}, rounds)
	if err != nil {
		return nil, err
	}

	row := func(kind string, samples ballotSamples) ResultRow {
		name := fmt.Sprintf("%d %s ballots at a time, among %d people without pages", fewInFlight, kind, len(meeting.people))
		return compareToBaseline(name, "/s", "", "floor: an append and a sync each", appended.rate, samples.rate)
	}
	return []ResultRow{row("open", open), row("secret", secret)}, nil
}
