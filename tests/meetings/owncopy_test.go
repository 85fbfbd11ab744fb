package meetings

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const fewBallots = "Il voto era segreto, e hanno votato meno di cinque persone."

// chooseTrip opens a vote between the lake and the sea.
func (e *notedMeeting) chooseTrip(id string, method eventv1.Method, isSecret bool) {
	e.send(e.devices["Marta"],
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Dove andiamo?")},
		&commandv1.WriteCharter{
			Workspace: DSM, Decision: id,
			Charter: &eventv1.Charter{
				Boxed: isSecret, Rule: &eventv1.Rule{Method: method}, Ratification: eventv1.Ratification_RATIFICATION_NONE,
				Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			},
			Options: []*commandv1.Option{{Id: "lago", Title: ClearText("Al lago")}, {Id: "mare", Title: ClearText("Al mare")}},
		},
		&commandv1.OpenVoting{Workspace: DSM, Decision: id})
}

func TestReadableCopyHasAnswersSideChoicesAndRoles(t *testing.T) {
	t.Parallel()

	e, id := openNotedMeeting(t), agreementID(0)
	e.send(e.devices["Olga"],
		&commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: e.ids["Olga"], Constituency: "family"})
	e.chooseTrip(id, eventv1.Method_METHOD_RANKED, false)
	ranking := &eventv1.Selection{Marks: []*eventv1.Mark{{Option: "lago", Number: 2}, {Option: "mare", Number: 1}}}
	e.send(e.devices["Olga"], &commandv1.CastBallots{
		Workspace: DSM, Decision: id, Ballots: []*eventv1.BallotCast{{Participant: e.ids["Olga"], Selection: ranking}},
	})
	e.send(e.devices["Marta"], &commandv1.CloseVoting{Workspace: DSM, Decision: id})

	e.devices["Olga"].ExpectPage("/me/data.html?lang=it", nil, http.StatusOK,
		"Nome nel verbale: no", "Parole nel verbale: sì", "!Consenso dato o negato", "parte: Familiari",
		"1. Al mare", "2. Al lago", "I tuoi ruoli", ": Decisionale.")
	e.devices["Mino"].ExpectPage("/me/data.html?lang=it", nil, http.StatusOK,
		"Nome nel verbale: non ancora chiesto", "!Al mare", "!Familiari")
}

func TestReadableCopySaysWhoCastTheBallot(t *testing.T) {
	t.Parallel()

	e, id := openNotedMeeting(t), agreementID(0)
	ballotOf := func(name string) *commandv1.CastBallots {
		ballot := &eventv1.BallotCast{Participant: e.ids[name], Choice: eventv1.Choice_CHOICE_FOR}
		return &commandv1.CastBallots{Workspace: DSM, Decision: id, Ballots: []*eventv1.BallotCast{ballot}}
	}
	e.send(e.devices["Marta"],
		&commandv1.UnseatParticipant{Workspace: DSM, Session: notedSession, Participant: e.ids["Olga"]},
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Partiamo?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}})
	e.send(e.devices["Olga"], &commandv1.GiveProxy{Workspace: DSM, Decision: id, Participant: e.ids["Olga"], To: e.ids["Ada"]})
	e.send(e.devices["Marta"], &commandv1.OpenVoting{Workspace: DSM, Decision: id})
	e.send(e.devices["Ada"], ballotOf("Ada"), ballotOf("Olga"))
	e.send(e.facilitatingProgram(), ballotOf("Mino"))

	e.devices["Mino"].ExpectPage("/w/"+DSM+"/d/"+id+"/ballot?lang=it", nil, http.StatusOK, "chi facilita o un programma")
	for name, want := range map[string][]string{
		"Ada":  {"A favore, Voto dato di persona", "Hai ricevuto una delega", "!Delega data"},
		"Olga": {"A favore, Voto dato per delega", "Delega data", "!Hai ricevuto una delega"},
		"Mino": {"A favore, Scritto da altri"},
	} {
		e.devices[name].ExpectPage("/me/data.html?lang=it", nil, http.StatusOK, want...)
	}
}

func (e *notedMeeting) facilitatingProgram() *Browser {
	token := MustCallAs[apiv1.CreateTokenResponse](e.operator, &apiv1.CreateTokenRequest{
		Workspace: DSM, Initiative: Orari, Name: "Registratore", Right: apiv1.TokenRight_TOKEN_RIGHT_FACILITATE,
		ExpiresAt: timestamppb.New(testclock.Now().Add(time.Hour)),
	})
	return &Browser{Server: e.operator.Server, Client: &http.Client{Transport: Bearer(token.Secret)}}
}

func TestMemberIsNotSentToAProgram(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.facilitatingProgram()
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	e.devices["Ada"].ExpectPage(notedMinutes+"/wrong?lang=en", nil, http.StatusOK, "Registratore", "You can ask: Marta.")
}

func TestReadableCopyHasNoVoteForAnAgreement(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agree(0)

	for _, name := range []string{"Ada", "Marta"} {
		e.devices[name].ExpectPage("/me/data.html?lang=it", nil, http.StatusOK,
			"Inizio della decisione", "!Votazione", "Il file non ha i voti segreti e le risposte segrete")
	}
}

func TestSmallSecretVoteSaysWhyItGivesNoRole(t *testing.T) {
	t.Parallel()

	e, id := openNotedMeeting(t), agreementID(0)
	e.chooseTrip(id, eventv1.Method_METHOD_ONE, true)
	for _, name := range []string{"Ada", "Olga", "Piero"} {
		e.send(e.devices[name], &commandv1.CastSecretBallot{
			Workspace: DSM, Decision: id, Participant: e.ids[name],
			Selection: &eventv1.Selection{Marks: []*eventv1.Mark{{Option: "mare", Number: 1}}},
		})
	}
	e.send(e.devices["Marta"], &commandv1.CloseVoting{Workspace: DSM, Decision: id})

	ada, decisionPage := e.devices["Ada"], "/w/"+DSM+"/d/"+id
	for _, address := range []string{
		decisionPage, decisionPage + "/why", groupPages + "/people/" + e.ids["Ada"] + "/year", "/me/data.html",
	} {
		ada.ExpectPage(address+"?lang=it", nil, http.StatusOK, fewBallots, "non ti dà un ruolo")
	}
	ada.ExpectPage("/me/data.html?lang=it", nil, http.StatusOK, "!Al mare")

	roles := MustCallAs[apiv1.ListRolesResponse](ada, &apiv1.ListRolesRequest{Workspace: DSM, Decision: id, Who: e.ids["Ada"]})
	if got := roles.Decisions[0].Roles[0].Explanation; !strings.Contains(got, fewBallots) {
		t.Errorf("the room explains her role with %q, want the number of ballots", got)
	}
}
