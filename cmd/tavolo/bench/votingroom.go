package bench

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/bus/call/apipath"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// VotingMeeting simulates a meeting in which each person votes on their own device. Address is that of the Tavolo
// server.
type VotingMeeting struct {
	Address, OperatorToken string
	people                 []*Device
	voteCount              int
}

// The ids of the workspace, initiative, session and agenda item that a VotingMeeting creates. The values are arbitrary.
const (
	VotingWorkspace, votingInitiativeID = "sala", "assemblea"
	votingSessionID                     = votingInitiativeID + ":s1"
	votingItemID                        = votingInitiativeID + ":i1"
)

func (v *VotingMeeting) sendCommand(ctx context.Context, procedure string, body any) ([]byte, error) {
	device := &Device{Token: v.OperatorToken}
	defer device.Disconnect()
	if err := device.Connect(ctx, v.Address); err != nil {
		return nil, err
	}
	return device.callWithRetry(procedure, NewCommandID(), body)
}

// open creates a workspace with a group and an open session, and returns the secret of an invitation to the session.
func (v *VotingMeeting) open(ctx context.Context) (secret string, err error) {
	type object = map[string]any
	for _, step := range []struct {
		method string
		body   object
	}{
		{apipath.WorkspaceServiceFoundWorkspace, object{"workspace": VotingWorkspace}},
		{apipath.InitiativeServiceOpenInitiative, object{
			"workspace": VotingWorkspace, "initiative": votingInitiativeID, "title": object{"clear": "Assemblea"},
		}},
		{apipath.SessionServicePrepareSession, object{
			"workspace": VotingWorkspace, "session": votingSessionID, "kind": "SESSION_KIND_MEETING",
		}},
		{apipath.SessionServiceOpenSession, object{"workspace": VotingWorkspace, "session": votingSessionID}},
		{apipath.ItemServiceProposeItem, object{
			"workspace": VotingWorkspace, "item": votingItemID, "title": object{"clear": "La porta sul retro"},
		}},
	} {
		if _, err := v.sendCommand(ctx, step.method, step.body); err != nil {
			return "", err
		}
	}

	invitation, err := v.sendCommand(ctx, apipath.AccountServiceInvite,
		object{"workspace": VotingWorkspace, "initiative": votingInitiativeID, "session": votingSessionID})
	return JSONString(invitation, "secret"), err
}

// Fill opens the meeting, and lets the given number of people accept an invitation on their own devices and join it.
func (v *VotingMeeting) Fill(ctx context.Context, people int) error {
	secret, err := v.open(ctx)
	if err != nil {
		return err
	}

	type object = map[string]any
	v.people = make([]*Device, people)
	for i := range v.people {
		v.people[i] = &Device{}
	}

	if err := v.Connect(ctx, v.Address); err != nil {
		return err
	}

	_, err = v.RunParallel(func(i int, device *Device) error {
		me, err := device.callWithRetry(apipath.AccountServiceEnter, "", object{
			"secret": secret, "name": fmt.Sprint("Persona ", i+1), "constituency": "user", "id": NewCommandID(),
		})
		if err != nil {
			return err
		}

		device.Participant = JSONString(me, "participant")
		_, err = device.callWithRetry(apipath.SessionServiceSeatParticipants, NewCommandID(), object{
			"workspace": VotingWorkspace, "session": votingSessionID, "seats": []object{{"participant": device.Participant}},
		})

		return err
	})

	return err
}

// register tells the server at address which cookie belongs to which participant. That server is the benchmark's
// conventional SQL-backed alternative to Tavolo, and has no sign-in of its own.
func (v *VotingMeeting) register(ctx context.Context, address string) error {
	device := &Device{}
	defer device.Disconnect()

	if err := device.Connect(ctx, address); err != nil {
		return err
	}

	participantsByCookie := map[string]string{}
	for _, p := range v.people {
		participantsByCookie[p.cookie] = p.Participant
	}

	_, err := device.Call(registerPath, "", participantsByCookie)
	return err
}

// OpenVote opens a majority vote for everyone in the meeting, with the same requests as the web client. It returns the
// id of the decision.
func (v *VotingMeeting) OpenVote(ctx context.Context, secret bool) (id string, err error) {
	v.voteCount++
	id = votingSessionID + ":d" + strconv.Itoa(v.voteCount)
	charter := SimpleMajority()
	charter.Electorate = &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	charter.Boxed = secret
	charterRequest, err := protojson.Marshal(&commandv1.WriteCharter{
		Workspace: VotingWorkspace, Decision: id, Charter: charter,
	})
	if err != nil {
		return "", err
	}

	type object = map[string]any
	for _, step := range []struct {
		method string
		body   any
	}{
		{apipath.DecisionServicePoseDecision, object{
			"workspace": VotingWorkspace, "decision": id, "item": votingItemID,
			"question": object{"clear": "Tenere aperta la porta?"},
		}},
		{apipath.DecisionServiceWriteCharter, charterRequest},
		{apipath.DecisionServiceOpenVoting, object{"workspace": VotingWorkspace, "decision": id}},
	} {
		if _, err := v.sendCommand(ctx, step.method, step.body); err != nil {
			return "", err
		}
	}

	return id, nil
}

func (v *VotingMeeting) castAllBallots(
	decision string, secret bool, inFlight int,
) (millis []float64, lastSequence uint64, err error) {
	procedure, buildRequest := apipath.DecisionServiceCastBallots, BallotRequest
	if secret {
		procedure, buildRequest = apipath.DecisionServiceCastSecretBallot, secretBallotRequest
	}

	sequences := make([]uint64, len(v.people))
	millis, err = v.timeEach(inFlight, func(i int, device *Device) error {
		receipt, err := device.Call(procedure, NewCommandID(), buildRequest(decision, device.Participant, i))
		sequences[i], _ = strconv.ParseUint(JSONString(receipt, "sequence"), 10, 64) // 0 for a secret ballot
		return err
	})
	return millis, slices.Max(sequences), err
}

func (v *VotingMeeting) closeVotes(ctx context.Context, votes []string) error {
	for _, id := range votes {
		request := map[string]any{"workspace": VotingWorkspace, "decision": id}
		receipt, err := v.sendCommand(ctx, apipath.DecisionServiceCloseVoting, request)
		if err != nil {
			return err
		}

		// Query the decision, only to wait until the read model has reached the receipt's sequence.
		request["atLeastSequence"] = JSONString(receipt, "sequence")
		if _, err := v.sendCommand(ctx, apipath.DecisionServiceGetDecision, request); err != nil {
			return err
		}
	}

	return nil
}

// choices are the ballots that the devices cast, in rotation.
var choices = [...]string{"CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_ABSTAIN"}

// BallotRequest returns the JSON body of a non-secret ballot. i is the index of the device, and selects the choice.
func BallotRequest(decision, participant string, i int) []byte {
	return fmt.Appendf(nil, `{"workspace":%q,"decision":%q,"ballots":[{"participant":%q,"choice":%q}]}`,
		VotingWorkspace, decision, participant, choices[i%len(choices)])
}

func secretBallotRequest(decision, participant string, i int) []byte {
	return fmt.Appendf(nil, `{"workspace":%q,"decision":%q,"participant":%q,"choice":%q}`,
		VotingWorkspace, decision, participant, choices[i%len(choices)])
}

// Connect connects every device to a server.
func (v *VotingMeeting) Connect(ctx context.Context, address string) error {
	for _, device := range v.people {
		if err := device.Connect(ctx, address); err != nil {
			return err
		}
	}
	return nil
}

// RunParallel calls do for every device, ConcurrentBallots at a time, and returns how long each call took, in ms.
func (v *VotingMeeting) RunParallel(do func(i int, device *Device) error) (millis []float64, err error) {
	return v.timeEach(ConcurrentBallots, do)
}

func (v *VotingMeeting) timeEach(inFlight int, do func(i int, device *Device) error) (millis []float64, err error) {
	millis = make([]float64, len(v.people))
	return millis, inParallel(len(v.people), inFlight, func(i int) error {
		began := time.Now()
		err := do(i, v.people[i])
		millis[i] = millisecondsSince(began)
		return err
	})
}
