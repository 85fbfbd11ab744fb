package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// MeetingSize is the size of a meeting to measure.
type MeetingSize struct {
	Name                                string
	People, Items, Contributions, votes int // said: number of contributions; votes: number of closed decisions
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
func benchLine(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	h, err := p.Start(ctx, filepath.Join(dir, "line"), progress)
	if err != nil {
		return nil, err
	}

	var figures []Figure
	for i, g := range MeetingSizes {
		costs, failed := MeasureGestures(ctx, h, i, g)
		if err = failed; err != nil {
			break
		}

		for _, c := range costs {
			f := pair(
				fmt.Sprintf("%s, to each phone: %s", c.Gesture, g.Name), "bytes", "< "+strconv.Itoa(c.Limit()), "",
				[]float64{float64(c.whole)}, []float64{float64(c.Lines)},
			)

			switch f.Note = "floor: the same with lists sent whole"; {
			case c.Gesture == wholeVote:
				f.Note = "floor: the same with the names of who is awaited"
			case c.whole == 0:
				f.Floor, f.Ratio, f.Note = 0, 0, "one after the other"
			}

			figures = append(figures, f)
		}
	}

	if err == nil {
		var result Figure
		result, err = resultInRoom(ctx, h, rounds)
		figures = append(figures, result)
	}

	if err == nil {
		var phone []Figure
		phone, err = measurePhone(ctx, h, len(MeetingSizes)+1, rounds)
		figures = append(figures, phone...)
	}

	return figures, errors.Join(err, h.Close())
}

// resultScreens is the number of voters, and of screens, when a result is measured.
var resultScreens = 500

// resultInRoom measures how soon all participants in a large room see the result, once the command that closes the
// vote is acknowledged. The server and all screens share the processors.
func resultInRoom(ctx context.Context, h Node, rounds int) (f Figure, err error) {
	r, err := OpenMeeting(ctx, h, len(MeetingSizes), MeetingSize{People: resultScreens, Items: 6, Contributions: 60})
	if err != nil {
		return f, err
	}

	token, err := h.Token()
	if err != nil {
		return f, err
	}

	room, err := newCrowd(ctx, resultScreens, "ws://"+h.Address()+"/v1/live",
		http.Header{"Authorization": {"Bearer " + token}},
		fmt.Sprintf(`{"subscribe":{"workspace":%q,"topic":"room:%s","lines":true}}`, r.Workspace, r.Session))
	if err != nil {
		return f, err
	}
	defer room.close()

	if _, err := room.waitForFrames(time.Now()); err != nil { // the snapshots
		return f, err
	}

	f = Figure{
		What: fmt.Sprintf("a result on %d screens after as many ballots, from the command acknowledged, p99", resultScreens),
		Unit: "ms", Target: "< 100",
	}
	var most []float64

	for range rounds {
		id, _, err := r.openVote(ctx)
		if err != nil {
			return f, err
		}

		room.waitUntilQuiet()
		room.resetFrames()

		if _, err := r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
			CloseVoting: &commandv1.CloseVoting{Workspace: r.Workspace, Decision: id},
		}}); err != nil {
			return f, err
		}

		took, err := room.waitForFrames(time.Now())
		if err != nil {
			return f, err
		}

		most = append(most, percentile(took, 0.99))
	}

	f.Ours, f.Note = median(most), fmt.Sprint(len(room.last()), " bytes to each")
	return f, nil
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
func MeasureGestures(ctx context.Context, h Node, nth int, g MeetingSize) ([]GestureCost, error) {
	r, err := OpenMeeting(ctx, h, nth, g)
	if err != nil {
		return nil, err
	}

	token, err := h.Token()
	if err != nil {
		return nil, err
	}

	look := func(topic, id, lines string) (*screen, error) {
		conn, answer, err := websocket.DefaultDialer.DialContext(
			ctx, "ws://"+h.Address()+"/v1/live", http.Header{"Authorization": {"Bearer " + token}},
		)
		if err != nil {
			return nil, err
		}

		_ = answer.Body.Close()
		s := &screen{conn: conn}
		return s, conn.WriteMessage(
			websocket.TextMessage,
			fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q%s}}`, r.Workspace, topic+":"+id, lines),
		)
	}

	lines, err := look("room", r.Session, `,"lines":true`)
	if err != nil {
		return nil, err
	}
	defer lines.close()

	whole, err := look("session", r.Session, "")
	if err != nil {
		return nil, err
	}
	defer whole.close()

	// Two screens outside the room: the group's, and the same with the names of the participants who have not voted
	// yet.
	initiative, _, _ := strings.Cut(r.Session, ":")
	group, err := look("group", initiative, `,"lines":true`)
	if err != nil {
		return nil, err
	}
	defer group.close()

	names, err := look("initiative", initiative, `,"lines":true`)
	if err != nil {
		return nil, err
	}
	defer names.close()

	for _, s := range []*screen{lines, whole, group, names} {
		if _, err := s.next("snapshot"); err != nil {
			return nil, err
		}
	}

	someone := r.People[len(r.People)-1]
	vote := r.Session + ":now"
	electors := r.Electors()
	var costs []GestureCost

	for _, step := range []struct {
		gesture string // empty: a step that prepares the next one
		command *commandv1.Command
	}{
		{"a raised hand", &commandv1.Command{Of: &commandv1.Command_RaiseHand{
			RaiseHand: &commandv1.RaiseHand{Workspace: r.Workspace, Item: r.Item, Session: r.Session, Participant: someone},
		}}},
		{"a contribution of 100 letters", r.contribution(r.Item, someone, 100)},
		{"", &commandv1.Command{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{
			Workspace: r.Workspace, Decision: vote, Item: r.Item, Question: clearText("Tenere aperta la porta sul retro?"),
		}}}},
		{"", &commandv1.Command{Of: &commandv1.Command_WriteCharter{WriteCharter: &commandv1.WriteCharter{
			Workspace: r.Workspace, Decision: vote, Charter: SimpleMajority(),
		}}}},
		{"", &commandv1.Command{Of: &commandv1.Command_OpenVoting{OpenVoting: &commandv1.OpenVoting{
			Workspace: r.Workspace, Decision: vote, Electors: electors,
		}}}},
		{"a ballot", &commandv1.Command{Of: &commandv1.Command_CastBallots{CastBallots: &commandv1.CastBallots{Workspace: r.Workspace, Decision: vote,
			Ballots: []*eventv1.BallotCast{{Participant: someone, Choice: eventv1.Choice_CHOICE_FOR}}}}}},
	} {
		if _, err = r.Send(ctx, step.command); err != nil {
			return nil, err
		}

		a, err := lines.next("change")
		if err != nil {
			return nil, err
		}

		b, err := whole.next("patch")
		if err != nil {
			return nil, err
		}

		if step.gesture != "" {
			costs = append(costs, GestureCost{step.gesture, a, b, 1})
		}
	}

	whole.close() // a socket cannot buffer whole lists of a large room for a late reader
	everybody, err := measureBallots(ctx, r, vote, lines)
	if err != nil {
		return nil, err
	}

	closed, err := r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
		CloseVoting: &commandv1.CloseVoting{Workspace: r.Workspace, Decision: vote},
	}})
	if err != nil {
		return nil, err
	}

	elsewhere := GestureCost{Gesture: wholeVote, times: 1}
	if elsewhere.Lines, err = group.until(closed); err != nil {
		return nil, err
	}

	elsewhere.whole, err = names.until(closed)
	return append(costs, everybody, elsewhere), err
}

// wholeVote is the label of a vote from question to result, on a screen outside the room.
const wholeVote = "a vote of everybody, on the first screen"

// measureBallots casts the ballots that are still missing, one after the other, and returns what they send to one
// screen.
func measureBallots(ctx context.Context, r *Room, vote string, on *screen) (c GestureCost, err error) {
	last := uint64(0)
	voters := r.People[:len(r.People)-1]
	for _, who := range voters {
		if last, err = r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CastBallots{CastBallots: &commandv1.CastBallots{Workspace: r.Workspace, Decision: vote,
			Ballots: []*eventv1.BallotCast{{Participant: who, Choice: eventv1.Choice_CHOICE_FOR}}}}}); err != nil {
			return c, err
		}
	}

	c = GestureCost{Gesture: "the ballots of everybody", times: len(voters)}
	c.Lines, err = on.until(last)
	return c, err
}

// screen is the live connection of one client.
type screen struct{ conn *websocket.Conn }

func (s *screen) close() { _ = s.conn.Close() }

// next waits for the next message of a kind and returns its size.
func (s *screen) next(kind string) (size int, err error) {
	if err := s.conn.SetReadDeadline(time.Now().Add(benchTimeout)); err != nil {
		return 0, err
	}

	for {
		_, data, err := s.conn.ReadMessage()
		if err != nil {
			return 0, err
		}
		if bytes.HasPrefix(data, fmt.Appendf(nil, `{%q`, kind)) {
			return len(data), nil
		}
	}
}

// enrol founds the workspace and enrols so many participants in it.
func (r *Room) enrol(ctx context.Context, people int) error {
	initiative, _, _ := strings.Cut(r.Session, ":")
	refs := make([]string, people)
	for i := range refs {
		refs[i] = fmt.Sprint("u", i+1)
	}

	for _, c := range []*commandv1.Command{
		{Of: &commandv1.Command_FoundWorkspace{FoundWorkspace: &commandv1.FoundWorkspace{
			Workspace: r.Workspace, Name: clearText("Una riunione"),
		}}},
		{Of: &commandv1.Command_OpenInitiative{OpenInitiative: &commandv1.OpenInitiative{
			Workspace: r.Workspace, Initiative: initiative, Title: clearText("La casa"),
		}}},
	} {
		if _, err := r.Send(ctx, c); err != nil {
			return err
		}
	}

	for some := range slices.Chunk(refs, enrolledAtOnce) {
		enrolled := &peoplev1.EnrolResponse{}
		if err := bus.Request(
			ctx, r.Ledger, "people.enrol", &peoplev1.EnrolRequest{Workspace: r.Workspace, Initiative: initiative, Refs: some},
			enrolled,
		); err != nil {
			return err
		}

		var enrolments []*commandv1.Enrolment
		for i, p := range enrolled.Participants {
			n := len(r.People)
			enrolments = append(enrolments, &commandv1.Enrolment{
				Participant: p, Ref: clearText(some[i]), Name: clearText(fmt.Sprint("Persona ", n+1)),
				Constituency: []string{"user", "family", "professional"}[n%3],
			})
			r.People = append(r.People, p)
		}

		if _, err := r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_EnrolParticipants{
			EnrolParticipants: &commandv1.EnrolParticipants{
				Workspace: r.Workspace, Initiative: initiative, Enrolments: enrolments,
			},
		}}); err != nil {
			return err
		}
	}

	return nil
}

// enrolledAtOnce keeps a commit below the size limit of the log: a sealed name and short id take some 300 bytes.
const enrolledAtOnce = 1000

// screenIdleTimeout is how long a screen that has received messages must receive none to count as up to date.
const screenIdleTimeout = 5 * time.Second

// until reads messages up to a sequence and returns their total size. The last message may already include changes
// after the sequence that it names. Then no other message follows: until returns after a silence, and the screen
// cannot be read again.
func (s *screen) until(sequence uint64) (size int, err error) {
	within := benchTimeout // for the first message
	for at := uint64(0); at < sequence; within = screenIdleTimeout {
		var one int
		var failed net.Error // the WebSocket library does not pass on os.ErrDeadlineExceeded
		if at, one, err = s.read(within); size > 0 && errors.As(err, &failed) && failed.Timeout() {
			return size, nil
		} else if err != nil {
			return 0, err
		}
		size += one
	}

	return size, nil
}

// read waits for one message, at most for within, and returns its sequence and size.
func (s *screen) read(within time.Duration) (sequence uint64, size int, err error) {
	if err := s.conn.SetReadDeadline(time.Now().Add(within)); err != nil {
		return 0, 0, err
	}

	_, data, err := s.conn.ReadMessage()
	for err == nil && bytes.HasPrefix(data, []byte(`{"standing"`)) { // on a busy machine: a view is behind, or current again
		_, data, err = s.conn.ReadMessage()
	}

	if err != nil {
		return 0, 0, err
	}

	_, after, _ := bytes.Cut(data, sequenceMark)
	digits, _, _ := strings.Cut(strings.TrimPrefix(string(after), `"`), `"`)
	if sequence, err = strconv.ParseUint(digits, 10, 64); err != nil {
		return 0, 0, fmt.Errorf("a message without a sequence: %s", data[:min(200, len(data))])
	}

	return sequence, len(data), nil
}

// SimpleMajority is a charter under which more than half of the ballots decide.
func SimpleMajority() *eventv1.Charter {
	return &eventv1.Charter{Rule: &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO,
	}}
}

// Electors lists all participants, each with a binding vote.
func (r *Room) Electors() (all []*eventv1.Elector) {
	for _, p := range r.People {
		all = append(all, &eventv1.Elector{
			Participant: p, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		})
	}
	return all
}

func (r *Room) contribution(item, who string, letters int) *commandv1.Command {
	text := slices.Repeat([]byte("La porta sul retro. "), letters/20+1)[:letters]
	return &commandv1.Command{Of: &commandv1.Command_RecordContributions{RecordContributions: &commandv1.RecordContributions{Workspace: r.Workspace, Item: item, Session: r.Session,
		Contributions: []*commandv1.Contribution{{
			By: who, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: clearText(string(text)),
		}}}}}
}

// OpenMeeting opens a meeting in a workspace of its own, with its contributions and closed votes already recorded.
func OpenMeeting(ctx context.Context, h Node, nth int, g MeetingSize) (*Room, error) {
	r := &Room{Workspace: fmt.Sprint("riunione-", nth), Session: "casa:oggi", Item: "casa:punto-0"}
	var err error
	if r.Ledger, err = h.Dial(bus.Operator); err != nil {
		return nil, err
	}
	if err := r.enrol(ctx, g.People); err != nil {
		return nil, err
	}

	var seats []*eventv1.ParticipantSeated
	for _, p := range r.People {
		seats = append(seats, &eventv1.ParticipantSeated{Participant: p})
	}

	var items []string
	commands := []*commandv1.Command{
		{Of: &commandv1.Command_PrepareSession{PrepareSession: &commandv1.PrepareSession{
			Workspace: r.Workspace, Session: r.Session, Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
			Title: clearText("Assemblea"),
		}}},
		{Of: &commandv1.Command_OpenSession{OpenSession: &commandv1.OpenSession{Workspace: r.Workspace, Session: r.Session}}},
		{Of: &commandv1.Command_SeatParticipants{SeatParticipants: &commandv1.SeatParticipants{
			Workspace: r.Workspace, Session: r.Session, Seats: seats,
		}}},
	}

	for i := range g.Items {
		id := fmt.Sprint("casa:punto-", i)
		items = append(items, id)
		commands = append(commands,
			&commandv1.Command{Of: &commandv1.Command_ProposeItem{ProposeItem: &commandv1.ProposeItem{
				Workspace: r.Workspace, Item: id, Title: clearText(fmt.Sprint("La porta sul retro, parte ", i+1)),
			}}},
			&commandv1.Command{Of: &commandv1.Command_AdmitItem{AdmitItem: &commandv1.AdmitItem{
				Workspace: r.Workspace, Item: id, Reason: clearText("Riguarda tutti."),
			}}})
	}

	commands = append(commands,
		&commandv1.Command{Of: &commandv1.Command_SetAgenda{SetAgenda: &commandv1.SetAgenda{
			Workspace: r.Workspace, Session: r.Session, Items: items,
		}}},
		&commandv1.Command{Of: &commandv1.Command_SetCurrentItem{
			SetCurrentItem: &commandv1.SetCurrentItem{Workspace: r.Workspace, Session: r.Session, Item: r.Item},
		}})

	for i := range g.Contributions {
		commands = append(commands, r.contribution(items[i%len(items)], r.People[i%len(r.People)], 200))
	}

	last := uint64(0)
	for _, c := range commands {
		if last, err = r.Send(ctx, c); err != nil {
			return nil, err
		}
	}

	for range g.votes {
		id, _, err := r.openVote(ctx)
		if err != nil {
			return nil, err
		}
		if last, err = r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
			CloseVoting: &commandv1.CloseVoting{Workspace: r.Workspace, Decision: id},
		}}); err != nil {
			return nil, err
		}
	}

	return r, bus.Request(
		ctx, r.Ledger, "query.get_session",
		&apiv1.GetSessionRequest{Workspace: r.Workspace, Session: r.Session, AtLeastSequence: last}, &apiv1.SessionView{},
	)
}
