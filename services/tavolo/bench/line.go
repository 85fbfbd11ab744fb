package bench

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"
	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// MeetingSize is the size of a meeting to measure.
type MeetingSize struct {
	Name                                string
	People, Items, Contributions, votes int // votes is the number of closed decisions
}

// MeetingSizes are a usual meeting, a large one, and a long one.
var MeetingSizes = []MeetingSize{
	{"15 people, 6 items, 60 contributions", 15, 6, 60, 1},
	{"300 people, 6 items, 60 contributions", 300, 6, 60, 1},
	{"150 people, 20 items, 1,000 contributions, 12 votes", 150, 20, 1000, 12},
}

// gestureTarget is the target for what one gesture sends to a phone, however large the meeting.
const gestureTarget = 1024

// firstScreenTarget is the target for what a whole vote sends to the first screen of a participant outside the room,
// however many vote.
const firstScreenTarget = 2048

// benchLine measures how many bytes each phone in the room receives when one participant raises a hand, votes or
// contributes. The floor is the same change as a merge patch, which sends lists whole. Bytes do not depend on the
// machine.
func benchLine(ctx context.Context, node Node, _ string, rounds int) (figures []Figure, err error) {
	for i, size := range MeetingSizes {
		costs, err := MeasureGestures(ctx, node, i, size)
		if err != nil {
			return nil, err
		}

		for _, cost := range costs {
			figure := besideFloor(
				fmt.Sprintf("%s, to each phone: %s", cost.Gesture, size.Name), "bytes", "< "+strconv.Itoa(cost.Limit()), "",
				[]float64{float64(cost.whole)}, []float64{float64(cost.Lines)},
			)

			figure.Note = "floor: the same with lists sent whole"
			switch {
			case cost.Gesture == wholeVote:
				figure.Note = "floor: the same with the names of who is awaited"
			case cost.whole == 0:
				figure.Floor, figure.Ratio, figure.Note = 0, 0, "one after the other"
			}

			figures = append(figures, figure)
		}
	}

	result, err := resultInRoom(ctx, node, rounds)
	if err != nil {
		return nil, err
	}

	phone, err := measurePhone(ctx, node, len(MeetingSizes)+1, rounds)
	return append(append(figures, result), phone...), err
}

// resultScreens is the number of voters, and of screens, when a result is measured.
var resultScreens = 500

// resultInRoom measures how soon all participants in a large room see the result, once the command that closes the
// vote is acknowledged. The server and all screens share the processors.
func resultInRoom(ctx context.Context, node Node, rounds int) (figure Figure, err error) {
	room, err := OpenMeeting(ctx, node, len(MeetingSizes), MeetingSize{People: resultScreens, Items: 6, Contributions: 60})
	if err != nil {
		return figure, err
	}

	viewers, err := operatorCrowd(ctx, node, resultScreens, subscription(room.Workspace, "room:"+room.Session, true))
	if err != nil {
		return figure, err
	}
	defer viewers.close()

	figure = Figure{
		What: fmt.Sprintf("a result on %d screens after as many ballots, from the command acknowledged, p99", resultScreens),
		Unit: "ms", Target: "< 100",
	}
	var p99s []float64

	for range rounds {
		id, _, err := room.openVote(ctx)
		if err != nil {
			return figure, err
		}

		viewers.waitUntilQuiet()
		viewers.resetFrames()

		if _, err := room.closeVoting(ctx, id); err != nil {
			return figure, err
		}

		took, err := viewers.waitForFrames(time.Now())
		if err != nil {
			return figure, err
		}

		p99s = append(p99s, percentile(took, 0.99))
	}

	figure.Ours, figure.Note = median(p99s), fmt.Sprint(len(viewers.last()), " bytes to each")
	return figure, nil
}

// GestureCost is the number of bytes that one gesture sends to a screen that receives changed lines, and to one
// that receives whole lists.
type GestureCost struct {
	Gesture      string
	Lines, whole int
	times        int // number of gestures; whole is measured for a single gesture only
}

// Limit is the target for what the gesture sends to a screen that receives the changed lines, in bytes.
func (c GestureCost) Limit() int {
	if c.Gesture == wholeVote {
		return firstScreenTarget
	}
	return gestureTarget * c.times
}

// MeasureGestures holds a meeting and measures what each gesture sends to its screens.
func MeasureGestures(ctx context.Context, node Node, index int, size MeetingSize) ([]GestureCost, error) {
	room, err := OpenMeeting(ctx, node, index, size)
	if err != nil {
		return nil, err
	}

	header, err := operatorHeader(node)
	if err != nil {
		return nil, err
	}

	var lines, whole, group, names *screen
	initiative, _, _ := strings.Cut(room.Session, ":")
	for _, s := range []struct {
		screen **screen
		topic  string
		lines  bool
	}{
		{&lines, "room:" + room.Session, true},
		{&whole, "session:" + room.Session, false},
		{&group, "group:" + initiative, true},      // outside the room
		{&names, "initiative:" + initiative, true}, // the same with the names of those who have not voted yet
	} {
		request := subscription(room.Workspace, s.topic, s.lines)
		viewer, err := openScreen(ctx, websocket.DefaultDialer, liveURL(node.Address()), header, request)
		if err != nil {
			return nil, err
		}
		defer viewer.close()

		if _, err := viewer.next("snapshot"); err != nil {
			return nil, err
		}
		*s.screen = viewer
	}

	participant := room.People[len(room.People)-1]
	vote := room.Session + ":now"
	opening := room.openingCommands(vote)

	var costs []GestureCost

	for _, step := range []struct {
		gesture string // empty: a step that prepares the next one
		command proto.Message
	}{
		{"a raised hand", &commandv1.RaiseHand{
			Workspace: room.Workspace, Item: room.Item, Session: room.Session, Participant: participant,
		}},
		{"a contribution of 100 letters", room.contribution(room.Item, participant, 100)},
		{"", opening[0]}, {"", opening[1]}, {"", opening[2]},
		{"a ballot", room.ballot(vote, participant, eventv1.Choice_CHOICE_FOR)},
	} {
		if _, err = room.Record(ctx, step.command); err != nil {
			return nil, err
		}

		changeSize, err := lines.next("change")
		if err != nil {
			return nil, err
		}

		patchSize, err := whole.next("patch")
		if err != nil {
			return nil, err
		}

		if step.gesture != "" {
			costs = append(costs, GestureCost{step.gesture, changeSize, patchSize, 1})
		}
	}

	whole.close() // a socket cannot buffer whole lists of a large room for a late reader
	allBallots, err := measureBallots(ctx, room, vote, lines)
	if err != nil {
		return nil, err
	}

	closed, err := room.closeVoting(ctx, vote)
	if err != nil {
		return nil, err
	}

	outsideRoom := GestureCost{Gesture: wholeVote, times: 1}
	if outsideRoom.Lines, err = group.until(closed); err != nil {
		return nil, err
	}

	outsideRoom.whole, err = names.until(closed)
	return append(costs, allBallots, outsideRoom), err
}

// wholeVote is the label of a vote from question to result, on a screen outside the room.
const wholeVote = "a vote of everybody, on the first screen"

// measureBallots casts the ballots that are still missing, one after the other, and returns what they send to one
// screen.
func measureBallots(ctx context.Context, room *Room, vote string, viewer *screen) (cost GestureCost, err error) {
	last := uint64(0)
	voters := room.People[:len(room.People)-1]
	for _, participant := range voters {
		if last, err = room.Record(ctx, room.ballot(vote, participant, eventv1.Choice_CHOICE_FOR)); err != nil {
			return cost, err
		}
	}

	cost = GestureCost{Gesture: "the ballots of everybody", times: len(voters)}
	cost.Lines, err = viewer.until(last)
	return cost, err
}
