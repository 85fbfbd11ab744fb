package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// enteringSizes and respondentSizes each hold a small and a large number of people. The benchmark compares the cost of
// entering a meeting, or of loading a questionnaire's result, between the two sizes.
var enteringSizes, respondentSizes = [2]int{300, 3000}, [2]int{100, 1000}

// benchPeople measures how the processor time of two requests grows with the size of a group: entering a meeting, and
// loading the result of a questionnaire. The floor (baseline) is the same request in a smaller group.
func benchPeople(ctx context.Context, node Node, _ string, rounds int) (figures []Figure, err error) {
	token, err := node.Token()
	if err != nil {
		return nil, err
	}

	for scenarioIndex, scenario := range []struct {
		what, target string
		sizes        [2]int
		prepare      func(context.Context, *Room, *VotingRoom) (measuredCall func() error, err error)
	}{
		{"entering a room of %d people", "", enteringSizes, prepareEntering},
		{"the result of a questionnaire with %d named answers", "< 10 of the floor", respondentSizes, prepareResult("")},
		{"that result of %d answers with all names", "< 10 of the floor", respondentSizes, prepareResult("?all")},
	} {
		var millisBySize [2][]float64
		for sizeIndex, people := range scenario.sizes {
			meetingIndex := scenarioIndex*len(scenario.sizes) + sizeIndex // unique for each meeting
			room, err := OpenMeeting(ctx, node, meetingIndex, MeetingSize{People: people, Items: 1})
			if err != nil {
				return nil, err
			}

			measuredCall, err := scenario.prepare(ctx, room, &VotingRoom{Address: node.Address(), OperatorToken: token})
			if err != nil {
				return nil, err
			}

			profileName := fmt.Sprint("people-", scenarioIndex, "-", people)
			if millisBySize[sizeIndex], err = measureWarm(profileName, rounds, measuredCall); err != nil {
				return nil, err
			}
		}

		note := fmt.Sprintf("processor time; floor: the same with %d people", scenario.sizes[0])
		what := fmt.Sprintf(scenario.what, scenario.sizes[1])
		figures = append(figures, compareToFloor(what, "ms", scenario.target, note, millisBySize[0], millisBySize[1]))
	}

	return figures, nil
}

// measureWarm runs call once to fill the caches, and then once per round. It returns the processor time of each round
// in ms.
func measureWarm(profileName string, rounds int, call func() error) (millis []float64, err error) {
	if err := call(); err != nil {
		return nil, err
	}

	stopProfile, err := startProfile(profileName)
	if err != nil {
		return nil, err
	}

	for i := 0; i < rounds && err == nil; i++ {
		before := ownProcessorTime()
		err = call()
		millis = append(millis, ownProcessorTime()-before)
	}

	return millis, errors.Join(err, stopProfile())
}

// prepareEntering creates an invitation, and returns the function to benchmark. On each call of that function, a new
// person redeems the invitation, joins the meeting and loads it.
func prepareEntering(ctx context.Context, room *Room, server *VotingRoom) (func() error, error) {
	type object = map[string]any
	initiative, _, _ := strings.Cut(room.Session, ":")
	invitation, err := server.sendCommand(ctx, apiv1connect.AccountServiceInviteProcedure,
		object{"workspace": room.Workspace, "initiative": initiative})
	if err != nil {
		return nil, err
	}

	guestCount := 0
	return func() error {
		device := &Device{}
		defer device.Disconnect()
		if err := device.Connect(ctx, server.Address); err != nil {
			return err
		}

		guestCount++
		me, err := device.Call(apiv1connect.AccountServiceEnterProcedure, "", object{
			"secret": JSONString(invitation, "secret"), "name": fmt.Sprint("Ospite ", guestCount), "constituency": "user",
			"id": NewCommandID(),
		})
		if err != nil {
			return err
		}

		_, err = device.Call(apiv1connect.SessionServiceSeatParticipantsProcedure, NewCommandID(), object{
			"workspace": room.Workspace, "session": room.Session,
			"seats": []object{{"participant": JSONString(me, "participant")}},
		})
		if err := errors.Join(err, room.awaitViews(ctx)); err != nil {
			return err
		}

		_, err = device.Call(apiv1connect.SessionServiceGetSessionProcedure, "",
			object{"workspace": room.Workspace, "session": room.Session, "withoutLists": true, "fewSeats": true})
		return err
	}, nil
}

// prepareResult returns the setup step for benchmarking a questionnaire's result page. The step has everyone answer the
// questionnaire, and returns a function that loads the page. query is appended to the page's URL.
func prepareResult(query string) func(context.Context, *Room, *VotingRoom) (func() error, error) {
	return func(ctx context.Context, room *Room, server *VotingRoom) (func() error, error) {
		id, err := room.recordNamedAnswers(ctx)
		if err != nil {
			return nil, err
		}

		page := pageRequest{path: "/w/" + room.Workspace + "/q/" + id + query}
		return func() error {
			_, err := sendRequest(ctx, "http://"+server.Address, server.OperatorToken, page)
			return err
		}, nil
	}
}

// recordNamedAnswers opens a non-anonymous questionnaire, submits an answer for everyone in the room, and closes it. It
// returns the questionnaire's id.
func (r *Room) recordNamedAnswers(ctx context.Context) (string, error) {
	initiative, _, _ := strings.Cut(r.Session, ":")
	id := initiative + ":orari"
	_, err := r.Record(ctx, &commandv1.OpenQuestionnaire{
		Workspace: r.Workspace, Questionnaire: id, Title: clearText("Gli orari"),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt: timestamppb.New(time.Now().AddDate(0, 0, 1)),
		Questions: []*commandv1.NewQuestion{{
			Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: clearText("Quando?"),
			Options: []*commandv1.NewOption{{Title: clearText("Di mattina")}, {Title: clearText("Di sera")}},
		}},
	})
	if err != nil {
		return "", err
	}

	for i, person := range r.People {
		_, err := r.Record(ctx, &commandv1.SubmitAnswers{
			Workspace: r.Workspace, Questionnaire: id, Respondent: person,
			Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: []string{fmt.Sprint(1 + i%2)}, By: person}},
		})
		if err != nil {
			return "", err
		}
	}

	_, err = r.Record(ctx, &commandv1.CloseQuestionnaire{Workspace: r.Workspace, Questionnaire: id})
	return id, errors.Join(err, r.awaitViews(ctx))
}
