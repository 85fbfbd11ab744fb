package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// meetingHeadcounts are the meeting sizes to measure, in people. The other sizes are compared with the first.
var meetingHeadcounts = []int{100, 1000, 10_000}

var (
	// ballotLimit limits the ballots in one vote, so that the largest meeting takes only seconds. The cost of a ballot
	// does not depend on how many people vote.
	ballotLimit = 1000
	// votesPerMeeting is the number of votes that benchLargeMeetings holds in each meeting. It ignores Options.Rounds.
	votesPerMeeting = 3
)

// meetingTimes holds the times, in µs per person, to cast a ballot, to load the meeting, and to load its minutes.
type meetingTimes struct{ ballot, meetingPage, minutes []float64 }

// benchLargeMeetings times three operations in large meetings: casting a ballot, loading the meeting with the list of
// missing voters, and loading its minutes. Each time is divided by the number of people. The baseline (printed as
// "floor") is the same value in the smallest meeting. A ratio of about 1 shows that the total cost grows linearly with
// the number of people.
func benchLargeMeetings(ctx context.Context, node Node, _ string, rounds int) (rows []ResultRow, err error) {
	var smallestMeetingTimes meetingTimes
	for index, people := range meetingHeadcounts {

		cost, err := measureMeeting(ctx, node, index, people, rounds)
		if err != nil {
			return nil, err
		}

		if index == 0 {
			smallestMeetingTimes = cost
			continue
		}

		addRow := func(label string, smallestMeetingMicros, measured []float64) {
			baselineSamples := slices.Repeat([]float64{median(smallestMeetingMicros)}, len(measured))
			note := fmt.Sprintf("floor: the same with %d people", meetingHeadcounts[0])
			label = fmt.Sprintf("%s, %d people", label, people)
			rows = append(rows, compareToBaseline(label, "µs", "about 1 of the floor", note, baselineSamples, measured))
		}

		addRow("one ballot of many, until it is in the view", smallestMeetingTimes.ballot, cost.ballot)
		addRow("the room with who is awaited, for one of them", smallestMeetingTimes.meetingPage, cost.meetingPage)
		addRow("the first page of the minutes, for one of them", smallestMeetingTimes.minutes, cost.minutes)
	}

	return rows, nil
}

func measureMeeting(ctx context.Context, node Node, meetingIndex, people, rounds int) (cost meetingTimes, err error) {
	meeting, err := OpenMeeting(ctx, node, meetingIndex, MeetingSize{People: people, Items: 1})
	if err != nil {
		return cost, err
	}

	token, err := node.Token()
	if err != nil {
		return cost, err
	}

	microsPerPerson := func(began time.Time, people int) float64 {
		return float64(time.Since(began).Microseconds()) / float64(people)
	}

	lastSequence := uint64(0)
	for range votesPerMeeting {
		var microsPerBallot float64
		if lastSequence, microsPerBallot, err = meeting.voteInParallel(ctx, min(people, ballotLimit)); err != nil {
			return cost, err
		}
		cost.ballot = append(cost.ballot, microsPerBallot)
	}

	for range rounds {
		began := time.Now()
		request := &apiv1.GetSessionRequest{
			Workspace: meeting.Workspace, Session: meeting.Session, AtLeastSequence: lastSequence, WithoutLists: true,
		}
		if _, err := bus.Call(ctx, meeting.Conn, query.GetSession, request); err != nil {
			return cost, err
		}

		cost.meetingPage = append(cost.meetingPage, microsPerPerson(began, people))
		began = time.Now()

		page := benchRequest{path: "/w/" + meeting.Workspace + "/s/" + meeting.Session + "/minutes"}
		if _, err := sendRequest(ctx, "http://"+node.Address(), token, page); err != nil {
			return cost, err
		}

		cost.minutes = append(cost.minutes, microsPerPerson(began, people))
	}

	return cost, nil
}

// The timing includes the wait until the read models have all ballots.
func (r *Meeting) voteInParallel(
	ctx context.Context, ballots int,
) (lastSequence uint64, microsPerBallot float64, err error) {
	r.VoteCount++
	vote := r.parallelVoteID()
	if _, err := r.Record(ctx, r.openingCommands(vote)...); err != nil {
		return 0, 0, err
	}
	if err := r.awaitViews(ctx); err != nil {
		return 0, 0, err
	}

	sequences := make([]uint64, ballots)
	began := time.Now()
	err = inParallel(ballots, ConcurrentBallots, func(i int) (err error) {
		sequences[i], err = r.Record(ctx, r.ballot(vote, r.People[i], eventv1.Choice_CHOICE_FOR))
		return err
	})
	if err == nil {
		err = r.awaitViews(ctx)
	}

	microsPerBallot = float64(time.Since(began).Microseconds()) / float64(ballots)
	return slices.Max(sequences), microsPerBallot, err
}

// parallelVoteID returns the id of the latest vote that voteInParallel has opened. "rush" is an arbitrary prefix.
func (r *Meeting) parallelVoteID() string { return fmt.Sprint(r.Session, ":rush-", r.VoteCount) }
