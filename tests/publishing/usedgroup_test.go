package publishing

import (
	"path"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// usedGroup is a public group that has something to show at every address.
type usedGroup struct {
	*MeetingServer
	facilitator *Browser
	// parameters has values for the wildcards of routes and the fields of requests.
	parameters map[string][]string
}

func startUsedGroup(t *testing.T) usedGroup {
	t.Helper()
	const document, questionnaire, plannedSession = "casa:carta", "casa:domande", "casa:prossimo"

	server := StartMeeting(t, node.Options{Limits: WithoutRateLimits()}, bench.MeetingSize{People: 6, Items: 1})
	workspace, people := server.Room.Workspace, server.Room.People
	facilitator := server.Enter("GRANT_FACILITATE", "Gino")
	tomorrow := timestamppb.New(testclock.Now().Add(24 * time.Hour))

	server.Record(&commandv1.SetPublication{Workspace: workspace, Initiative: "casa", Public: true, WithPast: true})
	facilitator.SendAll(
		&commandv1.PrepareSession{Workspace: workspace, Session: plannedSession, Title: ClearText("Dopo"), StartsAt: tomorrow},
		&commandv1.CreateJointDocument{Workspace: workspace, Jointdocument: document, Title: ClearText("La carta")},
		&commandv1.OpenQuestionnaire{
			Workspace: workspace, Questionnaire: questionnaire, Title: ClearText("Orari"), ClosesAt: tomorrow,
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
			Questions: []*commandv1.NewQuestion{DraftQuestion(eventv1.QuestionKind_QUESTION_KIND_TEXT, 0)},
		},
		&commandv1.CloseQuestionnaire{Workspace: workspace, Questionnaire: questionnaire},
	)

	parameters := map[string][]string{
		"workspace": {workspace}, "initiative": {"casa"}, "session": {plannedSession}, "jointdocument": {document},
		"questionnaire": {questionnaire}, "who": {"users:strict", people[0]}, "participant": {people[0]},
		"file": {"tavolo.xlsx", "tavolo-data.zip", "tavolo-votes.json", "events.xes", "roles.csv", "roles.sav"},
	}
	for i, way := range []Way{ByVote, VotedRequest, ByHands, ByAgreement, ByOthers} {
		outcome := server.NewOutcome(i, people, people[:1])
		outcome.Reach(way)
		parameters["decision"] = append(parameters["decision"], outcome.ID)
		if way == ByVote {
			parameters["session"], parameters["item"] = []string{outcome.Session, plannedSession}, []string{outcome.Item}
		}
	}

	letter := facilitator.OpenTab("/w/" + workspace + "/i/casa/letter?with=" + parameters["decision"][1])
	letter.Do("print") // gives the letter a link, with its QR picture
	parameters["letter"] = []string{path.Base(letter.Address.Path)}

	cited := cite(t, server.Operator(), "/w/"+workspace+"/audit/data")
	parameters["citation"] = []string{path.Base(cited.path)}

	return usedGroup{server, facilitator, parameters}
}
