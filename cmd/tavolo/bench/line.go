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
	People, Items, Contributions, votes int
	// attendees is how many of the group's People come to the meeting, or 0 if all do.
	attendees int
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

// A contribution may cost its own text beyond that budget.
const contributionLabel, contributionLetters = "a contribution of 100 letters", 100

// groupPageTargetBytes is how many bytes a client that shows the group's overview page may receive during one whole
// vote. It does not depend on the number of voters.
const groupPageTargetBytes = 2048

// benchTraffic measures how many bytes each phone in a meeting receives when one participant raises a hand, votes or
// speaks. Tavolo sends only the changed list entries. The baseline (printed as "floor") is a JSON merge patch, which
// resends whole lists. benchTraffic also measures how soon a vote's result arrives.
func benchTraffic(ctx context.Context, node Node, _ string, rounds int) (rows []ResultRow, err error) {
	for i, size := range MeetingSizes {
		costs, err := MeasureActions(ctx, node, i, size)
		if err != nil {
			return nil, err
		}

		for _, cost := range costs {
			label := fmt.Sprintf("%s, to each phone: %s", cost.Action, size.Name)
			target := "< " + strconv.Itoa(cost.Limit())
			row := compareToBaseline(label, "bytes", target, "floor: the same with lists sent whole",
				[]float64{float64(cost.baselineBytes)}, []float64{float64(cost.Bytes)})

			switch {
			case cost.Action == wholeVoteLabel: // its baseline also gets the names of those who have not voted
				row.Note = "floor: the same with the names of who is awaited"
			case cost.baselineBytes == 0: // a series of ballots, for which no baseline was measured
				row.Baseline, row.Ratio, row.Note = 0, 0, "one after the other"
			}

			rows = append(rows, row)
		}
	}

	latencyRow, err := measureResultLatency(ctx, node, rounds)
	if err != nil {
		return nil, err
	}

	phoneMeetingIndex := len(MeetingSizes) + 1 // the lower indexes are taken by the meetings above
	slowPhoneRows, err := measurePhone(ctx, node, phoneMeetingIndex, rounds)
	return slices.Concat(rows, []ResultRow{latencyRow}, slowPhoneRows), err
}

// largeMeetingVoters is the number of voters in measureResultLatency. Each voter has one WebSocket client.
var largeMeetingVoters = 500

// The time starts when the command that closes the vote is acknowledged. The server and all clients share the
// processors.
func measureResultLatency(ctx context.Context, node Node, rounds int) (row ResultRow, err error) {
	uniqueMeetingIndex := len(MeetingSizes) // the lower indexes are taken by benchTraffic
	size := MeetingSize{People: largeMeetingVoters, Items: 6, Contributions: 60}
	meeting, err := OpenMeeting(ctx, node, uniqueMeetingIndex, size)
	if err != nil {
		return row, err
	}

	subscription := subscribeMessage(meeting.Workspace, "room:"+meeting.Session, changedEntries)
	viewers, err := connectAsOperator(ctx, node, largeMeetingVoters, subscription)
	if err != nil {
		return row, err
	}
	defer viewers.close()

	row = ResultRow{
		Label: fmt.Sprintf("a result on %d screens after as many ballots, from the command acknowledged, p99",
			largeMeetingVoters),
		Unit: "ms", Target: "< 100",
	}
	var p99s []float64

	for range rounds {
		vote, err := meeting.openVote(ctx)
		if err != nil {
			return row, err
		}

		viewers.waitUntilQuiet()
		viewers.resetArrivalTimes()

		if _, err := meeting.closeVoting(ctx, vote); err != nil {
			return row, err
		}

		delays, err := viewers.waitForFrames(time.Now())
		if err != nil {
			return row, err
		}

		p99s = append(p99s, percentile(delays, 0.99))
	}

	row.Measured, row.Note = median(p99s), fmt.Sprint(len(viewers.latestSampleFrame()), " bytes to each")
	return row, nil
}

// ActionCost is the WebSocket traffic that one kind of participant action, such as raising a hand, causes for a
// client.
type ActionCost struct {
	Action string
	// Bytes is the number of bytes that one client receives. When a list changes, it gets only the changed entries.
	Bytes int
	// baselineBytes is the traffic to a comparison client, which gets each changed list in full. For a whole vote, the
	// comparison client also gets the names of those who have not voted. It is 0 if it was not measured.
	baselineBytes int
	// actionCount is the number of actions that Bytes covers.
	actionCount int
}

// Limit returns the traffic budget of the measured action, in bytes. c.Bytes must stay below it.
func (c ActionCost) Limit() int {
	switch c.Action {
	case wholeVoteLabel:
		return groupPageTargetBytes
	case contributionLabel:
		return actionTargetBytes + contributionLetters
	}
	return actionTargetBytes * c.actionCount
}

// MeasureActions simulates a meeting with several connected WebSocket clients. It measures the bytes that the clients
// receive for each kind of participant action. index must be unique on the node; see OpenMeeting.
func MeasureActions(ctx context.Context, node Node, index int, size MeetingSize) ([]ActionCost, error) {
	meeting, err := OpenMeeting(ctx, node, index, size)
	if err != nil {
		return nil, err
	}

	header, err := operatorHeader(node)
	if err != nil {
		return nil, err
	}

	var changesOnlyClient, fullListsClient, groupPageClient, groupWithNamesClient *wsClient
	initiativeID, _, _ := strings.Cut(meeting.Session, ":")
	for _, client := range []struct {
		target **wsClient
		topic  string
		mode   listMode
	}{
		{&changesOnlyClient, "room:" + meeting.Session, changedEntries},
		{&fullListsClient, "session:" + meeting.Session, wholeLists},
		// Two clients show the group's page. The second also gets the names of those who have not voted yet.
		{&groupPageClient, "group:" + initiativeID, changedEntries},
		{&groupWithNamesClient, "initiative:" + initiativeID, changedEntries},
	} {
		request := subscribeMessage(meeting.Workspace, client.topic, client.mode)
		viewer, err := openWSClient(ctx, websocket.DefaultDialer, liveURL(node.Address()), header, request)
		if err != nil {
			return nil, err
		}
		defer viewer.close()

		if _, err := viewer.awaitMessage("snapshot"); err != nil {
			return nil, err
		}
		*client.target = viewer
	}

	participant := meeting.People[len(meeting.People)-1]
	voteID := meeting.Session + ":now" // "now" is an arbitrary name
	openVoteCommands := meeting.openingCommands(voteID)

	var costs []ActionCost

	for _, step := range []struct {
		action  string // empty for the steps that open the vote, which are not reported
		command proto.Message
	}{
		{"a raised hand", &commandv1.RaiseHand{
			Workspace: meeting.Workspace, Item: meeting.Item, Session: meeting.Session, Participant: participant,
		}},
		{contributionLabel, meeting.contribution(meeting.Item, participant, contributionLetters)},
		{"", openVoteCommands[0]}, {"", openVoteCommands[1]}, {"", openVoteCommands[2]},
		{"a ballot", meeting.ballot(voteID, participant, eventv1.Choice_CHOICE_FOR)},
	} {
		if _, err = meeting.Record(ctx, step.command); err != nil {
			return nil, err
		}

		changeSize, err := changesOnlyClient.awaitMessage("change")
		if err != nil {
			return nil, err
		}

		patchSize, err := fullListsClient.awaitMessage("patch")
		if err != nil {
			return nil, err
		}

		if step.action != "" {
			costs = append(costs, ActionCost{
				Action: step.action, Bytes: changeSize, baselineBytes: patchSize, actionCount: 1,
			})
		}
	}

	// The clients read only after all ballots are cast. Whole lists would overflow the socket's buffer by then.
	fullListsClient.close()
	allBallots, err := measureBallots(ctx, meeting, voteID, changesOnlyClient)
	if err != nil {
		return nil, err
	}

	closeSequence, err := meeting.closeVoting(ctx, voteID)
	if err != nil {
		return nil, err
	}

	wholeVoteCost := ActionCost{Action: wholeVoteLabel, actionCount: 1}
	if wholeVoteCost.Bytes, err = groupPageClient.readUntil(closeSequence); err != nil {
		return nil, err
	}

	wholeVoteCost.baselineBytes, err = groupWithNamesClient.readUntil(closeSequence)
	return append(costs, allBallots, wholeVoteCost), err
}

// wholeVoteLabel labels the benchmark row for the traffic of one whole vote. "The first screen" is the group's overview
// page.
const wholeVoteLabel = "a vote of everybody, on the first screen"

// measureBallots casts a ballot for each participant in turn, except for the last participant, who has already voted.
// It returns the bytes that viewer receives because of these ballots.
func measureBallots(ctx context.Context, meeting *Meeting, vote string, viewer *wsClient) (cost ActionCost, err error) {
	lastSequence := uint64(0)
	remainingVoters := meeting.People[:len(meeting.People)-1] // the last person has already voted
	for _, participant := range remainingVoters {
		if lastSequence, err = meeting.Record(ctx, meeting.ballot(vote, participant, eventv1.Choice_CHOICE_FOR)); err != nil {
			return cost, err
		}
	}

	cost = ActionCost{Action: "the ballots of everybody", actionCount: len(remainingVoters)}
	cost.Bytes, err = viewer.readUntil(lastSequence)
	return cost, err
}
