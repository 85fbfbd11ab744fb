package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// roomSizes are the meeting sizes to measure, in people. The other sizes are compared with the first.
var roomSizes = []int{100, 1000, 10_000}

var (
	// ballotLimit limits the ballots in one vote, so that the largest meeting takes only seconds. The cost of a ballot
	// does not depend on how many people vote.
	ballotLimit = 1000
	// votesInRoom is the number of votes that benchRooms holds in each meeting, regardless of the number of rounds.
	votesInRoom = 3
)

// roomCost holds the times, in µs per person, to cast a ballot, to load the meeting's screen, and to load its minutes.
type roomCost struct{ ballot, screen, minutes []float64 }

// benchRooms measures three times per person in large meetings: casting a ballot, loading the meeting, and loading its
// minutes. The floor (baseline) is the time per person in the smallest meeting. A ratio of about 1 shows that the total
// cost grows linearly with the number of people.
func benchRooms(ctx context.Context, node Node, _ string, rounds int) (figures []Figure, err error) {
	var smallest roomCost
	for index, people := range roomSizes {

		cost, err := measureRoom(ctx, node, index, people, rounds)
		if err != nil {
			return nil, err
		}

		if index == 0 {
			smallest = cost
			continue
		}

		addFigure := func(label string, smallestRoomCosts, measured []float64) {
			floor := slices.Repeat([]float64{median(smallestRoomCosts)}, len(measured))
			note := fmt.Sprintf("floor: the same with %d people", roomSizes[0])
			label = fmt.Sprintf("%s, %d people", label, people)
			figures = append(figures, compareToFloor(label, "µs", "about 1 of the floor", note, floor, measured))
		}

		addFigure("one ballot of many, until it is in the view", smallest.ballot, cost.ballot)
		addFigure("the room with who is awaited, for one of them", smallest.screen, cost.screen)
		addFigure("the first page of the minutes, for one of them", smallest.minutes, cost.minutes)
	}

	return figures, nil
}

// measureRoom opens a meeting of the given size and holds votes in it. It then loads the meeting and its minutes once
// per round. It returns the time per person of each of these steps.
func measureRoom(ctx context.Context, node Node, meetingIndex, people, rounds int) (cost roomCost, err error) {
	room, err := OpenMeeting(ctx, node, meetingIndex, MeetingSize{People: people, Items: 1})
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
	for range votesInRoom {
		var microsPerBallot float64
		if lastSequence, microsPerBallot, err = room.voteInParallel(ctx, min(people, ballotLimit)); err != nil {
			return cost, err
		}
		cost.ballot = append(cost.ballot, microsPerBallot)
	}

	for range rounds {
		began := time.Now()
		request := &apiv1.GetSessionRequest{
			Workspace: room.Workspace, Session: room.Session, AtLeastSequence: lastSequence, WithoutLists: true,
		}
		if _, err := bus.Call(ctx, room.Conn, query.GetSession, request); err != nil {
			return cost, err
		}

		cost.screen = append(cost.screen, microsPerPerson(began, people))
		began = time.Now()

		page := pageRequest{path: "/w/" + room.Workspace + "/s/" + room.Session + "/minutes"}
		if _, err := sendRequest(ctx, "http://"+node.Address(), token, page); err != nil {
			return cost, err
		}

		cost.minutes = append(cost.minutes, microsPerPerson(began, people))
	}

	return cost, nil
}

// voteInParallel opens a vote and casts the given number of ballots, VotersAtOnce at a time. The timing includes the
// wait until the read models have all ballots.
func (r *Room) voteInParallel(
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
	err = inParallel(ballots, VotersAtOnce, func(i int) (err error) {
		sequences[i], err = r.Record(ctx, r.ballot(vote, r.People[i], eventv1.Choice_CHOICE_FOR))
		return err
	})
	if err == nil {
		err = r.awaitViews(ctx)
	}

	microsPerBallot = float64(time.Since(began).Microseconds()) / float64(ballots)
	return slices.Max(sequences), microsPerBallot, err
}

// parallelVoteID returns the id of the vote that voteInParallel has just opened.
func (r *Room) parallelVoteID() string { return fmt.Sprint(r.Session, ":rush-", r.VoteCount) }
