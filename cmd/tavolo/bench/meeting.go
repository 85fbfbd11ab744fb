package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func (r *Meeting) enrol(ctx context.Context, people int) error {
	initiative, _, _ := strings.Cut(r.Session, ":")
	shortIDs := make([]string, people)
	for i := range shortIDs {
		shortIDs[i] = fmt.Sprint("u", i+1)
	}

	_, err := r.Record(ctx,
		&commandv1.FoundWorkspace{Workspace: r.Workspace, Name: clearText("Una riunione")},
		&commandv1.OpenInitiative{Workspace: r.Workspace, Initiative: initiative, Title: clearText("La casa")},
	)
	if err != nil {
		return err
	}

	for chunk := range slices.Chunk(shortIDs, enrolBatchSize) {
		request := &peoplev1.EnrolRequest{Workspace: r.Workspace, Initiative: initiative, Refs: chunk}
		enrolled, err := bus.Call(ctx, r.Conn, peoplecall.Enrol, request)
		if err != nil {
			return err
		}

		var enrolments []*commandv1.Enrolment
		for i, participant := range enrolled.Participants {
			personIndex := len(r.People)
			enrolments = append(enrolments, &commandv1.Enrolment{
				Participant: participant, Ref: clearText(chunk[i]), Name: clearText(fmt.Sprint("Persona ", personIndex+1)),
				Constituency: []string{"user", "family", "professional"}[personIndex%3],
			})
			r.People = append(r.People, participant)
		}

		enrol := &commandv1.EnrolParticipants{Workspace: r.Workspace, Initiative: initiative, Enrolments: enrolments}
		if _, err := r.Record(ctx, enrol); err != nil {
			return err
		}
	}

	return nil
}

// enrolBatchSize is the number of people enrolled with one command. It keeps the commit below the log's size limit,
// because an encrypted name and short id take about 300 bytes.
const enrolBatchSize = 1000

// SimpleMajority returns the rules of a vote that passes with more than half of the ballots cast.
func SimpleMajority() *eventv1.Charter {
	return &eventv1.Charter{Rule: &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO,
	}}
}

// Electors returns an electorate in which every participant has one binding vote.
func (r *Meeting) Electors() (electors []*eventv1.Elector) {
	for _, p := range r.People {
		electors = append(electors, &eventv1.Elector{
			Participant: p, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		})
	}
	return electors
}

func (r *Meeting) contribution(item, participant string, length int) *commandv1.RecordContributions {
	const sentence = "La porta sul retro. "
	text := slices.Repeat([]byte(sentence), length/len(sentence)+1)[:length]
	return &commandv1.RecordContributions{
		Workspace: r.Workspace, Item: item, Session: r.Session,
		Contributions: []*commandv1.Contribution{{
			By: participant, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: clearText(string(text)),
		}},
	}
}

// OpenMeeting opens a meeting of the given size, with its contributions and closed votes already recorded. Each meeting
// gets its own workspace, named after index, so index must be unique on the node.
func OpenMeeting(ctx context.Context, node Node, index int, size MeetingSize) (*Meeting, error) {
	meeting := &Meeting{Workspace: fmt.Sprint("riunione-", index), Session: "casa:oggi", Item: "casa:punto-0"}
	var err error
	if meeting.Conn, err = node.Dial(bus.Operator); err != nil {
		return nil, err
	}
	if err := meeting.enrol(ctx, size.People); err != nil {
		return nil, err
	}

	meeting.attendees = min(size.attendees, size.People)
	commands := meeting.sessionCommands("Assemblea")

	var items []string
	for i := range size.Items {
		id := fmt.Sprint("casa:punto-", i)
		items = append(items, id)
		commands = append(commands, meeting.itemCommands(id, fmt.Sprint("La porta sul retro, parte ", i+1))...)
	}

	commands = append(commands,
		&commandv1.SetAgenda{Workspace: meeting.Workspace, Session: meeting.Session, Items: items},
		&commandv1.SetCurrentItem{Workspace: meeting.Workspace, Session: meeting.Session, Item: meeting.Item})
	for i := range size.Contributions {
		const textLength = 200
		item, author := items[i%len(items)], meeting.People[i%len(meeting.People)]
		commands = append(commands, meeting.contribution(item, author, textLength))
	}

	lastSequence, err := meeting.Record(ctx, commands...)
	if err != nil {
		return nil, err
	}

	for range size.votes {
		id, err := meeting.openVote(ctx)
		if err != nil {
			return nil, err
		}
		if lastSequence, err = meeting.closeVoting(ctx, id); err != nil {
			return nil, err
		}
	}

	return meeting, meeting.awaitSession(ctx, lastSequence)
}

// Meeting is a simulated meeting in progress, to which a benchmark sends commands.
type Meeting struct {
	Workspace, Session, Item string
	// People has the pseudonyms of the participants.
	People    []string
	attendees int        // how many of them come, or 0 if all do
	Conn      *nats.Conn // connected with the rights of the server's operator
	// VoteCount counts the votes that were opened, to give each a new id.
	VoteCount int
}

// OpenExampleMeeting imports the example minutes, and opens a new meeting of the group that they describe.
func OpenExampleMeeting(ctx context.Context, node Node) (*Meeting, error) {
	if err := node.RecordExamples(ctx); err != nil {
		return nil, err
	}

	meeting := &Meeting{Workspace: "dsm-esempio", Session: "csm-orari:2026-06-11", Item: "csm-orari:porta"}

	var err error
	if meeting.Conn, err = node.Dial(bus.Operator); err != nil {
		return nil, err
	}

	request := &apiv1.GetInitiativeRequest{Workspace: meeting.Workspace, Initiative: "csm-orari"}
	view, err := bus.Call(ctx, meeting.Conn, query.GetInitiative, request)
	if err != nil {
		return nil, err
	}

	for _, p := range view.Participants {
		meeting.People = append(meeting.People, p.Participant)
	}

	commands := slices.Concat(meeting.sessionCommands("Quinto incontro"),
		meeting.itemCommands(meeting.Item, "La porta sul retro"))
	agenda := &commandv1.SetAgenda{Workspace: meeting.Workspace, Session: meeting.Session, Items: []string{meeting.Item}}
	lastSequence, err := meeting.Record(ctx, append(commands, agenda)...)
	if err != nil {
		return nil, err
	}

	return meeting, meeting.awaitSession(ctx, lastSequence)
}

func clearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

func recordCommand(ctx context.Context, nc *nats.Conn, workspace string, cmd *commandv1.Command) (uint64, error) {
	batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}
	receipt, err := bus.Call(ctx, nc, ledgercall.Commands(workspace), batch)

	return receipt.Sequence, err
}

// Send encrypts the texts of a command and records it as the operator. It returns the log sequence from the receipt.
func (r *Meeting) Send(ctx context.Context, cmd *commandv1.Command) (uint64, error) {
	cmd.Id = NewCommandID()
	if err := sealing.Seal(ctx, r.Conn, r.Workspace, cmd); err != nil {
		return 0, err
	}
	return recordCommand(ctx, r.Conn, r.Workspace, cmd)
}

// Record sends one command for each body, in order, and returns the log sequence of the last command.
func (r *Meeting) Record(ctx context.Context, bodies ...proto.Message) (lastSequence uint64, err error) {
	for _, body := range bodies {
		if lastSequence, err = r.Send(ctx, commandv1.NewCommand(body)); err != nil {
			return 0, err
		}
	}
	return lastSequence, nil
}

// awaitSession waits until the session is in the read model. Before that, a client's subscription would be refused.
func (r *Meeting) awaitSession(ctx context.Context, sequence uint64) error {
	request := &apiv1.GetSessionRequest{Workspace: r.Workspace, Session: r.Session, AtLeastSequence: sequence}
	_, err := bus.Call(ctx, r.Conn, query.GetSession, request)
	return err
}

func (r *Meeting) awaitViews(ctx context.Context) error {
	// Any query with CaughtUp waits for the whole log. Its result is unused, so the ids are placeholders.
	request := &apiv1.RecordedRequest{Workspace: r.Workspace, Initiative: "none", Session: "none", CaughtUp: true}
	_, err := bus.Call(ctx, r.Conn, query.Recorded, request)
	return err
}

func (r *Meeting) sessionCommands(title string) []proto.Message {
	var seats []*eventv1.ParticipantSeated
	for _, participant := range r.People[:cmp.Or(r.attendees, len(r.People))] {
		seats = append(seats, &eventv1.ParticipantSeated{Participant: participant})
	}

	return []proto.Message{
		&commandv1.PrepareSession{
			Workspace: r.Workspace, Session: r.Session, Kind: eventv1.SessionKind_SESSION_KIND_MEETING, Title: clearText(title),
		},
		&commandv1.OpenSession{Workspace: r.Workspace, Session: r.Session},
		&commandv1.SeatParticipants{Workspace: r.Workspace, Session: r.Session, Seats: seats},
	}
}

func (r *Meeting) itemCommands(item, title string) []proto.Message {
	return []proto.Message{
		&commandv1.ProposeItem{Workspace: r.Workspace, Item: item, Title: clearText(title)},
		&commandv1.AdmitItem{Workspace: r.Workspace, Item: item, Reason: clearText("Riguarda tutti.")},
	}
}

func (r *Meeting) openingCommands(vote string) []proto.Message {
	return []proto.Message{
		&commandv1.PoseDecision{
			Workspace: r.Workspace, Decision: vote, Item: r.Item, Question: clearText("Tenere aperta la porta sul retro?"),
		},
		&commandv1.WriteCharter{Workspace: r.Workspace, Decision: vote, Charter: SimpleMajority()},
		&commandv1.OpenVoting{Workspace: r.Workspace, Decision: vote, Electors: r.Electors()},
	}
}

func (r *Meeting) ballot(vote, participant string, choice eventv1.Choice) *commandv1.CastBallots {
	return &commandv1.CastBallots{
		Workspace: r.Workspace, Decision: vote, Ballots: []*eventv1.BallotCast{{Participant: participant, Choice: choice}},
	}
}

func (r *Meeting) closeVoting(ctx context.Context, vote string) (sequence uint64, err error) {
	return r.Record(ctx, &commandv1.CloseVoting{Workspace: r.Workspace, Decision: vote})
}

func (r *Meeting) openVote(ctx context.Context) (id string, err error) {
	r.VoteCount++
	id = r.Session + ":d" + strconv.Itoa(r.VoteCount)

	cast := &commandv1.CastBallots{Workspace: r.Workspace, Decision: id}
	for i, participant := range r.People {
		cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: participant, Choice: alternatingChoice(i)})
	}

	_, err = r.Record(ctx, append(r.openingCommands(id), cast)...)

	return id, err
}
