package bench

import (
	"context"
	"fmt"
	"slices"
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

// MeetingSizes are the meetings whose network traffic is measured: a typical one, a large one and a long one.
var MeetingSizes = []MeetingSize{
	{Name: "15 people, 6 items, 60 contributions", People: 15, Items: 6, Contributions: 60, votes: 1},
	{Name: "300 people, 6 items, 60 contributions", People: 300, Items: 6, Contributions: 60, votes: 1},
	{Name: "150 people, 20 items, 1,000 contributions, 12 votes", People: 150, Items: 20, Contributions: 1000, votes: 12},
}

// actionTargetBytes is the traffic budget for one action, such as raising a hand: the bytes that each phone in the
// meeting may receive because of it. It does not depend on the meeting's size.
const actionTargetBytes = 1024

// groupPageTargetBytes is the traffic budget for a whole vote, for a client that shows the group's page instead of
// the meeting. It does not depend on the number of voters.
const groupPageTargetBytes = 2048

// benchTraffic measures how many bytes each phone in a meeting receives when one participant raises a hand, votes or
// speaks. Tavolo sends only the changed list entries. The floor (baseline) is a JSON merge patch, which resends whole
// lists. benchTraffic also measures how soon a vote's result arrives.
func benchTraffic(ctx context.Context, node Node, _ string, rounds int) (figures []Figure, err error) {
	for i, size := range MeetingSizes {
		costs, err := MeasureActions(ctx, node, i, size)
		if err != nil {
			return nil, err
		}

		for _, cost := range costs {
			label := fmt.Sprintf("%s, to each phone: %s", cost.Action, size.Name)
			target := "< " + strconv.Itoa(cost.Limit())
			figure := compareToFloor(label, "bytes", target, "floor: the same with lists sent whole",
				[]float64{float64(cost.wholeListBytes)}, []float64{float64(cost.Bytes)})

			switch {
			case cost.Action == wholeVoteLabel:
				figure.Note = "floor: the same with the names of who is awaited"
			case cost.wholeListBytes == 0: // a series of ballots, for which no floor was measured
				figure.Floor, figure.Ratio, figure.Note = 0, 0, "one after the other"
			}

			figures = append(figures, figure)
		}
	}

	latencyFigure, err := measureResultLatency(ctx, node, rounds)
	if err != nil {
		return nil, err
	}

	unusedMeetingIndex := len(MeetingSizes) + 1
	phoneFigures, err := measurePhone(ctx, node, unusedMeetingIndex, rounds)
	return slices.Concat(figures, []Figure{latencyFigure}, phoneFigures), err
}

// resultScreens is the number of voters and of connected clients in measureResultLatency.
var resultScreens = 500

// measureResultLatency measures how soon all participants in a large room see the result, once the command that closes
// the vote is acknowledged. The server and all screens share the processors.
func measureResultLatency(ctx context.Context, node Node, rounds int) (figure Figure, err error) {
	unusedMeetingIndex := len(MeetingSizes)
	size := MeetingSize{People: resultScreens, Items: 6, Contributions: 60}
	room, err := OpenMeeting(ctx, node, unusedMeetingIndex, size)
	if err != nil {
		return figure, err
	}

	subscription := subscribeMessage(room.Workspace, "room:"+room.Session, changedEntries)
	viewers, err := operatorCrowd(ctx, node, resultScreens, subscription)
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
		vote, _, err := room.openVote(ctx)
		if err != nil {
			return figure, err
		}

		viewers.waitUntilQuiet()
		viewers.resetFrames()

		if _, err := room.closeVoting(ctx, vote); err != nil {
			return figure, err
		}

		delays, err := viewers.waitForFrames(time.Now())
		if err != nil {
			return figure, err
		}

		p99s = append(p99s, percentile(delays, 0.99))
	}

	figure.Ours, figure.Note = median(p99s), fmt.Sprint(len(viewers.lastFrame()), " bytes to each")
	return figure, nil
}

// ActionCost is the WebSocket traffic that one kind of participant action, such as raising a hand, causes for a
// client.
type ActionCost struct {
	Action string // describes the action
	// Bytes is the traffic to a client that receives only the changed entries of lists.
	Bytes int
	// wholeListBytes is the number of bytes sent to a client that receives whole lists.
	wholeListBytes int
	actionCount    int // how many actions were measured together; if several, wholeListBytes is 0
}

// Limit returns the traffic budget of the measured action, in bytes. c.Bytes must stay below it.
func (c ActionCost) Limit() int {
	if c.Action == wholeVoteLabel {
		return groupPageTargetBytes
	}
	return actionTargetBytes * c.actionCount
}

// MeasureActions holds a meeting, and measures the bytes that each kind of participant action sends to the connected
// clients. index must be unique on the node; see OpenMeeting.
func MeasureActions(ctx context.Context, node Node, index int, size MeetingSize) ([]ActionCost, error) {
	room, err := OpenMeeting(ctx, node, index, size)
	if err != nil {
		return nil, err
	}

	header, err := operatorHeader(node)
	if err != nil {
		return nil, err
	}

	var entriesScreen, wholeListsScreen, groupScreen, groupWithNamesScreen *screen
	initiative, _, _ := strings.Cut(room.Session, ":")
	for _, client := range []struct {
		screen **screen
		topic  string
		mode   listMode
	}{
		// Two clients show the meeting.
		{&entriesScreen, "room:" + room.Session, changedEntries},
		{&wholeListsScreen, "session:" + room.Session, wholeLists},
		// Two clients show the group's page. The second also gets the names of those who have not voted yet.
		{&groupScreen, "group:" + initiative, changedEntries},
		{&groupWithNamesScreen, "initiative:" + initiative, changedEntries},
	} {
		request := subscribeMessage(room.Workspace, client.topic, client.mode)
		viewer, err := openScreen(ctx, websocket.DefaultDialer, liveURL(node.Address()), header, request)
		if err != nil {
			return nil, err
		}
		defer viewer.close()

		if _, err := viewer.awaitMessage("snapshot"); err != nil {
			return nil, err
		}
		*client.screen = viewer
	}

	participant := room.People[len(room.People)-1]
	vote := room.Session + ":now"
	opening := room.openingCommands(vote)

	var costs []ActionCost

	for _, step := range []struct {
		action  string // empty for the steps that open the vote, which are not reported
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

		changeSize, err := entriesScreen.awaitMessage("change")
		if err != nil {
			return nil, err
		}

		patchSize, err := wholeListsScreen.awaitMessage("patch")
		if err != nil {
			return nil, err
		}

		if step.action != "" {
			costs = append(costs, ActionCost{
				Action: step.action, Bytes: changeSize, wholeListBytes: patchSize, actionCount: 1,
			})
		}
	}

	// The clients read only after all ballots are cast. Whole lists would overflow the socket's buffer by then.
	wholeListsScreen.close()
	allBallots, err := measureBallots(ctx, room, vote, entriesScreen)
	if err != nil {
		return nil, err
	}

	closeSequence, err := room.closeVoting(ctx, vote)
	if err != nil {
		return nil, err
	}

	groupPageCost := ActionCost{Action: wholeVoteLabel, actionCount: 1}
	if groupPageCost.Bytes, err = groupScreen.readUntil(closeSequence); err != nil {
		return nil, err
	}

	groupPageCost.wholeListBytes, err = groupWithNamesScreen.readUntil(closeSequence)
	return append(costs, allBallots, groupPageCost), err
}

// wholeVoteLabel labels the benchmark row for the traffic of a whole vote, as received by a client that shows the
// group's page.
const wholeVoteLabel = "a vote of everybody, on the first screen"

// measureBallots casts a ballot for each participant in turn, except for the last participant, who has already voted.
// It returns the bytes that viewer receives because of these ballots.
func measureBallots(ctx context.Context, room *Room, vote string, viewer *screen) (cost ActionCost, err error) {
	lastSequence := uint64(0)
	voters := room.People[:len(room.People)-1]
	for _, participant := range voters {
		if lastSequence, err = room.Record(ctx, room.ballot(vote, participant, eventv1.Choice_CHOICE_FOR)); err != nil {
			return cost, err
		}
	}

	cost = ActionCost{Action: "the ballots of everybody", actionCount: len(voters)}
	cost.Bytes, err = viewer.readUntil(lastSequence)
	return cost, err
}
