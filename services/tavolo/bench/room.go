package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// rooms are the numbers of people to measure. The first one is the floor of the others.
var rooms = []int{100, 1000, 10_000}

var (
	// ballotLimit limits the ballots of a round, so that the largest room takes seconds. Each ballot costs as much as
	// if all people voted.
	ballotLimit = 1000
	// votesInRoom is how many votes each room holds, whatever the rounds.
	votesInRoom = 3
)

// roomCost holds the costs per person in one room, in µs.
type roomCost struct{ ballot, awaited, minutes []float64 }

// benchRooms measures what a ballot, a screen and a page of the minutes cost per person, in large rooms and in a room
// of a hundred. A ratio of about 1 shows that the cost grows with the room, not with its square.
func benchRooms(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	h, err := p.Start(ctx, filepath.Join(dir, "rooms"), progress)
	if err != nil {
		return nil, err
	}

	var figures []Figure
	var least roomCost
	for nth, people := range rooms {
		c, failed := measureRoom(ctx, h, nth, people, rounds)
		if err = failed; err != nil {
			break
		}

		if nth == 0 {
			least = c
			continue
		}

		row := func(what string, in, ours []float64) {
			floor := make([]float64, len(ours))
			for i := range floor {
				floor[i] = median(in)
			}

			figures = append(
				figures,
				pair(
					fmt.Sprintf("%s, %d people", what, people), "µs", "about 1 of the floor",
					fmt.Sprintf("floor: the same with %d people", rooms[0]), floor, ours,
				),
			)
		}

		row("one ballot of many, until it is in the view", least.ballot, c.ballot)
		row("the room with who is awaited, for one of them", least.awaited, c.awaited)
		row("the first page of the minutes, for one of them", least.minutes, c.minutes)
	}

	return figures, errors.Join(err, h.Close())
}

// measureRoom holds votes in a room and reads its screen and its minutes.
func measureRoom(ctx context.Context, h Node, nth, people, rounds int) (c roomCost, err error) {
	r, err := OpenMeeting(ctx, h, nth, MeetingSize{People: people, Items: 1})
	if err != nil {
		return c, err
	}

	token, err := h.Token()
	if err != nil {
		return c, err
	}

	each := func(began time.Time, people int) float64 {
		return float64(time.Since(began).Microseconds()) / float64(people)
	}

	last := uint64(0)
	for range votesInRoom {
		var took float64
		if last, took, err = r.voteInParallel(ctx, min(people, ballotLimit)); err != nil {
			return c, err
		}
		c.ballot = append(c.ballot, took)
	}

	for range rounds {
		began := time.Now()
		if err := bus.Request(
			ctx, r.Ledger, "query.get_session",
			&apiv1.GetSessionRequest{Workspace: r.Workspace, Session: r.Session, AtLeastSequence: last, WithoutLists: true},
			&apiv1.SessionView{},
		); err != nil {
			return c, err
		}

		c.awaited = append(c.awaited, each(began, people))
		began = time.Now()

		if err := readPage(ctx, "http://"+h.Address()+"/w/"+r.Workspace+"/s/"+r.Session+"/minutes", token); err != nil {
			return c, err
		}

		c.minutes = append(c.minutes, each(began, people))
	}

	return c, nil
}

// voteInParallel opens a vote and casts ballots, VotersAtOnce at a time. took is the time per ballot until the view
// shows all of them, in µs.
func (r *Room) voteInParallel(ctx context.Context, ballots int) (last uint64, took float64, err error) {
	r.Votes++
	vote := fmt.Sprint(r.Session, ":rush-", r.Votes)
	for _, cmd := range []*commandv1.Command{
		{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{
			Workspace: r.Workspace, Decision: vote, Item: r.Item, Question: clearText("Tenere aperta la porta sul retro?"),
		}}},
		{Of: &commandv1.Command_WriteCharter{WriteCharter: &commandv1.WriteCharter{
			Workspace: r.Workspace, Decision: vote, Charter: SimpleMajority(),
		}}},
		{Of: &commandv1.Command_OpenVoting{OpenVoting: &commandv1.OpenVoting{
			Workspace: r.Workspace, Decision: vote, Electors: r.Electors(),
		}}},
	} {
		if last, err = r.Send(ctx, cmd); err != nil {
			return 0, 0, err
		}
	}

	seen := func() error {
		return bus.Request(
			ctx, r.Ledger, "query.recorded",
			&apiv1.RecordedRequest{Workspace: r.Workspace, Initiative: "none", Session: "none", CaughtUp: true},
			&apiv1.RecordedResponse{},
		)
	}

	if err := seen(); err != nil {
		return 0, 0, err
	}

	next := make(chan string, ballots)
	for _, who := range r.People[:ballots] {
		next <- who
	}

	close(next)
	var working sync.WaitGroup
	var one sync.Mutex
	began := time.Now()

	for range VotersAtOnce {
		working.Go(func() {
			for who := range next {
				at, failed := r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CastBallots{CastBallots: &commandv1.CastBallots{Workspace: r.Workspace, Decision: vote,
					Ballots: []*eventv1.BallotCast{{Participant: who, Choice: eventv1.Choice_CHOICE_FOR}}}}})
				one.Lock()
				last, err = max(last, at), errors.Join(err, failed)
				one.Unlock()
			}
		})
	}

	working.Wait()
	if err == nil {
		err = seen()
	}

	return last, float64(time.Since(began).Microseconds()) / float64(ballots), err
}

func readPage(ctx context.Context, address, token string) error {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}

	q.Header.Set("Authorization", "Bearer "+token)
	answer, err := http.DefaultClient.Do(q)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()

	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", address, answer.Status)
	}

	_, err = io.Copy(io.Discard, answer.Body)
	return err
}
