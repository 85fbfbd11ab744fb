package bench

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// VotingRoom is a room of people, each with a device of their own.
type VotingRoom struct {
	Address, Operator string
	people            []*Device
	votes             int
}

// HallWorkspace is the workspace of a VotingRoom.
const (
	HallWorkspace, hallInitiative = "sala", "assemblea"
	hallSession                   = hallInitiative + ":s1"
	hallItem                      = hallInitiative + ":i1"
)

// sendCommand sends a command as the operator.
func (h *VotingRoom) sendCommand(ctx context.Context, method string, body any) ([]byte, error) {
	d := &Device{Token: h.Operator}
	defer d.Disconnect()
	if err := d.Connect(ctx, h.Address); err != nil {
		return nil, err
	}
	return d.askWithRetry(method, NewCommandID(), body)
}

// Fill founds a group, invites people into it, and lets each of them enter on their own device and join the session.
func (h *VotingRoom) Fill(ctx context.Context, people int) error {
	type m = map[string]any
	for _, c := range []struct {
		method string
		body   m
	}{
		{"WorkspaceService/FoundWorkspace", m{"workspace": HallWorkspace}},
		{"InitiativeService/OpenInitiative", m{
			"workspace": HallWorkspace, "initiative": hallInitiative, "title": m{"clear": "Assemblea"},
		}},
		{"SessionService/PrepareSession", m{
			"workspace": HallWorkspace, "session": hallSession, "kind": "SESSION_KIND_MEETING",
		}},
		{"SessionService/OpenSession", m{"workspace": HallWorkspace, "session": hallSession}},
		{"ItemService/ProposeItem", m{"workspace": HallWorkspace, "item": hallItem, "title": m{
			"clear": "La porta sul retro",
		}}},
	} {
		if _, err := h.sendCommand(ctx, c.method, c.body); err != nil {
			return err
		}
	}

	made, err := h.sendCommand(ctx, "AccountService/Invite", m{"workspace": HallWorkspace, "initiative": hallInitiative})
	if err != nil {
		return err
	}

	secret := TextIn(made, "secret")
	h.people = make([]*Device, people)
	for i := range h.people {
		h.people[i] = &Device{}
	}

	if err := h.Connect(ctx, h.Address); err != nil {
		return err
	}

	_, err = h.RunParallel(func(i int, d *Device) error {
		me, err := d.askWithRetry("AccountService/Enter", "", m{
			"secret": secret, "name": fmt.Sprint("Persona ", i+1), "constituency": "user", "id": NewCommandID(),
		})
		if err != nil {
			return err
		}

		d.Participant = TextIn(me, "participant")
		_, err = d.askWithRetry("SessionService/SeatParticipants", NewCommandID(), m{
			"workspace": HallWorkspace, "session": hallSession, "seats": []m{{"participant": d.Participant}},
		})

		return err
	})

	return err
}

// register gives the SQL server the cookie and the pseudonym of every device.
func (h *VotingRoom) register(ctx context.Context, address string) error {
	d := &Device{}
	defer d.Disconnect()

	if err := d.Connect(ctx, address); err != nil {
		return err
	}

	tokens := map[string]string{}
	for _, p := range h.people {
		tokens[p.cookie] = p.Participant
	}

	_, err := d.Ask("register", "", tokens)
	return err
}

// OpenVote opens a vote for all people in the room, as the web client does.
func (h *VotingRoom) OpenVote(ctx context.Context) (id string, err error) {
	h.votes++
	id = hallSession + ":d" + strconv.Itoa(h.votes)
	charter, err := protojson.Marshal(&commandv1.WriteCharter{Workspace: HallWorkspace, Decision: id, Charter: &eventv1.Charter{
		Rule: &eventv1.Rule{
			Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO,
		},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
	}})
	if err != nil {
		return "", err
	}

	type m = map[string]any
	for _, c := range []struct {
		method string
		body   any
	}{
		{"DecisionService/PoseDecision", m{
			"workspace": HallWorkspace, "decision": id, "item": hallItem, "question": m{"clear": "Tenere aperta la porta?"},
		}},
		{"DecisionService/WriteCharter", charter},
		{"DecisionService/OpenVoting", m{"workspace": HallWorkspace, "decision": id}},
	} {
		if _, err := h.sendCommand(ctx, c.method, c.body); err != nil {
			return "", err
		}
	}

	return id, nil
}

// vote casts a ballot from every device to the server that it is connected to. It returns how long each took, in ms,
// and the highest sequence that a response names.
func (h *VotingRoom) vote(decision string) (took []float64, last uint64, err error) {
	sequences := make([]uint64, len(h.people))
	took, err = h.RunParallel(func(i int, d *Device) error {
		receipt, err := d.Ask("DecisionService/CastBallots", NewCommandID(), BallotRequest(decision, d.Participant, i))
		sequences[i], _ = strconv.ParseUint(TextIn(receipt, "sequence"), 10, 64) // 0 for servers without a log
		return err
	})
	return took, slices.Max(sequences), err
}

// closeVotes closes votes, and returns when the views show the last result.
func (h *VotingRoom) closeVotes(ctx context.Context, votes []string) error {
	for _, id := range votes {
		request := map[string]any{"workspace": HallWorkspace, "decision": id}
		receipt, err := h.sendCommand(ctx, "DecisionService/CloseVoting", request)
		if err != nil {
			return err
		}
		request["atLeastSequence"] = TextIn(receipt, "sequence")
		if _, err := h.sendCommand(ctx, "DecisionService/GetDecision", request); err != nil {
			return err
		}
	}

	return nil
}

// BallotRequest returns the request of the i-th device for its ballot.
func BallotRequest(decision, participant string, i int) []byte {
	choice := [...]string{"CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_ABSTAIN"}[i%3]
	return fmt.Appendf(
		nil, `{"workspace":%q,"decision":%q,"ballots":[{"participant":%q,"choice":%q}]}`, HallWorkspace, decision,
		participant, choice,
	)
}

// Connect connects every device to a server.
func (h *VotingRoom) Connect(ctx context.Context, address string) error {
	for _, d := range h.people {
		if err := d.Connect(ctx, address); err != nil {
			return err
		}
	}
	return nil
}

// RunParallel calls do for every device, VotersAtOnce at a time, and returns how long each call took, in ms.
func (h *VotingRoom) RunParallel(do func(i int, d *Device) error) (took []float64, err error) {
	took = make([]float64, len(h.people))
	failed := make([]error, len(h.people))
	next := make(chan int, len(h.people))
	for i := range h.people {
		next <- i
	}

	close(next)
	var working sync.WaitGroup
	for range VotersAtOnce {
		working.Go(func() {
			for i := range next {
				began := time.Now()
				failed[i] = do(i, h.people[i])
				took[i] = float64(time.Since(began).Microseconds()) / 1000
			}
		})
	}

	working.Wait()
	for _, err := range failed {
		if err != nil {
			return nil, err // the first error is enough
		}
	}

	return took, nil
}
