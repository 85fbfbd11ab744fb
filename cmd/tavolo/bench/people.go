package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// joinGroupSizes and respondentCounts are the group sizes, in people, that benchPeople compares. The first pair is
// for joining a meeting, and the second is for loading a questionnaire's result.
var joinGroupSizes, respondentCounts = [2]int{300, 3000}, [2]int{100, 1000}

// The baseline (printed as "floor") is the same request in a smaller group.
func benchPeople(ctx context.Context, node Node, _ string, rounds int) (rows []ResultRow, err error) {
	token, err := node.Token()
	if err != nil {
		return nil, err
	}

	for scenarioIndex, scenario := range []struct {
		what, target string
		sizes        [2]int
		attendees    int
		prepare      func(context.Context, *Meeting, *VotingMeeting) (measuredCall func() error, err error)
	}{
		// "Room" means meeting. "< 10 of the floor" allows ten times the cost in the smaller group.
		{"entering a room of %d people", "", joinGroupSizes, 0, prepareEntering},
		{"the result of a questionnaire with %d named answers", "< 10 of the floor", respondentCounts, 0, prepareResultPage("")},
		{"that result of %d answers with all names", "< 10 of the floor", respondentCounts, 0, prepareResultPage("?all")},
		{"a named answer and a reading of the meeting, among %d people", "< 1.2 of the floor", respondentCounts, 0,
			prepareAnswering},
		{"reading an unchanged meeting of ten, in a group of %d that gave named answers", "< 1.2 of the floor",
			respondentCounts, 10, prepareReading},
	} {
		var millisBySize [2][]float64
		for sizeIndex, people := range scenario.sizes {
			meetingIndex := scenarioIndex*len(scenario.sizes) + sizeIndex
			meeting, err := OpenMeeting(ctx, node, meetingIndex, MeetingSize{People: people, Items: 1, attendees: scenario.attendees})
			if err != nil {
				return nil, err
			}

			measuredCall, err := scenario.prepare(ctx, meeting, &VotingMeeting{Address: node.Address(), OperatorToken: token})
			if err != nil {
				return nil, err
			}

			profileName := fmt.Sprint("people-", scenarioIndex, "-", people)
			if millisBySize[sizeIndex], err = measureWarm(profileName, rounds, measuredCall); err != nil {
				return nil, err
			}
		}

		note := fmt.Sprintf("processor time; floor: the same with %d people", scenario.sizes[0]) // floor: baseline
		label := fmt.Sprintf(scenario.what, scenario.sizes[1])
		rows = append(rows, compareToBaseline(label, "ms", scenario.target, note, millisBySize[0], millisBySize[1]))
	}

	return rows, nil
}

// measureWarm returns the processor time of each round in ms.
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

func prepareEntering(ctx context.Context, meeting *Meeting, api *VotingMeeting) (func() error, error) {
	secret, err := meeting.invite(ctx, api)
	return func() error {
		device := &Device{}
		defer device.Disconnect()

		if err := meeting.enter(ctx, device, api.Address, secret); err != nil {
			return err
		}
		return meeting.load(ctx, device)
	}, err
}

// prepareAnswering has everyone in the meeting answer a questionnaire. On each call of the returned function, one more
// member gives or changes their answer, and loads the meeting.
func prepareAnswering(ctx context.Context, meeting *Meeting, api *VotingMeeting) (func() error, error) {
	secret, err := meeting.invite(ctx, api)
	if err != nil {
		return nil, err
	}

	device := &Device{}
	if err := meeting.enter(ctx, device, api.Address, secret); err != nil {
		return nil, err
	}

	id, err := meeting.recordNamedAnswers(ctx)
	answers := 0
	return func() error {
		answers++
		request, err := protojson.Marshal(meeting.answer(id, device.Participant, answers))
		if err != nil {
			return err
		}
		if _, err := device.callWithRetry(apipath.QuestionnaireServiceSubmitAnswers, NewCommandID(), request); err != nil {
			return err
		}
		return meeting.load(ctx, device)
	}, err
}

// prepareReading has the whole group answer a questionnaire on the meeting's item. The returned function loads the meeting
// as a member.
func prepareReading(ctx context.Context, meeting *Meeting, api *VotingMeeting) (func() error, error) {
	secret, err := meeting.invite(ctx, api)
	if err != nil {
		return nil, err
	}

	device := &Device{}
	if err := meeting.enter(ctx, device, api.Address, secret); err != nil {
		return nil, err
	}

	_, err = meeting.recordNamedAnswers(ctx)
	return func() error { return meeting.load(ctx, device) }, err
}

func (r *Meeting) invite(ctx context.Context, api *VotingMeeting) (secret string, err error) {
	initiativeID, _, _ := strings.Cut(r.Session, ":")
	invitation, err := api.sendCommand(ctx, apipath.AccountServiceInvite,
		map[string]any{"workspace": r.Workspace, "initiative": initiativeID})
	return JSONString(invitation, "secret"), err
}

func (r *Meeting) enter(ctx context.Context, device *Device, address, secret string) error {
	type object = map[string]any
	if err := device.Connect(ctx, address); err != nil {
		return err
	}

	id := NewCommandID()
	account, err := device.Call(apipath.AccountServiceEnter, "",
		object{"secret": secret, "name": "Ospite " + id, "constituency": "user", "id": id})
	if err != nil {
		return err
	}

	device.Participant = JSONString(account, "participant")
	_, err = device.Call(apipath.SessionServiceSeatParticipants, NewCommandID(),
		object{"workspace": r.Workspace, "session": r.Session, "seats": []object{{"participant": device.Participant}}})
	return err
}

func (r *Meeting) load(ctx context.Context, device *Device) error {
	if err := r.awaitViews(ctx); err != nil {
		return err
	}

	_, err := device.callWithRetry(apipath.SessionServiceGetSession, "",
		map[string]any{"workspace": r.Workspace, "session": r.Session, "withoutLists": true, "fewSeats": true})
	return err
}

// prepareResultPage returns a step that has everyone answer the questionnaire, and then returns a function that loads
// the page. query is appended to the page's URL.
func prepareResultPage(query string) func(context.Context, *Meeting, *VotingMeeting) (func() error, error) {
	return func(ctx context.Context, meeting *Meeting, api *VotingMeeting) (func() error, error) {
		id, err := meeting.recordNamedAnswers(ctx)
		if err != nil {
			return nil, err
		}

		_, err = meeting.Record(ctx, &commandv1.CloseQuestionnaire{Workspace: meeting.Workspace, Questionnaire: id})
		if err := errors.Join(err, meeting.awaitViews(ctx)); err != nil {
			return nil, err
		}

		page := benchRequest{path: "/w/" + meeting.Workspace + "/q/" + id + query}
		return func() error {
			_, err := sendRequest(ctx, "http://"+api.Address, api.OperatorToken, page)
			return err
		}, nil
	}
}

func (r *Meeting) recordNamedAnswers(ctx context.Context) (string, error) {
	initiative, _, _ := strings.Cut(r.Session, ":")
	id := initiative + ":orari"
	open := &commandv1.OpenQuestionnaire{
		Workspace: r.Workspace, Questionnaire: id, Title: clearText("Gli orari"),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_PRESENT,
		Session: r.Session, ClosesAt: timestamppb.New(time.Now().AddDate(0, 0, 1)),
		Questions: []*commandv1.NewQuestion{{
			Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: clearText("Quando?"),
			Options: []*commandv1.NewOption{{Title: clearText("Di mattina")}, {Title: clearText("Di sera")}},
		}},
	}
	if r.attendees > 0 {
		open.Respondents, open.Session, open.Item = eventv1.Respondents_RESPONDENTS_GROUP, "", r.Item
	}
	if _, err := r.Record(ctx, open); err != nil {
		return "", err
	}

	for i, person := range r.People {
		if _, err := r.Record(ctx, r.answer(id, person, i)); err != nil {
			return "", err
		}
	}

	return id, nil
}

func (r *Meeting) answer(questionnaire, person string, turn int) *commandv1.SubmitAnswers {
	return &commandv1.SubmitAnswers{
		Workspace: r.Workspace, Questionnaire: questionnaire, Respondent: person,
		Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: []string{fmt.Sprint(1 + turn%2)}, By: person}},
	}
}
